export { type GroupLag, type PartitionLag, readGroupLag } from "./group-lag";
export { examineHealth, type Health } from "./health";
export { endOffsetsWhereKnown, firstOffsetsWhereKnown, partitionName, type TopicPartition } from "./offsets";
export { NothingToShift, planReset, type Reset, type ResetTarget } from "./reset-plan";
export { CLI, labelOf, type Part, placeOf, type Span, type Trace, tracesOf, workMs } from "./trace";
