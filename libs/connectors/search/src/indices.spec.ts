import { type Schema, Schemas, type Value } from "@moldau/connect";
import { documentOf } from "./documents";
import type { Mapping } from "./field-types";
import { Indices } from "./indices";
import type { Operation } from "./operations";
import type { SearchClient } from "./search-client";

const MICROS = Schemas.int64({ name: "io.debezium.time.MicroTimestamp" });
const ZONED = Schemas.string({ name: "io.debezium.time.ZonedTimestamp" });

/** The warnings for a field `x` that is written twice. `count` documents of the index lack it. */
async function warningsFor(
  schema: Schema,
  value: Value,
  { x, count = 0 }: { x?: Mapping; count?: number },
): Promise<string[]> {
  const mappings = { properties: { id: { type: "long" }, ...(x && { x }) } };
  const send = async ({ path }: { path: string }) => ({
    body: path.endsWith("_count") ? { count } : { i: { mappings } },
  });
  const warnings: string[] = [];
  const log = { debug() {}, info() {}, warn: (message: string) => void warnings.push(message) };
  const indices = new Indices({ send } as unknown as SearchClient, log);
  const root = { value: { x: value }, schema: Schemas.struct({ x: schema }) };
  const fit = documentOf(root, mappings, { compactsMaps: true, ignoresSchema: false });
  const operation = { target: { name: "i" }, action: "index", fit } as unknown as Operation;
  await indices.read(operation.target);
  for (let round = 0; round < 2; round++) {
    await indices.reviewDefaults(operation);
    indices.reportLosses(operation);
  }
  return warnings;
}

test.each<[Schema, Value, Mapping, string[]]>([
  [MICROS, 2001, { type: "date" }, ["round some of its values"]],
  [ZONED, "2024-03-02T01:30:00.1234Z", { type: "date" }, ["round some of its values"]],
  [MICROS, 2001, { type: "date", format: "epoch_millis" }, ["ignore the fractions"]],
  [MICROS, 2000, { type: "date" }, []],
  [MICROS, 2001, { type: "date_nanos" }, []],
  [MICROS, 2001, { type: "date", fields: { nanos: { type: "date_nanos" } } }, []],
])("microseconds that queries do not see are reported once (%#)", async (schema, value, x, expected) => {
  expect(await warningsFor(schema, value, { x })).toEqual(expected.map((text) => expect.stringContaining(text)));
});

test("a new field is reported once if it has a default that older documents lack", async () => {
  const withDefault = Schemas.int32({ defaultValue: 0 });
  expect(await warningsFor(withDefault, 1, { count: 3 })).toEqual([expect.stringContaining("lack the new field x")]);
  expect(await warningsFor(withDefault, 1, { count: 0 })).toEqual([]);
  expect(await warningsFor(Schemas.int32(), 1, { count: 3 })).toEqual([]);
});
