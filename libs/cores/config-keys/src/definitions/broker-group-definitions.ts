import { define, INT_MAX, type ConfigDefinition } from "./definition";

const high = { importance: "high" } as const;
const low = { importance: "low" } as const;

/** Keys about groups, offsets and transactions. Source: GroupCoordinatorConfig, TransactionLogConfig. */
export const brokerGroupRows: readonly ConfigDefinition[] = [
  define("int", "group.min.session.timeout.ms", 6000, "Minimum session timeout that a group member may request."),
  define("int", "group.max.session.timeout.ms", 1_800_000, "Maximum session timeout that a group member may request."),
  define(
    "int",
    "group.initial.rebalance.delay.ms",
    3000,
    "How long an empty group waits for more members before its first rebalance.",
  ),
  define("int", "group.max.size", INT_MAX, "Maximum number of members in a group.", { min: 1 }),
  define(
    "list",
    "group.coordinator.rebalance.protocols",
    "classic,consumer,streams",
    "The enabled rebalance protocols.",
    {
      allowed: ["consumer", "classic", "share", "streams"],
    },
  ),
  define("int", "group.coordinator.threads", 4, "Number of threads in Kafka's group coordinator.", {
    ...high,
    min: 1,
    inert: "one event loop does this work",
  }),
  define(
    "int",
    "group.coordinator.append.linger.ms",
    -1,
    "How long a coordinator accumulates records before writing them.",
    {
      min: -1,
      inert: "records are written immediately, and records that arrive during a write are batched into the next write",
    },
  ),
  define(
    "int",
    "group.consumer.session.timeout.ms",
    45_000,
    "Session timeout for members of a consumer group (KIP-848).",
    { min: 1 },
  ),
  define("int", "group.consumer.min.session.timeout.ms", 45_000, "Minimum session timeout that a group may set.", {
    min: 1,
  }),
  define("int", "group.consumer.max.session.timeout.ms", 60_000, "Maximum session timeout that a group may set.", {
    min: 1,
  }),
  define(
    "int",
    "group.consumer.heartbeat.interval.ms",
    5000,
    "How often members of a consumer group (KIP-848) send heartbeats.",
    { min: 1 },
  ),
  define("int", "group.consumer.min.heartbeat.interval.ms", 5000, "Minimum heartbeat interval that a group may set.", {
    min: 1,
  }),
  define(
    "int",
    "group.consumer.max.heartbeat.interval.ms",
    15_000,
    "Maximum heartbeat interval that a group may set.",
    { min: 1 },
  ),
  define("int", "group.consumer.max.size", INT_MAX, "Maximum number of members in a consumer group (KIP-848).", {
    min: 1,
  }),
  define(
    "list",
    "group.consumer.assignors",
    "uniform,range",
    "Server-side assignors for consumer groups; the first is the default.",
  ),
  define(
    "string",
    "group.consumer.migration.policy",
    "bidirectional",
    "Whether groups may migrate between the classic and the consumer protocol.",
    {
      check: (value) =>
        /^(disabled|downgrade|upgrade|bidirectional)$/i.test(value)
          ? undefined
          : `"${value}" is not disabled, downgrade, upgrade or bidirectional`,
    },
  ),
  define(
    "int",
    "offsets.topic.num.partitions",
    50,
    "Number of partitions of __consumer_offsets; do not change it after the topic is created.",
    { ...high, min: 1 },
  ),
  define("short", "offsets.topic.replication.factor", 3, "Replicas of __consumer_offsets.", { ...high, min: 1 }),
  define("int", "offsets.topic.segment.bytes", 104_857_600, "Segment size of __consumer_offsets.", { ...high, min: 1 }),
  define(
    "int",
    "offsets.topic.compression.codec",
    0,
    "Codec of __consumer_offsets: 0 none, 1 gzip, 2 snappy, 3 lz4, 4 zstd.",
    { ...high, min: 0, max: 4 },
  ),
  define(
    "int",
    "offsets.load.buffer.size",
    5_242_880,
    "Number of bytes that a coordinator reads at a time when it loads a shard.",
    {
      ...high,
      min: 1,
    },
  ),
  define("int", "offsets.commit.timeout.ms", 5000, "How long an offset commit may take to be replicated.", {
    ...high,
    min: 1,
  }),
  define("int", "offsets.retention.minutes", 10_080, "How long the committed offsets of an empty group are retained.", {
    ...high,
    min: 1,
  }),
  define("long", "offsets.retention.check.interval.ms", 600_000, "How often to check for expired offsets.", {
    ...high,
    min: 1,
  }),
  define("int", "offset.metadata.max.bytes", 4096, "Maximum size of the metadata in an offset commit.", {
    ...high,
    min: 0,
  }),

  define("int", "transaction.max.timeout.ms", 900_000, "Maximum transaction timeout that a producer may request.", {
    ...high,
    min: 1,
  }),
  define("int", "transactional.id.expiration.ms", 604_800_000, "Time after which an unused transactional id expires.", {
    ...high,
    min: 1,
  }),
  define(
    "int",
    "transaction.state.log.num.partitions",
    50,
    "Number of partitions of __transaction_state; do not change it after the topic is created.",
    { ...high, min: 1 },
  ),
  define("short", "transaction.state.log.replication.factor", 3, "Replicas of __transaction_state.", {
    ...high,
    min: 1,
  }),
  define("int", "transaction.state.log.min.isr", 2, "min.insync.replicas of __transaction_state.", { ...high, min: 1 }),
  define("int", "transaction.state.log.segment.bytes", 104_857_600, "Segment size of __transaction_state.", {
    ...high,
    min: 1,
  }),
  define(
    "int",
    "transaction.state.log.load.buffer.size",
    5_242_880,
    "Number of bytes that a coordinator reads at a time when it loads a shard.",
    { ...high, min: 1 },
  ),
  define(
    "boolean",
    "transaction.partition.verification.enable",
    true,
    "Whether a partition leader verifies with the coordinator that the partition is part of the transaction.",
    { ...low, mode: "cluster-wide" },
  ),
  define(
    "int",
    "transaction.abort.timed.out.transaction.cleanup.interval.ms",
    10_000,
    "How often to check for transactions that have timed out.",
    { ...low, min: 1, inert: "a transaction is aborted as soon as its timeout expires" },
  ),
  define(
    "int",
    "transaction.remove.expired.transaction.cleanup.interval.ms",
    3_600_000,
    "How often to check for expired transactional ids.",
    { ...low, min: 1 },
  ),
  define(
    "int",
    "add.partitions.to.txn.retry.backoff.ms",
    20,
    "Backoff before the leader retries adding a partition to a transaction.",
    {
      ...high,
      min: 1,
    },
  ),
  define(
    "int",
    "add.partitions.to.txn.retry.backoff.max.ms",
    100,
    "How long the leader holds a transaction's first batch while " +
      "the coordinator completes the previous transaction.",
    { ...high, min: 0 },
  ),
];
