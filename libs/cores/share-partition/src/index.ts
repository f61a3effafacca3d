export { type Acknowledgement, AcknowledgeType, checkAcknowledgements, type Rejection } from "./acknowledgements";
export type { AcquiredRange, AcquireRequest, Acquisition, BatchPart } from "./acquisition";
export { DeliveryState, type StateBatch, type StateWrite, type StoredState } from "./durable-state";
export type { LogBatch, LogPage } from "./log-page";
export type { Now, ShareSettings } from "./settings";
export { type DeadLetter, SharePartition } from "./share-partition";
