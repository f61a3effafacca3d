export * from "./decisions/associate";
export { compare } from "./decisions/compatibility";
export { deleteContext, deleteSubject, deleteVersion } from "./decisions/delete";
export { lookUp } from "./decisions/look-up";
export * from "./decisions/register";
export * from "./decisions/settings";
export * from "./election";
export * from "./keys/change-keys";
export { type DekFilter, algorithmJson, readDek, readKek, RegisteredKeys } from "./keys/registered-keys";
export {
  type CompatibilityPolicy,
  formatted,
  type NamedText,
  parse,
  type ParsedSchema,
  problems,
  type SchemaTags,
  type SchemaText,
  schemaTypes,
  tagsIn,
  withTags,
} from "./languages";
export {
  type Association,
  type AssociationFilter,
  type AssociationRequest,
  type AssociationEntry,
  associationFilterJson,
  associationRequestJson,
} from "./model/association";
export { rulesIn } from "./model/data-contracts";
export {
  LATEST,
  schemaRequestJson,
  tagRequestJson,
  type Reference,
  type RegisteredSchema,
  type SchemaContent,
  type SchemaRequest,
} from "./model/schema";
export * from "./model/settings";
export * as json from "./model/json";
export { read } from "./model/json";
export * from "./model/subjects";
export * from "./registry-error";
export { RegisteredSchemas, SEQUENTIAL_IDS_MAX } from "./state/registered-schemas";
export * from "./state/shared-schemas";
export { changeOf, type Decision, noteRecord, schemaRecord, type TopicRecord } from "./state/topic-records";
