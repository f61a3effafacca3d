import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { holdsWithin } from "@moldau/e2e-support";
import { launcher, type LocalCluster, startLocalCluster, until } from "../../../support/cluster";

export interface StageOptions {
  readonly brief: boolean;
  readonly keep: boolean;
  readonly install: boolean;
  /** What `--suite NAME=…` gave. */
  readonly suites: ReadonlyMap<string, string>;
}

export interface Program {
  readonly pid: number;
  readonly ended: Promise<unknown>;
  output(): string;
  stop(signal?: NodeJS.Signals): Promise<void>;
}

export interface Service extends Program {
  readonly url: string;
}

export interface StagedCluster {
  readonly bootstrap: string;
  /** Each call starts another process. */
  registry(options?: { port?: number; args?: readonly string[] }): Promise<Service>;
  rest(options: { registryUrl: string; args?: readonly string[] }): Promise<Service>;
}

const STOP_MS = 20_000;
const running = new Set<ChildProcess>();
process.on("exit", () => running.forEach((child) => signalGroup(child, "SIGKILL")));

/** The processes and files of one case. */
export class Stage {
  readonly dir = mkdtempSync(join(tmpdir(), "moldau-services-"));
  private readonly programs: Program[] = [];
  private readonly clusters: LocalCluster[] = [];

  constructor(readonly options: StageOptions) {}

  /** An empty cluster in one process. */
  async cluster({ config = [] }: { config?: readonly string[] } = {}): Promise<StagedCluster> {
    const settings = config.flatMap((pair) => ["-o", pair]);
    const bootstrap = (await this.up(["--no-registry", "--no-rest", ...settings])).bootstrap.join();
    const at = (own: number): string[] => ["--bootstrap", bootstrap, "--listen", `127.0.0.1:${own}`];
    return {
      bootstrap,
      registry: ({ port: own = 0, args = [] } = {}) => this.moldau(["registry", ...at(own), ...args]),
      rest: ({ registryUrl, args = [] }) => this.moldau(["rest", ...at(0), "--registry", registryUrl, ...args]),
    };
  }

  /** Runs `moldau up` with these arguments. */
  async up(args: readonly string[] = []): Promise<LocalCluster> {
    const cluster = await startLocalCluster({ data: mkdtempSync(join(this.dir, "data-")), args });
    this.clusters.push(cluster);
    return cluster;
  }

  /** Starts an HTTP service, and waits until it prints its URL. */
  async moldau(args: readonly string[]): Promise<Service> {
    const ready = /ready: (http\S+)\s/;
    const program = this.start(process.execPath, [launcher, ...args]);
    let hasEnded = false;
    void program.ended.then(() => (hasEnded = true));
    await until(`moldau ${args[0]} is ready`, () => hasEnded || ready.test(program.output()));
    if (hasEnded) throw new Error(`moldau ${args[0]} ended: ${program.output()}`);
    return { url: ready.exec(program.output())![1]!, ...program };
  }

  shell(command: string, env: Record<string, string>): Program {
    return this.start("sh", ["-c", command], env);
  }

  async close(): Promise<void> {
    for (const program of this.programs.toReversed()) await program.stop();
    for (const cluster of this.clusters) {
      await cluster.stop();
      writeFileSync(`${cluster.data}.log`, cluster.program.output);
    }
    if (this.options.keep) console.error(`  data and logs: ${this.dir}`);
    else rmSync(this.dir, { recursive: true, force: true });
  }

  private start(command: string, args: readonly string[], env: Record<string, string> = {}): Program {
    const path = join(this.dir, `${this.programs.length}.log`);
    const log = openSync(path, "a");
    // A process group of its own, so that the children of a shell end with it.
    const child = spawn(command, args, {
      env: { ...process.env, ...env },
      stdio: ["ignore", log, log],
      detached: true,
    });
    closeSync(log);
    running.add(child);
    const ended = once(child, "exit").finally(() => signalGroup(child, 0));
    const program: Program = {
      pid: child.pid!,
      ended,
      output: () => readFileSync(path, "utf8"),
      async stop(signal = "SIGTERM") {
        signalGroup(child, signal);
        // A shell ends at once, while the server that it has started still holds its port.
        await holdsWithin(() => !signalGroup(child, 0), STOP_MS, 20);
        signalGroup(child, "SIGKILL");
        running.delete(child);
        await ended;
      },
    };
    this.programs.push(program);
    return program;
  }
}

/** Whether the group still has a process. An empty one is forgotten, since its number may be given again. */
function signalGroup(child: ChildProcess, signal: NodeJS.Signals | 0): boolean {
  try {
    return running.has(child) && process.kill(-child.pid!, signal);
  } catch {
    running.delete(child);
    return false;
  }
}
