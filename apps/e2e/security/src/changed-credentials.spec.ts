import { once } from "node:events";
import { type IncomingMessage, request } from "node:http";
import { text } from "node:stream/consumers";
import { type Admin, createAdmin, examineConnections, type ScramMechanism } from "@moldau/client";
import { startRestProxy } from "@moldau/rest-proxy";
import { startCluster, type TestCluster } from "@moldau/testkit";
import { callerOf, eventually, useStallFreeTime } from "@moldau/e2e-support";

useStallFreeTime();

// A password that was changed or removed stops working for PLAIN and for HTTP, also in work that began before.

let cluster: TestCluster;
let admin: Admin;
let proxy: Awaited<ReturnType<typeof startRestProxy>>;

const as = (user: string, password: string) => callerOf(proxy.url, { auth: `${user}:${password}` });
const setPassword = (user: string, password: string, mechanism: ScramMechanism = "SCRAM-SHA-512") =>
  admin.alterUserScramCredentials([{ user, mechanism, password }]);
const remove = (user: string) => admin.alterUserScramCredentials([{ user, mechanism: "SCRAM-SHA-512", delete: true }]);
const membersOf = async (group: string) => (await admin.describeGroups([group]))[0]!.members.length;

beforeAll(async () => {
  cluster = await startCluster({
    direct: true,
    config: {
      "listener.security.protocol.map": "PLAINTEXT:SASL_PLAINTEXT",
      "sasl.enabled.mechanisms": "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512",
      "listener.name.plaintext.plain.sasl.jaas.config":
        'org.apache.kafka.common.security.plain.PlainLoginModule required user_admin="secret";',
      "connection.failed.authentication.delay.ms": "0",
    },
    offsetsTopic: false,
  });
  const { bootstrap } = cluster;
  admin = createAdmin({ bootstrap, sasl: { mechanism: "PLAIN", username: "admin", password: "secret" } });
  const listeners = [{ host: "127.0.0.1", port: 0 }];
  proxy = await startRestProxy({ client: { bootstrap }, listeners, authentication: { required: true, validMs: 0 } });
});
afterAll(async () => {
  await Promise.all([admin.close(), proxy.close()]);
  await cluster.stop();
});

it.each<[ScramMechanism, ScramMechanism]>([
  ["SCRAM-SHA-256", "SCRAM-SHA-512"],
  ["SCRAM-SHA-512", "SCRAM-SHA-256"],
])("after a change for %s alone, PLAIN and HTTP accept only the new password", async (changed, other) => {
  const username = `user-${changed}`;
  const accepts = async (password: string) => {
    const sasl = { mechanism: "PLAIN", username, password } as const;
    const [plain] = await examineConnections({ bootstrap: cluster.bootstrap, sasl });
    return [plain!.error === null, (await as(username, password)("GET /topics")).status];
  };
  for (const mechanism of [changed, other]) await setPassword(username, "old", mechanism);
  expect(await accepts("old")).toEqual([true, 200]);
  await setPassword(username, "new", changed);
  expect(await accepts("old")).toEqual([false, 401]);
  expect(await accepts("new")).toEqual([true, 200]);
});

it("the open connection of a Kafka client ends when its user is removed", async () => {
  await setPassword("kim", "secret");
  const sasl = { mechanism: "SCRAM-SHA-512", username: "kim", password: "secret" } as const;
  const kim = createAdmin({ bootstrap: cluster.bootstrap, sasl });
  try {
    // The first request uses the bootstrap connection.
    for (let request = 0; request < 2; request++) await kim.describeCluster();
    await remove("kim");
    await eventually(() => expect(kim.describeCluster()).rejects.toThrow("authentication failed"));
  } finally {
    await kim.close();
  }
});

it("a stream of records ends when its user is removed", async () => {
  await setPassword("sam", "secret");
  await admin.createTopic({ name: "stream", partitions: 1 });
  const { clusterId } = await admin.describeCluster();
  const url = `${proxy.url}/v3/clusters/${clusterId}/topics/stream/records`;
  const stream = request(url, { method: "POST", auth: "sam:secret", agent: false });
  const record = JSON.stringify({ value: { type: "STRING", data: "x" } });
  stream.write(record);
  const [response] = (await once(stream, "response")) as [IncomingMessage];
  await remove("sam");
  stream.end(record);
  expect((await text(response)).match(/"error_code":\d+/g)).toEqual(['"error_code":200', '"error_code":40101']);
  expect((await admin.listOffsets([{ topic: "stream", partition: 0 }], "latest")).get("stream-0")).toBe(1);
});

it("a consumer instance continues with a new password, and leaves its group when the user is removed", async () => {
  await setPassword("cat", "old");
  await admin.createTopic({ name: "orders", partitions: 1 });
  const instance = "/consumers/cats/instances/c";
  const produce = () => as("admin", "secret")("POST /topics/orders", { records: [{ value: "AQ==" }] });
  const read = (password: string, timeoutMs = 200) =>
    as("cat", password)<{ offset: number }[]>(`GET ${instance}/records?timeout=${timeoutMs}`);
  await as("cat", "old")("POST /consumers/cats", { name: "c", "auto.offset.reset": "earliest" });
  await as("cat", "old")(`POST ${instance}/subscription`, { topics: ["orders"] });
  await produce();
  await eventually(async () => expect((await read("old")).body).toMatchObject([{ offset: 0 }]));

  await setPassword("cat", "new");
  expect((await read("old")).status).toBe(401);
  await produce();
  expect((await read("new", 25_000)).body).toMatchObject([{ offset: 1 }]);

  const waiting = read("new", 25_000);
  await remove("cat");
  expect((await waiting).status).toBe(401);
  await eventually(async () => expect(await membersOf("cats")).toBe(0));
});
