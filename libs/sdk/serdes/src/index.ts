export {
  CodecError,
  ExactNumber,
  type Form,
  type GeneratedMessage,
  type MessageIndexes,
  namesSchema,
  parseJson,
  printJson,
  type SubjectStrategy,
  typeScriptOf,
} from "@moldau/schema-codecs";
export type * from "./api";
export { compareSchemas, type SchemaComparison } from "./compare-schemas";
export { generatedSchema } from "./generated";
export { type ReadOptions, readRecord, type ReadValue } from "./read-record";
export { createRegistryClient, type RegistryClient, registryInTrace } from "./registry-client";
export { SchemaRegistryError } from "./registry-error";
export { schemaSerde, type SerdeOptions } from "./schema-serde";
export { type SchemaChoice, type Writer, writerFor } from "./writer";
