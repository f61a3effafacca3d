// The keywords of each JSON Schema draft, with the form that their values must have and the places where they hold subschemas.
import { isArray, isObject, type Json, JsonNumber, type JsonObject } from "@moldau/schema-language";
import { isPattern } from "./patterns";

export type Draft = 4 | 6 | 7 | 2019 | 2020;

/** The draft whose meta-schema has this URI. */
export function draftAt(uri: Json | undefined): Draft | undefined {
  if (typeof uri !== "string") return undefined;
  const found =
    /^https?:\/\/json-schema\.org\/(?:draft-0([467])\/|draft\/(2019|2020)-\d\d\/)?(?:schema|meta\/[\w-]+)#?$/.exec(uri);
  return found ? (Number(found[1] ?? found[2] ?? 4) as Draft) : undefined;
}

export const types = ["array", "boolean", "integer", "null", "number", "object", "string"] as const;

export const isSchema = (value: Json | undefined): value is JsonObject | boolean =>
  isObject(value) || typeof value === "boolean";

/** What the value of a keyword has to be. */
interface Form {
  readonly expected: string;
  fits(value: Json): boolean;
  /** Where it has subschemas: the value or its items, or the values of its members. */
  readonly holds?: "schemas" | "members";
}

const isText = (value: Json) => typeof value === "string";
const isType = (value: Json) => types.some((type) => type === value);
const listOf = (fits: Form["fits"]) => (value: Json) => isArray(value) && value.every(fits);
const membersOf = (fits: Form["fits"]) => (value: Json) => isObject(value) && [...value.values()].every(fits);
const numberThat = (fits: (number: number) => boolean) => (value: Json) =>
  value instanceof JsonNumber && fits(Number(value.text));

const forms = {
  text: { expected: "a string", fits: isText },
  flag: { expected: "true or false", fits: (value) => typeof value === "boolean" },
  number: { expected: "a number", fits: (value) => value instanceof JsonNumber },
  positive: { expected: "a number above 0", fits: numberThat((number) => number > 0) },
  count: {
    expected: "a whole number, 0 or more",
    fits: numberThat((number) => Number.isInteger(number) && number >= 0),
  },
  list: { expected: "an array", fits: isArray },
  names: { expected: "an array of property names", fits: listOf(isText) },
  namesByName: { expected: "an object of arrays of property names", fits: membersOf(listOf(isText)) },
  type: { expected: `one or several of ${types.join(", ")}`, fits: (value) => isType(value) || listOf(isType)(value) },
  pattern: { expected: "a regular expression", fits: (value) => isText(value) && isPattern(value) },
  schema: { expected: "a schema", fits: isSchema, holds: "schemas" },
  schemas: { expected: "an array of schemas", fits: listOf(isSchema), holds: "schemas" },
  items: {
    expected: "a schema or an array of schemas",
    fits: (value) => isSchema(value) || listOf(isSchema)(value),
    holds: "schemas",
  },
  byName: { expected: "an object of schemas", fits: membersOf(isSchema), holds: "members" },
  byPattern: {
    expected: "an object of schemas whose keys are regular expressions",
    fits: (value) => membersOf(isSchema)(value) && [...(value as JsonObject).keys()].every(isPattern),
    holds: "members",
  },
  dependencies: {
    expected: "an object of schemas or of arrays of property names",
    fits: membersOf((value) => isSchema(value) || listOf(isText)(value)),
    holds: "members",
  },
} satisfies Record<string, Form>;

/**
 * Each row has the first draft in which some keywords have a form, that form, and the keywords. A later row overrides an
 * earlier one.
 */
const table: [Draft, Form, string][] = [
  [4, forms.text, "$ref title description"],
  [4, forms.flag, "uniqueItems exclusiveMinimum exclusiveMaximum"],
  [4, forms.number, "minimum maximum"],
  [4, forms.positive, "multipleOf"],
  [4, forms.count, "minLength maxLength minItems maxItems minProperties maxProperties"],
  [4, forms.list, "enum"],
  [4, forms.names, "required"],
  [4, forms.type, "type"],
  [4, forms.pattern, "pattern"],
  [4, forms.schema, "not additionalProperties additionalItems"],
  [4, forms.schemas, "allOf anyOf oneOf"],
  [4, forms.items, "items"],
  [4, forms.byName, "properties"],
  [4, forms.byPattern, "patternProperties"],
  [4, forms.dependencies, "dependencies"],
  [6, { expected: "a value", fits: () => true }, "const"],
  [6, forms.text, "$id"],
  [6, forms.number, "exclusiveMinimum exclusiveMaximum"],
  [6, forms.schema, "contains propertyNames"],
  [7, forms.schema, "if then else"],
  [2019, forms.text, "$anchor $dynamicAnchor $dynamicRef $recursiveRef"],
  [2019, forms.count, "minContains maxContains"],
  [2019, forms.schema, "unevaluatedProperties unevaluatedItems"],
  [2019, forms.namesByName, "dependentRequired"],
  [2019, forms.byName, "dependentSchemas"],
  [2020, forms.schemas, "prefixItems"],
  [2020, { ...forms.schema, expected: "a schema (a tuple has prefixItems)" }, "items"],
];

const byDraft = new Map(
  [4, 6, 7, 2019, 2020].map((draft) => {
    const rows = table.filter(([since]) => since <= draft);
    return [
      draft,
      new Map(rows.flatMap(([, form, keywords]) => keywords.split(" ").map((keyword) => [keyword, form]))),
    ];
  }),
);

/** Returns undefined for a keyword that restricts nothing in this draft. */
export function formOf(keyword: string, draft: Draft): Form | undefined {
  return byDraft.get(draft)!.get(keyword);
}

export const definitionKeywords = ["definitions", "$defs"];

/** The subschemas in the value of a keyword, with their paths. */
export function subschemasOf(keyword: string, value: Json, draft: Draft): [string, JsonObject][] {
  const holds = definitionKeywords.includes(keyword) ? "members" : formOf(keyword, draft)?.holds;
  if (holds === undefined) return [];
  if (holds === "schemas" && isObject(value)) return [[keyword, value]];
  const entries = isObject(value) || isArray(value) ? [...value.entries()] : [];
  return entries.flatMap(([key, each]): [string, JsonObject][] =>
    isObject(each) ? [[`${keyword}/${key}`, each]] : [],
  );
}
