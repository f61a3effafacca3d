// Keys of streams groups. Source: GroupCoordinatorConfig, GroupConfig (KIP-1071).
import { atOnce } from "./absent-feature-definitions";
import { INT_MAX, type KeyDeclarations } from "./definition";

const onlySticky = "sticky is the only assignor";

/** A key of one group. The broker key with the prefix `group.` sets its default. */
const settings = {
  "streams.heartbeat.interval.ms": {
    type: "int",
    default: 5000,
    documentation: "How often members of a streams group send heartbeats.",
    min: 1,
  },
  "streams.session.timeout.ms": {
    type: "int",
    default: 45_000,
    documentation: "Session timeout for members of a streams group.",
    min: 1,
  },
  "streams.initial.rebalance.delay.ms": {
    type: "int",
    default: 3000,
    documentation: "How long an empty streams group waits for more members before its first assignment.",
    min: 0,
  },
  "streams.num.standby.replicas": {
    type: "int",
    default: 0,
    documentation: "Number of standby replicas for each stateful task of a streams group.",
    min: 0,
  },
  "streams.rack.aware.assignment.tags": {
    type: "list",
    default: [],
    documentation: "Client tags across whose values the replicas of a streams task are spread.",
    importance: "low",
  },
  "streams.assignment.interval.ms": {
    type: "int",
    default: 1000,
    documentation: "Interval between assignment updates of a streams group.",
    min: 0,
    inert: atOnce,
  },
} as const satisfies KeyDeclarations;

function ofGroup<Name extends keyof typeof settings>(name: Name) {
  return { ...settings[name], synonyms: [{ key: `group.${name}`, scale: 1 }] };
}

export const streamsGroupRows = {
  "streams.heartbeat.interval.ms": ofGroup("streams.heartbeat.interval.ms"),
  "streams.session.timeout.ms": ofGroup("streams.session.timeout.ms"),
  "streams.initial.rebalance.delay.ms": ofGroup("streams.initial.rebalance.delay.ms"),
  "streams.num.standby.replicas": ofGroup("streams.num.standby.replicas"),
  "streams.rack.aware.assignment.tags": ofGroup("streams.rack.aware.assignment.tags"),
  "streams.assignment.interval.ms": ofGroup("streams.assignment.interval.ms"),
  "streams.assignor.name": {
    type: "string",
    documentation: "Assignor of this streams group.",
    synonyms: [{ key: "group.streams.assignors", scale: 1 }],
    inert: onlySticky,
  },
} as const satisfies KeyDeclarations;

export const streamsBrokerRows = {
  "group.streams.heartbeat.interval.ms": settings["streams.heartbeat.interval.ms"],
  "group.streams.session.timeout.ms": settings["streams.session.timeout.ms"],
  "group.streams.initial.rebalance.delay.ms": settings["streams.initial.rebalance.delay.ms"],
  "group.streams.num.standby.replicas": settings["streams.num.standby.replicas"],
  "group.streams.rack.aware.assignment.tags": settings["streams.rack.aware.assignment.tags"],
  "group.streams.assignment.interval.ms": { ...settings["streams.assignment.interval.ms"], mode: "cluster-wide" },
  "group.streams.max.size": {
    type: "int",
    default: INT_MAX,
    documentation: "Maximum number of members in a streams group.",
    min: 1,
  },
  "group.streams.min.heartbeat.interval.ms": bound("Minimum heartbeat interval", { default: 5000, min: 1 }),
  "group.streams.max.heartbeat.interval.ms": bound("Maximum heartbeat interval", { default: 15_000, min: 1 }),
  "group.streams.min.session.timeout.ms": bound("Minimum session timeout", { default: 45_000, min: 1 }),
  "group.streams.max.session.timeout.ms": bound("Maximum session timeout", { default: 60_000, min: 1 }),
  "group.streams.max.standby.replicas": bound("Maximum number of standby replicas", { default: 2, min: 0 }),
  "group.streams.min.assignment.interval.ms": bound("Minimum assignment interval", {
    default: 0,
    min: 0,
    inert: atOnce,
  }),
  "group.streams.max.assignment.interval.ms": bound("Maximum assignment interval", {
    default: 15_000,
    min: 0,
    inert: atOnce,
  }),
  "group.streams.assignors": {
    type: "list",
    default: ["sticky"],
    documentation: "Assignors of streams groups; the first is the default.",
    inert: onlySticky,
  },
  "group.streams.topology.description.plugin.class": {
    type: "class",
    documentation: "Plugin that stores topology descriptions.",
    inert: "Java plugins are not supported",
  },
} as const satisfies KeyDeclarations;

function bound(what: string, range: { default: number; min: number; inert?: string }) {
  return { type: "int", documentation: `${what} that a streams group may set.`, ...range } as const;
}
