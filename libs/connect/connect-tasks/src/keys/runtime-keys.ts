import { ConfigError, parseConfig } from "@moldau/connect";
import type { ConfigDefinition, ConfigOf, Properties } from "@moldau/connect";
import { CLIENT_ROLES, clientKeys } from "./client-keys";
import { parseSection } from "./sections";

const JSON_CONVERTER = "org.apache.kafka.connect.json.JsonConverter";

/** The worker's keys for running tasks. */
export const runtimeKeys = {
  "key.converter": {
    type: "class",
    default: JSON_CONVERTER,
    documentation: "The converter of keys, for connectors that name none.",
  },
  "value.converter": {
    type: "class",
    default: JSON_CONVERTER,
    documentation: "The converter of values, for connectors that name none.",
  },
  "header.converter": {
    type: "class",
    default: "org.apache.kafka.connect.storage.SimpleHeaderConverter",
    documentation: "The converter of headers, for connectors that name none.",
  },
  "plugin.path": {
    type: "list",
    default: [],
    documentation: "Folders or files with plug-ins in TypeScript or JavaScript.",
  },
  "connector.allowed.paths": {
    type: "list",
    default: [],
    documentation: "The folders in which connectors may read and write files.",
  },
  "connector.allow.link.local": {
    type: "boolean",
    default: false,
    documentation: "Whether connectors may send requests to link-local addresses, such as a cloud's metadata service.",
  },
  "connector.client.config.override.policy": {
    type: "string",
    values: ["All", "Principal", "None"],
    default: "All",
    documentation: "Which client keys a connector may override. `Principal` allows only the keys for authentication.",
  },
  "exactly.once.source.support": {
    type: "string",
    values: ["disabled", "preparing", "enabled"],
    documentation:
      "Whether sources write their records and offsets in transactions (KIP-618). Without this key, [they do in a new group](exactly-once.md).",
  },
  "offset.flush.interval.ms": {
    type: "long",
    min: 1,
    default: 1_000,
    documentation: "How often tasks commit their offsets.",
  },
  "topic.creation.enable": {
    type: "boolean",
    default: true,
    documentation: "Whether sources with `topic.creation.*` keys create their topics (KIP-158).",
  },
  "task.memory.max.mb": {
    type: "int",
    min: 32,
    default: 512,
    documentation: "The limit of a task's heap, and also of its buffers. A task that exceeds it is restarted.",
  },
  "task.hang.timeout.ms": {
    type: "long",
    min: 1_000,
    default: 300_000,
    documentation:
      "A task is restarted if it blocks its thread for this long, or if one call of a sink takes this long.",
  },
  "task.restart.backoff.ms": {
    type: "long",
    min: 1,
    default: 500,
    documentation: "The pause before a failed task is restarted. It doubles with each further failure.",
  },
  "task.restart.backoff.max.ms": {
    type: "long",
    min: 1,
    default: 30_000,
    documentation: "The longest pause before a failed task is restarted.",
  },
  "task.shutdown.graceful.timeout.ms": {
    type: "long",
    min: 0,
    default: 5_000,
    documentation: "How long a stopping task may take to commit, before its thread is ended.",
  },
  "validation.timeout.ms": {
    type: "long",
    min: 1,
    default: 15_000,
    documentation: "The time limit of a connection test, and of the wait for records in a dry run.",
  },
  "moldau.otlp.endpoint": {
    type: "string",
    documentation: "The OTLP collector for the traces of records. The default is `OTEL_EXPORTER_OTLP_ENDPOINT`.",
    check: (url) => (url === "" || /^https?:\/\//i.test(url) ? undefined : "The value must be an HTTP or HTTPS URL."),
  },
  "moldau.trace.sample.ratio": {
    type: "double",
    min: 0,
    max: 1,
    default: 0.01,
    documentation: "The fraction of source records that start a trace, if there is a collector.",
  },
} as const satisfies ConfigDefinition;

export type RuntimeConfig = ConfigOf<typeof runtimeKeys>;

export function isRuntimeKey(key: string): boolean {
  return Object.hasOwn(runtimeKeys, key) || /^(?:(?:key|value|header)\.converter|producer|consumer|admin)\./.test(key);
}

/** @throws ConfigError */
export function readRuntimeConfig(properties: Properties): { config: RuntimeConfig; warnings: string[] } {
  const own = parseConfig({ config: runtimeKeys }, properties, isRuntimeKey);
  const all = [own, ...CLIENT_ROLES.map((role) => parseSection(clientKeys(role), properties, `${role}.`))];
  const errors = all.flatMap(({ errors }) => errors);
  if (errors.length > 0) throw new ConfigError(errors.map(({ message }) => message).join(" "), { key: errors[0]!.key });
  const ignored = all.flatMap(({ warnings, unused }) => [...warnings, ...unused]);
  return { config: own.config, warnings: ignored.map(({ message }) => message) };
}
