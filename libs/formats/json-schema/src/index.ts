export { incompatibilities } from "./compare/compatibility";
export type { Documents, Place } from "./documents";
export { type Draft, draftAt, formOf, isSchema, subschemasOf } from "./keywords";
export { type JsonSchema, parseSchema, readDocuments } from "./parse-schema";
export { taggablesIn } from "./tags";
