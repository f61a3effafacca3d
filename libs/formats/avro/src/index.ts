export { incompatibilities, type Incompatibility } from "./compatibility";
export { AvroError } from "./avro-error";
export { type ParseOptions, parseSchema, parseWithReferences } from "./parse-schema";
export { namesIn, printSchema } from "./print-schema";
export type * from "./schema";
export { fullName, isNamed } from "./schema";
export { normalized } from "./normalize";
export { taggablesIn } from "./tags";
