import { once } from "node:events";
import { connect } from "node:net";
import { buffer } from "node:stream/consumers";
import { eventually, useStallFreeTime } from "@moldau/e2e-support";
import { Client, type ClientConfig } from "pg";
import { Fixture, SqlCaller } from "./testing/fixture";

useStallFreeTime();

// PostgreSQL's protocol with node-postgres. secured.spec.ts covers TLS and ACLs, and a suite compares further clients with PostgreSQL.

const fixture = new Fixture({ direct: true });
const clients: Client[] = [];
const DIGITS = "(VALUES (0), (1), (2), (3), (4), (5), (6), (7), (8), (9))";
/** It has ten billion rows. */
const ENDLESS = `FROM ${[..."abcdefghij"].map((name) => `${DIGITS} ${name} (n)`).join(", ")}`;
let port: number;
let sql: SqlCaller;
let client: Client;

async function open(config: ClientConfig = {}): Promise<Client> {
  const opened = new Client({ host: "127.0.0.1", port, user: "ada", database: "shop", ...config }).on(
    "error",
    () => undefined,
  );
  clients.push(opened);
  await opened.connect();
  return opened;
}

const rows = async (text: string, ...values: unknown[]) =>
  (await client.query({ text, values, rowMode: "array" })).rows;

async function gauge(name: string): Promise<number> {
  return Number(new RegExp(`^\\w*${name} (\\d+)`, "m").exec((await sql.request("GET /metrics")).text)![1]);
}

function packet(type: string, ...parts: (string | number)[]): Buffer {
  const int32 = (value: number) => Buffer.of(value >> 24, value >> 16, value >> 8, value);
  const body = Buffer.concat(parts.map((part) => (typeof part === "string" ? Buffer.from(`${part}\0`) : int32(part))));
  return Buffer.concat([Buffer.from(type), int32(body.length + 4), body]);
}

const STARTUP = packet("", 3 << 16, "user", "ada", "");
const raw = (...packets: Buffer[]) => {
  const socket = connect(port, "127.0.0.1");
  socket.write(Buffer.concat(packets));
  return socket;
};

beforeAll(async () => {
  const limits = { "moldau.sql.transient.query.max.bytes": "1000000" };
  const server = await fixture.start("a", {
    limits,
    postgres: { host: "127.0.0.1", port: 0 },
    createsProcessingLogStream: false,
  });
  [port, sql] = [server.postgresPort!, new SqlCaller(server.url)];
  await sql.run(`
    CREATE TABLE customers (id INT PRIMARY KEY, name STRING, address STRUCT<city STRING>) WITH (kafka_topic='customers', partitions=1, format='JSON');
    CREATE STREAM orders (customer INT, total DECIMAL(8, 2), placed TIMESTAMP) WITH (kafka_topic='orders', partitions=1, format='JSON');
    INSERT INTO customers VALUES (1, 'Ada', STRUCT(city := 'London'));
    INSERT INTO customers VALUES (2, 'Bob', NULL);
    INSERT INTO orders VALUES (1, 10.50, '2024-03-01T10:00:00');
    INSERT INTO orders VALUES (1, 2.00, '2024-03-02T10:00:00');
    CREATE VIEW revenue AS SELECT customer, SUM(total) AS total, COUNT(*) AS "Orders" FROM orders GROUP BY customer;`);
  client = await open();
  await eventually(async () => expect(await rows("SELECT total FROM revenue")).toEqual([["12.50"]]));
});
afterAll(() => Promise.all(clients.map((each) => each.end())));

it("joins a view and a table, with parameters, and with PostgreSQL's names and types", async () => {
  const result = await client.query(
    `SELECT c.name, r.total * $1 AS doubled, r."Orders", c.address, 1 + 1
     FROM public.customers c LEFT JOIN revenue r ON r.customer = c."id" WHERE c.id = ANY($2) AND name <> $3 ORDER BY id LIMIT $4`,
    [2, [1, 2], "' OR TRUE --", 5],
  );
  expect(result.fields.map(({ dataTypeID }) => dataTypeID)).toEqual([25, 1700, 20, 114, 23]);
  expect(result.rows).toEqual([
    { name: "Ada", doubled: "25.00", Orders: "2", address: { city: "London" }, "?column?": 2 },
    { name: "Bob", doubled: null, Orders: null, address: null, "?column?": 2 },
  ]);
  expect(await rows("SELECT placed FROM orders WHERE placed > $1", new Date("2024-03-02"))).toEqual([
    [new Date("2024-03-02T10:00Z")],
  ]);
  expect(await rows("SELECT name FROM customers WHERE id IN (2, NULL)")).toEqual([["Bob"]]);
});

it("compares a date with a literal that has a time, and anything with NULL", async () => {
  const text =
    "SELECT placed::date BETWEEN '2024-03-02T23:00:00Z' AND '2024-03-03 +01', total = NULL FROM orders ORDER BY placed";
  expect(await rows(text)).toEqual([
    [false, null],
    [true, null],
  ]);
});

it("lists the relations and their columns", async () => {
  expect(await rows("SELECT table_catalog, table_name, table_type FROM information_schema.tables ORDER BY 2")).toEqual([
    ["shop", "customers", "BASE TABLE"],
    ["shop", "orders", "BASE TABLE"],
    ["shop", "revenue", "VIEW"],
  ]);
  const columns =
    "SELECT attname, format_type(atttypid, atttypmod) FROM pg_catalog.pg_attribute WHERE attrelid = 'orders'::regclass";
  expect(await rows(columns)).toEqual([
    ["customer", "integer"],
    ["total", "numeric(8,2)"],
    ["placed", "timestamp with time zone"],
  ]);
});

it.each([
  ["SELECT nme FROM customers", { code: "42703", position: "8" }],
  ["SELECT ';'; SELECT\n1 +", { code: "42601" }],
  ["SELECT * FROM nothing", { code: "42P01" }],
  ["SELECT 1 / (id - 1) FROM customers", { code: "22012" }],
  ["SELECT $1", { code: "42P02" }],
  ["DELETE FROM customers", { code: "25006" }],
  ["SET TIME ZONE 'Europe/Prague'", { code: "22023" }],
  ["BEGIN ISOLATION LEVEL SERIALIZABLE", { code: "22023" }],
  [
    `SELECT a.n ${ENDLESS} ORDER BY 1`,
    { code: "54000", message: expect.stringContaining("query.max.bytes") as string },
  ],
])("rejects statement %#, and continues", async (text, error) => {
  await expect(client.query(text)).rejects.toMatchObject(error);
  expect(await rows("SELECT $1::int", 1)).toEqual([[1]]);
});

it("accepts what pools and ORMs send when they open or release a session", async () => {
  await client.query("SELECT pg_advisory_unlock_all(); CLOSE ALL; UNLISTEN *; RESET ALL;");
  await client.query("SET TIME ZONE INTERVAL '+00:00' HOUR TO MINUTE");
  await expect(client.query("SET TIME ZONE INTERVAL '+01:00' HOUR TO MINUTE")).rejects.toThrow('only "UTC"');
  expect(await rows("SELECT * FROM current_database()")).toEqual([["shop"]]);
});

it("keeps the order of a subquery, and returns a row for each value of a series", async () => {
  const text = "SELECT name, generate_series(1, id) FROM (SELECT * FROM customers ORDER BY name DESC) sorted LIMIT 2";
  expect(await rows(text)).toEqual([
    ["Bob", 1],
    ["Bob", 2],
  ]);
});

it("gives the result of SIMILAR TO no name, as it does for other operators", async () => {
  const result = await client.query("SELECT name SIMILAR TO '(A|C)%' FROM customers WHERE id = 1");
  expect(result.rows).toEqual([{ "?column?": true }]);
});

it("copies a result as CSV", async () => {
  const query = packet("Q", "COPY (SELECT id, name || ',' AS n, NULL::int FROM customers ORDER BY id) TO STDOUT CSV");
  const response = String(await buffer(raw(STARTUP, query, packet("X"))));
  expect(response).toMatch(/1,"Ada,",\n[^]{5}2,"Bob,",\nc[^]*COPY 2/);
});

it("waits for the first result of a view, and fails if a view cannot get one", async () => {
  await sql.run("CREATE VIEW fresh AS SELECT COUNT(*) AS n FROM orders;");
  expect(await rows("SELECT n FROM fresh")).toEqual([["2"]]);
  // The group has more rows than an ordered aggregate allows.
  await sql.run(
    "CREATE VIEW stuck AS SELECT ARRAY_AGG(customer) FROM orders, GENERATE_SERIES(1, 600) a, GENERATE_SERIES(1, 600) b;",
  );
  await expect(rows("SELECT * FROM stuck")).rejects.toMatchObject({
    code: "55000",
    message: expect.stringContaining("has failed"),
  });
  await sql.run("DROP VIEW stuck; DROP VIEW fresh;");
});

it("pages through a cursor, which ends with its transaction", async () => {
  await client.query(`BEGIN; DECLARE page CURSOR FOR SELECT j.n ${ENDLESS}`);
  expect([await rows("FETCH 2 FROM page"), await rows("FETCH page")]).toEqual([[[0], [1]], [[2]]]);
  await expect(client.query("SELECT nothing")).rejects.toThrow();
  await expect(client.query("SELECT 1")).rejects.toMatchObject({ code: "25P02" });
  expect(await client.query("COMMIT")).toMatchObject({ command: "ROLLBACK" });
  await expect(client.query("FETCH page")).rejects.toMatchObject({ code: "34000" });
  await eventually(async () => expect(await gauge("pull_queries")).toBe(0));
});

it("skips rows of a cursor, also beyond its buffer and its end", async () => {
  await client.query("BEGIN; DECLARE page CURSOR FOR SELECT generate_series(1, 20000)");
  expect(await client.query("MOVE FORWARD 15000 page")).toMatchObject({ command: "MOVE", rowCount: 15000, fields: [] });
  expect(await rows("FETCH page")).toEqual([[15001]]);
  expect(await client.query("MOVE ALL IN page")).toMatchObject({ rowCount: 4999 });
  await client.query("COMMIT");
});

it("gives a parameter the type of the other side of an operator for arrays or JSON", async () => {
  const text = "SELECT ARRAY[id] && $1, $2 <@ ARRAY[name], to_jsonb(id) @> $3 FROM customers";
  const prepare = Buffer.concat([packet("P", "", text, ""), Buffer.of(0)]);
  prepare.writeInt32BE(prepare.length - 1, 1);
  const response = await buffer(raw(STARTUP, prepare, packet("D", "S"), packet("S"), packet("X")));
  // The description lists the OIDs of int4[], text[] and jsonb.
  expect(response.toString("hex")).toContain(packet("", 1007, 1009, 3802).subarray(4).toString("hex"));
});

it("names the copies of views for whatever the catalogs lack, but not for other errors", async () => {
  for (const text of ["* FROM pg_stat_wal", "relpages_odd FROM pg_class", "odd(oid) FROM pg_class"])
    await expect(client.query(`SELECT ${text}`)).rejects.toThrow("moldau view-copy create");
  await expect(client.query("SELECT odd FROM customers")).rejects.not.toThrow("view-copy");
});

it("waits for a client that does not read, and ends its query when it disconnects", async () => {
  const socket = raw(STARTUP, packet("Q", `SELECT repeat('x', 10000) ${ENDLESS}`));
  await eventually(async () => expect(await gauge("pull_queries")).toBe(1));
  const before = process.memoryUsage().arrayBuffers;
  for (let round = 0; round < 20; round++) expect(await gauge("pull_queries")).toBe(1);
  expect(process.memoryUsage().arrayBuffers - before).toBeLessThan(20e6);
  socket.destroy();
  await eventually(async () => expect(await gauge("pull_queries")).toBe(0));
});

it("cancels a query for the holder of its key, and after statement_timeout", async () => {
  const { processID, secretKey } = client as unknown as { processID: number; secretKey: number };
  const cancel = (key: number) => once(raw(packet("", 80877102, processID, key)).resume(), "close");
  const canceled = client.query(`SELECT count(*) ${ENDLESS}`).catch((error: unknown) => error);
  await eventually(async () => expect(await gauge("pull_queries")).toBe(1));
  await cancel(secretKey ^ 1);
  expect(await gauge("pull_queries")).toBe(1);
  await cancel(secretKey);
  expect(await canceled).toMatchObject({ code: "57014" });
  const limited = await open({ statement_timeout: 20 });
  await expect(limited.query(`SELECT count(*) ${ENDLESS}`)).rejects.toThrow("statement_timeout");
});

it.each([
  ["HTTP", [Buffer.from("GET / HTTP/1.1\r\n\r\n")], "only version 3"],
  ["a huge message", [STARTUP, Buffer.from("Q\x7f\0\0\0")], "the limit is"],
  ["an unknown message", [STARTUP, packet("F")], "messages of type"],
  ["a cut message", [STARTUP, packet("B", ""), packet("S"), packet("X")], "ends before its last field"],
])("reports %s", async (_, packets, message) => {
  expect(String(await buffer(raw(...packets)))).toContain(message);
});

it("sends a notice for a table that is out of date, fails for such a view, and tells a prepared statement that its view has changed", async () => {
  const notices: unknown[] = [];
  client.on("notice", ({ severity, message }) => notices.push([severity, message]));
  await sql.run("CREATE VIEW shares AS SELECT id, 1 / id AS share FROM customers;");
  await rows("SELECT * FROM shares");
  const prepared = { name: "shares", text: "SELECT * FROM shares" };
  await client.query(prepared);
  await sql.run("CREATE TABLE resting AS SELECT id, name FROM customers;");
  await sql.run(`PAUSE ${(await sql.writerOf("SHARES")).id}; PAUSE ${(await sql.writerOf("RESTING")).id};`);
  await eventually(() => expect(client.query(prepared)).rejects.toMatchObject({ code: "55000" }));
  await eventually(async () => {
    await rows("SELECT * FROM resting");
    expect(notices).toContainEqual(["WARNING", expect.stringContaining("is paused")]);
  });
  await sql.run("DROP VIEW shares; CREATE VIEW shares WITH (kafka_topic='other') AS SELECT id, name FROM customers;");
  await expect(client.query(prepared)).rejects.toMatchObject({ code: "0A000", routine: "RevalidateCachedQuery" });
  await sql.run("DROP VIEW shares; DROP TABLE resting;");
});

describe("definitions of views", () => {
  const views = async () => (await rows("SELECT viewname FROM pg_views WHERE schemaname = 'marts' ORDER BY 1")).flat();

  it("take effect at COMMIT, in the schema of the search path", async () => {
    await client.query("BEGIN; CREATE VIEW marts.lost AS SELECT id FROM customers");
    await expect(client.query("SELECT * FROM marts.lost")).rejects.toMatchObject({ code: "55000" });
    await client.query(`ROLLBACK; BEGIN; SET LOCAL search_path = marts, public;
      CREATE VIEW draft AS SELECT id, name FROM shop.public.customers WHERE id = 1; ALTER VIEW draft RENAME TO customers;
      SAVEPOINT s; CREATE VIEW lost AS SELECT id FROM public.customers; ROLLBACK TO s; COMMIT;
      CREATE VIEW marts.names AS SELECT id, upper(name) AS name FROM marts.customers`);
    expect(await views()).toEqual(["customers", "names"]);
    await eventually(async () => expect(await rows("SELECT name FROM marts.names")).toEqual([["ADA"]]));
  });

  it.each([
    ["CREATE VIEW marts.names AS SELECT id FROM customers", "42P07"],
    ["CREATE VIEW marts.other AS SELECT nme FROM customers", "42703"],
    ["CREATE TABLE marts.copy AS SELECT * FROM customers", "0A000"],
    ["DROP TABLE customers", "42809"],
    ["DROP VIEW marts.customers", "2BP01"],
    ["BEGIN READ ONLY; DROP VIEW marts.names", "25006"],
  ])("rejects %s", async (text, code) => {
    await expect(client.query(text)).rejects.toMatchObject({ code });
    await client.query("ROLLBACK");
  });

  it("replace a view in the swap of dbt, and drop its readers only if its columns change", async () => {
    const swap = (query: string) =>
      client.query(`BEGIN; CREATE VIEW marts.a__dbt_tmp AS (${query}); ALTER TABLE marts.a RENAME TO a__dbt_backup;
        ALTER TABLE marts.a__dbt_tmp RENAME TO a; COMMIT; DROP VIEW IF EXISTS marts.a__dbt_backup CASCADE`);
    await swap("SELECT id, name FROM customers");
    await client.query("CREATE VIEW marts.b AS SELECT name FROM marts.a");
    await swap("SELECT id, name FROM customers WHERE id = 2");
    await eventually(async () => expect(await rows("SELECT * FROM marts.b")).toEqual([["Bob"]]));
    await swap("SELECT id, length(name) AS size FROM customers WHERE id = 2");
    expect(await views()).toEqual(["a", "customers", "names"]);
    await eventually(async () => expect(await rows("SELECT * FROM marts.a")).toEqual([[2, 3]]));
    await client.query("DROP VIEW marts.a");
  });

  it("take effect together, or not at all", async () => {
    await client.query("BEGIN; DROP VIEW marts.names; CREATE VIEW marts.taken AS SELECT id FROM customers");
    await sql.run("CREATE VIEW marts.taken AS SELECT name FROM customers;");
    await expect(client.query("COMMIT")).rejects.toMatchObject({ code: "42P07" });
    expect(await views()).toEqual(["customers", "names", "taken"]);

    let isCommitted = false;
    const swap = "BEGIN; DROP VIEW marts.taken; CREATE VIEW marts.taken AS SELECT max(id) FROM customers; COMMIT";
    const committing = client.query(swap).finally(() => (isCommitted = true));
    while (!isCommitted) await sql.run("DESCRIBE `MARTS.TAKEN`;");
    await committing;
    await eventually(async () =>
      expect(await rows("SELECT * FROM marts.taken")).toEqual(await rows("SELECT max(id) FROM customers")),
    );
    await client.query("DROP VIEW marts.taken");
  });

  it("keep the readers of a renamed view, and drop them with CASCADE", async () => {
    await client.query("ALTER VIEW marts.customers RENAME TO people");
    expect(await views()).toEqual(["names", "people"]);
    await client.query("CREATE OR REPLACE VIEW marts.people AS SELECT id, name FROM customers WHERE id = 2");
    await eventually(async () => expect(await rows("SELECT name FROM marts.names")).toEqual([["BOB"]]));
    await client.query("DROP VIEW marts.people CASCADE");
    expect(await views()).toEqual([]);
  });

  it.each(["", "marts."])("tell a name in upper case from that in lower case, with the prefix '%s'", async (schema) => {
    const [lower, upper] = [`${schema}rep`, `${schema}"REP"`];
    const create = (name: string, select: string) => client.query(`CREATE OR REPLACE VIEW ${name} AS ${select}`);
    await create(lower, "SELECT name FROM customers WHERE id = 1");
    for (const text of [`SELECT * FROM ${upper}`, `DROP VIEW ${upper}`, `CREATE VIEW wrong AS SELECT * FROM ${upper}`])
      await expect(client.query(text)).rejects.toMatchObject({ code: "42P01" });
    await create(`${schema}draft`, "SELECT name FROM customers WHERE id = 2");
    await client.query(`ALTER VIEW ${schema}draft RENAME TO "REP"`);
    await create(upper, "SELECT upper(name) AS name FROM customers WHERE id = 2");
    await create(`${schema}pair`, `SELECT rep.name AS a, "REP".name AS b FROM ${lower}, ${upper}`);
    await eventually(async () => expect(await rows(`SELECT a, b FROM ${schema}pair`)).toEqual([["Ada", "BOB"]]));
    expect(await rows(`SELECT name FROM ${upper}`)).toEqual([["BOB"]]);
    expect(await rows("SELECT viewname FROM pg_views WHERE viewname ~* '^rep' ORDER BY 1")).toEqual([["REP"], ["rep"]]);
    await client.query(`DROP VIEW ${upper} CASCADE`);
    expect(await rows(`SELECT name FROM ${lower}`)).toEqual([["Ada"]]);
    await client.query(`DROP VIEW ${lower}`);
  });

  it("tell a schema in upper case from that in lower case", async () => {
    await client.query("CREATE VIEW s.one AS SELECT name FROM customers WHERE id = 1");
    for (const text of [`SELECT * FROM "S".one`, `DROP VIEW "S".one`, `CREATE VIEW wrong AS SELECT * FROM "S".one`])
      await expect(client.query(text)).rejects.toMatchObject({ code: "42P01" });
    await client.query(`BEGIN; SET LOCAL search_path = "S", public; CREATE VIEW draft AS SELECT name FROM customers WHERE id = 2;
      ALTER VIEW draft RENAME TO one; CREATE VIEW two AS SELECT a.name AS a, b.name AS b FROM one a, s.one b; COMMIT`);
    await eventually(async () => expect(await rows(`SELECT a, b FROM "S".two`)).toEqual([["Bob", "Ada"]]));
    const schemas = () => rows("SELECT schemaname FROM pg_views WHERE viewname = 'one' ORDER BY 1");
    expect(await schemas()).toEqual([["S"], ["s"]]);
    await client.query(`DROP SCHEMA "S" CASCADE`);
    expect(await schemas()).toEqual([["s"]]);
    await client.query("DROP VIEW s.one");
  });
});
