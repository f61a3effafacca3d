import { SeededRandom } from "@moldau/base";
import { drawPlan, type Plan } from "../plan";

export const QUEUE_PROFILE = "queue";
export const QUEUE = "jobs";
const SHORT_LOCK_MS = 3_000;
const DEFAULTS = { lockMs: 30_000, attempts: 5, backoffMs: 1_000, concurrency: 1 };
export const JOB_TIMEOUT_MS = 5_000;
export const RETRY_LATER_MS = 700;
export const MESSAGE_BYTES_MAX = 4_000;
/** Jobs are sent, and events happen, within this time. */
export const ACTIVE_MS = 6_000;

/** What the handler does. `fail` and `postpone` succeed after `times` runs; `crash`, `freeze` and `reject` never do. */
export type Script = "succeed" | "fail" | "postpone" | "reject" | "crash" | "freeze" | "compute" | "hang once";

export interface PlannedJob {
  readonly id: number;
  readonly script: Script;
  readonly times: number;
  readonly durationMs: number;
  readonly delayMs: number;
  readonly key: string | null;
  /** At the topic's size limit. */
  readonly isLarge: boolean;
}

const EVENTS = [
  "start worker",
  "stop worker",
  "stop worker",
  "kill worker",
  "pause worker",
  "pause queue",
  "registry outage",
  "move leader",
  "move leader",
  "move dead-letter leader",
  "kill broker",
  "stall follower",
  "retention",
] as const;

const OPERATOR_EVENTS = ["cancel job", "cancel job", "run job now", "kill schedulers"] as const;
const PRODUCER_EVENTS = ["abort jobs", "repeat job id"] as const;

export interface QueueEvent {
  readonly kind: (typeof EVENTS)[number] | (typeof OPERATOR_EVENTS)[number] | (typeof PRODUCER_EVENTS)[number];
  readonly atMs: number;
  readonly pick: number;
}

export interface QueuePlan {
  readonly cluster: Plan;
  /** Neither the queue nor its workers have any option. The other fields then hold the defaults. */
  readonly hasDefaults: boolean;
  /** Nobody calls `createQueue`, so the workers find a plain topic that already has jobs. */
  readonly isImplicit: boolean;
  readonly lockMs: number;
  readonly partitions: number;
  readonly workers: number;
  readonly concurrency: number;
  readonly attempts: number;
  readonly backoffMs: number;
  readonly orderByKey: boolean;
  readonly hasTimeout: boolean;
  /** Few locks, so that a burst of waiting jobs exceeds them, and a dead-letter topic with the queue's own size limit. */
  readonly hasTightLimits: boolean;
  readonly bursts: readonly { readonly atMs: number; readonly jobs: readonly PlannedJob[] }[];
  readonly events: readonly QueueEvent[];
  /** The instances that declare one schedule. */
  readonly schedulers: number;
  /** The errors of their clocks, which repeat in the order of their starts. */
  readonly clocksAheadMs: readonly number[];
  /** Decides everything in the second queue, whose jobs have ids. */
  readonly reminderSeed: number;
  /** With order by key: what happens while a handler blocks its worker. */
  readonly whileBlocked: "move leader" | "kill broker" | "disconnect" | undefined;
}

export function drawQueuePlan(seed: number): QueuePlan {
  const plan = drawJobsAndFaults(seed);
  const random = new SeededRandom(seed ^ 0x3956c25b);
  // Most come shortly before or after a fault or a burst.
  const near = [...plan.events, ...plan.events, ...plan.bursts];
  const added = Array.from({ length: random.below(9) }, () => ({
    kind: random.pick(OPERATOR_EVENTS),
    atMs: Math.max(0, random.pick(near).atMs + random.below(400) - 200),
    pick: random.below(840),
  }));
  const schedulers = random.pick([0, 1, 2, 3]);
  const produced = PRODUCER_EVENTS.map((kind) => ({ kind, atMs: random.pick(near).atMs, pick: random.below(840) }));
  const clocksAheadMs = Array.from({ length: 5 }, () => random.pick([0, 0, 600_000, -600_000]));
  return { ...plan, events: [...plan.events, ...added, ...produced], schedulers, clocksAheadMs, reminderSeed: seed };
}

function drawJobsAndFaults(seed: number): Omit<QueuePlan, "schedulers" | "clocksAheadMs" | "reminderSeed"> {
  const random = new SeededRandom(seed ^ 0x71374491);
  const hasDefaults = seed % 2 === 0;
  const option = (chance: number) => random.chance(chance) && !hasDefaults;
  const [hasTimeout, hasTightLimits, orderByKey] = [option(0.35), option(0.35), option(0.5)];
  const rare: Script[] = random.pick([[], [], [], ["crash"], ["crash", "crash"], ["freeze"]]);
  if (hasTimeout) rare.push("compute", "hang once");
  let id = 0;
  const drawJob = (): PlannedJob => {
    const common = random.chance(0.75) ? "succeed" : random.pick(["fail", "postpone", "reject"] as const);
    const script = (random.chance(0.1) ? rare.pop() : undefined) ?? common;
    return {
      id: id++,
      script,
      times: random.pick([1, 1, 1, 2, 6]),
      durationMs: script === "succeed" && random.chance(0.05) ? 4_000 : random.pick([0, 0, 5, 30, 150]),
      delayMs: random.chance(0.1) ? random.below(3_000) : 0,
      key: random.pick([null, "hot", `key ${random.below(20)}`, `key ${random.below(20)}`]),
      isLarge: script === "reject" && random.chance(0.3),
    };
  };
  const some = <T>(count: number, draw: () => T): T[] => Array.from({ length: count }, draw);
  const burst = (atMs: number) => ({ atMs, jobs: some(random.pick([1, 3, 10, 20]), drawJob) });
  const bursts = some(2 + random.below(4), () => burst(random.below(ACTIVE_MS)));
  if (hasTightLimits) {
    const waiting = { script: "succeed", times: 0, durationMs: 0, delayMs: 5_000, key: null, isLarge: false } as const;
    bursts.push({ atMs: 0, jobs: some(110, () => ({ id: id++, ...waiting })) });
  }
  // Half of the events hit a burst in progress.
  const eventMs = () => (random.chance(0.5) ? random.pick(bursts).atMs + random.below(100) : random.below(ACTIVE_MS));
  const drawEvent = () => ({ kind: random.pick(EVENTS), atMs: eventMs(), pick: random.below(840) });
  const plan = {
    cluster: clusterOf(seed),
    partitions: random.pick([1, 1, 2, 3, 4, 8]),
    workers: random.pick([1, 2, 2, 3, 4, 8]),
    concurrency: random.pick([1, 1, 3, 10]),
    attempts: random.pick([2, 3, 5]),
    backoffMs: random.pick([0, 200]),
    lockMs: SHORT_LOCK_MS,
    ...(hasDefaults && DEFAULTS),
    ...{ hasDefaults, isImplicit: seed % 4 === 2, orderByKey, hasTimeout, hasTightLimits, bursts },
    events: some(random.below(7), drawEvent).sort((a, b) => a.atMs - b.atMs),
  };
  if (!orderByKey || !hasTimeout) return { ...plan, whileBlocked: undefined };
  const ofOneKey = (script: Script): PlannedJob => {
    const job = drawJob();
    // A long job that also computes would exceed its time limit.
    const durationMs = script === "compute" ? Math.min(job.durationMs, 150) : job.durationMs;
    return { ...job, script, durationMs, delayMs: 0, key: "computed", isLarge: false };
  };
  bursts.push({ atMs: random.below(ACTIVE_MS), jobs: [ofOneKey("compute"), ofOneKey("succeed")] });
  return { ...plan, whileBlocked: random.pick(["move leader", "move leader", "kill broker", "disconnect"] as const) };
}

/** A cluster with gateways and default timeouts. */
function clusterOf(seed: number): Plan {
  const plan = drawPlan(seed, "gateway");
  const isTuning = (key: string) =>
    /^(broker\.(session|heartbeat)|replica\.|leader\.|metadata\.log\.max|log\.(seg|cleaner))/.test(key);
  const own = [
    "offsets.topic.num.partitions",
    "share.coordinator.state.topic.num.partitions",
    "transaction.state.log.num.partitions",
  ];
  const nodes = plan.nodes.map((node) => ({
    ...node,
    config: new Map([...[...node.config].filter(([key]) => !isTuning(key)), ...own.map((key) => [key, "1"] as const)]),
  }));
  return { ...plan, nodes, schedule: [] };
}
