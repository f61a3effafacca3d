// Two client libraries from npm, unmodified. Both use HTTP/2 without TLS, and parse each frame as one JSON value.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { eventually, until } from "../../../support/cluster";

const VERSIONS = { "ksqldb-client": "1.0.5", "ksqldb-js": "1.1.2" };
const FOLDER = join(__dirname, "../../../support/apache-kafka/.work/sql-client", Object.values(VERSIONS).join("-"));
const EARLIEST = { "auto.offset.reset": "earliest" };

type Load = (name: keyof typeof VERSIONS) => unknown;

/** Undefined if the libraries cannot be installed. */
export function installLibraries(): Load | undefined {
  const isInstalled = () => Object.keys(VERSIONS).every((name) => existsSync(join(FOLDER, "node_modules", name)));
  if (!isInstalled()) {
    mkdirSync(FOLDER, { recursive: true });
    const packages = Object.entries(VERSIONS).map((entry) => entry.join("@"));
    spawnSync("npm", ["install", "--prefix", FOLDER, "--ignore-scripts", "--no-audit", ...packages], {
      stdio: "inherit",
    });
  }
  return isInstalled() ? createRequire(join(FOLDER, "index.js")) : undefined;
}

interface Result {
  readonly status: number;
  readonly data?: { readonly rows: unknown[] };
  readonly error?: { readonly message: string };
}

interface KsqldbClient {
  connect(): Promise<void>;
  disconnect(): Promise<void>;
  executeStatement(sql: string, options?: object): Promise<Result>;
  query(sql: string): Promise<Result>;
  streamQuery(
    sql: string,
    onData: (data: { metadata: { queryId: string }; rows?: unknown[] }) => void,
    options?: object,
  ): Promise<Result>;
  insertInto(target: string, row: object): Promise<Result>;
  terminatePushQuery(id: string): Promise<Result>;
  listStreams(): Promise<{ name: string }[]>;
  listTables(): Promise<{ name: string }[]>;
  listTopics(): Promise<{ name: string }[]>;
  listQueries(): Promise<{ sinks: string[] }[]>;
  describeSource(name: string): Promise<{ fields: { name: string }[] }>;
}

export async function checkKsqldbClient(load: Load, url: string): Promise<void> {
  const Client = load("ksqldb-client") as new (options: object) => KsqldbClient;
  const { hostname, port } = new URL(url);
  const client = new Client({ host: `http://${hostname}`, port: Number(port) });
  const succeeds = async (call: Promise<Result>) => {
    const { status, error, data } = await call;
    assert.deepEqual({ status, error }, { status: 200, error: undefined });
    return data;
  };
  const namesOf = (items: { name: string }[]) => items.map(({ name }) => name);
  await client.connect();
  try {
    for (const sql of [
      "CREATE STREAM orders (item STRING KEY, n INT) WITH (kafka_topic='orders', partitions=1, value_format='JSON');",
      "CREATE TABLE totals AS SELECT item, SUM(n) AS total FROM orders GROUP BY item;",
    ]) {
      await succeeds(client.executeStatement(sql, { streamsProperties: EARLIEST }));
    }
    const orders = [1, 2, 3, 4].map((N) => ({ ITEM: "tea", N }));
    for (const order of orders) await succeeds(client.insertInto("orders", order));
    assert.ok(namesOf(await client.listStreams()).includes("ORDERS"));
    assert.deepEqual(namesOf(await client.listTables()), ["TOTALS"]);
    assert.ok(namesOf(await client.listTopics()).includes("orders"));
    assert.deepEqual((await client.listQueries())[0]!.sinks, ["TOTALS"]);
    assert.deepEqual(namesOf((await client.describeSource("orders")).fields), ["ITEM", "N"]);
    await eventually(async () => {
      const data = await succeeds(client.query("SELECT * FROM totals WHERE item = 'tea';"));
      assert.deepEqual(data!.rows, [{ ITEM: "tea", TOTAL: 10 }]);
    });
    assert.match((await client.query("SELECT totl FROM totals;")).error!.message, /TOTAL/);

    const received: unknown[] = [];
    let queryId = "";
    const onData: Parameters<KsqldbClient["streamQuery"]>[1] = ({ metadata, rows = [] }) => {
      queryId = metadata.queryId;
      received.push(...rows);
    };
    const ended = client.streamQuery("SELECT * FROM orders EMIT CHANGES;", onData, { properties: EARLIEST });
    await until("the push query has returned its rows", () => received.length >= orders.length);
    await succeeds(client.terminatePushQuery(queryId));
    await succeeds(ended);
    assert.deepEqual(received, orders);
  } finally {
    await client.disconnect();
  }
  console.log(`ok ksqldb-client ${VERSIONS["ksqldb-client"]}: statements, listings, inserts, pull and push queries`);
}

interface KsqldbJs {
  createStream(name: string, columns: string[], topic: string): Promise<unknown>;
  createStreamAs(name: string, columns: string[], from: string, properties: object, where: string): Promise<string>;
  insertStream(target: string, rows: object[]): Promise<{ status: string }[]>;
  pull(sql: string): Promise<unknown[]>;
  push(sql: string, onData: (frame: string) => void): Promise<string>;
  terminate(id: string): Promise<unknown>;
  inspectServerInfo(): Promise<{ data: object }>;
  inspectServerHealth(): Promise<{ data: { isHealthy: boolean } }>;
}

export async function checkKsqldbJs(load: Load, url: string): Promise<void> {
  const Client = load("ksqldb-js") as new (options: object) => KsqldbJs;
  const client = new Client({ ksqldbURL: url });
  assert.ok("KsqlServerInfo" in (await client.inspectServerInfo()).data);
  assert.equal((await client.inspectServerHealth()).data.isHealthy, true);
  await client.createStream("clicks", ["n INTEGER"], "clicks");
  const persistentId = await client.createStreamAs("late_clicks", ["n"], "clicks", {}, "n >= 50");
  const frames: string[] = [];
  const pushId = await client.push("SELECT n FROM late_clicks EMIT CHANGES;", (frame) => frames.push(frame));
  const numbers = Array.from({ length: 100 }, (_, n) => n);
  const acks = await client.insertStream(
    "clicks",
    numbers.map((n) => ({ n })),
  );
  assert.deepEqual(
    acks,
    numbers.map((seq) => ({ status: "ok", seq })),
  );
  await until("the push query has returned its rows", () => frames.length > 50);
  assert.deepEqual(
    frames.slice(1),
    numbers.slice(50).map((n) => `[${n}]\n`),
  );
  assert.deepEqual((await client.pull("SELECT n FROM clicks WHERE n < 2;")).slice(1), [[0], [1]]);
  for (const id of [pushId, persistentId]) await client.terminate(id);
  console.log(`ok ksqldb-js ${VERSIONS["ksqldb-js"]}: status, statements, inserts, pull and push queries, TERMINATE`);
}
