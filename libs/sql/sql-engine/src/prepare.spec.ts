import { EMPTY_CATALOG, parseStatement, type SqlError } from "@moldau/sql";
import { deleteTopicOf, prepare } from "./index";
import { shop } from "./testing/workbench";

const JSON_TOPIC = "kafka_topic='t', partitions=1, format='JSON'";

describe("an invalid statement", () => {
  // The error must point at the word after §.
  it.each([
    ["CREATE STREAM s AS SELECT id, §itme FROM orders", "Did you mean ITEM?"],
    ["CREATE STREAM s AS SELECT id, §UCASEE(item) FROM orders", "Did you mean UCASE?"],
    ["CREATE STREAM s AS SELECT id, §NVL(item) FROM orders", "Did you mean IFNULL?"],
    ['CREATE STREAM s AS SELECT * FROM orders WHERE item = §"coffee"', "a string needs single quotes"],
    [`CREATE STREAM s (a §FLOAT64) WITH (${JSON_TOPIC})`, "Did you mean DOUBLE?"],
    [`CREATE TABLE t (a INT) WITH (${JSON_TOPIC}, §key='a')`, "Declare the column with KEY or PRIMARY KEY"],
    ["CREATE STREAM s AS SELECT * FROM §ordrs", "Did you mean ORDERS?"],
    ["CREATE STREAM s WITH (§partitons=1) AS SELECT * FROM orders", "Did you mean PARTITIONS?"],
    ["CREATE STREAM s WITH (format=§'ARVO') AS SELECT * FROM orders", "Did you mean AVRO?"],
    ["CREATE STREAM s (a INT) WITH (kafka_topic=§'order', format='JSON')", "Did you mean orders?"],
    ["CREATE STREAM s (a INT) WITH (kafka_topic='orders', partitions=§5, format='JSON')", "exists with 2"],
    [`CREATE STREAM s (a INT, §a INT) WITH (${JSON_TOPIC})`, "Two columns are named A"],
    [`CREATE STREAM s (§rowtime BIGINT) WITH (${JSON_TOPIC})`, "reserved"],
    [`CREATE TABLE §t (a INT) WITH (${JSON_TOPIC})`, "needs a PRIMARY KEY"],
    [`CREATE STREAM s (a INT) WITH (${JSON_TOPIC}, timestamp=§'a')`, "must name a BIGINT"],
    [`CREATE STREAM s (a INT) WITH (${JSON_TOPIC}, value_delimiter=§';')`, "does not apply to the JSON format"],
    ["CREATE STREAM §orders AS SELECT * FROM returns", "already exists"],
    ["CREATE STREAM §s WITH (kafka_topic='orders') AS SELECT * FROM orders", "which it reads"],
    ["CREATE STREAM §s AS SELECT item, COUNT(*) FROM orders GROUP BY item", "Use CREATE TABLE"],
    ["CREATE STREAM s AS SELECT §item FROM orders", "Add ORDERS.ID to SELECT"],
    ["CREATE TABLE t AS SELECT item, §n, COUNT(*) FROM orders GROUP BY item", "must be in GROUP BY"],
    ["CREATE TABLE t AS SELECT maker, §MAX(price) FROM items GROUP BY maker", "cannot aggregate a table"],
    ["CREATE STREAM s AS SELECT o.id, §n FROM orders o JOIN returns r WITHIN 1 HOUR ON o.id = r.id", "O.N or R.N"],
    ["CREATE STREAM s AS SELECT * FROM orders o §JOIN returns r ON o.id = r.id", "needs a WITHIN clause"],
    ["CREATE STREAM s AS SELECT * FROM orders o JOIN items i ON o.n = §i.price", "Join on I.NAME"],
    ["CREATE STREAM s AS SELECT * FROM orders o JOIN items i ON §o.n = i.name", "INTEGER and STRING"],
    ["INSERT INTO returns SELECT §id, item FROM orders", "but RETURNS has (ID INTEGER KEY, N INTEGER)"],
    ["INSERT INTO orders (id, §itm) VALUES (1, 'a')", "Did you mean ITEM?"],
    ["DROP TABLE §orders", "Write STREAM"],
    ["ALTER STREAM orders ADD COLUMN §n INT", "Two columns are named N"],
  ])("%s", async (marked, reason) => {
    const bench = await shop();
    const error = (await bench.run(`${marked.replace("§", "")};`).catch((thrown: unknown) => thrown)) as SqlError;
    expect(error.reason).toContain(reason);
    expect(error.position?.column).toBe(marked.indexOf("§") + 1);
    expect(await bench.ports.topics.list()).toHaveLength(4);
  });
});

describe("the effects of a statement", () => {
  const totals = parseStatement(
    "CREATE TABLE t WITH (format='AVRO') AS SELECT item, SUM(n) n FROM orders GROUP BY item;",
  );

  it("are a topic like the source's, and schemas, which DROP … DELETE TOPIC removes", async () => {
    const bench = await shop("CREATE TABLE t WITH (format='AVRO') AS SELECT item, SUM(n) n FROM orders GROUP BY item;");
    const { topics, registry } = bench.ports;
    expect([topics.shapes.get("T"), topics.settings.get("T")]).toEqual([
      { partitions: 2, replicas: 1 },
      { "cleanup.policy": "compact" },
    ]);
    expect((await registry.latest("T-value"))?.schema).toContain('"name":"N"');
    await deleteTopicOf(await prepare(parseStatement("DROP TABLE t DELETE TOPIC;"), bench.session), {
      ...bench.session,
      catalog: EMPTY_CATALOG,
    });
    expect([await topics.describe("T"), await registry.latest("T-value")]).toEqual([undefined, undefined]);
  });

  it("do not include the deletion of a topic that is in use, also since the statement", async () => {
    const bench = await shop();
    const drop = await prepare(parseStatement("DROP STREAM returns DELETE TOPIC;"), bench.session);
    bench.ports.topics.samples.set("returns", [{ key: null, value: Buffer.from('{"n":1}') }]);
    await bench.run("CREATE STREAM s AS SELECT * FROM `returns`;");
    await expect(bench.run("DROP STREAM returns DELETE TOPIC;")).rejects.toThrow("CSAS_S_0 also uses it");
    await bench.run("DROP STREAM returns;");
    await expect(deleteTopicOf(drop, bench.session)).rejects.toThrow("CSAS_S_0 also uses it");
    expect(await bench.ports.topics.list()).toContain("returns");
  });

  it("do not occur in a dry run, or without authorization", async () => {
    const { session, ports } = await shop();
    await prepare(totals, session, { dryRun: true });
    const authorize = jest.fn().mockResolvedValueOnce(undefined).mockRejectedValue(new Error("denied"));
    await expect(prepare(totals, session, { authorize })).rejects.toThrow("denied");
    expect(authorize).toHaveBeenCalledWith({ reads: ["orders"], writes: ["T"], deletes: [] });
    expect([await ports.topics.describe("T"), await ports.registry.latest("T-value")]).toEqual([undefined, undefined]);
  });

  it("are authorized before an error can reveal the columns of a source", async () => {
    const authorize = jest.fn().mockRejectedValue(new Error("denied"));
    const statement = parseStatement("INSERT INTO returns SELECT id, itme FROM orders;");
    await expect(prepare(statement, (await shop()).session, { authorize })).rejects.toThrow("denied");
    expect(authorize).toHaveBeenCalledWith({ reads: ["orders"], writes: ["returns"], deletes: [] });
  });
});

describe("columns", () => {
  it("come from a registered schema", async () => {
    const bench = await shop();
    const schema = 'syntax = "proto3"; message Visit { string page = 1; repeated int64 times = 2; }';
    await bench.ports.registry.register("visits-value", { schemaType: "PROTOBUF", schema });
    await bench.run(`
      CREATE STREAM visits WITH (kafka_topic='visits', partitions=1, value_format='PROTOBUF');
      CREATE STREAM times WITH (value_format='AVRO') AS SELECT page, EXPLODE(times) t FROM visits;
      INSERT INTO visits VALUES ('/', ARRAY[1, 9223372036854775807]);`);
    expect(await bench.rowsOf("TIMES")).toEqual([
      ["/", 1],
      ["/", 2n ** 63n - 1n],
    ]);
  });

  it("come from the JSON values of a topic that no statement declares", async () => {
    const bench = await shop();
    const record = { key: Buffer.from("k"), value: Buffer.from('{"page":"/","ms":12}') };
    await bench.ports.topics.create("clicks", {});
    await expect(bench.run("CREATE STREAM s AS SELECT * FROM clicks;")).rejects.toThrow(
      "no records to infer columns from",
    );
    bench.ports.topics.samples.set("clicks", [record]);
    await bench.run("CREATE STREAM s AS SELECT rowkey, ms + 1 FROM clicks;");
    await bench.produce({ ...record, topic: "clicks", timestampMs: 0, headers: [] });
    const misfit = { ...record, value: '{"ms":1.5}', topic: "clicks", timestampMs: 0, headers: [] };
    await expect(bench.produce(misfit)).rejects.toThrow("is not an integer");
    expect(await bench.rowsOf("S")).toEqual([["k", 13]]);
    expect(bench.log).toMatchObject([{ message: expect.stringContaining("is not an integer") }]);
  });
});

describe("a type of exponential size", () => {
  const tenOf = (type: string) => Array.from({ length: 10 }, (_, index) => `f${index} ${type}`).join(", ");
  const types = [0, 1, 2, 3].map((n) => `CREATE TYPE t${n + 1} AS STRUCT<${tenOf(n ? `t${n}` : "INT")}>;`).join("");

  it.each([
    `CREATE TYPE t5 AS STRUCT<${tenOf("t4")}>;`,
    `CREATE STREAM s (${tenOf("t4")}) WITH (${JSON_TOPIC});`,
    `CREATE STREAM s AS SELECT id${", CAST(NULL AS t4)".repeat(10)} FROM orders;`,
  ])("is rejected in %s", async (statement) => {
    await expect(shop(types + statement)).rejects.toThrow("more than 100000 fields");
  });

  it("that are inferred from samples neither truncate a later value, nor hide that they are a guess", async () => {
    const bench = await shop();
    await bench.ports.topics.create("clicks", {});
    bench.ports.topics.samples.set("clicks", [{ key: null, value: Buffer.from('{"ms":12,"user":{"id":1}}') }]);
    await expect(bench.run("CREATE STREAM s AS SELECT rare FROM clicks;")).rejects.toThrow("first and last records");
    await expect(bench.run("CREATE STREAM s AS SELECT user.id FROM clicks;")).rejects.toThrow("Did you mean USER->ID?");
    bench.properties = { "ksql.fail.on.deserialization.error": "false" };
    await bench.run("CREATE STREAM s AS SELECT ms FROM clicks;");
    for (const value of ['{"ms":1.5}', '{"ms":2.0}']) {
      await bench.produce({ topic: "clicks", key: null, value: Buffer.from(value), timestampMs: 0, headers: [] });
    }
    expect(await bench.rowsOf("S")).toEqual([[2]]);
    expect(bench.log).toMatchObject([{ message: expect.stringContaining("is not an integer") as string }]);
  });
});
