export {
  openStateDirectory,
  removeStateDirectory,
  type StateDirectory,
  type StateDirectoryOptions,
} from "./directory/state-directory";
export type { TaskState } from "./directory/task-state";
export type { ChangelogOffsets } from "./offsets";
export { StateStoreError, type StateStoreErrorCode } from "./state-store-error";
export { MemoryStore } from "./stores/memory-store";
export { ScratchStore } from "./scratch/scratch-store";
