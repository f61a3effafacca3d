// Starts systems, warms them up, and measures them in turn.
import { compilerSeconds, cpuSeconds } from "../figures/process";
import { median, ratioOf } from "../figures/statistics";
import { COMPILING_SHARE_MAX } from "../figures/steady";
import type { Figures } from "../measurement";
import { untilReady } from "../systems/ready";
import type { System } from "../systems/system";
import { base, produceFigures, produceInto, type ProducePoint } from "../workloads/produce";
import type { Amounts, Bench, Outcome } from "../workloads/step";
import { withTopic } from "../workloads/topic";

export type Run = (bench: Bench) => Promise<Outcome>;

/** The figures of one system, by round. */
export type Series = Figures[];

export interface TrialOptions {
  amounts: Amounts;
  rounds: number;
  say: (line: string) => void;
}

/** One step of a warm-up. */
const WARM_UP_STEP_MS = 4_000;
let topics = 0;

/** Systems that stay up until the benchmark ends, so that each needs only one warm-up. */
export class Trials {
  /** For the report: the systems that were measured before they were warm. */
  readonly notWarm: string[] = [];
  private readonly benches = new Map<System, Bench>();

  constructor(private readonly options: TrialOptions) {}

  /** Starts the system and warms it up for at most `warmUpMs`, unless that has been done. */
  async warm(system: System, warmUpMs: number): Promise<Bench> {
    const known = this.benches.get(system);
    if (known !== undefined) return known;
    this.options.say(`starting ${system.name}`);
    await system.prepare();
    system.launch();
    await untilReady(system);
    const bench = benchOf(system, this.options.amounts);
    this.benches.set(system, bench);
    // Compilers count calls, not bytes, so small batches warm the request path soonest.
    const untilMs = performance.now() + warmUpMs;
    await this.loadUntilCompiled(bench, { ...base, batchBytes: base.recordBytes }, untilMs - warmUpMs / 2);
    if (!(await this.loadUntilCompiled(bench, base, untilMs))) this.notWarm.push(system.name);
    return bench;
  }

  /** Measures the systems in turn (A B A B). */
  async inTurn<B extends readonly Bench[]>(benches: readonly [...B], run: Run): Promise<{ [K in keyof B]: Series }> {
    const { rounds, say } = this.options;
    const series = benches.map((): Series => []);
    for (let round = 1; round <= rounds; round++) {
      say(`${benches.map(({ system }) => system.name).join(", ")}: round ${round} of ${rounds}`);
      for (const [i, bench] of benches.entries()) {
        series[i]!.push((await Promise.race([run(bench), bench.system.failed])).figures);
      }
    }
    return series as { [K in keyof B]: Series };
  }

  /** Returns whether the system's compilers have become quiet in time. */
  private async loadUntilCompiled(bench: Bench, point: ProducePoint, untilMs: number): Promise<boolean> {
    const { system } = bench;
    const sumOf = (of: typeof cpuSeconds) => system.processes().reduce((sum, { pid }) => sum + of(pid), 0);
    for (let quietSteps = 0; ;) {
      const durationMs = Math.min(WARM_UP_STEP_MS, Math.max(300, untilMs - performance.now()));
      const step = { ...bench, amounts: { ...bench.amounts, durationMs } };
      const before = { all: sumOf(cpuSeconds), compiling: sumOf(compilerSeconds) };
      const load = await withTopic(bench, point.partitions, (topic) => produceInto(step, topic, point));
      const share = (sumOf(compilerSeconds) - before.compiling) / (sumOf(cpuSeconds) - before.all);
      const cost = `${produceFigures(load).cpuUsPerRequest.toFixed(0)} CPU µs per batch of ${point.batchBytes} bytes`;
      this.options.say(`warming up ${system.name}: ${cost}, ${(100 * share).toFixed(0)} % in compilers`);
      quietSteps = share <= COMPILING_SHARE_MAX ? quietSteps + 1 : 0;
      if (quietSteps === 2 || performance.now() >= untilMs) return quietSteps > 0;
    }
  }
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

/** A row of the report: both medians, and the median and range of the rounds' ratios. */
export function compared(title: string, figure: string, sides: { ours: Series; theirs: Series }, goal = ""): string[] {
  const [ours, theirs] = [sides.ours, sides.theirs].map((series) => series.map((figures) => figures[figure]!));
  const ratio = ratioOf(new Map(ours!.entries()), new Map(theirs!.entries()))!;
  const range = `${ratio.median.toFixed(2)} (${ratio.low.toFixed(2)} to ${ratio.high.toFixed(2)})`;
  const shown = (values: number[]) => String(Number(median(values).toPrecision(3)));
  return [title, shown(ours!), shown(theirs!), range, String(ratio.pairs), goal];
}
