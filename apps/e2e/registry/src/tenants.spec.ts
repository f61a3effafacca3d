import { generateKeyPairSync, sign } from "node:crypto";
import { type Admin, type ClientOptions, createAdmin, createProducer } from "@moldau/client";
import { callerOf, eventually } from "@moldau/e2e-support";
import { type RegistryOptions, type RunningRegistry, startRegistry } from "@moldau/schema-registry";
import { listen, type Listener } from "@moldau/services-kit";
import { startCluster, type TestCluster } from "@moldau/testkit";

// Two nodes serve all tenants. Requests go to the follower, and each test has tenants of its own.

jest.setTimeout(60_000);

const TENANTS = Array.from({ length: 20 }, (_, i) => `team${10 + i}`);
const unusedNames = [...TENANTS];
const TENANT_BYTES_MAX = 20_000;
let cluster: TestCluster;
let root: Admin;
let issuer: Listener;
const { publicKey, privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
let leader: RunningRegistry;
let follower: RunningRegistry;

const clientOf = (username: string): ClientOptions => ({
  bootstrap: cluster.bootstrap,
  sasl: { mechanism: "PLAIN", username, password: "secret" },
});
const start = (user: string, options: Partial<RegistryOptions> = {}) =>
  startRegistry({ client: clientOf(user), host: "127.0.0.1", port: 0, heartbeatIntervalMs: 100, ...options });
const as = (user: string, node = follower) => callerOf(node.url, { auth: `${user}:secret` });
const recordOf = (name: string, type = "int") =>
  JSON.stringify({ type: "record", name, fields: [{ name: "a", type }] });

beforeAll(async () => {
  const users = ["admin", "registry", ...TENANTS.flatMap((name) => [name, `${name}-app`])];
  const passwords = users.map((user) => `user_${user}="secret"`).join(" ");
  const keys = JSON.stringify({ keys: [{ kid: "k", ...publicKey.export({ format: "jwk" }) }] });
  issuer = await listen({ host: "127.0.0.1", port: 0, handle: (_, response) => response.end(keys) });
  cluster = await startCluster({
    offsetsTopic: false,
    direct: true,
    config: {
      "listener.security.protocol.map": "PLAINTEXT:SASL_PLAINTEXT",
      "sasl.enabled.mechanisms": "PLAIN,OAUTHBEARER",
      "sasl.oauthbearer.expected.audience": "kafka",
      "sasl.oauthbearer.expected.issuer": "spec",
      "sasl.oauthbearer.jwks.endpoint.url": issuer.url,
      "listener.name.plaintext.plain.sasl.jaas.config": `org.apache.kafka.common.security.plain.PlainLoginModule required ${passwords};`,
      "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      "super.users": "User:admin",
    },
  });
  root = createAdmin(clientOf("admin"));
  const options = { servesTenants: true, tenantBytesMax: TENANT_BYTES_MAX };
  leader = await start("admin", options);
  follower = await start("admin", { isEligible: false, loadedTenantsMax: 1, ...options });
});

afterAll(async () => {
  await follower.close();
  await leader.close();
  await root.close();
  await cluster.stop();
  await issuer.close();
});

/** Its administrator has the tenant's name. */
async function newTenant(options: Parameters<Admin["createTenant"]>[1] = {}): Promise<string> {
  const name = unusedNames.shift()!;
  await root.createTenant(name, options);
  await root.assignTenantUser(name, `User:${name}`, { admin: true });
  await root.assignTenantUser(name, `User:${name}-app`);
  return name;
}

async function register(user: string, subject: string, body: object, node = follower): Promise<number> {
  const response = await as(user, node)<{ id: number }>(`POST /subjects/${subject}/versions`, body);
  expect([response.status, response.text]).toEqual([200, expect.anything()]);
  return response.body.id;
}

/** Registers a schema under an id that a registry of the tenant has assigned. */
async function importAs(user: string, subject: string, body: { id: number; schema: string; references?: object[] }) {
  expect((await as(user)(`PUT /mode/${subject}`, { mode: "IMPORT" })).status).toBe(200);
  await register(user, subject, body);
}

const topicsOf = async (prefix: string) =>
  (await root.listTopics()).map(({ name }) => name).filter((name) => name.startsWith(prefix));

it("keeps the subjects, ids and settings of tenants apart, also while a node unloads them", async () => {
  const [shop, bank] = [await newTenant(), await newTenant()];
  expect((await as(shop)("GET /subjects")).body).toEqual([]);
  expect(await topicsOf(shop)).toEqual([]);
  const ofShop = await register(shop, "orders-value", { schema: recordOf("Shop") });
  const ofBank = await register(bank, "orders-value", { schema: recordOf("Bank") });
  await as(shop)("PUT /config", { compatibility: "NONE" });

  expect(await topicsOf(shop)).toEqual([`${shop}._schemas`]);
  expect((await as(shop)(`GET /schemas/ids/${ofShop}`)).text).toMatch("Shop");
  expect((await as(bank)("GET /subjects/orders-value/versions/1")).text).toMatch("Bank");
  expect((await as(shop)(`GET /schemas/ids/${ofBank}`)).status).toBe(404);
  expect((await as(bank)("GET /config")).text).toMatch("BACKWARD");
  expect((await as("admin")("GET /config")).text).toMatch("BACKWARD");
  expect(await register(shop, "orders-value", { schema: recordOf("Shop", "string") })).toBe(ofShop + 1);
  expect((await as(`${shop}-app`)(`GET /schemas/ids/${ofShop}`)).status).toBe(403);
  expect((await as(shop)("GET /moldau/traces")).status).toBe(403);
  expect((await as(shop)("GET /metrics")).text).toMatch(/^moldau_registry_loaded_tenants 1$/m);
  // The cluster's users read the tenant's records under the topic's full name.
  expect((await as("admin")(`GET /schemas/ids/${ofBank}?subject=${bank}.orders-value`)).text).toMatch("Bank");
});

it("gives a new tenant nothing of a deleted one with the same prefix", async () => {
  const former = await newTenant({ prefix: "reused." });
  const id = await register(former, "orders-value", { schema: recordOf("Former") });
  await root.deleteTenant(former, { keepTopics: true });
  await root.deleteTopic("reused._schemas");
  await root.forgetTenant(former);
  const next = await newTenant({ prefix: "reused." });

  expect((await as(next, leader)(`GET /schemas/ids/${id}`)).status).toBe(404);
  expect((await as(next)("GET /subjects?deleted=true")).body).toEqual([]);
  await register(next, "orders-value", { schema: recordOf("Next", "string") });
  expect((await as(next)("GET /subjects/orders-value/versions")).body).toEqual([1]);
});

it("shares the topic and the election with a tenant's own registry", async () => {
  const shop = await newTenant();
  const own = await start(shop);
  try {
    expect(await register(shop, "orders-value", { schema: recordOf("First") }, own)).toBe(1);
    expect((await as(shop)("GET /schemas/ids/1")).text).toMatch("First");
    const rejected = await as(shop)("POST /subjects/items-value/versions", { schema: recordOf("Second") });
    expect(rejected.text).toMatch(`the tenant's own registry at ${own.url} is the leader`);
  } finally {
    await own.close();
  }
  const id = await eventually(() => register(shop, "items-value", { schema: recordOf("Second") }));
  const again = await start(shop);
  try {
    expect(await register(shop, "prices-value", { schema: recordOf("Third") }, again)).toBe(id + 1);
  } finally {
    await again.close();
  }
});

it.each([
  [{ partitions: 0 }, "--max-partitions"],
  [{ groups: 0 }, "--max-groups"],
])("names the tenant's limit %j", async (limits, option) => {
  const shop = await newTenant({ limits });
  const { text } = await as(shop)("POST /subjects/orders-value/versions", { schema: recordOf("Shop") });
  expect(text).toMatch(option);
  expect(text).not.toMatch(shop);
  expect((await as(shop)("GET /subjects")).body).toEqual([]);
});

it("names the limit on stored bytes when the reserve of the services is used up", async () => {
  const shop = await newTenant({ limits: { storedBytes: 0 } });
  await register(shop, "orders-value", { schema: recordOf("Shop") });
  await using producer = createProducer(clientOf(shop));
  const headers = [{ name: "padding", value: Buffer.alloc(900_000) }];
  const pad = () => producer.send({ topic: "_schemas", key: '{"keytype":"padding"}', value: null, headers });
  await eventually(() => expect(pad()).rejects.toThrow("--max-stored-bytes"));
  const { status, text } = await as(shop)("POST /subjects/items-value/versions", { schema: recordOf("Item") });
  expect([status, text]).toEqual([422, expect.stringContaining("--max-stored-bytes")]);
  expect(text).not.toMatch(shop);
});

it("bounds the memory of a tenant, which can still read and delete", async () => {
  const shop = await newTenant();
  const large = (name: string) => ({ schema: JSON.stringify({ type: "enum", name, symbols: ["A".repeat(12_000)] }) });
  await register(shop, "first", large("First"));
  expect((await as(shop)("POST /subjects/second/versions", large("Second"))).text).toMatch("moldau.tenant.max.bytes");
  for (const query of ["", "?permanent=true"])
    expect((await as(shop)(`DELETE /subjects/first${query}`)).status).toBe(200);
  await register(shop, "second", large("Second"));

  await using producer = createProducer(clientOf(shop));
  for (const key of ["a", "b", "c"])
    await producer.send({ topic: "_schemas", key: `{"keytype":"${key}"}`, value: `{"a":"${"x".repeat(500_000)}"}` });
  expect((await as(shop)("GET /subjects")).text).toMatch("are not served");
  expect((await as("admin")("GET /subjects")).status).toBe(200);
});

it("lets another node write for the tenants when the leader stops", async () => {
  const shop = await newTenant();
  const options = { servesTenants: true, topic: "_failover", groupId: "failover" };
  const first = await start("admin", options);
  const id = await register(shop, "orders-value", { schema: recordOf("First") }, first);
  const second = await start("admin", options);
  try {
    await first.close();
    expect(await register(shop, "items-value", { schema: recordOf("Second") }, second)).toBe(id + 1);
  } finally {
    await second.close();
  }
});

it("needs only the permissions of the manual, and forwards to a tenant's registry that it trusts", async () => {
  const shop = await newTenant();
  const own = await start(shop);
  await register(shop, "orders-value", { schema: recordOf("First") }, own);
  const options = { servesTenants: true, topic: "_least", groupId: "least", trustedLeaders: [own.url] };
  await expect(start("registry", options)).rejects.toThrow("Describe permission on the cluster");
  const allow = { principal: "User:registry", patternType: "literal", host: "*", permission: "allow" } as const;
  const onTopics = (["create", "read", "write", "describe-configs"] as const).flatMap((operation) =>
    ["_least", `${shop}._schemas`].map((resourceName) => ({ resourceType: "topic", resourceName, operation }) as const),
  );
  const onGroups = ["least", `${shop}.schema-registry`].map(
    (resourceName) => ({ resourceType: "group", resourceName, operation: "read" }) as const,
  );
  const onCluster = { resourceType: "cluster", resourceName: "kafka-cluster", operation: "describe" } as const;
  await root.createAcls([...onTopics, ...onGroups, onCluster].map((acl) => ({ ...allow, ...acl })));
  const node = await start("registry", options);
  try {
    expect(await register(shop, "items-value", { schema: recordOf("Second") }, node)).toBe(2);
    await own.close();
    expect(await register(shop, "prices-value", { schema: recordOf("Third") }, node)).toBeGreaterThan(1_000_000);
  } finally {
    await Promise.all([node.close(), own.close()]);
  }
});

it("knows the tenant of a caller with a token", async () => {
  const shop = await newTenant();
  await register(shop, "orders-value", { schema: recordOf("Shop") });
  const now = Math.floor(Date.now() / 1000);
  const parts = [
    { alg: "ES256", kid: "k" },
    { iss: "spec", aud: "kafka", sub: shop, iat: now, exp: now + 600 },
  ];
  const signed = parts.map((part) => Buffer.from(JSON.stringify(part)).toString("base64url")).join(".");
  const signature = sign("sha256", Buffer.from(signed), { key: privateKey, dsaEncoding: "ieee-p1363" });
  const headers = { authorization: `Bearer ${signed}.${signature.toString("base64url")}` };
  expect((await callerOf(follower.url)("GET /subjects", undefined, headers)).body).toEqual(["orders-value"]);
});

it("does not serve tenants with a tenant's credentials", async () => {
  await expect(start(await newTenant(), { servesTenants: true })).rejects.toThrow("as a user of the tenant");
});

it("serves the schemas of a shared topic, and never takes the owner's id for the reader's", async () => {
  const [owner, reader] = [await newTenant(), await newTenant()];
  const references = [{ name: "Money", subject: "money-value", version: 1 }];
  await importAs(owner, "money-value", { id: 2, schema: recordOf("Money") });
  await importAs(owner, "orders-value", { id: 1, schema: recordOf("Order", "Money"), references });
  await importAs(owner, "secret-value", { id: 3, schema: recordOf("Secret") });
  await importAs(owner, "com.acme.Secret", { id: 4, schema: recordOf("Secret4") });
  await as(owner)("PUT /config/orders-value", { compatibility: "NONE" });
  await as(owner)("PUT /mode/orders-value", { mode: "READWRITE" });
  const newId = await register(owner, "orders-value", { schema: recordOf("Later") });
  for (const id of [1, 3, 4]) await importAs(reader, `own${id}-value`, { id, schema: recordOf(`Own${id}`) });
  await root.createTopic({ name: `${owner}.orders` });
  const offer = { owner, topic: "orders", reader };
  await root.offerTopic(offer);
  await root.acceptTopicOffer({ name: "sales", ...offer });

  const get = (path: string, user = reader) => as(user)<Record<string, unknown>>(`GET ${path}`);
  expect((await get("/subjects")).body).toEqual(["own1-value", "own3-value", "own4-value", "sales-value"]);
  expect((await get("/subjects?shared=false")).body).toHaveLength(3);
  expect((await get("/schemas/ids/1?subject=sales-value")).body).toMatchObject({
    schema: recordOf("Order", "Money"),
    references: [{ name: "Money", subject: "sales~money-value", version: 1 }],
  });
  const expected: [path: string, status: number, text: string][] = [
    ["/subjects/sales~money-value/versions/1", 200, "Money"],
    ["/subjects/sales~secret-value/versions/1", 404, "not found"],
    ["/schemas/ids/1?subject=own1-value", 200, "Own1"],
    ["/schemas/ids/1", 409, "/topics/TOPIC"],
    ["/schemas/ids/1?subject=other-value", 409, "/topics/TOPIC"],
    ["/topics/sales/schemas/ids/1", 200, "Order"],
    ["/topics/own1/schemas/ids/1", 200, "Own1"],
    [`/schemas/ids/${newId}`, 200, "Later"],
    ["/schemas/ids/3", 200, "Own3"],
    ["/schemas/ids/3?subject=sales-value", 409, "does not offer"],
    ["/schemas/ids/4", 409, "ambiguous"],
    ["/schemas?latestOnly=true", 200, "Later"],
  ];
  for (const [path, status, text] of expected) {
    const response = await get(path);
    expect([path, response.status, response.text]).toEqual([path, status, expect.stringContaining(text)]);
    expect(response.text).not.toMatch(/Secret|orders/);
  }
  expect((await get(`/schemas/ids/${newId}?subject=sales-value`, `${reader}-app`)).status).toBe(403);
  expect((await get(`/schemas/ids/${newId}`, `${reader}-app`)).status).toBe(404);
  for (const request of ["POST /subjects/sales-value/versions", "PUT /config/sales-value"] as const)
    expect((await as(reader)(request, { schema: '"string"', compatibility: "FULL" })).status).toBeGreaterThan(400);
  expect((await as(reader)("DELETE /subjects/sales-value")).status).toBeGreaterThan(400);
  expect((await get("/subjects/orders-value/versions", owner)).body).toEqual([1, 2]);

  await root.revokeTopicOffer(offer);
  expect((await get(`/schemas/ids/${newId}`)).status).toBe(404);
  expect((await get("/subjects/sales-value/versions/1")).status).toBe(403);
  expect((await get("/schemas/ids/1?subject=sales-value")).status).toBe(409);
  expect((await get("/subjects")).body).toHaveLength(3);
});
