// Kafka's keys for features that do not exist here. They are accepted, so that Kafka's configuration files work.
import type { KeyDeclarations } from "./definition";

/** The reason why Kafka's keys for assignment intervals have no effect. */
export const atOnce = "an assignment is computed as soon as members or topics change";
const dynamic = { mode: "cluster-wide" } as const;

export const absentBrokerRows = {
  "controller.quorum.fetch.max.bytes": {
    type: "int",
    default: 1_048_576,
    documentation: "Maximum size of one fetch from the metadata log.",
    importance: "low",
    min: 1,
    inert: "the leader sends the log, 256 KiB at a time",
  },
  "controller.quorum.fetch.snapshot.max.bytes": {
    type: "int",
    default: 1_048_576,
    documentation: "Maximum size of one fetch of a metadata snapshot.",
    importance: "low",
    min: 1,
    inert: "the leader sends the snapshot, 512 KiB at a time",
  },
  "cordoned.log.dirs": {
    type: "list",
    default: [],
    documentation: "Log directories that receive no new replicas (KIP-1066).",
    mode: "per-broker",
    inert: "every log directory receives new replicas",
  },
  "transaction.two.phase.commit.enable": {
    type: "boolean",
    default: false,
    documentation: "Whether transactions may use two-phase commit (KIP-939).",
    importance: "low",
    inert: "two-phase commit is not supported",
  },
  "group.coordinator.background.threads": {
    type: "int",
    default: 2,
    documentation: "Number of threads that compute assignments.",
    importance: "high",
    min: 1,
    inert: "one event loop does this work",
  },
  "group.coordinator.cached.buffer.max.bytes": {
    type: "int",
    default: 1_048_588,
    documentation: "Maximum size of a cached write buffer.",
    ...dynamic,
    min: 524_288,
    inert: "write buffers are not cached",
  },
  "group.consumer.assignment.interval.ms": {
    type: "int",
    default: 1000,
    documentation: "Interval between assignment updates of a consumer group.",
    ...dynamic,
    min: 0,
    inert: atOnce,
  },
  "group.consumer.min.assignment.interval.ms": {
    type: "int",
    default: 0,
    documentation: "Minimum assignment interval that a consumer group may set.",
    min: 0,
    inert: atOnce,
  },
  "group.consumer.max.assignment.interval.ms": {
    type: "int",
    default: 15_000,
    documentation: "Maximum assignment interval that a consumer group may set.",
    min: 0,
    inert: atOnce,
  },
} as const satisfies KeyDeclarations;

export const absentGroupRows = {
  "consumer.assignment.interval.ms": {
    type: "int",
    default: 1000,
    documentation: "Interval between assignment updates of this consumer group.",
    min: 0,
    synonyms: [{ key: "group.consumer.assignment.interval.ms", scale: 1 }],
    inert: atOnce,
  },
} as const satisfies KeyDeclarations;
