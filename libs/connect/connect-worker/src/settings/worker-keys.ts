// Sources: DistributedConfig, WorkerConfig and RestServerConfig.
import type { ConfigDefinition } from "@moldau/connect";
import { levels } from "../loggers";

const topic = (contents: string) =>
  ({ type: "string", required: true, documentation: `The compacted topic for ${contents}.` }) as const;
const replicationFactor = {
  type: "int",
  default: 3,
  min: -1,
  documentation: "For a new topic. A cluster with fewer brokers gets a lower one, and -1 is the cluster's default.",
} as const;
const partitions = (count: number) =>
  ({ type: "int", default: count, min: -1, documentation: "For a new topic; -1 is the cluster's default." }) as const;

/** The keys of the worker itself. Those for running tasks are `runtimeKeys` of `@moldau/connect-tasks`. */
export const workerKeys = {
  "bootstrap.servers": { type: "list", documentation: "The cluster. The default is `127.0.0.1:9092`." },
  "client.id": { type: "string", default: "moldau-connect", documentation: "The client id of the worker's requests." },
  "group.id": {
    type: "string",
    required: true,
    documentation: "Workers with the same id, and the same three topics, share their connectors.",
  },
  "config.storage.topic": topic("connector and task configurations. It has one partition"),
  "config.storage.replication.factor": replicationFactor,
  "offset.storage.topic": topic("the offsets of source connectors"),
  "offset.storage.replication.factor": replicationFactor,
  "offset.storage.partitions": partitions(25),
  "status.storage.topic": topic("the states of connectors and tasks"),
  "status.storage.replication.factor": replicationFactor,
  "status.storage.partitions": partitions(5),
  "session.timeout.ms": {
    type: "int",
    default: 10_000,
    min: 1,
    documentation: "A worker that sends no heartbeat for this long is removed from the group.",
  },
  "heartbeat.interval.ms": {
    type: "int",
    default: 1_000,
    min: 1,
    documentation: "The time between heartbeats, which is also how soon a worker notices that another has left.",
  },
  "scheduled.rebalance.max.delay.ms": {
    type: "int",
    default: 0,
    min: 0,
    documentation:
      "How long the tasks of a lost worker wait for its return. They always wait for two heartbeat intervals plus `task.shutdown.graceful.timeout.ms`.",
  },
  "task.reconfiguration.interval.ms": {
    type: "int",
    default: 60_000,
    min: 1,
    documentation:
      "How often a connector whose tasks depend on its source, such as its tables, is checked for changes.",
  },
  "topic.tracking.enable": { type: "boolean", default: true, documentation: "Records the topics of each connector." },
  "topic.tracking.allow.reset": { type: "boolean", default: true, documentation: "Allows resetting that record." },
  listeners: {
    type: "list",
    documentation:
      "The addresses of the REST API, such as `https://:8083`. The default is `127.0.0.1:8083`, or all addresses if `rest.advertised.host.name` is set.",
  },
  "rest.host.name": { type: "string", documentation: "The host of the default listener." },
  "rest.port": { type: "int", default: 8083, min: 0, max: 65_535, documentation: "The port of the default listener." },
  "rest.advertised.host.name": { type: "string", documentation: "The host at which other workers reach this one." },
  "rest.advertised.port": { type: "int", min: 1, max: 65_535, documentation: "The port at which they reach it." },
  "rest.advertised.listener": {
    type: "string",
    values: ["http", "https"],
    documentation: "The listener that they use. The default is HTTPS if there is such a listener.",
  },
  "admin.listeners": {
    type: "list",
    documentation: "If it is set, `/admin/loggers` is not served. There is no separate listener for it.",
  },
  "authentication.method": {
    type: "string",
    values: ["NONE", "BASIC", "BEARER"],
    documentation: "Callers must authenticate if the worker itself uses SASL, unless this is `NONE`.",
  },
  "sasl.oauthbearer.sub.claim.name": { type: "string", documentation: "The claim of a token that names the caller." },
  "moldau.host.names": { type: "list", documentation: "Further names that are allowed in the `Host` header." },
  "moldau.tls.proxies": {
    type: "list",
    documentation:
      "The addresses and CIDR ranges of [proxies that terminate TLS](../security/between-nodes.md#passwords-over-http).",
  },
  "moldau.log.level": {
    type: "string",
    values: levels,
    default: "INFO",
    documentation: "The level of the root logger.",
  },
} as const satisfies ConfigDefinition;
