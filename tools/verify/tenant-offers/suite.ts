// npm run verify -- tenant-offers: real clients read a topic that another tenant has offered.
import assert from "node:assert/strict";
import { execFile, spawnSync } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { KafkaError } from "@moldau/base";
import { type Admin, createAdmin, createConsumer, createProducer, createShareConsumer } from "@moldau/client";
import { eventually, until } from "@moldau/e2e-support";
import { KafkaStreams, Serdes, StreamsBuilder } from "@moldau/streams";
import { classPath, prepareReference } from "../../support/apache-kafka/reference.mjs";
import { argumentsOf, check, describeUnless } from "../../support/suites";
import { PASSWORD, type SecuredCluster, startSecuredCluster } from "../tenant-administration/secured-cluster";

argumentsOf(
  `One tenant offers a topic, and another reads it with Moldau's client, kcat and Apache Kafka's clients.

  --only a,b     tests by patterns for their names

Example:
  npm run verify -- tenant-offers`,
  {},
);

const VALUES = ["coffee", "milk", "tea"];
const DENIED = { code: KafkaError.TOPIC_AUTHORIZATION_FAILED };
const SOON = { timeoutMs: 60_000 };
const run = promisify(execFile);

let cluster: SecuredCluster;
let admins: Record<"root" | "shop" | "billing", Admin>;

async function moldau(user: string, line: string): Promise<string> {
  const result = await cluster.moldau(user, line);
  assert.match(result, /^0 /);
  return result;
}

/** Waits until both gateways give a user the expected result. */
async function atEachGateway(user: string, expectation: (admin: Admin) => Promise<unknown>): Promise<void> {
  for (const gateway of cluster.bootstrap) {
    await eventually(async () => {
      await using admin = createAdmin({ ...cluster.clientOf(user), bootstrap: [gateway] });
      await expectation(admin);
    });
  }
}

async function fill(topic: string, values: readonly string[]): Promise<void> {
  await using producer = createProducer(cluster.clientOf("shop"));
  await producer.send(values.map((value, at) => ({ topic, partition: at % 2, value })));
}

/** Creates a topic of `shop` with `VALUES`, which `billing` reads as `alias`. */
async function offered(topic: string, alias: string): Promise<void> {
  await admins.shop.createTopic({ name: topic, partitions: 2 });
  await fill(topic, VALUES);
  await admins.shop.offerTopic({ owner: "shop", topic, reader: "billing" });
  await admins.billing.acceptTopicOffer({ owner: "shop", topic, reader: "billing", name: alias });
  await atEachGateway("billing", (admin) => admin.describeTopics([alias]));
}

type Polled = { poll(timeoutMs: number): Promise<{ topic: string; value: Uint8Array | null }[]> };

async function readAll(consumer: Polled, topic: string, values = VALUES): Promise<void> {
  const seen: string[] = [];
  const hasAll = async () => {
    for (const record of await consumer.poll(200)) seen.push(`${record.topic}:${String(record.value)}`);
    return seen.length >= values.length;
  };
  await until(() => `all records of ${topic} arrive: ${seen.join()}`, hasAll, SOON);
  assert.deepEqual(
    seen.sort(),
    values.map((value) => `${topic}:${value}`),
  );
}

const consumerOf = (groupId: string, groupProtocol: "classic" | "consumer", user = "billing") =>
  createConsumer({ ...cluster.clientOf(user), groupId, groupProtocol, offsetReset: "earliest" });

beforeAll(async () => {
  const heartbeats = ["consumer", "share"].flatMap((type) =>
    [`group.${type}.heartbeat.interval.ms=500`, `group.${type}.min.heartbeat.interval.ms=500`].flatMap((each) => [
      "-o",
      each,
    ]),
  );
  cluster = await startSecuredCluster(
    "--no-registry",
    "--no-rest",
    "--no-sql",
    "--no-connect",
    "-o",
    "log.retention.check.interval.ms=500",
    ...heartbeats,
  );
  const root = createAdmin(cluster.root);
  await root.createTenant("shop", { prefix: "hidden-" });
  await root.createTenant("billing");
  await root.assignTenantUser("shop", "User:shop", { admin: true });
  await root.assignTenantUser("billing", "User:billing", { admin: true });
  for (const user of ["shop", "billing", "billing.app"]) {
    await root.alterUserScramCredentials([{ user, mechanism: "SCRAM-SHA-512", password: PASSWORD }]);
    await atEachGateway(user, (admin) => admin.ownTenant());
  }
  admins = { root, shop: createAdmin(cluster.clientOf("shop")), billing: createAdmin(cluster.clientOf("billing")) };
  await offered("orders", "shop-orders");
});
afterAll(async () => {
  await Promise.all(Object.values(admins).map((admin) => admin.close()));
  await cluster.stop();
});

check("the manual's commands", async () => {
  await admins.shop.createTopic({ name: "returns", partitions: 2 });
  await fill("returns", ["vase"]);
  assert.match(await cluster.moldau("billing", "offer accept shop/returns"), /^1 .*not offered/);
  assert.match(await cluster.moldau("billing", "offer create shop/returns --to billing"), /^1 .*only its own topics/);
  assert.match(await cluster.moldau("shop", "offer create returns --to billing --as taken"), /^2 .*chooses its alias/);
  assert.match(await moldau("shop", "offer create returns --to billing"), /offered shop\/returns to tenant billing/);
  assert.match(await moldau("billing", "offer list"), /shop\/returns +billing +- +offered/);
  await moldau("billing", "offer accept shop/returns --as refunds");
  assert.match(await moldau("billing", "consume refunds --offset beginning -e"), /^0 vase/);
  const described = await moldau("billing", "tenant describe");
  assert.match(described, /shop\/returns +billing +refunds +accepted/);
  assert.doesNotMatch(described, /hidden/);
  assert.match(await cluster.moldau("billing", "topic create refunds"), /^1 .*exists/);
  assert.doesNotMatch(await moldau("billing", "export topics"), /refunds/);
  await moldau("admin", "offer revoke hidden-returns --to billing");
  assert.match(await moldau("billing", "offer list"), /refunds +revoked/);
  await moldau("billing", "offer remove-alias refunds");
});

for (const protocol of ["classic", "consumer"] as const) {
  check(`a ${protocol} group, which the owner does not see`, async () => {
    await using consumer = consumerOf(`own-${protocol}`, protocol);
    await consumer.subscribe(protocol === "consumer" ? { pattern: "^shop-.*" } : ["shop-orders"]);
    await readAll(consumer, "shop-orders");
    await consumer.commit();
    const committed = await admins.billing.committedOffsets(`own-${protocol}`);
    assert.deepEqual(committed.map(({ topic, offset }) => `${topic} ${offset}`).sort(), [
      "shop-orders 1",
      "shop-orders 2",
    ]);
    assert.deepEqual(await admins.shop.listGroups(), []);
    const pipelineOf = async (admin: Admin) => JSON.stringify(await admin.describePipeline({ stages: true }));
    await eventually(async () => assert.match(await pipelineOf(admins.billing), /"id":"topic:shop-orders"/));
    assert.doesNotMatch(await pipelineOf(admins.billing), /hidden-/);
    assert.doesNotMatch(await pipelineOf(admins.shop), /billing|own-/);
  });
}

check("a user needs its own tenant's ACLs for the alias", async () => {
  await using app = createAdmin(cluster.clientOf("billing.app"));
  await assert.rejects(app.describeTopics(["shop-orders"]), DENIED);
  assert.deepEqual((await app.describeTenant("billing"))?.aliases, []);
  await assert.rejects(app.removeTopicAlias({ reader: "billing", name: "shop-orders" }), {
    code: KafkaError.CLUSTER_AUTHORIZATION_FAILED,
  });
  await moldau("billing", "acl add --user billing.app --topic shop-orders --consumer --group app");
  await atEachGateway("billing.app", (admin) => admin.describeTopics(["shop-orders"]));
  await using consumer = consumerOf("app", "consumer", "billing.app");
  await consumer.subscribe(["shop-orders"]);
  await readAll(consumer, "shop-orders");
});

check("members that subscribed before the alias existed", async () => {
  await using byName = consumerOf("early-name", "consumer");
  await using byPattern = consumerOf("early-pattern", "consumer");
  await using sharing = createShareConsumer({
    ...cluster.clientOf("billing"),
    groupId: "early",
    offsetReset: "earliest",
  });
  await byName.subscribe(["late"]);
  await byPattern.subscribe({ pattern: "la.e" });
  await sharing.subscribe(["late"]);
  const haveJoined = async () => {
    for (const consumer of [byName, byPattern, sharing]) await consumer.poll(100);
    return (await admins.billing.listGroups()).filter(({ groupId }) => groupId.startsWith("early")).length === 3;
  };
  await until("the members have joined", haveJoined, SOON);
  await offered("latecomer", "late");
  for (const consumer of [byName, byPattern, sharing]) await readAll(consumer, "late");
});

check("a share group's dead letters name the alias", async () => {
  await admins.billing.createTopic({ name: "dlq.jobs", configs: { "errors.deadletterqueue.group.enable": "true" } });
  await admins.billing.alterConfigs(
    { type: "group", name: "jobs" },
    { "errors.deadletterqueue.topic.name": "dlq.jobs" },
  );
  await using consumer = createShareConsumer({
    ...cluster.clientOf("billing"),
    groupId: "jobs",
    offsetReset: "earliest",
  });
  await consumer.subscribe(["shop-orders"]);
  const rejectsOne = async () => {
    const records = await consumer.poll(200);
    for (const record of records) consumer.acknowledge(record, "reject");
    return records.length > 0;
  };
  await until("a record arrives", rejectsOne, SOON);
  await consumer.commit();
  await eventually(async () => {
    const { records } = await admins.billing.readRecords(
      { topic: "dlq.jobs", partition: 0, offset: 0 },
      { bytesMax: 1e5 },
    );
    const header = [...records][0]?.headers.find(({ name }) => name.endsWith(".topic"));
    assert.equal(String(header?.value), "shop-orders");
  }, SOON);
});

check("a reader's queue does not delay the owner's retention", async () => {
  await offered("events", "tasks");
  await admins.billing.alterConfigs(
    { type: "group", name: "stuck" },
    { "errors.deadletterqueue.topic.name": "dlq.absent" },
  );
  const partitions = [0, 1].map((partition) => ({ topic: "tasks", partition }));
  {
    await using consumer = createShareConsumer({
      ...cluster.clientOf("billing"),
      groupId: "stuck",
      offsetReset: "earliest",
    });
    await consumer.subscribe(["tasks"]);
    await until("the member has partitions", () => consumer.assignment().length > 0, SOON);
  }
  const declaration = { groups: ["stuck"], inputs: ["tasks"], outputs: [], stateTopics: [] };
  await admins.billing.changeWorkload({ action: "declare", workload: { kind: "queue", name: "stuck" }, declaration });
  await admins.shop.alterConfigs({ type: "topic", name: "events" }, { "retention.ms": "1" });
  await eventually(async () => {
    const starts = await admins.billing.listOffsets(partitions, "earliest");
    assert.deepEqual([...starts.values()].sort(), [1, 2]);
  }, SOON);
});

check("a streams application", async () => {
  const counted: unknown[] = [];
  const builder = new StreamsBuilder();
  builder
    .stream("shop-orders", { value: Serdes.string })
    .groupBy((_key, word) => word, { key: Serdes.string, value: Serdes.string })
    .count({ name: "counts" })
    .toStream()
    .foreach((word) => void counted.push(word));
  const options = { ...cluster.clientOf("billing"), applicationId: "counter", stateDir: join(cluster.data, "state") };
  const streams = new KafkaStreams(builder.build(), options);
  try {
    await streams.start();
    await eventually(() => assert.deepEqual(counted.toSorted(), VALUES), SOON);
    await eventually(async () => {
      const inputs = (await admins.billing.describeWorkloads())?.workloads.find(
        ({ name }) => name === "counter",
      )?.inputs;
      assert.deepEqual(inputs, ["shop-orders"]);
    }, SOON);
  } finally {
    await streams.close();
  }
});

check("a revocation ends a waiting fetch, and a new offer resumes it", async () => {
  await offered("prices", "costs");
  await using consumer = createConsumer({ ...cluster.clientOf("billing"), maxWaitMs: 20_000 });
  await consumer.assign([0, 1].map((partition) => ({ topic: "costs", partition, offset: 0 })));
  await readAll(consumer, "costs");
  assert.deepEqual(await consumer.poll(500), []);
  const offer = { owner: "shop", topic: "prices", reader: "billing" };
  await admins.shop.revokeTopicOffer(offer);
  await atEachGateway("billing", (admin) => assert.rejects(admin.describeTopics(["costs"]), DENIED));
  await fill("prices", ["secret", "secret"]);
  const pollUntilDenied = () => until("a denial", async () => assert.deepEqual(await consumer.poll(200), []), SOON);
  await assert.rejects(pollUntilDenied, DENIED);
  await admins.shop.offerTopic(offer);
  await atEachGateway("billing", (admin) => admin.describeTopics(["costs"]));

  await admins.shop.deleteTopic("prices");
  await admins.shop.createTopic({ name: "prices" });
  await atEachGateway("billing", (admin) => assert.rejects(admin.describeTopics(["costs"]), DENIED));
});

check("the reader's rate counts, and not the owner's", async () => {
  const consumed = (tenant: string) => cluster.metric("moldau_tenant_consumed_bytes_total", tenant);
  const before = await consumed("billing");
  await admins.billing.readRecords({ topic: "shop-orders", partition: 0, offset: 0 }, { bytesMax: 1e5 });
  assert((await consumed("billing")) > before);
  assert.equal(await consumed("shop"), 0);
});

describeUnless(spawnSync("kcat", ["-V"]).error && "no kcat")("librdkafka", () => {
  check("reads in a group with a pattern, and cannot write", async () => {
    const settings = [
      ...[
        "security.protocol=SASL_SSL",
        "sasl.mechanism=SCRAM-SHA-512",
        "sasl.username=billing",
        `sasl.password=${PASSWORD}`,
      ],
      ...[`ssl.ca.location=${join(cluster.data, "security/ca.crt")}`],
    ];
    const common = ["-b", cluster.bootstrap.join(), ...settings.flatMap((each) => ["-X", each])];
    const reading = ["-X", "auto.offset.reset=earliest", "-G", "kcat", "-c", "3", "-f", "%t:%s\n", "^shop-.*"];
    const { stdout } = await run("kcat", [...common, ...reading], { timeout: SOON.timeoutMs });
    assert.deepEqual(
      stdout.trim().split("\n").sort(),
      VALUES.map((value) => `shop-orders:${value}`),
    );
    const writing = run("kcat", [...common, "-P", "-t", "shop-orders"], { timeout: SOON.timeoutMs });
    writing.child.stdin!.end("forged\n");
    await assert.rejects(writing, /Topic authorization failed/);
  });
});

describeUnless(prepareReference())("Apache Kafka's clients", () => {
  check("read in each kind of group, commit in a transaction, and cannot write or delete", async () => {
    await admins.billing.alterConfigs({ type: "group", name: "java-share" }, { "share.auto.offset.reset": "earliest" });
    const program = [join(__dirname, "Reader.java"), cluster.fileOf("billing"), "shop-orders", String(VALUES.length)];
    const options = ["-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", classPath];
    const { stdout } = await run("java", [...options, ...program], { timeout: 2 * SOON.timeoutMs });
    const all = `[${VALUES.map((value) => `shop-orders:${value}`).join(", ")}]`;
    assert.deepEqual(
      stdout.split("\n").filter((line) => /^(classic|consumer|share|described|changed|\w+Exception)\b/.test(line)),
      [
        `classic ${all} committed 3`,
        `consumer ${all} committed 3`,
        `share ${all}`,
        "described shop-orders 2 delete",
        "TopicAuthorizationException",
        "TopicAuthorizationException",
      ],
    );
  });
});
