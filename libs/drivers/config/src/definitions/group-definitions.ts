import { define, type ConfigDefinition } from "./definition";

/** Keys of one group, with the broker keys that set their defaults. Source: GroupConfig (KIP-848, KIP-932). */
export const groupRows: readonly ConfigDefinition[] = [
  define(
    "int",
    "consumer.heartbeat.interval.ms",
    5000,
    "How often the members of this consumer group send heartbeats to the coordinator.",
    {
      min: 1,
      synonyms: [{ key: "group.consumer.heartbeat.interval.ms", scale: 1 }],
    },
  ),
  define("int", "consumer.session.timeout.ms", 45_000, "Session timeout for members of this consumer group.", {
    min: 1,
    synonyms: [{ key: "group.consumer.session.timeout.ms", scale: 1 }],
  }),
  define(
    "string",
    "share.auto.offset.reset",
    "latest",
    "Where a share group starts reading a partition for which it has no offset.",
    {
      check: (value) =>
        /^(earliest|latest|by_duration:P.+)$/.test(value)
          ? undefined
          : `"${value}" is not earliest, latest or by_duration:PnDTnHnMn.nS`,
      inert: "share groups are not supported",
    },
  ),
  define(
    "int",
    "share.heartbeat.interval.ms",
    5000,
    "How often the members of this share group send heartbeats to the coordinator.",
    {
      min: 1,
      synonyms: [{ key: "group.share.heartbeat.interval.ms", scale: 1 }],
      inert: "share groups are not supported",
    },
  ),
  define(
    "int",
    "share.record.lock.duration.ms",
    30_000,
    "How long a member of this share group holds the lock on a record.",
    {
      min: 1000,
      synonyms: [{ key: "group.share.record.lock.duration.ms", scale: 1 }],
      inert: "share groups are not supported",
    },
  ),
  define("int", "share.session.timeout.ms", 45_000, "Session timeout for members of this share group.", {
    min: 1,
    synonyms: [{ key: "group.share.session.timeout.ms", scale: 1 }],
    inert: "share groups are not supported",
  }),
];
