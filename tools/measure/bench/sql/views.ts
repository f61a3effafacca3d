// npm run bench -- views: the CPU time for building views of a captured database, and how soon they follow its commits.
import { readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { parseArgs } from "node:util";
import { createPartitionReaders } from "@moldau/client";
import { bundleOf, type LocalCluster, startLocalCluster, until } from "../../../support/cluster";
import { ConnectApi } from "../../../support/connect/connect-api";
import { findPostgres, PostgresServer } from "../../../support/connect/postgres-server";
import { ServerProcess } from "../../../verify/sql/deployment/server-process";
import { PeakMemory } from "../figures/memory";
import { cpuSeconds } from "../figures/process";
import { median } from "../figures/statistics";
import { dir, runParts, say } from "../parts";
import { topOfProfile } from "../profile-summary";

const usage = `Captures three tables of PostgreSQL, and measures views of them in the standalone SQL server. It needs Linux.

  --parts LIST     build, latency (default: both)
  --rows N         in all tables together (default 210000)
  --seconds N      of 20 transactions a second (default 20)
  --heap MIB       the SQL server's heap; with too little for the views, their state moves to disk
  --cpu-prof DIR   write a CPU profile of each part, and print the top functions`;

const { values } = parseArgs({
  options: {
    parts: { type: "string", default: "build,latency" },
    rows: { type: "string", default: "210000" },
    seconds: { type: "string", default: "20" },
    heap: { type: "string" },
    "cpu-prof": { type: "string" },
    help: { type: "boolean" },
  },
});
const profiles = values["cpu-prof"] && resolve(values["cpu-prof"]);

const LINES_OF_ORDERS = "orders o JOIN lines l ON l.order_id = o.id";
const BUILT_VIEWS = {
  revenue: `SELECT c.country, COUNT(*) AS n, SUM(o.total) AS total FROM customers c JOIN orders o ON o.customer_id = c.id GROUP BY c.country`,
  products: "SELECT product, SUM(quantity) AS sold, SUM(quantity * price) AS total FROM lines GROUP BY product",
  unfilled: "SELECT o.id, o.total FROM orders o LEFT JOIN lines l ON l.order_id = o.id WHERE l.id IS NULL",
  buyers: `SELECT o.customer_id, COUNT(*) AS n, SUM(l.quantity * l.price) AS total FROM ${LINES_OF_ORDERS} GROUP BY o.customer_id`,
  details:
    "SELECT o.id, o.placed, o.status, o.total, c.name, c.country FROM orders o JOIN customers c ON c.id = o.customer_id",
  largest: "SELECT id, total FROM orders WHERE placed > NOW() - INTERVAL '7 days' ORDER BY total DESC, id LIMIT 20",
};
/** Each transaction raises the column `newest` in one row of each view. The last four read other views. */
const FOLLOWING_VIEWS = [
  ...["status", "customer_id", "id % 7", "total > 50"].map(
    (key) => `SELECT ${key} AS k, MAX(id) AS newest, SUM(total) AS s FROM orders GROUP BY 1`,
  ),
  ...["product", "quantity"].map(
    (key) => `SELECT ${key} AS k, MAX(order_id) AS newest, SUM(price) AS s FROM lines GROUP BY 1`,
  ),
  ...["o.status", "l.product", "o.id"].map(
    (key) => `SELECT ${key} AS k, MAX(o.id) AS newest, SUM(l.price) AS s FROM ${LINES_OF_ORDERS} GROUP BY 1`,
  ),
  "SELECT c.country AS k, MAX(o.id) AS newest, SUM(o.total) AS s FROM customers c JOIN orders o ON o.customer_id = c.id GROUP BY 1",
  ...[1, 4, 8].map((index) => `SELECT COUNT(*) AS k, MAX(newest) AS newest, SUM(s) AS s FROM f${index}`),
  "SELECT c.country AS k, MAX(f.newest) AS newest, SUM(f.s) AS s FROM customers c JOIN f1 f ON f.k = c.id GROUP BY 1",
];
const TRANSACTION_GAP_MS = 50;
const WARM_UP_TRANSACTIONS = 100;
const SALES = WARM_UP_TRANSACTIONS + (1000 * Number(values.seconds)) / TRANSACTION_GAP_MS;
const CHANGES_IN_SALE = 4;
const PATIENCE = { intervalMs: 250, timeoutMs: 600_000 };

interface Shop {
  readonly postgres: PostgresServer;
  readonly cluster: LocalCluster;
  readonly server: ServerProcess;
  readonly orders: number;
}

/** Each customer has five orders, and each order three lines. */
async function withShop<T>(rows: number, work: (shop: Shop) => Promise<T>): Promise<T> {
  const customers = Math.ceil(rows / 21);
  const postgres = await PostgresServer.start({});
  const cluster = await startLocalCluster({
    args: ["--no-sql", "--no-rest", "--registry-port", "0", "--connect-port", "0"],
  });
  let server: ServerProcess | undefined;
  try {
    await postgres.query(`
      CREATE TABLE customers (id int PRIMARY KEY, name text, country text);
      CREATE TABLE orders (id int PRIMARY KEY, customer_id int, status text, total numeric(10, 2), placed timestamptz DEFAULT now());
      CREATE TABLE lines (id int PRIMARY KEY, order_id int, product int, quantity int, price numeric(10, 2));
      INSERT INTO customers SELECT g, 'Customer ' || g, 'Country ' || g % 30 FROM generate_series(1, ${customers}) g;
      INSERT INTO orders SELECT g, 1 + g * 7 % ${customers}, 'status ' || g % 4, g % 9973 / 100.0 FROM generate_series(1, ${5 * customers}) g;
      INSERT INTO lines SELECT g, (g + 2) / 3, g % 997, 1 + g % 5, g % 4999 / 100.0 FROM generate_series(1, ${15 * customers}) g`);
    const { host, port, user, password } = postgres;
    await new ConnectApi(await cluster.serviceUrl("connect")).put("shop", {
      "connector.class": "io.debezium.connector.postgresql.PostgresConnector",
      ...{ "database.hostname": host, "database.port": port, "database.user": user, "database.password": password },
      ...{ "database.dbname": "postgres", "topic.prefix": "shop", capture: true },
    });
    const env = { KSQL_KSQL_SCHEMA_REGISTRY_URL: await cluster.serviceUrl("registry"), CPU_PROFILE_DIR: profiles };
    const profiling = profiles ? ["--require", join(__dirname, "../cpu-profile.cjs")] : [];
    server = await ServerProcess.start(cluster.bootstrap, join(dir, `state-${rows}`), env, [
      ...profiling,
      ...(values.heap ? [`--max-old-space-size=${values.heap}`] : []),
      bundleOf("sql"),
    ]);
    for (const table of ["customers", "orders", "lines"]) {
      const text = `CREATE TABLE ${table} WITH (KAFKA_TOPIC='shop.public.${table}', CHANGE_FORMAT='debezium');`;
      await until(
        `${table} is declared`,
        () =>
          server!.run(text).then(
            () => true,
            () => false,
          ),
        PATIENCE,
      );
    }
    await until("the snapshot has ended", () => isIdle(cluster.program.child.pid!), PATIENCE);
    say(`captured ${21 * customers} rows`);
    return await work({ postgres, cluster, server, orders: 5 * customers });
  } finally {
    await Promise.all([server?.program.stop("SIGKILL"), cluster.stop("SIGKILL")]);
    await postgres.stop();
  }
}

async function isIdle(pid: number): Promise<boolean> {
  const before = cpuSeconds(pid);
  await delay(2000);
  return cpuSeconds(pid) - before < 0.15;
}

/** Returns the CPU seconds of the SQL server and of the cluster. */
async function metered({ server, cluster }: Shop, work: () => Promise<void>): Promise<number[]> {
  const pids = [server.program, cluster.program].map(({ child }) => child.pid!);
  if (profiles) process.kill(pids[0]!, "SIGUSR2");
  const before = pids.map(cpuSeconds);
  await work();
  const used = pids.map((pid, index) => cpuSeconds(pid) - before[index]!);
  if (!profiles) return used;
  process.kill(pids[0]!, "SIGUSR2");
  await delay(3000);
  console.log(topOfProfile(readFileSync(join(profiles, `${pids[0]}.cpuprofile`), "utf8"), 45).join("\n"));
  return used;
}

/** Waits until each view has PostgreSQL's number of rows and sum of `column`. */
async function create(
  { postgres, server }: Shop,
  views: [name: string, select: string][],
  column: string,
): Promise<void> {
  await server.run(views.map(([name, select]) => `CREATE VIEW ${name} AS ${select};`).join("\n"));
  for (const [name, select] of views) await postgres.query(`CREATE VIEW ${name} AS ${select}`);
  await untilEqual(
    { postgres, server },
    views.map(([name]) => name),
    column,
  );
}

async function untilEqual(
  { postgres, server }: Pick<Shop, "postgres" | "server">,
  names: string[],
  column: string,
): Promise<void> {
  for (const name of names) {
    const summary = `SELECT COUNT(*) AS n, COALESCE(SUM(${column}), 0) AS s FROM ${name}`;
    const expected = Object.values((await postgres.query(summary))[0]!).map(Number);
    const isEqual = async () => {
      const body = JSON.stringify({ sql: `${summary};`, properties: { "moldau.sql.dialect": "standard" } });
      const response = await fetch(`${server.url}/query-stream`, { method: "POST", body });
      const [text, warning] = [await response.text(), response.headers.get("moldau-warning")];
      if (/being computed|behind|not started|not caught up|up to date\./.test(warning ?? "")) return false;
      if (response.status === 409 || response.status === 503) return false;
      if (response.ok && !warning && String(JSON.parse(text.split("\n")[1]!)) === String(expected)) return true;
      throw new Error(`${name} should have ${String(expected)}: ${warning ?? ""} ${text}`);
    };
    await until(`${name} equals PostgreSQL's`, isEqual, PATIENCE);
  }
}

async function measureBuild(shop: Shop): Promise<string[][]> {
  const startedMs = performance.now();
  const peak = new PeakMemory(shop.server.program.child.pid!);
  const [server, cluster] = await metered(shop, () => create(shop, Object.entries(BUILT_VIEWS), "total"));
  const seconds = (performance.now() - startedMs) / 1000;
  const [ofChanges, ofCapture] = await metered(shop, () => sell(shop, () => undefined));
  peak.stop();
  await shop.server.program.stop();
  await shop.server.restart();
  const [ofRestart] = await metered(shop, () => untilEqual(shop, Object.keys(BUILT_VIEWS), "total"));
  const rowOf = (name: string, value: number, goal = "") => [
    `Six views of ${values.rows} rows: ${name}`,
    value.toFixed(1),
    "",
    "",
    "1",
    goal,
  ];
  return [
    rowOf("CPU seconds", server! + cluster!, (3e-5 * Number(values.rows)).toFixed(0)),
    rowOf("of these in the SQL server", server!),
    rowOf("seconds", seconds),
    rowOf(
      "changes per CPU second of the SQL server, at 20 transactions/s",
      (CHANGES_IN_SALE * SALES) / ofChanges!,
      "1500",
    ),
    rowOf("the same with the cluster and its capture", (CHANGES_IN_SALE * SALES) / (ofChanges! + ofCapture!)),
    rowOf("peak anonymous memory of the SQL server, MB", peak.mb),
    rowOf("CPU seconds of the SQL server after a restart", ofRestart!),
  ];
}

/** Commits orders with three lines each, at a fixed rate. */
async function sell({ postgres, orders }: Shop, onCommitted: (id: number) => void): Promise<void> {
  const database = await postgres.connect();
  for (let sent = 0, startMs = performance.now(); sent < SALES; sent++) {
    await delay(Math.max(0, startMs + sent * TRANSACTION_GAP_MS - performance.now()));
    const id = orders + 1 + sent;
    await database.query(`BEGIN; INSERT INTO orders VALUES (${id}, ${1 + (id % 100)}, 'status ${id % 4}', ${id % 97});
      INSERT INTO lines SELECT 3 * ${id} - g, ${id}, ${id % 997}, 1 + g, 9.5 FROM generate_series(0, 2) g; COMMIT`);
    onCommitted(id);
  }
  await database.end();
}

/** From the return of COMMIT until a consumer with read_committed has the change from a view's topic. */
async function measureLatency(shop: Shop): Promise<string[][]> {
  await create(
    shop,
    FOLLOWING_VIEWS.map((select, index) => [`f${index}`, select]),
    "s",
  );
  const committedMs = new Map<number, number>();
  const samples = FOLLOWING_VIEWS.map((): number[] => []);
  const reached = FOLLOWING_VIEWS.map(() => shop.orders);
  const onReadable = (): void => {
    for (const [view, reader] of partitions.entries()) {
      for (const { value } of reader.read(Infinity)) {
        const newest = value ? (JSON.parse(Buffer.from(value).toString()) as { NEWEST: number }).NEWEST : 0;
        while (reached[view]! < newest) {
          const id = ++reached[view]!;
          if (id > shop.orders + WARM_UP_TRANSACTIONS)
            samples[view]!.push(performance.now() - (committedMs.get(id) ?? performance.now()));
        }
      }
    }
  };
  const readers = createPartitionReaders({
    bootstrap: shop.cluster.bootstrap,
    isolation: "read_committed",
    onReadable,
  });
  const partitions = FOLLOWING_VIEWS.map((_, index) => readers.open({ topic: `F${index}`, partition: 0, offset: 0 }));
  const cpu = await metered(shop, async () => {
    await sell(shop, (id) => committedMs.set(id, performance.now()));
    await until("all views have the last order", () => reached.every((id) => id === shop.orders + SALES), PATIENCE);
  });
  await readers.close();
  const all = samples.flat().sort((a, b) => a - b);
  const rowOf = (name: string, value: number, goal = "") => [
    `14 views at 20 transactions/s: ${name}`,
    value.toFixed(0),
    "",
    "",
    "1",
    goal,
  ];
  return [
    rowOf("median delay, ms", median(all), "200"),
    rowOf("of the views of views, ms", median(samples.slice(-4).flat())),
    rowOf("99th percentile, ms", all[Math.floor(0.99 * all.length)]!),
    ...["SQL server", "cluster"].map((name, index) =>
      rowOf(`CPU of the ${name}, %`, (100_000 * cpu[index]!) / (SALES * TRANSACTION_GAP_MS)),
    ),
  ];
}

const whyNot = () => (findPostgres() === undefined ? "PostgreSQL is not installed" : undefined);

runParts(
  {
    build: { whyNot, measure: () => withShop(Number(values.rows), measureBuild) },
    latency: { whyNot, measure: () => withShop(2100, measureLatency) },
  },
  { usage, values, trials: { verdicts: [] } },
);
