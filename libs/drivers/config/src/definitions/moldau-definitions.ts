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
    "Id that the cluster must have; empty takes the one in the data directory, or a new one for a new cluster.",
    high,
  ),
  define(
    "list",
    "moldau.controller.initial.voters",
    "",
    "With controller.quorum.bootstrap.servers: the controllers that begin a new cluster, id@host:port. Other controllers join them. Ignored once the cluster exists.",
    { ...high, check: voters },
  ),
  define(
    "string",
    "moldau.advertise",
    "self",
    "Addresses that clients are given: each broker's own (self), a port of the gateway for each node (ports), or a host name for each node at one TLS port of the gateway (sni).",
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
    "When an append counts as written: in the page cache (buffer, as in Kafka) or on disk (fsync).",
    {
      ...high,
      allowed: ["buffer", "fsync"],
    },
  ),
  define(
    "list",
    "moldau.dynamic.config.ignore",
    "",
    "Keys whose stored dynamic values this node ignores, so that it can start and they can be deleted.",
  ),
  define(
    "long",
    "moldau.disk.reserve.bytes",
    -1,
    "Free space below which a log directory rejects writes with a retriable error. -1 for a tenth of the disk, at most 128 MiB; 0 for no reserve.",
    { min: -1 },
  ),
  define("string", "moldau.admin.listener", "", "host:port of /metrics, /livez, /readyz and /traces; empty for none.", {
    check: listener,
  }),
  define(
    "list",
    "moldau.admin.hosts",
    "",
    "DNS names by which probes and scrapes reach the admin port, besides addresses and local names. If empty, other names are rejected only on loopback and in requests from web pages.",
  ),
  define(
    "string",
    "moldau.console.access",
    "loopback",
    "Where the admin port serves the console. loopback: only if the port is on loopback. network: at any address, to users who log in.",
    { allowed: ["off", "loopback", "network"] },
  ),
  define(
    "boolean",
    "moldau.console.writes",
    "false",
    "Whether the console may change offsets, configurations, quotas, users and ACLs, within the permissions of its user.",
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
    "A client's .properties file with bootstrap.servers, security.protocol and ssl.* for the console; empty: it chooses a listener itself.",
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
    "moldau.otlp.endpoint",
    "",
    "OTLP/HTTP collector for traces and clients' metrics; empty for none. OTEL_EXPORTER_OTLP_ENDPOINT is used if it is not set.",
    { check: url },
  ),
  define(
    "double",
    "moldau.trace.sample.ratio",
    0.01,
    "Share of new traces that are recorded, if there is a collector.",
    { min: 0, max: 1, mode: "cluster-wide" },
  ),
  define(
    "int",
    "moldau.trace.parent.max.per.second",
    50,
    "Traces a second that a gateway records because their producer has sampled them, if there is a collector; 0 leaves the decision to the ratio.",
    { min: 0, mode: "cluster-wide" },
  ),
  define(
    "int",
    "moldau.trace.slow.ms",
    1_000,
    "Requests that take longer are recorded whatever the ratio says, as are those that fail; 0 for only those that fail.",
    { min: 0, mode: "cluster-wide" },
  ),
  define(
    "int",
    "moldau.group.lag.interval.ms",
    10_000,
    "How often a coordinator updates the metrics of its groups' lag; 0 for never.",
    { min: 0 },
  ),
  define("string", "moldau.log.level", "info", "Lowest level that is logged.", {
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
    "Size at which the log file is renamed to FILE.1 and a new one begins; 0 for never, e.g. with logrotate.",
    { min: 0 },
  ),
  define(
    "string",
    "moldau.audit.log.file",
    "",
    "File for JSON lines about authentication, denied requests and changes of the cluster; empty for none. It is rotated like moldau.log.file, and created again when it was renamed or removed.",
  ),
  define("int", "moldau.log.file.max.count", 10, "Number of log files, with the current one; the oldest is removed.", {
    min: 1,
  }),
];
