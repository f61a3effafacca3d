import { define, LONG_MAX, type ConfigDefinition } from "./definition";

const dynamic = { mode: "cluster-wide" } as const;
const high = { importance: "high" } as const;
const oneThread = "one thread does this work";

/** Keys about topics and their logs. Source: ServerLogConfigs, CleanerConfig, KafkaConfig. */
export const brokerLogRows: readonly ConfigDefinition[] = [
  define(
    "boolean",
    "auto.create.topics.enable",
    true,
    "Whether a missing topic is created automatically when a client requests it.",
    high,
  ),
  define("boolean", "delete.topic.enable", true, "Whether topics can be deleted.", high),
  define("int", "num.partitions", 1, "Default number of partitions for new topics.", { min: 1 }),
  define("int", "default.replication.factor", 1, "Default replication factor for new topics.", {
    min: 1,
  }),
  define("list", "log.dir", "data", "The log directory, if log.dirs is not set.", high),
  define(
    "list",
    "log.dirs",
    null,
    "The log directories, separated by commas; partitions are distributed across them.",
    {
      ...high,
      synonyms: [{ key: "log.dir", scale: 1 }],
    },
  ),
  define(
    "long",
    "log.dir.failure.timeout.ms",
    30_000,
    "How long a broker keeps running if it cannot report a failed log directory to the controller.",
    { min: 1, importance: "low", inert: "a broker keeps running, and reports the directory as soon as it can" },
  ),
  define("list", "log.cleanup.policy", "delete", "Default cleanup.policy: delete, compact, both, or empty.", {
    ...dynamic,
    allowed: ["compact", "delete"],
  }),
  define(
    "string",
    "compression.type",
    "producer",
    "Default compression.type: the codec with which batches are stored.",
    {
      ...dynamic,
      ...high,
      allowed: ["uncompressed", "zstd", "lz4", "snappy", "gzip", "producer"],
    },
  ),
  define(
    "int",
    "compression.gzip.level",
    -1,
    "Default gzip compression level when the broker compresses: 1 to 9, or -1.",
    {
      ...dynamic,
      check: (value) => (value === "-1" || /^[1-9]$/.test(value) ? undefined : `${value} is not 1 to 9 nor -1`),
    },
  ),
  define(
    "int",
    "compression.lz4.level",
    9,
    "Default lz4 compression level when the broker compresses; 9 selects the fast compressor.",
    {
      ...dynamic,
      min: 1,
      max: 17,
    },
  ),
  define("int", "compression.zstd.level", 3, "Default zstd compression level when the broker compresses.", {
    ...dynamic,
    min: -131_072,
    max: 22,
  }),
  define("int", "message.max.bytes", 1_048_588, "Default maximum size of a record batch, after compression.", {
    ...dynamic,
    ...high,
    min: 0,
  }),
  define(
    "int",
    "max.decompressed.message.bytes",
    2_147_483_639,
    "Default maximum decompressed size of a record in a compressed batch.",
    { ...dynamic, min: 1, max: 2_147_483_639 },
  ),
  define(
    "int",
    "moldau.max.decompressed.batch.bytes",
    268_435_456,
    "Maximum decompressed size of a batch that a broker has to decompress: to " +
      "recompress it, validate keys, compact it or search it by timestamp.",
    { min: 1_048_576, max: 1_073_741_824 },
  ),
  define("int", "min.insync.replicas", 1, "Default minimum number of in-sync replicas for a write with acks=all.", {
    ...dynamic,
    ...high,
    min: 1,
  }),
  define(
    "boolean",
    "unclean.leader.election.enable",
    false,
    "Whether, by default, a replica outside the ISR may be elected leader when no in-sync replica is available.",
    { ...dynamic, ...high },
  ),
  define("string", "log.message.timestamp.type", "CreateTime", "Default of message.timestamp.type.", {
    ...dynamic,
    allowed: ["CreateTime", "LogAppendTime"],
  }),
  define(
    "long",
    "log.message.timestamp.before.max.ms",
    LONG_MAX,
    "Default limit on how far a record's timestamp may be behind the broker's clock.",
    { ...dynamic, min: 0 },
  ),
  define(
    "long",
    "log.message.timestamp.after.max.ms",
    3_600_000,
    "Default limit on how far a record's timestamp may be ahead of the broker's clock.",
    { ...dynamic, min: 0 },
  ),

  define("int", "log.segment.bytes", 1_073_741_824, "Default size at which a segment is rolled.", {
    ...dynamic,
    ...high,
    min: 14,
  }),
  define(
    "long",
    "log.roll.ms",
    null,
    "Default age at which a segment is rolled; takes precedence over log.roll.hours.",
    {
      ...dynamic,
      ...high,
      min: 1,
      synonyms: [{ key: "log.roll.hours", scale: 3_600_000 }],
    },
  ),
  define("int", "log.roll.hours", 168, "Default age at which a segment is rolled.", { ...high, min: 1 }),
  define(
    "long",
    "log.roll.jitter.ms",
    null,
    "Default maximum jitter subtracted from the segment roll time; takes precedence over log.roll.jitter.hours.",
    { ...dynamic, ...high, min: 0, synonyms: [{ key: "log.roll.jitter.hours", scale: 3_600_000 }] },
  ),
  define("int", "log.roll.jitter.hours", 0, "Default maximum jitter subtracted from the segment roll time.", {
    ...high,
    min: 0,
  }),
  define(
    "long",
    "log.retention.ms",
    null,
    "Default retention time; takes precedence over log.retention.minutes and log.retention.hours; -1 for no limit.",
    {
      ...dynamic,
      ...high,
      min: -1,
      synonyms: [
        { key: "log.retention.minutes", scale: 60_000 },
        { key: "log.retention.hours", scale: 3_600_000 },
      ],
    },
  ),
  define("int", "log.retention.minutes", null, "Default retention time; takes precedence over log.retention.hours.", {
    ...high,
    min: -1,
    synonyms: [{ key: "log.retention.hours", scale: 60 }],
  }),
  define("int", "log.retention.hours", 168, "Default retention time, after which segments are deleted.", {
    ...high,
    min: -1,
  }),
  define(
    "long",
    "log.retention.bytes",
    -1,
    "Default size of a partition above which its oldest segments are deleted; -1 for no limit.",
    { ...dynamic, ...high, min: -1 },
  ),
  define(
    "long",
    "log.retention.check.interval.ms",
    300_000,
    "How often to check for segments that retention should delete.",
    {
      min: 1,
    },
  ),
  define("int", "log.index.size.max.bytes", 10_485_760, "Default maximum size of a segment's index files.", {
    ...dynamic,
    min: 4,
  }),
  define("int", "log.index.interval.bytes", 4096, "Default number of bytes between two entries of the offset index.", {
    ...dynamic,
    min: 0,
  }),
  define("boolean", "log.preallocate", false, "Whether, by default, the file of a new segment is preallocated.", {
    ...dynamic,
    inert: "files grow as they are written",
  }),
  define(
    "long",
    "log.segment.delete.delay.ms",
    60_000,
    "Default delay before the files of a deleted segment are removed.",
    { ...dynamic, ...high, min: 0 },
  ),
  define(
    "long",
    "log.flush.interval.messages",
    LONG_MAX,
    "Default number of records after which a log is flushed to disk.",
    { ...dynamic, ...high, min: 1 },
  ),
  define("long", "log.flush.interval.ms", null, "Default time after which written records are flushed to disk.", {
    ...dynamic,
    ...high,
    min: 0,
    synonyms: [{ key: "log.flush.scheduler.interval.ms", scale: 1 }],
  }),
  define(
    "long",
    "log.flush.scheduler.interval.ms",
    LONG_MAX,
    "How often to check for logs that must be flushed to disk.",
    high,
  ),
  define(
    "int",
    "log.flush.offset.checkpoint.interval.ms",
    60_000,
    "How often recovery points are checkpointed to disk.",
    {
      ...high,
      min: 0,
      inert: "replica.high.watermark.checkpoint.interval.ms applies to all checkpoints",
    },
  ),
  define(
    "int",
    "log.flush.start.offset.checkpoint.interval.ms",
    60_000,
    "How often log start offsets are checkpointed to disk.",
    {
      ...high,
      min: 0,
      inert: "replica.high.watermark.checkpoint.interval.ms applies to all checkpoints",
    },
  ),
  define(
    "int",
    "num.recovery.threads.per.data.dir",
    2,
    "Number of large segments per directory that are checked concurrently after an unclean shutdown.",
    { ...dynamic, ...high, min: 1 },
  ),
  define(
    "int",
    "num.replica.alter.log.dirs.threads",
    null,
    "Number of threads that move replicas between log directories.",
    {
      ...high,
      inert: oneThread,
    },
  ),
  define("int", "background.threads", 10, "Number of threads for background tasks.", {
    ...dynamic,
    ...high,
    min: 1,
    inert: oneThread,
  }),

  define("boolean", "log.cleaner.enable", true, "Whether the log cleaner runs, which compacted topics require."),
  define("int", "log.cleaner.threads", 1, "Number of logs that are compacted concurrently.", { ...dynamic, min: 0 }),
  define(
    "double",
    "log.cleaner.io.max.bytes.per.second",
    "1.7976931348623157E308",
    "Maximum number of bytes per second that the log cleaner reads and writes.",
    dynamic,
  ),
  define(
    "long",
    "log.cleaner.dedupe.buffer.size",
    134_217_728,
    "Memory for the log cleaner's deduplication buffer.",
    dynamic,
  ),
  define("int", "log.cleaner.io.buffer.size", 524_288, "Memory for the log cleaner's I/O buffers.", {
    ...dynamic,
    min: 0,
  }),
  define(
    "double",
    "log.cleaner.io.buffer.load.factor",
    0.9,
    "Maximum load factor of the log cleaner's deduplication buffer.",
    dynamic,
  ),
  define(
    "long",
    "log.cleaner.backoff.ms",
    15_000,
    "How long the log cleaner sleeps when there is nothing to compact.",
    {
      ...dynamic,
      min: 0,
    },
  ),
  define(
    "double",
    "log.cleaner.min.cleanable.ratio",
    0.5,
    "Default minimum dirty ratio at which a log is eligible for compaction.",
    { ...dynamic, min: 0, max: 1 },
  ),
  define(
    "long",
    "log.cleaner.delete.retention.ms",
    86_400_000,
    "Default retention time for tombstones in compacted topics.",
    {
      ...dynamic,
      min: 0,
    },
  ),
  define("long", "log.cleaner.min.compaction.lag.ms", 0, "Default minimum time that a record remains uncompacted.", {
    ...dynamic,
    min: 0,
  }),
  define(
    "long",
    "log.cleaner.max.compaction.lag.ms",
    LONG_MAX,
    "Default maximum time that a record remains ineligible for compaction.",
    { ...dynamic, min: 1 },
  ),
  define(
    "int",
    "producer.id.expiration.ms",
    86_400_000,
    "Time after which a partition expires an inactive producer id.",
    {
      ...dynamic,
      min: 1,
      importance: "low",
    },
  ),
  define(
    "int",
    "producer.id.expiration.check.interval.ms",
    600_000,
    "How often partitions check for expired producer ids.",
    { min: 1, importance: "low" },
  ),
];
