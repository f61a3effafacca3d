// The records of one seed, how their producers encode and place them, and the events between them.
import type { SeededRandom } from "@moldau/base";

export const STREAMS = ["orders", "shipments"] as const;
export const TABLES = ["items", "stocks"] as const;
export type SourceName = (typeof STREAMS)[number] | (typeof TABLES)[number];

/** All sources have these value columns. `amount` and `price` are text, because a number would round them. */
export interface Values {
  readonly item: number | null;
  readonly shop: string | null;
  readonly quantity: number | null;
  readonly amount: string | null;
  readonly price: string | null;
  readonly weight: number | null;
  readonly paid: boolean | null;
  readonly note: string | null;
  readonly placed: number | null;
  /** Only a few rows in the middle of a topic have it. */
  readonly bonus: number | null;
}

export interface Row {
  readonly id: number;
  /** The position in its phase, which orders the rows of a key that have equal timestamps. */
  readonly index: number;
  readonly timeMs: number;
  /** Null deletes the row of a table. */
  readonly values: Values | null;
  readonly isAborted: boolean;
}

export interface Source {
  readonly name: SourceName;
  readonly isTable: boolean;
  readonly partitions: number;
  /** The defaults of Java, librdkafka and Sarama, and a producer that ignores keys. */
  readonly partitioner: "murmur2" | "crc32" | "fnv1a" | "roundRobin";
  /** Python's `json.dumps` writes a space after a colon. */
  readonly keyEncoding: "int32" | "jsonNumber" | "jsonObject" | "spacedJsonObject";
  readonly format: "JSON" | "AVRO";
  /** The rows of each phase, and then those that close the windows. */
  readonly phases: readonly (readonly Row[])[];
}

const OUTAGES = ["restart", "kill", "loseState"] as const;
const OPERATIONS = ["pause", "replace", "secondServer", "morePartitions", "newSchema", "administer"] as const;
export type Event = (typeof OUTAGES | typeof OPERATIONS)[number];

export interface Workload {
  readonly hasStructKeys: boolean;
  readonly ids: number;
  readonly sources: readonly Source[];
  /** What happens around the writes of each phase. The events of a phase overlap. */
  readonly events: readonly (readonly Event[])[];
  readonly compression: "none" | "gzip" | "snappy" | "lz4" | "zstd";
  /** The time of the last rows, which close all earlier windows. */
  readonly closingMs: number;
}

export const PHASES = 3;
/** The default of a field that the first Avro schema lacks. */
export const NOTE_DEFAULT = "none";
export const SHOPS = ["Prague", "brno", "Plzeň", "O'Hare", "a%b", ""];
export const PLACED_START_MS = Date.UTC(2024, 1, 27);
const NOTES = ["gift", " padded ", "Gift wrap", "10", "9", "x_y"];
const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
/** The queries' grace period is longer. */
const DISORDER_MS = 20_000;

export function drawWorkload(random: SeededRandom, nowMs: number): Workload {
  // Retention and the check for wrong clocks need recent times. Windows divide an hour, so the results do not depend on which.
  const startMs = nowMs - (nowMs % HOUR_MS) - 6 * HOUR_MS;
  const closingMs = startMs + 2 * HOUR_MS;
  const hasStructKeys = random.chance(0.3);
  const ids = 4 + random.below(16);
  const nullShare = random.pick([0.05, 0.15, 0.4]);
  /** A producer gives this many records the same timestamp. */
  const batchLength = random.pick([1, 4, 12]);
  const lengths = random.chance(0.2) ? [1, 2] : [10, 30, 70];
  const drawId = () => Math.min(random.below(ids), random.below(2 * ids));

  function drawValues(nulls: number, hasBonus: boolean): Values {
    const orNull = <T>(value: T) => (random.chance(nulls) ? null : value);
    return {
      item: orNull(random.below(ids + 2)),
      shop: orNull(random.pick(SHOPS)),
      quantity: orNull(random.below(30) - 5),
      amount: orNull(String(BigInt(random.below(1000)) + random.pick([0n, 2n ** 33n, -(2n ** 53n)]))),
      price: orNull(((random.below(20_000) - 2_000) / 100).toFixed(2)),
      weight: orNull(random.below(400) / 4 + 0.125),
      paid: orNull(random.chance(0.6)),
      note: orNull(random.pick(NOTES)),
      placed: orNull(PLACED_START_MS + random.below(5 * 24 * HOUR_MS)),
      bonus: hasBonus ? random.pick([9, 10, 100, 25]) : null,
    };
  }

  /** A table changes before the streams' rows of the same phase, so the row that each of them meets is defined. */
  function drawPhase(phase: number, isTable: boolean): Row[] {
    const phaseMs = startMs + phase * 15 * MINUTE_MS;
    const length = isTable ? ids + random.below(ids) : random.pick(lengths);
    let timeMs = 0;
    return Array.from({ length }, (_, index) => {
      const inOrderMs = phaseMs + 2 * MINUTE_MS + Math.floor((index / length) * 600) * 1000;
      if (index % batchLength === 0)
        timeMs = isTable ? phaseMs + index : inOrderMs - 1000 * random.below(DISORDER_MS / 1000);
      // The first row shows the types of the columns to a query on the undeclared topic.
      if (phase + index === 0) return { id: drawId(), index, timeMs, values: drawValues(0, false), isAborted: false };
      const values = isTable && random.chance(0.15) ? null : drawValues(nullShare, phase === 1 && random.chance(0.1));
      return { id: drawId(), index, timeMs, values, isAborted: random.chance(0.05) };
    });
  }

  /** An outage comes last, because the operations need the server. */
  function drawEvents(): Event[] {
    const operations = new Set(Array.from({ length: random.below(3) }, () => random.pick(OPERATIONS)));
    return [...operations, ...(random.chance(0.35) ? [random.pick(OUTAGES)] : [])];
  }

  /** Every key and join key occurs, so every task sees the end of time. */
  const closingRows = (): Row[] =>
    Array.from({ length: ids + 2 }, (_, id) => {
      const values = { ...drawValues(0, false), item: id, shop: SHOPS[id % SHOPS.length]! };
      return { id, index: id, timeMs: closingMs + id, values, isAborted: false };
    });

  function drawSource(name: SourceName, isTable: boolean): Source {
    const format = random.chance(0.25) ? "AVRO" : "JSON";
    const phases = Array.from({ length: PHASES }, (_, phase) => drawPhase(phase, isTable));
    phases.push(isTable ? [] : closingRows());
    if (format === "AVRO")
      phases[0] = phases[0]!.map((row) => ({ ...row, values: row.values && { ...row.values, note: NOTE_DEFAULT } }));
    return {
      name,
      isTable,
      format,
      phases,
      partitions: random.pick([1, 2, 3, 3, 4]),
      partitioner: random.pick(
        isTable ? (["murmur2", "crc32", "fnv1a"] as const) : (["murmur2", "crc32", "fnv1a", "roundRobin"] as const),
      ),
      keyEncoding: random.pick(
        hasStructKeys ? (["jsonObject", "spacedJsonObject"] as const) : (["int32", "jsonNumber"] as const),
      ),
    };
  }

  return {
    hasStructKeys,
    ids,
    closingMs,
    sources: [...STREAMS.map((name) => drawSource(name, false)), ...TABLES.map((name) => drawSource(name, true))],
    events: Array.from({ length: PHASES }, (_, phase) => (phase > 0 ? drawEvents() : [])),
    compression: random.pick(["none", "gzip", "snappy", "lz4", "zstd"] as const),
  };
}
