import { execFile, spawn, type ChildProcess } from "node:child_process";
import { existsSync, readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { build } from "esbuild";
import { directoriesInMemory } from "../streams/model/bundle";
import { fileOf } from "./direct";
import { mutate } from "./mutate";
import type { Arena, Mutant } from "./mutant";
import type { HuntLine } from "./seed-loop";

const root = join(__dirname, "../../..");
const clusterSimulation = join(root, "libs/testing/simulation/src/index.ts");

export interface Range {
  from: number;
  seeds: number;
  /** The CPU time for all seeds together, and the elapsed time after which a single one counts as hanging. */
  seconds: number;
  hangSeconds: number;
  /** Fault profile of the cluster simulation; absent: all faults. */
  profile?: string;
}

export interface Hunt {
  /** Undefined if the mutant was not caught. */
  caught: { seed: number; invariant: string; message: string } | undefined;
  seedsTried: number;
  seconds: number;
}

/** Why an arena cannot be used; undefined if it can. */
export function missing(arena: Arena): string | undefined {
  return arena === "cluster" && !existsSync(clusterSimulation) ? "libs/testing/simulation is missing" : undefined;
}

/** The entry point of an arena's bundle. */
function arenaEntry(arena: Arena): string {
  if (arena === "raft") return 'import "./raft-seeds";';
  if (arena === "streams") {
    return `import { drawPlan } from "../streams/model/plan";
      import { runPlan } from "../streams/model/run-plan";
      import { runSeeds } from "./seed-loop";
      void runSeeds((seed, profile) => runPlan(drawPlan(seed, profile)));`;
  }
  return `import { runSeed } from ${JSON.stringify(clusterSimulation)};
    import { runSeeds } from "./seed-loop";
    void runSeeds((seed, profile) => runSeed(seed, { profile }));`;
}

/** Bundles an arena's simulation into `directory`, with or without a fault. */
export function bundleArena(directory: string, arena: Arena, mutant: Mutant | undefined): Promise<string> {
  const name = `${arena}-${mutant?.name ?? "original"}`;
  return bundle({ directory, name, entry: arenaEntry(arena), sourcemap: "inline" }, mutant);
}

/** Bundles the direct scenario of a mutant, with the fault. */
export function bundleScenario(directory: string, mutant: Mutant & { direct: string }): Promise<string> {
  const { direct, name } = mutant;
  const entry = `import { runOne } from "./direct/scenario";
    import { scenarios } from "./direct/${fileOf(direct)}";
    void runOne(scenarios[${JSON.stringify(direct)}]);`;
  return bundle({ directory, name: `direct-${name}`, entry, sourcemap: false }, mutant);
}

async function bundle(
  {
    directory,
    name,
    entry,
    sourcemap,
  }: { directory: string; name: string; entry: string; sourcemap: "inline" | false },
  mutant: Mutant | undefined,
): Promise<string> {
  const modules = join(directory, "node_modules");
  // Third-party packages are not bundled, and have to be found next to the bundle.
  if (!existsSync(modules)) symlinkSync(join(root, "node_modules"), modules);
  const { dependencies, devDependencies } = JSON.parse(readFileSync(join(root, "package.json"), "utf8")) as {
    dependencies: Record<string, string>;
    devDependencies: Record<string, string>;
  };
  let planted = false;
  const outfile = join(directory, `${name}.cjs`);
  await build({
    absWorkingDir: root,
    stdin: { contents: entry, resolveDir: __dirname, loader: "ts" },
    outfile,
    bundle: true,
    platform: "node",
    target: "node26",
    format: "cjs",
    conditions: ["@moldau/source"],
    external: Object.keys({ ...dependencies, ...devDependencies }),
    sourcemap,
    logLevel: "silent",
    plugins: [directoriesInMemory, ...(mutant === undefined ? [] : [mutate(mutant, () => (planted = true))])],
  });
  if (mutant !== undefined && !planted) {
    throw new Error(`mutant ${mutant.name}: ${mutant.file} is not part of what ${name} runs`);
  }
  return outfile;
}

const children = new Set<ChildProcess>();

/** Stops all running hunts. */
export function stopHunts(): void {
  for (const child of children) child.kill("SIGKILL");
}

/** Runs a bundled scenario; resolves with its error, undefined if there is none. */
export function runScenario(bundled: string): Promise<string | undefined> {
  return new Promise((resolve) => {
    execFile(process.execPath, [bundled], (error, stdout) => {
      resolve(error === null ? undefined : stdout.trim() || error.message);
    });
  });
}

/** Runs seeds in a separate process until one finds a violation or the range is finished. */
export function hunt(bundled: string, range: Range): Promise<Hunt> {
  const child = spawn(
    process.execPath,
    [
      "--enable-source-maps",
      bundled,
      "--from",
      String(range.from),
      "--seeds",
      String(range.seeds),
      "--seconds",
      String(range.seconds),
      ...(range.profile === undefined ? [] : ["--profile", range.profile]),
    ],
    { cwd: root, stdio: ["ignore", "pipe", "pipe"] },
  );
  children.add(child);
  let seedsTried = 0;
  let seconds = 0;
  let caught: Hunt["caught"];
  let errors = "";
  let watch: NodeJS.Timeout | undefined;
  const expectLine = (): void => {
    clearTimeout(watch);
    const seed = range.from + seedsTried;
    watch = setTimeout(() => {
      caught = { seed, invariant: "hang", message: `seed ${seed} took longer than ${range.hangSeconds} s` };
      child.kill("SIGKILL");
    }, range.hangSeconds * 1000);
  };
  expectLine();
  createInterface({ input: child.stdout }).on("line", (text) => {
    // The output may contain logs of the product.
    if (!text.startsWith('{"seed":')) return;
    const line = JSON.parse(text) as HuntLine;
    seedsTried++;
    seconds += line.ms / 1000;
    if (line.is === "caught") caught = { seed: line.seed, invariant: line.invariant, message: line.message };
    expectLine();
  });
  child.stderr.on("data", (data: Buffer) => (errors = (errors + data.toString()).slice(-2000)));
  return new Promise((resolve) => {
    child.on("close", (code, signal) => {
      clearTimeout(watch);
      children.delete(child);
      if (caught === undefined && (code !== 0 || signal !== null)) {
        // An uncaught exception ends the process, which counts as caught by this seed.
        const message = errors.trim().split("\n").at(-1) ?? `exit status ${code}`;
        caught = { seed: range.from + seedsTried, invariant: "crash", message };
        seedsTried++;
      }
      resolve({ caught, seedsTried, seconds });
    });
  });
}
