export type { ShareStateCalls, ShareStateEvent, StateResult, StateSummary } from "./share-state-calls";
export { type ShareStateConfig, ShareStateMachine } from "./share-state-machine";
export {
  decodeShareStateRecord,
  encodeShareStateRecord,
  type SharePartitionKey,
  type ShareStateRecord,
  sizeOfShareStateRecord,
} from "./share-state-record";
export type { ShareStates } from "./share-states";
export type { StateBatch } from "./state-batches";
