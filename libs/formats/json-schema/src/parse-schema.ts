import {
  isObject,
  type Json,
  JsonError,
  type JsonObject,
  type NamedText,
  parseJson,
  printJson,
  SchemaError,
  shortened,
} from "@moldau/schema-language";
import { Documents } from "./documents";
import { definitionKeywords, type Draft, formOf, isSchema, subschemasOf } from "./keywords";

export interface JsonSchema {
  readonly json: Json;
  draftOf(subschema: JsonObject): Draft;
  /** What each subschema with a `$ref` refers to; undefined where it leads nowhere. */
  readonly targets: ReadonlyMap<JsonObject, Json | undefined>;
}

export interface ParseOptions {
  readonly references?: readonly NamedText[];
  /** Whether keywords and references are checked. What is registered already was checked by the rules of its time. */
  readonly isNew?: boolean;
}

/**
 * Reads a schema of draft 4, 6, 7, 2019-09 or 2020-12; of draft 7 unless `$schema` names another.
 * @throws SchemaError that says what is wrong, and where
 */
export function parseSchema(text: string, { references = [], isNew = false }: ParseOptions = {}): JsonSchema {
  const { json, documents } = readDocuments(text, references);
  const targets = new Map<JsonObject, Json | undefined>();
  // The set grows during the loop. A definition is checked only if something refers to it.
  const used = new Set(isObject(json) ? [json] : []);
  for (const schema of used) {
    const place = documents.placeOf(schema);
    const fault = (keyword: string, reason: string) =>
      new SchemaError(`${shortened(place.path, 1000)}/${keyword} ${reason}`);
    const reference = documents.referenceIn(schema);
    if (reference !== undefined) {
      const target = documents.resolve(reference, place);
      if (isNew && !isSchema(target)) {
        throw fault(
          "$ref",
          `finds no schema at ${shortened(reference)}; define it, or name it in references (URLs are not fetched)`,
        );
      }
      targets.set(schema, target);
      if (isObject(target)) used.add(target);
      // Up to draft 7, the keywords beside a `$ref` are ignored.
      if (place.draft <= 7) continue;
    }
    for (const [keyword, value] of schema) {
      const form = formOf(keyword, place.draft);
      if (isNew && form?.fits(value) === false) {
        throw fault(
          keyword,
          `is ${shortened(printJson(value))}; in draft ${place.draft} it has to be ${form.expected}`,
        );
      }
      if (!definitionKeywords.includes(keyword))
        for (const [, each] of subschemasOf(keyword, value, place.draft)) used.add(each);
    }
  }
  const cycle = breakCycles(targets);
  if (isNew && cycle)
    throw new SchemaError(`${documents.placeOf(cycle).path}/$ref leads back to itself without reaching a schema`);
  return { json, targets, draftOf: (subschema) => documents.placeOf(subschema).draft };
}

/** A schema with all that it can refer to. Its keywords are not checked. */
export function readDocuments(
  text: string,
  references: readonly NamedText[] = [],
): { json: Json; documents: Documents } {
  const json = read(text);
  if (!isSchema(json))
    throw new SchemaError(`a JSON Schema is an object, true or false, not ${shortened(printJson(json))}`);
  return { json, documents: new Documents(json, references.map(readReference)) };
}

const read = (text: string) => parseJson(text, { exactDecimals: true });

function readReference({ name, schema }: NamedText) {
  try {
    return { name, json: read(schema) };
  } catch (error) {
    throw error instanceof JsonError ? new SchemaError(`the reference ${name} is ${error.message}`) : error;
  }
}

/** Breaks each cycle of references by unresolving one of them. Returns such a reference, or undefined if there is no cycle. */
function breakCycles(targets: Map<JsonObject, Json | undefined>): JsonObject | undefined {
  const reachedFrom = new Map<Json | undefined, JsonObject>();
  let found: JsonObject | undefined;
  for (const start of targets.keys()) {
    let at: Json | undefined = start;
    for (; isObject(at) && !reachedFrom.has(at); at = targets.get(at)) reachedFrom.set(at, start);
    if (isObject(at) && reachedFrom.get(at) === start) {
      found = at;
      targets.set(at, undefined);
    }
  }
  return found;
}
