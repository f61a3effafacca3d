export { startProcess } from "./start-process";
export { startThread, type ThreadProgram } from "./start-thread";
