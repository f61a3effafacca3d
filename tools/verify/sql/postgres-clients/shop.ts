// The same tables, rows and views in PostgreSQL and in a secured `moldau up`.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { callerOf } from "@moldau/e2e-support";
import type { LocalCluster } from "../../../support/cluster";
import type { PostgresServer } from "../../../support/connect/postgres-server";

/** libpq's environment variables for a server. */
export type Target = Readonly<
  Record<"PGHOST" | "PGPORT" | "PGUSER" | "PGPASSWORD" | "PGDATABASE" | "PGSSLMODE", string>
> & {
  readonly PGSSLROOTCERT?: string;
};

/** The name of a column, its type in PostgreSQL, and its type in Moldau. The first column is the key. */
const TABLES = {
  customers: [
    ["id", "integer", "INT"],
    ["name", "text", "STRING"],
    ["country", "text", "STRING"],
    ["tags", "text[]", "ARRAY<STRING>"],
    ["active", "boolean", "BOOLEAN"],
  ],
  orders: [
    ["id", "bigint", "BIGINT"],
    ["customer_id", "integer", "INT"],
    ["total", "numeric(12,2)", "DECIMAL(12, 2)"],
    ["weight", "double precision", "DOUBLE"],
    ["placed", "timestamptz", "TIMESTAMP(6)"],
    ["due", "date", "DATE"],
  ],
} as const;

const ROWS = `
  INSERT INTO customers VALUES (1, 'Ada', 'UK', ARRAY['new', 'a "b", c'], TRUE);
  INSERT INTO customers VALUES (2, 'Bořek O''Neil', 'CZ', ARRAY['', 'null'], FALSE);
  INSERT INTO customers VALUES (3, 'Chen', NULL, NULL, NULL);
  INSERT INTO orders VALUES (1, 1, 10.50, 0.1e0, '2024-03-01T10:00:00.000001', '2024-03-08');
  INSERT INTO orders VALUES (2, 1, 0.05, 1e20, '2024-03-01T10:04:59.5', '1999-12-31');
  INSERT INTO orders VALUES (3, 2, -12345678.90, -2.5e0, '2024-03-01T10:20:00', NULL);
  INSERT INTO orders VALUES (9007199254740993, 2, 10000.00, NULL, '2024-03-02T00:00:00', '2024-02-29');`;

const VIEWS = `
  CREATE VIEW revenue AS
    SELECT c.id, c.name, COUNT(o.id) AS orders, MAX(o.placed) AS "Latest"
    FROM customers c LEFT JOIN orders o ON o.customer_id = c.id GROUP BY c.id, c.name;
  CREATE VIEW details AS
    SELECT id, total, CAST(placed AS TIMESTAMP) AS local_time, CAST(placed AS TIME) AS time_of_day,
      CAST(weight AS REAL) AS rough, CAST('x' AS CHAR(3)) AS code
    FROM orders;`;

export async function fillPostgres(server: PostgresServer): Promise<Target> {
  await server.query("CREATE ROLE moldau LOGIN PASSWORD 'secret'");
  await server.query("CREATE DATABASE moldau OWNER moldau");
  const tables = Object.entries(TABLES).map(
    ([table, columns]) => `CREATE TABLE ${table} (${columns.map(([name, type]) => `${name} ${type}`).join()});`,
  );
  await server.query(`SET ROLE moldau; ${tables.join("")} ${ROWS} ${VIEWS}`, "moldau");
  const login = { PGUSER: "moldau", PGPASSWORD: "secret", PGDATABASE: "moldau" };
  return { ...login, PGHOST: server.host, PGPORT: `${server.port}`, PGSSLMODE: "disable" };
}

export async function fillMoldau(cluster: LocalCluster): Promise<Target> {
  const caFile = join(cluster.data, "security", "ca.crt");
  const password = readFileSync(join(cluster.data, "security", "admin", "password"), "utf8").trim();
  const request = callerOf(await cluster.serviceUrl("sql"), { ca: readFileSync(caFile), auth: `admin:${password}` });
  const tables = Object.entries(TABLES).map(([table, columns]) => {
    const list = columns.map(([name, , type], index) => `${name} ${type}${index === 0 ? " PRIMARY KEY" : ""}`);
    return `CREATE TABLE ${table} (${list.join()}) WITH (KAFKA_TOPIC = '${table}', PARTITIONS = 1, FORMAT = 'JSON');`;
  });
  const ksql = `DROP STREAM IF EXISTS ksql_processing_log; ${tables.join("")} ${ROWS} ${VIEWS}`;
  const { status, text } = await request("POST /ksql", { ksql });
  assert.equal(status, 200, text);
  const [, host, port] = await cluster.program.printed(/^postgres: postgresql:\/\/([\d.]+):(\d+)\//m);
  const login = { PGUSER: "admin", PGPASSWORD: password, PGDATABASE: "moldau" };
  return { ...login, PGHOST: host!, PGPORT: port!, PGSSLMODE: "verify-full", PGSSLROOTCERT: caFile };
}
