// What Apache Avro's own library says is in testdata; WriteGoldens.java makes it.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type AvroSchema, incompatibilities, parseSchema, printSchema } from "./index";

const lines = (name: string) =>
  readFileSync(join(__dirname, "../testdata", name), "utf8")
    .trimEnd()
    .split("\n");
const texts = lines("schemas.txt");
const printed = lines("printed.txt");

describe("as Apache Avro", () => {
  it.each(texts.map((text, i) => [text, printed[i]!]))("%s is printed, or refused", (text, expected) => {
    if (expected === "invalid") expect(() => parseSchema(text, { isNew: true })).toThrow(/./);
    else expect(printSchema(parseSchema(text, { isNew: true }))).toBe(expected);
  });

  it("a schema reads the same others, and fails for the same reasons at the same places", () => {
    const schemas = texts.filter((_, i) => printed[i] !== "invalid").map((text) => parseSchema(text));
    const ours: string[] = [];
    const pairs = lines("readable.txt").map((line) => line.split(" "));
    for (const [reader, writer] of pairs) {
      const found = incompatibilities(schemas[Number(reader)]!, schemas[Number(writer)]!);
      const reasons = [...new Set(found.map(({ kind, path }) => kind + path))].sort();
      ours.push([reader, writer, ...reasons].join(" "));
    }
    expect(ours).toEqual(pairs.map((pair) => pair.join(" ")));
  });
});

describe("a schema", () => {
  const order = (type: string) => `{"type":"record","name":"Order","fields":[{"name":"item","type":${type}}]}`;

  it("uses names of other schemas, which are not part of its text", () => {
    const item = '{"type":"record","name":"shop.Item","fields":[]}';
    const schema = parseSchema(order('"shop.Item"'), { references: [item] });
    expect(printSchema(schema, ["shop.Item"])).toBe(order('"shop.Item"'));
    expect(printSchema(schema)).toBe(order('{"type":"record","name":"Item","namespace":"shop","fields":[]}'));
  });

  it.each([
    ["{", /not JSON: line 1, column 2: expected text in quotes, found the end/],
    [order('"Item"'), /nothing defines Item.*references/],
    ['{"type":"record","name":"Order"}', /record Order has no "fields"/],
    [order('"int","default":"1"'), /default of field item in Order is "1", which its type does not allow/],
    [`${"[".repeat(100_000)}`, /more than 200 arrays and objects/],
    [`"${"a\\n".repeat(1_000_000)}`, /expected text in quotes/],
    ['{"type":"record","name":"2x","fields":[]}', /"2x" is not valid; a name has letters, digits and _/],
  ])("that is wrong says where, and what would be right", (text, message) => {
    expect(() => parseSchema(text, { isNew: true })).toThrow(message);
  });

  it("that was registered by older rules stays readable", () => {
    const schema: AvroSchema = parseSchema(order('"int","default":"1"').replace("Order", "My-Order"));
    expect(printSchema(schema)).toContain('"name":"My-Order"');
  });
});

it("an incompatible change is told with what would be allowed", () => {
  const before = parseSchema('{"type":"record","name":"Order","fields":[]}');
  const after = parseSchema('{"type":"record","name":"Order","fields":[{"name":"item","type":"string"}]}');
  expect(incompatibilities(after, before)).toEqual([
    {
      kind: "READER_FIELD_MISSING_DEFAULT_VALUE",
      path: "/fields/0",
      message: "field item is missing in data that has been written without it; give it a default",
    },
  ]);
});
