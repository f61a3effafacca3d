export * from "./absences";
export * from "./accounts";
export * from "./acl-policy";
export * from "./balancer-intent";
export * from "./bucket-claim";
export * from "./bucket-lineage";
export { applyRecords, ImageBuilder, imageOf, type ImagePosition, partitionAfter } from "./builder";
export * from "./client-quotas";
export { readMetadataRecord, writeMetadataRecord } from "./codec";
export * from "./delta";
export * from "./demotions";
export { diffImages } from "./diff";
export { packEntry, unpackEntry } from "./entry";
export { clusterFeatures, type FeatureRange, SHARE_FEATURE, STREAMS_FEATURE } from "./features";
export * from "./image";
export { emptyImage } from "./image-data";
export * from "./mirror-changes";
export * from "./mirror-creation";
export * from "./mirrored-groups";
export * from "./mirrors";
export * from "./oldest-peer";
export { isOwnFeature, ownFeatureRecords, REGISTERED_LEVELS } from "./own-features";
export * from "./standbys";
export * from "./quorum-history";
export * from "./record-losses";
export * from "./replication-factors";
export * from "./rewinds";
export * from "./records";
export * from "./retained-topics";
export { commitPreparedChange } from "./prepared-change";
export { type ShardMove, shardMoves } from "./shard-moves";
export { byShareStateOwner, type SharePartitionId, shareStateKey, shareStateOwner } from "./share-state-route";
export * from "./sibling-nodes";
export type * from "./stored/schemas";
export * from "./stored/stored-documents";
export { recordsOf } from "./snapshot";
export {
  BROKER_PORT_MARKER,
  BROKERS_ONLY_MARKER,
  closedPortMarker,
  EPHEMERAL_MARKER,
  isMarker,
  PAIRS_MARKER,
  PLACEMENT_MARKER,
  poolMarker,
  poolOf,
  portOffsetMarker,
  portOffsetOf,
  SELF_MARKER,
} from "./markers";
export * from "./gateway-pools";
export { nodeNamesOf } from "./node-names";
export * from "./workload-changes";
export * from "./workloads";
export * from "./name-patterns";
