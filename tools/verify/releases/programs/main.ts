// Bundled with the libraries of a release or of this checkout: main.ts use|store|reopen INSTALLATION. It prints its observations.
import { installation, type Observations } from "./user";

/** A module is loaded only if the release has what it imports. */
async function use(): Promise<Observations> {
  const { observeCommands } = await import("./commands.js");
  if (installation.minor < 3) return observeCommands();
  const { observeHealth, stopQueueWorker } = await import("./health.js");
  const stoppedMs = await stopQueueWorker();
  return {
    ...(await (await import("./streams.js")).observeStreams()),
    ...(await observeCommands()),
    ...(await (await import("./sql.js")).observeSql()),
    ...(await (await import("./connect.js")).observeConnect()),
    ...(await observeHealth(stoppedMs)),
  };
}

async function main(phase: string): Promise<Observations> {
  if (phase === "use") return use();
  const { observeStored, store } = await import("./stored.js");
  if (phase === "store") await store();
  return observeStored();
}

void main(process.argv[2]!).then((seen) => process.stdout.write(JSON.stringify(seen), () => process.exit()));
