export * from "./http-caller";
export { freePort, freePorts } from "./ports";
export { defaultTimeoutMs, eventually, until } from "./waiting";
