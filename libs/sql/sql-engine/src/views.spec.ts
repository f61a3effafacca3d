import type { Row } from "@moldau/rows";
import { formatPlan, formatStatement, materializerOf, parseStatement, topicsOf } from "@moldau/sql";
import { prepare } from "./prepare";
import { shop, type Workbench } from "./testing/workbench";
import { topologyOf } from "./topologies";

const ROWS = `
  INSERT INTO items VALUES ('tea', 5, 1); INSERT INTO items VALUES ('jam', 9, 1); INSERT INTO items VALUES ('oil', 4, 1);
  INSERT INTO items VALUES ('salt', 4, NULL); INSERT INTO makers VALUES (1, 'Brno'); INSERT INTO makers VALUES (2, 'Linz');
  INSERT INTO orders VALUES (1, 'oil', 2); INSERT INTO orders VALUES (1, 'oil', 2); INSERT INTO items VALUES ('tea', 7, 1);`;

/** What compaction leaves of the view's topic. */
async function contentOf(bench: Workbench): Promise<string> {
  const { columns } = bench.catalog.sources.get("V")!;
  const rows = await bench.rowsOf("V");
  const latest = new Map<unknown, Row | null>();
  for (const [index, { key, value }] of bench.records.filter(({ topic }) => topic === "V").entries())
    latest.set(String(key), value === null ? null : rows[index]!);
  return [...latest.values()]
    .flatMap((row) => row?.filter((_, index) => !columns[index]!.isHidden).join() ?? [])
    .sort()
    .join(" | ");
}

it.each([
  ["SELECT maker, MIN(price), MAX(price), COUNT(DISTINCT price) FROM items GROUP BY maker", ",4,4,1 | 1,4,7,2"],
  ["SELECT COUNT(*), SUM(price) FROM items WHERE price > 8", "0,"],
  ["SELECT ROUND(AVG(price), 1)::DOUBLE AS mean, AVG(price)::INT FROM items WHERE maker = 1", "5.5,6"],
  ["SELECT city, name || '!' FROM makers LEFT JOIN items ON maker = id AND price > 4", "Brno,tea! | Linz,"],
  ["SELECT city, n * price FROM orders, makers m, items WHERE item = name AND maker = m.id", "Brno,8 | Brno,8"],
  ["SELECT DISTINCT price FROM (SELECT price FROM items UNION ALL SELECT n FROM orders) p", "2 | 4 | 7"],
  ["WITH c (n) AS (SELECT COUNT(*) FROM items GROUP BY price) SELECT MAX(a.n) FROM c a JOIN c b ON a.n = b.n", "2"],
  [
    "SELECT name FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY maker ORDER BY price DESC) p FROM items) WHERE p = 1",
    "salt | tea",
  ],
  ["SELECT name FROM items ORDER BY price DESC, name LIMIT 2", "oil | tea"],
  ["SELECT name, city FROM items FULL JOIN makers ON maker = id", ",Linz | oil,Brno | salt, | tea,Brno"],
  ["SELECT city FROM makers m WHERE NOT EXISTS (SELECT * FROM items WHERE maker = m.id)", "Linz"],
  ["SELECT id, id NOT IN (SELECT maker FROM items) FROM makers", "1,false | 2,"],
  ["SELECT city, (SELECT COUNT(*) FROM items WHERE maker = id) FROM makers", "Brno,2 | Linz,0"],
  [
    "SELECT name, (SELECT COUNT(*) + 1 FROM items b WHERE b.maker = a.maker AND b.price > a.price) FROM items a",
    "oil,2 | salt,1 | tea,1",
  ],
  ["SELECT price FROM items EXCEPT ALL SELECT n * 2 FROM orders UNION VALUES (7), (8)", "7 | 8"],
  ["SELECT DISTINCT ON (maker) name FROM items ORDER BY maker, price", "oil | salt"],
  [
    "SELECT name, SUM(price) OVER w, LAG(name) OVER w FROM items WINDOW w AS (ORDER BY name)",
    "oil,4, | salt,8,oil | tea,15,salt",
  ],
  [
    "SELECT STRING_AGG(name, '+' ORDER BY name DESC), PERCENTILE_CONT(0.75) WITHIN GROUP (ORDER BY price) FROM items",
    "tea+salt+oil,5.5",
  ],
  [
    `SELECT ('{"a": [' || id || ']}')::JSONB -> 'a' ->> 0, TO_CHAR(DATE '2024-02-28' + id, 'Mon DD') FROM makers`,
    "1,Feb 29 | 2,Mar 01",
  ],
  ["SELECT DISTINCT (CASE id WHEN 1 THEN 'a' ELSE 'A' END)::CITEXT FROM makers", "A"],
  ["SELECT name FROM (SELECT * FROM items ORDER BY price DESC, name DESC) s LIMIT 2", "salt | tea"],
  ["SELECT DISTINCT ON (maker) name FROM (SELECT * FROM items ORDER BY maker, price DESC) s", "salt | tea"],
  ["SELECT STRING_AGG(name, '+') FROM (SELECT name FROM items ORDER BY price DESC, name) s", "tea+oil+salt"],
  ["SELECT name, ROW_NUMBER() OVER () FROM (SELECT name FROM items ORDER BY 1 DESC) s", "oil,3 | salt,2 | tea,1"],
  ["SELECT name FROM items WHERE price > (SELECT AVG(price) FROM items)", "tea"],
  ["SELECT maker, COUNT(*) FROM items GROUP BY maker HAVING (SELECT MIN(id) FROM makers) * 5 >= SUM(price)", ",1"],
  ["SELECT name, GENERATE_SERIES(6, price) FROM items", "tea,6 | tea,7"],
  ["SELECT id, ARRAY_LENGTH(GENERATE_SERIES(1, id)) FROM makers", "1,1 | 2,2"],
  ["SELECT id, STRING_AGG(x, '') FROM makers, UNNEST(ARRAY['z', city]) x GROUP BY id", "1,zBrno | 2,zLinz"],
  [
    "SELECT id, name FROM makers LEFT JOIN LATERAL (SELECT name FROM items WHERE maker = id ORDER BY price LIMIT 1) i ON TRUE",
    "1,oil | 2,",
  ],
  ["SELECT name, COUNT(*) OVER (ORDER BY price RANGE 2 PRECEDING) FROM items", "oil,2 | salt,2 | tea,1"],
  ["SELECT JSON_AGG(m ORDER BY id) FROM makers m WHERE (id, city) < (2, 'A')", '[{"id":1,"city":"Brno"}]'],
])("keeps %s up to date", async (select, expected) => {
  const bench = await shop(`CREATE VIEW v AS ${select}; ${ROWS}`);
  await bench.produce({ topic: "items", key: '"jam"', value: null, timestampMs: Date.now(), headers: [] });
  expect([await contentOf(bench), bench.log, bench.warnings]).toEqual([expected, [], []]);
  const stored = materializerOf(bench.catalog, "V")!.select;
  expect(formatStatement(parseStatement(stored))).toBe(stored);
});

it.each([
  ["SELECT name, NOW() FROM items", "NOW"],
  ["SELECT name, RANDOM() FROM items", "RANDOM"],
  ["SELECT COLLECT_SET(name) FROM items", "the aggregate function COLLECT_SET"],
  ["SELECT maker, BIT_OR(price) FROM items GROUP BY maker", "the aggregate function BIT_OR"],
  ["SELECT * FROM items WHERE price > ALL (SELECT id FROM makers)", "this test with ALL"],
  [
    "SELECT * FROM items WHERE EXISTS (SELECT * FROM (SELECT * FROM makers WHERE id = maker) m)",
    "columns of an outer query",
  ],
  ["SELECT (SELECT SUM(price) FROM makers) FROM items", "an aggregate of only the outer query's columns"],
  [
    "SELECT (SELECT COUNT(*) FROM items WHERE maker = m.id GROUP BY ROLLUP (price) LIMIT 1) FROM makers m",
    "grouping sets",
  ],
  ["SELECT * FROM items EMIT CHANGES", "EMIT"],
])("rejects %s by name", async (select, subject) => {
  await expect(shop(`CREATE VIEW v AS ${select};`)).rejects.toThrow(`A view does not support ${subject}`);
});

it.each([
  ["SELECT * FROM items, makers", "no equality"],
  ["SELECT * FROM items ORDER BY price", "no order"],
])("warns about %s", async (select, subject) => {
  expect((await shop(`CREATE VIEW v AS ${select};`)).warnings[0]).toContain(subject);
});

it("reports a subquery that has several rows for one value", async () => {
  const bench = await shop(
    `CREATE VIEW v AS SELECT id, (SELECT name FROM items WHERE maker = id) FROM makers; ${ROWS}`,
  );
  expect([await contentOf(bench), bench.log[0]?.message]).toEqual([
    "1, | 2,",
    expect.stringContaining("more than one row"),
  ]);
});

afterEach(() => jest.restoreAllMocks());

it("adds and removes rows when their time has come, and writes nothing in between", async () => {
  const clock = jest.spyOn(Date, "now").mockReturnValue(Date.UTC(2030, 0, 1, 23, 59));
  const bench = await shop(`
    CREATE VIEW v WITH (partitions=1) AS SELECT name, CURRENT_DATE - DATE '2030-01-01' AS days FROM items
      WHERE TIMESTAMP '2030-01-01 23:59' + price * INTERVAL '1 second' BETWEEN NOW() - INTERVAL '55 seconds' AND NOW(); ${ROWS}`);
  const after = (seconds: number) => {
    clock.mockReturnValue(Date.UTC(2030, 0, 1, 23, 59, seconds));
    bench.tick(Date.now());
    return contentOf(bench);
  };
  expect([await after(3), await after(4), await after(9)]).toEqual([
    "",
    "oil,0 | salt,0",
    "jam,0 | oil,0 | salt,0 | tea,0",
  ]);
  const { length } = bench.records;
  await after(50);
  expect(bench.records).toHaveLength(length);
  expect([await after(60), await after(64), await after(65)]).toEqual(["jam,1 | tea,1", "jam,1", ""]);
});

it("does not report several rows that no outer row meets", async () => {
  const bench = await shop(
    `CREATE VIEW v AS SELECT id, (SELECT ARRAY[name] FROM items WHERE price = id + 6) FROM makers; ${ROWS}`,
  );
  expect([await contentOf(bench), bench.log]).toEqual(["1,tea | 2,", []]);
});

it("repartitions after a FULL JOIN, whose right rows without a partner have no left key", async () => {
  const topicsOf = async (kind: string) => {
    const bench = await shop(
      `CREATE VIEW v AS SELECT maker, COUNT(*) FROM items ${kind} JOIN makers ON maker = id GROUP BY 1;`,
    );
    return topologyOf(materializerOf(bench.catalog, "V")!, bench.session).topology.plan("v").repartitionTopics.length;
  };
  expect(await topicsOf("FULL")).toBe((await topicsOf("LEFT")) + 1);
});

const BY_CITY = "VIEW v AS SELECT city, SUM(10 / price) FROM items JOIN makers ON maker = id GROUP BY city;";

it("keeps the names of its stores, on which stored views depend", async () => {
  const bench = await shop(`CREATE ${BY_CITY}`);
  const { topology, logical } = topologyOf(materializerOf(bench.catalog, "V")!, bench.session);
  const stores = topology.plan("v").subtopologies.flatMap((each) => each.stores.map(({ name }) => name));
  expect(stores.sort()).toEqual([
    "aggregate-6",
    "join-3",
    "result",
    "source-1",
    "source-1-origins",
    "source-2",
    "source-2-origins",
  ]);
  expect(formatPlan(logical)).toContain("Inner join on ITEMS.MAKER = MAKERS.ID");
});

it("reports what would be an error in PostgreSQL, and is right again after the row has changed", async () => {
  const bench = await shop(
    `CREATE ${BY_CITY} INSERT INTO makers VALUES (1, 'Brno'); INSERT INTO items VALUES ('tea', 0, 1);`,
  );
  expect(bench.log).toEqual([expect.objectContaining({ isInexact: true })]);
  await bench.run("INSERT INTO items VALUES ('tea', 5, 1);");
  expect(bench.lookUp("V", ["Brno"])).toEqual(["Brno", 2]);
});

it("is read-only, and DROP VIEW deletes its topic", async () => {
  const bench = await shop(`CREATE ${BY_CITY} CREATE OR REPLACE ${BY_CITY}`);
  await expect(bench.run("CREATE OR REPLACE VIEW v AS SELECT * FROM items;")).rejects.toThrow(
    "key columns would change",
  );
  await expect(bench.run("INSERT INTO v VALUES ('a', 1);")).rejects.toThrow("read-only");
  await expect(bench.run("DROP VIEW items;")).rejects.toThrow("not a view");
  expect(await prepare(parseStatement("DROP VIEW v"), bench.session)).toMatchObject({ deletesTopic: true });
});

const CHAIN = `CREATE VIEW v AS SELECT name, price FROM items; CREATE VIEW w AS SELECT price, COUNT(*) AS n FROM v GROUP BY price;`;

it("is replaced by a new query, unless its readers would lose a column or it would read itself", async () => {
  const bench = await shop(CHAIN);
  const replace = (select: string) => bench.run(`CREATE OR REPLACE VIEW v AS ${select};`);
  await expect(replace("SELECT name, maker FROM items")).rejects.toThrow("column PRICE would be removed");
  await expect(replace("SELECT name, i.price FROM items i JOIN w ON i.price = w.price")).rejects.toThrow(
    "W, which depends on it",
  );
  await expect(bench.run("CREATE OR REPLACE VIEW items AS SELECT name, price FROM v;")).rejects.toThrow(
    "depends on it",
  );
  await expect(bench.run("CREATE OR REPLACE VIEW makers AS SELECT name, price FROM v;")).rejects.toThrow("not a view");
  await replace("SELECT name, price, maker FROM items WHERE price > 4");
  expect([...bench.catalog.queries.keys()]).toEqual(["CVAS_V_2", "CVAS_W_1"]);
  expect(bench.warnings).toEqual([expect.stringContaining("V cannot be read until")]);
});

it("is dropped with CASCADE, as are the other queries that depend on a source", async () => {
  const bench = await shop(`${CHAIN} CREATE TABLE t AS SELECT * FROM w; INSERT INTO returns SELECT id, n FROM orders;`);
  await expect(bench.run("DROP TABLE items RESTRICT;")).rejects.toThrow("add CASCADE");
  const command = await prepare(parseStatement("DROP TABLE items CASCADE"), bench.session);
  expect(topicsOf(command).deletes).toEqual(["W", "V"]);
  await bench.run("DROP TABLE items CASCADE; DROP STREAM orders CASCADE;");
  expect([[...bench.catalog.sources.keys()], bench.catalog.queries.size]).toEqual([["RETURNS", "MAKERS"], 0]);
});

it.each([
  ["ksql", "a!,0 | b!,0"],
  ["standard", "b!,"],
])("gives a MATERIALIZED VIEW the dialect %s of its session", async (dialect, expected) => {
  const bench = await shop();
  bench.properties = { "moldau.sql.dialect": dialect };
  await bench.run(`
    CREATE MATERIALIZED VIEW v AS SELECT NULLIF(city || '!', '!') AS g, SUM(NULLIF(id, 1)) AS s FROM makers GROUP BY g;
    INSERT INTO makers VALUES (1, 'a'); INSERT INTO makers VALUES (1, 'b'); INSERT INTO makers VALUES (2, NULL);`);
  expect(await contentOf(bench)).toBe(expected);
  expect(bench.warnings).toContainEqual(expect.stringContaining("write CREATE VIEW"));
});

it("pauses within a batch whose changes have many results", async () => {
  const orders = Array.from({ length: 40 }, (_, n) => `INSERT INTO orders VALUES (1, 'tea', ${n});`).join("");
  const bench = await shop(`
    CREATE VIEW v AS SELECT COUNT(*), SUM(price * a.n) FROM items JOIN orders a ON a.item = name LEFT JOIN orders b ON b.id = maker;
    ${orders} INSERT INTO items VALUES ('tea', 5, 1);`);
  bench.pauses = 0;
  await bench.run("INSERT INTO items VALUES ('tea', 7, 1);");
  expect(await contentOf(bench)).toBe(`1600,${7 * 780 * 40}`);
  expect(bench.pauses).toBeGreaterThan(2);
});
