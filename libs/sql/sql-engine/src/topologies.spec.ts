import { SchemaRegistryError } from "@moldau/serdes";
import { failureHandler } from "./index";
import { shop, SKIPPING } from "./testing/workbench";

const TOTALS = "TABLE t AS SELECT item, SUM(n) total FROM orders GROUP BY item";
const MATCHES = "STREAM t AS SELECT o.id, o.n, r.n FROM orders o JOIN returns r WITHIN 1 HOUR ON o.id = r.id";

const windowed = (grace: string) =>
  TOTALS.replace("GROUP", `WINDOW TUMBLING (SIZE 1 DAY, GRACE PERIOD ${grace}) GROUP`);

describe("CREATE OR REPLACE", () => {
  it("accepts a shorter grace period", async () => {
    const bench = await shop(`CREATE ${windowed("2 HOURS")}; CREATE OR REPLACE ${windowed("1 HOUR")};`);
    expect(bench.catalog.queries.get("CTAS_T_0")?.select).toContain("GRACE PERIOD 1 HOUR");
  });

  it("keeps the aggregates when filters and results change", async () => {
    const bench = await shop(`
      CREATE ${TOTALS};
      INSERT INTO orders VALUES (1, 'tea', 5);
      CREATE OR REPLACE TABLE t AS SELECT item, SUM(n) total, SUM(n) * 2 twice FROM orders WHERE n > 1 GROUP BY item;
      INSERT INTO orders VALUES (2, 'tea', 1);
      INSERT INTO orders VALUES (3, 'tea', 2);`);
    expect(await bench.rowsOf("T")).toEqual([
      ["tea", 5, null],
      ["tea", 5, 10],
      ["tea", 7, 14],
    ]);
    expect([...bench.catalog.queries.keys()]).toEqual(["CTAS_T_0"]);
  });

  it.each([
    ["WHERE", "SELECT * FROM items WHERE price > §"],
    ["HAVING", "SELECT name, SUM(price) FROM items GROUP BY name HAVING SUM(price) > §"],
    ["WHERE after a join", "SELECT name, city FROM items LEFT JOIN makers ON maker = id WHERE price > §"],
  ])("deletes and adds the rows of a table whose %s changes", async (_, select) => {
    const define = (price: number) => `CREATE OR REPLACE TABLE t AS ${select.replace("§", String(price))};`;
    const bench = await shop(
      `${define(2)} INSERT INTO items VALUES ('tea', 3, 1); INSERT INTO items VALUES ('salt', 1, 1);`,
    );
    const namesAfter = async (price: number) => {
      await bench.run(
        `${define(price)} INSERT INTO makers VALUES (9, 'Brno'); INSERT INTO items VALUES ('air', -1, 1);`,
      );
      const latest = new Map(bench.records.filter(({ topic }) => topic === "T").map(({ key, value }) => [key, value]));
      return [...latest]
        .flatMap(([key, value]) => (value === null ? [] : [JSON.parse(key as string) as string]))
        .sort();
    };
    expect(await namesAfter(0)).toEqual(["salt", "tea"]);
    expect(await namesAfter(5)).toEqual([]);
  });

  it("rejects a new definition of a table whose query has ended", async () => {
    const bench = await shop("CREATE TABLE t AS SELECT * FROM items; TERMINATE ALL;");
    bench.ports.topics.samples.set("T", [{ key: null, value: null }]);
    await expect(bench.run("CREATE OR REPLACE TABLE t AS SELECT * FROM items WHERE price > 1;")).rejects.toThrow(
      "Drop it with DELETE TOPIC",
    );
    await bench.run("CREATE OR REPLACE TABLE t AS SELECT * FROM items;");
  });

  it("adds a column of a stream that is joined on its key, and reports the rows that are under way", async () => {
    const from = "FROM orders o JOIN makers m ON o.id = m.id";
    const bench = await shop(`CREATE STREAM t AS SELECT o.id, n ${from}; INSERT INTO makers VALUES (1, 'Brno');`);
    bench.heldTopic = /-repartition$/;
    await bench.run(
      `INSERT INTO orders VALUES (1, 'tea', 5); CREATE OR REPLACE STREAM t AS SELECT o.id, n, item ${from};`,
    );
    bench.heldTopic = undefined;
    await bench.run("INSERT INTO orders VALUES (1, 'salt', 6);");
    expect(await bench.rowsOf("T")).toEqual([
      [1, 5, null],
      [1, 6, "salt"],
    ]);
    expect(bench.log).toMatchObject([{ message: expect.stringContaining("has NULL for O.ITEM"), isKept: true }]);
  });

  it("keeps the table of a join when ALTER has added a column", async () => {
    const from = "FROM orders JOIN items ON item = name";
    const bench = await shop(`
      CREATE STREAM t AS SELECT item, n ${from};
      INSERT INTO items VALUES ('tea', 3, 1);
      ALTER TABLE items ADD COLUMN origin STRING;
      CREATE OR REPLACE STREAM t AS SELECT item, n, price, origin ${from};
      INSERT INTO orders VALUES (1, 'tea', 5);`);
    expect(await bench.rowsOf("T")).toEqual([["tea", 5, 3, null]]);
  });

  it.each([
    [TOTALS, TOTALS.replace("total", "total, COUNT(*) c"), "have no value for COUNT"],
    [TOTALS, TOTALS.replace("item,", "UCASE(item) item,").replace("BY item", "BY UCASE(item)"), "the GROUP BY clause"],
    [TOTALS, TOTALS.replace("total", "renamed"), "column TOTAL would be removed"],
    [windowed("1 HOUR"), windowed("2 HOURS"), "a longer GRACE PERIOD"],
    [MATCHES, MATCHES.replace("1 HOUR", "2 HOURS"), "the WITHIN clause"],
    [MATCHES, `${MATCHES} WHERE o.n > 1`, "the conditions of WHERE that concern one stream"],
    ["STREAM t AS SELECT id, n FROM orders", "STREAM t AS SELECT id, n FROM returns", "would read stream returns"],
    [
      "TABLE t AS SELECT maker, COUNT(*) FROM items GROUP BY maker",
      "TABLE t AS SELECT maker, COUNT(*) FROM items WHERE price > 1 GROUP BY maker",
      "the WHERE clause",
    ],
  ])("explains why %s cannot become %s", async (before, after, reason) => {
    await expect(shop(`CREATE ${before}; CREATE OR REPLACE ${after};`)).rejects.toThrow(reason);
  });
});

it.each([
  ["TABLE t AS SELECT name, price * 2 FROM items WHERE price > 1", ["tea", 6]],
  ["TABLE t AS SELECT name, city FROM items JOIN makers ON maker = id", ["tea", "Brno"]],
  ["TABLE t AS SELECT name, SUM(price) FROM items GROUP BY name HAVING SUM(price) > 1", ["tea", 3]],
  ["SOURCE TABLE t (name STRING PRIMARY KEY, maker INT) WITH (kafka_topic='items', format='JSON')", ["tea", 1]],
])("keeps a store for pull queries: %s", async (definition, row) => {
  const bench = await shop(`
    CREATE ${definition};
    INSERT INTO makers VALUES (1, 'Brno');
    INSERT INTO items VALUES ('tea', 3, 1);
    INSERT INTO items VALUES ('salt', 1, 2);`);
  expect(bench.lookUp("T", ["tea"])).toEqual(row);
  expect(bench.lookUp("T", ["salt"])).toEqual(definition.startsWith("SOURCE") ? ["salt", 2] : undefined);
});

describe("a record that fails and is skipped", () => {
  it("is logged with its reason, and the query continues", async () => {
    const bench = await shop("CREATE STREAM s AS SELECT id, 6 / n FROM orders;", SKIPPING);
    await bench.produce({ topic: "orders", key: "1", value: '{"n":"many"}', timestampMs: 0, headers: [] });
    await bench.run("INSERT INTO orders VALUES (2, 'tea', 0); INSERT INTO orders VALUES (3, 'tea', 2);");
    expect(await bench.rowsOf("S")).toEqual([
      [2, null],
      [3, 3],
    ]);
    expect(bench.log).toMatchObject([
      { stage: "deserialization", topic: "orders", offset: 0, message: expect.stringContaining("many") },
      { stage: "processing", message: expect.stringContaining("division by zero") },
    ]);
  });

  it("cannot multiply beyond a limit through joins, table functions and windows", async () => {
    // 10,000 windows leave 10 rows. The last order has 3 pairs, then 9, and so exceeds them.
    const bench = await shop(
      `
      CREATE STREAM calls (id INT KEY, n INT) WITH (kafka_topic='calls', partitions=2, format='JSON');
      CREATE TABLE t AS SELECT o.id, COUNT(*)
        FROM orders o JOIN returns r WITHIN 1 HOUR ON o.id = r.id JOIN calls c WITHIN 1 HOUR ON o.id = c.id
        WINDOW HOPPING (SIZE 10 SECONDS, ADVANCE BY 1 MILLISECOND) GROUP BY o.id;
      ${"INSERT INTO returns (rowtime, id) VALUES (0, 1); INSERT INTO calls (rowtime, id) VALUES (0, 1);".repeat(3)}
      INSERT INTO orders (rowtime, id) VALUES (0, 1);`,
      SKIPPING,
    );
    expect(bench.log).toMatchObject([{ message: expect.stringContaining("more than 10 rows") }]);
    expect((await bench.rowsOf("T")).at(-1)).toEqual([1, 7]);
  });

  it.each([
    ["many calls", `ARRAY[${"LEN(REPEAT(item, n)), ".repeat(30)}  0]`],
    ["many columns", `${"LEN(REPEAT(item, n)), ".repeat(30)} item`],
    ["many rows", "EXPLODE(GENERATE_SERIES(1, 30)), LEN(REPEAT(item, n))"],
  ])("cannot multiply its size through %s", async (_, select) => {
    const bench = await shop(`CREATE STREAM s AS SELECT id, ${select} FROM orders;`, SKIPPING);
    await bench.run("INSERT INTO orders VALUES (1, 'x', 8000000); INSERT INTO orders VALUES (2, 'x', 1);");
    expect(bench.log).toMatchObject([{ message: expect.stringContaining("results for one record") }]);
    expect((await bench.rowsOf("S")).at(-1)![0]).toBe(2);
  });

  it("stops the query if the registry is at fault, because every record would be lost", () => {
    const error = Object.create(SchemaRegistryError.prototype) as unknown;
    expect(failureHandler(jest.fn(), { failsAt: () => false })({ stage: "deserialization", error } as never)).toBe(
      "fail",
    );
  });
});
