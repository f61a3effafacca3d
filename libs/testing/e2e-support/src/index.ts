export * from "./http-caller";
export { afterAllTests, story } from "./order";
export { quietPeriod, simulateDelay } from "./pauses";
export { permutationsOf } from "./permutations";
export { freePort, freePorts } from "./ports";
export { advisedSettings, openIncidents, remedied } from "./remedied";
export { useStallFreeTime } from "./stall-free-time";
export { runTranscript } from "./transcript";
export { leavesTurns, turnsOf } from "./turns";
export { VirtualClock } from "./virtual-clock";
export { defaultTimeoutMs, eventually, holdsWithin, until } from "./waiting";

/** Whether `npm run verify -- client-tests` has put Apache Kafka in the place of the testkit's cluster. */
export const isApacheKafka = process.env.CLIENT_TESTS_CLUSTERS !== undefined;
export { markLogEnds } from "./log-ends";
