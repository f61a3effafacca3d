import { type KeyDeclarations, LONG_MAX, SEGMENT_BYTES_MIN, splitList, type Synonym } from "./definition";

const same = (key: string): Synonym[] => [{ key, scale: 1 }];
const compressions = ["uncompressed", "zstd", "lz4", "snappy", "gzip", "producer"];

const throttled = (value: string): string | undefined =>
  value === "*" || splitList(value).every((item) => /^\d+:\d+$/.test(item))
    ? undefined
    : `"${value}" is neither * nor partition:broker,…`;

/** Keys of a topic, with the broker keys that set their defaults. Source: LogConfig and ServerTopicConfigSynonyms. */
export const topicRows = {
  "cleanup.policy": {
    type: "list",
    default: ["delete"],
    documentation:
      "The retention policy: delete removes old segments by age and size, compact keeps the latest record for each key, and an empty list keeps everything.",
    values: ["compact", "delete"],
    synonyms: same("log.cleanup.policy"),
  },
  "compression.type": {
    type: "string",
    default: "producer",
    documentation: "Compression codec with which batches are stored; producer keeps the codec that the producer used.",
    values: compressions,
    synonyms: same("compression.type"),
  },
  "compression.gzip.level": {
    type: "int",
    default: -1,
    documentation: "The gzip compression level when the broker compresses: 1 to 9, or -1 for the library's default.",
    synonyms: same("compression.gzip.level"),
    check: (value) => (value === "-1" || /^[1-9]$/.test(value) ? undefined : `${value} is not 1 to 9 nor -1`),
  },
  "compression.lz4.level": {
    type: "int",
    default: 9,
    documentation: "The lz4 compression level when the broker compresses; 9 selects the fast compressor.",
    min: 1,
    max: 17,
    synonyms: same("compression.lz4.level"),
  },
  "compression.zstd.level": {
    type: "int",
    default: 3,
    documentation: "The zstd compression level when the broker compresses.",
    min: -131_072,
    max: 22,
    synonyms: same("compression.zstd.level"),
  },
  "delete.retention.ms": {
    type: "long",
    default: 86_400_000,
    documentation:
      "How long a compacted topic retains tombstones, so that a consumer that reads from the beginning still sees them.",
    min: 0,
    synonyms: same("log.cleaner.delete.retention.ms"),
  },
  "file.delete.delay.ms": {
    type: "long",
    default: 60_000,
    documentation: "Delay before the files of a deleted segment are removed.",
    min: 0,
    synonyms: same("log.segment.delete.delay.ms"),
  },
  "flush.messages": {
    type: "long",
    default: LONG_MAX,
    documentation:
      "Number of records after which the log is flushed to disk. Replication usually makes this unnecessary.",
    min: 1,
    synonyms: same("log.flush.interval.messages"),
  },
  "flush.ms": {
    type: "long",
    default: LONG_MAX,
    documentation: "Time after which written records are flushed to disk.",
    min: 0,
    synonyms: [...same("log.flush.interval.ms"), ...same("log.flush.scheduler.interval.ms")],
  },
  "follower.replication.throttled.replicas": {
    type: "list",
    default: [],
    documentation: "Replicas whose replication is throttled on the follower: partition:broker pairs, or *.",
    check: throttled,
  },
  "index.interval.bytes": {
    type: "int",
    default: 4096,
    documentation: "Number of bytes between two entries of the offset index.",
    min: 0,
    synonyms: same("log.index.interval.bytes"),
  },
  "leader.replication.throttled.replicas": {
    type: "list",
    default: [],
    documentation: "Replicas whose replication is throttled on the leader: partition:broker pairs, or *.",
    check: throttled,
  },
  "max.compaction.lag.ms": {
    type: "long",
    default: LONG_MAX,
    documentation: "Maximum time that a record remains ineligible for compaction.",
    min: 1,
    synonyms: same("log.cleaner.max.compaction.lag.ms"),
  },
  "max.decompressed.message.bytes": {
    type: "int",
    default: 2_147_483_639,
    documentation:
      "Maximum decompressed size of a record in a compressed batch. A larger record is rejected; " +
      "if it is already stored, it stops compaction and searches by timestamp.",
    min: 1,
    max: 2_147_483_639,
    synonyms: same("max.decompressed.message.bytes"),
  },
  "max.message.bytes": {
    type: "int",
    default: 1_048_588,
    documentation: "Maximum size of a record batch that the topic accepts, after compression.",
    min: 0,
    synonyms: same("message.max.bytes"),
  },
  "message.timestamp.after.max.ms": {
    type: "long",
    default: 3_600_000,
    documentation: "How far ahead of the broker's clock a record's timestamp may be.",
    min: 0,
    synonyms: same("log.message.timestamp.after.max.ms"),
  },
  "message.timestamp.before.max.ms": {
    type: "long",
    default: LONG_MAX,
    documentation: "How far behind the broker's clock a record's timestamp may be.",
    min: 0,
    synonyms: same("log.message.timestamp.before.max.ms"),
  },
  "message.timestamp.type": {
    type: "string",
    default: "CreateTime",
    documentation: "Whether a record's timestamp is set by the producer (CreateTime) or by the broker (LogAppendTime).",
    values: ["CreateTime", "LogAppendTime"],
    synonyms: same("log.message.timestamp.type"),
  },
  "min.cleanable.dirty.ratio": {
    type: "double",
    default: 0.5,
    documentation: "Minimum dirty ratio at which the log is eligible for compaction.",
    min: 0,
    max: 1,
    synonyms: same("log.cleaner.min.cleanable.ratio"),
  },
  "min.compaction.lag.ms": {
    type: "long",
    default: 0,
    documentation: "Minimum time that a record remains uncompacted.",
    min: 0,
    synonyms: same("log.cleaner.min.compaction.lag.ms"),
  },
  "min.insync.replicas": {
    type: "int",
    default: 1,
    documentation:
      "Minimum number of in-sync replicas for a write with acks=all; with fewer, the write is rejected. " +
      "If it is not set anywhere, the minimum is 2 for partitions with three or more replicas.",
    min: 1,
    synonyms: same("min.insync.replicas"),
  },
  preallocate: {
    type: "boolean",
    default: false,
    documentation: "Whether the file of a new segment is preallocated.",
    synonyms: same("log.preallocate"),
    inert: "files grow as they are written",
  },
  "retention.bytes": {
    type: "long",
    default: -1,
    documentation: "Size of a partition above which its oldest segments are deleted; -1 for no limit.",
    min: -1,
    synonyms: same("log.retention.bytes"),
  },
  "retention.ms": {
    type: "long",
    default: 604_800_000,
    documentation:
      "Retention time: a segment is deleted when its largest timestamp is older than this; -1 for no limit.",
    min: -1,
    synonyms: [
      { key: "log.retention.ms", scale: 1 },
      { key: "log.retention.minutes", scale: 60_000 },
      { key: "log.retention.hours", scale: 3_600_000 },
    ],
  },
  "segment.bytes": {
    type: "int",
    default: 1_073_741_824,
    documentation: "Size at which the log rolls to a new segment.",
    min: SEGMENT_BYTES_MIN,
    synonyms: same("log.segment.bytes"),
  },
  "internal.segment.bytes": {
    type: "int",
    documentation: "Overrides segment.bytes, for tests that need small segments.",
    min: SEGMENT_BYTES_MIN,
    onlyWhenSet: true,
  },
  "segment.index.bytes": {
    type: "int",
    default: 10_485_760,
    documentation: "Maximum size of a segment's index files.",
    min: 4,
    synonyms: same("log.index.size.max.bytes"),
  },
  "segment.jitter.ms": {
    type: "long",
    default: 0,
    documentation: "Maximum random jitter subtracted from segment.ms, so that segments do not all roll at once.",
    min: 0,
    synonyms: [
      { key: "log.roll.jitter.ms", scale: 1 },
      { key: "log.roll.jitter.hours", scale: 3_600_000 },
    ],
  },
  "segment.ms": {
    type: "long",
    default: 604_800_000,
    documentation: "Age at which a segment is rolled even if it is not full.",
    min: 1,
    synonyms: [
      { key: "log.roll.ms", scale: 1 },
      { key: "log.roll.hours", scale: 3_600_000 },
    ],
  },
  "unclean.leader.election.enable": {
    type: "boolean",
    default: false,
    documentation:
      "Whether a replica outside the ISR may be elected leader when no in-sync replica is available, which can lose records.",
    synonyms: same("unclean.leader.election.enable"),
  },
} as const satisfies KeyDeclarations;
