// A company around the shop: teams with their own topics and groups, a queue, and a capture from PostgreSQL with views.
import { setTimeout as delay } from "node:timers/promises";
import { createConsumer, createProducer } from "@moldau/client";
import { until } from "../../../support/cluster";
import { ConnectApi } from "../../../support/connect/connect-api";
import { PostgresServer } from "../../../support/connect/postgres-server";
import { type Cluster, post } from "../programs";

/** A program reads in a group of its name, and writes with that client id. With the shop's, these make about 50 topics and 20 groups. */
const PROGRAMS: Record<string, { reads?: string[]; writes?: string[] }> = {
  storefront: { writes: ["web.page-views", "web.searches", "web.cart-events", "web.logins"] },
  "mobile-api": { writes: ["mobile.screen-views", "mobile.crashes", "mobile.push-tokens"] },
  sessionizer: { reads: ["web.page-views", "mobile.screen-views"], writes: ["analytics.sessions"] },
  recommender: { reads: ["analytics.sessions", "web.cart-events"], writes: ["catalog.recommendations"] },
  "search-ranking": { reads: ["web.searches"], writes: ["catalog.search-boosts"] },
  "catalog-admin": { writes: ["catalog.products", "catalog.prices", "catalog.categories"] },
  "search-indexer": { reads: ["catalog.products", "catalog.prices", "catalog.search-boosts"] },
  "account-security": { reads: ["web.logins"], writes: ["security.alerts", "security.audit-log"] },
  "on-call-pager": { reads: ["security.alerts", "mobile.crashes"] },
  "warehouse-scanner": { writes: ["warehouse.scans", "warehouse.returns"] },
  inventory: { reads: ["warehouse.scans", "warehouse.returns"], writes: ["warehouse.stock-levels"] },
  replenishment: { reads: ["warehouse.stock-levels"], writes: ["purchasing.supplier-orders.eu-central.v2"] },
  "supplier-gateway": { reads: ["purchasing.supplier-orders.eu-central.v2"] },
  ledger: { reads: ["payments"], writes: ["finance.journal", "finance.invoices"] },
  "tax-reporting": { reads: ["finance.journal"] },
  helpdesk: { writes: ["support.tickets", "support.ratings"] },
  "ticket-routing": { reads: ["support.tickets"], writes: ["support.assignments"] },
  "fleet-telemetry": { writes: ["fleet.positions", "fleet.temperatures"] },
  "eta-service": { reads: ["fleet.positions"], writes: ["fleet.arrival-times"] },
  "hr-sync": { writes: ["hr.shifts"] },
  "shift-planner": { reads: ["hr.shifts"] },
  newsletter: { writes: ["emails"] },
};
const UNUSED = [
  "legacy.orders-v1",
  "legacy.customers",
  "test",
  "tmp-migration",
  "marketing.campaigns",
  "hr.absences",
  "hr.trainings",
  "legacy.invoices",
  "loadtest-1",
  "loadtest-2",
];
const TICK_MS = 1_000;

const TABLES = `
  CREATE TABLE customers (id int PRIMARY KEY, name text, country text);
  CREATE TABLE orders (id serial PRIMARY KEY, customer_id int, status text, total numeric(8, 2));
  INSERT INTO customers SELECT n, 'customer ' || n, (ARRAY['CZ', 'DE', 'AT'])[1 + n % 3] FROM generate_series(1, 30) n;`;
const SALE = "INSERT INTO orders (customer_id, status, total) VALUES (1 + floor(random() * 30), 'paid', random() * 90)";
const STATEMENTS = [
  "CREATE TABLE customers WITH (KAFKA_TOPIC = 'erp.public.customers', CHANGE_FORMAT = 'debezium');",
  "CREATE TABLE sales WITH (KAFKA_TOPIC = 'erp.public.orders', CHANGE_FORMAT = 'debezium');",
  `CREATE VIEW revenue AS SELECT c.country, SUM(s.total) AS total
     FROM customers c JOIN sales s ON s.customer_id = c.id GROUP BY c.country;`,
  "CREATE VIEW spending AS SELECT customer_id, SUM(total) AS total FROM sales GROUP BY customer_id;",
  "CREATE VIEW best_customers AS SELECT customer_id, total FROM spending ORDER BY total DESC LIMIT 5;",
];

/** Resolves with the function that ends its traffic. It needs the shop's topics. */
export async function openCompany(cluster: Cluster): Promise<() => Promise<void>> {
  const { admin, client } = cluster;
  await admin.createQueue({ name: "emails" });
  const existing = new Set((await admin.listTopics()).map(({ name }) => name));
  const names = [...Object.values(PROGRAMS).flatMap(({ writes = [] }) => writes), ...UNUSED];
  for (const name of names.filter((each) => !existing.has(each))) await admin.createTopic({ name, partitions: 2 });
  const producers = Object.entries(PROGRAMS).flatMap(([clientId, { writes }]) =>
    writes ? { writes, producer: createProducer({ ...client, clientId }) } : [],
  );
  const consumers = await Promise.all(
    Object.entries(PROGRAMS)
      .filter(([, { reads }]) => reads)
      .map(async ([groupId, { reads }]) => {
        const consumer = createConsumer({ ...client, groupId, clientId: groupId, offsetReset: "earliest" });
        await consumer.subscribe(reads!);
        consumer.each(() => undefined).catch((error: Error) => console.error(`${groupId}: ${error.message}`));
        return consumer;
      }),
  );
  const postgres = await PostgresServer.start();
  const database = await postgres.connect();
  await database.query(TABLES + SALE);
  let isOpen = true;
  const working = (async () => {
    for (let tick = 0; isOpen; tick++) {
      const value = JSON.stringify({ id: tick, at: new Date().toISOString() });
      const sends = producers.map(({ writes, producer }) =>
        producer.sendAll(writes.map((topic) => ({ topic, value }))),
      );
      await Promise.all([...sends, database.query(SALE), delay(TICK_MS)]);
    }
  })().catch((error: Error) => console.error(`the company: ${error.message}`));
  await capture(cluster, postgres);
  return async () => {
    isOpen = false;
    await working;
    await Promise.all([...producers.map(({ producer }) => producer), ...consumers].map((each) => each.close()));
    await database.end();
    await postgres.stop();
  };
}

async function capture({ admin, serviceUrl }: Cluster, { host, port, user, password }: PostgresServer): Promise<void> {
  await new ConnectApi(await serviceUrl("connect")).call("PUT", "/connectors/erp/config", {
    "connector.class": "io.debezium.connector.postgresql.PostgresConnector",
    "database.hostname": host,
    "database.port": String(port),
    "database.user": user,
    "database.password": password,
    "database.dbname": "postgres",
    "topic.prefix": "erp",
  });
  await until("both tables are captured", async () => {
    return (await admin.listTopics()).filter(({ name }) => name.startsWith("erp.public.")).length === 2;
  });
  const url = `${await serviceUrl("sql")}/ksql`;
  for (const ksql of STATEMENTS) {
    let response = "";
    // The columns are known once the topic has a record.
    await until(
      () => `${ksql} is accepted: ${response}`,
      async () => {
        const sent = await post(url, { ksql });
        response = await sent.text();
        return sent.ok;
      },
      { intervalMs: 1_000 },
    );
  }
}
