// Schemas whose cost in time, memory or stack grows much faster than their text.
import { parse, problems } from "./index";

const reader = (schemaType: string) => (schema: unknown) =>
  parse({ schemaType, schema: typeof schema === "string" ? schema : JSON.stringify(schema) }, [], {
    isNew: true,
    normalize: true,
  });
const [avro, json, protobuf] = [reader("AVRO"), reader("JSON"), reader("PROTOBUF")];
const times = <T>(length: number, item: (i: number) => T) => Array.from({ length }, (_, i) => item(i));
const record = (name: string, fields: object[]) => ({ type: "record", name, fields });

/** Each definition uses the next one twice. */
function jsonChain(length: number, type: string) {
  const to = (i: number) => ({ $ref: `#/links/${i}` });
  return json({
    links: [...times(length, (i) => ({ properties: { a: to(i + 1), b: to(i + 1) } })), { type }],
    ...to(0),
  });
}

function avroChain(length: number, type: string): unknown {
  if (length === 0) return record("R0", [{ name: "a", type }]);
  return record(`R${length}`, [
    { name: "a", type: avroChain(length - 1, type) },
    { name: "b", type: `R${length - 1}` },
  ]);
}

function ambiguousDefault() {
  const value = times(60, String).reduce<unknown>((next) => ({ next }), 1);
  const other = record("B", [{ name: "next", type: ["A", "B"] }]);
  return avro(record("A", [{ name: "next", type: ["A", other], default: value }]));
}

const avroUnion = (prefix: string) => avro(times(5000, (i) => ({ type: "fixed", name: prefix + i, size: 1 })));
const jsonUnion = (prefix: string, size = 2000) => json({ oneOf: times(size, (i) => ({ const: prefix + i })) });
const matching = (pattern: string, name: string) =>
  problems(json({ properties: { [name]: { type: "null" } } }), json({ patternProperties: { [pattern]: true } }));

it.each<[string, () => unknown, string]>([
  ["a huge text", () => json(" ".repeat(5_000_000)), "more than 4000000 characters"],
  ["Avro: huge unions", () => problems(avroUnion("a"), avroUnion("b")), "1000000 steps"],
  ["Avro: a default with 2^60 readings", ambiguousDefault, "1000000 steps"],
  [
    "Avro: a default that contains itself",
    () => avro(record("A", [{ name: "a", type: "A", default: {} }])),
    "400 types",
  ],
  ["JSON: deep nesting", () => json('{"not":'.repeat(100_000)), "more than 200 arrays and objects"],
  ["JSON: a long chain of references", () => problems(jsonChain(1000, "null"), jsonChain(1000, "null")), "400 types"],
  ["JSON: huge unions", () => problems(jsonUnion("a"), jsonUnion("b")), "1000000 steps"],
  ["JSON: a huge number", () => json('{"multipleOf":1e999999999}'), "exponent"],
  ["JSON: a pattern with a huge program", () => matching(`(${"a".repeat(3000)}){1000}`, "a"), "1000000 steps"],
  [
    "JSON: a pattern with huge ranges in any case",
    () => matching(`(?i)${"[B-\uffd0]".repeat(1500)}`, "a"),
    "1000000 steps",
  ],
  ["Protobuf: too many tokens", () => protobuf(";".repeat(300_000)), "more than 200000 words and signs"],
  ["Protobuf: deep messages", () => protobuf("message M {".repeat(50_000)), "more than 32 brackets"],
  ["Protobuf: a deep option", () => protobuf(`option o = ${"{a:[".repeat(50_000)}`), "more than 32 brackets"],
  ["Protobuf: a long name", () => protobuf(`package ${"a.".repeat(50_000)}a;`), "more than 2000 characters"],
  [
    "Protobuf: many scopes",
    () => protobuf(`package ${"a.".repeat(900)}a; message M { ${"optional X x = 1;".repeat(5000)} }`),
    "1000000 steps",
  ],
  [
    "Protobuf: options for many ranges",
    () => protobuf(`message M { extensions ${times(50_000, String).join()} [a = 1]; }`),
    "ranges share",
  ],
])("%s is rejected", (_, work, reason) => {
  expect(work).toThrow(expect.objectContaining({ code: 42201, message: expect.stringContaining(reason) }));
});

it("a difference that 2^50 paths lead to is reported a bounded number of times", () => {
  expect(problems(avro(avroChain(50, "int")), avro(avroChain(50, "string")))).toHaveLength(1);
  expect(problems(jsonChain(50, "null"), jsonChain(50, "string"))).toHaveLength(100);
});

it("a pattern that makes a backtracking engine hang is matched", () => {
  expect(matching("^(a+)+$", `${"a".repeat(100)}!`)).toEqual([]);
  expect(matching("^(a+)+$", "a".repeat(100))).toHaveLength(2);
});

it("a huge union can still gain a branch", () => {
  expect(problems(jsonUnion("a", 2001), jsonUnion("a"))).toEqual([]);
});
