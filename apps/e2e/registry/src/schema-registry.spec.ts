import { get } from "node:http";
import { createAdmin, createConsumer, createProducer } from "@moldau/client";
import { story } from "@moldau/e2e-support";
import { type RunningRegistry, startRegistry } from "@moldau/schema-registry";
import { startCluster, type TestCluster } from "@moldau/testkit";

let cluster: TestCluster;
let registry: RunningRegistry;

beforeAll(async () => {
  // The election does not wait for this delay.
  cluster = await startCluster({ config: { "group.initial.rebalance.delay.ms": "600000" } });
  registry = await start();
});
afterAll(async () => {
  await registry.close();
  await cluster.stop();
});

const start = (url?: string) =>
  startRegistry({
    client: { bootstrap: cluster.bootstrap },
    host: "127.0.0.1",
    port: 0,
    url,
    heartbeatIntervalMs: 100,
    names: ["schemas.example"],
  });

/** The response fields that the tests inspect individually. */
interface Reply {
  error_code?: number;
  message?: string;
  version?: number;
  id?: number;
  guid?: string;
}

async function send(
  method: string,
  path: string,
  body?: unknown,
  headers: Record<string, string> = {},
): Promise<[number, Reply]> {
  const response = await fetch(registry.url + path, {
    method,
    headers: { "content-type": "application/vnd.schemaregistry.v1+json", ...headers },
    body: body === undefined ? undefined : typeof body === "string" ? body : JSON.stringify(body),
  });
  return [response.status, JSON.parse((await response.text()) || "{}") as Reply];
}

const record = (...fields: string[]) =>
  JSON.stringify({ type: "record", name: "Order", fields: fields.map((field) => JSON.parse(field) as object) });
const item = '{"name":"item","type":"string"}';
const count = '{"name":"count","type":"int","default":1}';
const price = '{"name":"price","type":"double"}';
const versions = (subject: string) => `/subjects/${subject}/versions`;

const step = story("the life of a registry, from its first schema to a change of leader");

step("schemas get ids and versions, and are found by each", async () => {
  expect(await send("POST", versions("a"), { schema: record(item) })).toMatchObject([200, { id: 1, version: 1 }]);
  expect(await send("POST", versions("a"), { schema: record(item, count) })).toMatchObject([
    200,
    { id: 2, version: 2 },
  ]);
  // The same text with other spaces, and in another subject.
  const spaced = JSON.stringify(JSON.parse(record(item)), null, 2);
  expect(await send("POST", versions("a"), { schema: spaced })).toMatchObject([200, { id: 1, version: 1 }]);
  expect(await send("POST", versions("a%2Fb"), { schema: record(item) })).toMatchObject([
    200,
    { id: 1, subject: "a/b" },
  ]);

  expect(await send("GET", "/subjects")).toEqual([200, ["a", "a/b"]]);
  expect(await send("GET", versions("a"))).toEqual([200, [1, 2]]);
  expect(await send("GET", `${versions("a")}/latest`)).toMatchObject([
    200,
    { subject: "a", version: 2, id: 2, schemaType: "AVRO", schema: record(item, count) },
  ]);
  expect(await send("GET", "/schemas/ids/1")).toMatchObject([200, { schemaType: "AVRO", schema: record(item) }]);
  expect(await send("GET", "/schemas/ids/1/versions")).toEqual([
    200,
    [
      { subject: "a", version: 1 },
      { subject: "a/b", version: 1 },
    ],
  ]);
  expect(await send("POST", "/subjects/a", { schema: spaced })).toMatchObject([200, { id: 1, version: 1 }]);
});

step("schemas must fit the older ones, as the level demands", async () => {
  await send("POST", versions("b"), { schema: record(item) });
  const [status, rejected] = await send("POST", versions("b"), { schema: record(item, price) });
  expect([status, rejected.error_code]).toEqual([409, 40901]);
  expect(rejected.message).toMatch(/incompatible.*price.*oldSchemaVersion: 1.*BACKWARD/);
  const test = (query: string) =>
    send("POST", `/compatibility${versions("b")}/latest${query}`, { schema: record(item, price) });
  expect(await test("")).toEqual([200, { is_compatible: false }]);
  expect(await test("?verbose=true")).toHaveProperty("1.messages.0", expect.stringContaining("price"));
  expect(await send("PUT", "/config/b", { compatibility: "forward" })).toEqual([200, { compatibility: "FORWARD" }]);
  expect(await send("POST", versions("b"), { schema: record(item, price) })).toMatchObject([200, { version: 2 }]);
  expect(await send("GET", "/config/a")).toMatchObject([404, { error_code: 40408 }]);
  expect(await send("GET", "/config/a?defaultToGlobal=true")).toEqual([200, { compatibilityLevel: "BACKWARD" }]);
});

step("schemas may use others by reference, which then cannot be deleted", async () => {
  await send("POST", versions("item"), { schema: '{"type":"record","name":"shop.Item","fields":[]}' });
  const schema = record('{"name":"item","type":"shop.Item"}');
  const references = [{ name: "shop.Item", subject: "item", version: 1 }];
  expect(await send("POST", versions("order"), { schema })).toMatchObject([422, { error_code: 42201 }]);
  expect(await send("POST", versions("order"), { schema, references })).toMatchObject([200, { schema, references }]);
  expect(await send("DELETE", "/subjects/item")).toMatchObject([422, { error_code: 42206 }]);
});

step("schemas are deleted one by one as the latest", async () => {
  for (const schema of ['"int"', '"long"']) await send("POST", versions("d"), { schema });
  expect(await send("DELETE", `${versions("d")}/latest`)).toEqual([200, 2]);
  expect(await send("DELETE", `${versions("d")}/latest`)).toEqual([200, 1]);
});

step("schemas are deleted in two steps, and come back with a new version", async () => {
  for (const schema of ['"int"', '"long"']) await send("POST", versions("c"), { schema });
  expect(await send("DELETE", "/subjects/c?permanent=true")).toMatchObject([404, { error_code: 40405 }]);
  expect(await send("DELETE", `${versions("c")}/1`)).toEqual([200, 1]);
  expect(await send("GET", versions("c"))).toEqual([200, [2]]);
  expect(await send("DELETE", "/subjects/c")).toEqual([200, [2]]);
  expect(await send("GET", versions("c"))).toMatchObject([404, { error_code: 40401 }]);
  const [, again] = await send("POST", versions("c"), { schema: '"int"' });
  expect(again.version).toBe(3);
  expect(await send("GET", `${versions("c")}?deleted=true`)).toEqual([200, [2, 3]]);
  await send("DELETE", "/subjects/c");
  expect(await send("DELETE", "/subjects/c?permanent=true")).toEqual([200, [2, 3]]);
  expect((await send("GET", "/subjects?deleted=true"))[1]).not.toContain("c");
});

step.each([
  ["GET", "/subjects/nobody/versions", undefined, 404, 40401, /'nobody' not found/],
  ["GET", "/subjects/a/versions/9", undefined, 404, 40402, /Version 9 not found/],
  ["GET", "/subjects/a/versions/0", undefined, 422, 42202, /not a valid version/],
  ["GET", "/schemas/ids/999", undefined, 404, 40403, /Schema 999 not found/],
  ["POST", versions("x"), { schema: "{" }, 422, 42201, /not JSON: line 1/],
  ["POST", versions("x"), { schema: "x", schemaType: "XML" }, 422, 42201, /XML.*AVRO/],
  ["POST", versions("x"), "{", 400, 400, /not JSON/],
  ["PUT", "/config", { compatibility: "SOME" }, 422, 42203, /Valid values are none, backward/],
  ["POST", versions("x"), { schema: { type: "int" } }, 400, 400, /schema must be a string/],
  ["POST", versions("x"), { references: [{ name: "a" }] }, 422, 42201, /references\[0].subject must be given/],
  ["POST", versions("a%00"), { schema: '"int"' }, 422, 42208, /control character/],
  ["POST", versions("x"), { schema: '"int"', id: 5 }, 422, 42205, /not in import mode/],
  ["PUT", "/subjects", {}, 405, 405, /Not Allowed/],
])("a request is rejected", async (method, path, body, status, code, message) => {
  const [got, error] = await send(method, path, body);
  expect([got, error.error_code]).toEqual([status, code]);
  expect(error.message).toMatch(message);
});

step("a request from a page of another site is rejected", async () => {
  expect((await send("DELETE", "/subjects/a", undefined, { origin: "http://evil.example" }))[0]).toBe(403);
  expect((await send("GET", "/subjects", undefined, { origin: registry.url }))[0]).toBe(200);
});

step.each([
  ["localhost:8081", 200],
  ["host.docker.internal:8081", 200],
  ["[::1]:8081", 200],
  ["schemas.example", 200],
  ["rebound.example:8081", 403],
])("a request to a host gets its status", async (host, status) => {
  // `fetch` does not let programs choose this header.
  const got = await new Promise((resolve, reject) => {
    get(`${registry.url}/subjects`, { headers: { host } }, (answer) => resolve(answer.resume().statusCode)).on(
      "error",
      reject,
    );
  });
  expect(got).toBe(status);
});

step("a request with a schema that is too large for the topic is rejected, and the next one is written", async () => {
  const metadata = { properties: { doc: "x".repeat(2_000_000) } };
  const [, large] = await send("POST", versions("x"), { schema: '"int"', metadata });
  expect([large.error_code, large.message]).toEqual([42209, expect.stringMatching(/max.message.bytes/)]);
  expect(await send("POST", versions("x"), { schema: '"int"' })).toMatchObject([200, { version: 1 }]);
});

step("a request that is too large gets a response", async () => {
  expect((await send("POST", versions("x"), "x".repeat(5 * 1024 * 1024)))[0]).toBe(413);
});

step("the topic has the keys of Confluent's registry, and its records are read", async () => {
  await send("POST", versions("keys"), { schema: '"bytes"' });
  const consumer = createConsumer({ bootstrap: cluster.bootstrap, isolation: "read_committed" });
  await consumer.assign([{ topic: "_schemas", partition: 0, offset: "earliest" }]);
  const keys: string[] = [];
  while (!keys.some((key) => key.includes('"keys"'))) {
    for (const { key } of await consumer.poll(1_000)) keys.push(Buffer.from(key!).toString());
  }
  await consumer.close();
  expect(keys).toContain('{"keytype":"SCHEMA","subject":"keys","version":1,"magic":1}');
  expect(keys).toContain('{"keytype":"CONFIG","subject":"b","magic":0}');

  // Records of other registries, in the formats of older and newer releases.
  const producer = createProducer({ bootstrap: cluster.bootstrap });
  const write = (key: string, value: string | null) => producer.send({ topic: "_schemas", partition: 0, key, value });
  await write("not JSON", "hello");
  await write('{"keytype":"NOOP","magic":0}', null);
  await write('{"keytype":"SOMETHING_NEW","magic":0}', '{"x":1}');
  const value = '{"subject":"theirs","version":4,"id":77,"md5":"x","schema":"\\"float\\"","deleted":false}';
  await write('{"keytype":"SCHEMA","subject":"theirs","version":4,"magic":1}', value);
  await producer.close();
  for (let status = 0; status !== 200;) [status] = await send("GET", `${versions("theirs")}/4`);
  expect(await send("POST", versions("mine"), { schema: '"boolean"' })).toMatchObject([200, { id: 78 }]);
});

step("a context has its own ids and settings, and an alias stands for its subject", async () => {
  const [, { guid }] = await send("POST", `/contexts/eu${versions("only")}`, { schema: '"double"' });
  expect(await send("GET", "/contexts/.eu/subjects")).toEqual([200, [":.eu:only"]]);
  expect(await send("GET", `/schemas/guids/${guid}/ids`)).toEqual([200, [{ context: ".eu", id: 1 }]]);
  await send("PUT", "/config/nick", { alias: ":.eu:only" });
  for (const path of ["/schemas/ids/1?subject=only", "/contexts/eu/schemas/ids/1", `${versions("nick")}/-1`]) {
    expect(await send("GET", path)).toMatchObject([200, { schema: '"double"' }]);
  }
  await send("PUT", "/contexts/eu/mode", { mode: "READONLY" });
  expect(await send("DELETE", "/subjects/nick")).toMatchObject([422, { error_code: 42205 }]);
  expect(await send("GET", "/mode")).toEqual([200, { mode: "READWRITE" }]);
  expect(await send("DELETE", "/contexts/eu")).toMatchObject([422, { error_code: 42211 }]);
});

step("associations name the subjects of a topic, and a strong one takes its subject with it", async () => {
  const ofTopic = "/associations/resources/-/sales?resourceType=topic&associationType=value";
  expect(await send("GET", ofTopic)).toEqual([200, []]);
  const resource = { resourceName: "sales", resourceNamespace: "shop", resourceId: "t1" };
  const associations = [{ associationType: "key", schema: { schema: '"int"' } }, { schema: { schema: '"long"' } }];
  expect((await send("POST", "/associations?dryRun=true", { ...resource, associations }))[0]).toBe(200);
  expect(await send("GET", ofTopic)).toEqual([200, []]);
  expect(await send("POST", "/associations", { ...resource, associations })).toMatchObject([
    200,
    { associations: [{ schema: { id: 1 } }, { schema: { id: 2 }, lifecycle: "STRONG", frozen: true }] },
  ]);
  const subject = ":.shop:sales-value";
  expect(await send("GET", ofTopic)).toMatchObject([200, [{ subject }]]);
  expect(await send("DELETE", `/subjects/${subject}`)).toMatchObject([409, { error_code: 40904 }]);
  const other = { ...resource, resourceName: "copy", resourceId: "t2" };
  const requests = [subject, "a"].map((name) => ({ ...other, associations: [{ opType: "CREATE", subject: name }] }));
  const weak = { result: { associations: [{ subject: "a", lifecycle: "WEAK" }] } };
  expect(await send("POST", "/associations:batchMutate", { requests })).toMatchObject([
    207,
    { results: [{ error: { error_code: 40905 } }, weak] },
  ]);
  expect(await send("POST", "/associations:batchGet", { requests: [other] })).toMatchObject([207, { results: [weak] }]);
  expect(await send("DELETE", "/associations/resources/t1")).toMatchObject([409, { error_code: 40908 }]);
  expect((await send("DELETE", "/associations/resources/t1?cascadeLifecycle=true"))[0]).toBe(204);
  expect(await send("GET", "/contexts/shop/subjects?deleted=true")).toEqual([200, []]);
});

step("an encryption key is never replaced, not even while it is deleted", async () => {
  const keks = "/dek-registry/v1/keks";
  const dek = `${keks}/k/deks/a`;
  await send("POST", keks, { name: "k", kmsType: "local-kms", kmsKeyId: "id" });
  expect(await send("GET", dek)).toMatchObject([404, { error_code: 40470 }]);
  await send("POST", dek, { encryptedKeyMaterial: "one" });
  await send("POST", `${keks}/k/deks`, { subject: "a", version: 2, encryptedKeyMaterial: "two" });
  expect(await send("DELETE", `${keks}/k`)).toMatchObject([422, { error_code: 42272 }]);
  await send("DELETE", dek);
  expect(await send("POST", dek, { encryptedKeyMaterial: "other" })).toMatchObject([409, { error_code: 40971 }]);
  await send("POST", `${dek}/undelete`);
  expect(await send("GET", dek)).toMatchObject([200, { encryptedKeyMaterial: "one" }]);
  expect(await send("GET", `${dek}/versions/latest`)).toMatchObject([
    200,
    { version: 2, ts: expect.any(Number) as number },
  ]);
});

step("a late record of a former leader is not admitted, and cannot survive compaction", async () => {
  const key = '{"keytype":"SCHEMA","subject":"a","version":1,"magic":1}';
  const producer = createProducer({ bootstrap: cluster.bootstrap });
  const value = JSON.stringify({ subject: "a", version: 1, id: 1, schema: '"null"' });
  const { offset } = await producer.send({ topic: "_schemas", key, value });
  const consumer = createConsumer({ bootstrap: cluster.bootstrap });
  await consumer.assign([{ topic: "_schemas", partition: 0, offset: offset + 1 }]);
  const [repair] = await consumer.poll(20_000);
  await Promise.all([producer.close(), consumer.close()]);
  expect(Buffer.from(repair!.key!).toString()).toBe(key);
  expect(JSON.parse(Buffer.from(repair!.value!).toString())).toMatchObject({ id: 1, schema: record(item) });
  expect(await send("GET", "/schemas/ids/1")).toMatchObject([200, { schema: record(item) }]);
});

step("a second node forwards changes, reads them at once, and leads when the first has stopped", async () => {
  const before = await send("GET", "/schemas");
  const first = registry;
  registry = await start();
  expect(await send("GET", "/schemas")).toEqual(before);
  const ids = new Set<number | undefined>();
  const add = async (size: number): Promise<void> => {
    const schema = JSON.stringify({ type: "fixed", name: "F", size });
    const [, { id }] = await send("POST", versions(`f${size}`), { schema });
    expect(await send("GET", `${versions(`f${size}`)}/latest`)).toMatchObject([200, { id, schema }]);
    ids.add(id);
  };
  await Promise.all([1, 2, 3, 4].map(add));
  expect(await (await fetch(`${registry.url}/metrics`)).text()).toContain("moldau_registry_forwarded_total 4");
  await Promise.all([first.close(), ...[5, 6, 7, 8].map(add)]);
  await add(9);
  expect(ids.size).toBe(9);
  expect(await send("GET", "/readyz")).toMatchObject([200, { role: "leader" }]);
});

step("a node with the URL of another replaces it", async () => {
  const first = registry;
  registry = await start(first.url);
  await expect(first.failed).rejects.toThrow(/another node advertises/);
  await first.close();
  expect((await send("PUT", "/config/z", { compatibility: "FULL" }))[0]).toBe(200);
});

step("a topic whose old records would be deleted is rejected", async () => {
  const admin = createAdmin({ bootstrap: cluster.bootstrap });
  const setPolicy = (value: string) =>
    admin.alterConfigs({ type: "topic", name: "_schemas" }, { "cleanup.policy": value });
  await setPolicy("delete");
  await expect(start()).rejects.toThrow(/cleanup.policy=delete; it needs one partition and cleanup.policy=compact/);
  await setPolicy("compact");
  await admin.close();
});
