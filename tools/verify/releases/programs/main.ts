// Bundled with the libraries of a release or of this checkout: main.ts use|store|reopen INSTALLATION. It prints its observations.
import { installation, type Observations } from "./user";

/** A module is loaded only if the release has what it imports. */
async function use(): Promise<Observations> {
  const { observeCommands } = await import("./commands.js");
  if (installation.minor < 3) return observeCommands();
  const { observeBadRecord, observeHealth, stopQueueWorker } = await import("./health.js");
  const { createJdbcSinks, observeJdbcSinks } = await import("./jdbc.js");
  // Release 0.4 reports the stopped workloads of the later programs, which would hide the effect of the bad record.
  const seen = { ...(await (await import("./sql.js")).observeSql()), ...(await observeBadRecord()) };
  const stoppedMs = installation.isBrief ? undefined : await stopQueueWorker();
  if (installation.minor >= 4) Object.assign(seen, await (await import("./query.js")).observeQueries());
  if (stoppedMs !== undefined)
    Object.assign(
      seen,
      await (await import("./streams.js")).observeStreams(),
      await observeCommands(),
      await (await import("./connect.js")).observeConnect(),
      await observeHealth(stoppedMs),
    );
  // These sinks may open incidents, so they follow the checks of health.
  await createJdbcSinks("new");
  return { ...seen, ...(await observeJdbcSinks("new", "[columnFit] a new JDBC sink")) };
}

async function main(phase: string): Promise<Observations> {
  if (phase === "use") return use();
  const { observeStored, store } = await import("./stored.js");
  if (phase === "store") await store();
  return observeStored();
}

void main(process.argv[2]!).then((seen) => process.stdout.write(JSON.stringify(seen), () => process.exit()));
