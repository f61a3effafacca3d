import { define, INT_MAX, type ConfigDefinition, type ConfigType } from "./definition";

/** Keys of Kafka's for features that do not exist here. They are accepted, so that files with them work. */
const noStreamsGroups = "streams groups are not supported";
const atOnce = "an assignment is computed as soon as members or topics change";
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

/** Adds the broker's key that sets the default of a group's key. */
function withBrokerKey(definition: ConfigDefinition): ConfigDefinition {
  return { ...definition, synonyms: [{ key: `group.${definition.name}`, scale: 1 }] };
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
  define(
    "int",
    "group.streams.assignment.interval.ms",
    1000,
    "Interval between assignment updates of a streams group.",
    {
      ...dynamic,
      min: 0,
      inert: noStreamsGroups,
    },
  ),
  define(
    "list",
    "group.streams.rack.aware.assignment.tags",
    "",
    "Client tags across which standby tasks are distributed.",
    {
      importance: "low",
      inert: noStreamsGroups,
    },
  ),
  ...rows(noStreamsGroups, [
    [
      "int",
      "group.streams.min.assignment.interval.ms",
      0,
      "Minimum assignment interval that a streams group may set.",
      0,
    ],
    [
      "int",
      "group.streams.max.assignment.interval.ms",
      15_000,
      "Maximum assignment interval that a streams group may set.",
      0,
    ],
    ["list", "group.streams.assignors", "sticky", "Assignors of streams groups; the first is the default."],
    ["int", "group.streams.heartbeat.interval.ms", 5000, "How often members of a streams group send heartbeats.", 1],
    [
      "int",
      "group.streams.min.heartbeat.interval.ms",
      5000,
      "Minimum heartbeat interval that a streams group may set.",
      1,
    ],
    [
      "int",
      "group.streams.max.heartbeat.interval.ms",
      15_000,
      "Maximum heartbeat interval that a streams group may set.",
      1,
    ],
    ["int", "group.streams.session.timeout.ms", 45_000, "Session timeout for members of a streams group.", 1],
    ["int", "group.streams.min.session.timeout.ms", 45_000, "Minimum session timeout that a streams group may set.", 1],
    ["int", "group.streams.max.session.timeout.ms", 60_000, "Maximum session timeout that a streams group may set.", 1],
    ["int", "group.streams.initial.rebalance.delay.ms", 3000, "How long a new streams group waits for members.", 0],
    ["int", "group.streams.max.size", INT_MAX, "Maximum number of members in a streams group.", 1],
    ["int", "group.streams.num.standby.replicas", 0, "Number of standby replicas for each task of a streams group.", 0],
    [
      "int",
      "group.streams.max.standby.replicas",
      2,
      "Maximum number of standby replicas that a streams group may set.",
      0,
    ],
    ["class", "group.streams.topology.description.plugin.class", null, "Plugin that stores topology descriptions."],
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
  define("list", "streams.rack.aware.assignment.tags", "", "Client tags across which standby tasks are distributed.", {
    importance: "low",
    synonyms: [{ key: "group.streams.rack.aware.assignment.tags", scale: 1 }],
    inert: noStreamsGroups,
  }),
  define("string", "streams.assignor.name", null, "Assignor of this streams group.", {
    synonyms: [{ key: "group.streams.assignors", scale: 1 }],
    inert: noStreamsGroups,
  }),
  ...rows(noStreamsGroups, [
    ["int", "streams.assignment.interval.ms", 1000, "Interval between assignment updates of this streams group.", 0],
    ["int", "streams.heartbeat.interval.ms", 5000, "How often members of this streams group send heartbeats.", 1],
    ["int", "streams.initial.rebalance.delay.ms", 3000, "How long this streams group waits for its first members.", 0],
    ["int", "streams.num.standby.replicas", 0, "Number of standby replicas for each task.", 0],
    ["int", "streams.session.timeout.ms", 45_000, "Session timeout for members of this streams group.", 1],
  ]).map(withBrokerKey),
];
