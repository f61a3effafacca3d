export { type CompactedLog, type CompactionLimits, type Dirtiness, dirtinessOf } from "./cleanable";
export { expiredSegments, type RetentionReason } from "./retention";
export { type RollReason, rollReason, type RollState } from "./roll";
export { groupSegments } from "./segment-groups";
