import { generateKeyPairSync, sign } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Acl } from "@moldau/client";
import { eventually } from "@moldau/e2e-support";
import { tlsSettingsOf } from "@moldau/services-kit";
import type { QueryGraph, RunningSqlServer } from "@moldau/sql-server";
import { createAuthority, issueCertificate } from "@moldau/tls";
import { Client, type ClientConfig } from "pg";
import { Database } from "./testing/database";
import { Fixture, SqlCaller } from "./testing/fixture";

// Two servers with HTTPS, whose own user has only the ACLs that the manual lists. Requests go to the follower.

const saslOf = (username: string) => ({ mechanism: "PLAIN", username, password: "secret" }) as const;
const passwords = ["admin", "sql", "alice", "bob", "carol"].map((user) => `user_${user}="secret"`).join(" ");
const { publicKey, privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
const folder = mkdtempSync(join(tmpdir(), "moldau-sql-keys-"));
writeFileSync(join(folder, "jwks"), JSON.stringify({ keys: [{ kid: "k", ...publicKey.export({ format: "jwk" }) }] }));
afterAll(() => rmSync(folder, { recursive: true }));
const config = {
  "listener.security.protocol.map": "PLAINTEXT:SASL_PLAINTEXT",
  "sasl.enabled.mechanisms": "PLAIN,OAUTHBEARER",
  "sasl.oauthbearer.expected.audience": "kafka",
  "sasl.oauthbearer.expected.issuer": "spec",
  "sasl.oauthbearer.jwks.endpoint.url": pathToFileURL(join(folder, "jwks")).href,
  "listener.name.plaintext.plain.sasl.jaas.config": `org.apache.kafka.common.security.plain.PlainLoginModule required ${passwords};`,
  "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
  "super.users": "User:admin",
};
const fixture = new Fixture({ config, offsetsTopic: false, direct: true }, saslOf("admin"));
const servers: RunningSqlServer[] = [];
let ca: string;

const as = (user: string) => new SqlCaller(servers[1]!.url, { ca, auth: `${user}:secret` });

function allow(
  user: string,
  operation: Acl["operation"],
  name: string,
  resourceType: Acl["resourceType"] = "topic",
): Acl {
  const pattern = /.\*$/.test(name)
    ? ({ patternType: "prefixed", resourceName: name.slice(0, -1) } as const)
    : ({ patternType: "literal", resourceName: name } as const);
  return { principal: `User:${user}`, operation, resourceType, host: "*", permission: "allow", ...pattern };
}

function tokenOfAlice(lifeSeconds: number): string {
  const now = Math.floor(Date.now() / 1000);
  const claims = { iss: "spec", aud: "kafka", sub: "alice", iat: now - 7200, exp: now + lifeSeconds };
  const parts = [{ alg: "ES256", kid: "k" }, claims];
  const signed = parts.map((part) => Buffer.from(JSON.stringify(part)).toString("base64url")).join(".");
  const signature = sign("sha256", Buffer.from(signed), { key: privateKey, dsaEncoding: "ieee-p1363" });
  return `${signed}.${signature.toString("base64url")}`;
}

const aliceReadsOrders = allow("alice", "read", "orders");
const TOTALS = "SELECT id, total FROM totals ORDER BY id;";
const insertOrders = (amount: number) =>
  as("admin").run([0, 1, 2, 3].map((id) => `INSERT INTO orders VALUES (${id}, ${amount});`).join(""));
const expectTotals = (total: number) =>
  eventually(async () => expect(await as("alice").rows(TOTALS)).toEqual([0, 1, 2, 3].map((id) => [id, total])));

beforeAll(async () => {
  await fixture.admin.createAcls([
    ...(["topic", "group", "transactional-id"] as const).map((type) =>
      allow("sql", "all", "_moldau-sql-default_-*", type),
    ),
    allow("sql", "all", "default_ksql_processing_log"),
    allow("sql", "describe", "kafka-cluster", "cluster"),
    ...(["read", "write", "describe-configs"] as const).map((operation) => allow("sql", operation, "*")),
    aliceReadsOrders,
    allow("alice", "all", "alice-*"),
    allow("bob", "all", "bob-*"),
  ]);
  const authority = await createAuthority("CN=spec");
  const { key, certificate } = await issueCertificate(authority, { subject: "CN=node", addresses: ["127.0.0.1"] });
  ca = authority.certificate;
  const ssl: Record<string, string> = {
    "ssl.keystore.key": key,
    "ssl.keystore.certificate.chain": certificate,
    "ssl.truststore.certificates": ca,
  };
  const client = { ...fixture.client, sasl: saslOf("sql") };
  for (const name of ["a", "b"]) {
    servers.push(
      await fixture.start(name, {
        client,
        tls: tlsSettingsOf((name) => ssl[name]),
        aclCheckIntervalMs: 100,
        postgres: { host: "127.0.0.1", port: 0 },
      }),
    );
  }
  await as("admin").run(`
    CREATE STREAM orders (id INT KEY, amount INT) WITH (kafka_topic='orders', partitions=4, value_format='JSON');
    CREATE STREAM salaries (id INT KEY, amount INT) WITH (kafka_topic='salaries', partitions=4, value_format='JSON');`);
  await as("alice").run(
    "CREATE TABLE totals WITH (kafka_topic='alice-totals') AS SELECT id, SUM(amount) AS total FROM orders GROUP BY id;",
  );
});

it("shares the tasks of a query between the servers, and forwards pull queries", async () => {
  await insertOrders(1);
  await expectTotals(1);
  expect(await as("alice").writerOf("TOTALS")).toMatchObject({ statusCount: { RUNNING: 2 } });
  const { clusterStatus } = (await as("bob").request<{ clusterStatus: object }>("GET /clusterStatus")).body;
  expect(Object.values(clusterStatus)).toMatchObject([{ hostAlive: true }, { hostAlive: true }]);
});

it("serves PostgreSQL's clients with TLS, the cluster's users and their ACLs", async () => {
  const query = async (config: ClientConfig, text: string) => {
    const client = new Client({
      host: "127.0.0.1",
      port: servers[1]!.postgresPort,
      password: "secret",
      ssl: { ca },
      ...config,
    });
    try {
      await client.connect();
      return (await client.query({ text, rowMode: "array" })).rows;
    } catch (error) {
      return (error as { code: string }).code;
    } finally {
      await client.end();
    }
  };
  const join = "SELECT t.id, total FROM totals t JOIN orders o ON o.id = t.id WHERE t.id IN (0, 1, 2, 3) ORDER BY 1";
  expect(await query({ user: "alice" }, join)).toEqual([0, 1, 2, 3].map((id) => [id, "1"]));
  expect(await query({ user: "alice" }, "SELECT relname FROM pg_class ORDER BY 1")).toEqual([["orders"], ["totals"]]);
  expect(await query({ user: "bob" }, "SELECT attname FROM pg_attribute")).toEqual([]);
  expect(await query({ user: "bob" }, join)).toBe("42501");
  expect(await query({ user: "alice" }, "SELECT (SELECT max(amount) FROM salaries)")).toBe("42501");
  expect(await query({ user: "alice" }, "CREATE VIEW leak AS SELECT * FROM salaries")).toBe("42501");
  expect(await query({ user: "alice", password: tokenOfAlice(3600) }, join)).toHaveLength(4);
  expect(await query({ user: "alice", password: "wrong" }, join)).toBe("28P01");
  expect(await query({ user: "alice", ssl: false }, join)).toBe("28000");
});

it("requires authentication, except for probes", async () => {
  const anonymous = new SqlCaller(servers[1]!.url, { ca });
  const lines = [
    "GET /info",
    "GET /graph",
    "GET /status",
    "POST /ksql",
    "POST /query",
    "POST /inserts-stream",
    "POST /statements/parse",
  ];
  for (const line of lines) expect([line, (await anonymous.request(line, {})).status]).toEqual([line, 401]);
  expect((await as("stranger").send("SHOW STREAMS;")).status).toBe(401);
  expect((await anonymous.request("GET /healthcheck")).status).toBe(200);
});

it.each([
  ["alice", "CREATE STREAM s WITH (kafka_topic='alice-copy') AS SELECT * FROM salaries;"],
  ["alice", "CREATE STREAM s WITH (kafka_topic='bob-copy') AS SELECT * FROM orders;"],
  ["alice", "INSERT INTO salaries SELECT * FROM orders;"],
  ["alice", "INSERT INTO orders VALUES (1, 1);"],
  ["alice", "DESCRIBE salaries;"],
  // The errors of these statements would name the columns.
  ["alice", "CREATE STREAM s WITH (kafka_topic='alice-copy') AS SELECT id, amont FROM salaries;"],
  ["alice", "INSERT INTO salaries SELECT id, 'a' AS other FROM orders;"],
  ["alice", "EXPLAIN INSERT INTO salaries SELECT id, 'a' AS other FROM orders;"],
  ["alice", "DROP STREAM salaries;"],
  ["bob", "CREATE STREAM s (id INT KEY) WITH (kafka_topic='orders', value_format='JSON');"],
  ["bob", "CREATE OR REPLACE TABLE totals AS SELECT id, SUM(amount) AS total FROM orders GROUP BY id;"],
  ["bob", "EXPLAIN SELECT * FROM orders EMIT CHANGES;"],
  ["bob", "TERMINATE ALL;"],
  ["bob", "DROP TABLE totals;"],
])("denies %s %s", async (user, statement) => {
  expect(await as(user).send(statement)).toMatchObject({ status: 403, body: { error_code: 40301 } });
});

it.each([TOTALS, "SELECT * FROM orders EMIT CHANGES;", "PRINT orders;"])("denies bob %s", async (query) => {
  expect((await as("bob").query(query)).status).toBe(403);
});

it("shows callers only what they may describe", async () => {
  expect(await as("alice").run("SHOW STREAMS;")).toMatchObject([{ streams: [{ name: "ORDERS" }] }]);
  expect(await as("bob").run("SHOW QUERIES; SHOW TOPICS;")).toMatchObject([{ queries: [] }, { topics: [] }]);
  expect((await as("bob").request<QueryGraph>("GET /graph")).body).toEqual({ topics: [], sources: [], queries: [] });
  expect((await as("alice").request("POST /ksql/terminate", {})).status).toBe(403);
});

it("accepts a token, also for forwarded statements and pull queries", async () => {
  const withToken = (lifeSeconds: number, line: string, ksql: string) => {
    const authorization = `Bearer ${tokenOfAlice(lifeSeconds)}`;
    return new SqlCaller(servers[1]!.url, { ca }).request(line, { ksql }, { authorization });
  };
  expect((await withToken(3600, "POST /query", TOTALS)).body).toHaveLength(5);
  expect((await withToken(3600, "POST /ksql", "RESUME ALL;")).status).toBe(200);
  expect((await withToken(3600, "POST /query", "SELECT * FROM salaries;")).status).toBe(403);
  expect((await withToken(-3600, "POST /query", TOTALS)).status).toBe(401);
});

it("shows the error of a query, which can quote a record, only to callers who may read its sources", async () => {
  await fixture.admin.createAcls([allow("carol", "describe", "*")]);
  await as("admin").run(`
    CREATE STREAM pins (pin INT) WITH (kafka_topic='pins', partitions=1, value_format='JSON');
    SET 'ksql.fail.on.deserialization.error' = 'true';
    CREATE STREAM copies AS SELECT * FROM pins;`);
  await fixture.producer.send({ topic: "pins", value: '{"pin":"confidential"}' });
  const shownTo = async (user: string) => JSON.stringify(await as(user).run("SHOW QUERIES EXTENDED;"));
  await eventually(async () => expect(await shownTo("admin")).toContain("confidential"));
  const shown = await shownTo("carol");
  expect(shown).toContain("requires the read permission");
  expect(shown).not.toContain("confidential");
  await as("admin").run("DROP STREAM copies;");
});

it("suspends a persistent query and ends a push query when their owner loses a permission", async () => {
  const pushed = as("alice").query("SELECT * FROM orders EMIT CHANGES;");
  await eventually(async () => expect(JSON.stringify(await as("alice").run("SHOW QUERIES;"))).toContain("PUSH"));
  await fixture.admin.deleteAcls([{ principal: "User:alice", resourceName: "orders" }]);
  await eventually(async () =>
    expect(await as("admin").writerOf("TOTALS")).toMatchObject({ statusCount: { ERROR: 2 } }),
  );
  await insertOrders(2);
  expect((await as("admin").request<QueryGraph>("GET /graph")).body.queries).toMatchObject([
    { error: expect.stringContaining("User:alice has lost the read permission on the topic orders") },
  ]);
  await expectTotals(1);
  expect((await pushed).text).toMatch(/"error_code":40301.*\n$/);
  await fixture.admin.createAcls([aliceReadsOrders]);
  await expectTotals(3);
});

it("shares a table between the views of two users, and suspends only that of the user who loses it", async () => {
  const database = new Database(fixture, as("admin"), "hr");
  await database.create(["pay"], { configs: { "cleanup.policy": "compact" } });
  const bobReadsPay = allow("bob", "read", "hr.pay");
  await fixture.admin.createAcls([allow("alice", "read", "hr.pay"), bobReadsPay]);
  const pay = (amount: number) => database.write("pay", [1, amount]).then(() => database.commit());
  const sumOf = (user: string) => as(user).rows(`SELECT n FROM ${user}_pay;`);
  await pay(1);
  for (const user of ["alice", "bob"]) {
    const create = `CREATE VIEW ${user}_pay WITH (kafka_topic='${user}-pay') AS SELECT SUM(n) AS n FROM pay;`;
    await eventually(() => as(user).run(create));
    expect(await sumOf(user)).toEqual([[1]]);
    const { id } = await as(user).writerOf(`${user.toUpperCase()}_PAY`);
    expect(JSON.stringify(await as(user).run(`EXPLAIN ${id};`))).toContain("runs in the shared graph");
  }
  for (const select of ["n FROM alice_pay", "a.n FROM alice_pay a, bob_pay b"])
    expect((await as("bob").query(`SELECT ${select};`)).status).toBe(403);
  const derived = "CREATE VIEW taken WITH (kafka_topic='bob-taken') AS SELECT n FROM alice_pay;";
  expect((await as("bob").send(derived)).status).toBe(403);

  await fixture.admin.deleteAcls([{ principal: "User:bob", resourceName: "hr.pay" }]);
  await eventually(async () =>
    expect(await as("admin").writerOf("BOB_PAY")).toMatchObject({ statusCount: { ERROR: 2 } }),
  );
  await pay(2);
  await eventually(async () => expect(await sumOf("alice")).toEqual([[2]]));
  await expect(sumOf("bob")).rejects.toThrow("has failed");
  await fixture.admin.createAcls([bobReadsPay]);
  await eventually(async () => expect(await sumOf("bob")).toEqual([[2]]));
});

it("takes over the statements and the tasks of the leader", async () => {
  await servers[0]!.close();
  await insertOrders(4);
  await expectTotals(7);
  await as("alice").run("DROP TABLE totals DELETE TOPIC;");
  await eventually(async () => expect((await fixture.topics()).filter((name) => /totals/i.test(name))).toEqual([]));
});
