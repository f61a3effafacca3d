// Views with each kind of key over two captured tables, compared with the same views in PostgreSQL.
import assert from "node:assert/strict";
import type { Admin } from "@moldau/client";
import { until } from "../../../support/cluster";
import type { ConnectApi } from "../../../support/connect/connect-api";
import type { PostgresServer } from "../../../support/connect/postgres-server";
import { readCommitted } from "../deployment/read-committed";

const WAIT = { timeoutMs: 120_000, intervalMs: 250 };
const JOINED = "orders o JOIN customers c ON c.id = o.customer_id";
/** Each is empty without rows in the tables. */
const VIEWS = {
  details: `SELECT o.id, o.total, o.placed, c.name FROM ${JOINED}`,
  countries: `SELECT c.country, o.is_paid, COUNT(*) AS n, SUM(o.total) AS total, AVG(o.total) AS mean FROM ${JOINED} GROUP BY 1, 2`,
  prices: "SELECT total, placed, COUNT(*) AS n FROM orders GROUP BY 1, 2",
  weights: "SELECT weight, MAX(total) AS total FROM orders GROUP BY 1",
  amounts: "SELECT total, weight, placed FROM orders",
  totals: "SELECT DISTINCT total FROM orders",
  largest: "SELECT id, total FROM orders ORDER BY total DESC, id LIMIT 5",
  buyers: "SELECT c.name, SUM(o.total) AS total FROM customers c LEFT JOIN orders o ON o.customer_id = c.id GROUP BY 1",
  spending: "SELECT name, SUM(total) AS total FROM details GROUP BY 1",
};
const NAMES = Object.keys(VIEWS);

/** The keys and values of each view's committed records, in their order. */
export type Records = Record<string, [key: string, value: string | null][]>;

export class Dashboard {
  private changes = 0;

  /** `url` is that of a SQL server. */
  constructor(
    private readonly postgres: PostgresServer,
    private readonly admin: Admin,
    public url: string,
  ) {}

  /** `avro` are the views whose topics have that format. */
  async create(connect: ConnectApi, { avro = [] as string[] } = {}): Promise<void> {
    await this.postgres.query(`
      CREATE TABLE customers (id int PRIMARY KEY, name text, country text);
      CREATE TABLE orders (id int PRIMARY KEY, customer_id int, total numeric(10, 2), weight float8, is_paid boolean, placed timestamptz);
      INSERT INTO customers SELECT g, 'Žofie "' || g || '"', NULLIF('Land ' || g % 3, 'Land 0') FROM generate_series(1, 12) g;
      INSERT INTO orders SELECT g, 1 + g % 10, g % 7 * 2.5, NULLIF(g % 4, 3) / 10.0, g % 2 = 0, '2026-01-01 00:00:00.000001Z'::timestamptz + g % 3 * interval '1 day'
        FROM generate_series(1, 100) g;
      ${Object.entries(VIEWS)
        .map(([name, select]) => `CREATE VIEW ${name} AS ${select};`)
        .join("")}`);
    const { host, port, user, password } = this.postgres;
    await connect.put("shop", {
      "connector.class": "io.debezium.connector.postgresql.PostgresConnector",
      ...{ "database.hostname": host, "database.port": port, "database.user": user, "database.password": password },
      ...{ "database.dbname": "postgres", "topic.prefix": "shop", capture: true },
    });
    for (const table of ["customers", "orders"]) {
      const ksql = `CREATE TABLE ${table} WITH (KAFKA_TOPIC='shop.public.${table}', CHANGE_FORMAT='debezium');`;
      await this.untilText("/ksql", { ksql }, (text) => text.includes('"SUCCESS"'));
    }
    for (const [name, select] of Object.entries(VIEWS)) {
      const ksql = `CREATE VIEW ${name} ${avro.includes(name) ? "WITH (FORMAT='AVRO')" : ""} AS ${select};`;
      assert.match(await this.post("/ksql", { ksql }), /"SUCCESS"/);
    }
    await this.untilEqual();
  }

  /** Inserts, updates and deletes rows, and waits for the views. */
  async change(): Promise<void> {
    const round = ++this.changes;
    await this.postgres.query(`
      INSERT INTO orders VALUES (100 + ${round}, 11, 20.25 * ${round}, 0.7, true, '2026-02-01Z');
      UPDATE orders SET total = total + 1 WHERE id % 10 = ${round};
      UPDATE customers SET country = 'Land 9' WHERE id = ${round};
      DELETE FROM orders WHERE id = 50 + ${round}`);
    await this.untilEqual();
  }

  /** A row that the graph knows under another key than its topic has would remain there. */
  async expectToDeleteEveryKey(): Promise<void> {
    await this.postgres.query("DELETE FROM orders; DELETE FROM customers");
    await this.untilEqual();
    for (const [name, records] of Object.entries(await this.records())) {
      const remaining = [...new Map(records)].filter(([, value]) => value !== null);
      assert.deepEqual(remaining, [], `${name} keeps rows`);
    }
  }

  /** Waits until each view has PostgreSQL's totals, without a warning, and its topic has as many rows. */
  async untilEqual(): Promise<void> {
    const print = (totals: unknown[]) =>
      String(totals.map((total) => (total === null ? "null" : Number(total))).sort());
    for (const name of NAMES) {
      const sql = `SELECT total FROM ${name};`;
      const expected = (await this.postgres.query(sql)).map(({ total }) => total);
      await this.untilText("/query-stream", { sql }, async (text) => {
        const [header, ...lines] = text.trim().split("\n");
        if (!header!.startsWith('{"queryId"') || text.includes("out of date")) return false;
        if (print(lines.map((line) => (JSON.parse(line) as unknown[])[0])) !== print(expected)) return false;
        const values = [...new Map(await this.recordsOf(name)).values()];
        return values.filter((value) => value !== null).length === expected.length;
      });
    }
  }

  /** Waits until each view runs in the shared graph, and none has an internal topic. */
  async untilShared(): Promise<void> {
    const isShared = (text: string) => text.split("runs in the shared graph").length > NAMES.length;
    await this.untilText("/ksql", { ksql: "SHOW QUERIES EXTENDED;" }, isShared);
    const hasNoChangelogs = async () => (await this.admin.listTopics()).every(({ name }) => !name.includes("-query_"));
    await until("the changelogs are deleted", hasNoChangelogs, WAIT);
    await this.untilEqual();
  }

  async records(): Promise<Records> {
    const all: Records = {};
    for (const name of NAMES) all[name] = await this.recordsOf(name);
    return all;
  }

  private async recordsOf(name: string): Promise<Records[string]> {
    const textOf = (bytes: Uint8Array) => Buffer.from(bytes).toString("latin1");
    const records = await readCommitted(this.admin, name.toUpperCase());
    return records.map(({ key, value }) => [textOf(key!), value && textOf(value)]);
  }

  /** The warning of a response follows its body. */
  private async post(path: string, body: object): Promise<string> {
    const headers = { "content-type": "application/json" };
    const response = await fetch(this.url + path, { method: "POST", headers, body: JSON.stringify(body) });
    const warning = response.headers.get("moldau-warning") ?? "";
    return (await response.text()) + (warning.includes("out of date") ? warning : "");
  }

  private async untilText(
    path: string,
    body: object,
    holds: (text: string) => boolean | Promise<boolean>,
  ): Promise<void> {
    let text = "";
    const look = async () => holds((text = await this.post(path, body).catch(({ message }: Error) => message)));
    await until(() => `${JSON.stringify(body)} has its result: ${text.slice(0, 2000)}`, look, WAIT);
  }
}
