// Keys of streams groups. Source: GroupCoordinatorConfig, GroupConfig (KIP-1071).
import { atOnce } from "./absent-feature-definitions";
import { define, INT_MAX, type ConfigDefinition } from "./definition";

const onlySticky = "sticky is the only assignor";

/** A key of one group. The broker key with the prefix `group.` sets its default. */
const settings: readonly ConfigDefinition[] = [
  define("int", "streams.heartbeat.interval.ms", 5000, "How often members of a streams group send heartbeats.", {
    min: 1,
  }),
  define("int", "streams.session.timeout.ms", 45_000, "Session timeout for members of a streams group.", { min: 1 }),
  define(
    "int",
    "streams.initial.rebalance.delay.ms",
    3000,
    "How long an empty streams group waits for more members before its first assignment.",
    { min: 0 },
  ),
  define(
    "int",
    "streams.num.standby.replicas",
    0,
    "Number of standby replicas for each stateful task of a streams group.",
    { min: 0 },
  ),
  define(
    "list",
    "streams.rack.aware.assignment.tags",
    "",
    "Client tags across whose values the replicas of a streams task are spread.",
    { importance: "low" },
  ),
];

const interval = define(
  "int",
  "streams.assignment.interval.ms",
  1000,
  "Interval between assignment updates of a streams group.",
  { min: 0, inert: atOnce },
);

export const streamsGroupRows: readonly ConfigDefinition[] = [
  ...[...settings, interval].map((each) => ({ ...each, synonyms: [{ key: `group.${each.name}`, scale: 1 }] })),
  define("string", "streams.assignor.name", null, "Assignor of this streams group.", {
    synonyms: [{ key: "group.streams.assignors", scale: 1 }],
    inert: onlySticky,
  }),
];

export const streamsBrokerRows: readonly ConfigDefinition[] = [
  ...settings.map((each) => ({ ...each, name: `group.${each.name}` })),
  { ...interval, name: `group.${interval.name}`, mode: "cluster-wide" },
  define("int", "group.streams.max.size", INT_MAX, "Maximum number of members in a streams group.", { min: 1 }),
  bound("min.heartbeat.interval.ms", 5000, "Minimum heartbeat interval", { min: 1 }),
  bound("max.heartbeat.interval.ms", 15_000, "Maximum heartbeat interval", { min: 1 }),
  bound("min.session.timeout.ms", 45_000, "Minimum session timeout", { min: 1 }),
  bound("max.session.timeout.ms", 60_000, "Maximum session timeout", { min: 1 }),
  bound("max.standby.replicas", 2, "Maximum number of standby replicas", { min: 0 }),
  bound("min.assignment.interval.ms", 0, "Minimum assignment interval", { min: 0, inert: atOnce }),
  bound("max.assignment.interval.ms", 15_000, "Maximum assignment interval", { min: 0, inert: atOnce }),
  define("list", "group.streams.assignors", "sticky", "Assignors of streams groups; the first is the default.", {
    inert: onlySticky,
  }),
  define(
    "class",
    "group.streams.topology.description.plugin.class",
    null,
    "Plugin that stores topology descriptions.",
    {
      inert: "Java plugins are not supported",
    },
  ),
];

function bound(name: string, value: number, what: string, options: { min: number; inert?: string }): ConfigDefinition {
  return define("int", `group.streams.${name}`, value, `${what} that a streams group may set.`, options);
}
