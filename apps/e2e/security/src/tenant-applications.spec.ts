import { KafkaError } from "@moldau/base";
import {
  type Acl,
  type Admin,
  type ClientOptions,
  createAdmin,
  createConsumer,
  createProducer,
  createWorker,
  RejectedJobError,
} from "@moldau/client";
import { until } from "@moldau/e2e-support";
import { startCluster, type TestCluster } from "@moldau/testkit";

// What a tenant's administrator and applications do. tools/verify/tenants tries to cross the border with every API.

let cluster: TestCluster;
let [root, shop, bank]: Admin[] = [];
const PASSWORD = "secret";

function as(username: string): ClientOptions {
  return { bootstrap: cluster.bootstrap, sasl: { mechanism: "SCRAM-SHA-256", username, password: PASSWORD } };
}

beforeAll(async () => {
  cluster = await startCluster({
    sasl: { users: { ada: PASSWORD, ben: PASSWORD, outsider: PASSWORD } },
    config: {
      "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      "delegation.token.secret.key": "the secret of the tokens",
    },
  });
  root = createAdmin(cluster.client);
  for (const [tenant, user] of Object.entries({ shop: "ada", bank: "ben" })) {
    await root.createTenant(tenant);
    await root.assignTenantUser(tenant, `User:${user}`, { admin: true });
  }
  [shop, bank] = [createAdmin(as("ada")), createAdmin(as("ben"))];
  for (const admin of [shop, bank]) await admin.createTopic({ name: "orders", partitions: 1 });
});
afterAll(async () => {
  await Promise.all([root!.close(), shop!.close(), bank!.close()]);
  await cluster.stop();
});

const topicsOf = async (admin: Admin) =>
  (await admin.listTopics()).map(({ name }) => name).filter((name) => name.endsWith("orders"));
const createUser = async (user: string) =>
  (await shop!.alterUserScramCredentials([{ user, mechanism: "SCRAM-SHA-256", password: PASSWORD }]))[0]!.error?.code;
const allow = (principal: string, resourceType: Acl["resourceType"], resourceName: string): Acl => ({
  principal,
  host: "*",
  permission: "allow",
  operation: "all",
  resourceType,
  resourceName,
  patternType: "literal",
});

it("gives each tenant its own topics, and the cluster's administrator the full names", async () => {
  expect([await topicsOf(shop!), await topicsOf(bank!)]).toEqual([["orders"], ["orders"]]);
  expect((await topicsOf(root!)).sort()).toEqual(["bank.orders", "shop.orders"]);
  await expect(shop!.createTopic({ name: "orders" })).rejects.toThrow("'orders' already exists");
});

it("shows a tenant its own clients with its own names, and a user without permissions only itself", async () => {
  await using till = createProducer({ ...as("ada"), clientId: "till" });
  await using teller = createProducer({ ...as("ben"), clientId: "teller" });
  await using outsider = createAdmin({ ...as("outsider"), clientId: "curious" });
  await outsider.listTopics();
  for (const admin of [shop!, bank!]) await admin.createTopic({ name: "sales", partitions: 1 });
  for (const producer of [till, teller]) await producer.send({ topic: "sales", value: "1" });
  const writersOf = async (admin: Admin, topic: string) =>
    (await admin.listClients({ topic }))!.clients.map(({ clientId, topics }) => [clientId, topics[0]!.name]);
  expect([await writersOf(shop!, "sales"), await writersOf(shop!, "bank.sales")]).toEqual([[["till", "sales"]], []]);
  expect(await writersOf(root!, "bank.sales")).toEqual([["teller", "bank.sales"]]);

  const ofShop = (await shop!.listClients({ activity: true }))!;
  expect(JSON.stringify(ofShop)).not.toMatch(/teller|curious|bank|shop\./);
  expect(ofShop.activity).toMatchObject({ topics: [{ name: "sales", clients: 1 }], nodes: [] });
  expect((await outsider.listClients())!.clients).toMatchObject([{ clientId: "curious", gateways: [] }]);
  await expect(outsider.listClients({ limit: -1 })).rejects.toThrow("limit must be a whole number");
});

it("lists a client with a wrong password, but not as the user that it claims to be, and one that is denied a topic", async () => {
  const sasl = { mechanism: "SCRAM-SHA-256", username: "ada", password: "outdated" } as const;
  await using stale = createAdmin({ bootstrap: cluster.bootstrap, sasl, clientId: "stale" });
  await using denied = createAdmin({ ...as("outsider"), clientId: "denied" });
  await expect(stale.listTopics()).rejects.toThrow();
  await expect(denied.describeTopics(["bank.orders"])).rejects.toThrow();
  const failing = async () => {
    const lists = await Promise.all([
      root!.listClients({ clientId: "stale" }),
      root!.listClients({ topic: "bank.orders" }),
    ]);
    return lists.flatMap((list) => list!.clients.map(({ principal, lastError }) => `${principal} ${lastError}`));
  };
  await until("both are listed", async () => (await failing()).length === 2);
  expect(await failing()).toEqual([
    "User:ANONYMOUS SASL_AUTHENTICATION_FAILED",
    "User:outsider TOPIC_AUTHORIZATION_FAILED",
  ]);
});

it("keeps an ACL for everybody and everything inside the tenant", async () => {
  expect([await createUser("shop.bob"), await createUser("outsider")]).toEqual([
    undefined,
    KafkaError.CLUSTER_AUTHORIZATION_FAILED,
  ]);
  await using bob = createAdmin(as("shop.bob"));
  await using outsider = createAdmin(as("outsider"));
  expect(await topicsOf(bob)).toEqual([]);

  const forAll = allow("User:*", "topic", "*");
  const results = await shop!.createAcls([allow("User:outsider", "topic", "orders"), forAll]);
  expect(results.map(({ error }) => error?.code)).toEqual([KafkaError.CLUSTER_AUTHORIZATION_FAILED, undefined]);
  expect([await topicsOf(bob), await topicsOf(outsider)]).toEqual([["orders"], []]);
  expect([await shop!.describeAcls(), await bank!.describeAcls()]).toEqual([[forAll], []]);
  expect(await root!.describeAcls()).toEqual([{ ...allow("Tenant:shop", "topic", "shop."), patternType: "prefixed" }]);

  await bank!.deleteAcls([{}]);
  expect(await topicsOf(bob)).toEqual(["orders"]);
  await shop!.deleteAcls([{ principal: "User:*", resourceName: "*" }]);
  expect([await topicsOf(bob), await root!.describeAcls()]).toEqual([[], []]);
});

it("lets the administrator delegate its permissions on the tenant", async () => {
  await createUser("shop.eve");
  await shop!.createAcls([allow("User:shop.eve", "cluster", "kafka-cluster")]);
  await using eve = createAdmin(as("shop.eve"));
  await eve.createTopic({ name: "of-eve" });
  expect(await eve.describeAcls()).toEqual([allow("User:shop.eve", "cluster", "kafka-cluster")]);
  await expect(eve.createTenant("other")).rejects.toMatchObject({ code: KafkaError.CLUSTER_AUTHORIZATION_FAILED });
  await shop!.deleteAcls([{}]);
});

it("keeps delegation tokens inside the tenant", async () => {
  const denied = { code: KafkaError.DELEGATION_TOKEN_AUTHORIZATION_FAILED };
  for (const options of [{ owner: "User:admin" }, { owner: "User:ben" }, { renewers: ["User:ben"] }])
    await expect(shop!.createDelegationToken(options)).rejects.toMatchObject(denied);
  await root!.createDelegationToken({ renewers: ["User:ada"] });
  const { tokenId, hmac } = await shop!.createDelegationToken();
  expect((await shop!.describeDelegationTokens()).map((token) => token.tokenId)).toEqual([tokenId]);
  const sasl = { mechanism: "SCRAM-SHA-256", username: tokenId, password: hmac, delegationToken: true } as const;
  await using byToken = createAdmin({ bootstrap: cluster.bootstrap, sasl });
  expect(await topicsOf(byToken)).toEqual(["orders"]);
});

it("runs a queue with dead letters, its record and its health in the tenant's names", async () => {
  const queue = await shop!.createQueue({ name: "emails" });
  await using producer = createProducer(as("ada"));
  await producer.send({ topic: "emails", value: "bad" });
  const worker = createWorker({ ...as("ada"), ...queue, maxWaitMs: 50, onFailure() {} });
  const running = worker.run(() => Promise.reject(new RejectedJobError("no address")));
  await using consumer = createConsumer({ ...as("ada"), maxWaitMs: 50 });
  await consumer.assign([{ topic: "dlq.emails", partition: 0, offset: "earliest" }]);
  const letter = await until("a dead letter", async () => (await consumer.poll(50))[0]);
  await worker.close();
  await running;
  const header = (name: string) =>
    Buffer.from(letter.headers.find((each) => each.name === `__dlq.errors.${name}`)!.value!).toString();
  expect([header("topic"), header("group")]).toEqual(["emails", "emails"]);

  expect((await shop!.describeWorkloads())!.workloads).toContainEqual(
    expect.objectContaining({ name: "emails", outputs: ["dlq.emails"] }),
  );
  expect((await root!.describeWorkloads())!.workloads.map(({ name }) => name)).toContain("shop.emails");
  expect(JSON.stringify(await bank!.describeWorkloads())).not.toContain("emails");
  const pipeline = await shop!.describePipeline({ stages: true });
  expect(pipeline!.stages).toContainEqual(expect.objectContaining({ id: "queue:emails", reads: ["emails"] }));
  expect(JSON.stringify(pipeline)).not.toMatch(/shop\.|bank|check-denied/);
});

it("deduplicates, finds and cancels a tenant's jobs", async () => {
  const topic = "reminders";
  await shop!.createQueue({ name: topic, partitions: 1, deduplicationMs: 3_600_000 });
  await using producer = createProducer(as("ada"));
  const sent = await producer.send(["a", "b", "a"].map((jobId) => ({ topic, value: "x", jobId })));
  expect(sent[2]).toEqual({ ...sent[0], isDuplicate: true });
  expect(await shop!.cancelJobs(topic, [sent[0]!, { jobId: "b" }])).toMatchObject({ done: 2 });
});

it("gives a queue the bound of a policy, unless its retention is chosen", async () => {
  await root!.policies({
    action: "set",
    policy: { name: "day", tenant: "bank", configs: { "retention.ms": { max: 86_400_000 } } },
  });
  await bank!.createQueue({ name: "letters" });
  const retentions = await bank!.topicConfigValues(["letters", "dlq.letters"], "retention.ms");
  expect([...retentions.values()]).toEqual(["86400000", "86400000"]);
  await expect(bank!.createQueue({ name: "long", retentionMs: 90_000_000 })).rejects.toThrow(/Policy 'day'/);
});
