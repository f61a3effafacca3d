// Custom partition assigners, and their view of the cluster.
import type { Logger, PartitionMetadata, TopicOffsets, Untyped } from "./common";

export type PartitionAssigner = (context: { groupId: string; cluster: Cluster; logger: Logger }) => Assigner;

export type Assigner = {
  name: string;
  version: number;
  /** Called in each member before it joins. */
  protocol(subscription: { topics: string[] }): GroupState;
  /** Called in the group's leader, with the leader's own topics. */
  assign(group: { members: GroupMember[]; topics: string[] }): Promise<GroupMemberAssignment[]>;
};

export type Assignment = Record<string, number[]>;
export type GroupState = { name: string; metadata: Buffer };
export type GroupMember = { memberId: string; memberMetadata: Buffer };
export type GroupMemberAssignment = { memberId: string; memberAssignment: Buffer };
export type MemberMetadata = { version: number; topics: string[]; userData: Buffer };
export type MemberAssignment = { version: number; assignment: Assignment; userData: Buffer };
export type ISerializer<T> = { encode(value: T): Buffer; decode(bytes: Buffer): T | null };

export type BrokerAddress = { nodeId: number; host: string; port: number };
export type BrokerMetadata = {
  brokers: (BrokerAddress & { rack?: string })[];
  topicMetadata: { topic: string; topicErrorCode: number; partitionMetadata: PartitionMetadata[] }[];
};

type OffsetsQuery = {
  topic: string;
  partitions: { partition: number }[];
  fromBeginning?: boolean;
  fromTimestamp?: number;
};

export interface Cluster extends ClusterInternals {
  isConnected(): boolean;
  getNodeIds(): number[];
  metadata(): Promise<BrokerMetadata>;
  addTargetTopic(topic: string): Promise<void>;
  addMultipleTargetTopics(topics: string[]): Promise<void>;
  refreshMetadata(): Promise<void>;
  refreshMetadataIfNecessary(): Promise<void>;
  /** Reads the cache, which has the subscribed topics and the target topics. */
  findTopicPartitionMetadata(topic: string): PartitionMetadata[];
  findLeaderForPartitions(topic: string, partitions: number[]): Record<string, number[]>;
  defaultOffset(subscription: { fromBeginning: boolean }): number;
  fetchTopicsOffset(queries: OffsetsQuery[]): Promise<TopicOffsets[]>;
}

/** These methods expose the connections of kafkajs. They throw `KafkaJSNotImplemented`. */
interface ClusterInternals {
  connect(): Promise<void>;
  disconnect(): Promise<void>;
  removeBroker(address: { host: string; port: number }): void;
  findBroker(node: { nodeId: string }): Promise<Broker>;
  findControllerBroker(): Promise<Broker>;
  findGroupCoordinator(group: { groupId: string }): Promise<Broker>;
  findGroupCoordinatorMetadata(group: { groupId: string }): Promise<CoordinatorMetadata>;
}

/** No function returns a broker; the name exists so that imports compile. */
export type Broker = Untyped;
export type ApiVersions = Record<number, { minVersion: number; maxVersion: number }>;
export type CoordinatorMetadata = { errorCode: number; coordinator: BrokerAddress };
export type ConsumerGroup = { groupId: string; memberId: string; generationId: number; coordinator: Broker };
