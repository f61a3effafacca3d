export {
  assessHealth,
  checksOfSilentCluster,
  hasEnded,
  type Health,
  type HealthOptions,
  isBehind,
  isMirrored,
  mirrorFindings,
  partitionName,
  type PartitionStorage,
  partitionStorageOf,
  retriedFailuresOf,
  SMALL_LAG_SECONDS,
  stoppedPartitionsOf,
  type StorageFigures,
  storageFindings,
  type TopicPartition,
  totalStorageOf,
} from "@moldau/health";
export { type DeadLetterOrigin, deadLetterOrigin } from "./dead-letter";
export { type GroupLag, type PartitionLag, readGroupLag } from "./group-lag";
export { type GroupOffsets, offsetsOfGroup } from "./group-offsets";
export { examineHealth, logDirsOf, readHealthFacts } from "./health-facts";
export { readHotKeys } from "./hot-keys";
export { type CopiedShares, type MirrorSample, readCopiedShares, secondsToCatchUp } from "./mirror-progress";
export { endOffsetsWhereKnown, firstOffsetsWhereKnown } from "./offsets";
export { type DeadLetterSummary, deadLetterTopicOf, type QueuePartition, type QueueSummary, readQueue } from "./queue";
export { type RedriveOptions, type RedriveResult, redrive } from "./redrive";
export { RedriveError } from "./redrive-progress";
export { envelopeOf, type RecordEnvelope } from "./record-envelope";
export { effectText, resetEffect } from "./reset-effect";
export { applyReset, NothingToShift, planReset, type ResetPlan, type ResetTarget } from "./reset-plan";
export { type PartitionSkew, percentOf, readSkew, SKEW_PERIOD_MS, type TopicSkew } from "./skew";
export { type GatewayAge, missingGatewaysOf, slowGroupsOf } from "./slow-requests";
export { readStreamsGroup, type StreamsGroupLag } from "./streams-group";
export { CLI, serviceTracesPath, type Span } from "./span";
export {
  isWait,
  labelOf,
  type Part,
  passesThrough,
  placeOf,
  subjectsOf,
  type Trace,
  type TraceFilter,
  tracesOf,
  workMs,
} from "./trace";
