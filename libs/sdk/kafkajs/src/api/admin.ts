import type { BrokerAddress, GroupMember, GroupMemberAssignment } from "./assigning";
import type { PartitionMetadata, PartitionOffset, TopicOffsets, TopicPartitions, Untyped } from "./common";
import type { RetryOptions } from "./config";
import type {
  AclOperationTypes,
  AclPermissionTypes,
  AclResourceTypes,
  ConfigResourceTypes,
  ConfigSource,
  ResourcePatternTypes,
} from "./enums";
import type { DeleteGroupsResult } from "./errors";
import type { AdminEvents, Connectable } from "./events";

export type AdminConfig = { retry?: RetryOptions };

export interface Admin
  extends Connectable<AdminEvents>, TopicAdmin, OffsetAdmin, GroupAdmin, ConfigAdmin, AclAdmin, ReassignmentAdmin {}

/** After `timeout`, the call rejects, although the change may still take effect. */
type Timed = { timeout?: number };
type Outcome = { errorCode: number; errorMessage?: string };

export interface TopicAdmin {
  describeCluster(): Promise<{ clusterId: string; controller: number | null; brokers: BrokerAddress[] }>;
  listTopics(): Promise<string[]>;
  fetchTopicMetadata(options?: { topics: string[] }): Promise<{ topics: ITopicMetadata[] }>;
  /** Returns false if one of the topics existed already. The others are created nevertheless. */
  createTopics(
    options: Timed & { topics: ITopicConfig[]; validateOnly?: boolean; waitForLeaders?: boolean },
  ): Promise<boolean>;
  createPartitions(
    options: Timed & { topicPartitions: ITopicPartitionConfig[]; validateOnly?: boolean },
  ): Promise<boolean>;
  deleteTopics(options: Timed & { topics: string[] }): Promise<void>;
}

export type ITopicMetadata = { name: string; partitions: PartitionMetadata[] };
export type ITopicConfig = {
  topic: string;
  numPartitions?: number;
  replicationFactor?: number;
  replicaAssignment?: ReplicaAssignment[];
  configEntries?: IResourceConfigEntry[];
};
export type ITopicPartitionConfig = { topic: string; count: number; assignments?: number[][] };

export interface OffsetAdmin {
  fetchTopicOffsets(topic: string): Promise<(SeekEntry & { low: string; high: string })[]>;
  /** A partition without a record from that time on returns its end offset. */
  fetchTopicOffsetsByTimestamp(topic: string, timestamp?: number): Promise<SeekEntry[]>;
  /** Deletes the records before each offset; "-1" deletes all. */
  deleteTopicRecords(options: TopicOffsets): Promise<void>;
  /** `resolveOffsets` replaces "-2" and "-1" by the start and end offsets, and commits those. */
  fetchOffsets(options: {
    groupId: string;
    topics?: string[];
    resolveOffsets?: boolean;
  }): Promise<{ topic: string; partitions: FetchOffsetsPartition[] }[]>;
  setOffsets(options: TopicOffsets & { groupId: string }): Promise<void>;
  resetOffsets(options: { groupId: string; topic: string; earliest: boolean }): Promise<void>;
}

export type SeekEntry = PartitionOffset;
export type FetchOffsetsPartition = PartitionOffset & { metadata: string | null };

export interface GroupAdmin {
  listGroups(): Promise<{ groups: GroupOverview[] }>;
  describeGroups(groupIds: string[]): Promise<GroupDescriptions>;
  deleteGroups(groupIds: string[]): Promise<DeleteGroupsResult[]>;
}

export type ConsumerGroupState = "Empty" | "PreparingRebalance" | "CompletingRebalance" | "Stable" | "Dead" | "Unknown";
export type GroupOverview = { groupId: string; protocolType: string };
export type MemberDescription = GroupMember & GroupMemberAssignment & { clientId: string; clientHost: string };
export type GroupDescription = GroupOverview & {
  state: ConsumerGroupState;
  protocol: string;
  members: MemberDescription[];
};
export type GroupDescriptions = { groups: GroupDescription[] };

export interface ConfigAdmin {
  describeConfigs(options: {
    resources: ResourceConfigQuery[];
    includeSynonyms: boolean;
  }): Promise<DescribeConfigResponse>;
  /** Replaces each resource's configuration: keys that are not listed return to their defaults. */
  alterConfigs(options: { resources: IResourceConfig[]; validateOnly: boolean }): Promise<Untyped>;
}

export type ResourceConfigQuery = { type: ConfigResourceTypes; name: string; configNames?: string[] };
export type IResourceConfigEntry = { name: string; value: string };
export type IResourceConfig = { type: ConfigResourceTypes; name: string; configEntries: IResourceConfigEntry[] };
export type ConfigSynonyms = { configName: string; configValue: string; configSource: ConfigSource };
export type ConfigEntries = ConfigSynonyms & {
  isDefault: boolean;
  isSensitive: boolean;
  readOnly: boolean;
  configSynonyms: ConfigSynonyms[];
};
export type DescribeConfigResponse = {
  throttleTime: number;
  resources: (Required<Outcome> & {
    resourceType: ConfigResourceTypes;
    resourceName: string;
    configEntries: ConfigEntries[];
  })[];
};

export interface AclAdmin {
  createAcls(options: { acl: AclEntry[] }): Promise<boolean>;
  describeAcls(filter: AclFilter): Promise<DescribeAclResponse>;
  deleteAcls(options: { filters: AclFilter[] }): Promise<DeleteAclResponse>;
}

type AclName = "principal" | "host" | "resourceName";
export type Acl = { principal: string; host: string; operation: AclOperationTypes; permissionType: AclPermissionTypes };
export type AclResource = {
  resourceType: AclResourceTypes;
  resourceName: string;
  resourcePatternType: ResourcePatternTypes;
};
export type AclEntry = Acl & AclResource;
export type AclFilter = Omit<AclEntry, AclName> & Partial<Pick<AclEntry, AclName>>;
export type DescribeAclResource = AclResource & { acls: Acl[] };
export type DescribeAclResponse = Outcome & { throttleTime: number; resources: DescribeAclResource[] };
export type MatchingAcl = Outcome & AclEntry;
export type DeleteAclFilterResponses = Outcome & { matchingAcls: MatchingAcl[] };
export type DeleteAclResponse = { throttleTime: number; filterResponses: DeleteAclFilterResponses[] };

export interface ReassignmentAdmin {
  alterPartitionReassignments(options: Timed & { topics: PartitionReassignment[] }): Promise<void>;
  listPartitionReassignments(
    options: Timed & { topics?: TopicPartitions[] },
  ): Promise<ListPartitionReassignmentsResponse>;
}

export type ReplicaAssignment = { partition: number; replicas: number[] };
export type PartitionReassignment = { topic: string; partitionAssignment: ReplicaAssignment[] };
export type OngoingPartitionReassignment = {
  partitionIndex: number;
  replicas: number[];
  addingReplicas?: number[];
  removingReplicas?: number[];
};
export type OngoingTopicReassignment = { topic: string; partitions: OngoingPartitionReassignment[] };
export type ListPartitionReassignmentsResponse = { topics: OngoingTopicReassignment[] };
