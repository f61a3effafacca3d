// Public types for administration.
import type { LogTruncation } from "./events";
import type {
  BalancerStatus,
  ClientList,
  ClientQuery,
  DecommissionResult,
  MirrorRequest,
  MirrorResponse,
  PipelineDescription,
  PolicyRequest,
  PolicyResponse,
  RebalanceSummary,
  ReplicaComparison,
  ServiceReport,
  WorkloadChange,
  WorkloadsDescription,
} from "@moldau/extensions";
import type { KafkaClientErrorShape, PartitionOutcome, TopicPartitionName } from "./outcomes";
import type { IncomingRecord } from "./records";
import type { ScheduleAdmin } from "./scheduling";
import type { SecurityAdmin } from "./security";
import type { ShareGroupAdmin } from "./share-admin";
import type { StreamsGroupDescription } from "./streams-groups";
import type { TenantAdmin } from "./tenant-admin";

export interface TopicDescription {
  name: string;
  topicId: string;
  /** From `describeTopics`: the ids that the topic had before a mirror copied it again, with the same offsets. */
  formerTopicIds?: string[];
  internal: boolean;
  partitions: {
    partition: number;
    leader: number;
    leaderEpoch: number;
    replicas: number[];
    isr: number[];
    offline: number[];
    /**
     * Replicas that may be elected leader although they are not in sync (KIP-966). Null or absent if the cluster does
     * not report them.
     */
    eligibleLeaderReplicas?: number[] | null;
    lastKnownEligibleLeaderReplicas?: number[] | null;
  }[];
}

/**
 * A partition reassignment in progress. `replicas` includes both the replicas being added and the replicas being
 * removed.
 */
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
  /** `DescribeConfigsResponse.ConfigType`; 0 if the cluster is too old to report it. */
  type: number;
  /** Every source that sets the key, in order of precedence. Empty unless synonyms were requested. */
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
    /** The assignment from the consumer protocol; empty for other protocol types. */
    assignment: { topic: string; partitions: number[] }[];
    /**
     * KIP-848 groups only. `upgraded` is true if this member uses the new protocol, and absent if the cluster does not
     * report it.
     */
    memberEpoch?: number;
    targetAssignment?: { topic: string; partitions: number[] }[];
    upgraded?: boolean;
  }[];
  /** The most recent rebalances, oldest first. Empty with Apache Kafka, which does not report them. */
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

/** A producer for which a partition's leader holds state. */
export interface ActiveProducer {
  topic: string;
  partition: number;
  producerId: number;
  producerEpoch: number;
  lastSequence: number;
  /** The timestamp of the producer's last batch. */
  lastTimestampMs: number;
  /** Coordinator epoch of the last marker, -1 for none. */
  coordinatorEpoch: number;
  /** The first offset of the producer's open transaction; -1 if none is open. */
  transactionStartOffset: number;
}

export interface CommittedOffset {
  topic: string;
  partition: number;
  /** -1 if nothing was committed. */
  offset: number;
  leaderEpoch: number;
  metadata: string;
  /** What the group had committed, if the cluster has moved the offset back because the partition lost records. */
  movedFrom?: { offset: number; leaderEpoch: number };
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
  /** The host at which other nodes reach this one. Nodes with the same value fail together. Apache Kafka does not report it. */
  machine?: string | undefined;
  /** The host name of a standalone gateway or an ephemeral coordinator. A port or the id is added if nodes share a host. */
  name?: string | undefined;
}

export interface Admin extends TenantAdmin, SecurityAdmin, ShareGroupAdmin, ScheduleAdmin {
  /** The running brokers. As in Kafka, `controllerId` is a broker that forwards requests to the controller. */
  describeCluster(): Promise<{
    clusterId: string;
    controllerId: number;
    nodes: { nodeId: number; host: string; port: number; rack: string | null }[];
  }>;
  /**
   * Lists all nodes with their roles, and the active controller (-1 if there is none). Without the Describe permission
   * on the cluster, it returns only what `describeCluster` does. Apache Kafka reports running brokers and voters.
   */
  describeNodes(): Promise<{
    clusterId: string;
    controllerId: number;
    nodes: ClusterNode[];
    quorum: Awaited<ReturnType<Admin["describeQuorum"]>>;
  }>;
  /**
   * The findings of the health checks that the cluster runs itself, and with `stages` the graph of its pipeline. Both
   * follow the caller's ACLs. Undefined if the cluster lacks this call, as Apache Kafka does.
   */
  describePipeline(options?: { stages?: boolean }): Promise<PipelineDescription | undefined>;
  /**
   * The clients of all gateways, with their groups, topics and rates. Without Describe on the cluster, only those of the
   * caller's principal are listed. Undefined if the cluster lacks this call, as Apache Kafka does.
   */
  listClients(query?: ClientQuery): Promise<ClientList | undefined>;
  /** Moldau's HTTP services report their state with this call. False if the cluster does not support reports. */
  reportService(report: ServiceReport): Promise<boolean>;
  /**
   * The stored records of services, queries, connectors, streams applications and queues; with `withIncidents`, only
   * those that have incidents. Undefined if the cluster lacks this call, as Apache Kafka does.
   */
  describeWorkloads(options?: { withIncidents?: boolean }): Promise<WorkloadsDescription | undefined>;
  /** Changes the record of a workload, or its incidents. False if the cluster does not store such records. */
  changeWorkload(change: WorkloadChange): Promise<boolean>;
  listTopics(): Promise<{ name: string; internal: boolean; partitions: number }[]>;
  /**
   * The names of the topics that gain replicas as brokers join, because they were created in a small cluster without a
   * replication factor. Apache Kafka has none.
   */
  listGrowingTopics(): Promise<string[]>;
  /**
   * Describes the named topics, or all topics if `names` is omitted. Rejects with UNKNOWN_TOPIC_OR_PARTITION if a named
   * topic does not exist.
   */
  describeTopics(names?: readonly string[]): Promise<TopicDescription[]>;
  createTopic(topic: {
    name: string;
    /** -1 or omitted selects the cluster's default. */
    partitions?: number;
    replicationFactor?: number;
    /** Whether the cluster's default replaces an equal `replicationFactor`, so that Moldau adds replicas as brokers join. */
    prefersDefaultFactor?: boolean | undefined;
    assignments?: readonly (readonly number[])[];
    configs?: Readonly<Record<string, string>>;
    validateOnly?: boolean;
    /** Whether topic policies do not apply, as in a restore. The user needs the Alter permission on the cluster. */
    ignorePolicies?: boolean;
    /** The keys of `configs` that get the bound of a topic policy if that would reject their values. */
    adjustableConfigs?: readonly string[];
  }): Promise<void>;
  deleteTopic(name: string): Promise<void>;
  /** Deletes topics with one request, and returns one result for each. */
  deleteTopics(names: readonly string[]): Promise<{ name: string; error: KafkaClientErrorShape | null }[]>;
  /** Adds partitions to a topic. `assignments` lists the replicas of each new partition, preferred leader first. */
  createPartitions(
    topic: string,
    count: number,
    options?: { assignments?: readonly (readonly number[])[]; validateOnly?: boolean },
  ): Promise<void>;
  /**
   * Describes topics with their eligible leader replicas (KIP-966). An older cluster is queried with Metadata, which
   * lacks these replicas. `partitionsMax` limits the partitions per request.
   */
  describeTopicPartitions(names: readonly string[], partitionsMax?: number): Promise<TopicDescription[]>;
  /**
   * Reassigns partitions to the given replicas, preferred leader first; null cancels a reassignment in progress.
   * Resolves once the moves have started, with one result per partition, since the cluster may reject some of them.
   */
  reassignPartitions(
    changes: readonly { topic: string; partition: number; replicas: readonly number[] | null }[],
  ): Promise<{ topic: string; partition: number; error: KafkaClientErrorShape | null }[]>;
  /** Lists the reassignments in progress for all topics. Requires Kafka 2.4 (KIP-455). */
  listReassignments(): Promise<Reassignment[]>;
  describeConfigs(resource: ConfigResourceName): Promise<ConfigEntry[]>;
  /**
   * Reads one configuration key of many topics in few requests. Topics that do not exist, or that this user may not
   * describe, are omitted.
   */
  topicConfigValues(topics: readonly string[], key: string): Promise<Map<string, string>>;
  /** A null value deletes the key. `ignorePolicies` works as in `createTopic`. */
  alterConfigs(
    resource: ConfigResourceName,
    changes: Readonly<Record<string, string | null>>,
    options?: { validateOnly?: boolean; ignorePolicies?: boolean },
  ): Promise<void>;
  /**
   * Lists the resources of these types (by default all types) that have, or could have, their own configuration
   * (KIP-1142). Kafka before 4.1 lists only client metrics, and rejects other types with UNSUPPORTED_VERSION.
   */
  listConfigResources(types?: readonly ConfigResourceType[]): Promise<ConfigResourceName[]>;
  /**
   * Looks up offsets. `timestamp` is a time in milliseconds, "earliest" or "latest". With read_committed, "latest" is
   * the last stable offset.
   */
  listOffsets(
    partitions: readonly { topic: string; partition: number }[],
    timestamp: number | "earliest" | "latest",
    options?: { isolation?: "read_uncommitted" | "read_committed" },
  ): Promise<Map<string, number>>;
  /**
   * Looks up the offsets for a timestamp in ms or one of the special times of `ListOffsets`, with one result per
   * partition. `offset` is -1 if there is no such record.
   */
  offsetsFor(
    queries: readonly (TopicPartitionName & { timestamp: number | OffsetSpec })[],
  ): Promise<(PartitionOutcome & { offset: number; timestampMs: number; leaderEpoch: number })[]>;
  /**
   * Returns those positions, such as committed offsets, before which the log has lost records (KIP-320). Name each
   * partition once. A position whose leader epoch is -1 cannot be checked.
   */
  findTruncations(
    positions: readonly (TopicPartitionName & Pick<CommittedOffset, "offset" | "leaderEpoch" | "movedFrom">)[],
  ): Promise<LogTruncation[]>;
  /** Deletes all records below `beforeOffset` (-1: the high watermark) by moving the log start offset (KIP-204). */
  deleteRecords(
    starts: readonly (TopicPartitionName & { beforeOffset: number })[],
  ): Promise<(PartitionOutcome & { lowWatermark: number })[]>;
  /**
   * Elects leaders for these partitions, or with null for all partitions that need an election (KIP-460). A preferred
   * election chooses the preferred replica. An unclean election chooses the most complete live replica, which may lose records. A
   * partition that needs no election returns ELECTION_NOT_NEEDED.
   */
  electLeaders(
    type: "preferred" | "unclean",
    partitions: readonly TopicPartitionName[] | null,
  ): Promise<PartitionOutcome[]>;
  /**
   * Lists the replicas in the log directories of these brokers, or of all brokers (KIP-113, KIP-827). With `upload`, Moldau's
   * leaders also upload what tiered storage lacks, as for `moldau cluster upload`; repeat the call with the same id for the progress.
   */
  describeLogDirs(
    brokerIds?: readonly number[],
    options?: { upload?: { id: string; verify?: boolean } },
  ): Promise<BrokerLogDirs[]>;
  /** Starts moving replicas to other log directories of their brokers (KIP-113). */
  alterReplicaLogDirs(
    moves: readonly (TopicPartitionName & { brokerId: number; path: string })[],
  ): Promise<(PartitionOutcome & { brokerId: number })[]>;
  /**
   * Lists the quotas of matching users, client ids and IP addresses (KIP-546). With `strict`, entities that have
   * components not named in the filter are excluded.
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
  /**
   * Removes a permanently stopped broker from the cluster's metadata (KIP-500). If the broker has the only complete replica of
   * a partition, Moldau rejects the request with `POLICY_VIOLATION`, unless `acceptDataLoss` is set.
   */
  unregisterBroker(brokerId: number, options?: { acceptDataLoss?: boolean }): Promise<void>;
  /**
   * The logs of these topics' replicas side by side, or by default those of all offline partitions, and the records that
   * followers have set aside. Undefined if the cluster lacks this call, as Apache Kafka does.
   */
  compareReplicas(topics?: readonly string[]): Promise<ReplicaComparison | undefined>;
  /**
   * Ends the incidents of lost records in these topics, or by default in all topics, and returns their offsets. Undefined if the
   * cluster lacks this call, as Apache Kafka does.
   */
  acknowledgeLosses(topics?: readonly string[]): Promise<ReplicaComparison["losses"] | undefined>;
  /** The balancer's moves and obstacles, with their reasons. Undefined if the cluster lacks this call, as Apache Kafka does. */
  describeBalancer(): Promise<BalancerStatus | undefined>;
  /**
   * Has the controller move all replicas off a broker, and unregister it after it has stopped. Resolves when that has begun;
   * `describeBalancer` shows the progress. Rejects with POLICY_VIOLATION if the other brokers cannot take the replicas.
   */
  decommissionBroker(
    brokerId: number,
    options?: { action?: "start" | "check" | "cancel" },
  ): Promise<DecommissionResult>;
  /**
   * Describes or changes the mirrors that copy other clusters to this one, as `moldau mirror` does. Describing needs
   * Describe on the cluster, and everything else Alter. A cluster without mirrors returns UNSUPPORTED_VERSION.
   */
  mirror(request: MirrorRequest): Promise<MirrorResponse>;
  /**
   * Describes or changes topic policies, or lists their violations, as `moldau policy` does. Reading needs the Describe
   * permission on the cluster, and a change needs Alter. Rejects with UNSUPPORTED_VERSION if the cluster has no policies.
   */
  policies(request: PolicyRequest): Promise<PolicyResponse>;
  /** Removes the registration of a controller that has left the quorum. Needs Kafka 4.4. */
  unregisterController(controllerId: number): Promise<void>;
  /**
   * Lists groups. `type` and `state` are empty if the cluster is too old to report them. Filters that the cluster does
   * not support are applied by the client.
   */
  listGroups(filter?: {
    states?: readonly string[];
    types?: readonly string[];
  }): Promise<{ groupId: string; protocolType: string; state: string; type: string; coordinator: number }[]>;
  describeGroups(ids: readonly string[]): Promise<GroupDescription[]>;
  /** Describes streams groups (KIP-1071). Fails with GROUP_ID_NOT_FOUND for an id that is not a streams group. */
  describeStreamsGroups(ids: readonly string[]): Promise<StreamsGroupDescription[]>;
  deleteGroup(id: string): Promise<void>;
  /** Removes a member from its group without waiting for its session to expire. A member that is alive joins again. */
  removeGroupMember(groupId: string, memberId: string): Promise<void>;
  /**
   * Deletes the committed offsets of these partitions (KIP-496). The cluster rejects this for topics to which the group
   * is still subscribed.
   */
  deleteOffsets(groupId: string, partitions: readonly TopicPartitionName[]): Promise<PartitionOutcome[]>;
  /**
   * Returns a group's committed offsets, excluding offsets in transactions that are still open or whose completion has
   * not reached the group yet. With `requireStable` (KIP-447), the call fails with UNSTABLE_OFFSET_COMMIT while such
   * transactions exist. `partitions` limits the request; a named partition without a committed offset returns -1.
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
   * Returns the timestamps of the records at these offsets, or of the next existing records, by partition name.
   * Partitions without such a record are omitted. Reads at least one batch per partition.
   */
  recordTimestamps(
    positions: readonly { topic: string; partition: number; offset: number }[],
  ): Promise<Map<string, number>>;
  /**
   * Fetches once from a partition's leader, without waiting; intended for tools that inspect a log. Returns at least
   * one whole batch if there is one. Records are decoded during iteration, and include records of aborted transactions
   * unless `isolation` is read_committed. `nextOffset` is the offset for the next call. `hasGaps` is true if compaction
   * has removed records of the fetched offsets.
   */
  readRecords(
    position: TopicPartitionName & { offset: number },
    options: { bytesMax: number; decompressedBytesMax?: number; isolation?: "read_uncommitted" | "read_committed" },
  ): Promise<{ records: Iterable<IncomingRecord>; nextOffset: number; hasGaps?: boolean }>;
  /**
   * Fetches batches from one replica, leader or follower, from these offsets up to its high watermark; intended for
   * comparing replicas. Waits up to `maxWaitMs` for the first batch, and does not retry.
   */
  replicaBatches(
    nodeId: number,
    positions: readonly (TopicPartitionName & { offset: number })[],
    options: { partitionBytesMax: number; maxWaitMs: number },
  ): Promise<(PartitionOutcome & { highWatermark: number; batches: { lastOffset: number; checksum: number }[] })[]>;
  /** Lists the transactions of all coordinators (KIP-664; Kafka 3.0). */
  listTransactions(filter?: {
    states?: readonly string[];
    producerIds?: readonly number[];
    /** Only transactions open for longer than this. KIP-994; older clusters ignore it. */
    runningLongerThanMs?: number;
    /** An RE2 expression for transactional ids (KIP-1152); rejects with UNSUPPORTED_VERSION on older clusters. */
    transactionalIdPattern?: string;
  }): Promise<{ transactionalId: string; producerId: number; state: string; coordinator: number }[]>;
  /** Rejects with TRANSACTIONAL_ID_NOT_FOUND for an unknown id. */
  describeTransactions(ids: readonly string[]): Promise<TransactionDescription[]>;
  /** Returns the producer state of partitions from their leaders. */
  describeProducers(
    partitions: readonly { topic: string; partition: number }[],
    /** Queries this replica instead of the leader. */
    options?: { brokerId?: number },
  ): Promise<ActiveProducer[]>;
  /**
   * Fences the producer with this transactional id and aborts its open transaction; resolves when that is done.
   * Corresponds to Kafka's `fenceProducers`. With `partitions`, it then aborts an empty transaction on them. Once they have its
   * markers, they also reject the records that the producer sends outside of transactions.
   */
  fenceProducer(
    transactionalId: string,
    options?: { partitions?: readonly TopicPartitionName[] },
  ): Promise<{ producerId: number; producerEpoch: number }>;
  /**
   * Writes an abort marker directly to one partition, bypassing the coordinator. Use it only for hanging transactions,
   * which no coordinator will end.
   */
  abortTransaction(hanging: {
    topic: string;
    partition: number;
    producerId: number;
    producerEpoch: number;
    coordinatorEpoch: number;
  }): Promise<void>;
  /** Returns the features and API versions of the first node that responds. */
  features(): Promise<{ name: string; level: number }[]>;
  /**
   * Returns the finalized feature levels, and the levels that a node supports (KIP-584). Without `nodeId`, any node is
   * queried.
   */
  describeFeatures(nodeId?: number): Promise<FeatureLevels>;
  /** Sets feature levels. `unsafe_downgrade` may lose metadata that the older level does not support. */
  updateFeatures(
    updates: readonly { name: string; level: number; type: "upgrade" | "safe_downgrade" | "unsafe_downgrade" }[],
    options?: { validateOnly?: boolean },
  ): Promise<{ name: string; error: KafkaClientErrorShape | null }[]>;
  /** Returns the API versions of each node, or the reason why the node could not be queried. */
  apiVersions(): Promise<NodeApiVersions[]>;
  /** Lists the brokers or the controllers, including fenced brokers if requested (KIP-919, KIP-1073). */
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
  /** Promotes an observing controller to a voter (KIP-853). */
  addRaftVoter(voter: { id: number; directoryId: string; endpoints: readonly QuorumEndpoint[] }): Promise<void>;
  /** Demotes a voter to an observer. */
  removeRaftVoter(voter: { id: number; directoryId: string }): Promise<void>;
  close(): Promise<void>;
  /** Calls `close`; supports `await using`. */
  [Symbol.asyncDispose](): Promise<void>;
}

/**
 * The entity to which a quota applies. Each component is a name, or null for the default entity; an omitted component
 * is not part of the entity.
 */
export interface QuotaEntity {
  user?: string | null;
  clientId?: string | null;
  ip?: string | null;
}

/**
 * Selects quota entities. Each component is a name, null for the default entity, or true for any entity that has this
 * component.
 */
export interface QuotaFilter {
  user?: string | null | true;
  clientId?: string | null | true;
  ip?: string | null | true;
}

/** The special timestamps of ListOffsets (KIP-405, KIP-734, KIP-1005). */
export type OffsetSpec =
  | "latest"
  | "earliest"
  | "max-timestamp"
  | "earliest-local"
  | "latest-tiered"
  | "earliest-pending-upload";

export interface BrokerLogDirs {
  brokerId: number;
  dirs: {
    path: string;
    error: KafkaClientErrorShape | null;
    /** Size of the volume; -1 if the cluster is too old to report it. */
    totalBytes: number;
    usableBytes: number;
    /** Moldau only: how fast the tiered partitions in this directory are being written. Absent if they are not. */
    tieredGrowthBytesPerSecond?: number;
    replicas: {
      topic: string;
      partition: number;
      bytes: number;
      /** How far the replica is behind the high watermark; for a future replica, behind the current replica. */
      offsetLag: number;
      /** Whether the replica is being moved to this directory. */
      isFuture: boolean;
      /** Moldau only: present on the leader of a partition that uses tiered storage. */
      remote?: RemoteLog;
      /** The progress of the requested upload: how many of the offsets that were committed at its start are not in the bucket. */
      upload?: { isRunning: boolean; missingOffsets: number };
      /**
       * Moldau only: records in [from, to) are corrupt or missing. The state is `repairing`, `waiting` for an unreachable
       * replica, or `lost` if no replica has them.
       */
      damage?: { state: string; from: number; to: number };
    }[];
  }[];
}

/** A partition's data in the bucket of tiered storage. */
export interface RemoteLog {
  /** -1 until the leader has read the partition's manifest. */
  bytes: number;
  /** The size of the closed segments that are not uploaded yet, and how long the oldest has waited. */
  uploadLagBytes: number;
  uploadLagMs: number;
  /** Why the leader cannot use the bucket; null if it can. */
  error: string | null;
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
  /** Undefined if the node could not be queried. */
  apis: { key: number; min: number; max: number }[] | undefined;
  error: KafkaClientErrorShape | null;
}

/** An address at which a controller accepts connections from other controllers. */
export interface QuorumEndpoint {
  name: string;
  host: string;
  port: number;
}

/** A controller of the metadata quorum, as seen by the quorum's leader. */
export interface QuorumReplica {
  id: number;
  /** The directory id; `AAAAAAAAAAAAAAAAAAAAAA` if the cluster does not report it. */
  directoryId: string;
  logEndOffset: number;
  /** In milliseconds, by the leader's clock; -1 if it never happened or the cluster is too old to report it. */
  lastFetchTimestamp: number;
  lastCaughtUpTimestamp: number;
  /** Only for voters, and only if the cluster reports them. */
  endpoints: QuorumEndpoint[];
}
