import assert from "node:assert/strict";
import { type Result, runSteps } from "../results";
import type { Stage } from "../stage";
import { add, ask, ok } from "./ask";

const times = <T>(length: number, make: (i: number) => T): T[] => Array.from({ length }, (_, i) => make(i));
const avro = (schema: unknown) => ({ schema: JSON.stringify(schema) });
const json = (schema: unknown) => ({ schemaType: "JSON", ...avro(schema) });
const nested = (open: string, inner: string, depth = 20_000): string => open.repeat(depth) + inner + "}".repeat(depth);

/** Schemas that would cost a careless registry minutes or gigabytes. Each is refused, and the node goes on. */
export async function limits(stage: Stage): Promise<Result[]> {
  const node = await (await stage.cluster()).registry();
  await add(node, "First");
  let count = 0;
  const refused = (code: number, request: object, earlier?: object) => async () => {
    const line = `POST /subjects/s${count++}/versions`;
    if (earlier !== undefined) await ok(node, line, earlier);
    const startMs = performance.now();
    const { body } = await ask(node, line, request);
    assert.equal(body.error_code, code, body.message);
    return `${Math.round(performance.now() - startMs)} ms: ${body.message!.slice(0, 110)}`;
  };
  const union = (prefix: string) => avro(times(4_000, (i) => ({ type: "record", name: prefix + i, fields: [] })));
  const chain = times(5_000, (i) => ({
    type: "record",
    name: `T${i}`,
    fields: [{ name: "f", type: `T${(i + 1) % 5_000}` }],
  }));
  const choice = (from: number) => json({ oneOf: times(4_000, (i) => ({ type: "integer", minimum: from + i })) });
  const pattern = { type: "object", patternProperties: { "^(a+)+$": { type: "string" } }, additionalProperties: false };
  const references = times(2_000, (i) => ({ name: `r${i}`, subject: "First", version: 1 }));
  return runSteps({
    "deep Avro": refused(42201, { schema: nested('{"type":"array","items":', '"int"') }),
    "deep JSON Schema": refused(42201, { schemaType: "JSON", schema: nested('{"not":', "{}") }),
    "deep Protobuf": refused(42201, { schemaType: "PROTOBUF", schema: nested("message M {", "") }),
    "a ring of 5,000 types": refused(42201, avro(chain)),
    "unions of 4,000 records": refused(42201, union("b"), union("a")),
    "oneOf with 4,000 branches": refused(42201, choice(10_000), choice(0)),
    "a pattern that backtracks": refused(
      40901,
      json(pattern),
      json({ ...pattern, properties: { [`${"a".repeat(99)}!`]: { type: "string" } } }),
    ),
    "2,000 references": refused(42201, { references, ...avro("int") }),
    "a body of 5 MB": refused(413, avro("x".repeat(5_000_000))),
    "the node goes on": async () => void (await add(node, "Last")),
  });
}
