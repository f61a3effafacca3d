export type { ApiDescriptor } from "./api-descriptor";
export * from "./coordinator-record";
export type { EntityField, EntityFields, EntityType } from "./entity-field";
export { ErrorCounts } from "./error-counts";
export * from "./extension-tags";
export * from "./generated";
export * from "./headers";
export type { Draft } from "./message";
export * from "./message-json";
export * from "./metadata-record";
export * from "./protocol-error";
export {
  ANSWER_BUDGET,
  EMBEDDED_BUDGET,
  HEADER_BUDGET,
  MAX_LONG_STRINGS,
  MAX_TAGS,
  type ReadBudget,
  UNLIMITED,
} from "./read-budget";
export * from "./reader";
export type { KeyedRecordCodec, MetadataRecordCodec } from "./record-codecs";
export * from "./writer";
