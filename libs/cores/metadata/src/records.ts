import type { NodeId, Uuid } from "@moldau/base";
import type { AclEntry, DelegationTokenImage, ScramCredentialImage } from "./accounts";

/**
 * The records of the metadata log. Names and fields are Kafka's, except for three records that Kafka does not have:
 * `NodeRolesRecord`, `ShardOwnerRecord` and `ClusterIdRecord`. Optional fields that are absent are written with the default
 * of the schema.
 * Source: Kafka's metadata/src/main/resources/common/metadata (KIP-631, KIP-858, KIP-966).
 */
export interface MetadataRecordValues {
  RegisterBrokerRecord: {
    brokerId: NodeId;
    incarnationId: Uuid;
    /** -1: the offset at which this record is committed. */
    brokerEpoch: number;
    endPoints: readonly { name: string; host: string; port: number; securityProtocol: number }[];
    rack: string | null;
    fenced: boolean;
    inControlledShutdown: boolean;
    logDirs: readonly Uuid[];
  };
  UnregisterBrokerRecord: { brokerId: NodeId; brokerEpoch: number };
  /** `fenced`, `inControlledShutdown`: 1 sets, -1 clears (`fenced` only), 0 means no change. `logDirs`: empty means no change. */
  BrokerRegistrationChangeRecord: {
    brokerId: NodeId;
    brokerEpoch: number;
    fenced?: number;
    inControlledShutdown?: number;
    logDirs?: readonly Uuid[];
  };
  FenceBrokerRecord: { id: NodeId; epoch: number };
  UnfenceBrokerRecord: { id: NodeId; epoch: number };
  TopicRecord: { name: string; topicId: Uuid };
  RemoveTopicRecord: { topicId: Uuid };
  PartitionRecord: {
    partitionId: number;
    topicId: Uuid;
    replicas: readonly NodeId[];
    isr: readonly NodeId[];
    removingReplicas: readonly NodeId[];
    addingReplicas: readonly NodeId[];
    leader: NodeId;
    leaderRecoveryState: number;
    leaderEpoch: number;
    partitionEpoch: number;
    directories: readonly Uuid[];
    eligibleLeaderReplicas?: readonly NodeId[] | null;
    lastKnownElr?: readonly NodeId[] | null;
  };
  /** Absent, null, -2 (leader) and -1 (recovery state) mean no change. Each record increments the partition epoch. */
  PartitionChangeRecord: {
    partitionId: number;
    topicId: Uuid;
    isr?: readonly NodeId[] | null;
    leader?: NodeId;
    replicas?: readonly NodeId[] | null;
    removingReplicas?: readonly NodeId[] | null;
    addingReplicas?: readonly NodeId[] | null;
    leaderRecoveryState?: number;
    directories?: readonly Uuid[] | null;
    eligibleLeaderReplicas?: readonly NodeId[] | null;
    lastKnownElr?: readonly NodeId[] | null;
  };
  /** A null value deletes the key. */
  ConfigRecord: { resourceType: number; resourceName: string; name: string; value: string | null };
  /** Level 0 removes the feature. */
  FeatureLevelRecord: { name: string; featureLevel: number };
  ProducerIdsRecord: { brokerId: NodeId; brokerEpoch: number; nextProducerId: number };
  /** Sets the quota `key` of an entity, or removes it if `remove` is true. A null name is the default of its entity type. */
  ClientQuotaRecord: {
    entity: readonly { entityType: string; entityName: string | null }[];
    key: string;
    value: number;
    remove: boolean;
  };
  AccessControlEntryRecord: AclEntry;
  RemoveAccessControlEntryRecord: { id: Uuid };
  /** Replaces the credential that the user has for this mechanism. */
  UserScramCredentialRecord: ScramCredentialImage & { name: string; mechanism: number };
  RemoveUserScramCredentialRecord: { name: string; mechanism: number };
  /** Replaces the token with this id, as renewals do. */
  DelegationTokenRecord: DelegationTokenImage;
  RemoveDelegationTokenRecord: { tokenId: string };
  NoOpRecord: object;
  /** Roles of a registered node, written right after its RegisterBrokerRecord. A node without this record is a broker. */
  NodeRolesRecord: { nodeId: NodeId; roles: readonly string[] };
  /** Owner of a coordinator shard. `ownerId` -1: no node may serve it now. */
  ShardOwnerRecord: { topicId: Uuid; partition: number; ownerId: NodeId; ownerEpoch: number };
  /** The cluster that this log belongs to. It is the first record of the log, written by the first active controller. */
  ClusterIdRecord: { clusterId: Uuid };
}

export type MetadataRecordName = keyof MetadataRecordValues;

/** One metadata record: its Kafka name and its fields. */
export type MetadataRecord = {
  [N in MetadataRecordName]: { readonly name: N; readonly value: Readonly<MetadataRecordValues[N]> };
}[MetadataRecordName];

/** Makes a record; the type checker compares the fields with the name. */
export function record<N extends MetadataRecordName>(name: N, value: MetadataRecordValues[N]): MetadataRecord {
  return { name, value } as unknown as MetadataRecord;
}

/** `leader` of a PartitionChangeRecord that does not change the leader or its epoch. */
export const NO_LEADER_CHANGE = -2;

/** Kafka's LeaderRecoveryState: whether the leader was elected outside of the ISR and has not yet recovered (KIP-704). */
export const LeaderRecoveryState = { RECOVERED: 0, RECOVERING: 1, NO_CHANGE: -1 } as const;

/** Kafka's ConfigResource.Type. */
export const ConfigResourceType = { TOPIC: 2, BROKER: 4, BROKER_LOGGER: 8, CLIENT_METRICS: 16, GROUP: 32 } as const;
