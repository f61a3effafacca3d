// The public types of the testkit.
import type { KafkaErrorName } from "@moldau/base";
import type { ClientOptions, IncomingRecord, RecordToSend } from "@moldau/client";
import type { ClusterShape } from "@moldau/host";
import type { Telemetry } from "@moldau/telemetry";

export interface TestClusterOptions extends Partial<Omit<ClusterShape, "split" | "overrides" | "port">> {
  /**
   * Where the nodes run: `embedded` in this process (the default), `child` together in one child process, and `split`
   * each in its own child process. Only the nodes of a `split` cluster can be stopped individually.
   */
  mode?: "embedded" | "child" | "split";
  /** The number of brokers, whose node ids count from 1. Default: 1. */
  brokers?: number;
  /** The number of controllers: 1 (the default), 3 or 5. */
  controllers?: number;
  /** The number of coordinators. Default: 1. */
  coordinators?: number;
  /** The number of standalone gateways, if `advertise` is `ports`. Default: 1. */
  gateways?: number;
  /** Whether clients connect to the brokers (`self`, the default) or to standalone gateways (`ports`). */
  advertise?: "self" | "ports";
  /** The racks of the brokers and standalone gateways, which are assigned in turn. */
  racks?: readonly string[];
  /** The name and security protocol of a listener that `config` secures, instead of `tls` and `sasl`. Default: PLAINTEXT. */
  clientListener?: string;
  /** The data directory, which is kept. Default: a temporary directory, which is deleted. */
  dataDir?: string;
  /**
   * Gives the brokers a second listener, for clients beyond loopback. This is the `host:port` of the first broker, and further
   * brokers take the next ports. `advertiseExternally` changes the addresses that it advertises.
   */
  externalListener?: string;
  /** What the external listener advertises at first: a `host:port` for each broker. Default: the addresses that it listens at. */
  externalAddresses?: readonly string[];
  /** Configuration keys for all nodes. */
  config?: Readonly<Record<string, string>>;
  /** Only for an embedded cluster. */
  telemetry?: Telemetry;
  /** Roles pass objects to each other without encoding them, as they do in production when they share a process. */
  direct?: boolean;
  /** How long to wait for the cluster, or for a restarted node, to become ready. Default: 20 s. */
  readyMs?: number;
  /** Creates `__consumer_offsets` before the call returns. By default the first consumer group creates it. */
  offsetsTopic?: boolean;
  /** Encrypts client connections, with a new certificate authority (CA) that is in `client.tls`. */
  tls?: boolean;
  /**
   * Requires clients to authenticate, with PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512. The superuser `admin` is in
   * `client.sasl`. `users` has the passwords of further users, by name.
   */
  sasl?: boolean | { users: Readonly<Record<string, string>> };
  /** Also starts a schema registry, at `registryUrl`. */
  registry?: boolean;
  /** Also starts a REST proxy, at `restUrl`. It uses the registry if there is one. */
  rest?: boolean;
  /** Also starts a SQL server, at `sqlUrl`. It runs in a child process, whose heap `memoryMb` limits. `functionsDir` is a folder with custom functions. */
  sql?: boolean | { functionsDir?: string; memoryMb?: number };
  /** Also starts a Connect worker, at `connectUrl`. `config` has keys of the worker, such as `plugin.path`. */
  connect?: boolean | { config?: Readonly<Record<string, string>> };
  /** Files or folders for `moldau apply`. They are applied before the call returns, and again by `reset()`. */
  apply?: string | readonly string[];
  /** The folder with the secrets of these files, and for generated passwords. Default: `secrets` in `dataDir`. */
  secretsDir?: string;
}

export type NodeRole = "controller" | "broker" | "coordinator" | "gateway";

/** A node id, or a role, which selects the first node with that role. */
export type NodeSelector = number | NodeRole;

export interface TestNode {
  readonly nodeId: number;
  readonly roles: readonly NodeRole[];
}

/** What `moldau/client` needs to connect. Certificates and keys are PEM text. */
export interface TestClientOptions extends Pick<ClientOptions, "bootstrap"> {
  readonly tls?: { ca: string; cert: string; key: string };
  readonly sasl?: { mechanism: "PLAIN"; username: string; password: string };
}

export interface TopicToCreate {
  /** Default: the cluster's `num.partitions`. */
  partitions?: number;
  /** Default: `default.replication.factor` if the cluster's `config` sets it, else the number of brokers, up to 3. */
  replicationFactor?: number;
  configs?: Readonly<Record<string, string>>;
  /** A string is the value of a record without a key. */
  records?: readonly (string | Omit<RecordToSend, "topic">)[];
}

export interface WaitOptions {
  /** Default: 20 s. */
  timeoutMs?: number;
}

/** The APIs whose requests `failRequests` and `delayRequests` can affect. */
export type ApiName =
  | "Produce"
  | "Fetch"
  | "ListOffsets"
  | "Metadata"
  | "FindCoordinator"
  | "JoinGroup"
  | "SyncGroup"
  | "Heartbeat"
  | "LeaveGroup"
  | "ConsumerGroupHeartbeat"
  | "OffsetCommit"
  | "OffsetFetch"
  | "OffsetDelete"
  | "OffsetForLeaderEpoch"
  | "InitProducerId"
  | "AddPartitionsToTxn"
  | "AddOffsetsToTxn"
  | "TxnOffsetCommit"
  | "EndTxn"
  | "ShareGroupHeartbeat"
  | "ShareFetch"
  | "ShareAcknowledge"
  | "ReadShareGroupState"
  | "StreamsGroupHeartbeat"
  | "CreateTopics"
  | "DeleteTopics"
  | "CreatePartitions"
  | "DeleteRecords"
  | "DescribeConfigs"
  | "AlterConfigs"
  | "IncrementalAlterConfigs"
  | "ListGroups"
  | "DescribeGroups"
  | "ConsumerGroupDescribe"
  | "DeleteGroups"
  | "DescribeCluster"
  | "SaslAuthenticate";

export interface RequestSelector {
  /** The name of one of Kafka's APIs, such as Produce, Fetch or OffsetCommit. */
  api: ApiName;
  /** Only the requests of this client. Default: those of all clients. */
  clientId?: string;
  /** How many requests are affected, in the whole cluster. Default: 1. `Infinity` lasts until the fault is cleared. */
  count?: number;
}

export interface RequestFault {
  /** How many requests the fault has affected. */
  hits(): number;
  /** Ends the fault, and releases the requests that it is delaying. */
  clear(): Promise<void>;
}

/** A cluster for tests. */
export interface TestCluster {
  /** For a client's `bootstrap` or `brokers` option. */
  readonly bootstrap: readonly string[];
  /** The options for `moldau/client`, including those for TLS and SASL. */
  readonly client: TestClientOptions;
  readonly nodes: readonly TestNode[];
  readonly dataDir: string;
  /** Defined if the options enable these services. */
  readonly registryUrl?: string | undefined;
  readonly restUrl?: string | undefined;
  readonly sqlUrl?: string | undefined;
  readonly connectUrl?: string | undefined;

  /** Creates topics, by name, and produces their records in order. */
  createTopics(topics: Readonly<Record<string, TopicToCreate>>): Promise<void>;
  /**
   * Waits until a topic has at least `count` committed records, and returns all of them by partition and offset. The
   * topic need not exist yet.
   */
  waitForRecords(topic: string, count: number, options?: WaitOptions): Promise<IncomingRecord[]>;
  /**
   * Waits until a group has processed every committed record of its topics, which are by default those that it is
   * assigned or has offsets for. A consumer group must commit its offsets, and a share group must acknowledge. The loops
   * of `moldau/client` in the same process commit at once.
   */
  waitForGroup(groupId: string, options?: WaitOptions & { topics?: readonly string[] }): Promise<void>;
  /**
   * Waits until the cluster has reacted to all earlier changes: every node has the same metadata, partitions have their leaders
   * and in-sync replicas, coordinators have loaded their groups, due uploads are done, and mirrors have copied what they have
   * seen at their sources. It does not wait for what needs a stopped node, but needs an active controller.
   */
  settled(options?: WaitOptions): Promise<void>;
  /**
   * Ends the delays and retry backoffs of a share group's jobs, and sends the next job of each schedule of its topics, instead of at its
   * time. Returns the number of these jobs. It does not wait for them to run.
   */
  makeJobsDue(groupId: string): Promise<number>;
  /**
   * Clears all faults, starts stopped nodes, and deletes all topics, groups, schemas, connectors and SQL sources. Users,
   * ACLs, quotas and the configuration remain.
   */
  reset(): Promise<void>;

  /** Stops a node cleanly, as SIGTERM does: its leaders and clients first move to other nodes. */
  stopNode(node: NodeSelector): Promise<void>;
  /** Ends a node's process with SIGKILL. */
  killNode(node: NodeSelector): Promise<void>;
  /** Starts a stopped node with its data and ports, and waits until it is ready. */
  startNode(node: NodeSelector): Promise<void>;
  /** Stops a node cleanly if it is running, and starts it again. */
  restartNode(node: NodeSelector): Promise<void>;
  /** The node id of a partition's leader. */
  leaderOf(topic: string, partition?: number): Promise<number>;
  /** Makes another broker the leader and preferred leader of a partition, and returns its node id. */
  moveLeader(topic: string, options?: WaitOptions & { partition?: number; to?: number }): Promise<number>;
  /** Closes the connections of one client, or of all clients, and returns their number. Pending responses are lost. */
  cutConnections(options?: { clientId?: string }): Promise<number>;
  /**
   * Responds to the next requests of an API with an error. The requests have no effect unless `applied` is set, which
   * imitates a write that succeeds although its client receives an error.
   */
  failRequests(
    fault: RequestSelector & {
      /** The name of one of Kafka's errors, such as NOT_ENOUGH_REPLICAS. */
      error: Exclude<KafkaErrorName, "NONE">;
      /** The request takes effect although it fails. */
      applied?: boolean;
    },
  ): Promise<RequestFault>;
  /** Holds the next requests of an API before they are handled. Later requests of the same connection wait too. */
  delayRequests(
    fault: RequestSelector & {
      /** How long each request is held. */
      delayMs: number;
    },
  ): Promise<RequestFault>;
  /**
   * Removes a member from its group, as an expired session does, and returns its member id. Without `memberId` and
   * `clientId`, the group must have exactly one member.
   */
  expireMember(groupId: string, member?: { memberId?: string; clientId?: string }): Promise<string>;

  /**
   * Restarts the cluster with these addresses for its external listener: a `host:port` for each broker, in the order of their
   * node ids. The mapped ports of a container are known only after its start.
   */
  advertiseExternally(addresses: readonly string[]): Promise<void>;
  /** Metrics of all roles, as Prometheus text. */
  metrics(): Promise<string>;
  /** Stops cleanly, then starts with the same data and ports. */
  restart(): Promise<void>;
  /**
   * Stops the cluster, and deletes the data if this cluster created the directory. After `connectCluster`, it only
   * closes this object's connections.
   */
  stop(): Promise<void>;
  /** Calls `stop`; supports `await using`. */
  [Symbol.asyncDispose](): Promise<void>;
}
