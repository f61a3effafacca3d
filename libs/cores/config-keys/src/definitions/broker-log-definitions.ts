import type { KeyDeclarations } from "./definition";

const dynamic = { mode: "cluster-wide" } as const;
const high = { importance: "high" } as const;
const oneThread = "one thread does this work";

/**
 * Keys about topics and their logs. A key that sets the default of a topic's key is declared with that key.
 * Source: ServerLogConfigs, CleanerConfig, KafkaConfig.
 */
export const brokerLogRows = {
  "auto.create.topics.enable": {
    type: "boolean",
    default: true,
    documentation: "Whether a missing topic is created automatically when a client requests it.",
    ...high,
  },
  "moldau.auto.create.topics.describe": {
    type: "boolean",
    default: false,
    documentation:
      "Whether the Metadata response that creates a topic already describes it. If false, the client gets an error and asks again, as in Kafka; librdkafka does so after one second.",
    importance: "low",
  },
  "delete.topic.enable": { type: "boolean", default: true, documentation: "Whether topics can be deleted.", ...high },
  "num.partitions": { type: "int", default: 1, documentation: "Default number of partitions for new topics.", min: 1 },
  "default.replication.factor": {
    type: "int",
    default: 3,
    documentation:
      "Default replication factor for new topics. " +
      "If it is not set, a cluster with fewer than three brokers gives a topic one replica on each, and adds replicas as brokers join.",
    min: 1,
  },
  "log.dir": { type: "list", default: ["data"], documentation: "The log directory, if log.dirs is not set.", ...high },
  "log.dirs": {
    type: "list",
    documentation: "The log directories, separated by commas; partitions are distributed across them.",
    ...high,
    synonyms: [{ key: "log.dir", scale: 1 }],
  },
  "log.dir.failure.timeout.ms": {
    type: "long",
    default: 30_000,
    documentation: "How long a broker keeps running if it cannot report a failed log directory to the controller.",
    min: 1,
    importance: "low",
    inert: "a broker keeps running, and reports the directory as soon as it can",
  },
  "moldau.max.decompressed.batch.bytes": {
    type: "int",
    default: 268_435_456,
    documentation:
      "Maximum decompressed size of a batch. A larger batch is rejected; " +
      "if it is already stored, it stops compaction and searches by timestamp.",
    min: 1_048_576,
    max: 1_073_741_824,
  },

  "log.retention.check.interval.ms": {
    type: "long",
    default: 300_000,
    documentation: "How often to check for segments that retention should delete.",
    min: 1,
  },
  "log.flush.offset.checkpoint.interval.ms": {
    type: "int",
    default: 60_000,
    documentation: "How often recovery points are checkpointed to disk.",
    ...high,
    min: 0,
    inert: "replica.high.watermark.checkpoint.interval.ms applies to all checkpoints",
  },
  "log.flush.start.offset.checkpoint.interval.ms": {
    type: "int",
    default: 60_000,
    documentation: "How often log start offsets are checkpointed to disk.",
    ...high,
    min: 0,
    inert: "replica.high.watermark.checkpoint.interval.ms applies to all checkpoints",
  },
  "num.recovery.threads.per.data.dir": {
    type: "int",
    default: 2,
    documentation: "Number of large segments per directory that are checked concurrently after an unclean shutdown.",
    ...dynamic,
    ...high,
    min: 1,
  },
  "num.replica.alter.log.dirs.threads": {
    type: "int",
    documentation: "Number of threads that move replicas between log directories.",
    ...high,
    inert: oneThread,
  },
  "background.threads": {
    type: "int",
    default: 10,
    documentation: "Number of threads for background tasks.",
    ...dynamic,
    ...high,
    min: 1,
    inert: oneThread,
  },

  "log.cleaner.enable": {
    type: "boolean",
    default: true,
    documentation: "Whether the log cleaner runs, which compacted topics require.",
  },
  "log.cleaner.threads": {
    type: "int",
    default: 1,
    documentation: "Number of logs that are compacted concurrently.",
    ...dynamic,
    min: 0,
  },
  "log.cleaner.io.max.bytes.per.second": {
    type: "double",
    default: "1.7976931348623157E308",
    documentation: "Maximum number of bytes per second that the log cleaner reads and writes.",
    ...dynamic,
  },
  "log.cleaner.dedupe.buffer.size": {
    type: "long",
    default: 134_217_728,
    documentation: "Memory for the log cleaner's deduplication buffer.",
    ...dynamic,
  },
  "log.cleaner.io.buffer.size": {
    type: "int",
    default: 524_288,
    documentation: "Memory for the log cleaner's I/O buffers.",
    ...dynamic,
    min: 0,
  },
  "log.cleaner.io.buffer.load.factor": {
    type: "double",
    default: 0.9,
    documentation: "Maximum load factor of the log cleaner's deduplication buffer.",
    ...dynamic,
  },
  "log.cleaner.backoff.ms": {
    type: "long",
    default: 15_000,
    documentation: "How long the log cleaner sleeps when there is nothing to compact.",
    ...dynamic,
    min: 0,
  },
  "producer.id.expiration.ms": {
    type: "int",
    default: 86_400_000,
    documentation: "Time after which a partition expires an inactive producer id.",
    ...dynamic,
    min: 1,
    importance: "low",
  },
  "producer.id.expiration.check.interval.ms": {
    type: "int",
    default: 600_000,
    documentation: "How often partitions check for expired producer ids.",
    min: 1,
    importance: "low",
  },
} as const satisfies KeyDeclarations;
