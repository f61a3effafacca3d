import { type NodeId, type Uuid, ZERO_UUID } from "@moldau/base";
import type { ConfigValues, ResourceKey } from "@moldau/config-keys";
import type { AclEntry, DelegationTokenImage, ScramCredentialImage } from "./accounts";
import type { ClientQuotaImage } from "./client-quotas";

/** The address of one listener of a node. */
export interface NodeEndpoint {
  readonly host: string;
  readonly port: number;
  /** Kafka's SecurityProtocol id: 0 PLAINTEXT, 1 SSL, 2 SASL_PLAINTEXT, 3 SASL_SSL. */
  readonly securityProtocol: number;
}

/** A registered node with its roles. Source: KIP-631. */
export interface NodeRegistration {
  readonly nodeId: NodeId;
  /** Offset of the registration record; fences requests of earlier incarnations. */
  readonly epoch: number;
  readonly incarnationId: Uuid;
  /** "broker", "coordinator", "gateway". */
  readonly roles: readonly string[];
  /** The endpoints, by listener name. The other roles call `RPC`. */
  readonly endpoints: ReadonlyMap<string, NodeEndpoint>;
  readonly rack: string | null;
  readonly fenced: boolean;
  readonly inControlledShutdown: boolean;
  readonly logDirs: readonly Uuid[];
}

/** Source: KIP-631, KIP-704 (recovery state), KIP-858 (directories), KIP-966 (elr, lastKnownElr). */
export interface PartitionImage {
  readonly partition: number;
  readonly replicas: readonly NodeId[];
  readonly isr: readonly NodeId[];
  readonly removing: readonly NodeId[];
  readonly adding: readonly NodeId[];
  /** -1: the partition has no leader. */
  readonly leader: NodeId;
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
  /** 0 recovered, 1 recovering from an unclean election. */
  readonly leaderRecoveryState: number;
  /** Eligible leader replicas: not in the ISR, but known to have every record below the high watermark. */
  readonly elr: readonly NodeId[];
  readonly lastKnownElr: readonly NodeId[];
  /** Log directory of each replica, in the order of `replicas`; the zero UUID if unknown. */
  readonly directories: readonly Uuid[];
}

export interface TopicImage {
  readonly name: string;
  readonly id: Uuid;
  /** `__consumer_offsets`, `__transaction_state` and `__share_group_state`. */
  readonly internal: boolean;
  /** Index = partition id; ids are dense. */
  readonly partitions: readonly PartitionImage[];
}

/** The coordinator that may serve a shard. */
export interface ShardOwner {
  /** -1: there was no live coordinator. That increments the epoch too. */
  readonly ownerId: NodeId;
  readonly ownerEpoch: number;
}

export interface ConfigResource {
  /** Kafka's ConfigResource.Type: 2 topic, 4 broker, 16 client metrics, 32 group. */
  readonly type: number;
  /** Topic or group name, node id in decimals, "" for the cluster-wide broker default. */
  readonly name: string;
}

export interface ProducerIdsImage {
  /** First producer id of the next block. */
  readonly nextProducerId: number;
}

/**
 * The cluster's metadata at one offset of the metadata log. Images are immutable, and a newer one shares all unchanged parts
 * with the older one. So an old image is cheap to keep, and `===` tells whether a part has changed.
 */
export interface MetadataImage {
  /** Offset of the last record batch applied; -1 for the empty image. Unit: raft index of the metadata log. */
  readonly offset: number;
  /** Epoch of the controller that wrote that batch. */
  readonly epoch: number;
  /** "" before the log contains a ClusterIdRecord. */
  readonly clusterId: string;
  /** All registered nodes, including fenced ones and those that are not brokers. */
  readonly brokers: ReadonlyMap<NodeId, NodeRegistration>;
  readonly topicsByName: ReadonlyMap<string, TopicImage>;
  readonly topicsById: ReadonlyMap<Uuid, TopicImage>;
  /** Finalized feature levels; a feature at level 0 is absent. */
  readonly features: ReadonlyMap<string, number>;
  readonly producerIds: ProducerIdsImage;
  /** The quotas, by `quotaEntityKey`. */
  readonly clientQuotas: ReadonlyMap<string, ClientQuotaImage>;
  /** The ACLs, by id. */
  readonly acls: ReadonlyMap<Uuid, AclEntry>;
  /** The credentials, by user name, then by `ScramMechanismCode`. A user without credentials is absent. */
  readonly scramCredentials: ReadonlyMap<string, ReadonlyMap<number, ScramCredentialImage>>;
  /** The tokens, by token id. */
  readonly delegationTokens: ReadonlyMap<string, DelegationTokenImage>;
  /** Dynamic configuration of one resource; empty if none is set. */
  configs<Type extends number>(resourceType: Type, name: string): ConfigValues<ResourceKey<Type>>;
  /** Every resource that has dynamic configuration. */
  configuredResources(): Iterable<ConfigResource>;
  partition(topicId: Uuid, partition: number): PartitionImage | undefined;
  shardOwner(topicId: Uuid, partition: number): ShardOwner | undefined;
}

/** Topics whose partitions are coordinator shards; clients may not write to them. */
export const GROUP_METADATA_TOPIC = "__consumer_offsets";
export const TRANSACTION_STATE_TOPIC = "__transaction_state";
export const SHARE_GROUP_STATE_TOPIC = "__share_group_state";

export function isInternalTopic(name: string): boolean {
  return name === GROUP_METADATA_TOPIC || name === TRANSACTION_STATE_TOPIC || name === SHARE_GROUP_STATE_TOPIC;
}

/** Whether a node may be given work now: it is registered, not fenced, and not shutting down. */
export function isActive(node: NodeRegistration | undefined): boolean {
  return node !== undefined && !node.fenced && !node.inControlledShutdown;
}

export function hasRole(node: NodeRegistration, role: string): boolean {
  return node.roles.includes(role);
}

/**
 * Whether the replica's log directory works. Unknown directories, and those of nodes that do not list any, count as working.
 * Source: Kafka's DirectoryId.isOnline.
 */
export function hasOnlineDirectory(
  { brokers }: Pick<MetadataImage, "brokers">,
  partition: PartitionImage,
  nodeId: NodeId,
): boolean {
  const directory = partition.directories[partition.replicas.indexOf(nodeId)] ?? ZERO_UUID;
  const online = brokers.get(nodeId)?.logDirs ?? [];
  return directory === ZERO_UUID || online.length === 0 || online.includes(directory);
}
