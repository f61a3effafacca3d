export { assessHealth, checksOfSilentCluster, type Health, type HealthOptions } from "./cluster/health";
export type { HealthFacts, StuckDeadLetters } from "./cluster/health-facts";
export { mirrorFindings } from "./cluster/mirror-findings";
export {
  hasEnded,
  isBehind,
  isMirrored,
  retriedFailuresOf,
  SMALL_LAG_SECONDS,
  stoppedPartitionsOf,
} from "./cluster/mirror-state";
export { partitionName, type TopicPartition } from "./cluster/partition-name";
export {
  type PartitionStorage,
  partitionStorageOf,
  storageFindings,
  type StorageFigures,
  totalStorageOf,
} from "./cluster/tiered-storage";
export { connectionFindings } from "./doctor/connection-findings";
export { diagnose, type DoctorFacts, type ProcessFacts } from "./doctor/doctor";
export { foldKinds } from "./fold";
export { examinePipeline, type Pipeline } from "./pipeline/examine-pipeline";
export { mirrorProblemReadings } from "./pipeline/mirror-problems";
export * from "./pipeline/pipeline-facts";
export { differingSettings, processFindings } from "./pipeline/process-findings";
export { changesOfReport, declarationOfService, declarationOfWorkload } from "./pipeline/reported-workloads";
export type { Stage } from "./pipeline/stage";
export { SILENT_MS } from "./pipeline/stored-services";
export { workloadFindings } from "./pipeline/workload-findings";
export {
  type Findings,
  listed,
  noteOf,
  printable,
  type Rebuild,
  rebuildsText,
  type Workload,
} from "./restore/findings";
export type { RestoredQueries } from "./restore/restored-queries";
export {
  ALWAYS,
  NEVER,
  overlapOf,
  type Period,
  type RestoredContents,
  type RestoredGroup,
  type RestoredTopic,
  type TextRecord,
} from "./restore/restored-cluster";
export { retentionForRestored } from "./restore/retention";
export { reviewRestore } from "./restore/review";
export { schemaOf } from "./restore/schema-ids";
export { type RemovedSecrets, removeSecrets } from "./restore/connector-secrets";
export { seenFromOutside } from "./pipeline/tenant-findings";
