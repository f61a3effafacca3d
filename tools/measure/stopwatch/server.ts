// Starts the measured server, a one-process cluster, with the probe inside, and talks to the probe.
import { type ChildProcess, spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { CpuProfile } from "../bench/profile-summary";

export const root = join(__dirname, "../../..");
const readyMs = 120_000;

/** Times on the clock of the server's process. */
export interface Span {
  fromMs: number;
  toMs: number;
}
export interface Turn extends Span {
  cpuMs: number;
}
/** The longest turns of the event loop, in descending order, and the garbage collections in the same period. */
export interface Watched {
  turns: Turn[];
  collections: Span[];
}
export interface Profiled {
  profile: CpuProfile & { startTime: number };
  /** Start of the process on the profile's clock. */
  startUs: number;
}

interface Answers {
  begin: undefined;
  end: Watched;
  calibrate: number;
  burn: undefined;
  profile: undefined;
  profiled: Profiled;
}

export class MeasuredServer {
  private nextId = 1;
  private readonly waiting = new Map<number, (result: unknown) => void>();
  /** How the process ended; undefined while it runs. */
  exit: string | undefined;
  private output = "";

  private constructor(
    private readonly child: ChildProcess,
    private readonly directory: string,
  ) {
    for (const stream of [child.stdout!, child.stderr!]) stream.on("data", (data) => (this.output += String(data)));
    child.on("message", ({ id, result }: { id: number; result: unknown }) => this.waiting.get(id)?.(result));
    child.on("exit", (code, signal) => {
      this.exit = signal ?? `status ${code}`;
      for (const resolve of this.waiting.values()) resolve(undefined);
    });
  }

  /** Starts a cluster and waits until it is ready. Port 0 selects a free port. */
  static async start({ port, options }: { port: number; options: readonly string[] }): Promise<MeasuredServer> {
    const directory = mkdtempSync(join(tmpdir(), "moldau-stopwatch-"));
    const child = spawn(
      process.execPath,
      [
        ...["--require", join(__dirname, "probe.cjs"), join(root, "apps/standalone/dist/standalone.cjs"), "up"],
        ...["--port", String(port), "--admin-port", "0", "--data", directory],
        ...options.flatMap((option) => ["-o", option]),
      ],
      { stdio: ["ignore", "pipe", "pipe", "ipc"] },
    );
    const server = new MeasuredServer(child, directory);
    const deadlineMs = performance.now() + readyMs;
    while (!server.output.includes("moldau ready")) {
      if (server.exit !== undefined || performance.now() > deadlineMs) {
        await server.stop();
        throw new Error(`the cluster did not start: ${server.output}`);
      }
      await new Promise((resolve) => setTimeout(resolve, 20));
    }
    return server;
  }

  get port(): number {
    return Number(/bootstrap=\S*?:(\d+)/.exec(this.output)![1]);
  }

  /** The last lines of the process's output, for error messages. */
  get lastWords(): string {
    return this.output.trimEnd().split("\n").slice(-3).join(" | ");
  }

  /** Kills a process that does not answer any more; every later `ask` fails. */
  kill(): void {
    this.child.kill("SIGKILL");
  }

  /** Sends a command to the probe. @throws Error if the process has ended */
  async ask<C extends keyof Answers>(command: C, argument?: number): Promise<Answers[C]> {
    const id = this.nextId++;
    const result = await new Promise((resolve) => {
      if (this.exit !== undefined) return resolve(undefined);
      this.waiting.set(id, resolve);
      this.child.send({ id, command, argument });
    });
    this.waiting.delete(id);
    if (this.exit !== undefined) throw new Error(`the server has ended (${this.exit}): ${this.lastWords}`);
    return result as Answers[C];
  }

  async stop(): Promise<void> {
    if (this.exit === undefined) {
      const ended = new Promise((resolve) => this.child.once("exit", resolve));
      this.child.kill("SIGKILL");
      await ended;
    }
    rmSync(this.directory, { recursive: true, force: true });
  }
}
