type Properties = Readonly<Record<string, string>>;

export interface Limits {
  readonly pushQueriesMax: number;
  readonly pullQueriesMax: number;
  /** For the sort, the groups, the state and the unsent rows of one query. */
  readonly queryBytesMax: number;
  /** The limit of that memory for all queries together. */
  readonly totalBytesMax: number;
  /** The memory limit for the copies of tables that no query materializes. */
  readonly tableCacheBytesMax: number;
}

export interface QuerySettings {
  /** Undefined unless it is set: streams are then read from their end, and tables from their beginning. */
  readonly start: "earliest" | "latest" | undefined;
  /** The memory limit for the results of a push query. */
  readonly cacheBytesMax: number | undefined;
  /** How long a push query with windows or a join of a stream waits for a partition without new records. */
  readonly idleMs: number;
  /** These three are the options of Streams, for a push query. */
  readonly usesWatermarks: boolean;
  readonly futureMsMax: number | undefined;
  readonly closeWindowsAfterIdleMs: number | undefined;
  readonly allowsTableScan: boolean;
  readonly allowsRangeScan: boolean;
  readonly allowsStreams: boolean;
  readonly allowsLimit: boolean;
}

const MIB = 1024 * 1024;

export const LIMIT_KEYS = {
  pushQueriesMax: "ksql.max.push.queries",
  pullQueriesMax: "ksql.query.pull.max.concurrent.requests",
  queryBytesMax: "moldau.sql.transient.query.max.bytes",
  totalBytesMax: "moldau.sql.transient.total.max.bytes",
  tableCacheBytesMax: "moldau.sql.transient.table.cache.max.bytes",
} as const satisfies Record<keyof Limits, string>;

/** Limits come from the server's configuration only. */
export function limitsOf(properties: Properties): Limits {
  const read = (name: keyof Limits, preset: number): number => {
    const text = properties[LIMIT_KEYS[name]];
    if (text === undefined) return preset;
    if (/^\d{1,15}$/.test(text)) return Number(text);
    throw new RangeError(`${LIMIT_KEYS[name]} must be a whole number, not "${text}".`);
  };
  return {
    pushQueriesMax: read("pushQueriesMax", 2000),
    pullQueriesMax: read("pullQueriesMax", 500),
    queryBytesMax: read("queryBytesMax", 64 * MIB),
    totalBytesMax: read("totalBytesMax", 256 * MIB),
    tableCacheBytesMax: read("tableCacheBytesMax", 128 * MIB),
  };
}

/** The properties are those of the server and the request together, after `QueryHost.acceptProperties`. */
export function querySettingsOf(properties: Properties = {}): QuerySettings {
  const isEnabled = (feature: string) => properties[`ksql.query.pull.${feature}.enabled`] !== "false";
  const cacheBytes = properties["cache.max.bytes.buffering"];
  const start = properties["auto.offset.reset"] as QuerySettings["start"];
  const usesWatermarks = properties["moldau.stream.time"] !== "java";
  // With Java's stream time, no timestamp is too far in the future.
  const futureMs = properties["moldau.future.max.ms"] ?? (usesWatermarks ? undefined : Infinity);
  return {
    usesWatermarks,
    futureMsMax: futureMs === undefined ? undefined : Number(futureMs),
    closeWindowsAfterIdleMs: Number(properties["moldau.close.windows.after.idle.ms"]) || undefined,
    start,
    cacheBytesMax: cacheBytes === undefined ? undefined : Number(cacheBytes),
    idleMs: Number(properties["moldau.upstream.idle.ms"] ?? 1000),
    allowsTableScan: isEnabled("table.scan"),
    allowsRangeScan: isEnabled("range.scan"),
    allowsStreams: isEnabled("stream"),
    allowsLimit: isEnabled("limit.clause"),
  };
}
