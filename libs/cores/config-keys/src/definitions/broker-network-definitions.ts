import { define, INT_MAX, LONG_MAX, splitList, type ConfigDefinition } from "./definition";

const high = { importance: "high" } as const;
const low = { importance: "low" } as const;
const perBroker = { mode: "per-broker" } as const;
const dynamic = { mode: "cluster-wide" } as const;
const oneThread = "one event loop does this work";

/** `NAME://host:port` items; an empty host means every interface. */
function listeners(value: string): string | undefined {
  const wrong = splitList(value).find((item) => {
    const match = /^[\w.-]+:\/\/(\[[^\]]*\]|[^:[\]]*):(\d+)$/.exec(item);
    return !match || Number(match[2]) > 65_535;
  });
  return wrong === undefined ? undefined : `"${wrong}" is not NAME://host:port, e.g. PLAINTEXT://127.0.0.1:9092`;
}

function protocolMap(value: string): string | undefined {
  const wrong = splitList(value).find((item) => !/^[\w.-]+\s*:\s*(PLAINTEXT|SSL|SASL_PLAINTEXT|SASL_SSL)$/i.test(item));
  return wrong === undefined ? undefined : `"${wrong}" is not NAME:PROTOCOL, e.g. INTERNAL:PLAINTEXT`;
}

function perAddress(value: string): string | undefined {
  const wrong = splitList(value).find((item) => !/^.+:\d+$/.test(item));
  return wrong === undefined ? undefined : `"${wrong}" is not address:count`;
}

/** Keys about listeners, connections and requests. Source: SocketServerConfigs, QuotaConfig, MetricConfigs. */
export const brokerNetworkRows: readonly ConfigDefinition[] = [
  define(
    "list",
    "listeners",
    "PLAINTEXT://:9092",
    "The listeners of this node: NAME://host:port, separated by commas. The listener named RPC is for other nodes.",
    { ...high, ...perBroker, check: listeners },
  ),
  define(
    "list",
    "advertised.listeners",
    null,
    "The addresses that are advertised to clients, if they differ from listeners.",
    {
      ...high,
      check: listeners,
      synonyms: [{ key: "listeners", scale: 1 }],
    },
  ),
  define(
    "string",
    "listener.security.protocol.map",
    "SASL_SSL:SASL_SSL,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT",
    "The security protocol of each listener name.",
    { ...low, ...perBroker, check: protocolMap },
  ),
  define(
    "string",
    "inter.broker.listener.name",
    null,
    "Kafka's inter-broker listener. In Moldau it only selects the listener with a separate " +
      "max.connections limit; nodes communicate through the RPC listener, with node certificates.",
  ),
  define(
    "string",
    "security.inter.broker.protocol",
    "PLAINTEXT",
    "Security protocol for communication between Kafka brokers.",
    {
      allowed: ["PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"],
      inert: "nodes communicate through the RPC listener, with node certificates",
    },
  ),
  define(
    "list",
    "controller.listener.names",
    null,
    "Names of the controller listeners, which serve admin clients but not producers or consumers.",
    high,
  ),
  define("list", "early.start.listeners", null, "Listeners that open before the broker is ready.", {
    ...high,
    inert: "listeners open when the node is ready to serve them",
  }),
  // 102,400 in Kafka. This much is still in the processor's cache when the client reads it, and needs half as many calls.
  define(
    "int",
    "socket.send.buffer.bytes",
    262_144,
    "SO_SNDBUF of client connections; -1 lets the system size it, as it does without TLS unless this key is set.",
    {
      ...high,
      min: -1,
    },
  ),
  // 102,400 in Kafka, which makes producers slower without a benefit.
  define("int", "socket.receive.buffer.bytes", -1, "SO_RCVBUF of client connections; -1 for the system's default.", {
    ...high,
    min: -1,
  }),
  define("int", "socket.request.max.bytes", 104_857_600, "Maximum size of a request.", { ...high, min: 1 }),
  define("int", "socket.listen.backlog.size", 50, "Maximum number of pending connections on a listener.", {
    min: 1,
    inert: "the backlog is 1024, or the system's limit if that is lower",
  }),
  define("int", "max.connections", INT_MAX, "Maximum number of client connections.", { ...dynamic, min: 0 }),
  define("int", "max.connections.per.ip", INT_MAX, "Maximum number of client connections from one IP address.", {
    ...dynamic,
    min: 0,
  }),
  define(
    "string",
    "max.connections.per.ip.overrides",
    "",
    "Per-address overrides of max.connections.per.ip: address:count, separated by commas.",
    { ...dynamic, check: perAddress },
  ),
  define("int", "max.connection.creation.rate", INT_MAX, "Maximum number of new client connections per second.", {
    ...dynamic,
    min: 0,
  }),
  define(
    "long",
    "connections.max.idle.ms",
    600_000,
    "Idle time after which a client connection is closed; a negative value disables the timeout.",
  ),
  define(
    "long",
    "moldau.connection.max.age.ms",
    900_000,
    "Standalone gateways (moldau.advertise=ports or sni) close a client's " +
      "connection at about this age, between two requests, so that clients spread " +
      "over the available gateways; a negative value disables this.",
  ),
  define(
    "boolean",
    "moldau.bulk.lane.enable",
    true,
    "Whether large record batches travel between nodes on a second connection to the same " +
      "port (the bulk lane), which uses less CPU than gRPC. Both nodes must enable it.",
  ),
  define(
    "long",
    "moldau.connection.stall.ms",
    60_000,
    "A client that stops in the middle of a request, or reads none of its responses, is disconnected after this time.",
    { min: 1 },
  ),
  define(
    "long",
    "moldau.login.timeout.ms",
    null,
    "How long a client may take for the TLS handshake and authentication before it is disconnected. If not set, only the " +
      "number and the memory of unauthenticated connections are limited.",
    { min: 1 },
  ),
  define(
    "int",
    "moldau.tls.max.handshake.rate",
    300,
    "Maximum number of TLS handshakes started per second. Additional clients wait, so " +
      "that a burst of new connections does not slow down existing clients.",
    { min: 1 },
  ),
  define(
    "long",
    "connections.max.reauth.ms",
    0,
    "Lifetime of a SASL session, after which the client must reauthenticate; 0 for no limit.",
  ),
  define(
    "int",
    "connection.failed.authentication.delay.ms",
    100,
    "How long the response to a failed authentication is delayed.",
    {
      ...low,
      min: 0,
    },
  ),
  define(
    "int",
    "queued.max.requests",
    500,
    "Maximum number of requests that Kafka's network threads queue for its I/O threads.",
    {
      ...high,
      min: 1,
      inert: "requests are handled as they are read; queued.max.request.bytes bounds their memory",
    },
  ),
  define(
    "long",
    "queued.max.request.bytes",
    -1,
    "Memory limit for client requests in progress and unread responses; above it, new requests wait. -1 for 268435456.",
  ),
  define("int", "num.network.threads", 3, "Number of network threads.", {
    ...dynamic,
    ...high,
    min: 1,
    inert: oneThread,
  }),
  define("int", "num.io.threads", 8, "Number of request handler threads.", {
    ...dynamic,
    ...high,
    min: 1,
    inert: oneThread,
  }),
  define(
    "int",
    "request.timeout.ms",
    30_000,
    "Upper limit of add.partitions.to.txn.retry.backoff.max.ms. Other " +
      "requests between nodes have fixed timeouts of 1 to 10 seconds.",
    high,
  ),
  define(
    "long",
    "socket.connection.setup.timeout.ms",
    3000,
    "Timeout for connecting to another node. Kafka's default is 10000; a lower " +
      "value lets nodes reconnect sooner. Zero or less selects the default.",
  ),
  define(
    "long",
    "socket.connection.setup.timeout.max.ms",
    3000,
    "Maximum connection setup timeout after repeated failures. Kafka's " +
      "default is 30000. Zero or less selects the default.",
  ),
  define("int", "fetch.max.bytes", 57_671_680, "Maximum size of a Fetch response.", { min: 1024 }),
  define(
    "int",
    "max.incremental.fetch.session.cache.slots",
    1000,
    "Maximum number of fetch sessions that a node caches. A standalone gateway has this many for each broker that it serves.",
    { min: 0 },
  ),
  define(
    "int",
    "max.request.partition.size.limit",
    2000,
    "Maximum number of partitions in a DescribeTopicPartitions response.",
    { min: 1 },
  ),
  define("int", "fetch.purgatory.purge.interval.requests", 1000, "Purge interval of Kafka's fetch request purgatory.", {
    inert: "delayed requests are removed as soon as they complete",
  }),
  define(
    "int",
    "producer.purgatory.purge.interval.requests",
    1000,
    "Purge interval of Kafka's produce request purgatory.",
    {
      inert: "delayed requests are removed as soon as they complete",
    },
  ),
  define(
    "int",
    "delete.records.purgatory.purge.interval.requests",
    1,
    "Purge interval of Kafka's DeleteRecords request purgatory.",
    { inert: "delayed requests are removed as soon as they complete" },
  ),

  define("int", "quota.window.num", 11, "Number of samples over which client quotas are measured.", { ...low, min: 1 }),
  define("int", "quota.window.size.seconds", 1, "Duration of each sample for client quotas.", { ...low, min: 1 }),
  define(
    "int",
    "controller.quota.window.num",
    11,
    "Number of samples over which controller mutation quotas are measured.",
    {
      ...low,
      min: 1,
    },
  ),
  define("int", "controller.quota.window.size.seconds", 1, "Duration of each sample for controller mutation quotas.", {
    ...low,
    min: 1,
  }),
  define(
    "long",
    "leader.replication.throttled.rate",
    LONG_MAX,
    "Maximum number of bytes per second that a leader sends to throttled replicas.",
    {
      ...dynamic,
      onlyWhenSet: true,
      min: 0,
    },
  ),
  define(
    "long",
    "follower.replication.throttled.rate",
    LONG_MAX,
    "Maximum number of bytes per second that a follower fetches for throttled replicas.",
    {
      ...dynamic,
      onlyWhenSet: true,
      min: 0,
    },
  ),
  define(
    "long",
    "replica.alter.log.dirs.io.max.bytes.per.second",
    LONG_MAX,
    "Maximum number of bytes per second that are copied when replicas move between log directories.",
    { ...dynamic, min: 0, onlyWhenSet: true },
  ),
  define(
    "int",
    "replication.quota.window.num",
    11,
    "Number of samples over which replication throttles are measured.",
    {
      ...low,
      min: 1,
    },
  ),
  define("int", "replication.quota.window.size.seconds", 1, "Duration of each sample for replication throttles.", {
    ...low,
    min: 1,
  }),
  define(
    "int",
    "alter.log.dirs.replication.quota.window.num",
    11,
    "Number of samples over which the throttle on moves between log directories is measured.",
    { ...low, min: 1 },
  ),
  define(
    "int",
    "alter.log.dirs.replication.quota.window.size.seconds",
    1,
    "Duration of each sample for the throttle on moves between log directories.",
    { ...low, min: 1 },
  ),
  define("list", "metric.reporters", "", "Kafka's metrics plug-ins.", {
    ...low,
    ...dynamic,
    inert: "metrics are at /metrics",
  }),
  define("int", "metrics.num.samples", 2, "Number of samples over which Kafka's metrics are computed.", {
    ...low,
    min: 1,
    inert: "metrics are at /metrics",
  }),
  define("long", "metrics.sample.window.ms", 30_000, "Duration of each sample for Kafka's metrics.", {
    ...low,
    min: 1,
    inert: "metrics are at /metrics",
  }),
  define("string", "metrics.recording.level", "INFO", "Recording level of Kafka's metrics.", {
    ...low,
    inert: "metrics are at /metrics",
  }),
  define("int", "telemetry.max.bytes", 1_048_576, "Maximum size of the metrics that a client pushes in one request.", {
    ...low,
    min: 1,
  }),
];
