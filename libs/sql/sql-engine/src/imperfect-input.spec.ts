// Invalid values, new schemas and earlier rows: a result is right, or it has a warning.
import { KSQL, shop, SKIPPING, type Workbench } from "./testing/workbench";

const send = (bench: Workbench, topic: string, key: string | null, value: string | Uint8Array) =>
  bench.produce({ topic, key, value, timestampMs: 0, headers: [] });

it("keeps the valid columns of a source table's row, and reports the others", async () => {
  const bench = await shop(
    "CREATE SOURCE TABLE t (name STRING PRIMARY KEY, price INT, maker INT) WITH (kafka_topic='items', format='JSON');",
  );
  await send(bench, "items", '"tea"', '{"price":2,"maker":"unknown"}');
  expect(bench.lookUp("T", ["tea"])).toEqual(["tea", 2, null]);
  expect(bench.log).toMatchObject([{ isKept: true, message: expect.stringContaining("MAKER") as unknown }]);
});

it("reports a fraction that an integer column of ksqlDB's dialect cuts", async () => {
  const bench = await shop("CREATE STREAM s AS SELECT id, n FROM orders;", KSQL);
  await send(bench, "orders", "1", '{"n":2.0}');
  expect(bench.log).toEqual([]);
  await send(bench, "orders", "1", '{"n":1.9}');
  expect(bench.log).toMatchObject([{ isKept: true, message: expect.stringContaining("N has fractions") as unknown }]);
});

it.each(["PROTOBUF", "PROTOBUF_NOSR"])("reports a time in %s that loses digits in ksqlDB's dialect", async (format) => {
  const bench = await shop(
    `CREATE STREAM p (t TIMESTAMP) WITH (kafka_topic='p', partitions=1, value_format='${format}');
    CREATE STREAM s AS SELECT * FROM p; INSERT INTO p VALUES ('1970-01-01T00:00:00.001');`,
    KSQL,
  );
  expect(bench.log).toEqual([]);
  const bytes = Buffer.from(bench.records[0]!.value as Uint8Array);
  // The record ends with the nanoseconds.
  bytes[bytes.length - 1]!++;
  await send(bench, "p", null, bytes);
  expect(bench.log).toMatchObject([{ isKept: true, message: expect.stringContaining("T has digits") as unknown }]);
});

it.each([
  { type: "TIMESTAMP", value: undefined, warnings: 1 },
  { type: "TIMESTAMP(6)", value: 1_000_001, warnings: 0 },
  { type: "STRUCT<seconds BIGINT, nanos INT>", value: [1, 1000], warnings: 0 },
])("reads a Protobuf time with a microsecond as $type", async ({ type, value, warnings }) => {
  const bench = await shop("", SKIPPING);
  const id = await bench.ports.registry.register("p-value", {
    schemaType: "PROTOBUF",
    schema:
      'syntax = "proto3"; import "google/protobuf/timestamp.proto"; message M { google.protobuf.Timestamp t = 1; }',
  });
  await bench.run(`
    CREATE STREAM p (t ${type}) WITH (kafka_topic='p', partitions=1, value_format='PROTOBUF');
    CREATE STREAM s WITH (value_format='JSON') AS SELECT t FROM p;`);
  await send(bench, "p", null, Uint8Array.of(0, 0, 0, 0, id, 0, 0x0a, 5, 0x08, 1, 0x10, 0xe8, 0x07));
  expect(await bench.rowsOf("S")).toEqual(value === undefined ? [] : [[value]]);
  expect(bench.log).toHaveLength(warnings);
});

it("marks the rows as lost that exceed the limits of a record", async () => {
  const bench = await shop(
    "CREATE TABLE c AS SELECT o.id, COUNT(*) FROM orders o JOIN returns r WITHIN 1 DAY GRACE PERIOD 0 DAYS ON o.id = r.id WINDOW HOPPING (SIZE 1000 SECONDS, ADVANCE BY 1 SECOND) GROUP BY o.id;",
    SKIPPING,
  );
  for (let count = 0; count <= 100; count++) await send(bench, "orders", "1", "{}");
  await send(bench, "returns", "1", "{}");
  expect(bench.log).toMatchObject([
    { isLost: true, message: expect.stringContaining("more than 100 rows") as unknown },
  ]);
});

it("follows a renamed Protobuf field, and ignores an unused one that does not fit", async () => {
  const bench = await shop();
  const register = (name: string) =>
    bench.ports.registry.register("p-value", {
      schemaType: "PROTOBUF",
      schema: `syntax = "proto3"; message M { int32 ${name} = 1; uint64 u = 2; }`,
    });
  await register("a");
  await bench.run(`
    CREATE STREAM p WITH (kafka_topic='p', partitions=1, value_format='PROTOBUF');
    CREATE STREAM s WITH (value_format='JSON') AS SELECT a FROM p;`);
  const uint64Max = [...Array<number>(9).fill(0xff), 1];
  await send(bench, "p", null, Uint8Array.of(0, 0, 0, 0, await register("b"), 0, 0x08, 50, 0x10, ...uint64Max));
  expect(await bench.rowsOf("S")).toEqual([[50]]);
});

it.each([
  [
    "keep the records that the former WHERE",
    "CREATE OR REPLACE TABLE counts AS SELECT item, COUNT(*) c FROM orders WHERE n > 1 GROUP BY item;",
  ],
  [
    "NULL for COLOR",
    "ALTER TABLE items ADD COLUMN color STRING; CREATE OR REPLACE TABLE copied AS SELECT * FROM items;",
  ],
  ["already has records", "DROP TABLE copied; CREATE TABLE copied AS SELECT * FROM items WHERE price > 1;"],
])("warns of earlier rows: %s", async (warning, script) => {
  const bench = await shop(`
    CREATE TABLE counts AS SELECT item, COUNT(*) c FROM orders GROUP BY item;
    CREATE TABLE copied AS SELECT * FROM items;`);
  bench.ports.topics.sample = () => Promise.resolve([{ key: Buffer.from('"tea"'), value: Buffer.from("{}") }]);
  expect(bench.warnings).toEqual([]);
  await bench.run(script);
  expect(bench.warnings).toEqual([expect.stringContaining(warning)]);
});

it("warns when a replaced query starts to use a stored column", async () => {
  const bench = await shop(`
    CREATE TABLE t AS SELECT name, price FROM items;
    CREATE OR REPLACE TABLE t AS SELECT name, price FROM items WHERE price > 1;`);
  expect(bench.warnings).toEqual([]);
  await bench.run("CREATE OR REPLACE TABLE t AS SELECT name, price, maker FROM items;");
  expect(bench.warnings).toEqual([expect.stringContaining("has not used ITEMS.MAKER before")]);
});

it("reads an added Protobuf field as its zero value, unless it is optional", async () => {
  const bench = await shop();
  const register = (more: string) =>
    bench.ports.registry.register("p-value", {
      schemaType: "PROTOBUF",
      schema: `syntax = "proto3"; message M { int32 a = 1; ${more} }`,
    });
  const oldId = await register("");
  await register("bool flag = 2; optional int32 n = 3; repeated string tags = 4;");
  await bench.run("CREATE STREAM p WITH (kafka_topic='p', partitions=1, value_format='PROTOBUF');");
  await send(bench, "p", null, Uint8Array.of(0, 0, 0, 0, oldId, 0, 0x08, 50));
  expect(await bench.rowsOf("P")).toEqual([[50, false, null, []]]);
});

it("reports an older row that replaces a newer one only if its key is in several partitions", async () => {
  const bench = await shop("CREATE TABLE t AS SELECT * FROM items;");
  const write = (position: { partition: number; timestampMs: number }) =>
    bench.produce({ topic: "items", key: '"tea"', value: "{}", headers: [], ...position });
  await write({ partition: 0, timestampMs: 5 });
  await write({ partition: 0, timestampMs: 4 });
  await write({ partition: 1, timestampMs: 7 });
  expect(bench.log).toEqual([]);
  await write({ partition: 0, timestampMs: 6 });
  expect(bench.log).toMatchObject([{ isKept: true, message: expect.stringContaining("an older row") as unknown }]);
});

it.each([
  [0, "{}"],
  [1, "{}"],
  [0, null],
  [1, null],
])("reports an older row after a restart, if partition %d has had the value %s", async (partition, value) => {
  const bench = await shop("CREATE TABLE t AS SELECT * FROM items;");
  const row = { topic: "items", key: '"tea"', headers: [] };
  await bench.produce({ ...row, partition, value, timestampMs: 5 });
  await bench.run("CREATE OR REPLACE TABLE t AS SELECT * FROM items;");
  const older = { ...row, partition: 1 - partition, value: "{}", timestampMs: 4 };
  await bench.produce({ ...older, key: '"jam"' });
  expect(bench.log).toEqual([]);
  await bench.produce(older);
  expect(bench.log).toMatchObject([{ isMisplaced: true }]);
  expect(bench.records.flatMap(({ topic, headers }) => (topic === "T" ? headers : []))).toEqual([]);
});
