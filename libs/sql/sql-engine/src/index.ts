export { startsAtBeginning } from "./create-query";
export {
  FAILS_ON_INVALID,
  type FailurePolicy,
  failurePolicyIn,
  failurePolicyOf,
  InvalidRecord,
  skippingOf,
} from "./failure-policy";
export { canWiden, widenedSource } from "./exact-source";
export { inferSource, resolveSources } from "./infer-source";
export { recordOfValues, type RowWriter, rowWriter } from "./insert-values";
export { kafkaPorts, registryPort } from "./kafka-ports";
export { type MemoryPorts, memoryPorts } from "./memory-ports";
export { KEY_PLACEMENT } from "./plan-choices";
export * from "./ports";
export { type CommandStatement, deleteTopicOf, isCommand, prepare, type PrepareOptions } from "./prepare";
export { codecOf, formatOfRole, type Role, rowSerde } from "./row-serde";
export { expiredWindowsWarning, timeAt, warnOfNewerTables } from "./sampled-warnings";
export { typeInUpperCase } from "./schemas";
export { contextOf, dialectOf, type Session } from "./session";
export { type SourceCodec, sourceCodec, type SourceRecord } from "./source-codec";
export { hasReplacedKey, keyErrorOf } from "./replaced-keys";
export { entryOfSkipped, failureHandler, planSelect, topologyOf, type TopologyOptions, viewPlanOf } from "./topologies";
export { updateOfView } from "./update-view";
export { wideningOfSource, wideningOfView } from "./widen";
export type { Materialization } from "@moldau/sql";
