// The statements about connectors, on the testkit's SQL server and Connect worker, which require authentication.
import { eventually } from "@moldau/e2e-support";
import { startCluster, type TestCluster } from "@moldau/testkit";
import { SqlCaller } from "./testing/fixture";

let cluster: TestCluster;
let sql: SqlCaller;

jest.setTimeout(90_000);
beforeAll(async () => {
  cluster = await startCluster({ sasl: true, sql: true, connect: true });
  const { username, password } = cluster.client.sasl!;
  sql = new SqlCaller(cluster.sqlUrl!, { auth: `${username}:${password}` });
});
afterAll(() => cluster.stop());

const CREATE = `CREATE SOURCE CONNECTOR IF NOT EXISTS \`my/users\` WITH ( \\
  'connector.class' = 'DatagenConnector', "kafka.topic" = 'users', 'quickstart' = 'users', 'iterations' = 3,
  'value.converter' = 'org.apache.kafka.connect.json.JsonConverter', 'value.converter.schemas.enable' = false,
  'consumer.override.ssl.key.password' = 'hunter2');`;

it("creates, lists, describes and drops a connector", async () => {
  const created = await sql.send(CREATE);
  expect(created.body).toMatchObject([{ "@type": "connector_info", info: { name: "my/users", type: "source" } }]);
  expect(created.text).not.toContain("hunter2");
  expect(await sql.run(CREATE)).toMatchObject([{ "@type": "warning_entity" }]);
  expect((await sql.send(CREATE.replace("IF NOT EXISTS", ""))).text).toContain("already exists");
  await eventually(() =>
    sql.run("CREATE STREAM users (userid STRING) WITH (kafka_topic='users', value_format='JSON');"),
  );
  expect(await sql.rows("SELECT userid FROM users EMIT CHANGES LIMIT 1;")).toEqual([[expect.stringMatching(/^User/)]]);
  await eventually(async () =>
    expect(await sql.run("SHOW SOURCE CONNECTORS; SHOW SINK CONNECTORS; DESCRIBE CONNECTOR `my/users`;")).toMatchObject(
      [
        { connectors: [{ name: "my/users", className: "DatagenConnector", state: "RUNNING (1/1 tasks RUNNING)" }] },
        { connectors: [] },
        { status: { connector: { state: "RUNNING" } }, topics: ["users"], sources: [{ name: "USERS" }] },
      ],
    ),
  );
  expect((await sql.send("SHOW CONNECTOR PLUGINS;")).text).toMatch(/"className":"[\w.]*DatagenConnector"/);
  expect(await sql.run("DROP CONNECTOR `my/users`; DROP CONNECTOR IF EXISTS `my/users`;")).toMatchObject([
    { "@type": "drop_connector", connectorName: "my/users" },
    { "@type": "warning_entity" },
  ]);
});

it.each([
  ["CREATE SINK CONNECTOR c WITH ('connector.class' = 'Missing', 'db.password' = 'hunter2');", /Missing/],
  ["CREATE SINK CONNECTOR c WITH ('db.password' = 'hunter2');", /connector\.class' is missing/],
  ["CREATE SINK CONNECTOR c WITH ('db.password' = hunter2);", /line 1:47: Syntax error/],
  ["CREATE SYNC CONNECTOR c WITH ('db.password' = 'hunter2');", /Syntax error/],
  ["DESCRIBE CONNECTOR missing;", /does not exist/],
])("rejects %s without repeating its secret", async (statement, message) => {
  const { body, text } = await sql.send(statement);
  expect(body).toMatchObject({ error_code: 40001, message: expect.stringMatching(message) });
  expect(text).not.toContain("hunter2");
});
