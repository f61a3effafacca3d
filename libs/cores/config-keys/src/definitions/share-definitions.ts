// The keys of share groups. Source: GroupConfig, ShareGroupConfig, ShareCoordinatorConfig (KIP-932, KIP-1191, KIP-1240).
import { define, type ConfigDefinition } from "./definition";
import { readOffsetReset } from "./offset-reset";

const dynamic = { mode: "cluster-wide" } as const;
const high = { importance: "high", min: 1 } as const;
const atOnce = "an assignment is computed as soon as members or topics change";

/** The broker keys that bound a group's key, with their defaults and their own ranges. */
function bounds(
  key: string,
  lowest: { value: number; min: number; max?: number },
  highest: { value: number; min: number; max?: number },
  details: { inert?: string } = {},
): ConfigDefinition[] {
  const row = (name: string, word: string, { value, ...range }: typeof lowest) =>
    define("int", `group.share.${name}.${key}`, value, `${word} value of share.${key} that a group may set.`, {
      ...range,
      ...details,
    });
  return [row("min", "Minimum", lowest), row("max", "Maximum", highest)];
}

function defaultFrom(key: string): Pick<ConfigDefinition, "synonyms"> {
  return { synonyms: [{ key, scale: 1 }] };
}

export const shareBrokerRows: readonly ConfigDefinition[] = [
  define("list", "group.share.assignors", "simple", "The assignor of share groups.", {
    inert: "share groups always use the assignor simple",
  }),
  define("int", "group.share.assignment.interval.ms", 1000, "Interval between assignment updates of a share group.", {
    ...dynamic,
    min: 0,
    inert: atOnce,
  }),
  ...bounds("assignment.interval.ms", { value: 0, min: 0 }, { value: 15_000, min: 0 }, { inert: atOnce }),
  define("int", "group.share.delivery.count.limit", 5, "Maximum number of delivery attempts for a record.", {
    min: 2,
    max: 10,
  }),
  ...bounds("delivery.count.limit", { value: 2, min: 2, max: 5 }, { value: 10, min: 5, max: 25 }),
  define("int", "group.share.heartbeat.interval.ms", 5000, "How often members of a share group send heartbeats.", {
    min: 1,
  }),
  ...bounds("heartbeat.interval.ms", { value: 5000, min: 1 }, { value: 15_000, min: 1 }),
  define(
    "int",
    "group.share.partition.max.record.locks",
    2000,
    "Maximum number of unfinished records in flight for each share-partition.",
    { min: 100, max: 10_000 },
  ),
  ...bounds("partition.max.record.locks", { value: 100, min: 100, max: 2000 }, { value: 4000, min: 2000, max: 10_000 }),
  define("int", "group.share.record.lock.duration.ms", 30_000, "How long a member holds the lock on a record.", {
    min: 1000,
    max: 3_600_000,
  }),
  ...bounds(
    "record.lock.duration.ms",
    { value: 15_000, min: 1000, max: 30_000 },
    { value: 60_000, min: 30_000, max: 3_600_000 },
  ),
  define("int", "group.share.session.timeout.ms", 45_000, "Session timeout for members of a share group.", { min: 1 }),
  ...bounds("session.timeout.ms", { value: 45_000, min: 1 }, { value: 60_000, min: 1 }),
  define("int", "group.share.max.share.sessions", 2000, "Maximum number of share sessions.", { min: 1 }),
  define("int", "group.share.max.size", 200, "Maximum number of members in a share group.", { min: 1, max: 1000 }),

  define(
    "boolean",
    "errors.deadletterqueue.auto.create.topics.enable",
    false,
    "Whether a share group's dead-letter topic is created if it does not exist.",
    dynamic,
  ),
  define(
    "string",
    "errors.deadletterqueue.topic.name.prefix",
    "dlq.",
    "Prefix that the names of dead-letter topics must have.",
    dynamic,
  ),

  define(
    "int",
    "share.coordinator.state.topic.num.partitions",
    50,
    "Number of partitions of __share_group_state. If it is not set, offsets.topic.num.partitions applies.",
    high,
  ),
  define(
    "short",
    "share.coordinator.state.topic.replication.factor",
    3,
    "Replicas of __share_group_state. If it is not set, offsets.topic.replication.factor applies.",
    high,
  ),
  define(
    "short",
    "share.coordinator.state.topic.min.isr",
    2,
    "min.insync.replicas of __share_group_state. If it is not set, it is at most the topic's replication factor.",
    high,
  ),
  define(
    "int",
    "share.coordinator.state.topic.segment.bytes",
    104_857_600,
    "Segment size of __share_group_state.",
    high,
  ),
  define(
    "int",
    "share.coordinator.state.topic.compression.codec",
    0,
    "Compression of __share_group_state: 0 none, 1 gzip, 2 snappy, 3 lz4, 4 zstd.",
    { importance: "high", check: (value) => (/^\+?0*[0-4]$/.test(value) ? undefined : `${value} is not from 0 to 4`) },
  ),
  define(
    "int",
    "share.coordinator.state.topic.prune.interval.ms",
    300_000,
    "How often a coordinator deletes the records of __share_group_state that newer snapshots have replaced.",
    { importance: "low", min: 1 },
  ),
  define(
    "int",
    "share.coordinator.snapshot.update.records.per.snapshot",
    500,
    "Number of updates of a share-partition's state between two snapshots.",
    { min: 0, max: 500 },
  ),
  define(
    "int",
    "share.coordinator.load.buffer.size",
    5_242_880,
    "Bytes of __share_group_state that are read at once when a shard is loaded; at most 1 MiB is used.",
    high,
  ),
  define("int", "share.coordinator.write.timeout.ms", 5000, "Timeout for replicating a write of share state.", high),
];

export const shareTopicRows: readonly ConfigDefinition[] = [
  define(
    "boolean",
    "errors.deadletterqueue.group.enable",
    false,
    "Whether share groups may use this topic for dead letters.",
  ),
];

export const shareGroupRows: readonly ConfigDefinition[] = [
  define("int", "share.assignment.interval.ms", 1000, "Interval between assignment updates of this share group.", {
    min: 0,
    ...defaultFrom("group.share.assignment.interval.ms"),
    inert: atOnce,
  }),
  define(
    "string",
    "share.auto.offset.reset",
    "latest",
    "Where a share group starts reading a partition for which it has no offset.",
    {
      check: (value) =>
        readOffsetReset(value) ? undefined : `"${value}" is not earliest, latest or by_duration:PnDTnHnMn.nS`,
    },
  ),
  define(
    "int",
    "share.delivery.count.limit",
    5,
    "Maximum number of delivery attempts for a record in this share group.",
    { min: 2, ...defaultFrom("group.share.delivery.count.limit") },
  ),
  define(
    "int",
    "share.heartbeat.interval.ms",
    5000,
    "How often the members of this share group send heartbeats to the coordinator.",
    { min: 1, ...defaultFrom("group.share.heartbeat.interval.ms") },
  ),
  define("string", "share.isolation.level", "read_uncommitted", "Isolation level of this share group.", {
    allowed: ["read_committed", "read_uncommitted"],
  }),
  define(
    "int",
    "share.partition.max.record.locks",
    2000,
    "Maximum number of records that are acquired or wait for their dead letter, for each partition of this share group. Values above 10,000 count as 10,000.",
    { min: 100, ...defaultFrom("group.share.partition.max.record.locks") },
  ),
  define(
    "int",
    "share.record.lock.duration.ms",
    30_000,
    "How long a member of this share group holds the lock on a record.",
    { min: 1000, ...defaultFrom("group.share.record.lock.duration.ms") },
  ),
  define("boolean", "share.renew.acknowledge.enable", true, "Whether a member may renew its lock on a record."),
  define("int", "share.session.timeout.ms", 45_000, "Session timeout for members of this share group.", {
    min: 1,
    ...defaultFrom("group.share.session.timeout.ms"),
  }),
  define(
    "string",
    "errors.deadletterqueue.topic.name",
    "",
    "Dead-letter topic for records that this share group rejects or cannot deliver.",
  ),
  define(
    "boolean",
    "errors.deadletterqueue.copy.record.enable",
    false,
    "Whether a dead letter includes the key and value of the original record. It always includes the headers.",
  ),

  define(
    "int",
    "moldau.share.retry.backoff.ms",
    0,
    "Pause before the second delivery of a record that was released or whose lock expired; 0 means no pause.",
    { min: 0 },
  ),
  define("double", "moldau.share.retry.backoff.factor", "2.0", "Factor by which the pause grows with each attempt.", {
    min: 1,
    max: 100,
  }),
  define("int", "moldau.share.retry.backoff.max.ms", 300_000, "Maximum pause between two deliveries of a record.", {
    min: 1,
  }),
  define(
    "int",
    "moldau.share.delivery.delay.ms",
    0,
    "How long after its timestamp a record is first delivered to this share group; 0 means no delay.",
    { min: 0 },
  ),
  define(
    "boolean",
    "moldau.share.order.by.key",
    false,
    "Whether at most one unfinished record of each key is delivered at a time, in the order of the partition.",
  ),
  define(
    "boolean",
    "moldau.share.single.attempt",
    false,
    "Whether each record has only one attempt. It replaces share.delivery.count.limit, whose minimum is 2.",
  ),
  define("boolean", "moldau.share.paused", false, "Whether the delivery of records to this share group is paused."),
];
