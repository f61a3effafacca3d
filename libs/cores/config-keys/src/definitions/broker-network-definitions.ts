import { INT_MAX, type KeyDeclarations, LONG_MAX, splitList } from "./definition";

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
export const brokerNetworkRows = {
  listeners: {
    type: "list",
    default: ["PLAINTEXT://:9092"],
    documentation:
      "The listeners of this node: NAME://host:port, separated by commas. The listener named RPC is for other nodes.",
    ...high,
    ...perBroker,
    check: listeners,
  },
  "advertised.listeners": {
    type: "list",
    documentation: "The addresses that are advertised to clients, if they differ from listeners.",
    ...high,
    check: listeners,
    synonyms: [{ key: "listeners", scale: 1 }],
  },
  "listener.security.protocol.map": {
    type: "string",
    default: "SASL_SSL:SASL_SSL,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT",
    documentation: "The security protocol of each listener name.",
    ...low,
    ...perBroker,
    check: protocolMap,
  },
  "inter.broker.listener.name": {
    type: "string",
    documentation:
      "The listener at which other nodes reach a broker that has no RPC listener, and whose security they use. " +
      "It also has a separate max.connections limit.",
  },
  "security.inter.broker.protocol": {
    type: "string",
    default: "PLAINTEXT",
    documentation: "The name of the inter-broker listener, if inter.broker.listener.name is not set.",
    values: ["PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"],
  },
  "controller.listener.names": {
    type: "list",
    documentation: "Names of the controller listeners, which serve admin clients but not producers or consumers.",
    ...high,
  },
  "early.start.listeners": {
    type: "list",
    documentation: "Listeners that open before the broker is ready.",
    ...high,
    inert: "listeners open when the node is ready to serve them",
  },
  // Kafka's default is 102,400. A buffer of this size is still in the processor's cache when the client reads it, and needs half
  // as many calls.
  "socket.send.buffer.bytes": {
    type: "int",
    default: 262_144,
    documentation:
      "SO_SNDBUF of client connections; -1 lets the system size it, as it does without TLS unless this key is set.",
    ...high,
    min: -1,
  },
  // 102,400 in Kafka, which makes producers slower without a benefit.
  "socket.receive.buffer.bytes": {
    type: "int",
    default: -1,
    documentation: "SO_RCVBUF of client connections; -1 for the system's default.",
    ...high,
    min: -1,
  },
  "socket.request.max.bytes": {
    type: "int",
    default: 104_857_600,
    documentation: "Maximum size of a request.",
    ...high,
    min: 1,
  },
  "socket.listen.backlog.size": {
    type: "int",
    default: 50,
    documentation: "Maximum number of pending connections on a listener.",
    min: 1,
    inert: "the backlog is 1024, or the system's limit if that is lower",
  },
  "max.connections": {
    type: "int",
    default: INT_MAX,
    documentation: "Maximum number of client connections.",
    ...dynamic,
    min: 0,
  },
  "max.connections.per.ip": {
    type: "int",
    default: INT_MAX,
    documentation: "Maximum number of client connections from one IP address.",
    ...dynamic,
    min: 0,
  },
  "max.connections.per.ip.overrides": {
    type: "string",
    default: "",
    documentation: "Per-address overrides of max.connections.per.ip: address:count, separated by commas.",
    ...dynamic,
    check: perAddress,
  },
  "max.connection.creation.rate": {
    type: "int",
    default: INT_MAX,
    documentation: "Maximum number of new client connections per second.",
    ...dynamic,
    min: 0,
  },
  "connections.max.idle.ms": {
    type: "long",
    default: 600_000,
    documentation: "Idle time after which a client connection is closed; a negative value disables the timeout.",
  },
  "moldau.connection.max.age.ms": {
    type: "long",
    default: 900_000,
    documentation:
      "Standalone gateways (moldau.advertise=ports or sni) close a client's connection at about this age, between two requests, so that clients spread over the available gateways; " +
      "a negative value disables this.",
  },
  "moldau.bulk.lane.enable": {
    type: "boolean",
    default: true,
    documentation:
      "Whether large record batches travel between nodes on a second connection to the same port (the bulk lane), which uses less CPU than gRPC. " +
      "Both nodes must enable it.",
  },
  "moldau.connection.stall.ms": {
    type: "long",
    default: 60_000,
    documentation:
      "A client that stops in the middle of a request, or reads none of its responses, is disconnected after this time.",
    min: 1,
  },
  "moldau.login.service.verifier": {
    type: "password",
    documentation:
      "The SCRAM verifier of the user moldau-services, as which the HTTP services of moldau up authenticate. " +
      "moldau up --secure generates it at each start.",
    check: (value) =>
      /^(?:[\w-]+:[\w-]{86}:[\w-]{86})?$/.test(value) ? undefined : "only moldau up can generate this value; remove it",
  },
  "moldau.login.timeout.ms": {
    type: "long",
    documentation:
      "How long a client may take for the TLS handshake and authentication before it is disconnected. " +
      "If not set, only the number and the memory of unauthenticated connections are limited.",
    min: 1,
  },
  "moldau.tls.max.handshake.rate": {
    type: "int",
    default: 300,
    documentation:
      "Maximum number of TLS handshakes started per second. " +
      "Additional clients wait, so that a burst of new connections does not slow down existing clients.",
    min: 1,
  },
  "connections.max.reauth.ms": {
    type: "long",
    default: 0,
    documentation: "Lifetime of a SASL session, after which the client must reauthenticate; 0 for no limit.",
  },
  "connection.failed.authentication.delay.ms": {
    type: "int",
    default: 100,
    documentation: "How long the response to a failed authentication is delayed.",
    ...low,
    min: 0,
  },
  "queued.max.requests": {
    type: "int",
    default: 500,
    documentation: "Maximum number of requests that Kafka's network threads queue for its I/O threads.",
    ...high,
    min: 1,
    inert: "requests are handled as they are read; queued.max.request.bytes bounds their memory",
  },
  "queued.max.request.bytes": {
    type: "long",
    default: -1,
    documentation:
      "Memory limit for client requests in progress and unread responses; above it, new requests wait. -1 for 268435456.",
  },
  "num.network.threads": {
    type: "int",
    default: 3,
    documentation: "Number of network threads.",
    ...dynamic,
    ...high,
    min: 1,
    inert: oneThread,
  },
  "num.io.threads": {
    type: "int",
    default: 8,
    documentation: "Number of request handler threads.",
    ...dynamic,
    ...high,
    min: 1,
    inert: oneThread,
  },
  "request.timeout.ms": {
    type: "int",
    default: 30_000,
    documentation:
      "Upper limit of add.partitions.to.txn.retry.backoff.max.ms. " +
      "Other requests between nodes have fixed timeouts of 1 to 10 seconds.",
    ...high,
  },
  "socket.connection.setup.timeout.ms": {
    type: "long",
    default: 3000,
    documentation:
      "Timeout for connecting to another node. Kafka's default is 10000; a lower value lets nodes reconnect sooner. " +
      "Zero or less selects the default.",
  },
  "socket.connection.setup.timeout.max.ms": {
    type: "long",
    default: 3000,
    documentation:
      "Maximum connection setup timeout after repeated failures. Kafka's default is 30000. " +
      "Zero or less selects the default.",
  },
  "fetch.max.bytes": {
    type: "int",
    default: 57_671_680,
    documentation: "Maximum size of a Fetch response.",
    min: 1024,
  },
  "max.incremental.fetch.session.cache.slots": {
    type: "int",
    default: 1000,
    documentation:
      "Maximum number of fetch sessions that a node caches. A standalone gateway has this many for each broker that it serves.",
    min: 0,
  },
  "max.request.partition.size.limit": {
    type: "int",
    default: 2000,
    documentation: "Maximum number of partitions in a DescribeTopicPartitions response.",
    min: 1,
  },
  "fetch.purgatory.purge.interval.requests": {
    type: "int",
    default: 1000,
    documentation: "Purge interval of Kafka's fetch request purgatory.",
    inert: "delayed requests are removed as soon as they complete",
  },
  "producer.purgatory.purge.interval.requests": {
    type: "int",
    default: 1000,
    documentation: "Purge interval of Kafka's produce request purgatory.",
    inert: "delayed requests are removed as soon as they complete",
  },
  "delete.records.purgatory.purge.interval.requests": {
    type: "int",
    default: 1,
    documentation: "Purge interval of Kafka's DeleteRecords request purgatory.",
    inert: "delayed requests are removed as soon as they complete",
  },

  "quota.window.num": {
    type: "int",
    default: 11,
    documentation: "Number of samples over which client quotas are measured.",
    ...low,
    min: 1,
  },
  "quota.window.size.seconds": {
    type: "int",
    default: 1,
    documentation: "Duration of each sample for client quotas.",
    ...low,
    min: 1,
  },
  "controller.quota.window.num": {
    type: "int",
    default: 11,
    documentation: "Number of samples over which controller mutation quotas are measured.",
    ...low,
    min: 1,
  },
  "controller.quota.window.size.seconds": {
    type: "int",
    default: 1,
    documentation: "Duration of each sample for controller mutation quotas.",
    ...low,
    min: 1,
  },
  "leader.replication.throttled.rate": {
    type: "long",
    default: LONG_MAX,
    documentation: "Maximum number of bytes per second that a leader sends to throttled replicas.",
    ...dynamic,
    onlyWhenSet: true,
    min: 0,
  },
  "follower.replication.throttled.rate": {
    type: "long",
    default: LONG_MAX,
    documentation: "Maximum number of bytes per second that a follower fetches for throttled replicas.",
    ...dynamic,
    onlyWhenSet: true,
    min: 0,
  },
  "replica.alter.log.dirs.io.max.bytes.per.second": {
    type: "long",
    default: LONG_MAX,
    documentation: "Maximum number of bytes per second that are copied when replicas move between log directories.",
    ...dynamic,
    min: 0,
    onlyWhenSet: true,
  },
  "replication.quota.window.num": {
    type: "int",
    default: 11,
    documentation: "Number of samples over which replication throttles are measured.",
    ...low,
    min: 1,
  },
  "replication.quota.window.size.seconds": {
    type: "int",
    default: 1,
    documentation: "Duration of each sample for replication throttles.",
    ...low,
    min: 1,
  },
  "alter.log.dirs.replication.quota.window.num": {
    type: "int",
    default: 11,
    documentation: "Number of samples over which the throttle on moves between log directories is measured.",
    ...low,
    min: 1,
  },
  "alter.log.dirs.replication.quota.window.size.seconds": {
    type: "int",
    default: 1,
    documentation: "Duration of each sample for the throttle on moves between log directories.",
    ...low,
    min: 1,
  },
  "metric.reporters": {
    type: "list",
    default: [],
    documentation: "Kafka's metrics plug-ins.",
    ...low,
    ...dynamic,
    inert: "metrics are at /metrics",
  },
  "metrics.num.samples": {
    type: "int",
    default: 2,
    documentation: "Number of samples over which Kafka's metrics are computed.",
    ...low,
    min: 1,
    inert: "metrics are at /metrics",
  },
  "metrics.sample.window.ms": {
    type: "long",
    default: 30_000,
    documentation: "Duration of each sample for Kafka's metrics.",
    ...low,
    min: 1,
    inert: "metrics are at /metrics",
  },
  "metrics.recording.level": {
    type: "string",
    default: "INFO",
    documentation: "Recording level of Kafka's metrics.",
    ...low,
    inert: "metrics are at /metrics",
  },
  "telemetry.max.bytes": {
    type: "int",
    default: 1_048_576,
    documentation: "Maximum size of the metrics that a client pushes in one request.",
    ...low,
    min: 1,
  },
} as const satisfies KeyDeclarations;
