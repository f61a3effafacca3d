// The keys of a server's configuration. `readSettings` can read no others, and the manual's table is generated from them.
import { HTTP_KEYS, type ServiceKeys, TELEMETRY_DECLARATIONS } from "@moldau/services-kit";
import { CONNECT_TIMEOUT_MS } from "./connectors/connect-client";
import { defaultSettings as defaults } from "./options";

const code = (value: string | boolean): string => `\`${value}\``;

export const SERVER_KEYS = {
  "bootstrap.servers": {
    type: "list",
    defaultText: "`127.0.0.1:9092`",
    documentation: "The cluster, and the server's own credentials.",
  },
  "security.protocol": { type: "string" },
  "sasl.*": { type: "string" },
  "ssl.*": { type: "string" },
  listeners: {
    ...HTTP_KEYS.listeners,
    defaultText: "`127.0.0.1:8088`",
    documentation: "One or more addresses. An `https` listener uses `ssl.keystore.*`.",
  },
  "moldau.postgres.listener": {
    type: "string",
    defaultText: "None",
    documentation:
      "`HOST:PORT` for [PostgreSQL's clients](postgres-clients.md). With an `https` listener, it requires TLS.",
  },
  "ksql.advertised.listener": {
    type: "string",
    defaultText: "The listener",
    documentation: "The URL for the other servers.",
  },
  "advertised.listener": { type: "string" },
  "authentication.method": {
    ...HTTP_KEYS["authentication.method"],
    defaultText: "By the cluster",
    documentation: "`NONE`, `BASIC` or `BEARER`.",
  },
  "sasl.oauthbearer.sub.claim.name": {
    type: "string",
    defaultText: "`sub`",
    documentation: "The claim of a caller's token that names the user.",
  },
  "moldau.host.names": {
    type: "list",
    defaultText: "None",
    documentation: "The [accepted names](security.md#browsers) in `Host`.",
  },
  "moldau.tls.proxies": {
    type: "list",
    defaultText: "None",
    documentation:
      "The addresses and CIDR ranges of [proxies that terminate TLS](../security/between-nodes.md#passwords-over-http).",
  },
  "ksql.service.id": { type: "string", defaultText: code(defaults.serviceId), documentation: "The service." },
  "ksql.schema.registry.url": {
    type: "list",
    defaultText: "None",
    documentation: "The schema registry, for Avro, Protobuf and JSON Schema.",
  },
  "ksql.schema.registry.basic.auth.credentials.source": {
    type: "string",
    values: ["user_info", "url", "sasl_inherit"],
    defaultText: "None",
    documentation:
      "The server's access to the registry. The source `SASL_INHERIT` uses the credentials for the cluster.",
  },
  "ksql.schema.registry.basic.auth.user.info": { type: "password" },
  "ksql.schema.registry.bearer.auth.token": { type: "password" },
  "ksql.schema.registry.ssl.*": { type: "string" },
  "moldau.schema.registry.forward.credentials": {
    type: "boolean",
    defaultText: code(defaults.forwardsCredentials),
    documentation: "Whether the registry receives the credentials of a statement's caller.",
  },
  "ksql.connect.url": {
    type: "list",
    defaultText: "None",
    documentation:
      "Connect's REST API, for [connectors](statements.md#connectors). It receives the credentials of a statement's caller.",
  },
  "ksql.connect.ssl.*": {
    type: "string",
    defaultText: `The cluster's CA, ${CONNECT_TIMEOUT_MS}`,
    documentation: "For requests to Connect.",
  },
  "ksql.connect.request.timeout.ms": { type: "int", min: 1 },
  "ksql.extension.dir": {
    type: "string",
    defaultText: "None, `true`",
    documentation: "The folder with [functions](custom-functions.md), and whether it is loaded.",
  },
  "ksql.udfs.enabled": { type: "boolean" },
  "ksql.streams.state.dir": {
    type: "string",
    defaultText: "In the temporary directory",
    documentation: "The local state.",
  },
  "state.dir": { type: "string" },
  "ksql.streams.processing.guarantee": {
    type: "string",
    values: ["exactly_once_v2", "exactly_once", "at_least_once"],
    aliases: ["processing.guarantee"],
    defaultText: "`exactly_once_v2`",
    documentation: "Or `at_least_once`.",
  },
  "ksql.streams.commit.interval.ms": {
    type: "int",
    min: 0,
    aliases: ["commit.interval.ms"],
    defaultText: "100; 200 in the shared graph; 1000 with `at_least_once`",
    documentation: "The shortest time between commits.",
  },
  "ksql.streams.cache.max.bytes.buffering": {
    type: "long",
    min: 0,
    aliases: ["cache.max.bytes.buffering"],
    defaultText: "32 MiB",
    documentation: "The record caches of all queries together. 0 writes every update of a table.",
  },
  "ksql.streams.statestore.cache.max.bytes": { type: "long", min: 0, aliases: ["statestore.cache.max.bytes"] },
  "moldau.views.shared": {
    type: "boolean",
    defaultText: "`true`",
    documentation: "Whether views join the [shared graph](views.md#the-shared-graph) if they can.",
  },
  "moldau.views.budget.percent": {
    type: "int",
    min: 1,
    defaultText: "100",
    documentation: "Scales the work and the state beyond which a view of the shared graph is paused.",
  },
  "moldau.views.memory.bytes": {
    type: "long",
    min: 0,
    defaultText: "Half of the heap",
    documentation: "The state of the shared graph beyond this size moves to disk.",
  },
  "ksql.streams.num.standby.replicas": {
    type: "int",
    min: 0,
    aliases: ["num.standby.replicas"],
    defaultText: "0",
    documentation: "Copies of the state on other servers.",
  },
  "ksql.streams.session.timeout.ms": {
    type: "int",
    min: 1,
    defaultText: `${defaults.sessionTimeoutMs}, ${defaults.heartbeatIntervalMs}`,
    documentation: "When a server counts as failed.",
  },
  "ksql.streams.heartbeat.interval.ms": { type: "int", min: 1 },
  "ksql.streams.compression.type": {
    type: "string",
    values: ["none", "gzip", "snappy", "lz4", "zstd"],
    aliases: ["compression.type"],
    defaultText: "`none`",
    documentation: "For the records of queries.",
  },
  "ksql.streams.replication.factor": {
    type: "int",
    min: 1,
    defaultText: "The broker's",
    documentation: "For the internal topics of queries.",
  },
  "ksql.internal.topic.replicas": {
    type: "int",
    min: 1,
    defaultText: `${defaults.replicationFactor}, or the number of brokers`,
    documentation: "For the command topic and the processing log.",
  },
  "ksql.query.retry.backoff.initial.ms": {
    type: "int",
    min: 1,
    defaultText: `${defaults.retryInitialMs}, ${defaults.retryMaxMs}`,
    documentation: "The delay before a failed query restarts.",
  },
  "ksql.query.retry.backoff.max.ms": { type: "int", min: 1 },
  "ksql.query.persistent.active.limit": {
    type: "int",
    min: 0,
    defaultText: String(defaults.persistentQueriesMax),
    documentation: "The number of persistent queries.",
  },
  "ksql.logging.processing.topic.name": {
    type: "string",
    defaultText: "`IDksql_processing_log`, `true`",
    documentation: "The topic of the processing log. It is always created.",
  },
  "ksql.logging.processing.topic.auto.create": { type: "boolean" },
  "ksql.logging.processing.stream.name": {
    type: "string",
    defaultText: `${code(defaults.processingLogStream)}, ${code(defaults.createsProcessingLogStream)}`,
    documentation: "The stream over the processing log.",
  },
  "ksql.logging.processing.stream.auto.create": { type: "boolean" },
  "ksql.logging.processing.rows.include": {
    type: "boolean",
    defaultText: code(defaults.logsRecords),
    documentation: "Whether the processing log has the value of a record that cannot be read.",
  },
  ...TELEMETRY_DECLARATIONS,
} as const satisfies ServiceKeys;
