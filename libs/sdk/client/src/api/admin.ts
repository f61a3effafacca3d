// Public types for administration.
import type { RebalanceSummary } from "@moldau/protocol";
import type { KafkaClientErrorShape, PartitionOutcome, TopicPartitionName } from "./outcomes";
import type { IncomingRecord } from "./records";
import type { SecurityAdmin } from "./security";

export interface TopicDescription {
  name: string;
  topicId: string;
  internal: boolean;
  partitions: {
    partition: number;
    leader: number;
    leaderEpoch: number;
    replicas: number[];
    isr: number[];
    offline: number[];
    /** KIP-966: replicas that may be elected though they are not in sync; null or absent where the cluster does not report them. */
    eligibleLeaderReplicas?: number[] | null;
    lastKnownEligibleLeaderReplicas?: number[] | null;
  }[];
}

/** A partition that is moving to other replicas. `replicas` includes those being added and those being removed. */
export interface Reassignment {
  topic: string;
  partition: number;
  replicas: number[];
  adding: number[];
  removing: number[];
}

export type ConfigResourceType = "topic" | "broker" | "broker-logger" | "client-metrics" | "group";

export interface ConfigResourceName {
  type: ConfigResourceType;
  /** For a broker or a broker logger, the node id; an empty broker name means all brokers. */
  name: string;
}

export interface ConfigEntry {
  name: string;
  value: string | null;
  /** `DescribeConfigsResponse.ConfigSource`: 1 topic, 2 broker, 3 all brokers, 4 static, 5 default, 6 logger, 7 metrics, 8 group. */
  source: number;
  readOnly: boolean;
  sensitive: boolean;
  isDefault: boolean;
  documentation: string | null;
  /** `DescribeConfigsResponse.ConfigType`; 0 where the cluster is too old to report it. */
  type: number;
  /** All places where the key is set, the effective one first. Empty unless synonyms were requested. */
  synonyms: { name: string; value: string | null; source: number }[];
}

export interface GroupDescription {
  groupId: string;
  /** `classic`, or `consumer` for KIP-848 groups. */
  type: "classic" | "consumer";
  state: string;
  protocolType: string;
  /** The assignor, for consumer groups. */
  protocol: string;
  coordinator: number;
  /** KIP-848 groups only: the group's epoch, and the epoch that the current assignment was computed for. */
  groupEpoch?: number;
  targetAssignmentEpoch?: number;
  members: {
    memberId: string;
    instanceId: string | null;
    clientId: string;
    host: string;
    /** From the consumer protocol; empty for other protocol types. */
    assignment: { topic: string; partitions: number[] }[];
    /**
     * KIP-848 groups only. `upgraded`: whether this member speaks the new protocol; absent where the cluster does not report it.
     */
    memberEpoch?: number;
    targetAssignment?: { topic: string; partitions: number[] }[];
    upgraded?: boolean;
  }[];
  /** The last rebalances, oldest first; empty with Apache Kafka, which does not report them. */
  rebalances: readonly RebalanceSummary[];
}

/** The state of a transaction. */
export interface TransactionDescription {
  transactionalId: string;
  coordinator: number;
  /** Empty, Ongoing, PrepareCommit, PrepareAbort, CompleteCommit, CompleteAbort, … */
  state: string;
  producerId: number;
  producerEpoch: number;
  timeoutMs: number;
  /** Milliseconds since the epoch, -1 if no transaction is open. */
  startedAtMs: number;
  partitions: { topic: string; partition: number }[];
}

/** A producer whose state a partition's leader keeps. */
export interface ActiveProducer {
  topic: string;
  partition: number;
  producerId: number;
  producerEpoch: number;
  lastSequence: number;
  /** Timestamp of its last batch. */
  lastTimestampMs: number;
  /** Coordinator epoch of the last marker, -1 for none. */
  coordinatorEpoch: number;
  /** First offset of its open transaction, -1 if none is open. */
  transactionStartOffset: number;
}

export interface CommittedOffset {
  topic: string;
  partition: number;
  /** -1 if nothing was committed. */
  offset: number;
  leaderEpoch: number;
  metadata: string;
}

/** A node of any role. */
export interface ClusterNode {
  nodeId: number;
  /** "controller", "broker", "coordinator", "gateway". */
  roles: string[];
  state: "up" | "down";
  /** For a running broker, the address that clients use. Empty and -1 if the cluster does not report one. */
  host: string;
  port: number;
  rack: string | null;
}

export interface Admin extends SecurityAdmin {
  /** The running brokers. As in Kafka, `controllerId` is a broker that forwards requests to the controller. */
  describeCluster(): Promise<{
    clusterId: string;
    controllerId: number;
    nodes: { nodeId: number; host: string; port: number; rack: string | null }[];
  }>;
  /**
   * All nodes with their roles, and the active controller (-1 if there is none). Without Describe on the cluster, the
   * result is that of `describeCluster`. Apache Kafka reports running brokers and voters.
   */
  describeNodes(): Promise<{
    clusterId: string;
    controllerId: number;
    nodes: ClusterNode[];
    quorum: Awaited<ReturnType<Admin["describeQuorum"]>>;
  }>;
  listTopics(): Promise<{ name: string; internal: boolean; partitions: number }[]>;
  /** All topics if `names` is absent. Rejects with UNKNOWN_TOPIC_OR_PARTITION if a named topic does not exist. */
  describeTopics(names?: readonly string[]): Promise<TopicDescription[]>;
  createTopic(topic: {
    name: string;
    /** -1 or absent: the cluster's default. */
    partitions?: number;
    replicationFactor?: number;
    assignments?: readonly (readonly number[])[];
    configs?: Readonly<Record<string, string>>;
    validateOnly?: boolean;
  }): Promise<void>;
  deleteTopic(name: string): Promise<void>;
  /** `assignments`: replicas of the new partitions, the preferred leader first. */
  createPartitions(
    topic: string,
    count: number,
    options?: { assignments?: readonly (readonly number[])[]; validateOnly?: boolean },
  ): Promise<void>;
  /**
   * Topics with their eligible leader replicas (KIP-966); from Metadata, without them, where the cluster is too old.
   * `partitionsMax`: partitions per request.
   */
  describeTopicPartitions(names: readonly string[], partitionsMax?: number): Promise<TopicDescription[]>;
  /**
   * Assigns partitions to other replicas, the preferred leader first, or (null) cancels a running reassignment. Resolves when the
   * moves have begun, with one result per partition: some may be refused.
   */
  reassignPartitions(
    changes: readonly { topic: string; partition: number; replicas: readonly number[] | null }[],
  ): Promise<{ topic: string; partition: number; error: KafkaClientErrorShape | null }[]>;
  /** Running reassignments of all topics. Needs Kafka 2.4 (KIP-455). */
  listReassignments(): Promise<Reassignment[]>;
  describeConfigs(resource: ConfigResourceName): Promise<ConfigEntry[]>;
  /** One key of many topics, in few requests. Topics that do not exist, or that this user may not see, are absent. */
  topicConfigValues(topics: readonly string[], key: string): Promise<Map<string, string>>;
  /** A null value deletes the key. */
  alterConfigs(
    resource: ConfigResourceName,
    changes: Readonly<Record<string, string | null>>,
    options?: { validateOnly?: boolean },
  ): Promise<void>;
  /**
   * Resources of these types (all types if none is given) that have, or could have, a configuration of their own (KIP-1142).
   * Kafka before 4.1 lists client metrics only and refuses other types with UNSUPPORTED_VERSION.
   */
  listConfigResources(types?: readonly ConfigResourceType[]): Promise<ConfigResourceName[]>;
  /** `timestamp`: milliseconds, "earliest" or "latest"; with read_committed, "latest" is the last stable offset. */
  listOffsets(
    partitions: readonly { topic: string; partition: number }[],
    timestamp: number | "earliest" | "latest",
    options?: { isolation?: "read_uncommitted" | "read_committed" },
  ): Promise<Map<string, number>>;
  /**
   * Offsets for a timestamp in ms or one of the special times of `ListOffsets`, with one result per partition. `offset` is -1 if
   * there is no such record.
   */
  offsetsFor(
    queries: readonly (TopicPartitionName & { timestamp: number | OffsetSpec })[],
  ): Promise<(PartitionOutcome & { offset: number; timestampMs: number; leaderEpoch: number })[]>;
  /** Deletes all records below `beforeOffset` (-1: the high watermark) by moving the log start offset (KIP-204). */
  deleteRecords(
    starts: readonly (TopicPartitionName & { beforeOffset: number })[],
  ): Promise<(PartitionOutcome & { lowWatermark: number })[]>;
  /**
   * Elects leaders of these partitions, or (null) of all that need it: the preferred replica, or (unclean) any live one, which
   * may lose records (KIP-460). Partitions that need no election answer ELECTION_NOT_NEEDED.
   */
  electLeaders(
    type: "preferred" | "unclean",
    partitions: readonly TopicPartitionName[] | null,
  ): Promise<PartitionOutcome[]>;
  /** The replicas in the log directories of these brokers, or of all (KIP-113, KIP-827). */
  describeLogDirs(brokerIds?: readonly number[]): Promise<BrokerLogDirs[]>;
  /** Starts moving replicas to other log directories of their brokers (KIP-113). */
  alterReplicaLogDirs(
    moves: readonly (TopicPartitionName & { brokerId: number; path: string })[],
  ): Promise<(PartitionOutcome & { brokerId: number })[]>;
  /**
   * Quotas of matching users, client ids and IPs (KIP-546). `strict`: only entities without components that the filter does not
   * name.
   */
  describeClientQuotas(
    filter: QuotaFilter,
    options?: { strict?: boolean },
  ): Promise<{ entity: QuotaEntity; quotas: Record<string, number> }[]>;
  /** A null value removes the quota. */
  alterClientQuotas(
    entity: QuotaEntity,
    changes: Readonly<Record<string, number | null>>,
    options?: { validateOnly?: boolean },
  ): Promise<void>;
  /** Removes a broker that is gone for good from the cluster's metadata (KIP-500). */
  unregisterBroker(brokerId: number): Promise<void>;
  /**
   * `type` and `state` are empty where the cluster is too old to report them. Filters that the cluster does not support are
   * applied by the client.
   */
  listGroups(filter?: {
    states?: readonly string[];
    types?: readonly string[];
  }): Promise<{ groupId: string; protocolType: string; state: string; type: string; coordinator: number }[]>;
  describeGroups(ids: readonly string[]): Promise<GroupDescription[]>;
  deleteGroup(id: string): Promise<void>;
  /** Deletes the committed offsets of these partitions (KIP-496); refused for topics that the group still subscribes to. */
  deleteOffsets(groupId: string, partitions: readonly TopicPartitionName[]): Promise<PartitionOutcome[]>;
  /**
   * Offsets committed so far, without those of transactions that are still open or whose end has not reached the group yet. With
   * `requireStable` (KIP-447) it fails with UNSTABLE_OFFSET_COMMIT while there are such transactions. `partitions` limits the
   * request to these partitions; the offset is -1 for those without a commit.
   */
  committedOffsets(
    groupId: string,
    options?: { requireStable?: boolean; partitions?: readonly TopicPartitionName[] },
  ): Promise<CommittedOffset[]>;
  commitOffsets(
    groupId: string,
    offsets: readonly (TopicPartitionName & { offset: number; metadata?: string })[],
  ): Promise<void>;
  /**
   * Timestamps of the records at these offsets, or of the next existing record, by partition name. Partitions without such a
   * record are absent. Reads at least one batch per partition.
   */
  recordTimestamps(
    positions: readonly { topic: string; partition: number; offset: number }[],
  ): Promise<Map<string, number>>;
  /**
   * One fetch from a partition's leader, without waiting: for tools that look into a log. At least one whole batch, if there is any. Records are
   * decoded as they are iterated, and include those of aborted transactions. `nextOffset` is where to go on.
   */
  readRecords(
    position: TopicPartitionName & { offset: number },
    options: { bytesMax: number; decompressedBytesMax?: number },
  ): Promise<{ records: Iterable<IncomingRecord>; nextOffset: number }>;
  /**
   * Batches from these offsets on as one node has them, leader or follower, up to its high watermark: to compare replicas. Waits
   * up to `maxWaitMs` for the first batch. One attempt.
   */
  replicaBatches(
    nodeId: number,
    positions: readonly (TopicPartitionName & { offset: number })[],
    options: { partitionBytesMax: number; maxWaitMs: number },
  ): Promise<(PartitionOutcome & { highWatermark: number; batches: { lastOffset: number; checksum: number }[] })[]>;
  /** Transactions of all coordinators (KIP-664; Kafka 3.0). */
  listTransactions(filter?: {
    states?: readonly string[];
    producerIds?: readonly number[];
    /** Only transactions open for longer than this. KIP-994; older clusters ignore it. */
    runningLongerThanMs?: number;
    /** An RE2 expression for transactional ids (KIP-1152); rejects with UNSUPPORTED_VERSION where the cluster is older. */
    transactionalIdPattern?: string;
  }): Promise<{ transactionalId: string; producerId: number; state: string; coordinator: number }[]>;
  /** Rejects with TRANSACTIONAL_ID_NOT_FOUND for an unknown id. */
  describeTransactions(ids: readonly string[]): Promise<TransactionDescription[]>;
  /** Producer state of partitions, from their leaders. */
  describeProducers(
    partitions: readonly { topic: string; partition: number }[],
    /** Asks this replica instead of the leader. */
    options?: { brokerId?: number },
  ): Promise<ActiveProducer[]>;
  /**
   * Fences the producer with this transactional id and aborts its open transaction; resolves when that is done. Kafka's
   * `fenceProducers`.
   */
  fenceProducer(transactionalId: string): Promise<{ producerId: number; producerEpoch: number }>;
  /**
   * Writes an abort marker directly to one partition, without the coordinator: only for hanging transactions, which no
   * coordinator will end.
   */
  abortTransaction(hanging: {
    topic: string;
    partition: number;
    producerId: number;
    producerEpoch: number;
    coordinatorEpoch: number;
  }): Promise<void>;
  /** Features and API versions of the first node that answers, for `cluster info`. */
  features(): Promise<{ name: string; level: number }[]>;
  /** Finalized feature levels, and the levels that the node (any node if absent) supports (KIP-584). */
  describeFeatures(nodeId?: number): Promise<FeatureLevels>;
  /** Sets feature levels. `unsafe_downgrade` may lose metadata that the older level does not support. */
  updateFeatures(
    updates: readonly { name: string; level: number; type: "upgrade" | "safe_downgrade" | "unsafe_downgrade" }[],
    options?: { validateOnly?: boolean },
  ): Promise<{ name: string; error: KafkaClientErrorShape | null }[]>;
  /** The API versions of each node, or the reason why it could not be asked. */
  apiVersions(): Promise<NodeApiVersions[]>;
  /** Brokers, or controllers; including fenced brokers if requested (KIP-919, KIP-1073). */
  describeEndpoints(options?: { controllers?: boolean; includeFenced?: boolean }): Promise<{
    clusterId: string;
    controllerId: number;
    nodes: { nodeId: number; host: string; port: number; rack: string | null; fenced: boolean }[];
  }>;
  describeQuorum(): Promise<
    | {
        leaderId: number;
        leaderEpoch: number;
        highWatermark: number;
        voters: QuorumReplica[];
        observers: QuorumReplica[];
      }
    | undefined
  >;
  /** Makes a controller that is an observer a voter (KIP-853). */
  addRaftVoter(voter: { id: number; directoryId: string; endpoints: readonly QuorumEndpoint[] }): Promise<void>;
  /** Makes a voter an observer again. */
  removeRaftVoter(voter: { id: number; directoryId: string }): Promise<void>;
  close(): Promise<void>;
  /** For `await using`: closes. */
  [Symbol.asyncDispose](): Promise<void>;
}

/** The entity of a quota: a name, or null for the default entity. An absent component does not matter. */
export interface QuotaEntity {
  user?: string | null;
  clientId?: string | null;
  ip?: string | null;
}

/** A name, null for the default entity, true for any entity that has this component. */
export interface QuotaFilter {
  user?: string | null | true;
  clientId?: string | null | true;
  ip?: string | null | true;
}

/** Special times of ListOffsets: KIP-405, KIP-734, KIP-1005. */
export type OffsetSpec = "latest" | "earliest" | "max-timestamp" | "earliest-local" | "latest-tiered";

export interface BrokerLogDirs {
  brokerId: number;
  dirs: {
    path: string;
    error: KafkaClientErrorShape | null;
    /** Size of the volume; -1 where the cluster is too old to report it. */
    totalBytes: number;
    usableBytes: number;
    replicas: {
      topic: string;
      partition: number;
      bytes: number;
      /** How far the replica is behind the high watermark; for a future replica, behind the current one. */
      offsetLag: number;
      /** Whether the replica is being moved to this directory. */
      isFuture: boolean;
    }[];
  }[];
}

export interface FeatureLevels {
  /** Incremented by each change; -1 if unknown. */
  finalizedEpoch: number;
  finalized: { name: string; min: number; max: number }[];
  supported: { name: string; min: number; max: number }[];
}

export interface NodeApiVersions {
  nodeId: number;
  host: string;
  port: number;
  rack: string | null;
  /** Undefined if the node could not be asked. */
  apis: { key: number; min: number; max: number }[] | undefined;
  error: KafkaClientErrorShape | null;
}

/** An address at which the controllers talk to each other. */
export interface QuorumEndpoint {
  name: string;
  host: string;
  port: number;
}

/** A controller of the metadata quorum, as seen by the quorum's leader. */
export interface QuorumReplica {
  id: number;
  /** Directory id; 22 times "A" where the cluster does not report it. */
  directoryId: string;
  logEndOffset: number;
  /** By the leader's clock, in ms; -1 for never, or where the cluster is too old to report it. */
  lastFetchTimestamp: number;
  lastCaughtUpTimestamp: number;
  /** Voters only, where the cluster reports them. */
  endpoints: QuorumEndpoint[];
}
