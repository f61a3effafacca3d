// The performance goals: which figures are compared, and the limits.
import { medianAt, type Place, ratioAt, series } from "./figures/select";
import { median } from "./figures/statistics";
import type { Measurement } from "./measurement";
import { partitionsPoint, points, realClients, variations, workloads } from "./points";

/** A goal and its measured value. */
export interface GoalResult {
  group: string;
  goal: string;
  /** `≥ 1.0`, `≤ 20 KB` */
  wanted: string;
  /** Undefined if not measured. */
  measured: number | undefined;
  /** The measured value and, for a ratio, the range over the rounds. */
  shown: string;
  met: boolean | undefined;
  /** For a comparison: the medians of both sides, the result with its range, and the number of rounds. */
  pairs?: { ours: number; theirs: number; shown: string; count: number };
  /** The result of a minimal system in Moldau's place; see `STAND_INS`. */
  baseline?: string;
}

interface Found {
  value: number;
  pairs?: { ours: number; theirs: number; low: number; high: number; count: number };
}

interface Goal {
  group: string;
  goal: string;
  compare: "≥" | "≤" | "<";
  limit: number;
  unit: string;
  of(measurements: readonly Measurement[]): Found | undefined;
}

const at = (workload: string, point: string, system: string, figure: string): Place => ({
  workload,
  point,
  system,
  figure,
});

const cpuAt = (workload: string, point: string, system = "one") => at(workload, point, system, "cpuSecondsPerGb");
const floorAt = (point: string) => cpuAt(workloads.floor, point, "floor");

function sidesAt(measurements: readonly Measurement[], place: Place, other: Partial<Place>) {
  return { ours: medianAt(measurements, place)!, theirs: medianAt(measurements, { ...place, ...other })! };
}

/** A goal for the ratio between two systems. */
function ratio(
  group: string,
  goal: string,
  compare: "≥" | "≤",
  limit: number,
  place: Place,
  other: Partial<Place>,
): Goal {
  return {
    group,
    goal,
    compare,
    limit,
    unit: "",
    of(measurements) {
      const found = ratioAt(measurements, place, other);
      if (found === undefined) return undefined;
      const { median: value, low, high, pairs: count } = found;
      return { value, pairs: { ...sidesAt(measurements, place, other), low, high, count } };
    },
  };
}

/** A goal for a figure itself: the largest value over these places, since each has to meet it. */
function figure(
  group: string,
  goal: string,
  compare: "≤" | "<",
  limit: number,
  unit: string,
  places: readonly Place[] | ((all: readonly Measurement[]) => Place[]),
): Goal {
  return {
    group,
    goal,
    compare,
    limit,
    unit,
    of(measurements) {
      const list = typeof places === "function" ? places(measurements) : places;
      const values = list.flatMap((place) => medianAt(measurements, place) ?? []);
      return values.length === 0 ? undefined : { value: Math.max(...values) };
    },
  };
}

/** All points of a workload with this figure. */
const wherever = (workload: string, system: string, name: string) => (all: readonly Measurement[]) =>
  [
    ...new Set(all.filter((each) => each.workload === workload && each.system === system).map(({ point }) => point)),
  ].map((point) => at(workload, point, system, name));

function threeBrokers(system: string, group: string): Goal[] {
  const kafka = { system: "kafka-3" };
  return [
    ratio(group, "Produce, MB/s", "≥", 2, at(workloads.produce, points.base, system, "mbPerSecond"), kafka),
    ratio(group, "Consume, MB/s", "≥", 1.5, at(workloads.consume, points.pageCache, system, "mbPerSecond"), kafka),
    ratio(
      group,
      "End-to-end p99 latency at half load, ms",
      "≤",
      0.5,
      at(workloads.endToEnd, points.half, system, "p99Ms"),
      kafka,
    ),
  ];
}

function overTls(system: string, group: string): Goal[] {
  const kafka = { system: "kafka-tls" };
  return Object.entries({ Produce: workloads.produce, Consume: workloads.consume }).flatMap(([name, workload]) => [
    ratio(group, `${name}, MB/s`, "≥", 1.2, at(workload, points.tls, system, "mbPerSecond"), kafka),
    ratio(group, `${name}, CPU-s/GB`, "≤", 0.7, cpuAt(workload, points.tls, system), kafka),
  ]);
}

export const groups = {
  one: "One process, to Apache Kafka",
  oneTls: "One process, to Apache Kafka, both with TLS",
  coresTls: "A broker for each core, to Apache Kafka, both with TLS",
  three: "Three brokers in three processes, replication 3, acks=all, to Apache Kafka",
  gateway: "Standalone gateway, to one process",
  bare: "One process, to a bare socket and file in Node",
  growth: "Growth, one process",
};
const { one, three, gateway, bare, growth } = groups;
const kafka = { system: "kafka" };
const toOne = { system: "one" };

function producing(point: string): Goal[] {
  const name = point === points.base ? "Produce" : `Produce, ${point}`;
  return [
    ratio(one, `${name}, MB/s`, "≥", 1.3, at(workloads.produce, point, "one", "mbPerSecond"), kafka),
    ratio(one, `${name}, CPU-s/GB`, "≤", 0.6, cpuAt(workloads.produce, point), kafka),
  ];
}

function smallRequests(client: string): Goal {
  const place = at(workloads.small, client, "one", "requestsPerSecond");
  return ratio(one, `${client}, requests per second, one 100 B record each`, "≥", 1.2, place, kafka);
}

export const goals: readonly Goal[] = [
  ...[points.base, points.largeBatches, ...Object.keys(variations)].flatMap(producing),
  ratio(one, "Consume, MB/s", "≥", 1.5, at(workloads.consume, points.pageCache, "one", "mbPerSecond"), kafka),
  ratio(one, "Consume, CPU-s/GB", "≤", 0.6, cpuAt(workloads.consume, points.pageCache), kafka),
  ...realClients.map(smallRequests),
  ratio(
    one,
    "End-to-end p99 latency at half load, ms",
    "≤",
    0.5,
    at(workloads.endToEnd, points.half, "one", "p99Ms"),
    kafka,
  ),
  ratio(
    one,
    "Startup to first acknowledged record, ms",
    "≤",
    0.2,
    at(workloads.start, points.emptyFolder, "one", "toFirstAckMs"),
    kafka,
  ),
  ratio(
    one,
    "Restart to first acknowledged record, ms",
    "≤",
    0.2,
    at(workloads.start, points.restart, "one", "toFirstAckMs"),
    kafka,
  ),
  ratio(one, "Memory after the run, MB", "≤", 0.3, at(workloads.memory, points.afterAll, "one", "memoryMb"), kafka),
  ...overTls("one-tls", groups.oneTls),
  ...overTls("cores-tls", groups.coresTls),
  ...threeBrokers("self-3", three),
  ratio(
    gateway,
    "Produce, 64 KB batches, MB/s",
    "≥",
    0.75,
    at(workloads.produce, points.base, "ports", "mbPerSecond"),
    toOne,
  ),
  ratio(
    gateway,
    "Produce, 1 MB batches, MB/s",
    "≥",
    0.75,
    at(workloads.produce, points.largeBatches, "ports", "mbPerSecond"),
    toOne,
  ),
  ratio(
    gateway,
    "Consume, 1 MB per partition and fetch, MB/s",
    "≥",
    0.75,
    at(workloads.consume, points.pageCache, "ports", "mbPerSecond"),
    toOne,
  ),
  ratio(gateway, "Produce, 64 KB batches, CPU-s/GB", "≤", 1.5, cpuAt(workloads.produce, points.base, "ports"), toOne),
  ratio(
    gateway,
    "Produce, 1 MB batches, CPU-s/GB",
    "≤",
    1.5,
    cpuAt(workloads.produce, points.largeBatches, "ports"),
    toOne,
  ),
  ratio(gateway, "Consume, CPU-s/GB", "≤", 1.5, cpuAt(workloads.consume, points.pageCache, "ports"), toOne),
  {
    group: gateway,
    goal: "P50 latency at low load, ms (difference instead of ratio)",
    compare: "≤",
    limit: 0.2,
    unit: " ms",
    of(measurements) {
      const place = at(workloads.small, points.lowLoad, "ports", "ackP50Ms");
      const direct = series(measurements, { ...place, system: "one" });
      const more = [...series(measurements, place)].flatMap(([round, ms]) =>
        direct.has(round) ? [ms - direct.get(round)!] : [],
      );
      if (more.length === 0) return undefined;
      const range = { low: Math.min(...more), high: Math.max(...more), count: more.length };
      return { value: median(more), pairs: { ...sidesAt(measurements, place, toOne), ...range } };
    },
  },
  ratio(bare, "Produce, CPU-s/GB", "≤", 1.4, cpuAt(workloads.produce, points.base), floorAt(points.bareWrites)),
  ratio(bare, "Consume, CPU-s/GB", "≤", 1.4, cpuAt(workloads.consume, points.pageCache), floorAt(points.bareFetches)),
  ratio(
    growth,
    "CPU per record, 1,000 partitions to 10",
    "≤",
    1.2,
    at(workloads.partitions, partitionsPoint(1_000), "one", "cpuUsPerRecord"),
    { point: partitionsPoint(10) },
  ),
  figure(growth, "Memory of an idle partition", "≤", 20, " KB", wherever(workloads.idle, "one", "kbPerPartition")),
  figure(growth, "Memory of an idle connection", "≤", 30, " KB", wherever(workloads.idle, "one", "kbPerConnection")),
  figure(growth, "CPU of an idle cluster", "<", 1, " % of a core", [
    at(workloads.idle, points.empty, "one", "idleCorePercent"),
  ]),
];

/** By group of goals: the system that is judged, and the one that shows what the machine allows (`systems/bounds.ts`). */
const STAND_INS: Readonly<Record<string, { judged: string; standIn: string }>> = {
  [one]: { judged: "one", standIn: "bare" },
  [three]: { judged: "self-3", standIn: "bare-3" },
  [gateway]: { judged: "ports", standIn: "proxy" },
};

/** All goals with their measured values. */
export function goalResults(measurements: readonly Measurement[]): GoalResult[] {
  const results = judge(measurements);
  for (const [group, { judged, standIn }] of Object.entries(STAND_INS)) {
    const replaced = measurements
      .filter(({ system }) => system !== judged)
      .map((each) => (each.system === standIn ? { ...each, system: judged } : each));
    judge(replaced).forEach(({ group: own, pairs }, i) => {
      if (own === group && pairs !== undefined) results[i]!.baseline = pairs.shown;
    });
  }
  return results;
}

function judge(measurements: readonly Measurement[]): GoalResult[] {
  return goals.map(({ group, goal, compare, limit, unit, of }) => {
    const wanted = `${compare} ${limit}${unit}`;
    const found = of(measurements);
    if (found === undefined) return { group, goal, wanted, measured: undefined, shown: "not measured", met: undefined };
    const { value, pairs } = found;
    const met = compare === "≥" ? value >= limit : compare === "≤" ? value <= limit : value < limit;
    const show = (number: number) => number.toFixed(2);
    const result = { group, goal, wanted, measured: value, shown: `${show(value)}${unit}`, met };
    if (pairs === undefined) return result;
    const { ours, theirs, low, high, count } = pairs;
    const range = `${show(low)} to ${show(high)}`;
    const sides = [ours, theirs].map((side) => (side >= 100 ? side.toFixed(0) : side.toPrecision(3))).join(" : ");
    return {
      ...result,
      shown: `${result.shown} (${range}; ${sides})`,
      pairs: { ours, theirs, count, shown: `${result.shown} (${range})` },
    };
  });
}

/** Rows of a table, with the header first. */
export function goalRows(results: readonly GoalResult[]): string[][] {
  const said = (met: boolean | undefined) => (met === undefined ? "–" : met ? "met" : "NOT MET");
  const rows = results.map(({ group, goal, wanted, shown, met }, i) => [
    results[i - 1]?.group === group ? "" : group,
    goal,
    wanted,
    shown,
    said(met),
  ]);
  return [["", "goal", "wanted", "measured (pairs from … to; medians)", ""], ...rows];
}
