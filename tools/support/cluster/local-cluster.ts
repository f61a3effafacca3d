import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { launcher, Program } from "./program";

export interface LocalClusterOptions {
  readonly readyTimeoutMs?: number;
  /** Further arguments of `moldau up`, such as `["--split", "--brokers", "3"]`. */
  readonly args?: readonly string[];
  /** Configuration keys, passed with `-o`. */
  readonly config?: Readonly<Record<string, string | number | boolean>>;
  /** A data directory that outlives the cluster. Default: a temporary one, which `stop` removes. */
  readonly data?: string;
  /** Default: free ports. */
  readonly port?: number;
  readonly adminPort?: number;
  /** Starts `moldau` with these arguments. Default: this checkout's command, with this process's Node. */
  readonly launch?: (args: string[]) => Program;
}

export interface LocalCluster {
  readonly bootstrap: string[];
  /** Serves `/readyz`, `/metrics` and `/console/`. */
  readonly adminUrl: string;
  readonly data: string;
  /** The time from the launch to the ready line. */
  readonly readyMs: number;
  readonly program: Program;
  /** The URL of an HTTP service that the cluster runs, such as `registry` after `--registry-port 0`. */
  serviceUrl(name: string): Promise<string>;
  /** Returns the exit status of `moldau up`. SIGKILL simulates a crash of a cluster in one process. */
  stop(signal?: NodeJS.Signals): Promise<number | null>;
}

/** Runs `moldau up`, and waits until the cluster serves clients. @throws with its output, if it does not start */
export async function startLocalCluster(options: LocalClusterOptions = {}): Promise<LocalCluster> {
  const { args = [], config = {}, port = 0, adminPort = 0 } = options;
  const launch = options.launch ?? ((all) => Program.node([launcher, ...all]));
  const data = options.data ?? mkdtempSync(join(tmpdir(), "moldau-cluster-"));
  // No test here loses power, so a sync would only cost time.
  const unsynced = args.some((arg) => arg.startsWith("moldau.durability=")) ? {} : { "moldau.durability": "buffer" };
  const launchedMs = performance.now();
  const program = launch([
    ...["up", "--data", data, "--port", `${port}`, "--admin-port", `${adminPort}`],
    ...Object.entries({ ...unsynced, ...config }).flatMap(([key, value]) => ["-o", `${key}=${value}`]),
    ...args,
  ]);
  const stop = async (signal?: NodeJS.Signals): Promise<number | null> => {
    const status = await program.stop(signal);
    if (options.data === undefined) rmSync(data, { recursive: true, force: true });
    return status;
  };
  try {
    const [, bootstrap, adminUrl] = await program.printed(
      /^moldau ready: bootstrap=(\S+) admin=(\S+)\s/m,
      options.readyTimeoutMs,
    );
    return {
      bootstrap: bootstrap!.split(","),
      adminUrl: adminUrl!,
      data,
      readyMs: performance.now() - launchedMs,
      program,
      serviceUrl: async (name) => (await program.printed(new RegExp(`^http:.* ${name}=(\\S+)\\s`, "m")))[1]!,
      stop,
    };
  } catch (error) {
    await stop();
    throw error;
  }
}
