import type { KeyDeclarations } from "./definition";

/** Keys of one group, with the broker keys that set their defaults. Source: GroupConfig (KIP-848). */
export const groupRows = {
  "consumer.heartbeat.interval.ms": {
    type: "int",
    default: 5000,
    documentation: "How often the members of this consumer group send heartbeats to the coordinator.",
    min: 1,
    synonyms: [{ key: "group.consumer.heartbeat.interval.ms", scale: 1 }],
  },
  "consumer.session.timeout.ms": {
    type: "int",
    default: 45_000,
    documentation: "Session timeout for members of this consumer group.",
    min: 1,
    synonyms: [{ key: "group.consumer.session.timeout.ms", scale: 1 }],
  },
} as const satisfies KeyDeclarations;
