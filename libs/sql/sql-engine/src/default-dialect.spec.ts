// What a statement without any property gets, and what a stored query keeps.
import { materializerOf, parseStatement, type QueryDefinition } from "@moldau/sql";
import { toBytes } from "@moldau/topology";
import { planSelect, prepare } from "./index";
import { KSQL, shop, type Workbench } from "./testing/workbench";

const queryOf = ({ catalog }: Workbench, name = "T") => materializerOf(catalog, name)!;
const send = (bench: Workbench, topic: string, value: string | Uint8Array) =>
  bench.produce({ topic, key: null, value, timestampMs: 0, headers: [] });
const keysOf = ({ records }: Workbench) => records.filter(({ topic }) => topic === "T").map(({ key }) => key);

/** Applies a statement that was planned in ksqlDB's dialect, as an earlier release has stored it. */
async function withStored(statement: string, change = (query: QueryDefinition) => query): Promise<Workbench> {
  const bench = await shop();
  const command = await prepare(parseStatement(statement), { ...bench.session, properties: KSQL });
  if (command.kind !== "createQuery") throw new Error("not a query");
  await bench.apply({ ...command, query: change({ ...command.query, properties: {} }) });
  bench.warnings.length = 0;
  return bench;
}

const TOTALS = "TABLE t AS SELECT item, SUM(n) AS total FROM orders GROUP BY item;";
const LARGE = "INSERT INTO orders VALUES (1, 'a', 2000000000);";

describe("the dialect", () => {
  it("of a new query is the standard one, without warnings", async () => {
    const bench = await shop(`CREATE ${TOTALS} ${LARGE} ${LARGE}`);
    expect([bench.lookUp("T", ["a"]), bench.warnings, bench.log]).toEqual([["a", 4e9], [], []]);
  });

  it("of a stored query stays when it is replaced, unless another one is chosen", async () => {
    const bench = await withStored(`CREATE ${TOTALS}`);
    await bench.run(`${LARGE} CREATE OR REPLACE ${TOTALS} ${LARGE}`);
    expect(bench.lookUp("T", ["a"])).toEqual(["a", 4e9 - 2 ** 32]);
    expect([queryOf(bench).dialect, queryOf(bench).properties]).toEqual([undefined, {}]);
    bench.properties = { "moldau.sql.dialect": "standard" };
    await expect(bench.run(`CREATE OR REPLACE ${TOTALS}`)).rejects.toThrow("has another dialect");
  });
});

describe("an expression that fails", () => {
  it.each(["n * 2", "ABS(n + n)", "CAST(n AS DECIMAL(3, 0))", "CAST(n * 2::BIGINT AS INT)", "n::BIGINT * n * n"])(
    "stops a persistent query if %s overflows",
    async (expression) => {
      const bench = await shop(`CREATE STREAM t AS SELECT id, ${expression} FROM orders;`);
      await expect(bench.run(LARGE)).rejects.toThrow(/Cannot compute .*(?:overflows|does not fit)/);
      expect(await bench.rowsOf("T")).toEqual([]);
    },
  );

  it("stops an aggregation if an argument overflows", async () => {
    const bench = await shop(`CREATE ${TOTALS.replace("(n)", "(n * 2)")}`);
    await expect(bench.run(LARGE)).rejects.toThrow("overflows INTEGER");
  });

  it.each([
    "STREAM t AS SELECT id, item::INT FROM orders;",
    "STREAM t AS SELECT id, IFNULL(item::INT, 0) FROM orders;",
    "STREAM t AS SELECT id, n FROM orders WHERE 1 / (n - n) = 0;",
    "STREAM t AS SELECT id, TRANSFORM(ARRAY[n], x => 1 / (x - n)) FROM orders;",
    "TABLE t AS SELECT id, SUM(item::INT) FROM orders GROUP BY id;",
  ])("stops %s", async (query) => {
    const bench = await shop(`CREATE ${query}`);
    await expect(bench.run(LARGE)).rejects.toThrow(/Cannot compute .* Exclude such values/);
    expect(await bench.rowsOf("T")).toEqual([]);
  });

  const CAST = "STREAM t AS SELECT id, item::INT FROM orders;";
  const WITH_NULL = [[[1, null]], [{ isInexact: true }]];

  it("is NULL and an incident if a property allows that", async () => {
    const bench = await shop(`CREATE ${CAST} ${LARGE}`, { "moldau.fail.on.expression.error": "false" });
    expect([await bench.rowsOf("T"), bench.log]).toMatchObject(WITH_NULL);
  });

  it("stays NULL in a stored query, also after it is replaced", async () => {
    const bench = await withStored(`CREATE ${CAST}`, (query) => ({ ...query, dialect: "standard" }));
    await bench.run(`CREATE OR REPLACE ${CAST} ${LARGE}`);
    expect([await bench.rowsOf("T"), bench.log]).toMatchObject(WITH_NULL);
  });

  it("is not arithmetic on NULL in a lambda", async () => {
    const bench = await shop(
      `CREATE STREAM t AS SELECT id, TRANSFORM(ARRAY[n, NULL], x => x - 1) FROM orders; ${LARGE}`,
    );
    expect(await bench.rowsOf("T")).toEqual([[1, [1_999_999_999, null]]]);
  });
});

describe("the key of a group", () => {
  const grouped = (format: string, keys: string) =>
    shop(`CREATE TABLE t WITH (${format}) AS SELECT ${keys}, COUNT(*) FROM orders GROUP BY ${keys};
      INSERT INTO orders VALUES (1, 'a', 1); INSERT INTO orders VALUES (1, NULL, 1);`);

  it.each([
    ["KAFKA", "a"],
    ["JSON", '"a"'],
    ["DELIMITED", "a"],
    ["PROTOBUF_NOSR", "\n\x01a"],
  ])("is ksqlDB's in %s, so only the store has the group of NULL", async (format, key) => {
    const bench = await grouped(`key_format='${format}'`, "item");
    expect(keysOf(bench).map((each) => Buffer.from(toBytes(each!)).toString())).toEqual([key]);
    expect([bench.lookUp("T", [null]), bench.log]).toMatchObject([[null, 1], [{ kind: "null_group" }]]);
  });

  it.each([
    ["key_format='JSON'", "item, n"],
    ["key_format='AVRO'", "item, n"],
    ["key_format='JSON'", "STRUCT(item := item)"],
    ["key_format='PROTOBUF_NOSR', key_protobuf_nullable_representation='optional'", "item"],
  ])("holds NULL with %s and %s", async (format, keys) => {
    const bench = await grouped(format, keys);
    expect([new Set(keysOf(bench).map(String)).size, bench.log]).toEqual([2, []]);
  });

  it("is in JSON if the source's format cannot hold its columns", async () => {
    const bench = await shop(`CREATE STREAM s (a INT, b INT) WITH (kafka_topic='s', partitions=1, value_format='JSON');
      CREATE TABLE t AS SELECT a, b, COUNT(*) FROM s GROUP BY a, b; CREATE TABLE u AS SELECT a, COUNT(*) FROM s GROUP BY a;`);
    expect(["T", "U"].map((name) => queryOf(bench, name).sink.keyFormat.name)).toEqual(["JSON", "KAFKA"]);
  });

  it("stays wrapped when a stored query is replaced", async () => {
    const statement = "TABLE t AS SELECT item, COUNT(*) FROM orders GROUP BY item;";
    const bench = await withStored(`CREATE ${statement}`, (query) => ({
      ...query,
      dialect: "standard",
      sink: { ...query.sink, keyFormat: { name: "JSON", unwrapped: false } },
    }));
    await bench.run(`CREATE OR REPLACE ${statement} INSERT INTO orders VALUES (1, NULL, 1);`);
    expect([keysOf(bench), bench.log]).toEqual([['{"ITEM":null}'], []]);
  });

  it("cannot come from the optional side of a join", async () => {
    const join = "CREATE STREAM t AS SELECT i.name, n FROM orders o LEFT JOIN items i ON o.item = i.name;";
    await expect(shop(join)).rejects.toThrow("cannot be the key");
    await shop(join, KSQL);
  });
});

describe("the grace period", () => {
  const counts = (window: string, emit = "CHANGES") =>
    `SELECT item, COUNT(*) FROM orders WINDOW TUMBLING (${window}) GROUP BY item EMIT ${emit};`;
  const join = (kind: string) =>
    `SELECT o.id, r.n FROM orders o ${kind} JOIN returns r WITHIN 1 DAY ON o.id = r.id EMIT CHANGES;`;

  it("of a daily window admits a record that is 2 ms late", async () => {
    const bench = await shop(`CREATE TABLE t AS ${counts("SIZE 1 DAY")}`);
    for (const ms of [86_400_001, 86_399_999])
      await bench.run(`INSERT INTO orders (item, ROWTIME) VALUES ('a', ${ms});`);
    expect(await bench.rowsOf("T")).toHaveLength(2);
  });

  it.each([
    ["TABLE", counts("SIZE 1 HOUR, RETENTION 3 HOURS"), "GRACE PERIOD 7200000 MILLISECONDS"],
    ["STREAM", join("INNER"), "GRACE PERIOD 1 DAY"],
  ])("is stored with the %s of %s", async (kind, select, grace) => {
    expect(queryOf(await shop(`CREATE ${kind} t AS ${select}`)).select).toContain(grace);
  });

  it.each([
    ["TABLE", counts("SIZE 1 MINUTE", "FINAL")],
    ["TABLE", counts("SIZE 1 DAY, RETENTION 1 DAY")],
    ["STREAM", join("LEFT")],
  ])("must be stated for the %s of %s, except in ksqlDB's dialect", async (kind, select) => {
    const bench = await shop();
    await expect(bench.run(`CREATE ${kind} t AS ${select}`)).rejects.toThrow("GRACE PERIOD");
    const query = parseStatement(select) as Parameters<typeof planSelect>[0];
    const sources = ["ORDERS", "RETURNS"]
      .slice(0, query.joins.length + 1)
      .map((name) => bench.catalog.sources.get(name)!);
    expect(() => planSelect(query, sources, bench.session)).toThrow("GRACE PERIOD");
    await shop(`CREATE ${kind} t AS ${select}`, KSQL);
  });

  it("of a stored query stays when it is replaced", async () => {
    const statement = `TABLE t AS ${counts("SIZE 1 MINUTE", "FINAL")}`;
    const bench = await withStored(`CREATE ${statement}`, (query) => ({ ...query, dialect: "standard" }));
    expect(queryOf(await bench.run(`CREATE OR REPLACE ${statement}`)).select).not.toContain("GRACE");
  });
});

describe("microseconds", () => {
  const [MILLIS, MICROS] = ['{"at":"1970-01-01T00:00:01.5Z"}', '{"at":"1970-01-01T00:00:01.000002Z"}'];
  const declare = (type: string, verb = "CREATE") =>
    `${verb} STREAM s (\`at\` ${type}) WITH (kafka_topic='s', value_format='JSON');`;
  async function declared(type: string, samples: string[]): Promise<Workbench> {
    const bench = await shop();
    await bench.ports.topics.create("s", {});
    bench.ports.topics.samples.set(
      "s",
      samples.map((value) => ({ key: null, value: toBytes(value) })),
    );
    return bench.run(`${declare(type)} CREATE STREAM t AS SELECT * FROM s;`);
  }

  it("widen a TIMESTAMP whose topic has them, also when it is declared again", async () => {
    const bench = await declared("TIMESTAMP", [MILLIS, MICROS]);
    await bench.run(declare("TIMESTAMP", "CREATE OR REPLACE"));
    for (const value of [MILLIS, MICROS]) await send(bench, "s", value);
    expect([await bench.rowsOf("T"), bench.log]).toEqual([[[1_500_000], [1_000_002]], []]);
  });

  it("widen a nested TIMESTAMP", async () => {
    const value = '{"at":[{"t":"1970-01-01T00:00:00.000002"}]}';
    const bench = await declared("ARRAY<STRUCT<t TIMESTAMP>>", [value]);
    await send(bench, "s", value);
    expect(await bench.rowsOf("T")).toEqual([[[[2]]]]);
  });

  it.each([[[MILLIS]], [['{"at":1500}', MICROS]]])(
    "are rejected, and never cut, after the samples %s",
    async (samples) => {
      const bench = await declared("TIMESTAMP", samples);
      await send(bench, "s", samples[0]!);
      await expect(send(bench, "s", MICROS)).rejects.toThrow("as TIMESTAMP(6)");
      expect(await bench.rowsOf("T")).toEqual([[1500]]);
    },
  );

  it("of Avro are not taken for milliseconds", async () => {
    const bench =
      await shop(`CREATE STREAM wide (t TIMESTAMP(6)) WITH (kafka_topic='a', partitions=1, value_format='AVRO');
      CREATE STREAM s (t TIMESTAMP) WITH (kafka_topic='a', value_format='AVRO');
      CREATE STREAM t WITH (value_format='JSON') AS SELECT * FROM s;
      INSERT INTO wide VALUES ('1970-01-01T00:00:01.5');`);
    await expect(bench.run("INSERT INTO wide VALUES ('1970-01-01T00:00:01.000002');")).rejects.toThrow("microseconds");
    expect(await bench.rowsOf("T")).toEqual([[1500]]);
  });
});

it("warns that a stream which is created again repeats its records", async () => {
  const create = "CREATE STREAM t AS SELECT * FROM orders;";
  const bench = await shop(`${create} DROP STREAM t;`);
  bench.ports.topics.samples.set("T", [{ key: null, value: toBytes("{}") }]);
  expect((await bench.run(create)).warnings).toEqual([expect.stringContaining("repeats those")]);
});

it("rejects a fraction in an integer column", async () => {
  const bench = await shop("CREATE STREAM t AS SELECT id, n FROM orders;");
  await expect(send(bench, "orders", '{"n":1.9}')).rejects.toThrow("is not an integer");
  expect([await bench.rowsOf("T"), bench.log]).toMatchObject([[], [{ stopsQuery: true }]]);
});
