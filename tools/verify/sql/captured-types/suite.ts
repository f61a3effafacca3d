// Types and tables whose events need more than Debezium's schemas tell. A view and a query on the port must each return
// PostgreSQL's text for a real capture, or fail with the remedy.
import { Client } from "pg";
import { eventually } from "../../../support/cluster";
import { findPostgres } from "../../../support/connect/postgres-server";
import { describeUnless } from "../../../support/suites";
import { Site, urlOf, WAIT } from "../view-copies/site";

const TABLES = `
  SET TIME ZONE 'UTC';
  CREATE TABLE hosts (id INT PRIMARY KEY, rent MONEY, price NUMERIC(10, 2), ip INET, net CIDR, opens TIMETZ, facts JSONB, ends DATE, until TIMESTAMP);
  INSERT INTO hosts VALUES
    (1, 10, 10, '10.0.0.1', '10.0.0.1', '10:00:00+00', '[{"a": 1}]', 'infinity', '-infinity'),
    (2, -0.07, 0.07, '10.0.0.1/8', '10.0.0.0/8', '10:00:00.25+05:30', '1', '2024-01-01', NULL),
    (3, 1234567.89, 1234567.89, 'FE80:0::1', 'fe80::/64', '23:00:01-08', 'null', NULL, NULL),
    (7, NULL, 9999.99, '10.0.0.1/32', NULL, NULL, NULL, NULL, NULL);
  CREATE TABLE ranks (id INT PRIMARY KEY, places INT[]);
  INSERT INTO ranks VALUES (1, '{5,6}');
  CREATE TABLE shelves (id INT PRIMARY KEY);
  CREATE TABLE vaults (PRIMARY KEY (id)) INHERITS (shelves);
  CREATE TABLE visits (id INT PRIMARY KEY) PARTITION BY RANGE (id);
  CREATE TABLE first_visits PARTITION OF visits FOR VALUES FROM (0) TO (10);
  INSERT INTO shelves VALUES (1);
  INSERT INTO vaults VALUES (2);
  INSERT INTO visits VALUES (3)`;

const site = new Site({ isSplit: false, sharesDatabase: true });
let [database, port] = [] as unknown as [Client, Client];
let viewCount = 0;

/** A decimal without a fixed scale has no trailing zeros on the port. */
async function rows(client: Client, text: string): Promise<string[]> {
  const parse = (value: string) => (/^-?\d+\.\d+$/.test(value) ? value.replace(/\.?0+$/, "") : value);
  const result = await client.query({ text, types: { getTypeParser: () => parse }, rowMode: "array" });
  return result.rows.map((row) => JSON.stringify(row)).sort();
}

/** Returns the query that reads the new view. */
async function viewOf(query: string): Promise<string> {
  const name = `view_${++viewCount}`;
  await port.query(`CREATE VIEW ${name} AS ${query}`);
  return `SELECT * FROM ${name}`;
}

async function expectRowsOf(query: string, text: string): Promise<void> {
  const expected = await rows(database, query);
  await eventually(async () => expect(await rows(port, text)).toEqual(expected), WAIT);
}

const expectFailure = (read: () => Promise<unknown>, reason: string) =>
  eventually(() => expect(read()).rejects.toThrow(reason), WAIT);

describeUnless(findPostgres() === undefined && "PostgreSQL is not installed")("a capture's types", () => {
  beforeAll(async () => {
    await site.start();
    await site.source.query(TABLES);
    await site.moldau(0, "capture", "create", "types", urlOf(site.source));
    await site.sql("CREATE TABLES FROM CAPTURE types;");
    [database, port] = [
      new Client(urlOf(site.source)),
      new Client(`postgresql://a@127.0.0.1:${site.serverPort}/postgres`),
    ];
    await Promise.all([database.connect(), port.connect()]);
  });
  afterAll(async () => {
    await Promise.allSettled([database, port].map(async (client) => client.end()));
    await site.stop();
  });

  test.each([
    "SELECT id, (rent / 3 * 3)::numeric AS a, (rent * 0.0125)::numeric AS b, rent / (rent * 4) AS c FROM hosts",
    "SELECT (sum(rent) / 7)::numeric AS a, max(rent)::numeric::text AS b FROM hosts",
    "SELECT id, price / 3 AS a, price / id * id AS b, id * 100.0 / 7 AS c, 1 / price::numeric(3, 2) AS d FROM hosts WHERE id = 2",
    "SELECT id, price / 7 AS a, price / 0.003 AS b, id::numeric / 3 AS c FROM hosts",
    "SELECT avg(price) AS a, avg(id) AS b, sum(price) / count(rent) AS c FROM hosts",
    "SELECT id, ip, ip::text AS a, net::text AS b, ip = net AS c, ip IN ('10.0.0.1/32', '9.9.9.9') AS d, net = '10.0.0.1' AS e FROM hosts",
    "SELECT ip, count(*) AS n, count(DISTINCT net) AS nets FROM hosts GROUP BY ip",
    "SELECT a.id, b.id AS other FROM hosts a JOIN hosts b ON a.ip = b.net",
    "SELECT id, opens, opens::text AS a FROM hosts",
    "SELECT id, facts -> 0 ->> 'a' AS a, facts #> '{0}' AS b, facts -> 1 AS c FROM hosts",
    "SELECT id, places[1] AS a FROM ranks",
    "SELECT id FROM ONLY shelves",
    "SELECT id FROM visits",
  ])("returns PostgreSQL's rows for %s", async (query) => {
    await expectRowsOf(query, query);
    await expectRowsOf(query, await viewOf(query));
  });

  test.each([
    ["SELECT rent::text AS a FROM hosts", "NUMERIC first"],
    ["SELECT ip || '' AS a FROM hosts", "Cast it to TEXT"],
    ["SELECT id FROM hosts WHERE ip = 'FE80::1'", "cast the column to TEXT"],
    ["SELECT id FROM hosts WHERE opens = '10:00+00'", "can only be selected"],
    ["SELECT id, facts -> 0 AS a FROM hosts", "write #>"],
    ["SELECT id FROM shelves", "INHERITS"],
    ["SELECT id FROM ONLY visits", "is partitioned"],
  ])("rejects %s", async (query, reason) => {
    await expectFailure(() => rows(port, query), reason);
    const view = viewOf(query);
    view.catch(() => undefined);
    // The error of a view quotes no value, and so may lack the remedy.
    await eventually(
      () => expect(view.then((text) => rows(port, text))).rejects.toThrow(new RegExp(`${reason}|cannot be read`)),
      WAIT,
    );
  });

  test("names the infinities over HTTP", async () =>
    expect(await site.servers[0]!.rows("SELECT ends, until FROM hosts WHERE id = 1;")).toEqual([
      '["infinity","-infinity"]',
    ]));

  test("rejects reads of a view while an array has other bounds", async () => {
    const text = await viewOf("SELECT id, places[1] AS a FROM ranks");
    await database.query("UPDATE ranks SET places = '[0:1]={5,6}'");
    await expectFailure(() => rows(port, text), "cannot be read");
  });
});
