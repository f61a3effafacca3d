// Views of captured tables. The test writes the events and the marks of a capture itself, so that it can stop within a transaction.
import { eventually, until } from "@moldau/e2e-support";
import { Client } from "pg";
import { committedRecords, Database } from "./testing/database";
import { Fixture, SqlCaller } from "./testing/fixture";

const fixture = new Fixture({ config: { "log.cleaner.backoff.ms": "100" } });
let sql: SqlCaller;
let other: SqlCaller;
let postgresPorts: number[];

const returns = (query: string, rows: unknown[]) => eventually(async () => expect(await sql.rows(query)).toEqual(rows));
const warns = (name: string, text: string | undefined) =>
  eventually(async () =>
    expect(await sql.warningOf(`SELECT * FROM ${name};`)).toEqual(text && expect.stringContaining(text)),
  );

const recordsOf = (topic: string) => committedRecords(fixture, topic);

beforeAll(async () => {
  const postgres = { host: "127.0.0.1", port: 0 };
  const [a, b] = [await fixture.start("a", { postgres }), await fixture.start("b", { postgres })];
  [sql, other, postgresPorts] = [new SqlCaller(a.url), new SqlCaller(b.url), [a.postgresPort!, b.postgresPort!]];
});

describe("with a capture", () => {
  let shop: Database;
  beforeAll(async () => {
    shop = await new Database(fixture, sql, "shop").create(["orders", "lines"]);
    await sql.run(`
      CREATE VIEW total AS SELECT COUNT(*) AS n FROM orders;
      CREATE VIEW filled AS SELECT n AS id, COUNT(*) AS size FROM lines GROUP BY n;
      CREATE VIEW unfilled AS SELECT o.id, o.n FROM orders o LEFT JOIN filled f ON f.id = o.id WHERE f.id IS NULL;
      CREATE VIEW sizes AS SELECT COUNT(*) AS n, SUM(size) AS size FROM filled;`);
  });

  it("changes views, views of views and their topics only at commits", async () => {
    await returns("SELECT * FROM sizes;", [[0, null]]);
    const ids = Array.from({ length: 600 }, (_, id) => id);
    await shop.write("orders", ...ids.map((id): [number, number] => [id, 0]));
    // This view does not wait for the mark, and so shows that the servers have had time for the orders.
    await sql.run("CREATE VIEW eager WITH (partitions=2) AS SELECT COUNT(*) AS n FROM orders;");
    await returns("SELECT * FROM eager;", [[600]]);
    for (const each of [sql, other]) expect(await each.rows("SELECT * FROM total;")).toEqual([[0]]);
    await shop.write("lines", ...ids.map((id): [number, number] => [id, id]));
    await shop.commit();
    await returns("SELECT * FROM sizes;", [[600, 600]]);
    await shop.write("lines", [7]);
    await shop.commit();
    await returns("SELECT * FROM unfilled;", [[7, 0]]);
    await eventually(async () => expect(await recordsOf("UNFILLED")).toEqual([['{"ID":7}', '{"N":0}']]));
    expect((await recordsOf("TOTAL")).map(([, value]) => value)).toEqual(['{"N":0}', '{"N":600}']);
    const [shown] = await sql.run<{ views: { name: string; followsCommits: boolean }[] }>("SHOW VIEWS;");
    expect(shown!.views.filter(({ followsCommits }) => !followsCommits).map(({ name }) => name)).toEqual(["EAGER"]);
  });

  it("shows one commit to a query that reads several views, on each server", async () => {
    const text = "SELECT t.n - s.n - (SELECT COUNT(*) FROM unfilled) AS surplus FROM total t, sizes s";
    const clients = postgresPorts.map((port) => new Client({ host: "127.0.0.1", port, user: "test" }));
    const responses: { surplus: string }[] = [];
    for (const client of clients) await client.connect();
    let isWriting = true;
    const reading = clients.map(async (client) => {
      do responses.push((await client.query<{ surplus: string }>(text)).rows[0]!);
      while (isWriting);
      await client.end();
    });
    for (let step = 1; step <= 10; step++) {
      const row = (step % 2 === 1 ? [999, 999] : [999]) as [number, number?];
      for (const table of ["orders", "lines"]) await shop.write(table, row);
      await shop.commit();
      await returns("SELECT n FROM sizes;", [[599 + (step % 2)]]);
    }
    isWriting = false;
    await Promise.all(reading);
    expect(responses.filter(({ surplus }) => surplus !== "0")).toEqual([]);
    expect(await sql.rows(`${text};`)).toEqual([[0]]);
    expect(await sql.rows("SELECT SUM(size) OVER (ORDER BY id) AS s FROM filled ORDER BY s LIMIT 2;")).toEqual([
      [1],
      [2],
    ]);
  });

  it("warns exactly the readers that depend on a stale table, and keeps its views at the last commit", async () => {
    await shop.write("lines", [8]);
    await shop.write("orders", [600, 0]);
    await shop.commit({ "shop.lines": "lines was truncated." });
    await returns("SELECT * FROM total;", [[601]]);
    await warns("sizes", "lines was truncated.");
    await warns("total", undefined);
    expect(await sql.rows("SELECT * FROM sizes;")).toEqual([[599, 599]]);
    await expect(sql.rows("SELECT t.n, s.n AS m FROM total t, sizes s;")).rejects.toThrow(
      /different commits.*lines was truncated/,
    );
    await shop.commit();
    await returns("SELECT * FROM sizes;", [[598, 598]]);
    await warns("sizes", undefined);
  });

  it("replaces a view in one step for its readers and dependents", async () => {
    const before = (await recordsOf("SIZES")).length;
    await sql.run(
      "CREATE OR REPLACE VIEW filled AS SELECT n AS id, 2 * COUNT(*) AS size, MAX(id) AS last FROM lines WHERE n < 3 GROUP BY n;",
    );
    await eventually(async () => {
      const rows = await other.rows("SELECT COUNT(*) FROM filled;");
      if (![598, 3].includes(Number(rows[0]))) fixture.warnings.push(`a reader saw ${String(rows)} rows`);
      expect(rows).toEqual([[3]]);
    });
    await returns("SELECT * FROM sizes;", [[3, 6]]);
    await shop.write("lines", [2]);
    await shop.commit();
    await returns("SELECT * FROM sizes;", [[2, 4]]);
    expect((await recordsOf("SIZES")).slice(before).map(([, value]) => value)).toEqual([
      '{"N":3,"SIZE":6}',
      '{"N":2,"SIZE":4}',
    ]);
    expect(fixture.warnings).toEqual([]);
  });

  it("drops a table's views and their topics with CASCADE", async () => {
    await sql.run("DROP TABLE lines CASCADE;");
    expect((await fixture.topics()).filter((name) => /^[A-Z]+$/.test(name)).sort()).toEqual(["EAGER", "TOTAL"]);
  });
});

it("removes a row whose time has passed, although the database commits nothing", async () => {
  const database = await new Database(fixture, sql, "timed").create(["offers"]);
  await sql.run(`
    CREATE VIEW offered AS
      SELECT COUNT(*) AS total, COUNT(*) FILTER (WHERE TO_TIMESTAMP(n) > NOW()) AS valid FROM offers;`);
  await returns("SELECT * FROM offered;", [[0, 0]]);
  const seconds = Math.floor(Date.now() / 1000);
  await database.write("offers", [1, seconds + 3], [2, seconds + 3600]);
  await database.commit();
  await returns("SELECT * FROM offered;", [[2, 1]]);
  await warns("offered", undefined);
});

it("warns while a capture writes no marks", async () => {
  await fixture.admin.createTopic({ name: "old-commits", partitions: 1 });
  const mark = { topic: "old-commits", key: "mark", value: '{"capture":"old","offsets":{"old.t":[0]},"stale":{}}' };
  await fixture.producer.send({ ...mark, timestampMs: Date.now() - 3_600_000 });
  await sql.run(`
    CREATE TABLE t (id INT PRIMARY KEY, n INT) WITH (kafka_topic='old.t', partitions=1, change_format='debezium');
    CREATE VIEW silent AS SELECT COUNT(*) AS n FROM t;`);
  await warns("silent", "the capture old has failed or stopped");
  await fixture.producer.send(mark);
  await warns("silent", undefined);
});

it("rejects reads of a view while a capture leaves its table out", async () => {
  const database = await new Database(fixture, sql, "renamed").create(["former", "kept"]);
  await sql.run("CREATE VIEW frozen AS SELECT COUNT(*) AS n FROM former;");
  await warns("frozen", undefined);
  const value = '{"capture":"renamed","offsets":{"renamed.kept":[0]},"stale":{}}';
  await fixture.producer.send({ topic: "renamed-commits", key: "mark", value });
  await warns("former", "no longer writes renamed.former");
  await expect(sql.rows("SELECT * FROM frozen;")).rejects.toThrow("no longer writes renamed.former");
  await warns("kept", undefined);
  await database.commit();
  await warns("frozen", undefined);
});

it("rejects the readers of those views that started after retention had deleted rows", async () => {
  const database = await new Database(fixture, sql, "plain").create(["users"], { isCaptured: false });
  await database.write("users", [1, 0], [2, 0]);
  await sql.run("CREATE VIEW early AS SELECT COUNT(*) AS n FROM users;");
  await returns("SELECT * FROM early;", [[2]]);
  await fixture.admin.deleteRecords([{ topic: "plain.users", partition: 0, beforeOffset: 1 }]);
  expect(JSON.stringify(await sql.run("CREATE VIEW late AS SELECT COUNT(*) AS n FROM users;"))).toContain(
    "moldau capture adopt",
  );
  await expect(sql.rows("SELECT * FROM late;")).rejects.toThrow("moldau capture adopt");
  await warns("users", "moldau capture adopt");
  await warns("early", undefined);
});

it("computes a view again that has missed deletes, or whose source has gained partitions", async () => {
  const configs = {
    "cleanup.policy": "compact",
    "segment.ms": "1",
    "min.cleanable.dirty.ratio": "0",
    "delete.retention.ms": "1",
  };
  const database = await new Database(fixture, sql, "brief").create(["carts"], { configs, isCaptured: false });
  await database.write("carts", [1, 1], [2, 2], [3, 3]);
  await sql.run("CREATE VIEW open AS SELECT * FROM carts; CREATE VIEW worth AS SELECT SUM(n) AS n FROM open;");
  await returns("SELECT * FROM worth;", [[6]]);
  const { id } = await sql.writerOf("OPEN");
  await sql.run(`PAUSE ${id};`);
  await eventually(() => expect(other.rows("SELECT * FROM worth;")).rejects.toThrow("is paused"));
  await database.write("carts", [1], [2]);
  await eventually(async () => {
    await database.write("carts", [3, 4]);
    expect((await recordsOf("brief.carts")).filter(([key]) => key !== '{"id":3}')).toEqual([]);
  });
  await sql.run(`RESUME ${id};`);
  await returns("SELECT * FROM worth;", [[4]]);
  await warns("worth", undefined);

  await fixture.admin.createPartitions("brief.carts", 2);
  await fixture.producer.send({
    topic: "brief.carts",
    partition: 1,
    key: '{"id":9}',
    value: '{"op":"c","after":{"id":9,"n":5}}',
  });
  await returns("SELECT * FROM worth;", [[9]]);
});

it("offers a copy the columns of a replaced view only together with its new rows", async () => {
  const name = "copied";
  const table = `${name}_items`;
  const store = await new Database(fixture, sql, name).create([table]);
  await sql.run(`CREATE VIEW ${name} AS SELECT id, n FROM ${table};`);
  await store.write(table, [1, 1]);
  await store.commit();
  await returns(`SELECT * FROM ${name};`, [[1, 1]]);
  type Offer = { columns: unknown[]; end: { offset: number } };
  const offers: Offer[] = [];
  async function requestCommit(): Promise<void> {
    const body = JSON.stringify({ views: [{ name }], waitMs: 0 });
    const request = { method: "POST", headers: { "content-type": "application/json" }, body };
    const response = await fetch(`${sql.url}/view-copies/commit`, request);
    offers.push(...(((await response.json()) as { views?: Offer[] }).views ?? []));
  }
  const endsWith = (columnCount: number) =>
    offers.filter(({ columns }) => columns.length === columnCount).map(({ end }) => end.offset);
  await until(() => requestCommit().then(() => offers.length > 0));
  // The server holds a request while the view is loaded, so the next ones do not wait for it.
  const pending: Promise<unknown>[] = [
    sql.run(`CREATE OR REPLACE VIEW ${name} AS SELECT id, n, n + 1 AS next FROM ${table};`),
  ];
  await until(() => {
    pending.push(requestCommit());
    return endsWith(3).length > 0;
  });
  await Promise.all(pending);
  expect(Math.min(...endsWith(3))).toBeGreaterThan(Math.max(...endsWith(2)));
});
