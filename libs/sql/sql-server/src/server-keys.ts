// The keys of a server's configuration. `readSettings` can read no others, and the manual's table is generated from them.
import { declareKeys as declare, type KeyOf, TELEMETRY_KEYS } from "@moldau/services-kit";
import { CONNECT_TIMEOUT_MS } from "./connectors/connect-client";
import { defaultSettings as defaults } from "./options";

const code = (value: string | boolean): string => `\`${value}\``;

export const SERVER_KEYS = [
  declare(
    ["bootstrap.servers", "security.protocol", "sasl.*", "ssl.*"],
    "`127.0.0.1:9092`",
    "The cluster, and the server's own credentials.",
  ),
  declare(["listeners"], "`127.0.0.1:8088`", "One or more addresses. An `https` listener uses `ssl.keystore.*`."),
  declare(["ksql.advertised.listener", "advertised.listener"], "The listener", "The URL for the other servers."),
  declare(["authentication.method"], "By the cluster", "`NONE`, `BASIC` or `BEARER`."),
  declare(["sasl.oauthbearer.sub.claim.name"], "`sub`", "The claim of a caller's token that names the user."),
  declare(
    ["moldau.host.names", "moldau.host.check"],
    "None, `loopback`",
    "The [accepted names](security.md#browsers) in `Host`.",
  ),
  declare(["ksql.service.id"], code(defaults.serviceId), "The service."),
  declare(["ksql.schema.registry.url"], "None", "The schema registry, for Avro, Protobuf and JSON Schema."),
  declare(
    [
      "ksql.schema.registry.basic.auth.credentials.source",
      "ksql.schema.registry.basic.auth.user.info",
      "ksql.schema.registry.bearer.auth.token",
      "ksql.schema.registry.ssl.*",
    ],
    "None",
    "The server's access to the registry. The source `SASL_INHERIT` uses the credentials for the cluster.",
  ),
  declare(
    ["moldau.schema.registry.forward.credentials"],
    code(defaults.forwardsCredentials),
    "Whether the registry receives the credentials of a statement's caller.",
  ),
  declare(
    ["ksql.connect.url"],
    "None",
    "Connect's REST API, for [connectors](statements.md#connectors). It receives the credentials of a statement's caller.",
  ),
  declare(
    ["ksql.connect.ssl.*", "ksql.connect.request.timeout.ms"],
    `The cluster's CA, ${CONNECT_TIMEOUT_MS}`,
    "For requests to Connect.",
  ),
  declare(
    ["ksql.extension.dir", "ksql.udfs.enabled"],
    "None, `true`",
    "The folder with [functions](custom-functions.md), and whether it is loaded.",
  ),
  declare(["ksql.streams.state.dir", "state.dir"], "In the temporary directory", "The local state."),
  declare(["ksql.streams.processing.guarantee"], "`exactly_once_v2`", "Or `at_least_once`."),
  declare(["ksql.streams.commit.interval.ms"], "100; 1000 with `at_least_once`", "The shortest time between commits."),
  declare(
    ["ksql.streams.cache.max.bytes.buffering", "ksql.streams.statestore.cache.max.bytes"],
    "32 MiB",
    "The record caches of all queries together. 0 writes every update of a table.",
  ),
  declare(["ksql.streams.num.standby.replicas"], 0, "Copies of the state on other servers."),
  declare(
    ["ksql.streams.session.timeout.ms", "ksql.streams.heartbeat.interval.ms"],
    `${defaults.sessionTimeoutMs}, ${defaults.heartbeatIntervalMs}`,
    "When a server counts as failed.",
  ),
  declare(["ksql.streams.compression.type"], "`none`", "For the records of queries."),
  declare(["ksql.streams.replication.factor"], "The broker's", "For the internal topics of queries."),
  declare(
    ["ksql.internal.topic.replicas"],
    `${defaults.replicationFactor}, or the number of brokers`,
    "For the command topic and the processing log.",
  ),
  declare(
    ["ksql.query.retry.backoff.initial.ms", "ksql.query.retry.backoff.max.ms"],
    `${defaults.retryInitialMs}, ${defaults.retryMaxMs}`,
    "The delay before a failed query restarts.",
  ),
  declare(["ksql.query.persistent.active.limit"], defaults.persistentQueriesMax, "The number of persistent queries."),
  declare(
    ["ksql.logging.processing.topic.name", "ksql.logging.processing.topic.auto.create"],
    "`IDksql_processing_log`, `true`",
    "The topic of the processing log. It is always created.",
  ),
  declare(
    ["ksql.logging.processing.stream.name", "ksql.logging.processing.stream.auto.create"],
    `${code(defaults.processingLogStream)}, ${code(defaults.createsProcessingLogStream)}`,
    "The stream over the processing log.",
  ),
  declare(
    ["ksql.logging.processing.rows.include"],
    code(defaults.logsRecords),
    "Whether the processing log has the value of a record that cannot be read.",
  ),
  declare(TELEMETRY_KEYS, "As for the roles", "[Logs and traces](../reference/configuration.md)."),
] as const;

export type ServerKey = KeyOf<typeof SERVER_KEYS>;
