// An application that uses the HTTP API of the SQL server.
import { type Observations, request, until } from "./user";

const SETUP = `
  CREATE TABLE users (id STRING PRIMARY KEY, title STRING, name STRING, age INT)
    WITH (KAFKA_TOPIC = 'users', PARTITIONS = 1, VALUE_FORMAT = 'JSON');
  CREATE STREAM sales (id INT KEY, buyer STRING, price DECIMAL(6, 2), quantity INT)
    WITH (KAFKA_TOPIC = 'sales', PARTITIONS = 1, VALUE_FORMAT = 'JSON');
  CREATE TABLE totals AS SELECT buyer, COUNT(*) AS orders, SUM(price) AS spent FROM sales GROUP BY buyer;
  INSERT INTO users (ROWTIME, id, name) VALUES (NOW_MS, 'a', 'Ada');
  INSERT INTO users (ROWTIME, id, title, name, age) VALUES (NOW_MS, 'b', 'Dr ', 'Bob', 40);
  INSERT INTO sales VALUES (1, 'a', 10.50, 3);
  INSERT INTO sales VALUES (2, 'a', NULL, NULL);
  INSERT INTO sales VALUES (3, 'b', 0.25, -7);`;

const QUERIES = [
  "SELECT * FROM users WHERE id = 'b'",
  "SELECT * FROM totals ORDER BY buyer",
  "SELECT id, price * 2, quantity / 2, quantity % 2, CAST(price AS STRING) FROM sales",
  "SELECT UCASE(name), SUBSTRING(name, 2), CONCAT(title, name), COALESCE(age, 0) FROM users ORDER BY 1",
  "SELECT buyer, COUNT(price), SUM(quantity), AVG(quantity), COLLECT_LIST(id) FROM sales GROUP BY buyer ORDER BY 1",
  "SELECT id FROM sales ORDER BY quantity DESC LIMIT 2",
  "SELECT absent FROM sales",
  "SELECT title || name, age > 1 FROM users EMIT CHANGES LIMIT 2",
  "SELECT id FROM sales WHERE quantity NOT IN (3) EMIT CHANGES LIMIT 2",
  "SELECT s.id, u.name FROM sales s JOIN users u ON s.buyer = u.id EMIT CHANGES LIMIT 3",
  "SELECT title || name, age > 1 FROM users WHERE id = 'a'",
  "SELECT name FROM users WHERE id = 'a' AND title NOT IN ('Dr ')",
  "SELECT id FROM sales WHERE quantity NOT BETWEEN 0 AND 5",
  "SELECT SUM(quantity), SUM(price), AVG(quantity), STDDEV_SAMPLE(quantity), CORRELATION(id, quantity) FROM sales WHERE id = 2",
  "SELECT COUNT(*), SUM(quantity), MAX(quantity) FROM sales WHERE id = 9",
];

/** The release's default, and the upgrade step for programs that rely on it. */
const DIALECT = { "moldau.sql.dialect": "ksql" };

async function execute(ksql: string): Promise<void> {
  const response = await request("sql", "POST /ksql", { ksql, streamsProperties: DIALECT });
  if (!response.ok) throw new Error(await response.text());
}

/** The types and the rows as text, or the status of an error. */
async function select(sql: string): Promise<string> {
  const properties = { "auto.offset.reset": "earliest", ...DIALECT };
  const response = await request("sql", "POST /query-stream", { sql: `${sql};`, properties });
  if (!response.ok) return `status ${response.status}`;
  const [header, ...lines] = (await response.text()).trim().split("\n");
  const { columnNames, columnTypes } = JSON.parse(header!) as Record<string, string[]>;
  return [columnNames, columnTypes, ...lines].join(" ");
}

export function storeSql(): Promise<void> {
  return execute(SETUP.replaceAll("NOW_MS", String(Date.now() - 60_000)));
}

export async function observeSql(): Promise<Observations> {
  const seen: Observations = {};
  await until("the table has the last sale", async () => (await select("SELECT * FROM totals")).includes('["b"'));
  for (const sql of QUERIES) seen[sql] = await select(sql);
  return seen;
}

/** The count includes the two sales that the release has processed. */
export async function expectQueryToContinue(): Promise<void> {
  await execute("INSERT INTO sales VALUES (4, 'a', 1, 1);");
  await until("the query counts a third sale", async () =>
    (await select("SELECT orders FROM totals WHERE buyer = 'a'")).endsWith(" [3]"),
  );
}
