import { type ChildProcess, spawn, type SpawnOptions } from "node:child_process";
import { EventEmitter, once } from "node:events";
import { join } from "node:path";
import { defaultTimeoutMs } from "@moldau/e2e-support";

/** The `moldau` command of this checkout. */
export const launcher = join(__dirname, "../../../apps/cli/bin/moldau.cjs");

/** The bundle of an app, such as `standalone` or `broker`, in this checkout or in another tree. */
export function bundleOf(app: string, root = join(__dirname, "../../..")): string {
  return join(root, `apps/${app}/dist/${app}.cjs`);
}

const OUTPUT_LENGTH_MAX = 1_000_000;
const STOP_MS = 60_000;

const running = new Set<ChildProcess>();
process.on("exit", () => running.forEach((child) => child.kill()));

/** A child process whose output is collected. It receives SIGTERM when this process exits. */
export class Program {
  /** Standard output and standard error in the order of their arrival; only the end, if there is very much. */
  output = "";
  /** How the process ended: `status 1`, `SIGKILL`, or why it could not start. Undefined while it runs. */
  exit: string | undefined;
  /** Resolves with the exit status when all output has arrived; with null after a signal. */
  readonly ended: Promise<number | null>;
  private readonly changes = new EventEmitter();

  /** Runs a script with this process's Node. */
  static node(args: readonly string[], options: SpawnOptions = {}): Program {
    return new Program(spawn(process.execPath, args, { stdio: ["ignore", "pipe", "pipe"], ...options }));
  }

  constructor(readonly child: ChildProcess) {
    running.add(child);
    for (const stream of [child.stdout, child.stderr]) {
      stream?.setEncoding("utf8").on("data", (text: string) => {
        this.output = (this.output + text).slice(-OUTPUT_LENGTH_MAX);
        this.changes.emit("change");
      });
    }
    this.ended = new Promise((resolve) => {
      const end = (exit: string, status: number | null): void => {
        this.exit ??= exit;
        running.delete(child);
        this.changes.emit("change");
        resolve(status);
      };
      child.on("error", (error) => child.pid === undefined && end(error.message, null));
      child.once("close", (status, signal) => end(signal ?? `status ${status}`, status));
    });
  }

  /** Waits until the output matches. @throws with the output, if the process ends first or takes too long */
  async printed(pattern: RegExp, timeoutMs = defaultTimeoutMs()): Promise<RegExpExecArray> {
    const signal = AbortSignal.timeout(timeoutMs);
    for (;;) {
      const match = pattern.exec(this.output);
      if (match !== null) return match;
      if (this.exit !== undefined || signal.aborted) {
        const cause = this.exit === undefined ? `within ${timeoutMs / 1000} s` : `before it ended (${this.exit})`;
        throw new Error(`${this.child.spawnargs.join(" ")} did not print ${pattern} ${cause}:\n${this.output}`);
      }
      await once(this.changes, "change", { signal }).catch(() => undefined);
    }
  }

  /** Sends the signal, and SIGKILL if that does not end the process. Returns the exit status. */
  async stop(signal: NodeJS.Signals = "SIGTERM"): Promise<number | null> {
    this.child.kill(signal);
    const late = setTimeout(() => this.child.kill("SIGKILL"), STOP_MS);
    return this.ended.finally(() => clearTimeout(late));
  }
}
