export * from "./http-caller";
export { quietPeriod, simulateDelay } from "./pauses";
export { freePort, freePorts } from "./ports";
export { defaultTimeoutMs, eventually, until } from "./waiting";
