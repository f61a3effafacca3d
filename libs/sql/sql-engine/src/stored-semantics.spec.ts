import { applyCommand, commandOf, formatPlan, materializerOf, parseStatement } from "@moldau/sql";
import { toBytes } from "@moldau/topology";
import { prepare, topologyOf, updateOfView } from "./index";
import { shop, type Workbench } from "./testing/workbench";

const COLUMNS = [
  [{ field: "id", type: "int32" }, 1],
  [{ field: "took", type: "int64", name: "io.debezium.time.MicroDuration" }, 90_000_000],
  [{ field: "placed", type: "string", name: "io.debezium.time.ZonedTimestamp" }, "2026-01-01T04:00:00Z"],
  [{ field: "made", type: "int64", name: "io.debezium.time.MicroTimestamp" }, 0],
  [{ field: "opens", type: "string", name: "io.debezium.time.ZonedTime" }, "09:00:00Z"],
  [{ field: "ref", type: "string", name: "io.debezium.data.Uuid" }, null],
  [{ field: "doc", type: "string", name: "io.debezium.data.Json" }, '{"a":1}'],
  [{ field: "mail", type: "string", parameters: { "__debezium.source.column.type": "CITEXT" } }, "Ann@x"],
  [{ field: "tags", type: "array", items: { type: "string" } }, ["a", "b"]],
] as const;
const TABLE = "TABLE t WITH (kafka_topic='t', change_format='debezium');";

const envelope = (fields: readonly object[], payload: object) =>
  toBytes(JSON.stringify({ schema: { type: "struct", fields }, payload }));
const RECORD = {
  topic: "t",
  key: envelope([COLUMNS[0][0]], { id: 1 }),
  value: envelope(
    [
      { field: "op", type: "string" },
      { field: "after", type: "struct", fields: COLUMNS.map(([schema]) => ({ ...schema, optional: true })) },
    ],
    { op: "r", after: Object.fromEntries(COLUMNS.map(([{ field }, value]) => [field, value])) },
  ),
  timestampMs: 0,
  headers: [],
};

async function captured(): Promise<Workbench> {
  const bench = await shop();
  await bench.ports.topics.create("t", {});
  bench.ports.topics.samples.set("t", [RECORD]);
  return bench.run(`CREATE ${TABLE}`);
}

/** The fields that a release stored for a view. */
const OF_0_5 = { viewVersion: undefined, hasExtendedForms: undefined };
const OF_0_6 = { viewVersion: 2, hasExtendedForms: undefined } as const;

const commandFor = (bench: Workbench, select: string) =>
  prepare(parseStatement(`CREATE OR REPLACE VIEW v AS ${select}`), bench.session);

/** Creates the view V, whose command gets these fields. `stored` is the query of a release that accepted other statements. */
async function withView(select: string, fields = {}, stored = select): Promise<Workbench> {
  const bench = await captured();
  const command = await commandFor(bench, select);
  if (command.kind !== "createQuery") throw new Error("not a query");
  const query = { ...command.query, ...fields, ...(stored !== select && { select: `CREATE VIEW v AS ${stored};` }) };
  await bench.apply({ ...command, query });
  return bench;
}

async function valueIn(bench: Workbench): Promise<string> {
  await bench.produce(RECORD);
  return String(bench.lookUp("V", [1])![1]);
}

const updateIn = ({ catalog, session }: Workbench) => updateOfView(materializerOf(catalog, "V")!, catalog, session);
const planIn = ({ catalog, session }: Workbench) =>
  formatPlan(topologyOf(materializerOf(catalog, "V")!, session).logical);

async function updated(bench: Workbench): Promise<Workbench> {
  const update = updateIn(bench);
  if (update.kind !== "replaced") throw new Error(`the view is ${update.kind}`);
  await bench.apply(commandOf(update.change, ""));
  expect(updateIn(bench)).toEqual({ kind: "current" });
  return bench;
}

it("stores every statement in one form", async () => {
  const bench = await captured();
  const commandOfText = (text: string) => prepare(parseStatement(text), bench.session);
  expect(await commandOfText("CREATE TYPE a AS INT;")).toMatchObject({ version: 5 });
  expect(await commandOfText("CREATE STREAM s AS SELECT * FROM orders;")).toMatchObject({
    version: 5,
    query: { plan: { version: 4 } },
  });
  expect(await commandFor(bench, "SELECT id, mail FROM t")).toMatchObject({
    version: 5,
    query: { viewVersion: 2, hasExtendedForms: true, sink: { view: { followsCommits: true, isShared: true } } },
  });
});

it.each([
  ["took / 1000000", "column::BIGINT"],
  ["EXTRACT(EPOCH FROM took)", "column::INTERVAL"],
  ["COALESCE(ref, 'none')", "is not a UUID"],
  ["doc > '1'", "Use ->> and CAST"],
  ["doc || '!'", "cast the value to TEXT"],
  ["GREATEST(opens, opens)", "cast to TEXT"],
  ["REPLACE(mail, 'ann', 'b')", "Cast the value to TEXT"],
  ["placed AT TIME ZONE 'Japan'", "name a region"],
  ["CAST(ARRAY[tags] AS STRING)", "convert its elements"],
])("rejects %s, which would not have PostgreSQL's result", async (expression, message) => {
  await expect(withView(`SELECT id, ${expression} AS x FROM t`)).rejects.toThrow(message);
});

it.each([
  ["took::BIGINT / 1000000", "90"],
  ["COALESCE(ref::TEXT, 'none')", "none"],
  ["doc::TEXT || '!'", '{"a":1}!'],
  ["GREATEST(opens::TEXT, '')", "09:00:00+00"],
  ["REPLACE(mail::TEXT, 'ann', 'b')", "Ann@x"],
  ["mail = 'ann@x'", "true"],
  [`doc = '{"a": 1}'`, "true"],
])("computes %s", async (expression, value) => {
  expect(await valueIn(await withView(`SELECT id, ${expression} AS x FROM t`))).toBe(value);
});

it("rejects a function of views in a stream", async () => {
  const bench = await shop();
  bench.properties = { "moldau.sql.dialect": "standard" };
  await expect(bench.run("CREATE STREAM s AS SELECT id, FORMAT('%s', n) AS x FROM orders;")).rejects.toThrow(
    "only views",
  );
});

describe.each([
  ["CAST(placed AS STRING)", "2026-01-01 04:00:00+00", "2026-01-01 04:00:00"],
  ["CAST(tags AS STRING)", "{a,b}", "[a, b]"],
  ["CAST(placed AT TIME ZONE '+02' AS STRING)", "2026-01-01 02:00:00", "2026-01-01 06:00:00"],
])("%s in a view of release 0.5", (expression, current, former) => {
  const select = `SELECT id, ${expression} AS x FROM t`;

  it("keeps its result, also if the statement is repeated, until the view is updated", async () => {
    const bench = await withView(select, OF_0_5);
    expect([await valueIn(bench), (await commandFor(bench, select)).kind]).toEqual([former, "none"]);
    expect(await valueIn(await updated(bench))).toBe(current);
  });

  it("does not pass its semantics on to a new view", async () => {
    const bench = await withView(select, OF_0_5);
    await bench.run(`CREATE VIEW w AS SELECT t.id, ${expression} AS y FROM t JOIN v ON v.id = t.id;`);
    await bench.produce(RECORD);
    expect(bench.lookUp("W", [1])).toEqual([1, current]);
  });
});

it("keeps a view with the plain types that it has stored for its source", async () => {
  const select = "SELECT id, mail = 'ann@x' AS x FROM t";
  const table = (await captured()).catalog.sources.get("T")!;
  const columns = table.columns.map((each) => (each.name === "MAIL" ? { ...each, type: { kind: "STRING" } } : each));
  const bench = await withView(select, { ...OF_0_5, sources: [{ ...table, columns }] });
  expect([await valueIn(bench), await valueIn(await updated(bench))]).toEqual(["false", "false"]);
});

it("updates a view whose source has been altered since", async () => {
  const bench = await withView("SELECT * FROM items", OF_0_5);
  const columns = bench.catalog.sources.get("V")!.columns;
  await updated(await bench.run("ALTER TABLE items ADD COLUMN weight INT;"));
  expect(bench.catalog.sources.get("V")).toMatchObject({ columns, view: { generation: 1 } });
});

describe("a view of release 0.6", () => {
  const FIRST_OF_ORDER = "SELECT name, price FROM (SELECT * FROM items ORDER BY price) s LIMIT 1";

  it("ignores the order of a subquery until it is updated, or its statement is repeated", async () => {
    const bench = await withView(FIRST_OF_ORDER, OF_0_6);
    expect(planIn(bench)).toMatch(/First 1$/m);
    expect(applyCommand(bench.catalog, await commandFor(bench, FIRST_OF_ORDER)).stopped).toHaveLength(1);
    expect(planIn(await updated(bench))).toMatch(/First 1 by/);
    expect((await commandFor(bench, FIRST_OF_ORDER)).kind).toBe("none");
  });

  it.each([
    "SELECT maker, COUNT(*) AS n FROM (SELECT * FROM items ORDER BY price) s GROUP BY maker",
    "SELECT name, price FROM (SELECT * FROM items ORDER BY price) s ORDER BY name LIMIT 1",
    "SELECT name, GENERATE_SERIES(1, price)[1] AS n FROM items",
  ])("keeps its query for %s, whose result is the same", async (select) => {
    const bench = await withView(select, OF_0_6);
    expect([updateIn(bench).kind, (await commandFor(bench, select)).kind]).toEqual(["current", "none"]);
  });

  it("keeps the join with a scalar subquery, on which its stores depend", async () => {
    const select = "SELECT name, price FROM items WHERE price > (SELECT AVG(price) FROM items)";
    const bench = await withView(select, OF_0_6);
    expect([planIn(bench), updateIn(bench).kind]).toEqual([expect.stringContaining("Left join"), "current"]);
    expect(planIn(await withView(select))).toContain("Rows in order");
  });
});

it.each([
  ["GENERATE_SERIES(1, id)", "ARRAY[id]", OF_0_6, "1", "the type of a column would change"],
  ["(placed AT TIME ZONE 'Japan')::TEXT", "mail::TEXT", OF_0_5, "2026-01-01 13:00:00", "name a region"],
])("does not update a view with %s", async (expression, ofSameType, fields, value, reason) => {
  const [select, stored] = [ofSameType, expression].map((each) => `SELECT id, ${each} AS x FROM t`);
  const bench = await withView(select!, fields, stored);
  expect([await valueIn(bench), updateIn(bench)]).toEqual([
    value,
    { kind: "kept", reason: expect.stringContaining(reason) },
  ]);
});
