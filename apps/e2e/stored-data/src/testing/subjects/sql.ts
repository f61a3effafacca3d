// SQL's stored commands, and the state of their persistent queries and views.
import { type Cluster, EVENT_MS, SINCE } from "../site";
import type { Subject } from "../subject";
import { recordsOf, textOf } from "../topics";

const JSON_TOPIC = "PARTITIONS = 1, VALUE_FORMAT = 'JSON'";
const CAPTURED = ["customers", "invoices"] as const;
const SINCE_VIEWS = 5;

/** Each statement follows the first minor version that accepts it. */
const STATEMENTS: readonly (readonly [number, string])[] = [
  [3, "CREATE TYPE address AS STRUCT<city STRING, zip INT>"],
  [
    3,
    `CREATE TABLE users (id STRING PRIMARY KEY, name STRING, home address) WITH (KAFKA_TOPIC = 'users', ${JSON_TOPIC})`,
  ],
  [
    3,
    `CREATE STREAM sales (id INT KEY, buyer STRING, price DECIMAL(6, 2), quantity INT) WITH (KAFKA_TOPIC = 'sales', ${JSON_TOPIC})`,
  ],
  [
    3,
    "CREATE TABLE totals AS SELECT buyer, COUNT(*) AS orders, SUM(price) AS spent, AVG(quantity) AS mean, COLLECT_LIST(id) AS ids, COUNT_DISTINCT(quantity) AS sizes, LATEST_BY_OFFSET(price) AS latest FROM sales GROUP BY buyer",
  ],
  [
    3,
    "CREATE TABLE hourly AS SELECT buyer, SUM(quantity) AS pieces FROM sales WINDOW TUMBLING (SIZE 1 HOUR, GRACE PERIOD 1 HOUR) GROUP BY buyer",
  ],
  [
    3,
    "CREATE TABLE cities WITH (VALUE_FORMAT = 'AVRO') AS SELECT home->city AS city, COUNT(*) AS people FROM users GROUP BY home->city",
  ],
  [3, "CREATE STREAM receipts AS SELECT s.buyer, s.id AS sale, u.name FROM sales s JOIN users u ON s.buyer = u.id"],
  [3, "CREATE STREAM large AS SELECT * FROM sales WHERE quantity > 100"],
  [3, "CREATE OR REPLACE STREAM large AS SELECT * FROM sales WHERE quantity > 2"],
  [3, `CREATE STREAM dropped (id INT) WITH (KAFKA_TOPIC = 'dropped', ${JSON_TOPIC})`],
  [3, "DROP STREAM dropped"],
  ...CAPTURED.map(
    (table) => [5, `CREATE TABLE ${table} WITH (KAFKA_TOPIC = 'shop.${table}', CHANGE_FORMAT = 'debezium')`] as const,
  ),
  [
    5,
    "CREATE VIEW revenue AS SELECT c.country, SUM(i.cents) AS total, MAX(i.cents) AS largest, COUNT(DISTINCT c.id) AS buyers FROM customers c LEFT JOIN invoices i ON i.customer = c.id GROUP BY c.country",
  ],
  [5, "CREATE VIEW dates AS SELECT id, CAST(placed AS STRING) AS placed FROM invoices"],
  [5, "CREATE VIEW pieces AS SELECT buyer, SUM(quantity) AS pieces, MIN(price) AS cheapest FROM sales GROUP BY buyer"],
  [5, "CREATE VIEW obsolete AS SELECT id FROM customers"],
  [5, "DROP VIEW obsolete"],
  [6, "CREATE VIEW above AS SELECT id, cents FROM invoices WHERE cents > 0"],
  [6, "CREATE OR REPLACE VIEW above AS SELECT id, cents FROM invoices WHERE cents > (SELECT AVG(cents) FROM invoices)"],
  [6, "CREATE VIEW ranks AS SELECT id, RANK() OVER (PARTITION BY buyer ORDER BY quantity DESC) AS place FROM sales"],
  [
    7,
    "CREATE VIEW best AS SELECT c.id, top.cents FROM customers c, LATERAL (SELECT cents FROM invoices i WHERE i.customer = c.id ORDER BY cents DESC LIMIT 1) top",
  ],
];

const ID = { field: "id", type: "int32" };
const COLUMNS = {
  customers: [ID, { field: "country", type: "string" }],
  invoices: [
    ID,
    { field: "customer", type: "int32" },
    { field: "cents", type: "int32" },
    { field: "placed", type: "string", name: "io.debezium.time.ZonedTimestamp" },
  ],
};
const placed = "2020-01-01T04:00:00Z";

/** A row that has only its id is deleted. */
type Changes = Record<(typeof CAPTURED)[number], { id: number; [column: string]: unknown }[]>;

/** Writes one transaction of a captured database, as a capture would. */
async function commit({ admin, producer }: Cluster, changes: Changes): Promise<void> {
  const envelope = (fields: object[], payload: object) =>
    JSON.stringify({ schema: { type: "struct", fields }, payload });
  const offsets: Record<string, number[]> = {};
  for (const table of CAPTURED) {
    const topic = `shop.${table}`;
    const event = [
      { field: "op", type: "string" },
      { field: "after", type: "struct", optional: true, fields: COLUMNS[table] },
    ];
    for (const row of changes[table]) {
      const payload = Object.keys(row).length === 1 ? { op: "d", after: null } : { op: "c", after: row };
      await producer.send({ topic, key: envelope([ID], { id: row.id }), value: envelope(event, payload) });
    }
    offsets[topic] = [...(await admin.listOffsets([{ topic, partition: 0 }], "latest")).values()];
  }
  await producer.send({
    topic: "shop-commits",
    key: "mark",
    value: JSON.stringify({ capture: "shop", offsets, stale: {} }),
  });
}

async function execute(cluster: Cluster, statement: string): Promise<Record<string, unknown>> {
  const body = { ksql: `${statement};`, streamsProperties: { "auto.offset.reset": "earliest" } };
  return (JSON.parse(await cluster.request("sql", "POST /ksql", body)) as Record<string, unknown>[])[0]!;
}

async function sell(
  cluster: Cluster,
  ...sales: [id: number, buyer: string, price: number, quantity: number][]
): Promise<void> {
  for (const [id, ...values] of sales) {
    const row = [EVENT_MS + 1000 * id, id, `'${values[0]}'`, values[1].toFixed(2), values[2]].join();
    await execute(cluster, `INSERT INTO sales (ROWTIME, id, buyer, price, quantity) VALUES (${row})`);
  }
}

async function settle(cluster: Cluster, id: string, name: string, city: string): Promise<void> {
  const row = `${EVENT_MS}, '${id}', '${name}', STRUCT(city := '${city}', zip := 1)`;
  await execute(cluster, `INSERT INTO users (ROWTIME, id, name, home) VALUES (${row})`);
}

/** A view that a migration computes again gets a query with a new number. */
const withoutViewNumber = (id: string): string => id.replace(/^(CVAS_\w+)_\d+$/, "$1");

async function listed(cluster: Cluster, kind: string): Promise<Record<string, string>[]> {
  return (await execute(cluster, `SHOW ${kind}`))[kind] as Record<string, string>[];
}

/** The columns and the rows of each table and view, and the records of each derived stream. */
async function results(cluster: Cluster): Promise<unknown> {
  const seen: Record<string, unknown> = {};
  for (const { name } of await listed(cluster, "tables")) {
    const response = await cluster.request("sql", "POST /query-stream", { sql: `SELECT * FROM \`${name}\`;` });
    const [header, ...rows] = response.trim().split("\n");
    const { columnNames, columnTypes } = JSON.parse(header!) as Record<"columnNames" | "columnTypes", string[]>;
    seen[name!] = [columnNames.map((column, at) => `${column} ${columnTypes[at]}`).join(", "), ...rows.sort()];
  }
  for (const topic of ["RECEIPTS", "LARGE"])
    seen[topic] = (await recordsOf(cluster.admin, topic)).map(({ key, value }) => `${textOf(key)} | ${textOf(value)}`);
  return seen;
}

export const sql: Subject = {
  since: SINCE.services,

  async write(cluster) {
    const { minor } = cluster.site;
    if (minor >= SINCE_VIEWS) {
      for (const name of ["shop-commits", ...CAPTURED.map((table) => `shop.${table}`)])
        await cluster.admin.createTopic({ name, partitions: 1, configs: { "cleanup.policy": "compact" } });
      await commit(cluster, {
        customers: [
          { id: 1, country: "CZ" },
          { id: 2, country: "CZ" },
          { id: 3, country: "DE" },
        ],
        invoices: [
          { id: 1, customer: 1, cents: 100, placed },
          { id: 2, customer: 2, cents: 900, placed },
          { id: 3, customer: 1, cents: 250, placed },
        ],
      });
    }
    for (const [since, statement] of STATEMENTS) if (minor >= since) await execute(cluster, statement);
    await settle(cluster, "a", "Ada", "Prague");
    await settle(cluster, "b", "Bob", "Prague");
    await sell(cluster, [1, "a", 10.5, 3], [2, "a", 0.25, 1], [3, "b", 7, 4]);
  },

  async read(cluster, check) {
    await check("SQL results", () => results(cluster));
    await check("SQL catalog", async () => ({
      streams: (await listed(cluster, "streams")).map(({ name, topic }) => `${name} ${topic}`).sort(),
      queries: (await listed(cluster, "queries"))
        .map(({ id, state, queryString }) => `${withoutViewNumber(id!)} ${state} ${queryString}`)
        .sort(),
    }));
  },

  async resume(cluster, check) {
    await sell(cluster, [4, "a", 1, 5]);
    await settle(cluster, "b", "Bob", "Brno");
    if (cluster.site.minor >= SINCE_VIEWS)
      await commit(cluster, { customers: [], invoices: [{ id: 2 }, { id: 4, customer: 3, cents: 40, placed }] });
    await check("SQL results after further input", () => results(cluster));
  },
};
