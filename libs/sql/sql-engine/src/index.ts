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
export { contextOf, type Session } from "./session";
export { type SourceCodec, sourceCodec, type SourceRecord } from "./source-codec";
export { hasReplacedKey, keyErrorOf } from "./replaced-keys";
export {
  entryOfSkipped,
  failsQuery,
  failureHandler,
  planSelect,
  topologyOf,
  type TopologyOptions,
  viewPlanOf,
} from "./topologies";
export { updateOfView } from "./update-view";
export { wideningOfTable, wideningOfView } from "./widen";
export type { Materialization } from "@moldau/sql";
