// Starts systems, warms them up, and measures them in turn.
import { rmSync } from "node:fs";
import { compilerSeconds, cpuSeconds } from "../figures/process";
import { median, ratioOf } from "../figures/statistics";
import { COMPILING_SHARE_MAX, standsStill } from "../figures/steady";
import type { Figures } from "../measurement";
import { treeOf } from "../systems/children";
import { untilReady } from "../systems/ready";
import type { System } from "../systems/system";
import type { Amounts, Bench, Outcome } from "../workloads/step";

export type Run = (bench: Bench) => Promise<Outcome>;

export interface TrialOptions {
  amounts: Amounts;
  rounds: number;
  /** After this time, a system is measured although it is not warm. */
  warmUpMsMax: number;
  say: (line: string) => void;
}

let topics = 0;

/** Runs `work` while the systems are up, and removes their files afterwards. */
export async function withSystems<S extends readonly System[], T>(
  systems: readonly [...S],
  { amounts, say }: TrialOptions,
  work: (benches: { [K in keyof S]: Bench }) => Promise<T>,
): Promise<T> {
  say(`starting ${systems.map(({ name }) => name).join(", ")}`);
  try {
    await Promise.all(
      systems.map(async (system) => {
        await system.prepare();
        system.launch();
        await untilReady(system);
      }),
    );
    const benches = systems.map((system) => benchOf(system, amounts)) as { [K in keyof S]: Bench };
    return await Promise.race([work(benches), ...systems.map(({ failed }) => failed)]);
  } finally {
    // A clean shutdown would take long, and the data is not needed.
    for (const system of systems) await kill(system);
    for (const { dir } of systems) rmSync(dir, { recursive: true, force: true, maxRetries: 10, retryDelay: 200 });
  }
}

async function kill(system: System): Promise<void> {
  try {
    const pids = new Set(system.processes().flatMap(({ pid }) => treeOf(pid)));
    for (const pid of pids) process.kill(pid, "SIGKILL");
  } catch {
    // The system has failed to start, or has already ended.
  }
  await system.stop();
}

function benchOf(system: System, amounts: Amounts): Bench {
  return {
    kind: "one",
    system,
    replicationFactor: system.brokers,
    amounts,
    round: 0,
    topicName: () => `bench-${++topics}`,
    remembered: new Map(),
    group: new Map(),
    fresh: () => {
      throw new Error("this benchmark starts no further systems");
    },
  };
}

/** Repeats `run` until the cost per byte stops falling. Returns the figures of the last run, and whether the system is warm. */
export async function warmUp(
  bench: Bench,
  run: Run,
  options: TrialOptions,
): Promise<{ last: Figures; isWarm: boolean }> {
  const { system } = bench;
  const sumOf = (of: typeof cpuSeconds) => system.processes().reduce((sum, { pid }) => sum + of(pid), 0);
  const costs: number[] = [];
  const untilMs = performance.now() + options.warmUpMsMax;
  for (;;) {
    const before = { all: sumOf(cpuSeconds), compiling: sumOf(compilerSeconds) };
    const { figures } = await run(bench);
    costs.push(figures.cpuSecondsPerGb!);
    const compiling = sumOf(compilerSeconds) - before.compiling;
    const isWarm = standsStill(costs) && compiling <= COMPILING_SHARE_MAX * (sumOf(cpuSeconds) - before.all);
    if (!isWarm && performance.now() < untilMs) continue;
    options.say(
      `${system.name} ${isWarm ? "is warm" : "is NOT WARM"}: ${costs.map((cost) => cost.toFixed(1)).join(" ")} CPU-s/GB`,
    );
    return { last: figures, isWarm };
  }
}

/** The figures of one system, by round. */
export type Series = Figures[];

/** Measures the systems in turn (A B A B). */
export async function inTurn<B extends readonly Bench[]>(
  benches: readonly [...B],
  run: Run,
  { rounds, say }: TrialOptions,
): Promise<{ [K in keyof B]: Series }> {
  const series = benches.map((): Series => []);
  for (let round = 1; round <= rounds; round++) {
    say(`round ${round} of ${rounds}`);
    for (const [i, bench] of benches.entries()) series[i]!.push((await run(bench)).figures);
  }
  return series as { [K in keyof B]: Series };
}

/** A row of the report: both medians, and the median and range of the rounds' ratios. */
export function compared(title: string, figure: string, sides: { ours: Series; theirs: Series }, goal = ""): string[] {
  const [ours, theirs] = [sides.ours, sides.theirs].map((series) => series.map((figures) => figures[figure]!));
  const ratio = ratioOf(new Map(ours!.entries()), new Map(theirs!.entries()))!;
  const range = `${ratio.median.toFixed(2)} (${ratio.low.toFixed(2)} to ${ratio.high.toFixed(2)})`;
  const shown = (values: number[]) => String(Number(median(values).toPrecision(3)));
  return [title, shown(ours!), shown(theirs!), range, String(ratio.pairs), goal];
}
