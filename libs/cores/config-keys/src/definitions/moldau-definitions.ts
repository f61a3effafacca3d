import { voters } from "./broker-cluster-definitions";
import type { KeyDeclarations } from "./definition";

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

function tenantUrls(value: string): string | undefined {
  const entries = value.split(",").flatMap((entry) => entry.trim() || []);
  const wrong = entries.find((entry) => !/^[^:=]+:(?:sql|connect|registry)=https?:\/\/[^\s/]+/.test(entry));
  return wrong === undefined
    ? undefined
    : `"${wrong}" is not TENANT:SERVICE=URL with the service sql, connect or registry, e.g. shop:sql=https://sql.shop:8088`;
}

/** Keys that Kafka does not have. */
export const moldauRows = {
  "moldau.cluster.id": {
    type: "string",
    default: "",
    documentation:
      "The expected cluster id. If empty, the id in the data directory is used, or a new id is generated for a new cluster.",
    ...high,
  },
  "moldau.controller.initial.voters": {
    type: "list",
    default: [],
    documentation:
      "With controller.quorum.bootstrap.servers: the initial voters of a new cluster, " +
      "id@host:port. Other controllers join them. Ignored once the cluster exists.",
    ...high,
    check: voters,
  },
  "moldau.advertise": {
    type: "string",
    default: "self",
    documentation:
      "The addresses that are advertised to clients: " +
      "each broker's own address (self), a gateway port for each node (ports), or a host name for each node on one TLS port of the gateway (sni). " +
      "A gateway without node.id uses ports by default.",
    ...high,
    values: ["self", "ports", "sni"],
  },
  "moldau.gateway.bootstrap.port": {
    type: "int",
    default: 0,
    documentation:
      "First port of the gateway's range under moldau.advertise=ports; node n is at this port plus n. 0 for the port of the first client listener.",
    min: 0,
    max: 65_535,
  },
  "moldau.durability": {
    type: "string",
    default: "auto",
    documentation:
      "When records are synced to disk before they are acknowledged: " +
      "while a partition has no in-sync replica on another machine (auto), never (buffer, as in Kafka), or always (fsync).",
    ...high,
    values: ["auto", "buffer", "fsync"],
  },
  "moldau.dynamic.config.ignore": {
    type: "list",
    default: [],
    documentation:
      "Keys whose stored dynamic values this node ignores, so that the node can start and the values can be deleted.",
  },
  "moldau.election.witnesses": {
    type: "int",
    documentation:
      "How many in-sync replicas must return with all their writes before a partition stops waiting for the others. " +
      "Committed records are lost if all of these replicas are reverted snapshots. " +
      "If it is not set, a partition waits for all replicas.",
    min: 2,
    mode: "cluster-wide",
  },
  "moldau.set.aside.retention.ms": {
    type: "long",
    default: 604_800_000,
    documentation:
      "How long a follower keeps the records that it has removed from its log because the leader lacks them.",
    min: 0,
  },
  "moldau.disk.reserve.bytes": {
    type: "long",
    default: -1,
    documentation:
      "Free space below which a log directory rejects writes with a retriable error. -1 for a tenth of the disk, at most 128 MiB; 0 for no reserve.",
    min: -1,
  },
  "moldau.admin.listener": {
    type: "string",
    default: "",
    documentation:
      "Address (host:port) of the admin port, which serves /metrics, /livez, /readyz and /traces; empty disables it.",
    check: listener,
  },
  "moldau.admin.hosts": {
    type: "list",
    default: [],
    documentation:
      "Further DNS names by which requests reach the admin port, and the services of moldau up. Addresses, local names and the hosts of the listeners are always accepted.",
  },
  "moldau.console.access": {
    type: "string",
    default: "loopback",
    documentation:
      "Where the admin port serves the console. loopback: only if the port is on loopback. network: " +
      "on any address, to authenticated users.",
    values: ["off", "loopback", "network"],
  },
  "moldau.console.writes": {
    type: "boolean",
    default: false,
    documentation:
      "Whether the console may produce records, and change topics, schemas, offsets, configurations, quotas, users, ACLs, " +
      "SQL streams and connectors, within the permissions of its user.",
  },
  "moldau.console.hosts": {
    type: "list",
    default: [],
    documentation: "With moldau.console.access=network: the DNS names by which browsers reach the console.",
  },
  "moldau.tls.proxies": {
    type: "list",
    default: [],
    documentation:
      "IP addresses and CIDR ranges of the proxies that terminate TLS. The console accepts passwords from them over plain HTTP.",
  },
  "moldau.console.client.config": {
    type: "string",
    default: "",
    documentation:
      "A client's .properties file with bootstrap.servers, security.protocol and ssl.* for the console. " +
      "If empty, the console chooses a listener itself.",
  },
  "moldau.console.schema.registry.url": {
    type: "string",
    default: "",
    documentation:
      "The schema registry with which the console lists schemas and decodes records; moldau up uses its own.",
    check: url,
  },
  "moldau.console.sql.url": {
    type: "string",
    default: "",
    documentation:
      "The SQL server to which the console sends statements, with each user's credentials; moldau up uses its own.",
    check: url,
  },
  "moldau.console.connect.url": {
    type: "string",
    default: "",
    documentation:
      "The Connect worker whose connectors the console shows, with each user's credentials; moldau up uses its own.",
    check: url,
  },
  "moldau.console.tenant.urls": {
    type: "list",
    default: [],
    documentation:
      "The tenants' own services, which the console uses for their users. Each entry is TENANT:SERVICE=URL, where SERVICE is sql, connect or registry.",
    check: tenantUrls,
  },
  "moldau.console.trace.urls": {
    type: "list",
    default: [],
    documentation:
      "REST proxies, and further nodes of the other HTTP services, whose spans the console reads with each user's credentials.",
  },
  "moldau.otlp.endpoint": {
    type: "string",
    default: "",
    documentation:
      "OTLP collector for traces and clients' metrics, and with OTEL_METRICS_EXPORTER=otlp for the process's own; empty for none. OTEL_EXPORTER_OTLP_ENDPOINT is used if it is not set.",
    check: url,
  },
  "moldau.trace.sample.ratio": {
    type: "double",
    default: 0.01,
    documentation: "Fraction of new traces that are sampled, if a collector is configured.",
    min: 0,
    max: 1,
    mode: "cluster-wide",
  },
  "moldau.trace.parent.max.per.second": {
    type: "int",
    default: 50,
    documentation:
      "Maximum number of traces per second, with bursts of five seconds' worth, that a gateway records because the producer sampled them, if a collector is configured; " +
      "0 leaves the decision to the sampling ratio.",
    min: 0,
    mode: "cluster-wide",
  },
  "moldau.trace.slow.ms": {
    type: "int",
    default: 1_000,
    documentation:
      "Requests that take this much longer than the wait that their client has requested are traced regardless of the " +
      "sampling ratio, as are failed requests; " +
      "0 traces only failed requests.",
    min: 0,
    mode: "cluster-wide",
  },
  "moldau.group.lag.interval.ms": {
    type: "int",
    default: 10_000,
    documentation: "How often a coordinator updates the consumer lag metrics of its groups; 0 disables them.",
    min: 0,
  },
  "moldau.group.lag.idle.series.max": {
    type: "int",
    default: 20_000,
    documentation:
      "The most partitions of groups without members that a coordinator measures the lag of. Tenants get equal shares, and health reports the omitted groups.",
    min: 0,
  },
  "moldau.coordinator.heap.percent.max": {
    type: "int",
    default: 60,
    documentation:
      "A coordinator rejects new groups, offsets and transactional ids while more of its heap is in use, or would be after the failure of another coordinator. It rejects those of the tenant that has the most from four fifths of this value on.",
    min: 1,
    max: 100,
  },
  "moldau.log.level": {
    type: "string",
    default: "info",
    documentation: "Minimum level of the messages that are logged.",
    values: ["trace", "debug", "info", "warn", "error", "fatal", "silent"],
  },
  "moldau.log.file": {
    type: "string",
    default: "",
    documentation:
      "File for log lines, instead of standard error. It is reopened on SIGHUP, and when it was renamed or removed.",
  },
  "moldau.log.file.max.bytes": {
    type: "long",
    default: 10 * 1024 * 1024,
    documentation:
      "Size at which the log file is renamed to FILE.1 and a new one begins; " +
      "0 disables rotation, e.g. for use with logrotate.",
    min: 0,
  },
  "moldau.audit.log.file": {
    type: "string",
    default: "",
    documentation:
      "File for the audit log: JSON lines about authentication, denied requests and changes; empty disables it. " +
      "It is rotated like moldau.log.file, and recreated if it is renamed or removed.",
  },
  "moldau.broker.accept.older.metadata": {
    type: "boolean",
    default: false,
    documentation:
      "Lets a broker start although the controllers have lost metadata that it had applied. Set it for one start of all brokers.",
  },
  "moldau.log.file.max.count": {
    type: "int",
    default: 10,
    documentation: "Number of log files to keep, including the current one.",
    min: 1,
  },
} as const satisfies KeyDeclarations;
