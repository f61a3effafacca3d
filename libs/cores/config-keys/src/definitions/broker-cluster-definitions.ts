import { type KeyDeclarations, LONG_MAX, splitList } from "./definition";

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
export const brokerClusterRows = {
  "node.id": {
    type: "int",
    documentation: "Id of this node, unique in the cluster. A gateway or coordinator without one chooses its own.",
    ...high,
    min: 0,
    synonyms: [{ key: "broker.id", scale: 1 }],
  },
  "broker.id": {
    type: "int",
    default: -1,
    documentation: "Older name of node.id.",
    ...high,
    synonyms: [{ key: "node.id", scale: 1 }],
  },
  "process.roles": {
    type: "list",
    documentation: "Roles of this process.",
    ...high,
    values: ["controller", "broker", "coordinator", "gateway"],
  },
  "broker.rack": {
    type: "string",
    documentation:
      "The rack of this node. Replicas of a partition are spread over racks, and clients reach a broker through a gateway in its rack.",
  },
  "initial.broker.registration.timeout.ms": {
    type: "int",
    default: 60_000,
    documentation: "How long a starting broker keeps trying to register with the controller.",
    inert: "a node tries to register until it is stopped",
  },
  "broker.heartbeat.interval.ms": {
    type: "int",
    default: 2000,
    documentation: "How often a node sends a heartbeat to the controller.",
  },
  "broker.session.timeout.ms": {
    type: "int",
    default: 9000,
    documentation: "Time without a heartbeat after which the controller fences a node.",
  },
  "controlled.shutdown.enable": {
    type: "boolean",
    default: true,
    documentation: "Whether a broker moves its partition leadership to other brokers before it shuts down.",
  },
  "config.providers": {
    type: "list",
    default: [],
    documentation:
      "Config providers that resolve ${provider:path:key} in values. " +
      "Kafka's providers for environment variables, files and directories are built in.",
    mode: "cluster-wide",
    ...low,
  },
  "server.max.startup.time.ms": {
    type: "long",
    default: LONG_MAX,
    documentation: "Maximum time that startup may take.",
    min: 0,
    inert: "startup has no time limit",
  },

  "controller.quorum.voters": {
    type: "list",
    default: [],
    documentation: "The voters of the controller quorum: id@host:port, separated by commas.",
    ...high,
    check: voters,
  },
  "controller.quorum.bootstrap.servers": {
    type: "list",
    default: [],
    documentation: "Controller addresses used to discover a dynamic quorum.",
    ...high,
    check: addresses,
  },
  "controller.quorum.auto.join.enable": {
    type: "boolean",
    default: false,
    documentation:
      "Whether a controller that is not a voter joins the quorum as soon as it has caught up with the metadata log.",
    ...low,
  },
  "controller.quorum.election.timeout.ms": {
    type: "int",
    default: 1000,
    documentation:
      "Time after which an election without a winner is repeated. A random delay of up to the same length is added.",
    ...high,
  },
  "controller.quorum.fetch.timeout.ms": {
    type: "int",
    default: 2000,
    documentation:
      "Time without contact with the leader after which a controller starts an election; " +
      "some controllers start after half this time.",
    ...high,
  },
  "controller.quorum.election.backoff.max.ms": {
    type: "int",
    default: 1000,
    documentation: "Maximum backoff between two elections.",
    ...high,
    inert: "controller.quorum.election.timeout.ms is the interval between two elections",
  },
  "controller.quorum.append.linger.ms": {
    type: "int",
    default: 25,
    documentation: "How long the quorum leader accumulates records before writing them.",
    inert: "records are written immediately, and records that arrive during a write are batched into the next write",
  },
  "controller.quorum.request.timeout.ms": {
    type: "int",
    default: 2000,
    documentation: "Timeout for requests within the controller quorum.",
    inert: "a lost message is resent with the next heartbeat",
  },
  "controller.quorum.retry.backoff.ms": {
    type: "int",
    default: 20,
    documentation: "Backoff before a request within the controller quorum is retried.",
    ...low,
    inert: "a lost message is resent with the next heartbeat",
  },
  "controller.socket.timeout.ms": {
    type: "int",
    default: 30_000,
    documentation: "Timeout for requests to the controller.",
    inert: "requests between nodes have fixed timeouts of 1 to 10 seconds",
  },
  "metadata.log.dir": {
    type: "string",
    documentation: "Directory of the metadata log; default: the first of log.dirs.",
    ...high,
    synonyms: [
      { key: "log.dirs", scale: 1 },
      { key: "log.dir", scale: 1 },
    ],
  },
  "metadata.log.segment.bytes": {
    type: "int",
    default: 16_777_216,
    documentation: "Size at which a segment of the metadata log is rolled.",
    ...high,
    min: 12,
  },
  "metadata.log.segment.ms": {
    type: "long",
    default: 604_800_000,
    documentation: "Age at which a segment of the metadata log is rolled.",
    ...high,
    inert: "segments are rolled by size only",
  },
  "metadata.log.max.record.bytes.between.snapshots": {
    type: "long",
    default: 20_971_520,
    documentation: "Number of bytes written to the metadata log after which a snapshot is taken.",
    ...high,
    min: 1,
  },
  "metadata.log.max.snapshot.interval.ms": {
    type: "long",
    default: 3_600_000,
    documentation: "Maximum time between metadata snapshots.",
    ...high,
    min: 0,
  },
  "metadata.max.retention.bytes": {
    type: "long",
    default: 104_857_600,
    documentation: "Total size of the metadata log and snapshots above which the oldest are deleted.",
    ...high,
    inert: "the log is deleted as soon as a snapshot covers it",
  },
  "metadata.max.retention.ms": {
    type: "long",
    default: 604_800_000,
    documentation: "Age at which metadata log segments and snapshots are deleted.",
    ...high,
    inert: "the log is deleted as soon as a snapshot covers it",
  },
  "metadata.max.idle.interval.ms": {
    type: "int",
    default: 500,
    documentation: "How often an idle quorum leader writes a no-op record; 0 disables it.",
    ...low,
    min: 0,
    inert: "the leader sends heartbeats instead",
  },

  "replica.lag.time.max.ms": {
    type: "long",
    default: 30_000,
    documentation: "How long a follower may lag before it is removed from the ISR.",
    ...high,
  },
  "replica.socket.timeout.ms": {
    type: "int",
    default: 30_000,
    documentation: "Timeout for a follower's fetch request.",
    ...high,
    inert: "a fetch times out 10 seconds after replica.fetch.wait.max.ms",
  },
  "replica.socket.receive.buffer.bytes": {
    type: "int",
    default: 65_536,
    documentation: "SO_RCVBUF of followers' connections.",
    ...high,
    inert: "roles communicate over gRPC",
  },
  "replica.fetch.max.bytes": {
    type: "int",
    default: 1_048_576,
    documentation: "Maximum number of bytes per partition in a follower's fetch.",
    min: 0,
  },
  "replica.fetch.wait.max.ms": {
    type: "int",
    default: 500,
    documentation: "Maximum time that a follower's fetch waits for new records.",
    ...high,
  },
  "replica.fetch.min.bytes": {
    type: "int",
    default: 1,
    documentation: "Minimum number of bytes that a follower's fetch waits for. A replication stream does not wait.",
    ...high,
  },
  "replica.fetch.backoff.ms": {
    type: "int",
    default: 1000,
    documentation:
      "Backoff before a failed fetch is retried (at most 100 ms), and before a partition rejoins the replication stream.",
    min: 0,
  },
  "moldau.replication.stream.enable": {
    type: "boolean",
    default: true,
    documentation:
      "Whether leaders push batches to in-sync followers, on a separate connection to the same port. " +
      "Otherwise followers fetch, as in Kafka. Both brokers must enable it, and also moldau.bulk.lane.enable.",
  },
  "moldau.replication.stream.window.bytes": {
    type: "int",
    default: 16_777_216,
    documentation:
      "Maximum number of bytes that a leader pushes to one follower before the follower has written them. " +
      "A partition whose batch does not fit goes back to fetching.",
    min: 4096,
    max: 67_108_864,
  },
  "replica.fetch.response.max.bytes": {
    type: "int",
    default: 10_485_760,
    documentation: "Maximum size of a fetch response to a follower.",
    min: 0,
  },
  "num.replica.fetchers": {
    type: "int",
    default: 1,
    documentation: "Number of replica fetchers for each source broker.",
    ...high,
    mode: "cluster-wide",
    min: 1,
    inert: "one fetcher for each source broker replicates all its partitions",
  },
  "replica.high.watermark.checkpoint.interval.ms": {
    type: "long",
    default: 5000,
    documentation: "How often high watermarks are checkpointed to disk.",
    ...high,
  },
  "replica.selector.class": {
    type: "string",
    documentation: "The selector that chooses a preferred read replica for a consumer (follower fetching).",
    check: (value) =>
      value === "" || /(^|\.)(RackAwareReplicaSelector|LeaderSelector)$/.test(value)
        ? undefined
        : `"${value}" is not org.apache.kafka.common.replica.RackAwareReplicaSelector or LeaderSelector`,
  },
  "auto.leader.rebalance.enable": {
    type: "boolean",
    default: true,
    documentation: "Whether leadership returns to preferred replicas automatically.",
    ...high,
  },
  "leader.imbalance.check.interval.seconds": {
    type: "long",
    default: 300,
    documentation: "How often the controller checks for leader imbalance.",
    ...high,
    min: 1,
  },
  "leader.imbalance.per.broker.percentage": {
    type: "int",
    default: 10,
    documentation:
      "Percentage of a broker's preferred partitions that may have another leader before leadership is rebalanced.",
    ...high,
    min: 0,
    max: 100,
  },
  "unclean.leader.election.interval.ms": {
    type: "long",
    default: 300_000,
    documentation: "How often the controller checks for partitions that need an unclean leader election.",
    min: 1,
  },
} as const satisfies KeyDeclarations;
