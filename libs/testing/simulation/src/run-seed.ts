import { SeededRandom } from "@moldau/base";
import { violationsOf } from "@moldau/history";
import { recordsOf } from "@moldau/metadata";
import { Faults } from "./apply-faults";
import { BALANCER_PROFILE, drawBalancerPlan } from "./balancer/balancer-plan";
import { BalancerScenario } from "./balancer/balancer-scenario";
import { CACHE_PROFILE, describeCacheEvent, drawCachePlan } from "./cache/cache-plan";
import { runCache, savedBytesOf } from "./cache/run-cache";
import { CACHE_COMPARISON_PROFILE, describeReader, drawComparisonPlan } from "./cache-comparison/comparison-plan";
import { runComparison } from "./cache-comparison/run-comparison";
import { nameOf } from "./clients/client";
import type { Consumer } from "./clients/consumer";
import { KafkaProducer } from "./clients/kafka-producer";
import { DAMAGE_PROFILE, describeIncident, drawDamagePlan, kindsOf } from "./damage/damage-plan";
import { runIncidents } from "./damage/run-damage";
import { describeMirrorEvent, drawMirrorPlan, MIRROR_PROFILE } from "./mirror/mirror-plan";
import { runMirror } from "./mirror/run-mirror";
import { storedLog } from "./node/disk-logs";
import { drawPlan } from "./plan";
import { drawQueuePlan, QUEUE_PROFILE } from "./queue/queue-plan";
import { QueueRun } from "./queue/queue-run";
import { describeEvent, drawEvents, RECOVERY_PROFILE } from "./recovery/events";
import { runRecovery } from "./recovery/run-recovery";
import { describeFault, type Fault } from "./schedule";
import { checkTiering } from "./tiering/check-tiering";
import { replaceGlobals } from "./time/virtual-globals";
import { VirtualTime } from "./time/virtual-time";
import { runVolumes } from "./volumes/run-volumes";
import { describeOutage, drawVolumesPlan, VOLUMES_PROFILE } from "./volumes/volumes-plan";
import { type SimulationViolation, World } from "./world";

export interface RunOptions {
  readonly profile?: string;
  /** Replaces the faults that follow from the seed. */
  readonly schedule?: readonly Fault[];
  /** Only these faults of the schedule, by number; all of them by default. */
  readonly only?: readonly number[];
  /** Keeps log lines and the trace. */
  readonly verbose?: boolean;
}

export interface RunResult {
  readonly seed: number;
  readonly violations: readonly SimulationViolation[];
  readonly traceHash: string;
  /** Everything that happened at least once, by name: kinds of faults, received messages, log messages. */
  readonly kinds: readonly string[];
  /** Number of executed events. */
  readonly steps: number;
  readonly virtualMs: number;
  readonly faults: readonly { readonly kind: string }[];
  readonly acked: number;
  /** When records were acknowledged, and when the first fault could happen. */
  readonly ackedMs: readonly number[];
  readonly chaosFromMs: number;
  readonly polled: number;
  readonly lines: readonly string[];
}

/** Time limit for the start of the cluster, with its topics. */
const START_MS = 60_000;
/** Time limit for the final reads after everything has healed. */
const FINAL_MS = 200_000;
/** Pause before the final writes. */
const REST_MS = 300;

/** Runs one seed. Timers, clocks and random numbers of the whole process belong to the simulation meanwhile. */
export async function runSeed(seed: number, options: RunOptions = {}): Promise<RunResult> {
  const time = new VirtualTime();
  const restore = replaceGlobals(time, new SeededRandom(seed ^ 0x3c6ef372));
  const escaped: unknown[] = [];
  const onEscaped = (error: unknown) => escaped.push(error);
  process.on("unhandledRejection", onEscaped);
  process.on("uncaughtException", onEscaped);
  try {
    const escapes = () =>
      escaped.map((error) => ({
        invariant: "escaped-error",
        message: error instanceof Error ? error.stack! : String(error),
      }));
    const runModel = { [RECOVERY_PROFILE]: runRecovery, [MIRROR_PROFILE]: runMirror, [VOLUMES_PROFILE]: runVolumes }[
      options.profile ?? ""
    ];
    if (runModel !== undefined) {
      const result = await runModel(seed, time, options);
      const violations = [...result.violations, ...escapes()];
      return { ...result, seed, violations, steps: time.steps, virtualMs: time.nowMs, ackedMs: [], chaosFromMs: 0 };
    }
    const runWorld =
      {
        [QUEUE_PROFILE]: runQueue,
        [DAMAGE_PROFILE]: runDamage,
        [CACHE_PROFILE]: runWithCache,
        [CACHE_COMPARISON_PROFILE]: runWithAndWithoutCache,
      }[options.profile ?? ""] ?? runCluster;
    const { world, ...counts } = await runWorld(seed, time, options);
    world.violations.push(...escapes());
    return {
      seed,
      violations: world.violations,
      traceHash: world.trace.hash,
      kinds: world.trace.kinds,
      steps: time.steps,
      virtualMs: time.nowMs,
      ...counts,
      chaosFromMs: world.chaosFromMs,
      lines: world.logLines,
    };
  } finally {
    restore();
    process.off("unhandledRejection", onEscaped);
    process.off("uncaughtException", onEscaped);
  }
}

/** The faults of a seed, as `RunOptions.only` numbers them. */
export function describeFaults(seed: number, profile: string): string[] {
  if (profile === CACHE_PROFILE) return drawCachePlan(seed).events.map(describeCacheEvent);
  if (profile === CACHE_COMPARISON_PROFILE) return drawComparisonPlan(seed).readers.map(describeReader);
  if (profile === DAMAGE_PROFILE) return drawDamagePlan(seed).incidents.map(describeIncident);
  if (profile === RECOVERY_PROFILE) return drawEvents(seed).map(describeEvent);
  if (profile === VOLUMES_PROFILE) return drawVolumesPlan(seed).outages.map(describeOutage);
  if (profile === MIRROR_PROFILE) return drawMirrorPlan(seed).events.map(describeMirrorEvent);
  if (profile === BALANCER_PROFILE) return drawBalancerPlan(seed).events.map(({ atMs, kind }) => `${atMs} ms ${kind}`);
  if (profile !== QUEUE_PROFILE) return drawPlan(seed, profile).schedule.map(describeFault);
  return drawQueuePlan(seed).events.map(({ atMs, kind }) => `${atMs} ms ${kind}`);
}

type Ended = { world: World } & Pick<RunResult, "faults" | "acked" | "ackedMs" | "polled">;

function chosen<T>(schedule: readonly T[], { only }: RunOptions): readonly T[] {
  return only === undefined ? schedule : only.map((i) => schedule[i]!).filter(Boolean);
}

async function runQueue(seed: number, time: VirtualTime, options: RunOptions): Promise<Ended> {
  const plan = drawQueuePlan(seed);
  const events = chosen(plan.events, options);
  const queue = new QueueRun({ ...plan, events }, time, options.verbose === true);
  await queue.run();
  const jobs = [...queue.model.jobs.values()];
  const polled = jobs.reduce((sum, { runs }) => sum + runs, 0);
  return { world: queue.world, faults: events, acked: jobs.length, ackedMs: [], polled };
}

async function runDamage(seed: number, time: VirtualTime, options: RunOptions): Promise<Ended> {
  const plan = drawDamagePlan(seed);
  const incidents = chosen(plan.incidents, options);
  const world = new World(plan, time, { keepLines: options.verbose === true });
  const { acked, polled } = await runIncidents(world, { ...plan, incidents });
  return { world, faults: incidents.flatMap(kindsOf).map((kind) => ({ kind })), acked, ackedMs: [], polled };
}

async function runWithCache(seed: number, time: VirtualTime, options: RunOptions): Promise<Ended> {
  const plan = drawCachePlan(seed);
  const events = chosen(plan.events, options);
  const world = new World(plan, time, { keepLines: options.verbose === true });
  const counts = await runCache(world, { ...plan, events });
  const shared = savedBytesOf(world) > 0 ? [{ kind: "shared-batches" }] : [];
  return { world, faults: [...events, ...shared], ackedMs: [], ...counts };
}

async function runWithAndWithoutCache(seed: number, time: VirtualTime, options: RunOptions): Promise<Ended> {
  const plan = drawComparisonPlan(seed);
  const readers = chosen(plan.readers, options);
  const ended = await runComparison({ ...plan, readers }, time, { keepLines: options.verbose === true });
  const shared = savedBytesOf(ended.world) > 0 ? [{ kind: "shared-batches" }] : [];
  return { ...ended, faults: [...readers, ...shared], ackedMs: [] };
}

/** What happens to the cluster while the clients run. */
interface Scenario {
  begin(startMs: number): void;
  heal(): void;
  /** Runs after the clients have stopped, and before the final reads. */
  settle?(): Promise<void>;
}

function prepare(
  seed: number,
  time: VirtualTime,
  options: RunOptions,
): Pick<Ended, "world" | "faults"> & { scenario: Scenario } {
  if (options.profile === BALANCER_PROFILE) {
    const plan = drawBalancerPlan(seed);
    const events = chosen(plan.events, options);
    const world = new World(plan, time, { keepLines: options.verbose === true });
    return { world, faults: events, scenario: new BalancerScenario(world, { ...plan, events }) };
  }
  const plan = drawPlan(seed, options.profile ?? "all");
  const faults = chosen(options.schedule ?? plan.schedule, options);
  const world = new World(plan, time, { keepLines: options.verbose === true });
  const trouble = new Faults(world);
  return { world, faults, scenario: { begin: (startMs) => trouble.plan(faults, startMs), heal: () => trouble.heal() } };
}

async function runCluster(seed: number, time: VirtualTime, options: RunOptions): Promise<Ended> {
  const { world, faults, scenario } = prepare(seed, time, options);
  await run(world, scenario);
  for (const { invariant, message } of violationsOf(world.history)) world.violations.push({ invariant, message });
  const ackedMs: number[] = [];
  let polled = 0;
  for (const event of world.history) {
    if (event.type === "send" && event.outcome.kind === "acked") ackedMs.push(event.outcome.endMs);
    if (event.type === "poll") polled += event.records.length;
  }
  return { world, faults, acked: ackedMs.length, ackedMs, polled };
}

async function run(world: World, scenario: Scenario): Promise<void> {
  const { time, plan } = world;
  world.startNodes();
  await time.run(START_MS, () => world.isReady);
  if (!world.isReady) return world.violation("no-start", notReady(world));
  let created = false;
  world.createTopics(() => (created = true));
  await time.run(time.nowMs + START_MS, () => created);
  if (!created) return world.violation("no-start", "topics could not be created");

  world.startClients();
  world.chaosFromMs = time.nowMs + 300;
  scenario.begin(world.chaosFromMs);
  await time.run(time.nowMs + 300 + plan.chaosMs);

  scenario.heal();
  world.note("healed");
  await time.run(time.nowMs + REST_MS);
  const transactors = [...world.transactors, ...world.zombies];
  const members = [...world.members, ...world.formerMembers];
  for (const { client } of [...world.producers, ...world.committers, ...transactors, ...members]) client.stopped = true;
  world.accounts.stopped = true;
  const busy = [...world.producers, ...transactors, ...members];
  await time.run(time.nowMs + 30_000, () => busy.every(({ isIdle }) => isIdle));
  if (scenario.settle) await scenario.settle();
  if (plan.defaults) await checkReplicaCounts(world);
  await finalReads(world);
  await world.share?.drain();
  checkImpliedAcks(world);
  await checkAccounts(world);
  compareImages(world);
  await compareLogs(world);
  if (world.bucket && world.violations.length === 0) await checkTiering(world, world.bucket);
}

function notReady(world: World): string {
  const waiting = [...world.nodes.values()].filter((node) => !node.isReady);
  return waiting.map(({ nodeId, role, notReady }) => `${role} ${nodeId}: ${notReady.join(", ")}`).join("; ");
}

/** Without settings, each partition must end with three replicas, or with one on each broker, whenever the brokers have joined. */
async function checkReplicaCounts(world: World): Promise<void> {
  const wanted = Math.min(3, world.brokers.length);
  const wrong = () =>
    [...world.admin.client.observer.image.topicsByName.values()].flatMap(({ name, partitions }) =>
      partitions.flatMap(({ partition, replicas, adding }) =>
        replicas.length === wanted && adding.length === 0 ? [] : `${name}-${partition} is on ${replicas.join()}`,
      ),
    );
  await world.time.run(world.time.nowMs + FINAL_MS, () => wrong().length === 0);
  if (wrong().length > 0) world.violation("too-few-replicas", wrong().join("; "));
}

/** One more write to each partition must succeed, and a new consumer must read all records. */
async function finalReads(world: World): Promise<void> {
  const { time, partitions } = world;
  const ackedBefore = world.history.length;
  world.startProducer();
  world.startConsumer();
  // A read_committed consumer must reach the end as well; otherwise some transaction was never ended.
  if (world.plan.transactors.length > 0) world.startConsumer({ readCommitted: true });
  const readers = world.consumers.slice(world.plan.transactors.length > 0 ? -2 : -1);
  const writer = world.producers.at(-1)!;
  const acked = new Map<string, number>();
  let looked = ackedBefore;
  const lastAcked = () => {
    for (; looked < world.history.length; looked++) {
      const event = world.history[looked]!;
      if (event.type !== "send" || event.outcome.kind !== "acked") continue;
      if (event.process === writer.client.name) acked.set(event.partition, event.outcome.offset);
    }
    return acked;
  };
  const isWritten = () => lastAcked().size === partitions.length;
  await time.run(time.nowMs + FINAL_MS, isWritten);
  writer.client.stopped = true;
  await time.run(time.nowMs + 30_000, () => writer.isIdle);
  const isRead = () =>
    isWritten() &&
    readers.every((reader) =>
      partitions.every((each) => (reader.positions.get(nameOf(each)) ?? 0) > acked.get(nameOf(each))!),
    );
  await time.run(time.nowMs + FINAL_MS, isRead);
  let committed = 0;
  for (const committer of world.committers) {
    committer.client.run(async () => {
      while (!(await committer.read())) await committer.client.sleep(100);
      committed++;
    });
  }
  await time.run(time.nowMs + FINAL_MS, () => committed === world.committers.length);
  await time.run(time.nowMs + FINAL_MS, () => world.isReady);
  const missing = [
    ...partitions.filter((each) => !acked.has(nameOf(each))).map((each) => `no write to ${nameOf(each)} succeeds`),
    ...(isRead() ? [] : [`not everything can be read: ${readers.map((reader) => progressOf(reader)).join("; ")}`]),
    ...(committed === world.committers.length ? [] : ["committed offsets cannot be read"]),
    ...(world.isReady ? [] : [notReady(world)]),
  ];
  const completed = missing.length === 0;
  world.history.push({ type: "final-reads", completed, detail: missing.join("; "), atMs: time.nowMs });
  // Followers learn the last high watermark with their next fetch.
  await time.run(time.nowMs + 600);
}

/** A record that was acknowledged without an offset must have been read too. */
function checkImpliedAcks(world: World): void {
  const unread = new Set(world.producers.flatMap((each) => (each instanceof KafkaProducer ? each.impliedAcks : [])));
  for (const event of world.history) {
    if (event.type === "poll") for (const [, value] of event.records) unread.delete(String(value));
  }
  if (unread.size === 0) return;
  world.violation(
    "lost-write",
    `${[...unread].join(", ")}: a later batch was acknowledged, but this one was never read`,
  );
}

function progressOf(reader: Consumer): string {
  return [...reader.positions].map(([name, position]) => `${name} up to ${position}`).join(", ");
}

/**
 * Nodes that have applied the metadata log up to the same offset must have the same image, whether from entries or from a
 * snapshot.
 */
function compareImages(world: World): void {
  for (const node of world.nodes.values()) {
    const { image } = node;
    if (image === undefined) continue;
    const hash = [...recordsOf(image)]
      .map((each) => JSON.stringify(each))
      .sort()
      .join("\n");
    const atMs = world.time.nowMs;
    world.history.push({ type: "metadata", node: node.nodeId, offset: image.offset, hash, atMs });
  }
}

/** Nobody whose password was confirmed may stay locked out. A node that was cut off hears of it later. */
async function checkAccounts(world: World): Promise<void> {
  const { accounts, time } = world;
  const unknown = () =>
    [...world.nodes.values()].flatMap(({ nodeId, image }) =>
      image === undefined
        ? []
        : accounts.made
            .filter((name) => !image.scramCredentials.has(name))
            .map((name) => `node ${nodeId} does not know ${name}`),
    );
  await time.run(time.nowMs + FINAL_MS, () => unknown().length === 0);
  const lost = unknown();
  if (lost.length > 0) world.violation("lost-account", lost.join(", "));
}

/** The logs on the disks of all replicas must be equal up to the shortest one in the ISR. */
async function compareLogs(world: World): Promise<void> {
  const { time, partitions, admin } = world;
  for (const each of partitions) {
    const image = admin.client.imageOf(each)?.image;
    if (image === undefined) continue;
    for (const nodeId of image.isr) {
      const node = world.nodes.get(nodeId)!;
      node.disk.latency = () => Promise.resolve();
      const { batches } = await storedLog(node, nameOf(each));
      const highWatermark = (batches.at(-1)?.lastOffset ?? -1) + 1;
      world.history.push({
        type: "log",
        node: nodeId,
        partition: nameOf(each),
        highWatermark,
        batches,
        atMs: time.nowMs,
      });
    }
  }
}

/** The command that repeats a run. */
export function reproduction(seed: number, options: RunOptions): string {
  const only =
    options.only === undefined ? "" : ` --only ${options.only.length === 0 ? "none" : options.only.join(",")}`;
  const profile = options.profile === undefined || options.profile === "all" ? "" : ` --profile ${options.profile}`;
  return `npm run verify -- simulate --seed ${seed}${profile}${only}`;
}
