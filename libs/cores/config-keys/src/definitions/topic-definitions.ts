import { define, LONG_MAX, SEGMENT_BYTES_MIN, splitList, type ConfigDefinition, type Synonym } from "./definition";

const same = (key: string): Synonym[] => [{ key, scale: 1 }];
const compressions = ["uncompressed", "zstd", "lz4", "snappy", "gzip", "producer"];

const throttled = (value: string): string | undefined =>
  value === "*" || splitList(value).every((item) => /^\d+:\d+$/.test(item))
    ? undefined
    : `"${value}" is neither * nor partition:broker,…`;

/** Keys of a topic, with the broker keys that set their defaults. Source: LogConfig and ServerTopicConfigSynonyms. */
export const topicRows: readonly ConfigDefinition[] = [
  define(
    "list",
    "cleanup.policy",
    "delete",
    "The retention policy: delete removes old segments by age and size, compact keeps " +
      "the latest record for each key, and an empty list keeps everything.",
    { allowed: ["compact", "delete"], synonyms: same("log.cleanup.policy") },
  ),
  define(
    "string",
    "compression.type",
    "producer",
    "Compression codec with which batches are stored; producer keeps the codec that the producer used.",
    {
      allowed: compressions,
      synonyms: same("compression.type"),
    },
  ),
  define(
    "int",
    "compression.gzip.level",
    -1,
    "The gzip compression level when the broker compresses: 1 to 9, or -1 for the library's default.",
    {
      synonyms: same("compression.gzip.level"),
      check: (value) => (value === "-1" || /^[1-9]$/.test(value) ? undefined : `${value} is not 1 to 9 nor -1`),
    },
  ),
  define(
    "int",
    "compression.lz4.level",
    9,
    "The lz4 compression level when the broker compresses; 9 selects the fast compressor.",
    {
      min: 1,
      max: 17,
      synonyms: same("compression.lz4.level"),
    },
  ),
  define("int", "compression.zstd.level", 3, "The zstd compression level when the broker compresses.", {
    min: -131_072,
    max: 22,
    synonyms: same("compression.zstd.level"),
  }),
  define(
    "long",
    "delete.retention.ms",
    86_400_000,
    "How long a compacted topic retains tombstones, so that a " +
      "consumer that reads from the beginning still sees them.",
    {
      min: 0,
      synonyms: same("log.cleaner.delete.retention.ms"),
    },
  ),
  define("long", "file.delete.delay.ms", 60_000, "Delay before the files of a deleted segment are removed.", {
    min: 0,
    synonyms: same("log.segment.delete.delay.ms"),
  }),
  define(
    "long",
    "flush.messages",
    LONG_MAX,
    "Number of records after which the log is flushed to disk. Replication usually makes this unnecessary.",
    {
      min: 1,
      synonyms: same("log.flush.interval.messages"),
    },
  ),
  define("long", "flush.ms", LONG_MAX, "Time after which written records are flushed to disk.", {
    min: 0,
    synonyms: [...same("log.flush.interval.ms"), ...same("log.flush.scheduler.interval.ms")],
  }),
  define(
    "list",
    "follower.replication.throttled.replicas",
    "",
    "Replicas whose replication is throttled on the follower: partition:broker pairs, or *.",
    {
      check: throttled,
    },
  ),
  define("int", "index.interval.bytes", 4096, "Number of bytes between two entries of the offset index.", {
    min: 0,
    synonyms: same("log.index.interval.bytes"),
  }),
  define(
    "list",
    "leader.replication.throttled.replicas",
    "",
    "Replicas whose replication is throttled on the leader: partition:broker pairs, or *.",
    {
      check: throttled,
    },
  ),
  define("long", "max.compaction.lag.ms", LONG_MAX, "Maximum time that a record remains ineligible for compaction.", {
    min: 1,
    synonyms: same("log.cleaner.max.compaction.lag.ms"),
  }),
  define(
    "int",
    "max.decompressed.message.bytes",
    2_147_483_639,
    "Maximum decompressed size of a record in a compressed batch. A larger record is " +
      "rejected; if it is already stored, it stops compaction and searches by timestamp.",
    { min: 1, max: 2_147_483_639, synonyms: same("max.decompressed.message.bytes") },
  ),
  define(
    "int",
    "max.message.bytes",
    1_048_588,
    "Maximum size of a record batch that the topic accepts, after compression.",
    {
      min: 0,
      synonyms: same("message.max.bytes"),
    },
  ),
  define(
    "long",
    "message.timestamp.after.max.ms",
    3_600_000,
    "How far ahead of the broker's clock a record's timestamp may be.",
    {
      min: 0,
      synonyms: same("log.message.timestamp.after.max.ms"),
    },
  ),
  define(
    "long",
    "message.timestamp.before.max.ms",
    LONG_MAX,
    "How far behind the broker's clock a record's timestamp may be.",
    {
      min: 0,
      synonyms: same("log.message.timestamp.before.max.ms"),
    },
  ),
  define(
    "string",
    "message.timestamp.type",
    "CreateTime",
    "Whether a record's timestamp is set by the producer (CreateTime) or by the broker (LogAppendTime).",
    {
      allowed: ["CreateTime", "LogAppendTime"],
      synonyms: same("log.message.timestamp.type"),
    },
  ),
  define(
    "double",
    "min.cleanable.dirty.ratio",
    0.5,
    "Minimum dirty ratio at which the log is eligible for compaction.",
    {
      min: 0,
      max: 1,
      synonyms: same("log.cleaner.min.cleanable.ratio"),
    },
  ),
  define("long", "min.compaction.lag.ms", 0, "Minimum time that a record remains uncompacted.", {
    min: 0,
    synonyms: same("log.cleaner.min.compaction.lag.ms"),
  }),
  define(
    "int",
    "min.insync.replicas",
    1,
    "Minimum number of in-sync replicas for a write with acks=all; with fewer, the write is rejected.",
    {
      min: 1,
      synonyms: same("min.insync.replicas"),
    },
  ),
  define("boolean", "preallocate", false, "Whether the file of a new segment is preallocated.", {
    synonyms: same("log.preallocate"),
    inert: "files grow as they are written",
  }),
  define(
    "long",
    "retention.bytes",
    -1,
    "Size of a partition above which its oldest segments are deleted; -1 for no limit.",
    {
      min: -1,
      synonyms: same("log.retention.bytes"),
    },
  ),
  define(
    "long",
    "retention.ms",
    604_800_000,
    "Retention time: a segment is deleted when its largest timestamp is older than this; -1 for no limit.",
    {
      min: -1,
      synonyms: [
        { key: "log.retention.ms", scale: 1 },
        { key: "log.retention.minutes", scale: 60_000 },
        { key: "log.retention.hours", scale: 3_600_000 },
      ],
    },
  ),
  define("int", "segment.bytes", 1_073_741_824, "Size at which the log rolls to a new segment.", {
    min: SEGMENT_BYTES_MIN,
    synonyms: same("log.segment.bytes"),
  }),
  define("int", "internal.segment.bytes", null, "Overrides segment.bytes, for tests that need small segments.", {
    min: SEGMENT_BYTES_MIN,
    onlyWhenSet: true,
  }),
  define("int", "segment.index.bytes", 10_485_760, "Maximum size of a segment's index files.", {
    min: 4,
    synonyms: same("log.index.size.max.bytes"),
  }),
  define(
    "long",
    "segment.jitter.ms",
    0,
    "Maximum random jitter subtracted from segment.ms, so that segments do not all roll at once.",
    {
      min: 0,
      synonyms: [
        { key: "log.roll.jitter.ms", scale: 1 },
        { key: "log.roll.jitter.hours", scale: 3_600_000 },
      ],
    },
  ),
  define("long", "segment.ms", 604_800_000, "Age at which a segment is rolled even if it is not full.", {
    min: 1,
    synonyms: [
      { key: "log.roll.ms", scale: 1 },
      { key: "log.roll.hours", scale: 3_600_000 },
    ],
  }),
  define(
    "boolean",
    "unclean.leader.election.enable",
    false,
    "Whether a replica outside the ISR may be elected leader when no " +
      "in-sync replica is available, which can lose records.",
    {
      synonyms: same("unclean.leader.election.enable"),
    },
  ),
];
