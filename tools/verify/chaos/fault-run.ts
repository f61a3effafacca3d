// A run with scheduled faults: clients work while faults are injected; then everything is healed and read back.
import { join } from "node:path";
import { SeededRandom } from "@moldau/base";
import { holdsWithin } from "@moldau/e2e-support";
import { ClientFleet } from "./client-fleet";
import type { TopicPlan } from "./clients";
import type { FaultEnvironment } from "./faults/fault-environment";
import { inject } from "./faults/faults";
import { type Outcome, judge } from "./verdicts/judge";
import { delay, monotonicMs } from "./cluster/machine";
import type { Cluster } from "./cluster/nodes";
import type { FaultClass } from "./options";
import { type Run, startCluster } from "./cluster/prepare";
import { describe, schedule, slotMs } from "./faults/schedule";
import { createShareGroup, drainShareGroup } from "./share/share-workload";

export const topics: readonly TopicPlan[] = [
  { name: "orders", partitions: 3 },
  { name: "events", partitions: 2 },
];
const group = "chaos";
const restMs = 10_000;
const clientCrashEveryMs = 30_000;
const finalReadsMs = 200_000;
const statusEveryMs = 15_000;

/** Returns the exit status: 0 if every invariant held. */
export async function faultRun(run: Run): Promise<number> {
  const { options, cluster, directory, say } = run;
  const random = new SeededRandom(options.seed + 1);
  // Short segments, so that faults coincide with segment rolls and deletions.
  await startCluster(run, topics, options.durability === "default" ? {} : { "segment.ms": "20000" });
  if (options.share) await createShareGroup(run);
  const fleet = new ClientFleet({
    directory,
    program: join(directory, "programs", "client.cjs"),
    python: run.librdkafka?.python,
    slot: run.slot,
    bootstrap: cluster.bootstrap,
    topics,
    originMs: monotonicMs(),
    rate: options.rate,
    group,
    transactions: run.transactions,
    say,
  });
  fleet.start({
    producer: run.librdkafka ? 3 : 4,
    "assign-consumer": 2,
    "group-consumer": 2,
    auditor: 1,
    administrator: 1,
    ...(run.librdkafka ? { "rdkafka-producer": 1, "rdkafka-consumer": 1 } : {}),
    ...(options.share ? { "share-consumer": 3, "share-worker": 1 } : {}),
    // The second and the third share a transactional id and fence each other.
    ...(run.transactions ? { "rdkafka-transactor": 3, "rdkafka-transformer": 2, "rdkafka-committed-consumer": 1 } : {}),
  });
  const env: FaultEnvironment = { ...run, fleet, topics, durability: options.durability, random, problems: [] };
  const slots = schedule({
    seed: options.seed,
    minutes: options.minutes,
    classes: run.classes,
    nodes: cluster.nodes.map(({ name }) => name),
    partitions: topics.reduce((sum, { partitions }) => sum + partitions, 0),
    durability: options.durability,
  });
  say(
    `seed ${options.seed}: ${slots.length} slots with faults of ${run.classes.join(", ")}, durability ${options.durability}, ${options.brokers} brokers`,
  );

  const applied = new Map<FaultClass, number>();
  let inForce = "none";
  const status = statusLines(fleet, cluster, say, () => inForce);
  const crashing = setInterval(() => {
    for (const name of fleet.pick(random, 1)) fleet.crash(name);
  }, clientCrashEveryMs);
  const faultsFromMs = monotonicMs();
  try {
    for (const slot of slots) {
      await delay(Math.max(0, faultsFromMs + slot.atMs - monotonicMs()));
      inForce = slot.faults.map(describe).join(" & ");
      const over = slot.faults.map(async (fault) => {
        const heal = await inject(env, fault);
        applied.set(fault.class, (applied.get(fault.class) ?? 0) + 1);
        await delay(fault.forMs);
        await heal();
      });
      await Promise.all(over);
      inForce = "none";
    }
    await delay(Math.max(0, faultsFromMs + slots.length * slotMs - monotonicMs()));
  } finally {
    clearInterval(crashing);
  }
  say("healing: restarting and resuming all processes, reconnecting the network");
  await healEverything(env);
  await delay(restMs);
  const outcome = await finalReads(env, options.share ? () => drainShareGroup(run, topics) : undefined);
  clearInterval(status);
  const faults = [...applied].map(([name, count]) => `${name} ${count}`).join(", ");
  return judge(run, fleet, `${options.minutes} min of faults: ${faults}`, outcome);
}

/** Undoes every fault that may still be active; healing twice does no harm. */
async function healEverything(env: FaultEnvironment): Promise<void> {
  env.network.healAll();
  for (const disk of env.disks.values()) disk.free();
  for (const node of env.cluster.nodes) {
    env.clocks?.step(node.name, 0);
    if (env.failingCalls !== undefined && node.pid !== undefined) await env.failingCalls.end(node.pid);
  }
  env.fleet.resumeAll();
  env.cluster.startAll();
}

/** Lets producers finish, then reads all partitions and the group's offsets with a new consumer, within 200 s in total. */
export async function finalReads(
  env: Pick<FaultEnvironment, "cluster" | "fleet" | "say"> & Partial<Pick<FaultEnvironment, "problems">>,
  drain?: () => Promise<Outcome["amend"]>,
): Promise<Outcome> {
  const fromMs = monotonicMs();
  const leftMs = () => Math.max(1, fromMs + finalReadsMs - monotonicMs());
  const missing = await env.cluster.becomeReady(60_000);
  const lateProducers = await env.fleet.stop(
    ["producer", "rdkafka-producer", "rdkafka-transactor", "rdkafka-transformer", "administrator"],
    Math.min(leftMs(), 60_000),
  );
  env.fleet.start({ "final-reader": 1 });
  const read = await holdsWithin(() => env.fleet.hasFinished("final-reader"), leftMs());
  // Consumers that ran during the faults have to reach the same ends, which shows that none is stuck.
  await holdsWithin(() => env.fleet.behind().length === 0, Math.min(leftMs(), 60_000));
  const behind = env.fleet.behind();
  const late = await env.fleet.stop(
    [
      "assign-consumer",
      "rdkafka-consumer",
      "rdkafka-committed-consumer",
      "group-consumer",
      "next-group-consumer",
      "auditor",
    ],
    Math.min(leftMs(), 30_000),
  );
  const amend = await drain?.();
  late.push(...(await env.fleet.stop(["share-consumer", "share-worker"], 60_000)));
  const tookMs = monotonicMs() - fromMs;
  env.fleet.killAll();
  const problems = [
    ...(env.problems ?? []),
    ...(missing.length > 0 ? [`not ready: ${missing.join("; ")}`] : []),
    ...(lateProducers.length > 0 ? [`writers that did not finish: ${lateProducers.join(", ")}`] : []),
    ...(read ? [] : ["the final reader did not reach the ends of all partitions"]),
    ...behind,
    ...(late.length > 0 ? [`clients that did not finish: ${late.join(", ")}`] : []),
  ];
  for (const problem of problems) env.say(problem);
  return { completed: problems.length === 0, detail: problems.join("; ") || undefined, tookMs, amend };
}

export function statusLines(
  fleet: ClientFleet,
  cluster: Cluster,
  say: (line: string) => void,
  inForce: () => string,
): NodeJS.Timeout {
  let before = fleet.totals();
  let beforeMs = monotonicMs();
  return setInterval(() => {
    const now = fleet.totals();
    const seconds = (monotonicMs() - beforeMs) / 1000;
    const perSecond = (key: "acked" | "polled") => Math.max(0, (now[key] - before[key]) / seconds).toFixed(0);
    const down = cluster.nodes.filter((node) => !node.isRunning).map(({ name }) => name);
    say(
      `${perSecond("acked")} acknowledged/s, ${perSecond("polled")} read/s; in all ${now.acked} acknowledged, ` +
        `${now.unknown} unknown, ${now.committed} commits, ${now.transactions} transactions, consumers behind by ${now.lag}; fault: ${inForce()}` +
        `${down.length > 0 ? `; not running: ${down.join(", ")}` : ""}`,
    );
    before = now;
    beforeMs = monotonicMs();
  }, statusEveryMs);
}
