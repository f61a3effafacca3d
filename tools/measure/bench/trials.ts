// Starts systems, warms them up, and measures them in turn.
import { metered } from "./figures/meter";
import { median, ratioOf } from "./figures/statistics";
import { COMPILING_SHARE_MAX } from "./figures/steady";
import type { Figures } from "./measurement";
import { untilReady } from "./systems/ready";
import type { System } from "./systems/system";
import { base, produceInto } from "./workloads/produce";
import type { Amounts, Bench, Outcome } from "./workloads/step";
import { withTopic } from "./workloads/topic";

export type Run = (bench: Bench) => Promise<Outcome>;

/** The figures of one system, by round. */
export type Series = Figures[];

export interface TrialOptions {
  amounts: Amounts;
  rounds: number;
  say: (line: string) => void;
  /** Whether the compilers' share shows that the system is warm. Default: true. */
  isJudged?: (system: System) => boolean;
}

let topics = 0;

/** Systems that stay up until the benchmark ends, so that each needs only one warm-up. */
export class Trials {
  /** For the report: which systems were measured before they were warm. */
  readonly verdicts: string[] = [];
  private readonly benches = new Map<System, Bench>();

  constructor(private readonly options: TrialOptions) {}

  async start(system: System): Promise<Bench> {
    this.options.say(`starting ${system.name}`);
    await system.prepare();
    system.launch();
    await untilReady(system);
    return benchOf(system, this.options.amounts);
  }

  /** Starts the system and warms it up for at most `warmUpMs`, unless that has been done. */
  async warm(system: System, warmUpMs: number): Promise<Bench> {
    const known = this.benches.get(system);
    if (known !== undefined) return known;
    const bench = await this.start(system);
    this.benches.set(system, bench);
    const untilMs = performance.now() + warmUpMs;
    // Compilers count calls, not bytes, so small batches warm the request path soonest.
    const small = { ...base, batchBytes: base.recordBytes };
    await withTopic(bench, small.partitions, (topic) =>
      this.repeatUntilCompiled(bench, () => produceInto(bench, topic, small), warmUpMs / 2),
    );
    const large = () => withTopic(bench, base.partitions, (topic) => produceInto(bench, topic, base));
    await this.repeatUntilCompiled(bench, large, untilMs - performance.now());
    return bench;
  }

  /** Repeats a load until the system's compilers are quiet, or the time is up. */
  async repeatUntilCompiled({ system }: Bench, load: () => Promise<unknown>, limitMs: number): Promise<void> {
    const untilMs = performance.now() + limitMs;
    let quietSteps = 0;
    do {
      const { compilerShare } = await metered(system, load);
      this.options.say(`warming up ${system.name}: ${(100 * compilerShare).toFixed(0)} % in compilers`);
      quietSteps = compilerShare < COMPILING_SHARE_MAX ? quietSteps + 1 : 0;
    } while (quietSteps < 2 && performance.now() < untilMs);
  }

  /** Measures the systems in turn (A B A B). Warmth is judged by these rounds: a JVM that was quiet may compile again. */
  async inTurn<B extends readonly Bench[]>(benches: readonly [...B], run: Run): Promise<{ [K in keyof B]: Series }> {
    const { rounds, say, isJudged = () => true } = this.options;
    const series = benches.map((): Series => []);
    // The others have waited for the last one's warm-up, and an idle system releases memory.
    for (const bench of benches.slice(0, -1)) await Promise.race([run(bench), bench.system.failed]);
    for (let round = 1; round <= rounds; round++) {
      say(`${benches.map(({ system }) => system.name).join(", ")}: round ${round} of ${rounds}`);
      for (const [i, bench] of benches.entries()) {
        const { result, compilerShare } = await metered(bench.system, () =>
          Promise.race([run(bench), bench.system.failed]),
        );
        // A run's own share is more exact, because it excludes the preparations.
        series[i]!.push({ compilerShare, ...result.figures });
      }
    }
    for (const [i, { system }] of benches.entries()) {
      if (!isJudged(system)) continue;
      const share = median(series[i]!.map(({ compilerShare }) => compilerShare!));
      const took = `the compilers of ${system.name} took ${(100 * share).toFixed(0)} % of its CPU time`;
      say(took);
      if (share >= COMPILING_SHARE_MAX) this.verdicts.push(`INVALID, NOT WARM: ${took}. Raise --warm-up-seconds.`);
    }
    return series as { [K in keyof B]: Series };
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
