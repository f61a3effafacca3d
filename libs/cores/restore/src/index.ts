export { BucketError } from "./bucket-error";
export { type ClosingSegment, markersAfter, withRecords } from "./closing-segment";
export { type Commit, compareWithProgress } from "./former-progress";
export { isLasting } from "./lasting-changes";
export { type LostEndFinder, lostEndFinder } from "./lost-ends";
export { checkFeatures, type FoundPartition, partitionRecord, restoredMetadata } from "./restored-metadata";
export { splitTransactionsNote } from "./split-transactions";
