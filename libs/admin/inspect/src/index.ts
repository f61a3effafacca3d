export { type DeadLetterOrigin, deadLetterOrigin } from "./dead-letter";
export { type GroupLag, type PartitionLag, readGroupLag } from "./group-lag";
export { assessHealth, checksOfSilentCluster, examineHealth, type Health, type HealthOptions } from "./health";
export { fixOf } from "./health-checks";
export { logDirsOf, readHealthFacts } from "./health-facts";
export { readHotKeys } from "./hot-keys";
export {
  type CopiedShares,
  hasEnded,
  isBehind,
  isMirrored,
  type MirrorSample,
  readCopiedShares,
  retriedFailuresOf,
  secondsToCatchUp,
  SMALL_LAG_SECONDS,
  stoppedPartitionsOf,
} from "./mirror-progress";
export { endOffsetsWhereKnown, firstOffsetsWhereKnown, partitionName, type TopicPartition } from "./offsets";
export {
  type DeadLetterSummary,
  deadLetterTopicOf,
  type QueuePartition,
  type QueueSummary,
  readQueue,
  shareGroupOf,
} from "./queue";
export { type RedriveOptions, type RedriveResult, redrive } from "./redrive";
export { RedriveError } from "./redrive-progress";
export { envelopeOf, type RecordEnvelope } from "./record-envelope";
export { NothingToShift, planReset, type Reset, type ResetTarget } from "./reset-plan";
export { type PartitionSkew, percentOf, readSkew, SKEW_PERIOD_MS, type TopicSkew } from "./skew";
export { readStreamsGroup, type StreamsGroupLag, streamsGroupOf } from "./streams-group";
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
export {
  type PartitionStorage,
  partitionStorageOf,
  type StorageFigures,
  storageProblemsOf,
  totalStorageOf,
} from "./tiered-storage";
export { mirrorFindings } from "./mirror-findings";
