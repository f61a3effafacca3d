import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { createInterface } from "node:readline";

export interface TemporaryCluster {
  readonly bootstrap: readonly string[];
  readonly sqlUrl: string;
  readonly registryUrl: string;
  close(): Promise<void>;
}

const LOG_LENGTH_MAX = 4000;
// Records of cases often have timestamps of 1970, which the first check of retention would delete.
const CONFIG = [
  "log.retention.check.interval.ms=86400000",
  "group.initial.rebalance.delay.ms=0",
  "auto.create.topics.enable=false",
].flatMap((each) => ["-o", each]);
const PORTS = ["--port", "--admin-port", "--registry-port", "--sql-port"].flatMap((flag) => [flag, "0"]);

/** Starts `moldau up` as a child process, on loopback ports that the system chooses. */
export async function startTemporaryCluster(functions: string | undefined): Promise<TemporaryCluster> {
  const data = await mkdtemp(join(tmpdir(), "moldau-sql-test-"));
  const args = ["up", "--data", data, ...PORTS, "--no-rest", ...CONFIG];
  if (functions !== undefined) args.push("--sql-functions", resolve(functions));
  const child = spawn(process.execPath, [process.argv[1]!, ...args], { stdio: ["ignore", "pipe", "pipe"] });
  const exited = once(child, "exit").catch(() => undefined);
  const stop = (): void => void child.kill();
  process.once("exit", stop);
  const close = async (): Promise<void> => {
    stop();
    await exited;
    process.off("exit", stop);
    await rm(data, { recursive: true, force: true, maxRetries: 3 });
  };
  let log = "";
  child.stderr.on("data", (chunk: Buffer) => (log = (log + chunk.toString()).slice(-LOG_LENGTH_MAX)));
  try {
    for await (const line of createInterface({ input: child.stdout })) {
      const bootstrap = /^moldau ready: bootstrap=(\S+)/.exec(line)?.[1]?.split(",");
      if (bootstrap === undefined) continue;
      const urlOf = async (name: string) => (await readFile(join(data, "run", `${name}.url`), "utf8")).trim();
      return { bootstrap, sqlUrl: await urlOf("sql"), registryUrl: await urlOf("registry"), close };
    }
    throw new Error(`the temporary cluster did not start: ${log}`);
  } catch (error) {
    await close();
    throw error;
  } finally {
    child.stdout.resume();
  }
}
