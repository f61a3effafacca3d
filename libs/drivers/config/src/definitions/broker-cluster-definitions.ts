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
  define("int", "node.id", null, "Id of this node, unique in the cluster.", {
    ...high,
    min: 0,
    synonyms: [{ key: "broker.id", scale: 1 }],
  }),
  define("int", "broker.id", -1, "Older name of node.id.", { ...high, synonyms: [{ key: "node.id", scale: 1 }] }),
  define("list", "process.roles", null, "Roles of this process.", {
    ...high,
    allowed: ["controller", "broker", "coordinator", "gateway"],
  }),
  define("string", "broker.rack", null, "The rack of this node; replicas of a partition are spread over racks."),
  define("int", "initial.broker.registration.timeout.ms", 60_000, "How long a starting broker tries to register.", {
    inert: "a node tries to register until it is stopped",
  }),
  define("int", "broker.heartbeat.interval.ms", 2000, "How often a node reports to the controller."),
  define("int", "broker.session.timeout.ms", 9000, "Silence after which the controller fences a node."),
  define(
    "boolean",
    "controlled.shutdown.enable",
    true,
    "Whether a stopping broker first moves its leaders to other brokers.",
  ),
  define(
    "list",
    "config.providers",
    "",
    "Kafka's own providers for ${provider:path:key} in values: environment, files, directories.",
    { mode: "cluster-wide", ...low },
  ),
  define("long", "server.max.startup.time.ms", "9223372036854775807", "How long a start may take.", {
    min: 0,
    inert: "a start may take any time",
  }),

  define("list", "controller.quorum.voters", "", "The controllers: id@host:port, separated by commas.", {
    ...high,
    check: voters,
  }),
  define("list", "controller.quorum.bootstrap.servers", "", "Addresses to find a quorum whose voters change.", {
    ...high,
    check: addresses,
  }),
  define(
    "boolean",
    "controller.quorum.auto.join.enable",
    false,
    "Whether a controller that is not a voter joins the quorum as soon as it has the log.",
    low,
  ),
  define(
    "int",
    "controller.quorum.election.timeout.ms",
    1000,
    "Time after which an election without a winner is repeated, plus a random part of as much again.",
    high,
  ),
  define(
    "int",
    "controller.quorum.fetch.timeout.ms",
    2000,
    "Silence after which a controller gives up its leader and starts an election; some do so after half of it.",
    high,
  ),
  define("int", "controller.quorum.election.backoff.max.ms", 1000, "The longest wait between two elections.", {
    ...high,
    inert: "controller.quorum.election.timeout.ms is the pause between two elections",
  }),
  define(
    "int",
    "controller.quorum.append.linger.ms",
    25,
    "How long the quorum's leader collects records before it writes.",
    { inert: "records are written at once, and those that arrive during a write share the next one" },
  ),
  define("int", "controller.quorum.request.timeout.ms", 2000, "How long a request within the quorum may take.", {
    inert: "a lost message is repeated with the next heartbeat",
  }),
  define("int", "controller.quorum.retry.backoff.ms", 20, "Pause before a request within the quorum is repeated.", {
    ...low,
    inert: "a lost message is repeated with the next heartbeat",
  }),
  define("int", "controller.socket.timeout.ms", 30_000, "How long a request to the controller may take.", {
    inert: "requests between nodes have time limits of their own, 1 to 10 seconds",
  }),
  define("string", "metadata.log.dir", null, "Directory of the metadata log; default: the first of log.dirs.", {
    ...high,
    synonyms: [
      { key: "log.dirs", scale: 1 },
      { key: "log.dir", scale: 1 },
    ],
  }),
  define("int", "metadata.log.segment.bytes", 16_777_216, "Size at which a segment of the metadata log is closed.", {
    ...high,
    min: 12,
  }),
  define("long", "metadata.log.segment.ms", 604_800_000, "Age at which a segment of the metadata log is closed.", {
    ...high,
    inert: "only its size closes a segment",
  }),
  define(
    "long",
    "metadata.log.max.record.bytes.between.snapshots",
    20_971_520,
    "Bytes of metadata log after which a snapshot is taken.",
    { ...high, min: 1 },
  ),
  define("long", "metadata.log.max.snapshot.interval.ms", 3_600_000, "Time after which a snapshot is taken.", {
    ...high,
    min: 0,
  }),
  define(
    "long",
    "metadata.max.retention.bytes",
    104_857_600,
    "Size of metadata log and snapshots above which the oldest are deleted.",
    { ...high, inert: "the log is deleted as soon as a snapshot covers it" },
  ),
  define("long", "metadata.max.retention.ms", 604_800_000, "Age at which metadata log and snapshots are deleted.", {
    ...high,
    inert: "the log is deleted as soon as a snapshot covers it",
  }),
  define(
    "int",
    "metadata.max.idle.interval.ms",
    500,
    "How often an idle leader of the quorum writes, as a sign of life; 0 for never.",
    { ...low, min: 0, inert: "the leader sends heartbeats instead" },
  ),

  define("long", "replica.lag.time.max.ms", 30_000, "How long a follower may lag before it leaves the ISR.", high),
  define("int", "replica.socket.timeout.ms", 30_000, "How long a follower's read may take.", {
    ...high,
    inert: "a read may take 10 seconds longer than replica.fetch.wait.max.ms",
  }),
  define("int", "replica.socket.receive.buffer.bytes", 65_536, "SO_RCVBUF of followers' connections.", {
    ...high,
    inert: "roles reach each other through gRPC",
  }),
  define("int", "replica.fetch.max.bytes", 1_048_576, "Bytes of one partition that a follower reads at a time.", {
    min: 0,
  }),
  define("int", "replica.fetch.wait.max.ms", 500, "How long a follower's read waits for new records.", high),
  define("int", "replica.fetch.min.bytes", 1, "Bytes that a follower's read waits for.", high),
  define("int", "replica.fetch.backoff.ms", 1000, "Pause before a failed read is repeated.", { min: 0 }),
  define("int", "replica.fetch.response.max.bytes", 10_485_760, "Maximum size of a fetch response to a follower.", {
    min: 0,
  }),
  define("int", "num.replica.fetchers", 1, "Readers that a follower has for each leader.", {
    ...high,
    mode: "cluster-wide",
    min: 1,
    inert: "one reader for each leader reads all its partitions",
  }),
  define("long", "replica.high.watermark.checkpoint.interval.ms", 5000, "How often high watermarks are saved.", high),
  define("string", "replica.selector.class", null, "How a replica near the consumer is chosen.", {
    check: (value) =>
      value === "" || /(^|\.)(RackAwareReplicaSelector|LeaderSelector)$/.test(value)
        ? undefined
        : `"${value}" is not org.apache.kafka.common.replica.RackAwareReplicaSelector or LeaderSelector`,
  }),
  define(
    "boolean",
    "auto.leader.rebalance.enable",
    true,
    "Whether leadership returns to preferred replicas automatically.",
    high,
  ),
  define("long", "leader.imbalance.check.interval.seconds", 300, "How often leadership is checked for balance.", {
    ...high,
    min: 1,
  }),
  define(
    "int",
    "leader.imbalance.per.broker.percentage",
    10,
    "Share of a broker's preferred partitions that may have another leader before leadership returns.",
    { ...high, min: 0, max: 100 },
  ),
  define(
    "long",
    "unclean.leader.election.interval.ms",
    300_000,
    "How often the controller looks for partitions to elect uncleanly.",
    { min: 1 },
  ),
];
