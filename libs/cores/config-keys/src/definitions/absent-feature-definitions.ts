import { define, type ConfigDefinition, type ConfigType } from "./definition";

/** Keys of Kafka's for features that do not exist here. They are accepted, so that files with them work. */
export const atOnce = "an assignment is computed as soon as members or topics change";
const dynamic = { mode: "cluster-wide" } as const;

type Row = readonly [
  type: ConfigType,
  name: string,
  value: string | number | boolean | null,
  meaning: string,
  min?: number,
];

/** The rest of the rows of one feature, which differ in little. */
function rows(inert: string, list: readonly Row[]): ConfigDefinition[] {
  return list.map(([type, name, value, meaning, min]) =>
    define(type, name, value, meaning, min === undefined ? { inert } : { min, inert }),
  );
}

export const absentBrokerRows: readonly ConfigDefinition[] = [
  define("int", "controller.quorum.fetch.max.bytes", 1_048_576, "Maximum size of one fetch from the metadata log.", {
    importance: "low",
    min: 1,
    inert: "the leader sends the log, 256 KiB at a time",
  }),
  define(
    "int",
    "controller.quorum.fetch.snapshot.max.bytes",
    1_048_576,
    "Maximum size of one fetch of a metadata snapshot.",
    { importance: "low", min: 1, inert: "the leader sends the snapshot, 512 KiB at a time" },
  ),
  define("list", "cordoned.log.dirs", "", "Log directories that receive no new replicas (KIP-1066).", {
    mode: "per-broker",
    inert: "every log directory receives new replicas",
  }),
  define(
    "boolean",
    "transaction.two.phase.commit.enable",
    false,
    "Whether transactions may use two-phase commit (KIP-939).",
    {
      importance: "low",
      inert: "two-phase commit is not supported",
    },
  ),
  define("int", "group.coordinator.background.threads", 2, "Number of threads that compute assignments.", {
    importance: "high",
    min: 1,
    inert: "one event loop does this work",
  }),
  define("int", "group.coordinator.cached.buffer.max.bytes", 1_048_588, "Maximum size of a cached write buffer.", {
    ...dynamic,
    min: 524_288,
    inert: "write buffers are not cached",
  }),
  define(
    "int",
    "group.consumer.assignment.interval.ms",
    1000,
    "Interval between assignment updates of a consumer group.",
    {
      ...dynamic,
      min: 0,
      inert: atOnce,
    },
  ),
  ...rows(atOnce, [
    [
      "int",
      "group.consumer.min.assignment.interval.ms",
      0,
      "Minimum assignment interval that a consumer group may set.",
      0,
    ],
    [
      "int",
      "group.consumer.max.assignment.interval.ms",
      15_000,
      "Maximum assignment interval that a consumer group may set.",
      0,
    ],
  ]),
];

export const absentGroupRows: readonly ConfigDefinition[] = [
  define(
    "int",
    "consumer.assignment.interval.ms",
    1000,
    "Interval between assignment updates of this consumer group.",
    {
      min: 0,
      synonyms: [{ key: "group.consumer.assignment.interval.ms", scale: 1 }],
      inert: atOnce,
    },
  ),
];
