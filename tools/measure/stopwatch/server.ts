// Starts the measured server, a one-process cluster, with the probe inside, and talks to the probe.
import { join } from "node:path";
import { bundleOf, type LocalCluster, Program, startLocalCluster } from "../../support/cluster";
import type { CpuProfile } from "../bench/profile-summary";

export const root = join(__dirname, "../../..");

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

  private constructor(private readonly cluster: LocalCluster) {
    const { child, ended } = cluster.program;
    child.on("message", ({ id, result }: { id: number; result: unknown }) => this.waiting.get(id)?.(result));
    void ended.then(() => this.waiting.forEach((resolve) => resolve(undefined)));
  }

  /** Starts a cluster and waits until it is ready. Port 0 selects a free port. */
  static async start({ port, options }: { port: number; options: readonly string[] }): Promise<MeasuredServer> {
    const probed = ["--require", join(__dirname, "probe.cjs"), bundleOf("standalone")];
    const cluster = await startLocalCluster({
      port,
      args: options.flatMap((option) => ["-o", option]),
      launch: (args) => Program.node([...probed, ...args], { stdio: ["ignore", "pipe", "pipe", "ipc"] }),
    });
    return new MeasuredServer(cluster);
  }

  get port(): number {
    return Number(this.cluster.bootstrap[0]!.split(":").at(-1));
  }

  /** How the process ended; undefined while it runs. */
  get exit(): string | undefined {
    return this.cluster.program.exit;
  }

  /** The last lines of the process's output, for error messages. */
  get lastWords(): string {
    return this.cluster.program.output.trimEnd().split("\n").slice(-3).join(" | ");
  }

  /** Kills a process that does not answer any more; every later `ask` fails. */
  kill(): void {
    this.cluster.program.child.kill("SIGKILL");
  }

  /** Sends a command to the probe. @throws Error if the process has ended */
  async ask<C extends keyof Answers>(command: C, argument?: number): Promise<Answers[C]> {
    const id = this.nextId++;
    const result = await new Promise((resolve) => {
      if (this.exit !== undefined) return resolve(undefined);
      this.waiting.set(id, resolve);
      // A process that has just ended cannot receive the command; the check below reports that.
      this.cluster.program.child.send({ id, command, argument }, () => undefined);
    });
    this.waiting.delete(id);
    if (this.exit !== undefined) throw new Error(`the server has ended (${this.exit}): ${this.lastWords}`);
    return result as Answers[C];
  }

  async stop(): Promise<void> {
    await this.cluster.stop("SIGKILL");
  }
}
