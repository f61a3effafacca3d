export type * from "./api";
export { commonKeys } from "./keys/common-keys";
export { isRuntimeKey, runtimeKeys } from "./keys/runtime-keys";
export { createTaskRuntime } from "./runtime";
