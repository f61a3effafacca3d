import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { bundleOf, freePort, Program } from "../cluster";
import { ConnectApi } from "./connect-api";
import { type JavaWorker, type JavaWorkerOptions, workerProperties } from "./java-worker";

export interface MoldauWorkerOptions extends Pick<JavaWorkerOptions, "bootstrap" | "properties"> {
  /** The built checkout whose bundle runs. Default: this one. */
  readonly checkout?: string | undefined;
  /** A worker that starts on the port of a killed one gets its tasks at once. Default: a free port. */
  readonly port?: number;
  readonly env?: NodeJS.ProcessEnv;
}

export type MoldauWorker = JavaWorker & { readonly port: number };

/** Runs Moldau's worker in its own process, and waits until it has joined its group. @throws with its output */
export async function startMoldauWorker(options: MoldauWorkerOptions): Promise<MoldauWorker> {
  const port = options.port ?? (await freePort());
  const directory = mkdtempSync(join(tmpdir(), "moldau-worker-"));
  const file = join(directory, "worker.properties");
  writeFileSync(file, workerProperties(port, options));
  const args = [bundleOf("connect", options.checkout), file];
  const program = Program.node(args, { env: { ...process.env, ...options.env } });
  const stop = async (signal?: NodeJS.Signals): Promise<void> => {
    await program.stop(signal);
    rmSync(directory, { recursive: true, force: true });
  };
  try {
    const url = (await program.printed(/^connect worker ready: (\S+)\s/m))[1]!;
    return { url, port, api: new ConnectApi(url), program, stop };
  } catch (error) {
    await stop("SIGKILL");
    throw error;
  }
}
