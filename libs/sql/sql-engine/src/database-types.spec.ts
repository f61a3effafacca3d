// Ranges, and the types of which only the text is known. The expected results are PostgreSQL's.
import { toBytes } from "@moldau/topology";
import { Workbench } from "./testing/workbench";

const based = (field: string, base: string, type = "string") => ({
  field,
  type,
  parameters: { "moldau.base.type": base },
});
const ID = { field: "id", type: "int32" };
const FIELDS = [
  ID,
  based("period", "tsrange"),
  based("zoned", "tstzrange"),
  based("days", "daterange"),
  based("amounts", "numrange"),
  { field: "seats", type: "string", parameters: { "__debezium.source.column.type": "INT4RANGE" } },
  { field: "words", type: "string", name: "io.debezium.data.Tsvector" },
  based("pair", "unknown", "bytes"),
];
const ROW = {
  id: 1,
  period: '["2025-01-01 00:00:00.000001",)',
  zoned: '("2025-01-01 02:00:00+02",infinity]',
  days: "empty",
  amounts: "[1.50,2.0]",
  seats: "[1,5)",
  words: "'Cat':1",
  pair: Buffer.from("(1,a)").toString("base64"),
};
const envelope = (fields: object[], payload: object) =>
  toBytes(JSON.stringify({ schema: { type: "struct", fields }, payload }));

async function rowOf(select: string): Promise<string> {
  const bench = new Workbench();
  const fields = [
    { field: "op", type: "string" },
    { field: "after", type: "struct", fields: FIELDS },
  ];
  const record = { key: envelope([ID], { id: 1 }), value: envelope(fields, { op: "c", after: ROW }) };
  await bench.ports.topics.create("t", {});
  bench.ports.topics.samples.set("t", [record]);
  await bench.run(`CREATE TABLE t WITH (kafka_topic='t', change_format='debezium'); CREATE VIEW v AS ${select};`);
  await bench.produce({ ...record, topic: "t", timestampMs: 0, headers: [] });
  expect(bench.log).toEqual([]);
  const [{ columns }, rows] = [bench.catalog.sources.get("V")!, await bench.rowsOf("V")];
  return String(rows.at(-1)![columns.findIndex(({ name }) => name === "X")]);
}

it.each([
  ["LOWER(period)::TEXT", "2025-01-01 00:00:00.000001"],
  ["UPPER(period) IS NULL AND UPPER_INF(period) AND LOWER_INC(period)", "true"],
  ["LOWER(zoned)::TEXT", "2025-01-01 00:00:00+00"],
  ["UPPER_INF(zoned) OR LOWER_INC(zoned)", "false"],
  ["ISEMPTY(days) AND LOWER(days) IS NULL AND NOT LOWER_INF(days)", "true"],
  ["UPPER(seats) - LOWER(seats)", "4"],
  ["seats @> 4 AND NOT seats @> 5 AND id <@ seats AND seats @> '[2,4]' AND seats @> 'empty'", "true"],
  ["seats && '[5,9)' OR days && '[2025-01-01,)'", "false"],
  ["period && TSRANGE(NULL, '2025-01-01 00:00:00.000001', '(]') AND period @> DATE '2025-01-02'", "true"],
  ["amounts = '[1.5,2]' AND seats = '(0,4]' AND amounts @> 2", "true"],
  ["DATERANGE(DATE '2025-01-01', '2025-01-03', '(]')", "[2025-01-02,2025-01-04)"],
  ["'(1,2)'::INT8RANGE", "empty"],
  ["COALESCE(period, 'empty')::TEXT", ROW.period],
  ["UPPER(words::TEXT) || pair::TEXT", "'CAT':1(1,a)"],
  ["CASE WHEN pair IS NOT NULL THEN pair END", "(1,a)"],
])("computes %s", async (expression, expected) => {
  expect(await rowOf(`SELECT id, ${expression} AS x FROM t`)).toBe(expected);
});

it.each([
  "SELECT a.id, b.id AS x FROM t a JOIN t b ON a.amounts = b.amounts",
  "SELECT seats, COUNT(words) AS x FROM t GROUP BY seats",
  "SELECT COUNT(DISTINCT amounts) AS x FROM t",
])("computes %s", async (select) => expect(await rowOf(select)).toBe("1"));

it.each([
  ...["LENGTH(period)", "period || 'a'", "seats < '[2,3)'", "period LIKE '[%'", "MAX(seats)", "seats = amounts"],
  ...["LOWER(words)", "words = 'a'", "pair = pair", "pair::INT", "pair::JSONB", "COUNT(DISTINCT words)", "words ~ 'a'"],
])("rejects %s", async (expression) => {
  await expect(rowOf(`SELECT ${expression} AS x FROM t`)).rejects.toThrow(/cast (?:it )?to TEXT/);
});

it.each([
  "SELECT DISTINCT words FROM t",
  "SELECT pair, COUNT(*) FROM t GROUP BY pair",
  "SELECT id FROM t ORDER BY period LIMIT 1",
  "SELECT a.id FROM t a JOIN t b ON a.words = b.words",
  "SELECT a.id FROM t a JOIN t b ON a.seats = b.words::TEXT",
])("rejects %s", (select) => expect(rowOf(select)).rejects.toThrow(/cast (?:it )?to TEXT/));
