import { parseArgs } from "node:util";

/** The result of one seed. */
export interface SeedResult {
  violations: readonly { invariant: string; message: string }[];
}

/** The output of the process that runs the seeds, one JSON line each. */
export type HuntLine =
  | { seed: number; is: "clean"; ms: number }
  | { seed: number; is: "caught"; invariant: string; message: string; ms: number };

/**
 * Runs seeds until one finds a violation: `--from S --seeds N --seconds T [--profile P]`. A failed assertion of the product
 * counts as well. Prints a line per seed, so that a hanging one can be detected.
 */
export async function runSeeds(
  runSeed: (seed: number, profile: string | undefined) => SeedResult | Promise<SeedResult>,
): Promise<void> {
  const { values } = parseArgs({
    options: {
      from: { type: "string" },
      seeds: { type: "string" },
      seconds: { type: "string" },
      profile: { type: "string" },
    },
  });
  const from = Number(values.from);
  const say = (line: HuntLine): void => void process.stdout.write(`${JSON.stringify(line)}\n`);
  // CPU time, so that a busy machine tries as many seeds. Saved, because a simulation may replace the globals.
  const cpuUsage = process.cpuUsage.bind(process);
  const now = (): number => (cpuUsage().user + cpuUsage().system) / 1000;
  const startedAt = now();
  for (let seed = from; seed < from + Number(values.seeds); seed++) {
    const before = now();
    const took = (): number => Math.round(now() - before);
    const [violation] = await found(() => runSeed(seed, values.profile));
    if (violation !== undefined) {
      say({ seed, is: "caught", invariant: violation.invariant, message: violation.message, ms: took() });
      return;
    }
    say({ seed, is: "clean", ms: took() });
    if (now() - startedAt > Number(values.seconds) * 1000) return;
  }
}

async function found(run: () => SeedResult | Promise<SeedResult>): Promise<SeedResult["violations"]> {
  try {
    return (await run()).violations;
  } catch (error) {
    const { name, message } = error instanceof Error ? error : new Error(String(error));
    // Raft's checkers name the invariant before a colon; anything else is an assertion of the product.
    const invariant = /^([A-Z][a-z]\w+): /.exec(message)?.[1] ?? `assertion (${name})`;
    return [{ invariant, message }];
  }
}
