// A server in a child process, as `moldau up` and the testkit run it.
import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { connect } from "node:http2";
import { join } from "node:path";
import { eventually } from "@moldau/e2e-support";
import { type RunningSqlServer, startIsolatedSqlServer } from "@moldau/sql-server";
import { Fixture, SqlCaller } from "./testing/fixture";

const fixture = new Fixture({});
let server: RunningSqlServer;
let sql: SqlCaller;

/** Its allocations are so large that a thread would abort the whole process. */
const HOARD = `import { defineFunction } from "moldau/sql";
export const hoard = defineFunction({
  name: "HOARD", parameters: ["n INT"], returns: "INT",
  evaluate(n: number) {
    for (const kept = []; n < 0; ) kept.push(new Array(5e6).fill(n));
    return n;
  },
});`;
const OUT_OF_MEMORY = "it needed more than 128 MiB of memory (--sql-memory)";

beforeAll(async () => {
  const functionsDir = join(fixture.folder, "functions");
  mkdirSync(functionsDir);
  writeFileSync(join(functionsDir, "hoard.ts"), HOARD);
  const timing = { sessionTimeoutMs: 10_000, heartbeatIntervalMs: 50 };
  const listener = { host: "127.0.0.1", port: 0 };
  server = await startIsolatedSqlServer(
    { client: fixture.client, ...listener, ...timing, stateDir: join(fixture.folder, "state"), functionsDir },
    { memoryMb: 128, memorySetting: "--sql-memory" },
  );
  sql = new SqlCaller(server.url);
  await sql.run(`
    CREATE STREAM numbers (n INT) WITH (kafka_topic='numbers', partitions=1, value_format='JSON');
    INSERT INTO numbers VALUES (1);
    INSERT INTO numbers VALUES (2);`);
});
afterAll(() => server.close());

const insert = (n: number) => fixture.producer.send({ topic: "numbers", value: JSON.stringify({ n }) });

it("checks the caller's Host header", async () => {
  expect((await sql.request("GET /info", undefined, { host: "other.example" })).status).toBe(403);
});

it("sends each row in an HTTP/2 frame, and ends running queries with the reason of a crash", async () => {
  const session = connect(server.url);
  const stream = session.request({ ":method": "POST", ":path": "/query-stream" }).setEncoding("utf8");
  const frames: unknown[] = [];
  stream.on("data", (frame: string) => frames.push(JSON.parse(frame)));
  const properties = { "auto.offset.reset": "earliest" };
  const ended = once(stream.end(JSON.stringify({ sql: "SELECT n FROM numbers EMIT CHANGES;", properties })), "end");
  await eventually(() => expect(frames.slice(1)).toEqual([[1], [2]]));

  const error = { error_code: 50303, message: expect.stringContaining(OUT_OF_MEMORY) };
  expect(await sql.query("SELECT HOARD(-n) FROM numbers ORDER BY n;")).toMatchObject({ status: 503, body: error });
  await ended;
  session.close();
  expect(frames.at(-1)).toMatchObject(error);
  expect(await sql.rows("SELECT n FROM numbers;")).toEqual([[1], [2]]);
});

it("pauses the persistent query that crashes every process, and runs the others", async () => {
  await sql.run(`
    CREATE TABLE greedy AS SELECT n, SUM(HOARD(n)) AS total FROM numbers GROUP BY n;
    CREATE TABLE modest AS SELECT 1 AS k, SUM(n) AS total FROM numbers GROUP BY 1;`);
  await insert(-10);
  const slowly = { timeoutMs: 80_000 };
  await eventually(async () => expect(await sql.writerOf("GREEDY")).toMatchObject({ state: "PAUSED" }), slowly);
  expect((await sql.query("SELECT * FROM greedy;")).text).toContain(OUT_OF_MEMORY);
  await insert(100);
  await eventually(async () => expect(await sql.rows("SELECT total FROM modest;")).toEqual([[93]]), slowly);
});
