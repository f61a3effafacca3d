// Everything about a run of the model test that follows from its seed: the topology, the input, the options and the events.
import { crc32 } from "node:zlib";
import { partitionOfKey, SeededRandom } from "@moldau/base";
import { WALL_START_MS } from "@moldau/simulation";
import type { KafkaStreamsOptions } from "@moldau/streams";

/** Two streams and two tables. */
export const INPUTS = ["a", "b", "t", "u"] as const;
export type Input = (typeof INPUTS)[number];

export interface Row {
  readonly topic: Input;
  readonly key: string;
  /** Unique. Every result is a list of the ids that it was computed from. */
  readonly id: number;
  /** A second key, from the same range. */
  readonly group: string;
  /** A stream and a table never share one, because the result would depend on which is written first. */
  readonly timeMs: number;
  /** "future" rows come from a wrong clock, and a "large" one has a copy that is too large to write. */
  readonly kind: "plain" | "tombstone" | "future" | "large";
}

/** How a stream reaches its operator: as it is, by its group through one repartition topic or two, or through another topology. */
export type Route = "direct" | "regrouped" | "twice" | "chained";

const PASSING_STEPS = ["filter", "rekey", "rekey", "async", "process", "branches", "versions"] as const;
export const HOLDING_STEPS = ["finalWindow", "suppressedWindow", "finalSession", "unmatched"] as const;
export type ComposedStep = (typeof PASSING_STEPS | typeof HOLDING_STEPS)[number];

export type Operation =
  | { kind: "composed"; steps: readonly ComposedStep[] }
  | {
      kind:
        | "copy"
        | "aggregate"
        | "processor"
        | "rollup"
        | "tableGroups"
        | "tableJoin"
        | "foreignKeyJoin"
        | "globalJoin";
    }
  | {
      kind: "window";
      shape: "tumbling" | "hopping" | "sliding" | "session";
      emit: "updates" | "onClose" | "suppressed";
    }
  | { kind: "streamJoin"; type: "join" | "leftJoin" | "outerJoin"; otherRoute: Route }
  /** Their repartition topics lead back to the subtopology that writes them. */
  | { kind: "selfJoin" | "twoLookups" }
  | { kind: "lookup"; isVersioned: boolean; repartitionsTable: boolean };

export type Pipeline = Operation & {
  /** Also the name of its output topic. */
  readonly name: string;
  readonly route: Route;
  /** A foreign-key join filters by being an inner join. */
  readonly filters: boolean;
  readonly isAsync: boolean;
};

const EVENTS = [
  "kill",
  "freeze",
  "delayRequests",
  "add",
  "restart",
  "oldFiles",
  "copiedFiles",
  "pause",
  "rejectWrites",
  "restartNode",
  "compaction",
  "retention",
  "foreignTransaction",
  "expireOffsets",
  "recreateInput",
  "extendInput",
  "newSchema",
  "newTopology",
] as const;
export type EventKind = (typeof EVENTS)[number] | "upgrade";

/** The events after which at-least-once may process a record again. */
export const REPLAYING: readonly EventKind[] = [
  "kill",
  "freeze",
  "delayRequests",
  "rejectWrites",
  "restartNode",
  "recreateInput",
  "extendInput",
];

export interface PlannedEvent {
  readonly kind: EventKind;
  /** It happens after this chunk of the input. */
  readonly chunk: number;
  /** For its own choices, so that they stay the same without the other events. */
  readonly seed: number;
}

export interface Plan {
  readonly seed: number;
  readonly partitions: number;
  readonly instances: number;
  readonly windowMs: number;
  /** How far the rows are out of order. */
  readonly graceMs: number;
  /** Whether the windows that need no grace period have none. */
  readonly omitsGrace: boolean;
  readonly keys: readonly string[];
  /** "live" rows are written one by one at the time that they carry. Those of a "history" are hours old, and come in chunks. */
  readonly traffic: "live" | "history";
  readonly compression: "none" | "snappy" | "lz4";
  /** Whether the producer of stream "a" ignores the keys. */
  readonly isRoundRobin: boolean;
  /** The inputs whose producer has the partitioner of librdkafka. */
  readonly crcInputs: readonly Input[];
  readonly pipelines: readonly Pipeline[];
  /** The first is written before the application starts. */
  readonly chunks: readonly (readonly Row[])[];
  readonly events: readonly PlannedEvent[];
  readonly options: Partial<KafkaStreamsOptions>;
}

const SERIES_LENGTH = 10_000;
const ROUTES = ["direct", "regrouped", "regrouped", "twice"] as const;

function drawComposed(random: SeededRandom): Operation {
  const draw = () => random.pick<ComposedStep>(random.chance(0.45) ? HOLDING_STEPS : PASSING_STEPS);
  return { kind: "composed", steps: Array.from({ length: 2 + random.below(4) }, draw) };
}

function drawOperation(random: SeededRandom, isInOrder: boolean): Operation {
  switch (random.pick(["window", "window", "streamJoin", "lookup", "cycle", "other", "other"] as const)) {
    case "window": {
      const shape = random.pick(["tumbling", "hopping", "sliding", "session"] as const);
      return { kind: "window", shape, emit: random.pick(["updates", "onClose", "suppressed"] as const) };
    }
    case "streamJoin":
      return {
        kind: "streamJoin",
        type: random.pick(["join", "leftJoin", "outerJoin"] as const),
        otherRoute: random.pick(ROUTES),
      };
    case "lookup":
      return { kind: "lookup", isVersioned: !isInOrder || random.chance(0.3), repartitionsTable: random.chance(0.5) };
    case "cycle":
      return { kind: random.pick(["selfJoin", "twoLookups"] as const) };
    case "other":
      return {
        kind: random.pick([
          "copy",
          "aggregate",
          "processor",
          "rollup",
          "tableGroups",
          "tableJoin",
          "foreignKeyJoin",
          "globalJoin",
        ] as const),
      };
  }
}

const isTable = (topic: Input): boolean => topic === "t" || topic === "u";

/** In the order in which they are written. Few keys leave partitions idle, and the first keys are the most frequent. */
function drawRows(random: SeededRandom, keys: readonly string[], disorderMs: number, isLive: boolean): Row[] {
  const skewedKey = (): string => keys[Math.floor(random.next() ** 2 * keys.length)]!;
  const count = isLive ? 50 : random.pick([60, 120, 120, 400]);
  let timeMs = isLive ? WALL_START_MS + 3000 : WALL_START_MS - 6 * 3_600_000;
  let wasTable = false;
  const drawn = Array.from({ length: count }, (_, id) => {
    const topic = random.pick(["a", "a", "a", "b", "t", "t", "u"] as const);
    if (isTable(topic) !== wasTable || random.chance(0.6))
      timeMs += 2 + random.below(!isLive && random.chance(0.03) ? 60_000 : 1300);
    wasTable = isTable(topic);
    const kind = random.chance(wasTable ? 0.8 : 0.98) ? "plain" : wasTable ? "tombstone" : "large";
    const row: Row = { topic, key: skewedKey(), id, group: skewedKey(), timeMs, kind };
    return { row, arrivalMs: timeMs + random.below(disorderMs + 1) };
  });
  return drawn.sort((x, y) => x.arrivalMs - y.arrivalMs).map(({ row }) => row);
}

/**
 * Inserts one row or a batch from a wrong clock. In a backlog, only the next records of their partition can show that a plausible
 * timestamp is wrong, so three of those follow. Live, the partition may stay quiet.
 */
function addWrongClock(
  random: SeededRandom,
  rows: Row[],
  { isPlausible, isLive }: Record<"isPlausible" | "isLive", boolean>,
): void {
  const at = random.below(rows.length);
  const row = rows[at]!;
  const timeMs = isPlausible ? row.timeMs + 180_000 : WALL_START_MS + 1_800_000;
  const wrong = Array<Row>(random.pick([1, 8])).fill({ ...row, kind: "future", timeMs });
  const added = [...wrong, ...(isPlausible && !isLive ? [row, row] : [])];
  rows.splice(at, 0, ...added.map((each, index) => ({ ...each, id: rows.length + index })));
}

/** Whether the pipeline has windows, and all of them have a default grace period. */
function needsNoGrace(pipeline: Pipeline): boolean {
  if (pipeline.kind === "window") return pipeline.emit === "updates";
  return pipeline.kind === "selfJoin" || (pipeline.kind === "streamJoin" && pipeline.type === "join");
}

/** Moves two early rows of stream "a" to the end of the input. */
function addStragglers(rows: Row[]): void {
  for (const row of rows.filter(({ topic }) => topic === "a").slice(1, 3))
    rows.push(...rows.splice(rows.indexOf(row), 1));
}

function drawOptions(random: SeededRandom): Plan["options"] {
  const sometimes = <T>(...values: T[]): T | undefined => (random.chance(0.3) ? random.pick(values) : undefined);
  if (random.chance(0.67)) return {};
  return {
    processingGuarantee: random.chance(0.6) ? undefined : "at_least_once",
    // Waiting for sessions to expire would otherwise take most of a run.
    sessionTimeoutMs: random.chance(0.8) ? 1500 : undefined,
    cacheBytesMax: sometimes(0, 20_000),
    bufferBytesMax: sometimes(1000, 8000),
    standbyReplicas: sometimes(1),
    storage: sometimes("memory" as const),
  };
}

/**
 * A profile is a list of words, such as "lookup kill". It selects the first plan of a series that has all of them among its operations,
 * options, events and kinds of rows.
 */
export function drawPlan(seed: number, profile?: string): Plan {
  if (profile === undefined) return drawAny(seed);
  for (let index = 0; index < SERIES_LENGTH; index++) {
    const plan = drawAny(seed * SERIES_LENGTH + index);
    const text = JSON.stringify({ ...plan, chunks: plan.chunks.flat().map(({ kind }) => kind) });
    if (profile.split(" ").every((word) => text.includes(`"${word}"`))) return plan;
  }
  throw new Error(`no plan has all of: ${profile}`);
}

/** Whether the application gets no option, apart from its addresses and the grace periods that it must have. */
export function hasNoOption({ options, pipelines }: Plan): boolean {
  return (
    Object.keys(options).length === 0 && pipelines.every(({ kind, route }) => kind !== "copy" && route !== "chained")
  );
}

/**
 * A plan whose events are a rolling upgrade and then a kill. The last release must be right with its own defaults too, so wrong
 * clocks need a stated grace period, and without one only the last chunk is out of order.
 */
export function drawUpgrade(seed: number): Plan {
  const plan = drawPlan(seed);
  const upgrades = Array.from(
    { length: plan.instances },
    (_, at) => ({ kind: "upgrade", chunk: at + 2, seed }) as const,
  );
  const kills = plan.options.processingGuarantee ? [] : [{ kind: "kill", chunk: 5, seed } as const];
  const upgrade = { ...plan, crcInputs: [], events: [...upgrades, ...kills] };
  if (!plan.omitsGrace && plan.traffic === "history") return upgrade;
  const chunks = plan.chunks.map((chunk) => chunk.filter(({ kind }) => kind !== "future"));
  const inOrder = chunks.flat().toSorted((x, y) => x.timeMs - y.timeMs);
  const first = chunks.slice(0, -1).map(({ length }) => inOrder.splice(0, length));
  return { ...upgrade, chunks: [...first, chunks.flat().filter((row) => inOrder.includes(row))] };
}

function drawAny(seed: number): Plan {
  const random = new SeededRandom(seed);
  const options = drawOptions(random);
  const isLive = random.chance(0.25);
  const isComposed = random.chance(0.45);
  const windowMs = isLive ? 1000 : random.pick([3000, 10_000]);
  const disorderMs = isLive ? 0 : random.pick([0, 2500]);
  const keys = Array.from({ length: random.pick([2, 5, 12]) }, (_, index) => `k${index}`);
  const pipelines = Array.from({ length: isComposed ? 1 : random.pick([1, 2]) }, (_, index) => ({
    name: `out${index}`,
    ...(isComposed ? drawComposed(random) : drawOperation(random, disorderMs === 0)),
    route: random.pick([...ROUTES, "direct", "chained"] as const),
    filters: random.chance(0.3),
    isAsync: random.chance(0.15),
  }));
  const rows = drawRows(random, keys, disorderMs, isLive);
  const backlogShare = isLive ? 0 : random.pick([0, 0, 0.5, 1]);
  const hasWrongClock = random.chance(0.4);
  const isPlausible = hasWrongClock && (isLive || backlogShare === 1) && random.chance(0.7);
  if (hasWrongClock) addWrongClock(random, rows, { isLive, isPlausible });
  const omitsGrace = Object.keys(options).length === 0;
  if (omitsGrace && !isLive && !isPlausible && pipelines.every(needsNoGrace)) addStragglers(rows);
  const backlog = rows.splice(0, Math.floor(rows.length * backlogShare));
  // The model cannot predict what later operators make of a repeated result.
  const kinds = [...EVENTS, "kill" as const, "freeze" as const].filter(
    (kind) => !isComposed || options.processingGuarantee !== "at_least_once" || !REPLAYING.includes(kind),
  );
  const needsKeys = pipelines.some(
    ({ route, kind }) => route === "direct" || kind === "selfJoin" || kind === "twoLookups",
  );
  const chunks = [backlog, ...[5, 4, 3, 2, 1].map((left) => rows.splice(0, Math.ceil(rows.length / left)))];
  const events = Array.from({ length: random.below(isLive ? 2 : 5) }, () => {
    return {
      kind: random.pick(kinds),
      chunk: random.below(5),
      seed: random.below(2 ** 30),
    };
  });
  const plan: Plan = {
    seed,
    partitions: random.pick([1, 2, 2, 3, 3, 4, 5, 8]),
    instances: random.pick([1, 2, 2, 3]),
    windowMs,
    graceMs: disorderMs,
    omitsGrace,
    keys,
    pipelines,
    chunks,
    events: events.sort((x, y) => x.chunk - y.chunk),
    options,
    traffic: isLive ? "live" : "history",
    compression: random.pick(["none", "snappy", "lz4"] as const),
    isRoundRobin: !needsKeys && !hasWrongClock && random.chance(0.4),
    crcInputs: random.chance(0.15) ? random.pick<readonly Input[]>([INPUTS, ["a"], ["b", "t"], ["u"]]) : [],
  };
  // A fixed idle time makes results due earlier than the pace of the partitions does.
  const hasFixedIdleTime = isLive && Object.keys(options).length > 0 && random.chance(0.7);
  return hasFixedIdleTime ? { ...plan, options: { ...plan.options, upstreamIdleMs: 1000 } } : plan;
}

/** The partition to which a row is written while its topic has the planned number of partitions, or `count` of them. */
export function partitionOf({ topic, key, id }: Row, plan: Plan, count = plan.partitions): number {
  if (topic === "a" && plan.isRoundRobin) return id % count;
  return plan.crcInputs.includes(topic) ? crc32(key) % count : partitionOfKey(Buffer.from(key), count);
}
