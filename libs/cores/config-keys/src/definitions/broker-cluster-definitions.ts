import { define, splitList, type ConfigDefinition } from "./definition";

const high = { importance: "high" } as const;
const low = { importance: "low" } as const;

/** What is wrong with a list of `id@host:port`. */
export function voters(value: string): string | undefined {
  const wrong = splitList(value).find((item) => !/^\d+@(\[[^\]]*\]|[^:@[\]]+):\d+$/.test(item));
  return wrong === undefined ? undefined : `"${wrong}" is not id@host:port, e.g. 201@127.0.0.1:19293`;
}

function addresses(value: string): string | undefined {
  const wrong = splitList(value).find((item) => !/^(\[[^\]]*\]|[^:@[\]]+):\d+$/.test(item));
  return wrong === undefined ? undefined : `"${wrong}" is not host:port, e.g. 127.0.0.1:19293`;
}

/** Keys about nodes, replication and the quorum. Source: KRaftConfigs, QuorumConfig, ReplicationConfigs. */
export const brokerClusterRows: readonly ConfigDefinition[] = [
  define(
    "int",
    "node.id",
    null,
    "Id of this node, unique in the cluster. A gateway or coordinator without one chooses its own.",
    {
      ...high,
      min: 0,
      synonyms: [{ key: "broker.id", scale: 1 }],
    },
  ),
  define("int", "broker.id", -1, "Older name of node.id.", { ...high, synonyms: [{ key: "node.id", scale: 1 }] }),
  define("list", "process.roles", null, "Roles of this process.", {
    ...high,
    allowed: ["controller", "broker", "coordinator", "gateway"],
  }),
  define(
    "string",
    "broker.rack",
    null,
    "The rack of this node. Replicas of a partition are spread over racks, and clients reach a broker through a gateway in its rack.",
  ),
  define(
    "int",
    "initial.broker.registration.timeout.ms",
    60_000,
    "How long a starting broker keeps trying to register with the controller.",
    {
      inert: "a node tries to register until it is stopped",
    },
  ),
  define("int", "broker.heartbeat.interval.ms", 2000, "How often a node sends a heartbeat to the controller."),
  define(
    "int",
    "broker.session.timeout.ms",
    9000,
    "Time without a heartbeat after which the controller fences a node.",
  ),
  define(
    "boolean",
    "controlled.shutdown.enable",
    true,
    "Whether a broker moves its partition leadership to other brokers before it shuts down.",
  ),
  define(
    "list",
    "config.providers",
    "",
    "Config providers that resolve ${provider:path:key} in values. Kafka's " +
      "providers for environment variables, files and directories are built in.",
    { mode: "cluster-wide", ...low },
  ),
  define("long", "server.max.startup.time.ms", "9223372036854775807", "Maximum time that startup may take.", {
    min: 0,
    inert: "startup has no time limit",
  }),

  define(
    "list",
    "controller.quorum.voters",
    "",
    "The voters of the controller quorum: id@host:port, separated by commas.",
    {
      ...high,
      check: voters,
    },
  ),
  define("list", "controller.quorum.bootstrap.servers", "", "Controller addresses used to discover a dynamic quorum.", {
    ...high,
    check: addresses,
  }),
  define(
    "boolean",
    "controller.quorum.auto.join.enable",
    false,
    "Whether a controller that is not a voter joins the quorum as soon as it has caught up with the metadata log.",
    low,
  ),
  define(
    "int",
    "controller.quorum.election.timeout.ms",
    1000,
    "Time after which an election without a winner is repeated. A random delay of up to the same length is added.",
    high,
  ),
  define(
    "int",
    "controller.quorum.fetch.timeout.ms",
    2000,
    "Time without contact with the leader after which a controller starts " +
      "an election; some controllers start after half this time.",
    high,
  ),
  define("int", "controller.quorum.election.backoff.max.ms", 1000, "Maximum backoff between two elections.", {
    ...high,
    inert: "controller.quorum.election.timeout.ms is the interval between two elections",
  }),
  define(
    "int",
    "controller.quorum.append.linger.ms",
    25,
    "How long the quorum leader accumulates records before writing them.",
    {
      inert: "records are written immediately, and records that arrive during a write are batched into the next write",
    },
  ),
  define("int", "controller.quorum.request.timeout.ms", 2000, "Timeout for requests within the controller quorum.", {
    inert: "a lost message is resent with the next heartbeat",
  }),
  define(
    "int",
    "controller.quorum.retry.backoff.ms",
    20,
    "Backoff before a request within the controller quorum is retried.",
    {
      ...low,
      inert: "a lost message is resent with the next heartbeat",
    },
  ),
  define("int", "controller.socket.timeout.ms", 30_000, "Timeout for requests to the controller.", {
    inert: "requests between nodes have fixed timeouts of 1 to 10 seconds",
  }),
  define("string", "metadata.log.dir", null, "Directory of the metadata log; default: the first of log.dirs.", {
    ...high,
    synonyms: [
      { key: "log.dirs", scale: 1 },
      { key: "log.dir", scale: 1 },
    ],
  }),
  define("int", "metadata.log.segment.bytes", 16_777_216, "Size at which a segment of the metadata log is rolled.", {
    ...high,
    min: 12,
  }),
  define("long", "metadata.log.segment.ms", 604_800_000, "Age at which a segment of the metadata log is rolled.", {
    ...high,
    inert: "segments are rolled by size only",
  }),
  define(
    "long",
    "metadata.log.max.record.bytes.between.snapshots",
    20_971_520,
    "Number of bytes written to the metadata log after which a snapshot is taken.",
    { ...high, min: 1 },
  ),
  define("long", "metadata.log.max.snapshot.interval.ms", 3_600_000, "Maximum time between metadata snapshots.", {
    ...high,
    min: 0,
  }),
  define(
    "long",
    "metadata.max.retention.bytes",
    104_857_600,
    "Total size of the metadata log and snapshots above which the oldest are deleted.",
    { ...high, inert: "the log is deleted as soon as a snapshot covers it" },
  ),
  define(
    "long",
    "metadata.max.retention.ms",
    604_800_000,
    "Age at which metadata log segments and snapshots are deleted.",
    {
      ...high,
      inert: "the log is deleted as soon as a snapshot covers it",
    },
  ),
  define(
    "int",
    "metadata.max.idle.interval.ms",
    500,
    "How often an idle quorum leader writes a no-op record; 0 disables it.",
    { ...low, min: 0, inert: "the leader sends heartbeats instead" },
  ),

  define(
    "long",
    "replica.lag.time.max.ms",
    30_000,
    "How long a follower may lag before it is removed from the ISR.",
    high,
  ),
  define("int", "replica.socket.timeout.ms", 30_000, "Timeout for a follower's fetch request.", {
    ...high,
    inert: "a fetch times out 10 seconds after replica.fetch.wait.max.ms",
  }),
  define("int", "replica.socket.receive.buffer.bytes", 65_536, "SO_RCVBUF of followers' connections.", {
    ...high,
    inert: "roles communicate over gRPC",
  }),
  define("int", "replica.fetch.max.bytes", 1_048_576, "Maximum number of bytes per partition in a follower's fetch.", {
    min: 0,
  }),
  define("int", "replica.fetch.wait.max.ms", 500, "Maximum time that a follower's fetch waits for new records.", high),
  define(
    "int",
    "replica.fetch.min.bytes",
    1,
    "Minimum number of bytes that a follower's fetch waits for. A replication stream does not wait.",
    high,
  ),
  define(
    "int",
    "replica.fetch.backoff.ms",
    1000,
    "Backoff before a failed fetch is retried (at most 100 ms), and before a partition rejoins the replication stream.",
    { min: 0 },
  ),
  define(
    "boolean",
    "moldau.replication.stream.enable",
    true,
    "Whether leaders push batches to in-sync followers, on a separate connection to the same port. Otherwise " +
      "followers fetch, as in Kafka. Both brokers must enable it, and also moldau.bulk.lane.enable.",
  ),
  define(
    "int",
    "moldau.replication.stream.window.bytes",
    16_777_216,
    "Maximum number of bytes that a leader pushes to one follower before the follower has written them. " +
      "A partition whose batch does not fit goes back to fetching.",
    { min: 4096, max: 67_108_864 },
  ),
  define("int", "replica.fetch.response.max.bytes", 10_485_760, "Maximum size of a fetch response to a follower.", {
    min: 0,
  }),
  define("int", "num.replica.fetchers", 1, "Number of replica fetchers for each source broker.", {
    ...high,
    mode: "cluster-wide",
    min: 1,
    inert: "one fetcher for each source broker replicates all its partitions",
  }),
  define(
    "long",
    "replica.high.watermark.checkpoint.interval.ms",
    5000,
    "How often high watermarks are checkpointed to disk.",
    high,
  ),
  define(
    "string",
    "replica.selector.class",
    null,
    "The selector that chooses a preferred read replica for a consumer (follower fetching).",
    {
      check: (value) =>
        value === "" || /(^|\.)(RackAwareReplicaSelector|LeaderSelector)$/.test(value)
          ? undefined
          : `"${value}" is not org.apache.kafka.common.replica.RackAwareReplicaSelector or LeaderSelector`,
    },
  ),
  define(
    "boolean",
    "auto.leader.rebalance.enable",
    true,
    "Whether leadership returns to preferred replicas automatically.",
    high,
  ),
  define(
    "long",
    "leader.imbalance.check.interval.seconds",
    300,
    "How often the controller checks for leader imbalance.",
    {
      ...high,
      min: 1,
    },
  ),
  define(
    "int",
    "leader.imbalance.per.broker.percentage",
    10,
    "Percentage of a broker's preferred partitions that may have another leader before leadership is rebalanced.",
    { ...high, min: 0, max: 100 },
  ),
  define(
    "long",
    "unclean.leader.election.interval.ms",
    300_000,
    "How often the controller checks for partitions that need an unclean leader election.",
    { min: 1 },
  ),
];
