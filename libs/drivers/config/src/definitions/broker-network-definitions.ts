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
    "Where this node listens: NAME://host:port, separated by commas. The one named RPC is for the other roles.",
    { ...high, ...perBroker, check: listeners },
  ),
  define("list", "advertised.listeners", null, "Addresses that clients are given, if they differ from listeners.", {
    ...high,
    check: listeners,
    synonyms: [{ key: "listeners", scale: 1 }],
  }),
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
    "Listener that Kafka's brokers use between them; here the one with max.connections of its own. Nodes reach each other through the RPC listener, with certificates of their own.",
  ),
  define(
    "string",
    "security.inter.broker.protocol",
    "PLAINTEXT",
    "Security protocol that Kafka's brokers use between them.",
    {
      allowed: ["PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"],
      inert: "nodes reach each other through the RPC listener, with certificates of their own",
    },
  ),
  define(
    "list",
    "controller.listener.names",
    null,
    "Listeners for administrators of the controllers, by name; they serve no ordinary clients.",
    high,
  ),
  define("list", "early.start.listeners", null, "Listeners that open before the broker is ready.", {
    ...high,
    inert: "listeners open when they can serve",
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
  define("int", "socket.request.max.bytes", 104_857_600, "Size of the largest request.", { ...high, min: 1 }),
  define("int", "socket.listen.backlog.size", 50, "Connections that may wait to be accepted.", {
    min: 1,
    inert: "1024 may wait, as far as the system allows it",
  }),
  define("int", "max.connections", INT_MAX, "Client connections at the same time.", { ...dynamic, min: 0 }),
  define("int", "max.connections.per.ip", INT_MAX, "Client connections at the same time from one address.", {
    ...dynamic,
    min: 0,
  }),
  define(
    "string",
    "max.connections.per.ip.overrides",
    "",
    "Other limits for single addresses: address:count, separated by commas.",
    { ...dynamic, check: perAddress },
  ),
  define("int", "max.connection.creation.rate", INT_MAX, "New client connections a second.", { ...dynamic, min: 0 }),
  define(
    "long",
    "connections.max.idle.ms",
    600_000,
    "Idle time after which a client connection is closed; negative for never.",
  ),
  define(
    "long",
    "moldau.connection.max.age.ms",
    900_000,
    "Standalone gateways (moldau.advertise=ports or sni) close a client's connection at about this age, between two requests, so that " +
      "clients spread over the available gateways; negative for never.",
  ),
  define(
    "boolean",
    "moldau.bulk.lane.enable",
    true,
    "Whether large records travel between this node and others on a second connection to the same port, which takes less CPU than gRPC. Both ends must allow it.",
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
    10_000,
    "How long a client may take for the TLS handshake and authentication before it is disconnected.",
    { min: 1 },
  ),
  define(
    "int",
    "moldau.tls.max.handshake.rate",
    300,
    "TLS handshakes that may begin in a second. Further clients wait, so that connected ones are not slowed when many come at once.",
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
  define("int", "queued.max.requests", 500, "Requests that Kafka's network threads queue for its request threads.", {
    ...high,
    min: 1,
    inert: "requests are handled as they are read; queued.max.request.bytes bounds their memory",
  }),
  define(
    "long",
    "queued.max.request.bytes",
    -1,
    "Memory limit for client requests in progress and unread responses; above it, new requests wait. -1 for 268435456.",
  ),
  define("int", "num.network.threads", 3, "Threads for the network.", {
    ...dynamic,
    ...high,
    min: 1,
    inert: oneThread,
  }),
  define("int", "num.io.threads", 8, "Threads for requests.", { ...dynamic, ...high, min: 1, inert: oneThread }),
  define(
    "int",
    "request.timeout.ms",
    30_000,
    "Upper limit of add.partitions.to.txn.retry.backoff.max.ms. Other requests between nodes have time limits of their own, 1 to 10 seconds.",
    high,
  ),
  define(
    "long",
    "socket.connection.setup.timeout.ms",
    3000,
    "How long connecting to another node may take. Kafka's default is 10000; with less, nodes reconnect sooner. Zero or less selects the default.",
  ),
  define(
    "long",
    "socket.connection.setup.timeout.max.ms",
    3000,
    "The longest setup timeout after repeated failures. Kafka's default is 30000. Zero or less selects the default.",
  ),
  define("int", "fetch.max.bytes", 57_671_680, "Maximum size of a Fetch response.", { min: 1024 }),
  define("int", "max.incremental.fetch.session.cache.slots", 1000, "Fetch sessions that a node keeps.", { min: 0 }),
  define(
    "int",
    "max.request.partition.size.limit",
    2000,
    "Maximum number of partitions in a DescribeTopicPartitions response.",
    { min: 1 },
  ),
  define("int", "fetch.purgatory.purge.interval.requests", 1000, "How often Kafka purges its waiting fetches.", {
    inert: "waits are removed when they end",
  }),
  define(
    "int",
    "producer.purgatory.purge.interval.requests",
    1000,
    "How often Kafka purges its waiting produce requests.",
    {
      inert: "waits are removed when they end",
    },
  ),
  define(
    "int",
    "delete.records.purgatory.purge.interval.requests",
    1,
    "How often Kafka purges its waiting deletions.",
    { inert: "waits are removed when they end" },
  ),

  define("int", "quota.window.num", 11, "Samples that client quotas are measured over.", { ...low, min: 1 }),
  define("int", "quota.window.size.seconds", 1, "Length of one sample of client quotas.", { ...low, min: 1 }),
  define("int", "controller.quota.window.num", 11, "Samples that the quota on cluster changes is measured over.", {
    ...low,
    min: 1,
  }),
  define("int", "controller.quota.window.size.seconds", 1, "Length of one sample of the quota on cluster changes.", {
    ...low,
    min: 1,
  }),
  define("long", "leader.replication.throttled.rate", LONG_MAX, "Bytes per second sent to throttled replicas.", {
    ...dynamic,
    onlyWhenSet: true,
    min: 0,
  }),
  define("long", "follower.replication.throttled.rate", LONG_MAX, "Bytes per second read for throttled replicas.", {
    ...dynamic,
    onlyWhenSet: true,
    min: 0,
  }),
  define(
    "long",
    "replica.alter.log.dirs.io.max.bytes.per.second",
    LONG_MAX,
    "The most bytes per second that are copied when replicas move between directories.",
    { ...dynamic, min: 0, onlyWhenSet: true },
  ),
  define("int", "replication.quota.window.num", 11, "Samples that replication throttles are measured over.", {
    ...low,
    min: 1,
  }),
  define("int", "replication.quota.window.size.seconds", 1, "Length of one sample of replication throttles.", {
    ...low,
    min: 1,
  }),
  define(
    "int",
    "alter.log.dirs.replication.quota.window.num",
    11,
    "Samples that throttles between directories are measured over.",
    { ...low, min: 1 },
  ),
  define(
    "int",
    "alter.log.dirs.replication.quota.window.size.seconds",
    1,
    "Length of one sample of throttles between directories.",
    { ...low, min: 1 },
  ),
  define("list", "metric.reporters", "", "Kafka's metrics plug-ins.", {
    ...low,
    ...dynamic,
    inert: "metrics are at /metrics",
  }),
  define("int", "metrics.num.samples", 2, "Samples that Kafka's metrics are computed over.", {
    ...low,
    min: 1,
    inert: "metrics are at /metrics",
  }),
  define("long", "metrics.sample.window.ms", 30_000, "Length of one sample of Kafka's metrics.", {
    ...low,
    min: 1,
    inert: "metrics are at /metrics",
  }),
  define("string", "metrics.recording.level", "INFO", "Which of Kafka's metrics are recorded.", {
    ...low,
    inert: "metrics are at /metrics",
  }),
  define("int", "telemetry.max.bytes", 1_048_576, "Size of the largest report of a client's own metrics.", {
    ...low,
    min: 1,
  }),
];
