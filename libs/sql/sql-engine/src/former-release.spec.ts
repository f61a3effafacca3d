import { type Command, parseStatement, planScan, pullContext, type Query, withStandardOperators } from "@moldau/sql";
import { toBytes } from "@moldau/topology";
import { contextOf, prepare, resolveSources, type Session, topologyOf, withPlainFallback } from "./index";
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

/** The value of the expression in a view of the one row. */
async function inView(bench: Workbench, expression: string): Promise<string> {
  const grouping = /^(?:SUM|MAX)/.test(expression) ? "GROUP BY id" : "";
  await bench.run(`CREATE VIEW v AS SELECT id, ${expression} AS x FROM t ${grouping};`);
  await bench.produce(RECORD);
  return String(bench.lookUp("V", [1])![1]);
}

/** As the server's state does for the tables of release 0.5. */
function markAsFormer(bench: Workbench): Workbench {
  const table = { ...bench.catalog.sources.get("T")!, hasFormerMeanings: true } as const;
  bench.catalog = { ...bench.catalog, sources: new Map(bench.catalog.sources).set("T", table) };
  return bench;
}

const commandOf = (text: string, session: Session): Promise<Command> => prepare(parseStatement(text), session);
const beforeFinalize = { allowsRollback: async (version: number) => version >= 4 };

describe("an expression that is valid only for plain text and numbers", () => {
  const EXPRESSIONS = [
    ["SUM(took)", "90000000", "interval columns as microseconds"],
    ["took / 1000000", "90", "interval columns as microseconds"],
    ["CAST(took AS STRING)", "90000000", "interval columns as microseconds"],
    ["COALESCE(ref, 'none')", "none", "uuid columns as text"],
    ["doc <> ''", "true", "JSON columns as text"],
    ["doc || '!'", '{"a":1}!', "JSON columns as text"],
    ["doc > '1'", "true", "JSON columns as text"],
    ["MAX(opens)", "09:00:00Z", "such columns as text"],
    ["REPLACE(mail, 'ann', 'b')", "Ann@x", "citext columns as text"],
    ["COALESCE(ref, 'none') || ABS(took)", "none90000000", "uuid columns as text"],
  ];

  it.each(EXPRESSIONS)("runs in a view, with a warning: %s", async (expression, value, warning) => {
    const bench = await captured();
    expect(await inView(bench, expression)).toBe(value);
    expect(bench.warnings.join()).toContain(`This query reads ${warning}`);
  });

  it.each(EXPRESSIONS)("is planned in a pull query: %s", async (expression) => {
    const query = parseStatement(`SELECT ${expression} FROM t;`) as Query;
    const plan = await withPlainFallback((await captured()).session, async (session) => {
      const sources = await resolveSources(query, session);
      const context = pullContext(contextOf(session), sources);
      return planScan(withStandardOperators(query, context), sources[0]!, context);
    });
    expect(plan.columns).toHaveLength(1);
  });

  it("is stored with the types that it has read, and leaves the other meanings and the table as they are", async () => {
    const bench = await captured();
    bench.properties = { "moldau.sql.dialect": "standard" };
    await bench.run("CREATE TABLE c AS SELECT id, took + 1 AS x, mail = 'ANN@X' AS y FROM t;");
    await bench.produce(RECORD);
    expect(bench.lookUp("C", [1])).toEqual([1, 90_000_001, true]);
    const [query] = bench.catalog.queries.values();
    expect(() => topologyOf(query!, bench.session)).not.toThrow();
    expect(query!.sources[0]!.columns[1]!.type).toEqual({ kind: "BIGINT" });
    expect(bench.catalog.sources.get("T")!.columns[1]!.type).toEqual({ kind: "BIGINT", meaning: "storedInterval" });
  });

  it.each([
    ["placed + took", "lost its months"],
    ["took > '1 hour'", "lost its months"],
    ["EXTRACT(EPOCH FROM took)", "lost its months"],
    ["'x'::UUID", "is not a UUID"],
    ["(id::TEXT)::UUID = 'x'", "is not a UUID"],
  ])("keeps its error if no reading gives the right result: %s", async (expression, message) => {
    const bench = await captured();
    await expect(inView(bench, expression)).rejects.toThrow(message);
    expect(bench.warnings).toEqual([]);
  });
});

describe.each([
  ["CAST(placed AS STRING)", "2026-01-01 04:00:00+00", "2026-01-01 04:00:00"],
  ["CAST(tags AS STRING)", "{a,b}", "[a, b]"],
  ["CAST(placed AT TIME ZONE '+02' AS STRING)", "2026-01-01 02:00:00", "2026-01-01 06:00:00"],
  ["mail = 'ann@x'", "true", "false"],
  [`doc = '{"a": 1}'`, "true", "false"],
])("%s", (expression, current, former) => {
  it("has PostgreSQL's result by default", async () => {
    expect(await inView(await captured(), expression)).toBe(current);
  });

  it("has that result for a table of release 0.5, also after a migration", async () => {
    const bench = await markAsFormer(await captured()).run(`CREATE OR REPLACE ${TABLE}`);
    expect(await inView(bench, expression)).toBe(former);
  });
});

it.each([
  ["CAST(placed AT TIME ZONE 'Japan' AS STRING)", "2026-01-01 13:00:00"],
  ["CAST(ARRAY[tags] AS STRING)", "[[a, b]]"],
])("gives a view the meanings of release 0.5 if only those have %s", async (expression, value) => {
  const bench = await captured();
  expect(await inView(bench, expression)).toBe(value);
  expect(bench.warnings.join()).toContain("This view has the time zones of Java");
});

describe("the format of a view", () => {
  const versionOf = async (query: string) => {
    const session = { ...(await captured()).session, ...beforeFinalize };
    return (await commandOf(`CREATE VIEW v AS ${query};`, session)).version;
  };

  it.each([
    "SELECT city, COUNT(DISTINCT price) FROM makers m LEFT JOIN items i ON i.maker = m.id GROUP BY city",
    "WITH a AS (SELECT price FROM items UNION ALL SELECT n FROM orders) SELECT * FROM a ORDER BY 1 LIMIT 3",
    "SELECT * FROM (SELECT name, ROW_NUMBER() OVER (PARTITION BY maker ORDER BY price) AS r FROM items) WHERE r <= 3",
    "SELECT id, ref, doc, took::BIGINT, placed AT TIME ZONE 'Europe/Paris' AS p, made + INTERVAL '1 day' FROM t",
    "SELECT id, mail, LOWER(mail) AS l, NULLIF(doc, NULL) AS d FROM t",
    "SELECT price offset, maker fetch FROM items for",
    "SELECT all - 1 AS a FROM (SELECT all FROM (SELECT ALL -price AS all FROM items))",
    "SELECT ALL * FROM items",
    "SELECT SUM(took) FROM t WHERE ref = '00000000-0000-0000-0000-00000000000a'",
    `SELECT "price", SUM(maker) AS "maker" FROM items GROUP BY 1`,
  ])("is that of release 0.5 for %s", async (query) => expect(await versionOf(query)).toBe(3));

  it.each([
    "SELECT price FROM items UNION SELECT n FROM orders",
    "SELECT DISTINCT ON (maker) name FROM items",
    "SELECT name FROM items ORDER BY price",
    "SELECT name FROM items LIMIT 1",
    "SELECT name FROM items ORDER BY price LIMIT 1 OFFSET 1",
    "SELECT name FROM items WHERE maker IN (SELECT id FROM makers)",
    "SELECT name FROM items FULL JOIN makers ON maker = id",
    "SELECT item FROM orders JOIN returns USING (id)",
    "SELECT name FROM items, makers",
    "SELECT name, ROW_NUMBER() OVER (ORDER BY price) FROM items",
    "SELECT name, RANK() OVER (ORDER BY price) FROM items",
    "SELECT STRING_AGG(name, ',') FROM items",
    "SELECT name ~ 'a' FROM items",
    "SELECT name::VARCHAR(2) FROM items",
    `WITH a AS (SELECT name FROM items) SELECT name FROM "a"`,
    `SELECT p FROM (SELECT price AS "p" FROM items)`,
    "SELECT id FROM t WHERE placed > NOW()",
    "SELECT placed - made FROM t",
    "SELECT placed::TEXT FROM t",
    "SELECT tags::TEXT FROM t",
    "SELECT made AT TIME ZONE 'Europe/Paris' FROM t",
    "SELECT placed AT TIME ZONE 'EST' FROM t",
    "SELECT id FROM t WHERE made::DATE = '2026-01-01 10:00'",
    "SELECT id FROM t WHERE ref = '00000000-0000-0000-0000-00000000000A'",
    "SELECT DISTINCT doc FROM t",
    "SELECT MIN(mail) FROM t",
    "SELECT DISTINCT mail FROM t",
    "SELECT id FROM t WHERE mail LIKE 'a%'",
    "SELECT id FROM t ORDER BY mail LIMIT 1",
    "SELECT a.id FROM t a JOIN t b ON a.mail = b.mail",
  ])("is the later one for %s", async (query) => expect(await versionOf(query)).toBe(4));

  it.each(["allowsRollback", "hasOlderServers"])("omits the commits of a connector while %s", async (limit) => {
    const bench = await captured();
    const session = () => ({ ...bench.session, [limit]: async (version: number) => version >= 4 });
    const text = "CREATE OR REPLACE VIEW v AS SELECT COUNT(*) FROM t;";
    const command = await commandOf(text, session());
    expect([command.version, bench.warnings]).toEqual([3, [expect.stringContaining("part of a database transaction")]]);
    await bench.apply(command);
    expect((await commandOf(text, session())).kind).toBe("none");
    await bench.run(text);
    expect(bench.catalog.sources.get("V")!.view).toMatchObject({ followsCommits: true, generation: 1 });
  });

  it.each(["CREATE VIEW w AS SELECT name FROM items LIMIT 1;", "DROP TABLE items CASCADE;"])(
    "ends a rollback with a warning: %s",
    async (text) => {
      const bench = await shop("CREATE VIEW v AS SELECT price FROM items;");
      const session = { ...bench.session, ...beforeFinalize };
      await commandOf(text, bench.session);
      expect(bench.warnings).toEqual([]);
      await commandOf(text, session);
      expect(bench.warnings).toEqual([expect.stringContaining("cannot return to release 0.5")]);
      expect((await commandOf(text, bench.session)).version).toBe(4);
    },
  );
});
