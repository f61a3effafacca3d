import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { build } from "esbuild";
import type { Done, Job } from "./worker";

const root = join(__dirname, "../../..");

/** A seed that takes longer hangs: virtual time stands still. Unit: ms. */
const HANG_MS = 120_000;

/** The processes that run seeds. All profiles share them, because bundling and starting one costs as much as ten seeds. */
export class Workers {
  readonly #all: Worker[] = [];
  readonly #idle: Worker[] = [];

  static async bundle(): Promise<Workers> {
    const directory = mkdtempSync(join(tmpdir(), "moldau-simulation-"));
    process.once("exit", () => rmSync(directory, { recursive: true, force: true }));
    return new Workers(await bundleSimulation(directory));
  }

  private constructor(private readonly bundle: string) {
    process.once("exit", () => void this.stop());
  }

  /** Runs a seed in an idle worker, or else in a new one. @throws if the seed hangs or ends its worker */
  async run(job: Job): Promise<Done> {
    const worker = this.#idle.pop() ?? this.#start();
    try {
      const done = await worker.run(job);
      this.#idle.push(worker);
      return done;
    } catch (error) {
      await worker.stop();
      throw error;
    }
  }

  /** Waits until the processes have ended, because `time` counts their CPU time only then. */
  async stop(): Promise<void> {
    await Promise.all(this.#all.map((worker) => worker.stop()));
  }

  #start(): Worker {
    const worker = new Worker(this.bundle);
    this.#all.push(worker);
    return worker;
  }
}

/** A process that runs one seed after another. */
class Worker {
  readonly #child: ChildProcess;
  readonly #exited: Promise<unknown>;
  #answer: ((done: Done) => void) | undefined;
  #fail: ((error: Error) => void) | undefined;
  #errors = "";

  constructor(bundle: string) {
    this.#child = spawn(process.execPath, ["--enable-source-maps", "--max-semi-space-size=64", bundle], {
      cwd: root,
      stdio: ["pipe", "pipe", "pipe"],
    });
    this.#exited = once(this.#child, "exit");
    createInterface({ input: this.#child.stdout! }).on("line", (line) => {
      // Only answers begin like this; the product may print.
      if (line.startsWith('{"seed":')) this.#answer?.(JSON.parse(line) as Done);
    });
    this.#child.stderr!.on("data", (data: Buffer) => (this.#errors = (this.#errors + data.toString()).slice(-4_000)));
    this.#child.on("exit", (code) => this.#fail?.(new Error(`the worker ended with status ${code}: ${this.#errors}`)));
  }

  run(job: Job): Promise<Done> {
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => reject(new Error(`seed ${job.seed} hangs`)), HANG_MS);
      this.#answer = (done) => {
        clearTimeout(timer);
        resolve(done);
      };
      this.#fail = (error) => {
        clearTimeout(timer);
        reject(error);
      };
      this.#child.stdin!.write(`${JSON.stringify(job)}\n`);
    });
  }

  async stop(): Promise<void> {
    this.#fail = undefined;
    this.#child.kill("SIGKILL");
    await this.#exited;
  }
}

/** Bundles the simulation with all that it runs, so that what others change meanwhile does not matter. */
async function bundleSimulation(directory: string): Promise<string> {
  symlinkSync(join(root, "node_modules"), join(directory, "node_modules"));
  const { dependencies, devDependencies } = JSON.parse(readFileSync(join(root, "package.json"), "utf8")) as {
    dependencies: Record<string, string>;
    devDependencies: Record<string, string>;
  };
  const bundle = join(directory, "worker.cjs");
  await build({
    absWorkingDir: root,
    entryPoints: [join(__dirname, "worker.ts")],
    outfile: bundle,
    bundle: true,
    platform: "node",
    target: "node26",
    format: "cjs",
    conditions: ["@moldau/source"],
    external: Object.keys({ ...dependencies, ...devDependencies }),
    sourcemap: "inline",
    logLevel: "warning",
  });
  return bundle;
}
