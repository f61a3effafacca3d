import type { Uuid } from "@moldau/base";
import type { StreamsSettings } from "../streams/streams-settings";
import type { TopicRacks } from "./topic-racks";

/** What groups need to know about a topic. */
export interface TopicFacts {
  readonly id: Uuid;
  readonly partitionCount: number;
}

/** Configuration of a single group. If a value is undefined, that of the broker applies. */
export interface GroupOverrides {
  readonly consumerSessionTimeoutMs?: number | undefined;
  readonly consumerHeartbeatIntervalMs?: number | undefined;
  readonly shareSessionTimeoutMs?: number | undefined;
  readonly shareHeartbeatIntervalMs?: number | undefined;
  readonly streams?: Partial<StreamsSettings>;
  /** The retention of the group's offsets begins at this time or later. */
  readonly offsetsKeptSinceMs?: number | undefined;
}

/** A rewind is a loss of records: the partition may have lost its records from `offset` on, and has used their offsets again. */
export interface PartitionRewind {
  /** The time of the rewind, which identifies it. It rises strictly within a partition. */
  readonly atMs: number;
  readonly offset: number;
  /** The epoch of the unclean election, if there was one. */
  readonly leaderEpoch?: number;
  /**
   * The end of the lost records, if the loss was found only later. Groups beyond it have been reading the new records for an
   * unknown time, and keep their offsets.
   */
  readonly lostEndOffset?: number;
}

/** Sorted names of the topics that match the whole expression, or why it is rejected, as a message for the client. */
export type MatchedTopics = { readonly topics: readonly string[] } | { readonly refused: string };

/**
 * The cluster's metadata for a shard of groups. The driver answers from its newest metadata image. All decisions that follow are recorded,
 * so a replay of the log does not use it.
 */
export interface ClusterView {
  /** Changes whenever topics are created, deleted or get partitions, replicas move to other racks, or expressions match other topics. */
  readonly topicsVersion: number;
  topic(name: string): TopicFacts | undefined;
  topicName(id: Uuid): string | undefined;
  /** Returns undefined if the topic does not exist. */
  topicRacks(name: string): TopicRacks | undefined;
  /**
   * The topics that match an RE2 expression. With `groupId`, these are only the topics that the group may see. Undefined if the
   * matches are not known yet; `topicsVersion` changes once they are.
   */
  topicsMatching(expression: string, groupId?: string): MatchedTopics | undefined;
  /** Whether a tenant's client would get other full names for its subscription now, because an alias has changed. */
  isOutdated?(subscription: readonly string[], tenant: string): boolean;
  overrides(groupId: string): GroupOverrides;
  /** Whether new groups will soon lack room, in the coordinator's memory or within the limit of this group's tenant. */
  isCrowded?(groupId: string): boolean;
  /** The rewinds of a partition, oldest first. */
  rewinds(topic: string, partition: number): readonly PartitionRewind[];
}

/** No topics; enough for shards with classic groups only. */
export const emptyCluster: ClusterView = {
  topicsVersion: 0,
  topic: () => undefined,
  topicName: () => undefined,
  topicRacks: () => undefined,
  topicsMatching: () => ({ topics: [] }),
  overrides: () => ({}),
  rewinds: () => [],
};
