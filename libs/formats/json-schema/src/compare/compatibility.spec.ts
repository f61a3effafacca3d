import Ajv from "ajv";
import * as fc from "fast-check";
import { incompatibilities, parseSchema } from "../index";

const read = (schema: unknown) => parseSchema(JSON.stringify(schema), { isNew: true });
const change = (before: unknown, after: unknown, isLenient = false) =>
  incompatibilities(read(after), read(before), { isLenient })
    .map(({ kind, path }) => `${kind} ${path}`)
    .join(", ");

const [text, integer, number] = [{ type: "string" }, { type: "integer" }, { type: "number" }];
const open = (properties: object, more = {}) => ({ type: "object", properties, ...more });
const closed = (properties: object, more = {}) => open(properties, { additionalProperties: false, ...more });
const $schema = "https://json-schema.org/draft/2020-12/schema";

it.each([
  [integer, number, "TYPE_NARROWED #/"],
  [text, { type: ["null", "string"] }, "TYPE_CHANGED #/"],
  [{ maxLength: 3, pattern: "a" }, { maxLength: 4 }, "MAX_LENGTH_DECREASED #/maxLength, PATTERN_ADDED #/pattern"],
  [{ exclusiveMinimum: 0 }, number, "EXCLUSIVE_MINIMUM_ADDED #/exclusiveMinimum"],
  [{ multipleOf: 0.3 }, { multipleOf: 0.1 }, "MULTIPLE_OF_EXPANDED #/multipleOf"],
  [{ const: { a: 1, b: 2 } }, { enum: [{ b: 2, a: 1 }, 3] }, "ENUM_ARRAY_NARROWED #/const"],
  [{ not: number }, { not: integer }, "NOT_TYPE_EXTENDED #/not"],
  [open({ a: text }, { required: ["a"] }), open({ a: text }), "REQUIRED_ATTRIBUTE_ADDED #/required/a"],
  [
    { $schema, dependentRequired: { a: ["b", "c"] } },
    { dependencies: { a: ["b"] } },
    "DEPENDENCY_ARRAY_EXTENDED #/dependencies/a",
  ],
  [
    { items: [text], additionalItems: false },
    { $schema, prefixItems: [text, text], items: false },
    "ITEM_REMOVED_FROM_CLOSED_CONTENT_MODEL #/items/1",
  ],
  [{ items: text, uniqueItems: true }, { type: "array" }, "SCHEMA_ADDED #/items, UNIQUE_ITEMS_ADDED #/uniqueItems"],
  [{ oneOf: [text] }, { oneOf: [number, text] }, "SUM_TYPE_NARROWED #/"],
  [
    { anyOf: [integer, { ...number, minimum: 1 }] },
    { anyOf: [number, integer] },
    "COMBINED_TYPE_SUBSCHEMAS_CHANGED #/",
  ],
])("%j can become %j, but not the other way", (narrow, wide, expected) => {
  expect(change(narrow, wide)).toBe("");
  expect(change(wide, narrow)).toBe(expected);
});

it.each([
  [open({}), open({ a: text }), "OPTIONAL_PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL #/properties/a"],
  [closed({ a: text }), closed({}), "PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL #/properties/a"],
  [
    open({}),
    open({}, { $schema, unevaluatedProperties: false }),
    "UNEVALUATED_PROPERTIES_REMOVED #/unevaluatedProperties",
  ],
  [{ oneOf: [text, open({})] }, { oneOf: [text, open({ a: text })] }, "COMBINED_TYPE_SUBSCHEMAS_CHANGED #/"],
])("only LENIENT lets %j become %j", (before, after, expected) => {
  expect(change(before, after)).toBe(expected);
  expect(change(before, after, true)).toBe("");
});

it("LENIENT refuses a new required property without a default", () => {
  expect(change(open({}), open({ a: text }, { required: ["a"] }), true)).toMatch(/^REQUIRED_PROPERTY_ADDED_TO_OPEN/);
});

it.each(["^n_", "^(?!x)"])("a new property has to read what the pattern %s allowed", (pattern) => {
  const object = (properties: object) => closed(properties, { patternProperties: { [pattern]: integer } });
  expect(change(object({}), object({ n_a: number }))).toBe("");
  expect(change(object({}), object({ n_a: text }))).toContain("PROPERTY_ADDED_NOT_COVERED");
});

it("a pair that passed only because its surroundings were presumed compatible is compared again", () => {
  const [a, b] = [{ $ref: "#/$defs/a" }, { $ref: "#/$defs/b" }];
  const schema = (first: object, leaf: object) =>
    open({ first, second: b }, { $defs: { a: open({ b, leaf }), b: open({ a }) } });
  expect(change(schema(a, text), schema({ anyOf: [a, true] }, number))).toBe(
    "TYPE_CHANGED #/properties/second/properties/a/properties/leaf",
  );
});

it("a compatible reader accepts every document that the writer accepts", async () => {
  const some = <T extends object>(type: string, keywords: { [K in keyof T]: fc.Arbitrary<T[K]> }) =>
    fc.record(keywords, { requiredKeys: [] }).map((chosen) => ({ type, ...chosen }));
  const small = fc.integer({ min: 1, max: 3 });
  const leaf = fc.oneof(
    some("string", { minLength: small, maxLength: small }),
    some("integer", { minimum: small, multipleOf: small }),
    some("number", { minimum: small, exclusiveMaximum: small }),
    fc.record({ enum: fc.subarray([1, 2, "a"], { minLength: 1 }) }),
    fc.boolean(),
  );
  const schema = fc.oneof(
    leaf,
    some("array", { items: leaf, maxItems: small, uniqueItems: fc.boolean() }),
    some("object", {
      properties: fc.dictionary(fc.constantFrom("a", "b"), leaf, { maxKeys: 2 }),
      additionalProperties: leaf,
    }),
    fc.record({ anyOf: fc.tuple(leaf, leaf) }),
    fc.record({ allOf: fc.tuple(leaf, leaf) }),
    fc.record({ not: leaf }),
  );
  const values = [null, 0, 1, 1.5, 2, 3, 4, 6, "", "a", "ab", "abc", "abcd"];
  const documents = values.flatMap((each) => [each, [each], [each, each], { a: each }, { b: each }, { c: each }]);
  const ajv = new Ajv({ strict: false });
  const samples = (await fc.sample(schema, { seed: 1, numRuns: 120 })).map((json) => {
    const validate = ajv.compile(json);
    return { json, parsed: read(json), accepts: documents.map((each) => validate(each)) };
  });
  const compatible = samples.flatMap((reader) =>
    samples
      .filter((writer) => incompatibilities(reader.parsed, writer.parsed).length === 0)
      .map((writer) => ({ reader, writer })),
  );
  expect(compatible.filter(({ reader, writer }) => reader === writer)).toHaveLength(samples.length);
  expect(compatible.length).toBeGreaterThan(5 * samples.length);
  const wrong = compatible.filter(({ reader, writer }) => writer.accepts.some((is, i) => is && !reader.accepts[i]));
  expect(wrong.map(({ reader, writer }) => JSON.stringify([reader.json, writer.json]))).toEqual([]);
});
