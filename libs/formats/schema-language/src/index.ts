export { Budget, checkSize, NAME_LENGTH_MAX, withOneBudget } from "./budget";
export { BACKWARD, FORWARD, firstOf, type Incompatibility, listed, shortened, type Sides } from "./incompatibility";
export {
  isArray,
  isObject,
  type Json,
  JsonNumber,
  type JsonObject,
  parseJson,
  printDouble,
  printJson,
  withSortedKeys,
} from "./json-text";
export { buildJson, closingQuote, type JsonBuilder, JsonError } from "./json-parser";
export { type NamedText } from "./named-text";
export { positionIn, SchemaError } from "./schema-error";
export { changeTags, type SchemaEntity, type SchemaTags, type Taggable, taggableObject, tagsOf } from "./tags";
