// A topology and its input as data, which build-topology.ts and java/Topologies.java interpret alike.
// Each step yields a stream or a table of strings, and also writes it to the topic `out-ID`.

export interface Scenario {
  /** Java's stores. Most scenarios use the faster ones in memory. */
  readonly storage: "memory" | "disk";
  readonly steps: readonly Step[];
  readonly events: readonly ScenarioEvent[];
}

export type ScenarioEvent =
  | { topic: string; key: string | null; value: string | null; timestampMs: number; header?: string }
  | { advanceWallClockMs: number };

export type Step = Operation & {
  /** Also varies the step's functions. */
  readonly id: number;
  /** The ids of earlier steps. */
  readonly inputs: readonly number[];
  /** Whether optional names are given. */
  readonly named: boolean;
};

export interface Store {
  readonly caching: boolean;
  readonly logging: boolean;
  readonly retentionMs?: number;
  /** Makes the store versioned. */
  readonly historyMs?: number;
}

export type Windows =
  | { type: "time"; sizeMs: number; advanceMs: number; graceMs: number }
  | { type: "sliding"; sizeMs: number; graceMs: number }
  | { type: "session"; sizeMs: number; graceMs: number };

/** Without a time limit, results wait until their window closes. */
export interface Suppression {
  readonly timeLimitMs?: number;
  readonly recordsMax?: number;
}

export type JoinType = "inner" | "left" | "outer";
export type Aggregation = "count" | "reduce" | "aggregate";

export interface AggregateOperation {
  op: "aggregate";
  /** Several inputs are always a cogroup. */
  kind: Aggregation | "cogroup";
  /** `groupBy` instead of `groupByKey`. */
  regroup: boolean;
  store: Store;
  /** A windowed result is also written to `windows-ID`, and continues as a stream. */
  windows?: Windows;
  emitFinal?: boolean;
  suppress?: Suppression;
}

export interface ProcessOperation {
  op: "process";
  storeType: "keyValue" | "window" | "duplicates" | "session" | "versioned";
  store: Store;
  sizeMs: number;
  punctuate?: { type: "streamTime" | "wallClockTime"; intervalMs: number };
}

export type StatelessOperator =
  | "filter"
  | "filterNot"
  | "map"
  | "selectKey"
  | "mapValues"
  | "flatMap"
  | "flatMapValues"
  | "peek"
  | "split"
  | "repartition"
  | "processValues";

export type Operation =
  | { op: "stream" | "globalTable" | "merge" | "toStream" | StatelessOperator }
  | { op: "table" | "toTable"; store: Store }
  | AggregateOperation
  | ProcessOperation
  | { op: "streamJoin"; type: JoinType; beforeMs: number; afterMs: number; graceMs: number }
  | { op: "streamTableJoin"; type: JoinType; graceMs?: number }
  | { op: "globalJoin"; type: JoinType }
  | { op: "tableFilter" | "tableFilterNot" | "tableMapValues"; store?: Store }
  | { op: "tableJoin" | "foreignKeyJoin"; type: JoinType; store?: Store }
  | { op: "tableAggregate"; kind: Aggregation; store: Store }
  | { op: "suppress"; suppress: Suppression };

/** Bytes are strings with one character for each byte. `event` is the index of the event that caused the record. */
export type ResultRecord = [
  event: number,
  timestampMs: number | null,
  key: string | null,
  value: string | null,
  headers: string,
];

export interface Result {
  readonly description: string;
  /** Output, repartition and changelog topics. */
  readonly topics: Readonly<Record<string, readonly ResultRecord[]>>;
  /** The event is -1 if the topology could not be built. */
  readonly error?: { readonly event: number; readonly message: string };
}

export const APPLICATION_ID = "app";
export const START_WALL_CLOCK_MS = 1_000_000;
