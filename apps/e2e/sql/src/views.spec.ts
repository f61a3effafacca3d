import { eventually } from "@moldau/e2e-support";
import { Fixture, SqlCaller } from "./testing/fixture";

const fixture = new Fixture({});

it("computes a view from the beginning, serves it, and reports a value that cannot be computed", async () => {
  const sql = new SqlCaller((await fixture.start("a")).url);
  const returns = (query: string, rows: unknown[]) =>
    eventually(async () => expect(await sql.rows(query)).toEqual(rows));
  await sql.run(`
    CREATE STREAM orders (item STRING, n INT) WITH (kafka_topic='orders', partitions=2, format='JSON');
    CREATE TABLE items (name STRING PRIMARY KEY, price INT) WITH (kafka_topic='items', partitions=1, format='JSON');
    CREATE VIEW total AS SELECT COUNT(*) AS n FROM orders;`);
  await returns("SELECT * FROM total EMIT CHANGES LIMIT 1;", [[0, ""]]);

  await sql.run(
    "INSERT INTO orders VALUES ('tea', 6); INSERT INTO orders VALUES (NULL, 1); INSERT INTO items VALUES ('tea', 2);",
  );
  const ksql =
    "CREATE VIEW sales AS SELECT SUM(n / price) AS s, item FROM orders LEFT JOIN items ON item = name GROUP BY item;";
  expect((await sql.request("POST /ksql", { ksql })).status).toBe(200);
  await returns("SELECT * FROM sales ORDER BY item;", [
    [3, "tea"],
    [null, null],
  ]);
  await returns("SELECT s FROM sales WHERE item = 'tea';", [[3]]);
  await returns("SELECT * FROM total;", [[2]]);
  expect(await sql.warningOf("SELECT * FROM sales;")).toBeUndefined();

  await sql.run("INSERT INTO items VALUES ('tea', 0);");
  await eventually(() => expect(sql.rows("SELECT * FROM sales;")).rejects.toThrow("could not be computed"));
  await sql.run("DROP VIEW sales;");
  expect(await fixture.topics()).not.toContain("SALES");
});

it("gives pull, push and persistent queries the results of a view in the standard dialect", async () => {
  const sql = new SqlCaller((await fixture.start("b")).url);
  sql.properties["moldau.sql.dialect"] = "standard";
  const select = `
    SELECT g, COUNT(*) AS c, COUNT(n NOT IN (1)) AS known, MAX(DISTINCT g || '!') AS text, SUM(n) AS total, AVG(n) AS mean,
      30 * 24 * 60 * 60 * 1000 AS ms, ROUND(-2.5) AS half, 1.5::INT AS whole, STDDEV_SAMP(id) AS deviation,
      CORRELATION(n, id) AS r, COUNT_DISTINCT(n) AS kinds
    FROM scores GROUP BY g`;
  const rows = ["1, 'a', 2000000000", "3, 'a', 2000000000", "5, 'a', NULL", "7, 'gone', 1", "7, NULL, NULL"];
  await sql.run(`
    CREATE TABLE scores (id INT PRIMARY KEY, g STRING, n INT) WITH (kafka_topic='scores', partitions=1, format='JSON');
    CREATE TABLE persistent AS ${select}; CREATE VIEW viewed AS ${select};
    ${rows.map((row) => `INSERT INTO scores VALUES (${row});`).join("")}`);
  const expected = [
    ["a", 3, 2, "a!", 4e9, 2e9, 2_592_000_000, -3, 2, 2, null, 1],
    [null, 1, 0, null, null, null, 2_592_000_000, -3, 2, null, null, 0],
  ];
  for (const query of [select, "SELECT * FROM persistent", "SELECT * FROM viewed"])
    await eventually(async () => expect(await sql.rows(`${query} ORDER BY g;`)).toEqual(expected));
  expect(await sql.rows(`${select} HAVING COUNT(*) = 3 OR g IS NULL EMIT CHANGES LIMIT 2;`)).toEqual(expected);
});
