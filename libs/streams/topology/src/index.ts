export { toBytes } from "./bytes/text";
export { deadLetterRecord, failureOfLate } from "./dead-letter";
export { rejectUnknownOptions } from "./unknown-options";
export type * from "./dsl/api";
export type * from "./dsl/options";
export {
  addOrigins,
  addSideStore,
  aggregateSlices,
  checkOrigins,
  clearTableOn,
  combineByKey,
  customStep,
  inspectKeys,
  mergeByTime,
  reviseResults,
  storeIn,
  updatesOf,
  withOwnKeyChecks,
} from "./dsl/planner-steps";
export { StreamsBuilder } from "./dsl/streams-builder";
export { Topology } from "./dsl/topology";
export { isPromise, SchemaNotLoaded, StreamsError, TopologyError } from "./errors";
export type { SourceRecord, TimestampExtractor } from "./graph/graph";
export type { Cancellable, PunctuationType, Step } from "./graph/step";
export type { AsyncCall, AsyncOptions, CallSignal } from "./operators/async";
export type {
  FixedKeyProcessorContext,
  ProcessingContext,
  Processor,
  ProcessorContext,
  ProcessorRecord,
  ProcessorSupplier,
} from "./operators/processor";
export type { StreamPartitioner, TopicNameExtractor } from "./operators/sink";
export {
  type Grace,
  type GracePeriod,
  JoinWindows,
  SessionWindows,
  SlidingWindows,
  TimeWindows,
} from "./operators/windows";
export type { PrepareContext, Serde, SerdeContext } from "./serdes/serde";
export { Serdes } from "./serdes/serdes";
export type { Window, Windowed } from "./serdes/windowed";
export type * from "./stores/api";
export { SLICES_MAX } from "./stores/slice-store";
export { type StoreBuilder, type StoreBuilderOptions, Stores } from "./stores/stores";
export { IdleInputs } from "./time/idle-inputs";
export { idleLimitsOf } from "./time/sending-pace";
export { SingleTaskTime } from "./time/single-task-time";
export { CLOCK_SKEW_MS, FUTURE_MS_MAX, isContradicted, jumpMsMaxOf, SUCCESSORS } from "./time/source-time";
export { type ProgressSample, type Upstream, UpstreamProgress } from "./time/upstream-progress";
export { firstWriterIdOf, OUTPUT_WRITERS_MAX, siblingsOf, writerOf, WRITERS_MAX } from "./time/writer-header";
export type * from "./ports";
export * from "./assignment";
