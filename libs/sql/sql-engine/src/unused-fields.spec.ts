// An invalid value costs its row only if the query reads it.
import { shop, SKIPPING, type Workbench } from "./testing/workbench";

const send = (bench: Workbench, value: string | Uint8Array) =>
  bench.produce({ topic: "p", key: "k", value, timestampMs: 0, headers: [] });

const ABC = "STRUCT<a INT, b INT, c INT>";
const COLUMNS = `s ${ABC}, l ARRAY<${ABC}>, m MAP<STRING, ${ABC}>`;
const topicIn = (format: string) => `WITH (kafka_topic='p', partitions=1, value_format='${format}')`;
const bad = { a: 1, b: "x", c: 3 };
const RECORD = JSON.stringify({ s: bad, l: [bad, null], m: { k: bad } });

it.each([
  ["s->a FROM p", [[1]]],
  ['s->"c" FROM p WHERE s->a = 1', [[3]]],
  ["l[1]->a, m['k']->c FROM p", [[1, 3]]],
  ["EXPLODE(l)->c FROM p", [[3], [null]]],
  ["s IS NULL, ARRAY_LENGTH(l) FROM p", [[false, 2]]],
  ["s FROM p", []],
  ["s->* FROM p", []],
  ["s->a FROM p WHERE s->b IS NULL", []],
  ["l[1]->a, TRANSFORM(l, x => x->b) FROM p", []],
])("SELECT %s", async (select, rows) => {
  const bench = await shop(
    `CREATE STREAM p (${COLUMNS}) ${topicIn("JSON")}; CREATE STREAM r AS SELECT ${select};`,
    SKIPPING,
  );
  await send(bench, RECORD);
  expect(await bench.rowsOf("R")).toEqual(rows);
  expect(bench.log).toHaveLength(rows.length === 0 ? 1 : 0);
});

it("stores the valid fields of a table's row, and warns when a replaced query starts to use others", async () => {
  const bench = await shop(`
    CREATE TABLE p (k STRING PRIMARY KEY, ${COLUMNS}) ${topicIn("JSON")};
    CREATE TABLE r AS SELECT k, s->a FROM p;`);
  await send(bench, RECORD);
  await bench.run("CREATE OR REPLACE TABLE r AS SELECT k, s->a, s, l, m FROM p;");
  const valid = [1, null, 3];
  expect(bench.lookUp("R", ["k"])).toEqual(["k", 1, valid, [valid, null], new Map([["k", valid]])]);
  expect(bench.warnings).toEqual([expect.stringContaining("has not used P.S->B, P.S->C, P.L, P.M before")]);
});

it("ignores an Avro timestamp that is out of range", async () => {
  const bench = await shop();
  const record = (name: string, fields: object[]) => ({ type: "record", name, fields });
  const inner = record("S", [
    { name: "b", type: { type: "long", logicalType: "timestamp-millis" } },
    { name: "a", type: "int" },
  ]);
  const schema = { schemaType: "AVRO", schema: JSON.stringify(record("M", [{ name: "s", type: inner }])) } as const;
  const id = await bench.ports.registry.register("p-value", schema);
  await bench.run(`CREATE STREAM p ${topicIn("AVRO")}; CREATE STREAM r AS SELECT s->a FROM p;`);
  const int64Max = [0xfe, ...Array<number>(8).fill(0xff), 1];
  await send(bench, Uint8Array.of(0, 0, 0, 0, id, ...int64Max, 14));
  expect(await bench.rowsOf("R")).toEqual([[7]]);
});

it("ignores a Protobuf integer that is out of range", async () => {
  const bench = await shop();
  const schema = 'syntax = "proto3"; message M { S s = 1; } message S { uint64 b = 1; int32 a = 2; }';
  const id = await bench.ports.registry.register("p-value", { schemaType: "PROTOBUF", schema });
  await bench.run(`CREATE STREAM p ${topicIn("PROTOBUF")}; CREATE STREAM r AS SELECT s->a FROM p;`);
  const uint64Max = [...Array<number>(9).fill(0xff), 1];
  await send(bench, Uint8Array.of(0, 0, 0, 0, id, 0, 0x0a, 13, 0x08, ...uint64Max, 0x10, 7));
  expect(await bench.rowsOf("R")).toEqual([[7]]);
});

it("keeps the numbers of Protobuf fields without a registry", async () => {
  const bench = await shop(`
    CREATE STREAM p (x INT, y INT, s STRUCT<b STRING, a INT>) ${topicIn("PROTOBUF_NOSR")};
    CREATE STREAM r AS SELECT y, s->a FROM p;`);
  await send(bench, Uint8Array.of(0x08, 1, 0x10, 2, 0x1a, 4, 0x08, 5, 0x10, 7));
  expect(await bench.rowsOf("R")).toEqual([[2, 7]]);
});
