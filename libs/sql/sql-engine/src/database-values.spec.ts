// Money, infinite times, arrays of intervals, and numerics without a scale. The expected results are PostgreSQL's.
import { toBytes } from "@moldau/topology";
import { Workbench } from "./testing/workbench";

const ID = { field: "id", type: "int32" };
const FIELDS = [
  ID,
  {
    field: "m",
    type: "bytes",
    name: "org.apache.kafka.connect.data.Decimal",
    parameters: { scale: "2", "moldau.base.type": "money(2)" },
  },
  { field: "d", type: "int32", name: "io.debezium.time.Date" },
  { field: "t", type: "string", name: "io.debezium.time.ZonedTimestamp" },
  { field: "spans", type: "array", items: { type: "string", name: "io.debezium.time.Interval" } },
];
const ROW = {
  id: 1,
  m: Buffer.of(0x03, 0xe8).toString("base64"),
  d: -2_147_472_691,
  t: "infinity",
  spans: ["P1Y2M1DT4H5M6.5S", "P0Y1M-2DT3H0M0S", "P0Y0M0DT0H0M0S", "P0Y0M0DT-100H-1M0S", "infinity"],
};
const envelope = (fields: object[], payload: object) =>
  toBytes(JSON.stringify({ schema: { type: "struct", fields }, payload }));

/** The value of the expression in a view, or the entries of the processing log. */
async function resultOf(expression: string): Promise<string> {
  const bench = new Workbench();
  const fields = [
    { field: "op", type: "string" },
    { field: "after", type: "struct", fields: FIELDS },
  ];
  const record = { key: envelope([ID], { id: 1 }), value: envelope(fields, { op: "c", after: ROW }) };
  await bench.ports.topics.create("s", {});
  bench.ports.topics.samples.set("s", [record]);
  await bench.run(`
    CREATE TABLE s WITH (kafka_topic='s', change_format='debezium');
    CREATE VIEW v AS SELECT id, ${expression} AS x FROM s GROUP BY id, m, d, t, spans;`);
  await bench.produce({ ...record, topic: "s", timestampMs: 0, headers: [] });
  if (bench.log.length > 0) return JSON.stringify(bench.log);
  const [{ columns }, rows] = [bench.catalog.sources.get("V")!, await bench.rowsOf("V")];
  return String(rows.at(-1)![columns.findIndex(({ name }) => name === "X")]);
}

it.each([
  ["m / 3 * 3", "9.99"],
  ["(m - m * 3) / 3", "-6.66"],
  ["(m + m) / 3.0", "6.67"],
  ["0.0125 * m", "0.12"],
  ["m / (m * 4)", "0.25"],
  ["SUM(m) / 6 + MAX(m) / 6 + COALESCE(m, '0') / 6", "4.98"],
  ["ROUND(m::NUMERIC / 3 * 3, 2)::TEXT || m::NUMERIC", "10.0010.00"],
  ["CONCAT_WS(' ', d + 1, d - 1, d + INTERVAL '1 month', d::TIMESTAMP)", "-infinity -infinity -infinity -infinity"],
  ["CONCAT_WS(' ', t - INTERVAL '1 day', t - id * INTERVAL '1 hour')", "infinity infinity"],
  ["CONCAT_WS(' ', DATE_TRUNC('month', t), t AT TIME ZONE 'America/Lima')", "infinity infinity"],
  ["DATE_BIN('7 days', t, TIMESTAMP '2020-01-01')::TEXT", "infinity"],
  ["DATE_PART('year', d)::TEXT", "-Infinity"],
  ["COALESCE(EXTRACT(SECOND FROM t)::TEXT, TO_CHAR(t, 'YYYY'), t::TIME::TEXT, (d + NULLIF(id, 1))::TEXT)", "null"],
  ["CASE WHEN ISFINITE(d) OR ISFINITE(t) THEN d - DATE '2020-01-01' ELSE 0 END", "0"],
  ["spans::TEXT", '{"1 year 2 mons 1 day 04:05:06.5","1 mon -2 days +03:00:00",00:00:00,-100:01:00,infinity}'],
  ["JSON_BUILD_ARRAY(COALESCE(id + 0.10, 0), CASE id WHEN 1 THEN 0 ELSE 0.5 END)::TEXT", "[1.10, 0]"],
  ["TO_JSONB(ROUND(id / 4.0, 3))::TEXT", "0.250"],
  ["id * 10 / 3.0", "3.33333333333333330000"],
  ["id * 2 / 3.0", "0.66666666666666666667"],
  ["id * -200000 / 3.0", "-66666.66666666666700000000"],
  ["COALESCE('1'::JSONB -> 0 ->> 'a', 'null'::JSONB ->> 0, '1'::JSONB ->> 1, '[2]'::JSONB ->> -1)", "2"],
])("computes %s", async (expression, expected) => expect(await resultOf(expression)).toBe(expected));

it.each(["d - DATE '2020-01-01'", "t - TIMESTAMP '2020-01-01'", "EXTRACT(EPOCH FROM t)", "AGE(t, t)"])(
  "fails to compute %s",
  async (expression) => expect(await resultOf(expression)).toContain("test it with ISFINITE"),
);

it("fails at element 0 of a JSON scalar, which json lacks and jsonb has", async () =>
  expect(await resultOf("id::TEXT::JSONB -> 0")).toContain("write #> '{0}'"));

it.each([
  ["m::TEXT", "NUMERIC first"],
  ["'a' || SUM(m)", "NUMERIC first"],
  ["TO_JSON(m)", "NUMERIC first"],
  ["TO_JSONB('1.10'::NUMERIC)", "ROUND(value, places)"],
  ["JSON_AGG(id / 4.0)", "ROUND(value, places)"],
  ["JSON_BUILD_OBJECT('a', ARRAY[id / 4.0])", "ROUND(value, places)"],
])("rejects %s", (expression, remedy) => expect(resultOf(expression)).rejects.toThrow(remedy));
