import { define, type ConfigDefinition } from "./definition";

/** Keys of one group, with the broker keys that set their defaults. Source: GroupConfig (KIP-848). */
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
];
