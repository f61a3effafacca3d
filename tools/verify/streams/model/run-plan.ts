import { setTimeout as delay } from "node:timers/promises";
import { SeededRandom } from "@moldau/base";
import { ClientCluster } from "@moldau/simulation";
import { differenceOf } from "./compare";
import { DEAD_LETTERS, Deployment, Verdict } from "./deployment";
import { events } from "./events";
import { idleMsAfterEvents, releaseMsOf } from "./idle";
import { type Library, library } from "./library";
import { type Plan, REPLAYING, type Row } from "./plan";

const RUN_MS_MAX = 600_000;
/** Without an event, a result must exist this long after the record that makes it due, or after the quiet partitions have become idle. */
const DEADLINE_MS = 8000;
const CLUSTER_CONFIG = {
  "auto.create.topics.enable": "false",
  "group.initial.rebalance.delay.ms": "0",
  "group.min.session.timeout.ms": "1000",
  "log.cleaner.backoff.ms": "500",
  "log.cleaner.dedupe.buffer.size": "100000",
  "offsets.topic.num.partitions": "1",
  "offsets.topic.replication.factor": "1",
  "transaction.state.log.num.partitions": "1",
  "transaction.state.log.replication.factor": "1",
  "transaction.state.log.min.isr": "1",
};

export interface Outcome {
  /** Empty if the outcome is right. */
  readonly violations: readonly { readonly invariant: string; readonly message: string }[];
  /** The code of a justified error with which the application has stopped. */
  readonly reported?: string;
}

async function difference(app: Deployment, written?: readonly Row[]): Promise<string | undefined> {
  const { plan, mayRepeat } = app;
  const { pipelines } = plan;
  const outputs = await Promise.all(pipelines.map(({ name }) => app.read(name)));
  return pipelines
    .map((pipeline, index) => differenceOf(outputs[index]!, pipeline, plan, { mayRepeat, written }))
    .find(Boolean);
}

/** Writes each row at its time, and then judges the results that are due. */
async function writeLive(app: Deployment, rows: readonly Row[], isUndisturbed: boolean): Promise<void> {
  for (const row of rows) {
    if (row.kind !== "future") await delay(Math.max(0, row.timeMs - Date.now()));
    await app.write([row]);
  }
  const { plan, inputs } = app;
  const hasHadTime = ({ timeMs }: Row) => releaseMsOf(timeMs, plan, inputs) < Date.now() - DEADLINE_MS;
  const written = plan.chunks.flat().filter((row) => isUndisturbed && hasHadTime(row));
  const found = await difference(app, written);
  if (found === undefined) return;
  app.supervise();
  throw new Verdict("overdue", found);
}

function checkWarnings({ plan, warnings, mayRepeat }: Deployment): void {
  const hasWrongClock = plan.chunks.flat().some(({ kind }) => kind === "future");
  for (const [code, message] of warnings) {
    const hasCause =
      code === "LATE_RECORD" ? mayRepeat : code === "FUTURE_TIMESTAMP" ? hasWrongClock : plan.events.length > 0;
    if (!hasCause) throw new Verdict("false-warning", `${code} ${message}`);
  }
}

async function play(app: Deployment): Promise<void> {
  const { plan } = app;
  const random = new SeededRandom(plan.seed);
  await app.prepare();
  for (let i = 0; i < plan.instances; i++) app.start();
  for (const [index, rows] of plan.chunks.entries()) {
    if (plan.traffic === "live")
      await writeLive(
        app,
        rows,
        plan.events.every(({ chunk }) => chunk >= index),
      );
    else if (index > 0) await app.write(rows);
    app.log(`chunk ${index} is written: ids up to ${rows.at(-1)?.id}`);
    await delay(random.below(random.pick([20, 200, 1200])));
    for (const { files } of app.instances) app.backups.push(structuredClone(files));
    for (const { kind, seed } of plan.events.filter(({ chunk }) => chunk === index)) {
      const own = new SeededRandom(seed);
      app.log(`event ${kind}`);
      app.mayRepeat ||= plan.options.processingGuarantee === "at_least_once" && REPLAYING.includes(kind);
      await events[kind](app, own, own.pick([...app.instances]));
    }
  }
}

/** Waits for the results while quiet partitions may still hold them back. After an event, a pause can be as long as the run. */
async function untilIdle(app: Deployment): Promise<void> {
  const { plan, inputs } = app;
  const times = plan.chunks.flat().flatMap(({ kind, timeMs }) => (kind === "future" ? [] : timeMs));
  const endMs =
    plan.events.length > 0
      ? Date.now() + idleMsAfterEvents(plan, Date.now())
      : releaseMsOf(Math.max(...times), plan, inputs);
  while (Date.now() < endMs && (await difference(app)) !== undefined) await delay(1000);
}

/** An error excuses the results that are missing, but no wrong one. The other instances have time to write some. */
async function checkAfterError(app: Deployment): Promise<void> {
  await delay(DEADLINE_MS);
  const found = await difference(app, []);
  if (found !== undefined) throw new Verdict("wrong-result", `after the error, ${found}`);
}

async function check(app: Deployment): Promise<void> {
  const { plan, instances, mayRepeat } = app;
  // An instance that is still frozen has yet to do its harm.
  await delay(Math.max(...[...instances].map(({ owner }) => owner.pausedUntilMs)) - performance.now());
  await app.drained();
  await untilIdle(app);
  await app.waitUntil(() => difference(app), "wrong-result");
  await app.stopAll();
  for (const deliver of app.delayed) deliver();
  if (app.delayed.length > 0) await delay(500);
  const found = await difference(app);
  if (found !== undefined) throw new Verdict("wrong-result", `after the shutdown, ${found}`);
  checkWarnings(app);
  const large = plan.chunks.flat().filter(({ topic, kind }) => topic === "a" && kind === "large");
  const rejected = plan.pipelines.flatMap(({ kind, filters }) =>
    large.filter(({ id }) => kind === "copy" && (!filters || id % 3 !== 0)),
  );
  const { length } = await app.read(DEAD_LETTERS);
  if (length < rejected.length || (length > rejected.length && !mayRepeat)) {
    throw new Verdict("wrong-result", `there are ${length} dead letters instead of ${rejected.length}`);
  }
}

/** Timers, clocks, sockets and random numbers of the whole process belong to the run meanwhile. The first instances run `release`. */
export async function runPlan(plan: Plan, log: (line: string) => void = () => {}, release?: Library): Promise<Outcome> {
  const cluster = new ClientCluster(plan.seed, CLUSTER_CONFIG);
  try {
    await cluster.run(async () => {
      const app = new Deployment(
        plan,
        cluster,
        (line) => log(`${(cluster.time.nowMs / 1000).toFixed(3)} ${line}`),
        release ?? library,
      );
      try {
        await play(app);
        await check(app);
      } catch (error) {
        if (error instanceof Verdict && error.kind === "reported") await checkAfterError(app);
        throw error;
      }
    }, RUN_MS_MAX);
    return { violations: [] };
  } catch (error) {
    if (!(error instanceof Verdict))
      return { violations: [{ invariant: "error", message: String((error as Error).stack) }] };
    const { kind, message } = error;
    return kind === "reported" ? { violations: [], reported: message } : { violations: [{ invariant: kind, message }] };
  } finally {
    await Promise.all([library.unmountAll(), release?.unmountAll()]);
  }
}
