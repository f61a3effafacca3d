import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { compileSchema, type SchemaSource, typeScriptOf } from "..";

const day = (namespace: string) => ({
  type: "record",
  name: "Date",
  namespace,
  fields: [{ name: "day", type: "int" }],
});
const avroFields = {
  id: "long",
  at: { type: "long", logicalType: "timestamp-millis" },
  raw: "bytes",
  sizes: { type: "array", items: ["null", { type: "enum", name: "class", symbols: ["S", "L"] }] },
  due: ["a.Date", day("b")],
  parts: { type: "map", values: "Order" },
};

const examples: { source: SchemaSource; json: object; wrong: string[] }[] = [
  {
    source: {
      schema: JSON.stringify({
        type: "record",
        name: "Order",
        doc: "*/ not code",
        fields: Object.entries(avroFields).map(([name, type]) => ({ name, type })),
      }),
      references: [{ name: "a.Date", schema: JSON.stringify(day("a")) }],
    },
    json: { id: 2n ** 60n, at: 5, raw: "AA==", sizes: ["S", null], due: { "b.Date": { day: 1 } }, parts: {} },
    wrong: ['sizes: ["XL"]', "due: { day: 1 }", "parts: { a: 1 }"],
  },
  {
    source: {
      schemaType: "JSON",
      schema: JSON.stringify({
        title: "order",
        properties: {
          "order id": { type: ["integer", "null"] },
          to: { $ref: "address.json#/definitions/home" },
          paid: { oneOf: [{ const: false }, { allOf: [{ type: "string" }, { enum: ["card", "cash"] }] }] },
          point: { type: "array", items: [{ type: "number" }, { type: "string" }], additionalItems: false },
          parts: { type: "object", additionalProperties: { $ref: "#" } },
        },
        required: ["order id"],
      }),
      references: [
        { name: "address.json", schema: '{"definitions":{"home":{"properties":{"zip":{"type":"string"}}}}}' },
      ],
    },
    json: { "order id": 1, to: { zip: "1" }, paid: "card", point: [1, "a"], parts: { a: { "order id": null } } },
    wrong: ["to: { zip: 1 }", "paid: true", "point: [1, 2]", "parts: { a: {} }", "misspelled: 1"],
  },
  {
    source: {
      schemaType: "PROTOBUF",
      schema: `syntax = "proto3"; import "google/protobuf/wrappers.proto"; import "google/protobuf/struct.proto";
        message Order { enum Size { SIZE_S = 0; SIZE_L = 1; } int64 order_id = 1; repeated Size sizes = 2; optional bytes raw = 3;
          oneof payment { string card = 4; bool cash = 5; } map<int32, Order> parts = 6;
          google.protobuf.Int32Value count = 7; google.protobuf.Struct more = 8; google.protobuf.Value any = 9; }`,
    },
    json: {
      orderId: 1,
      sizes: ["SIZE_L"],
      raw: "AA==",
      card: "x",
      parts: { 1: {} },
      count: 2,
      more: { a: 1 },
      any: { b: 1 },
    },
    wrong: ["orderId: 1", "sizes: [2]", 'payment: { case: "card", value: true }'],
  },
];

function literal(value: unknown): string {
  if (value instanceof Date) return "new Date()";
  if (ArrayBuffer.isView(value)) return "new Uint8Array()";
  if (Array.isArray(value)) return `[${value.map(literal).join()}]`;
  if (typeof value !== "object" || value === null)
    return typeof value === "bigint" ? `${value}n` : JSON.stringify(value);
  return `{${Object.entries(value).map(([key, each]) => `"${key}": ${literal(each)}`)}}`;
}

it("the types of each language compile, take what the codec reads, and refuse other values", () => {
  const dir = mkdtempSync(join(tmpdir(), "moldau-types-"));
  for (const [i, { source, json, wrong }] of examples.entries()) {
    const codec = compileSchema(source).codec();
    const uses = wrong.map((field) => `// @ts-expect-error\n({ ...read, ${field} }) satisfies Order;`);
    const read = `const read: Order = ${literal(codec.decode(codec.encode(json, "json")))};`;
    writeFileSync(join(dir, `${i}.ts`), [typeScriptOf(source), read, ...uses].join("\n"));
  }
  const compilerOptions = { strict: true, noEmit: true, erasableSyntaxOnly: true, lib: ["es2025"], types: [] };
  writeFileSync(join(dir, "tsconfig.json"), JSON.stringify({ compilerOptions }));
  const tsc = join(require.resolve("typescript7/package.json"), "../bin/tsc");
  const { status, stdout } = spawnSync(process.execPath, [tsc, "-p", dir], { encoding: "utf8" });
  rmSync(dir, { recursive: true });
  expect({ status, stdout }).toEqual({ status: 0, stdout: "" });
});
