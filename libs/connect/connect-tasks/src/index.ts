export type * from "./api";
export { commonKeys } from "./keys/common-keys";
export { isRuntimeKey, readRuntimeConfig, runtimeKeys } from "./keys/runtime-keys";
export { createTaskRuntime } from "./runtime";
export { REPLAY_MS } from "./supervisor/thread-pool";
