export type { ClassicGroup, ClassicGroupState } from "./classic/classic-group";
export type {
  Caller,
  DescribedConsumerGroup,
  DescribedGroup,
  FetchedGroupOffsets,
  GroupCallName,
  GroupCalls,
  GroupReply,
  GroupRequest,
  ListedGroup,
} from "./group-calls";
export { assignors } from "./consumer/assignors";
export { type TopicRacks, topicRacksOf } from "./consumer/topic-racks";
export {
  type ClusterView,
  emptyCluster,
  type GroupOverrides,
  type MatchedTopics,
  type PartitionRewind,
  type TopicFacts,
} from "./consumer/cluster-view";
export type { ConsumerGroup, ConsumerGroupState } from "./consumer/consumer-group";
export type { ConsumerRecord } from "./consumer/consumer-record";
export { groupStates, groupTypes } from "./describe-groups";
export type { GroupConfig, MigrationPolicy } from "./group-config";
export type { GroupEvent } from "./group-event";
export { decodeGroupRecord, encodeGroupRecord } from "./group-log";
export { GroupMachine } from "./group-machine";
export {
  batchKeyOf,
  type CommittedOffset,
  type GroupMetadata,
  type GroupMetadataMember,
  type GroupRecord,
  sizeOfGroupRecord,
  type TransactionMarkerRecord,
  type TransactionRef,
} from "./group-record";
export { GroupState } from "./group-state";
export { countGroups, findGroup, groupIdsOf } from "./group-types";
export type { LogRange, OutdatedOffset } from "./group-calls";
export { type ReadPartition, readPartitions } from "./read-partitions";
export { type Assignment, assignmentOf } from "./consumer/assignment";
export type { DescribedShareGroup } from "./share/share-calls";
export type { ShareGroup } from "./share/share-group";
export { shortenText } from "./streams/status";
export { streamsGroupStates } from "./streams/streams-group";
export type { StreamsSettings } from "./streams/streams-settings";
export { type InternalTopic, topicsOfTopology } from "./streams/topology";
export { membersOfClient } from "./groups-of-client";
