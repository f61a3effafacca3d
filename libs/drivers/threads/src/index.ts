export { startProcess } from "./start-process";
export { startThread, type ThreadProgram } from "./start-thread";
export { allocateYoung, clearHeapLimit, setHeapGrowth } from "./v8-flags";
