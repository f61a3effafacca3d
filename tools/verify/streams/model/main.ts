// The program that `run.ts` bundles and starts.
import { createRequire } from "node:module";
import { parseArgs } from "node:util";
import type { Library } from "./library";
import { drawPlan, drawUpgrade, hasNoOption, type Plan } from "./plan";
import { runPlan } from "./run-plan";

const HELP = `Compares the runtime of moldau/streams with a batch computation, under random events and in virtual time.

  npm run verify -- streams-model                           1,000 seeds
  npm run verify -- streams-model --from 5000 --seeds 50
  npm run verify -- streams-model --upgrade --seeds 50      rolling upgrades from the previous release
  npm run verify -- streams-model --release --seeds 50      the previous release alone, to see which faults the test finds
  npm run verify -- streams-model --seed 17                 one seed with its log
  npm run verify -- streams-model --seed 17 --at-least-once the same plan with that guarantee
  npm run verify -- streams-model --seed 17 --shrink        the smallest part of it that still fails`;

function summaryOf({ chunks, keys, events, ...rest }: Plan): string {
  return JSON.stringify({
    ...rest,
    keys: keys.length,
    rows: chunks.map(({ length }) => length),
    events: events.map(({ kind, chunk }) => `${kind}@${chunk}`),
  });
}

function* simplerThan(plan: Plan): Iterable<Plan> {
  const { events, pipelines, chunks } = plan;
  for (const index of events.keys()) yield { ...plan, events: events.toSpliced(index, 1) };
  if (pipelines.length > 1) for (const pipeline of pipelines) yield { ...plan, pipelines: [pipeline] };
  if (plan.instances > 1) yield { ...plan, instances: 1 };
  if (plan.partitions > 1) yield { ...plan, partitions: Math.ceil(plan.partitions / 2) };
  const rows = chunks.flat();
  const size = Math.ceil(rows.length / 3);
  for (let at = 0; at < rows.length; at += size) {
    const removed = new Set(rows.slice(at, at + size));
    yield { ...plan, chunks: chunks.map((chunk) => chunk.filter((row) => !removed.has(row))) };
  }
}

async function shrink(plan: Plan): Promise<Plan> {
  for (const simpler of simplerThan(plan))
    if ((await runPlan(simpler, undefined, release)).violations.length > 0) return shrink(simpler);
  return plan;
}

async function explain(seed: number, shrinks: boolean): Promise<boolean> {
  const plan = shrinks ? await shrink(draw(seed)) : draw(seed);
  console.log(summaryOf(plan));
  if (shrinks) console.table(plan.chunks.flat());
  const outcome = await runPlan(plan, console.log, release);
  console.log(outcome);
  return outcome.violations.length === 0;
}

async function runMany(from: number, count: number): Promise<boolean> {
  const outcomes: Record<string, number> = { equal: 0, failed: 0 };
  let withoutOptions = 0;
  for (let done = 1; done <= count; done++) {
    const plan = draw(from + done - 1);
    const {
      violations: [violation],
      reported,
    } = await runPlan(plan, undefined, release);
    if (hasNoOption(plan)) withoutOptions++;
    const outcome = violation ? "failed" : reported ? `reported ${reported}` : "equal";
    outcomes[outcome] = (outcomes[outcome] ?? 0) + 1;
    if (violation) {
      console.log(
        `npm run verify -- streams-model --seed ${from + done - 1} --${mode ?? "shrink"}\n  ${violation.invariant}: ${violation.message}\n  ${summaryOf(plan)}`,
      );
    }
    if (done % 25 !== 0 && done < count) continue;
    const { user, system } = process.cpuUsage();
    const totals = Object.entries(outcomes).map(([name, total]) => `${total} ${name}`);
    console.log(
      `${done} seeds: ${totals.join(", ")}; ${withoutOptions} without an option (${Math.round((user + system) / 1e6)} CPU seconds)`,
    );
  }
  return outcomes["failed"] === 0;
}

const text = { type: "string" } as const;
const flag = { type: "boolean" } as const;
const { values } = parseArgs({
  options: {
    from: text,
    seeds: text,
    seed: text,
    shrink: flag,
    upgrade: flag,
    release: flag,
    "at-least-once": flag,
    help: flag,
  },
});
const { from = "1", seeds = "1000", seed } = values;
if (values.help || ![from, seeds, seed ?? "1"].every((each) => /^[1-9]\d*$/.test(each))) {
  console.log(HELP);
  process.exit(values.help ? 0 : 2);
}
const mode = (["upgrade", "release"] as const).find((name) => values[name]);
const release = mode
  ? (createRequire(__filename)(`${__dirname}/release/library.cjs`) as { library: Library }).library
  : undefined;

function draw(seed: number): Plan {
  const plan = mode === "upgrade" ? drawUpgrade(seed) : drawPlan(seed);
  return values["at-least-once"]
    ? { ...plan, options: { ...plan.options, processingGuarantee: "at_least_once" } }
    : plan;
}

const run = seed === undefined ? runMany(Number(from), Number(seeds)) : explain(Number(seed), values.shrink === true);
void run.then((hasPassed) => (process.exitCode = hasPassed ? 0 : 1));
