import { INT_MAX, type KeyDeclarations } from "./definition";

const high = { importance: "high" } as const;
const low = { importance: "low" } as const;

/** Keys about groups, offsets and transactions. Source: GroupCoordinatorConfig, TransactionLogConfig. */
export const brokerGroupRows = {
  "group.min.session.timeout.ms": {
    type: "int",
    default: 6000,
    documentation: "Minimum session timeout that a group member may request.",
  },
  "group.max.session.timeout.ms": {
    type: "int",
    default: 1_800_000,
    documentation: "Maximum session timeout that a group member may request.",
  },
  "group.initial.rebalance.delay.ms": {
    type: "int",
    default: 3000,
    documentation: "How long an empty group waits for more members before its first rebalance.",
  },
  "group.max.size": { type: "int", default: INT_MAX, documentation: "Maximum number of members in a group.", min: 1 },
  "group.coordinator.rebalance.protocols": {
    type: "list",
    default: ["classic", "consumer", "streams"],
    documentation: "The enabled rebalance protocols.",
    values: ["consumer", "classic", "share", "streams"],
  },
  "group.coordinator.threads": {
    type: "int",
    default: 4,
    documentation: "Number of threads in Kafka's group coordinator.",
    ...high,
    min: 1,
    inert: "one event loop does this work",
  },
  "group.coordinator.append.linger.ms": {
    type: "int",
    default: -1,
    documentation: "How long a coordinator accumulates records before writing them.",
    min: -1,
    inert: "records are written immediately, and records that arrive during a write are batched into the next write",
  },
  "group.consumer.session.timeout.ms": {
    type: "int",
    default: 45_000,
    documentation: "Session timeout for members of a consumer group (KIP-848).",
    min: 1,
  },
  "group.consumer.min.session.timeout.ms": {
    type: "int",
    default: 45_000,
    documentation: "Minimum session timeout that a group may set.",
    min: 1,
  },
  "group.consumer.max.session.timeout.ms": {
    type: "int",
    default: 60_000,
    documentation: "Maximum session timeout that a group may set.",
    min: 1,
  },
  "group.consumer.heartbeat.interval.ms": {
    type: "int",
    default: 5000,
    documentation: "How often members of a consumer group (KIP-848) send heartbeats.",
    min: 1,
  },
  "group.consumer.min.heartbeat.interval.ms": {
    type: "int",
    default: 5000,
    documentation: "Minimum heartbeat interval that a group may set.",
    min: 1,
  },
  "group.consumer.max.heartbeat.interval.ms": {
    type: "int",
    default: 15_000,
    documentation: "Maximum heartbeat interval that a group may set.",
    min: 1,
  },
  "group.consumer.max.size": {
    type: "int",
    default: INT_MAX,
    documentation: "Maximum number of members in a consumer group (KIP-848).",
    min: 1,
  },
  "group.consumer.assignors": {
    type: "list",
    default: ["uniform", "range"],
    documentation: "Server-side assignors for consumer groups; the first is the default.",
  },
  "group.consumer.migration.policy": {
    type: "string",
    default: "bidirectional",
    documentation: "Whether groups may migrate between the classic and the consumer protocol.",
    check: (value) =>
      /^(disabled|downgrade|upgrade|bidirectional)$/i.test(value)
        ? undefined
        : `"${value}" is not disabled, downgrade, upgrade or bidirectional`,
  },
  "offsets.topic.num.partitions": {
    type: "int",
    default: 50,
    documentation: "Number of partitions of __consumer_offsets; do not change it after the topic is created.",
    ...high,
    min: 1,
  },
  "offsets.topic.replication.factor": {
    type: "short",
    default: 3,
    documentation: "Replicas of __consumer_offsets. If it is not set, they grow with the cluster, up to three.",
    ...high,
    min: 1,
  },
  "offsets.topic.segment.bytes": {
    type: "int",
    default: 104_857_600,
    documentation: "Segment size of __consumer_offsets.",
    ...high,
    min: 1,
  },
  "offsets.topic.compression.codec": {
    type: "int",
    default: 0,
    documentation: "Codec of __consumer_offsets: 0 none, 1 gzip, 2 snappy, 3 lz4, 4 zstd.",
    ...high,
    min: 0,
    max: 4,
  },
  "offsets.load.buffer.size": {
    type: "int",
    default: 5_242_880,
    documentation: "Number of bytes that a coordinator reads at a time when it loads a shard.",
    ...high,
    min: 1,
  },
  "offsets.commit.timeout.ms": {
    type: "int",
    default: 5000,
    documentation: "How long an offset commit may take to be replicated.",
    ...high,
    min: 1,
  },
  "offsets.retention.minutes": {
    type: "int",
    default: 10_080,
    documentation:
      "How long the committed offsets of an empty group are retained. Unless this key is set, they are also kept while their topic has the records at which the group would continue, and the coordinator has memory for them.",
    ...high,
    min: 1,
  },
  "offsets.retention.check.interval.ms": {
    type: "long",
    default: 600_000,
    documentation: "How often to check for expired offsets.",
    ...high,
    min: 1,
  },
  "offset.metadata.max.bytes": {
    type: "int",
    default: 4096,
    documentation: "Maximum size of the metadata in an offset commit.",
    ...high,
    min: 0,
  },

  "transaction.max.timeout.ms": {
    type: "int",
    default: 900_000,
    documentation: "Maximum transaction timeout that a producer may request.",
    ...high,
    min: 1,
  },
  "transactional.id.expiration.ms": {
    type: "int",
    default: 604_800_000,
    documentation: "Time after which an unused transactional id expires.",
    ...high,
    min: 1,
  },
  "transaction.state.log.num.partitions": {
    type: "int",
    default: 50,
    documentation: "Number of partitions of __transaction_state; do not change it after the topic is created.",
    ...high,
    min: 1,
  },
  "transaction.state.log.replication.factor": {
    type: "short",
    default: 3,
    documentation: "Replicas of __transaction_state. If it is not set, they grow with the cluster, up to three.",
    ...high,
    min: 1,
  },
  "transaction.state.log.min.isr": {
    type: "int",
    default: 2,
    documentation:
      "min.insync.replicas of __transaction_state. If neither this key nor the replication factor is set, the cluster's default applies.",
    ...high,
    min: 1,
  },
  "transaction.state.log.segment.bytes": {
    type: "int",
    default: 104_857_600,
    documentation: "Segment size of __transaction_state.",
    ...high,
    min: 1,
  },
  "transaction.state.log.load.buffer.size": {
    type: "int",
    default: 5_242_880,
    documentation: "Number of bytes that a coordinator reads at a time when it loads a shard.",
    ...high,
    min: 1,
  },
  "transaction.partition.verification.enable": {
    type: "boolean",
    default: true,
    documentation:
      "Whether a partition leader verifies with the coordinator that the partition is part of the transaction.",
    ...low,
    mode: "cluster-wide",
  },
  "transaction.abort.timed.out.transaction.cleanup.interval.ms": {
    type: "int",
    default: 10_000,
    documentation: "How often to check for transactions that have timed out.",
    ...low,
    min: 1,
    inert: "a transaction is aborted as soon as its timeout expires",
  },
  "transaction.remove.expired.transaction.cleanup.interval.ms": {
    type: "int",
    default: 3_600_000,
    documentation: "How often to check for expired transactional ids.",
    ...low,
    min: 1,
  },
  "add.partitions.to.txn.retry.backoff.ms": {
    type: "int",
    default: 20,
    documentation: "Backoff before the leader retries adding a partition to a transaction.",
    ...high,
    min: 1,
  },
  "add.partitions.to.txn.retry.backoff.max.ms": {
    type: "int",
    default: 100,
    documentation:
      "How long the leader holds a transaction's first batch while the coordinator completes the previous transaction.",
    ...high,
    min: 0,
  },
} as const satisfies KeyDeclarations;
