// npm run bench -- views: the CPU time for building views of a captured database, and how soon they follow its commits.
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync } from "node:fs";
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

const usage = `Captures tables of PostgreSQL, and measures views of them in the standalone SQL server. It needs Linux.

  --parts LIST     build, scans, latency (default: all)
  --rows LIST      in all tables together, for each build (default 200000,2000000)
  --scale N        multiply the 100,000 rows of the view that is scanned (default 1)
  --seconds N      of 20 transactions a second (default 20)
  --heap MIB       the SQL server's heap; with too little for the views, their state moves to disk
  --limit MB       make the SQL server's allocations fail beyond this much private memory, with prlimit(1); the heap is then half of it
  --cpu-prof DIR   write a CPU profile of each part, and print the top functions; its sampling about doubles the cost of a change

Examples:
  npm run bench -- views --parts build --rows 200000
  npm run bench -- views --parts scans --scale 10`;

const { values } = parseArgs({
  options: {
    parts: { type: "string", default: "build,scans,latency" },
    scale: { type: "string", default: "1" },
    rows: { type: "string", default: "200000,2000000" },
    seconds: { type: "string", default: "20" },
    heap: { type: "string" },
    limit: { type: "string" },
    "cpu-prof": { type: "string" },
    help: { type: "boolean" },
  },
});
const profiles = values["cpu-prof"] && resolve(values["cpu-prof"]);
const limitBytes = values.limit === undefined ? undefined : 1e6 * Number(values.limit);
const heapMib = values.heap ?? (limitBytes && Math.floor(limitBytes / 2 / 2 ** 20));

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
/** Each weighs a value by its key, so that a value in the wrong row changes the sum. */
const CHECKSUMS = {
  revenue: "total * (n % 97)",
  products: "(total + sold) * (product % 97)",
  unfilled: "total * (id % 97)",
  buyers: "(total + n) * (customer_id % 97)",
  details: "(total + LENGTH(name) + LENGTH(country)) * (id % 97)",
  largest: "total + id",
} satisfies Record<keyof typeof BUILT_VIEWS, string>;
/** CPU seconds by the number of rows. */
const BUILD_GOALS: Record<number, string> = { 200_000: "6", 2_000_000: "70" };
const SCANNED_ROWS = 100_000 * Number(values.scale);
const SCANS = 20;
const SCANNED_TABLES = `
  SELECT setseed(0.42);
  CREATE TABLE customers (id int PRIMARY KEY, name text, country char(2));
  CREATE TABLE orders (id bigint PRIMARY KEY, customer_id int, status text, total numeric(12, 2), placed timestamptz, shipped timestamp);
  INSERT INTO customers SELECT g, 'Customer ' || g, ('{DE,FR,US,US,GB,CZ,JP,BR,NULL}'::text[])[1 + floor(9 * random())]
    FROM generate_series(1, ${SCANNED_ROWS / 10}) g;
  INSERT INTO orders SELECT g, 1 + floor(${SCANNED_ROWS / 10} * random()), ('{new,paid,paid,shipped,cancelled}'::text[])[1 + floor(5 * random())],
    5 + 400 * random(), now() - random() * INTERVAL '90 days', CASE WHEN random() < 0.3 THEN now() - random() * INTERVAL '80 days' END
    FROM generate_series(1, ${SCANNED_ROWS}) g`;
const SCANNED_VIEW = "SELECT o.*, c.name, c.country FROM orders o JOIN customers c ON c.id = o.customer_id";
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
const PATIENCE = { intervalMs: 250, timeoutMs: 1_800_000 };

interface Site {
  readonly postgres: PostgresServer;
  readonly cluster: LocalCluster;
  readonly server: ServerProcess;
}

interface Shop extends Site {
  readonly rows: number;
  readonly orders: number;
}

/** Each customer has five orders, and each order three lines. */
function withShop<T>(rows: number, work: (shop: Shop) => Promise<T>): Promise<T> {
  const customers = Math.ceil(rows / 21);
  const tables = `
    CREATE TABLE customers (id int PRIMARY KEY, name text, country text);
    CREATE TABLE orders (id int PRIMARY KEY, customer_id int, status text, total numeric(10, 2), placed timestamptz DEFAULT now());
    CREATE TABLE lines (id int PRIMARY KEY, order_id int, product int, quantity int, price numeric(10, 2));
    INSERT INTO customers SELECT g, 'Customer ' || g, 'Country ' || g % 30 FROM generate_series(1, ${customers}) g;
    INSERT INTO orders SELECT g, 1 + g * 7 % ${customers}, 'status ' || g % 4, g % 9973 / 100.0 FROM generate_series(1, ${5 * customers}) g;
    INSERT INTO lines SELECT g, (g + 2) / 3, g % 997, 1 + g % 5, g % 4999 / 100.0 FROM generate_series(1, ${15 * customers}) g`;
  return withCapture(tables, (site) => work({ ...site, rows, orders: 5 * customers }));
}

/** `tables` is a script that creates and fills them. */
async function withCapture<T>(tables: string, work: (site: Site) => Promise<T>): Promise<T> {
  const postgres = await PostgresServer.start({});
  const cluster = await startLocalCluster({
    args: ["--no-sql", "--no-rest", "--registry-port", "0", "--connect-port", "0"],
  });
  let server: ServerProcess | undefined;
  try {
    await postgres.query(tables);
    const { host, port, user, password } = postgres;
    await new ConnectApi(await cluster.serviceUrl("connect")).put("shop", {
      "connector.class": "io.debezium.connector.postgresql.PostgresConnector",
      ...{ "database.hostname": host, "database.port": port, "database.user": user, "database.password": password },
      ...{ "database.dbname": "postgres", "topic.prefix": "shop", capture: true },
    });
    const env = { KSQL_KSQL_SCHEMA_REGISTRY_URL: await cluster.serviceUrl("registry"), CPU_PROFILE_DIR: profiles };
    const profiling = profiles ? ["--require", join(__dirname, "../cpu-profile.cjs")] : [];
    server = await ServerProcess.start(cluster.bootstrap, mkdtempSync(join(dir, "state-")), env, [
      ...profiling,
      ...(heapMib ? [`--max-old-space-size=${heapMib}`] : []),
      bundleOf("sql"),
    ]);
    limitMemory(server);
    for (const [, table] of tables.matchAll(/CREATE TABLE (\w+)/g)) {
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
    say("captured the tables");
    return await work({ postgres, cluster, server });
  } finally {
    await Promise.all([server?.program.stop("SIGKILL"), cluster.stop("SIGKILL")]);
    await postgres.stop();
  }
}

/** The limit counts all writable private mappings, also their untouched pages, so it is stricter than one on anonymous memory. */
function limitMemory({ program }: ServerProcess): void {
  if (limitBytes) execFileSync("prlimit", ["--pid", `${program.child.pid}`, `--data=${limitBytes}`]);
}

async function isIdle(pid: number): Promise<boolean> {
  const before = cpuSeconds(pid);
  await delay(2000);
  return cpuSeconds(pid) - before < 0.15;
}

/** Returns the CPU seconds of the SQL server and of the cluster. */
async function metered({ server, cluster }: Site, work: () => Promise<void>): Promise<number[]> {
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

async function create({ postgres, server }: Site, views: Record<string, string>): Promise<void> {
  const statements = Object.entries(views).map(([name, select]) => `CREATE VIEW ${name} AS ${select};`);
  await postgres.query(statements.join("\n"));
  await server.run(statements.join("\n"));
}

/** A query whose result is one row of numbers, and that row in PostgreSQL. */
interface Summary {
  readonly sql: string;
  readonly expected: string;
}

const textOf = (row: object) => String(Object.values(row).map(Number));

async function summaryOf({ postgres }: Site, sql: string): Promise<Summary> {
  return { sql, expected: textOf((await postgres.query(sql))[0]!) };
}

/** Each has the number of a view's rows, and the sum of an expression. */
function checksumsOf(shop: Shop, expressions: Record<string, string>): Promise<Summary[]> {
  return Promise.all(
    Object.entries(expressions).map(([name, expression]) =>
      summaryOf(shop, `SELECT COUNT(*) AS n, COALESCE(SUM(${expression}), 0) AS s FROM ${name}`),
    ),
  );
}

/**
 * Waits until each result is PostgreSQL's, and has no warning. `mayDiffer` says which other results are allowed meanwhile: those that
 * have a warning, any, or none.
 */
async function untilEqual({ server }: Site, summaries: Summary[], mayDiffer: "warned" | "any" | "none"): Promise<void> {
  for (const { sql, expected } of summaries) {
    const isEqual = async () => {
      const body = JSON.stringify({ sql: `${sql};`, properties: { "moldau.sql.dialect": "standard" } });
      const response = await fetch(`${server.url}/query-stream`, { method: "POST", body });
      const [text, warning] = [await response.text(), response.headers.get("moldau-warning")];
      if (response.status === 409 || response.status === 503) return false;
      const isBehind = /being computed|behind|not started|not caught up|up to date\./.test(warning ?? "");
      if (response.ok && (isBehind || !warning)) {
        const isRight = String(JSON.parse(text.split("\n")[1]!)) === expected;
        if (isRight || mayDiffer === "any" || (mayDiffer === "warned" && isBehind)) return isRight && !isBehind;
      }
      throw new Error(`${sql} should return ${expected}: ${warning ?? ""} ${text}`);
    };
    await until(`${sql} returns ${expected}`, isEqual, PATIENCE);
  }
}

async function measureBuild(shop: Shop): Promise<string[][]> {
  const { server, rows } = shop;
  const startedMs = performance.now();
  let peak = new PeakMemory(server.program.child.pid!);
  const [ofBuild, ofCluster] = await metered(shop, async () => {
    await create(shop, BUILT_VIEWS);
    await untilEqual(shop, await checksumsOf(shop, CHECKSUMS), "warned");
  });
  const [seconds, buildMb] = [(performance.now() - startedMs) / 1000, peak.mb];
  say(`built the views with ${(ofBuild! + ofCluster!).toFixed(1)} CPU s and ${buildMb.toFixed(0)} MB`);

  const [ofChanges, ofCapture] = await metered(shop, async () => {
    await sell(shop, () => undefined);
    const last = `SELECT id FROM details WHERE id = ${shop.orders + SALES};`;
    await until("the views have the last order", async () => (await server.rows(last)).length > 0, PATIENCE);
  });
  const published = await checksumsOf(shop, CHECKSUMS);
  await untilEqual(shop, published, "any");
  const changesMb = peak.mb;
  say(`followed the changes with ${ofChanges!.toFixed(2)} CPU s`);

  await server.program.stop();
  await server.restart();
  limitMemory(server);
  peak = new PeakMemory(server.program.child.pid!);
  // Also while the views are computed again, each read must return the last commit that was published.
  const [ofRestart] = await metered(shop, () => untilEqual(shop, published, "none"));
  const rowOf = (name: string, value: number, goal = "") =>
    tableRow(`Six views of ${rows} rows: ${name}`, value.toFixed(1), goal);
  const changes = CHANGES_IN_SALE * SALES;
  return [
    rowOf("CPU seconds", ofBuild! + ofCluster!, BUILD_GOALS[rows]),
    rowOf("of these in the SQL server", ofBuild!),
    rowOf("seconds", seconds),
    rowOf("peak anonymous memory of the SQL server, MB", buildMb),
    rowOf("changes per CPU second of the SQL server, at 20 transactions/s", changes / ofChanges!, "1500"),
    rowOf("the same with the cluster and its capture", changes / (ofChanges! + ofCapture!)),
    rowOf("peak anonymous memory until then, MB", changesMb),
    rowOf("CPU seconds of the SQL server after a restart", ofRestart!),
    rowOf("peak anonymous memory after the restart, MB", peak.mb),
  ];
}

/** PostgreSQL scans a materialized view in one process. Moldau's first scan decodes the view, and the others read its copy. */
async function measureScans(site: Site): Promise<string[][]> {
  const database = await site.postgres.connect();
  await database.query(`SET max_parallel_workers_per_gather = 0; CREATE MATERIALIZED VIEW details AS ${SCANNED_VIEW}`);
  await database.query("VACUUM ANALYZE");
  await site.server.run(`CREATE VIEW details AS ${SCANNED_VIEW};`);
  await untilEqual(site, [await summaryOf(site, "SELECT id, total FROM details WHERE id = 1")], "warned");
  await until("the server is idle", () => isIdle(site.server.program.child.pid!), PATIENCE);

  const { pid } = (await database.query<{ pid: number }>("SELECT pg_backend_pid() AS pid")).rows[0]!;
  const before = cpuSeconds(pid);
  const summaries: Summary[] = [];
  for (let total = 0; total < SCANS; total++) {
    const groups = `SELECT country, SUM(total) AS s FROM details WHERE total > ${total} GROUP BY 1`;
    const sql = `SELECT COUNT(*) AS n, SUM(s * STRPOS('BRCZDEFRGBJPUS', country)) AS s FROM (${groups}) g`;
    summaries.push({ sql, expected: textOf((await database.query(sql)).rows[0] as object) });
  }
  const theirs = cpuSeconds(pid) - before;
  await database.end();

  const peak = new PeakMemory(site.server.program.child.pid!);
  const [ofFirst] = await metered(site, () => untilEqual(site, summaries.slice(0, 1), "none"));
  const [ofLater] = await metered(site, () => untilEqual(site, summaries.slice(1), "none"));
  const name = `Scans of a view of ${SCANNED_ROWS} rows`;
  const compared = (what: string, ours: number, reference: number, goal = "") => [
    `${name}, to PostgreSQL: ${what}`,
    ours.toFixed(3),
    reference.toFixed(3),
    (ours / reference).toFixed(1),
    "1",
    goal,
  ];
  return [
    compared(`CPU seconds of ${SCANS}`, ofFirst! + ofLater!, theirs, "3"),
    compared("of the first", ofFirst!, theirs / SCANS),
    compared("of each later one", ofLater! / (SCANS - 1), theirs / SCANS),
    tableRow(`${name}: peak anonymous memory of the SQL server, MB`, peak.mb.toFixed(1)),
  ];
}

async function measureBuilds(): Promise<string[][]> {
  const table = [];
  for (const rows of values.rows.split(",")) table.push(...(await withShop(Number(rows), measureBuild)));
  return table;
}

const tableRow = (name: string, value: string, goal = "") => [name, value, "", "", "1", goal];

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
  const views = FOLLOWING_VIEWS.map((select, index) => [`f${index}`, select] as const);
  await create(shop, Object.fromEntries(views));
  await untilEqual(shop, await checksumsOf(shop, Object.fromEntries(views.map(([name]) => [name, "s"]))), "warned");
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
  const rowOf = (name: string, value: number, goal = "") =>
    tableRow(`14 views at 20 transactions/s: ${name}`, value.toFixed(0), goal);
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
    build: { whyNot, measure: measureBuilds },
    scans: { whyNot, measure: () => withCapture(SCANNED_TABLES, measureScans) },
    latency: { whyNot, measure: () => withShop(2100, measureLatency) },
  },
  { usage, values, trials: { verdicts: [] } },
);
