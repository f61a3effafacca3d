/** Names of workloads and points, shared by the plan, goals and plots. */
export const workloads = {
  produce: "produce",
  consume: "consume",
  endToEnd: "end to end",
  small: "small requests",
  partitions: "partitions",
  start: "start",
  idle: "idle",
  memory: "memory",
  floor: "floor",
} as const;

export const points = {
  base: "base",
  tls: "TLS",
  largeBatches: "1 MB batches",
  smallRecords: "100 B records",
  pageCache: "page cache",
  /** The same load for all systems, so that latencies are comparable. */
  half: "50 % of the slowest's peak",
  lowLoad: "100 B, 500 a second",
  emptyFolder: "empty folder",
  restart: "again",
  empty: "empty",
  afterAll: "after all of the above",
  bareWrites: "socket to file, 64 KB",
  bareFetches: "fetches answered out of a file",
  barePassing: "64 KB, 3,200 a second, into a file and passed on",
} as const;

/** The other points of `produce`, with what they change of the base point. */
export const variations = {
  [points.smallRecords]: { recordBytes: 100 },
  "10 KB records": { recordBytes: 10_000 },
  "1 partition": { partitions: 1 },
  "100 partitions": { partitions: 100 },
  "1000 partitions": { partitions: 1_000 },
  "acks=0": { acks: 0 },
  "acks=1": { acks: 1 },
  lz4: { codec: "lz4" },
  zstd: { codec: "zstd" },
} as const;

/** The points of `small requests` that real clients send. */
export const realClients = ["kafkajs", "Java", "librdkafka"] as const;

export const partitionsPoint = (count: number): string => `${count} partitions`;
export const connectionsPoint = (count: number): string => `${count} connections`;

/** The base point; every other point differs from it in the one parameter it names. */
export const baseIs =
  "base: 1 KB records, 64 KB batches, 12 partitions, acks=all, no compression, 3 × 5 requests in flight";
