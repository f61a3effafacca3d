// The keys that the worker reads from every connector. Source: ConnectorConfig, SourceConnectorConfig and SinkConnectorConfig.
import { checkPattern, topicNameProblem } from "@moldau/base";
import type { ConfigDefinition, ConfigOf } from "@moldau/connect";
import type { ConnectorKind, KeyInfo } from "../api";
import { keysOf } from "./sections";

const COMMON = "Common";
const ERRORS = "Error Handling";
const EXACTLY_ONCE = "Exactly Once Support";

const checkTopic = (name: string): string | undefined => (name === "" ? undefined : topicNameProblem(name));

function checkAliases(aliases: string[]): string | undefined {
  return new Set(aliases).size < aliases.length ? "Each name may appear only once." : undefined;
}

function converter(what: string) {
  const documentation = `The converter of ${what}. The default is the worker's.`;
  return { type: "class", group: COMMON, documentation } as const;
}

export const connectorKeys = {
  name: { type: "string", required: true, group: COMMON, documentation: "The unique name of the connector." },
  "connector.class": {
    type: "string",
    required: true,
    group: COMMON,
    documentation: "The name or an alias of the connector's plug-in.",
  },
  "tasks.max": {
    type: "int",
    min: 1,
    max: 1_000,
    default: 1,
    importance: "high",
    group: COMMON,
    documentation: "The maximum number of tasks. Each task is a thread.",
  },
  "key.converter": converter("keys"),
  "value.converter": converter("values"),
  "header.converter": converter("headers"),
  transforms: {
    type: "list",
    default: [],
    check: checkAliases,
    group: "Transforms",
    documentation: "The names of the transforms, in order. Each needs the key `transforms.NAME.type`.",
  },
  predicates: {
    type: "list",
    default: [],
    check: checkAliases,
    group: "Predicates",
    documentation: "The names of the predicates that transforms use. Each needs the key `predicates.NAME.type`.",
  },
  "errors.retry.timeout": {
    type: "long",
    min: -1,
    default: -1,
    group: ERRORS,
    documentation: "How many milliseconds an outage is retried before the task is restarted; -1 means no limit.",
  },
  "errors.retry.delay.max.ms": {
    type: "long",
    min: 1,
    default: 60_000,
    group: ERRORS,
    documentation: "The longest pause between two retries.",
  },
  "errors.tolerance": {
    type: "string",
    values: ["none", "all"],
    default: "none",
    group: ERRORS,
    documentation: "Whether a bad record fails the task (`none`) or is skipped (`all`).",
  },
  "errors.log.enable": {
    type: "boolean",
    default: false,
    group: ERRORS,
    documentation: "Whether every skipped record is logged. Otherwise at most one in ten seconds is logged.",
  },
  "errors.log.include.messages": {
    type: "boolean",
    default: false,
    group: ERRORS,
    documentation: "Whether the log shows the start of a skipped record's value.",
  },
  "errors.deadletterqueue.topic.name": {
    type: "string",
    default: "",
    check: checkTopic,
    group: ERRORS,
    documentation: "The topic for skipped records. It is created if necessary.",
  },
  "errors.deadletterqueue.topic.replication.factor": {
    type: "int",
    min: -1,
    default: -1,
    group: ERRORS,
    documentation: "The replication factor of a new dead-letter topic; -1 selects the cluster's default.",
  },
  "errors.deadletterqueue.context.headers.enable": {
    type: "boolean",
    default: true,
    group: ERRORS,
    documentation: "Whether dead letters have headers with their origin and their error. A replay needs them.",
  },
} as const satisfies ConfigDefinition;

export const sourceKeys = {
  "topic.creation.groups": {
    type: "list",
    default: [],
    check: checkAliases,
    group: "Topic Creation",
    documentation: "The names of groups of topics that are created with their own settings (KIP-158).",
  },
  "exactly.once.support": {
    type: "string",
    values: ["requested", "required"],
    default: "requested",
    group: EXACTLY_ONCE,
    documentation: "With `required`, validation fails unless the worker and the connector can deliver exactly once.",
  },
  "transaction.boundary": {
    type: "string",
    values: ["poll", "interval", "connector"],
    default: "poll",
    group: EXACTLY_ONCE,
    documentation: "Whether a transaction ends after a batch, after an interval, or where the connector decides.",
  },
  "transaction.boundary.interval.ms": {
    type: "long",
    min: 0,
    group: EXACTLY_ONCE,
    documentation: "The interval of `transaction.boundary=interval`. The default is `offset.flush.interval.ms`.",
  },
  "offsets.storage.topic": {
    type: "string",
    check: checkTopic,
    group: EXACTLY_ONCE,
    documentation: "A topic for this connector's offsets, instead of the worker's. It is created if necessary.",
  },
} as const satisfies ConfigDefinition;

export const sinkKeys = {
  topics: {
    type: "list",
    default: [],
    check: (topics) => topics.map(topicNameProblem).find((problem) => problem !== undefined),
    importance: "high",
    group: COMMON,
    documentation: "The topics to read.",
  },
  "topics.regex": {
    type: "string",
    default: "",
    check: checkPattern,
    group: COMMON,
    documentation: "A regular expression for the topics to read, instead of `topics`.",
  },
  "errors.isolate.partitions": {
    type: "boolean",
    default: false,
    group: ERRORS,
    documentation:
      "With `errors.tolerance=none`, a bad record stops only its partition, and is tried again every 10 seconds. The task does not fail.",
  },
} as const satisfies ConfigDefinition;

/** The keys of the other kind of connector have their defaults. */
export type CommonConfig = ConfigOf<typeof connectorKeys & typeof sourceKeys & typeof sinkKeys>;

export function commonDefinition(kind: ConnectorKind | undefined): ConfigDefinition {
  return { ...connectorKeys, ...(kind === "source" && sourceKeys), ...(kind === "sink" && sinkKeys) };
}

/** The keys that all sources, or all sinks, have. */
export function commonKeys(kind: ConnectorKind): KeyInfo[] {
  return keysOf(commonDefinition(kind));
}
