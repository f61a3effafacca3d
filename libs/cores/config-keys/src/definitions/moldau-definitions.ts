import { voters } from "./broker-cluster-definitions";
import { define, type ConfigDefinition } from "./definition";

const high = { importance: "high" } as const;

/** `host:port`, `:port`, or empty for none. */
function listener(value: string): string | undefined {
  return value === "" || /^(\[[^\]]*\]|[^:[\]]*):\d{1,5}$/.test(value)
    ? undefined
    : `"${value}" is not host:port, e.g. 127.0.0.1:9644, or empty for none`;
}

function url(value: string): string | undefined {
  return value === "" || /^https?:\/\/[^\s/]+/.test(value)
    ? undefined
    : `"${value}" is not a URL, e.g. http://127.0.0.1:4318`;
}

/** Keys that Kafka does not have. */
export const moldauRows: readonly ConfigDefinition[] = [
  define(
    "string",
    "moldau.cluster.id",
    "",
    "The expected cluster id. If empty, the id in the data directory " +
      "is used, or a new id is generated for a new cluster.",
    high,
  ),
  define(
    "list",
    "moldau.controller.initial.voters",
    "",
    "With controller.quorum.bootstrap.servers: the initial voters of a new cluster, " +
      "id@host:port. Other controllers join them. Ignored once the cluster exists.",
    { ...high, check: voters },
  ),
  define(
    "string",
    "moldau.advertise",
    "self",
    "The addresses that are advertised to clients: each broker's own address (self), a gateway port for " +
      "each node (ports), or a host name for each node on one TLS port of the gateway (sni). A gateway without node.id uses ports by default.",
    {
      ...high,
      allowed: ["self", "ports", "sni"],
    },
  ),
  define(
    "int",
    "moldau.gateway.bootstrap.port",
    0,
    "First port of the gateway's range under moldau.advertise=ports; node n is at this port plus n. 0 for the port of the first client listener.",
    { min: 0, max: 65_535 },
  ),
  define(
    "string",
    "moldau.durability",
    "buffer",
    "When an append counts as written: once it is in the page cache " +
      "(buffer, as in Kafka), or once it is flushed to disk (fsync).",
    {
      ...high,
      allowed: ["buffer", "fsync"],
    },
  ),
  define(
    "list",
    "moldau.dynamic.config.ignore",
    "",
    "Keys whose stored dynamic values this node ignores, so that the node can start and the values can be deleted.",
  ),
  define(
    "boolean",
    "moldau.compare.replicas.after.kill",
    true,
    "Whether the replica of a killed broker is compared with the others before it leads. If false, it leads without them " +
      "unless it shows a sign of loss, so a disk that was reverted to a snapshot can override complete replicas.",
  ),
  define(
    "int",
    "moldau.state.topic.replication.factor",
    null,
    "Default replication factor for the state topics of queries and streams applications, whose names end in -changelog or -repartition. " +
      "If it is not set, default.replication.factor applies.",
    { min: 1 },
  ),
  define(
    "int",
    "moldau.election.witnesses",
    2,
    "How many in-sync replicas must return with all their writes before a partition stops waiting for the others. All of them but " +
      "one may have lost records without a sign, as a reverted snapshot has. With the replication factor, it waits for all.",
    { min: 2 },
  ),
  define(
    "long",
    "moldau.set.aside.retention.ms",
    604_800_000,
    "How long a follower keeps the records that it has removed from its log because the leader lacks them.",
    { min: 0 },
  ),
  define(
    "long",
    "moldau.disk.reserve.bytes",
    -1,
    "Free space below which a log directory rejects writes with a retriable error. -1 for a tenth of the disk, at most 128 MiB; 0 for no reserve.",
    { min: -1 },
  ),
  define(
    "string",
    "moldau.admin.listener",
    "",
    "Address (host:port) of the admin port, which serves /metrics, /livez, /readyz and /traces; empty disables it.",
    {
      check: listener,
    },
  ),
  define(
    "list",
    "moldau.admin.hosts",
    "",
    "DNS names by which probes and scrapes reach the admin port, besides addresses and local names. If empty, other names are rejected only on loopback.",
  ),
  define(
    "string",
    "moldau.console.access",
    "loopback",
    "Where the admin port serves the console. loopback: only if the port is " +
      "on loopback. network: on any address, to authenticated users.",
    { allowed: ["off", "loopback", "network"] },
  ),
  define(
    "boolean",
    "moldau.console.writes",
    "false",
    "Whether the console may produce records, and change topics, schemas, offsets, configurations, quotas, users, ACLs, " +
      "SQL streams and connectors, within the permissions of its user.",
  ),
  define(
    "list",
    "moldau.console.hosts",
    "",
    "With moldau.console.access=network: the DNS names by which browsers reach the console.",
  ),
  define(
    "string",
    "moldau.console.client.config",
    "",
    "A client's .properties file with bootstrap.servers, security.protocol and ssl.* " +
      "for the console. If empty, the console chooses a listener itself.",
  ),
  define(
    "string",
    "moldau.console.schema.registry.url",
    "",
    "The schema registry with which the console lists schemas and decodes records; moldau up uses its own.",
    { check: url },
  ),
  define(
    "string",
    "moldau.console.sql.url",
    "",
    "The SQL server to which the console sends statements, with each user's credentials; moldau up uses its own.",
    { check: url },
  ),
  define(
    "string",
    "moldau.console.connect.url",
    "",
    "The Connect worker whose connectors the console shows, with each user's credentials; moldau up uses its own.",
    { check: url },
  ),
  define(
    "list",
    "moldau.console.trace.urls",
    "",
    "REST proxies, and further nodes of the other HTTP services, whose spans the console reads with each user's credentials.",
  ),
  define(
    "string",
    "moldau.otlp.endpoint",
    "",
    "OTLP/HTTP collector for traces and clients' metrics; empty for none. OTEL_EXPORTER_OTLP_ENDPOINT is used if it is not set.",
    { check: url },
  ),
  define(
    "double",
    "moldau.trace.sample.ratio",
    0.01,
    "Fraction of new traces that are sampled, if a collector is configured.",
    { min: 0, max: 1, mode: "cluster-wide" },
  ),
  define(
    "int",
    "moldau.trace.parent.max.per.second",
    50,
    "Maximum number of traces per second, with bursts of five seconds' worth, that a gateway records because the producer sampled " +
      "them, if a collector is configured; 0 leaves the decision to the sampling ratio.",
    { min: 0, mode: "cluster-wide" },
  ),
  define(
    "int",
    "moldau.trace.slow.ms",
    1_000,
    "Requests that take longer than this are traced regardless of the sampling " +
      "ratio, as are failed requests; 0 traces only failed requests.",
    { min: 0, mode: "cluster-wide" },
  ),
  define(
    "int",
    "moldau.group.lag.interval.ms",
    10_000,
    "How often a coordinator updates the consumer lag metrics of its groups; 0 disables them.",
    { min: 0 },
  ),
  define("string", "moldau.log.level", "info", "Minimum level of the messages that are logged.", {
    allowed: ["trace", "debug", "info", "warn", "error", "fatal", "silent"],
  }),
  define(
    "string",
    "moldau.log.file",
    "",
    "File for log lines, instead of standard error. It is reopened on SIGHUP, and when it was renamed or removed.",
  ),
  define(
    "long",
    "moldau.log.file.max.bytes",
    10 * 1024 * 1024,
    "Size at which the log file is renamed to FILE.1 and a new one " +
      "begins; 0 disables rotation, e.g. for use with logrotate.",
    { min: 0 },
  ),
  define(
    "string",
    "moldau.audit.log.file",
    "",
    "File for the audit log: JSON lines about authentication, denied requests and changes; empty " +
      "disables it. It is rotated like moldau.log.file, and recreated if it is renamed or removed.",
  ),
  define(
    "boolean",
    "moldau.broker.accept.older.metadata",
    false,
    "Lets a broker start although the controllers have lost metadata that it had applied. Set it for one start of all brokers.",
  ),
  define("int", "moldau.log.file.max.count", 10, "Number of log files to keep, including the current one.", {
    min: 1,
  }),
];
