import { compileSchema, parseJson, printJson } from "..";

const codecOf = (schema: unknown, references: object = {}) =>
  compileSchema({
    schemaType: "JSON",
    schema: JSON.stringify(schema),
    references: Object.entries(references).map(([name, each]) => ({ name, schema: JSON.stringify(each) })),
  }).codec();

const draft2020 = "https://json-schema.org/draft/2020-12/schema";

it.each([
  [{ properties: { a: { type: "integer" } } }, { a: 1 }, { a: "1" }, "/a: must be integer"],
  [{ additionalProperties: false }, {}, { b: 1 }, 'additional properties: "b"'],
  [{ required: ["constructor"] }, { constructor: 1 }, {}, "required property 'constructor'"],
  [{ id: "old", multipleOf: 0.01 }, 19.99, 19.995, "multiple of"],
  [{ format: "date" }, "2030-01-31", "2030-02-31", 'format "date"'],
  [{ allOf: [{ pattern: "^a" }, { pattern: "\\u00fc$" }] }, "aü", "au", "must match pattern"],
  [
    { uniqueItems: true },
    [1, "1"],
    [
      { a: 1, b: 2 },
      { b: 2, a: 1 },
    ],
    "duplicate items",
  ],
  [{ $schema: "http://json-schema.org/draft-04/schema#", minimum: 1, exclusiveMinimum: true }, 2, 1, "must be > 1"],
  [{ $schema: "https://json-schema.org/draft/2019-09/schema", unevaluatedProperties: false }, {}, { c: 1 }, '"c"'],
  [{ $schema: "https://json-schema.org/draft/2020-12/schema", prefixItems: [{ const: 1 }] }, [1], [2], "/0: must be"],
  [{ pattern: "^.{1,2048}$" }, "a".repeat(2048), "a".repeat(2049), "must match pattern"],
  [{ pattern: "^([a-z]{1,63}[.]){1,127}[a-z]+$" }, "tea.example", "tea", "must match pattern"],
  [{ multipleOf: 0.01 }, 1234567890.12, 1e-9, "multiple of 0.01"],
  [{ maxLength: 1 }, "😀", "ab", "more than 1 characters"],
  [{ nullable: true, allOf: [{ type: "string" }] }, "a", null, "must be string"],
  [{ nullable: true, type: "string" }, null, 1, "must be string or null"],
  [{ $ref: "#/definitions/a", type: "object", definitions: { a: { type: "string" } } }, "a", {}, "must be string"],
  [{ $schema: draft2020, $ref: "#/$defs/a", minimum: 2, $defs: { a: {} } }, 2, 1, "must be >= 2"],
  [
    {
      items: [
        { $id: "a", type: "string" },
        { $id: "a", type: "null" },
      ],
    },
    ["a", null],
    ["a", "a"],
    "/1: must be null",
  ],
  [{ $ref: "http://json-schema.org/draft-04/schema#" }, { type: "null" }, { not: { type: 1 } }, "must be a schema"],
  [{ $schema: "http://json-schema.org/schema#", maximum: 1, exclusiveMaximum: true }, 0, 1, "must be < 1"],
  [{ anyOf: [{ type: "null" }, { items: { type: "null" } }] }, [null], [1], "/0: must be null"],
  [{ oneOf: [{ minimum: 1 }, { minimum: 2 }] }, 1, 2, "exactly one"],
  [{ if: { minimum: 5 }, then: { multipleOf: 5 } }, 4, 6, "multiple of 5"],
  [{ dependencies: { a: ["b"] } }, { b: 1 }, { a: 1 }, "'b' when 'a' is present"],
  [{ $schema: draft2020, contains: { const: 1 }, unevaluatedItems: false }, [1, 1], [1, 2], "unevaluated items: 1"],
  [
    { $schema: draft2020, anyOf: [{ properties: { a: { const: 1 } } }, {}], unevaluatedProperties: false },
    { a: 1 },
    { a: 2 },
    'unevaluated properties: "a"',
  ],
  [
    {
      $schema: draft2020,
      $ref: "list",
      $defs: {
        item: { $dynamicAnchor: "item", type: "string" },
        list: { $id: "list", items: { $dynamicRef: "#item" }, $defs: { item: { $dynamicAnchor: "item" } } },
      },
    },
    ["a"],
    [1],
    "/0: must be string",
  ],
])("validates %j", (schema, valid, invalid, message) => {
  const codec = codecOf(schema);
  expect(codec.decode(codec.encode(valid))).toEqual(valid);
  expect(() => codec.encode(invalid)).toThrow(message);
});

it.each([{}, { $id: "https://example.org/shop/order.json" }])("finds references by their names: %j", (id) => {
  const codec = codecOf(
    { ...id, properties: { to: { $ref: "parts/address.json#/definitions/home" } } },
    {
      "zip.json": { type: "string" },
      "parts/address.json": { definitions: { home: { items: { $ref: "zip.json" } } } },
    },
  );
  expect(() => codec.encode({ to: ["1", 2] })).toThrow("/to/1: must be string");
});

it("long integers keep their digits, and digits in texts stay texts", () => {
  const text = '{"id":-9007199254740993,"note":"a \\" 9007199254740993","x":0.1234567890123456}';
  const codec = codecOf({ properties: { id: { type: "integer" } } });
  expect(printJson(codec.decode(codec.encode(parseJson(text))))).toBe(text);
});

it.each([
  ['{"maximum":9007199254740992}', "9007199254740992", "9007199254740993"],
  ['{"exclusiveMinimum":0.1}', "0.10000000000000000001", "0.1"],
  ['{"multipleOf":0.01}', "12345678901234567.89", "12345678901234567.891"],
  ['{"multipleOf":0.5}', "1e999999999", "1e-999999999"],
  ['{"type":"integer"}', "1e400", "9007199254740993.5"],
  ['{"enum":[[9007199254740993]]}', "[9007199254740993]", "[9007199254740992]"],
  ['{"uniqueItems":true}', "[9007199254740992,9007199254740993]", "[1e22,10000000000000000000000]"],
  ['{"properties":{"a":{"const":1}}}', '{"a":1}', '{"a":2,"a":1}'],
])("%s is applied to exact values", (schema, valid, invalid) => {
  const codec = compileSchema({ schemaType: "JSON", schema }).codec();
  expect(Buffer.from(codec.encode(codec.decode(Buffer.from(valid)))).toString()).toBe(valid);
  expect(() => codec.check(Buffer.from(invalid))).toThrow(/must|twice/);
});

describe("a hostile schema", () => {
  it("cannot make a pattern backtrack", () => {
    expect(() => codecOf({ pattern: "^(a+)+$" }).encode(`${"a".repeat(5000)}!`)).toThrow("must match pattern");
    expect(() => codecOf({ pattern: "^(?=a)(a+)+$" }).encode(`${"a".repeat(100)}!`)).toThrow("too much work");
  });

  it("cannot multiply work through references", () => {
    const level = (i: number) => ({ $ref: `#/definitions/${i}` });
    const definitions = { ...Array.from({ length: 50 }, (_, i) => ({ allOf: [level(i + 1), level(i + 1)] })), 50: {} };
    expect(() => codecOf({ definitions, ...level(0) }).encode(1)).toThrow("too much work");
    expect(() => codecOf({ allOf: [{ $ref: "#" }] }).encode(1)).toThrow("nested too deeply");
  });

  it("cannot switch validation off, or use a schema that is not its reference", () => {
    expect(() => codecOf({ $async: true, type: "string" }).encode(1)).toThrow("must be string");
    expect(() => codecOf({ $ref: "other.json" }).encode(1)).toThrow("can't resolve reference other.json");
  });

  it("has its texts treated as data in every keyword", () => {
    const keywords =
      `$id $ref $comment $anchor $dynamicRef $dynamicAnchor type const enum required format pattern minimum multipleOf
      maxLength maxItems minContains maxContains properties patternProperties dependentRequired dependencies`.split(
        /\s+/,
      );
    const run = "(globalThis.wasRun=true)";
    for (const text of [run, `"+${run}+"`, `*/${run}/*`]) {
      for (const keyword of keywords) {
        for (const value of [text, [text], { [text]: keyword.startsWith("dep") ? [text] : { const: text } }]) {
          const codec = codecOf({ $schema: "2020-12", contains: { const: 1 }, [keyword]: value });
          for (const data of [1, text, [1], { [text]: 1 }]) {
            try {
              codec.encode(data);
            } catch (error) {
              expect(error).toHaveProperty("name", "CodecError");
            }
          }
        }
      }
    }
    expect("wasRun" in globalThis).toBe(false);
  });
});
