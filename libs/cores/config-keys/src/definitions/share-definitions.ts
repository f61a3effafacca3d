// The keys of share groups. Source: GroupConfig, ShareGroupConfig, ShareCoordinatorConfig (KIP-932, KIP-1191, KIP-1240).
import type { KeyDeclarations } from "./definition";
import type { TopicKeyDeclarations } from "./topic-key";
import { readOffsetReset } from "./offset-reset";

const dynamic = { mode: "cluster-wide" } as const;
const high = { importance: "high", min: 1 } as const;
const atOnce = "an assignment is computed as soon as members or topics change";

/** A broker key that bounds a group's key. */
function bound(word: string, key: string, range: { default: number; min: number; max?: number; inert?: string }) {
  return { type: "int", documentation: `${word} value of share.${key} that a group may set.`, ...range } as const;
}

function defaultFrom(key: string) {
  return { synonyms: [{ key, scale: 1 }] };
}

export const shareBrokerRows = {
  "moldau.deduplication.bytes.max": {
    type: "long",
    default: 268_435_456,
    documentation:
      "Memory for the recent job ids of the partitions that a broker leads, of which one partition may take half. An id takes 45 to 72 bytes. Jobs with further ids are rejected.",
    min: 8192,
  },
  "group.share.assignors": {
    type: "list",
    default: ["simple"],
    documentation: "The assignor of share groups.",
    inert: "share groups always use the assignor simple",
  },
  "group.share.assignment.interval.ms": {
    type: "int",
    default: 1000,
    documentation: "Interval between assignment updates of a share group.",
    ...dynamic,
    min: 0,
    inert: atOnce,
  },
  "group.share.min.assignment.interval.ms": bound("Minimum", "assignment.interval.ms", {
    default: 0,
    min: 0,
    inert: atOnce,
  }),
  "group.share.max.assignment.interval.ms": bound("Maximum", "assignment.interval.ms", {
    default: 15_000,
    min: 0,
    inert: atOnce,
  }),
  "group.share.delivery.count.limit": {
    type: "int",
    default: 5,
    documentation: "Maximum number of delivery attempts for a record.",
    min: 2,
    max: 10,
  },
  "group.share.min.delivery.count.limit": bound("Minimum", "delivery.count.limit", { default: 2, min: 2, max: 5 }),
  "group.share.max.delivery.count.limit": bound("Maximum", "delivery.count.limit", { default: 10, min: 5, max: 25 }),
  "group.share.heartbeat.interval.ms": {
    type: "int",
    default: 5000,
    documentation: "How often members of a share group send heartbeats.",
    min: 1,
  },
  "group.share.min.heartbeat.interval.ms": bound("Minimum", "heartbeat.interval.ms", { default: 5000, min: 1 }),
  "group.share.max.heartbeat.interval.ms": bound("Maximum", "heartbeat.interval.ms", { default: 15_000, min: 1 }),
  "group.share.partition.max.record.locks": {
    type: "int",
    default: 2000,
    documentation: "Maximum number of unfinished records in flight for each share-partition.",
    min: 100,
    max: 10_000,
  },
  "group.share.min.partition.max.record.locks": bound("Minimum", "partition.max.record.locks", {
    default: 100,
    min: 100,
    max: 2000,
  }),
  "group.share.max.partition.max.record.locks": bound("Maximum", "partition.max.record.locks", {
    default: 4000,
    min: 2000,
    max: 10_000,
  }),
  "group.share.record.lock.duration.ms": {
    type: "int",
    default: 30_000,
    documentation: "How long a member holds the lock on a record.",
    min: 1000,
    max: 3_600_000,
  },
  "group.share.min.record.lock.duration.ms": bound("Minimum", "record.lock.duration.ms", {
    default: 15_000,
    min: 1000,
    max: 30_000,
  }),
  "group.share.max.record.lock.duration.ms": bound("Maximum", "record.lock.duration.ms", {
    default: 60_000,
    min: 30_000,
    max: 3_600_000,
  }),
  "group.share.session.timeout.ms": {
    type: "int",
    default: 45_000,
    documentation: "Session timeout for members of a share group.",
    min: 1,
  },
  "group.share.min.session.timeout.ms": bound("Minimum", "session.timeout.ms", { default: 45_000, min: 1 }),
  "group.share.max.session.timeout.ms": bound("Maximum", "session.timeout.ms", { default: 60_000, min: 1 }),
  "group.share.max.share.sessions": {
    type: "int",
    default: 2000,
    documentation: "Maximum number of share sessions.",
    min: 1,
  },
  "group.share.max.size": {
    type: "int",
    default: 200,
    documentation: "Maximum number of members in a share group.",
    min: 1,
    max: 1000,
  },

  "errors.deadletterqueue.auto.create.topics.enable": {
    type: "boolean",
    default: false,
    documentation: "Whether a share group's dead-letter topic is created if it does not exist.",
    ...dynamic,
  },
  "errors.deadletterqueue.topic.name.prefix": {
    type: "string",
    default: "dlq.",
    documentation: "Prefix that the names of dead-letter topics must have.",
    ...dynamic,
  },

  "share.coordinator.state.topic.num.partitions": {
    type: "int",
    default: 50,
    documentation:
      "Number of partitions of __share_group_state. If it is not set, offsets.topic.num.partitions applies.",
    ...high,
  },
  "share.coordinator.state.topic.replication.factor": {
    type: "short",
    default: 3,
    documentation: "Replicas of __share_group_state. If it is not set, offsets.topic.replication.factor applies.",
    ...high,
  },
  "share.coordinator.state.topic.min.isr": {
    type: "short",
    default: 2,
    documentation:
      "min.insync.replicas of __share_group_state. If neither this key nor a replication factor is set, the cluster's default applies.",
    ...high,
  },
  "share.coordinator.state.topic.segment.bytes": {
    type: "int",
    default: 104_857_600,
    documentation: "Segment size of __share_group_state.",
    ...high,
  },
  "share.coordinator.state.topic.compression.codec": {
    type: "int",
    default: 0,
    documentation: "Compression of __share_group_state: 0 none, 1 gzip, 2 snappy, 3 lz4, 4 zstd.",
    importance: "high",
    check: (value) => (/^\+?0*[0-4]$/.test(value) ? undefined : `${value} is not from 0 to 4`),
  },
  "share.coordinator.state.topic.prune.interval.ms": {
    type: "int",
    default: 300_000,
    documentation:
      "How often a coordinator deletes the records of __share_group_state that newer snapshots have replaced.",
    importance: "low",
    min: 1,
  },
  "share.coordinator.snapshot.update.records.per.snapshot": {
    type: "int",
    default: 500,
    documentation: "Number of updates of a share-partition's state between two snapshots.",
    min: 0,
    max: 500,
  },
  "share.coordinator.load.buffer.size": {
    type: "int",
    default: 5_242_880,
    documentation: "Bytes of __share_group_state that are read at once when a shard is loaded; at most 1 MiB is used.",
    ...high,
  },
  "share.coordinator.write.timeout.ms": {
    type: "int",
    default: 5000,
    documentation: "Timeout for replicating a write of share state.",
    ...high,
  },
} as const satisfies KeyDeclarations;

export const shareTopicRows = {
  "errors.deadletterqueue.group.enable": {
    type: "boolean",
    default: false,
    documentation: "Whether share groups may use this topic for dead letters.",
    mirror: "own",
  },
  "moldau.deduplication.ms": {
    type: "long",
    default: 0,
    documentation:
      "For how long after its timestamp a record with the header moldau.job.id keeps further records with that id out of its partition. 0 disables deduplication.",
    min: 0,
    max: 31_536_000_000,
    onlyWhenSet: true,
    mirror: "own",
  },
} as const satisfies TopicKeyDeclarations;

export const shareGroupRows = {
  "share.assignment.interval.ms": {
    type: "int",
    default: 1000,
    documentation: "Interval between assignment updates of this share group.",
    min: 0,
    ...defaultFrom("group.share.assignment.interval.ms"),
    inert: atOnce,
  },
  "share.auto.offset.reset": {
    type: "string",
    default: "latest",
    documentation: "Where a share group starts reading a partition for which it has no offset.",
    check: (value) =>
      readOffsetReset(value) ? undefined : `"${value}" is not earliest, latest or by_duration:PnDTnHnMn.nS`,
  },
  "share.delivery.count.limit": {
    type: "int",
    default: 5,
    documentation: "Maximum number of delivery attempts for a record in this share group.",
    min: 2,
    ...defaultFrom("group.share.delivery.count.limit"),
  },
  "share.heartbeat.interval.ms": {
    type: "int",
    default: 5000,
    documentation: "How often the members of this share group send heartbeats to the coordinator.",
    min: 1,
    ...defaultFrom("group.share.heartbeat.interval.ms"),
  },
  "share.isolation.level": {
    type: "string",
    default: "read_uncommitted",
    documentation: "Isolation level of this share group.",
    values: ["read_committed", "read_uncommitted"],
  },
  "share.partition.max.record.locks": {
    type: "int",
    default: 2000,
    documentation:
      "Maximum number of records that are acquired or wait for their dead letter, for each partition of this share group. Values above 10,000 count as 10,000.",
    min: 100,
    ...defaultFrom("group.share.partition.max.record.locks"),
  },
  "share.record.lock.duration.ms": {
    type: "int",
    default: 30_000,
    documentation: "How long a member of this share group holds the lock on a record.",
    min: 1000,
    ...defaultFrom("group.share.record.lock.duration.ms"),
  },
  "share.renew.acknowledge.enable": {
    type: "boolean",
    default: true,
    documentation: "Whether a member may renew its lock on a record.",
  },
  "share.session.timeout.ms": {
    type: "int",
    default: 45_000,
    documentation: "Session timeout for members of this share group.",
    min: 1,
    ...defaultFrom("group.share.session.timeout.ms"),
  },
  "errors.deadletterqueue.topic.name": {
    type: "string",
    default: "",
    documentation: "Dead-letter topic for records that this share group rejects or cannot deliver.",
  },
  "errors.deadletterqueue.copy.record.enable": {
    type: "boolean",
    default: false,
    documentation:
      "Whether a dead letter includes the key and value of the original record. It always includes the headers.",
  },

  "moldau.share.retry.backoff.ms": {
    type: "int",
    default: 0,
    documentation:
      "Pause before the second delivery of a record that was released or whose lock expired; 0 means no pause.",
    min: 0,
  },
  "moldau.share.retry.backoff.factor": {
    type: "double",
    default: "2.0",
    documentation: "Factor by which the pause grows with each attempt.",
    min: 1,
    max: 100,
  },
  "moldau.share.retry.backoff.max.ms": {
    type: "int",
    default: 300_000,
    documentation: "Maximum pause between two deliveries of a record.",
    min: 1,
  },
  "moldau.share.delivery.delay.ms": {
    type: "int",
    default: 0,
    documentation: "How long after its timestamp a record is first delivered to this share group; 0 means no delay.",
    min: 0,
  },
  "moldau.share.order.by.key": {
    type: "boolean",
    default: false,
    documentation:
      "Whether at most one unfinished record of each key is delivered at a time, in the order of the partition.",
  },
  "moldau.share.single.attempt": {
    type: "boolean",
    default: false,
    documentation:
      "Whether each record has only one attempt. It replaces share.delivery.count.limit, whose minimum is 2.",
  },
  "moldau.share.paused": {
    type: "boolean",
    default: false,
    documentation: "Whether the delivery of records to this share group is paused.",
  },
} as const satisfies KeyDeclarations;
