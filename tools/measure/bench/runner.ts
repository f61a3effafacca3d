// Executes the steps of a plan. The systems of a step run in turn, round after round (A B A B), so that the runs of a round are
// close in time.
import { mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { compilerSeconds, cpuSeconds } from "./figures/process";
import { COMPILING_SHARE_MAX, standsStill, WARM_UP_RUNS_MAX } from "./figures/steady";
import type { Failure, Measurement, Skipped, WarmUp } from "./measurement";
import { timeLimitFor, withTimeLimit } from "./time-limit";
import { type Kind, systemName, systemOf, whyNot } from "./systems/catalog";
import { untilReady } from "./systems/ready";
import type { System } from "./systems/system";
import { type Amounts, type Bench, secondsOf, type Step } from "./workloads/step";

export interface RunnerOptions {
  kinds: readonly Kind[];
  amountsFor(brokers: 1 | 3): Amounts;
  dir: string;
  port: number;
  profiles?: string;
  /** Called with the progress; `leftSeconds` is the estimated remaining time. */
  say(line: string, leftSeconds: number): void;
  /** Wraps each run, e.g. for profiles. */
  around?<T>(system: System, step: Step, work: () => Promise<T>): Promise<T>;
}

export interface RunnerResult {
  measurements: Measurement[];
  warmUps?: WarmUp[];
  failures: Failure[];
  skipped: Skipped[];
}

const startSeconds = 8;
/** Runs all steps and adds their measurements to `result`. A failed run is recorded there, and the others continue. */
export async function runSteps(steps: readonly Step[], result: RunnerResult, options: RunnerOptions): Promise<void> {
  const measurable = options.kinds.filter((kind) => {
    const why = whyNot(kind);
    if (why !== undefined) result.skipped.push({ what: systemName(kind, 1), why });
    return why === undefined;
  });
  const doable = steps.filter((step) => {
    const why = step.whyNot?.();
    if (why !== undefined) result.skipped.push({ what: step.workload, why });
    return why === undefined;
  });
  const kindsOf = (step: Step) => step.kinds.filter((kind) => measurable.includes(kind));
  const costOf = (step: Step) => secondsOf(step) * kindsOf(step).length;
  let left = doable.reduce((sum, step) => sum + costOf(step), 0);
  for (const brokers of [1, 3] as const) {
    const group = doable.filter((step) => step.brokers === brokers && kindsOf(step).length > 0);
    const wanted = measurable.filter((kind) => group.some((step) => step.kinds.includes(kind)));
    if (wanted.length === 0) continue;
    const benches = new Map<Kind, Bench>();
    try {
      for (const [slot, kind] of wanted.entries()) {
        options.say(`${systemName(kind, brokers)} is starting`, left + startSeconds);
        const bench = benchOf(kind, brokers, slot, benches, options);
        try {
          await bench.system.prepare();
          bench.system.launch();
          await untilReady(bench.system);
          benches.set(kind, bench);
        } catch (error) {
          result.failures.push({
            workload: "start",
            point: "",
            system: bench.system.name,
            round: 0,
            error: said(error),
          });
          await bench.system.stop();
        }
      }
      for (const step of group) {
        await runStep(
          step,
          kindsOf(step).flatMap((kind) => benches.get(kind) ?? []),
          result,
          options,
          () => left,
        );
        left -= costOf(step);
      }
    } finally {
      for (const { system } of benches.values()) {
        await system.stop();
        rmSync(system.dir, { recursive: true, force: true, maxRetries: 5, retryDelay: 200 });
      }
    }
  }
}

async function runStep(
  step: Step,
  benches: readonly Bench[],
  result: RunnerResult,
  options: RunnerOptions,
  leftSeconds: () => number,
): Promise<void> {
  const { workload, point } = step;
  const guarded = async (bench: Bench, round: number, work: () => Promise<void>): Promise<boolean> => {
    try {
      await withTimeLimit(timeLimitFor(step.seconds), Promise.race([work(), bench.system.failed]));
      return true;
    } catch (error) {
      result.failures.push({ workload, point, system: bench.system.name, round, error: said(error) });
      return false;
    }
  };
  const able = new Set<Bench>();
  for (const bench of benches) {
    if (await guarded(bench, 0, () => step.before?.(bench) ?? Promise.resolve())) able.add(bench);
  }
  for (const bench of step.warms ? able : []) {
    const system = bench.system.name;
    const costs: number[] = [];
    let isSteady = false;
    const sumOf = (of: typeof cpuSeconds) => bench.system.processes().reduce((sum, { pid }) => sum + of(pid), 0);
    const run = async () => {
      const before = { all: sumOf(cpuSeconds), compiling: sumOf(compilerSeconds) };
      const outcomes = [await step.run(bench)].flat();
      costs.push(outcomes.reduce((sum, { figures }) => sum + figures.cpuSecondsPerGb!, 0));
      const compiling = sumOf(compilerSeconds) - before.compiling;
      isSteady = standsStill(costs) && compiling <= COMPILING_SHARE_MAX * (sumOf(cpuSeconds) - before.all);
    };
    bench.round = 0;
    while (able.has(bench) && !isSteady && costs.length < WARM_UP_RUNS_MAX) {
      options.say(`${workload}, ${point}: ${system}, warm-up ${costs.length + 1}`, leftSeconds());
      if (!(await guarded(bench, 0, run))) able.delete(bench);
    }
    if (able.has(bench)) (result.warmUps ??= []).push({ workload, point, system, costs, isSteady });
  }
  // The others have waited for the last one, and a machine may take back the pages of an idle process's program.
  for (const bench of step.warms ? [...able].slice(0, -1) : []) {
    if (!(await guarded(bench, 0, async () => void (await step.run(bench))))) able.delete(bench);
  }
  for (let round = 1; round <= step.rounds; round++) {
    for (const bench of able) {
      const { name } = bench.system;
      options.say(`${workload}, ${point}: ${name}, round ${round} of ${step.rounds}`, leftSeconds());
      bench.round = round;
      const work = async () => {
        const run = () => step.run(bench);
        const outcome = await (options.around?.(bench.system, step, run) ?? run());
        for (const each of [outcome].flat())
          result.measurements.push({ workload, point, system: name, round, ...each });
      };
      // A failed run is not repeated: it might take its full time limit every time.
      if (!(await guarded(bench, round, work))) able.delete(bench);
    }
  }
  for (const bench of benches) await guarded(bench, 0, () => step.after?.(bench) ?? Promise.resolve());
}

export const said = (error: unknown): string => (error instanceof Error ? error.message : String(error));

let topics = 0;

function benchOf(
  kind: Kind,
  brokers: 1 | 3,
  slot: number,
  group: ReadonlyMap<Kind, Bench>,
  options: RunnerOptions,
): Bench {
  const { dir, port, profiles } = options;
  let fresh = 0;
  return {
    kind,
    system: systemOf(kind, brokers, { dir, port, slot, profiles }),
    replicationFactor: brokers,
    amounts: options.amountsFor(brokers),
    round: 0,
    topicName: () => `bench-${++topics}`,
    remembered: new Map(),
    group,
    fresh: () => {
      const place = join(dir, `fresh-${++fresh}`);
      mkdirSync(place, { recursive: true });
      return systemOf(kind, brokers, { dir: place, port, slot: 5 + slot });
    },
  };
}
