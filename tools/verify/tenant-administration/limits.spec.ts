// A tenant's life and its limits, through the command line and two gateways.
import { join } from "node:path";
import { KafkaError } from "@moldau/base";
import { type Admin, createAdmin, createConsumer, createProducer } from "@moldau/client";
import { eventually, quietPeriod, remedied } from "@moldau/e2e-support";
import { KafkaStreams, Serdes, StreamsBuilder } from "@moldau/streams";
import { PASSWORD, type SecuredCluster, startSecuredCluster } from "./secured-cluster";

jest.setTimeout(90_000);

let cluster: SecuredCluster;
let root: Admin;

beforeAll(async () => {
  cluster = await startSecuredCluster("--no-registry", "--no-rest", "--no-sql", "--no-connect");
  root = createAdmin(cluster.root);
  expect(cluster.bootstrap).toHaveLength(2);
});
afterAll(async () => {
  await root.close();
  await cluster.stop();
});

/** Its administrator has the same name. */
async function createTenant(name: string, limits: Parameters<Admin["alterTenant"]>[1]): Promise<void> {
  await root.createTenant(name, { limits });
  await root.assignTenantUser(name, `User:${name}`, { admin: true });
  await root.alterUserScramCredentials([{ user: name, mechanism: "SCRAM-SHA-512", password: PASSWORD }]);
  for (const gateway of [0, 1]) {
    await eventually(async () => {
      await using admin = adminAt(gateway, name);
      expect(await admin.ownTenant()).toMatchObject({ name });
    });
  }
}

function adminAt(gateway: number, user: string, timeoutMs = 10_000): Admin {
  return createAdmin({ ...cluster.clientOf(user), bootstrap: [cluster.bootstrap[gateway]!], timeoutMs });
}

const namesOf = async (admin: Admin) =>
  (await admin.listTopics()).flatMap(({ name, internal }) => (internal ? [] : name));

it("runs the commands of the manual, and limits partitions", async () => {
  const { moldau } = cluster;
  expect(await moldau("admin", "tenant create shop --max-partitions 5 --produce-rate 20MB")).toMatch(/^0 created/);
  expect(await moldau("admin", "user create eve --tenant none")).toMatch(/^1 .*The tenant none does not exist/);
  expect(await moldau("admin", "user create ada --tenant shop --tenant-admin")).toMatch(/^0 .*administrator of/);
  expect(await moldau("admin", "user list")).not.toMatch("eve");
  expect(await moldau("ada", "topic create orders --partitions 3")).toMatch(/^0 created topic orders/);
  expect(await moldau("ada", "topic create more --partitions 3")).toMatch(/^1 .*has 3 of at most 5 partitions/);
  expect(await moldau("ada", "user create shop.checkout")).toMatch(/^0 /);
  expect(await moldau("ada", "acl add --user shop.checkout --topic orders --producer")).toMatch(/^0 /);
  expect(await moldau("shop.checkout", "produce orders")).toMatch(/^0 /);
  expect(await moldau("admin", "consume shop.orders --offset beginning -e")).toMatch(`0 ${PASSWORD}`);
  expect(await moldau("ada", "tenant alter shop --max-partitions unlimited")).toMatch(/^1 /);
  expect(await moldau("ada", "tenant describe")).toMatch(/3 of 5 .* 20 ?MB\/s[^]*User:ada +administrator[^]*checkout/);
  expect(await moldau("shop.checkout", "tenant describe")).not.toMatch("ada");
  await expect(root.createPartitions("shop.orders", 6)).rejects.toMatchObject({ code: KafkaError.POLICY_VIOLATION });
  expect(await moldau("admin", "tenant alter shop --max-partitions unlimited")).toMatch(/^0 /);
  await root.createPartitions("shop.orders", 6);
  expect(await cluster.metric("moldau_tenant_partitions", "shop")).toBe(6);
  expect(await cluster.metric("moldau_tenant_stored_bytes", "shop")).toBeGreaterThan(PASSWORD.length);

  expect(await moldau("admin", "tenant delete shop")).toMatch(/^1 .*--delete-topics/);
  expect(await moldau("admin", "tenant delete shop --delete-topics")).toMatch(/^0 deleted tenant shop, 1 topic/);
  expect(await moldau("ada", "topic list")).toMatch(/^1 .*authentication/i);
  // A new password stands for a certificate or a token that is still valid.
  await root.alterUserScramCredentials([{ user: "ada", mechanism: "SCRAM-SHA-512", password: PASSWORD }]);
  expect(await moldau("ada", "topic list --timeout 2")).toMatch(/^[^0]/);
  expect(await moldau("admin", "tenant forget shop")).toMatch(/^0 /);
  expect(await moldau("admin", "user create ada")).toMatch(/^0 /);
  await eventually(async () => expect(await moldau("ada", "topic list")).toMatch(/^0 /));
});

it("moves a team with its data and its open connections", async () => {
  await root.createTopic({ name: "fin-ledger" });
  await root.alterUserScramCredentials([{ user: "invoicing", mechanism: "SCRAM-SHA-512", password: PASSWORD }]);
  await cluster.moldau("admin", "acl add --user invoicing --topic fin-ledger --producer");
  await using team = adminAt(1, "invoicing");
  await eventually(async () => expect(await namesOf(team)).toEqual(["fin-ledger"]));
  await using producer = createProducer({ ...cluster.clientOf("invoicing"), clientId: "bookkeeper" });
  await producer.send({ topic: "fin-ledger", value: "a" });
  expect(await cluster.moldau("admin", "tenant create billing --prefix fin-")).toMatch(
    /1 existing topic[^]* fin-ledger/,
  );
  await eventually(async () => {
    expect(await cluster.moldau("admin", "tenant assign billing invoicing --dry-run")).toMatch(
      "bookkeeper of User:invoicing: fin-ledger",
    );
  });
  await root.assignTenantUser("billing", "User:invoicing", { admin: true });
  await eventually(async () => expect(await namesOf(team)).toEqual(["ledger"]));
  await using unchanged = createProducer({ ...cluster.clientOf("invoicing"), bootstrap: [cluster.bootstrap[1]!] });
  await expect(unchanged.send({ topic: "fin-ledger", value: "b" })).rejects.toMatchObject({
    code: KafkaError.INVALID_TOPIC_EXCEPTION,
  });
  await Promise.all([producer.close(), unchanged.close()]);
  expect(await cluster.metric("moldau_tenant_connections", "billing")).toBeGreaterThan(0);
  expect(await cluster.moldau("admin", "tenant release billing invoicing")).toMatch(/^0 /);
  expect(await cluster.moldau("admin", "user create invoicing")).toMatch(/^0 /);
  await eventually(async () => expect([await team.ownTenant(), await namesOf(team)]).toEqual([undefined, []]));
  expect(await cluster.metric("moldau_tenant_connections", "billing")).toBe(0);
});

it("limits connections across both gateways", async () => {
  await createTenant("few", { connections: 5 });
  const open = () => cluster.metric("moldau_tenant_connections", "few");
  await eventually(async () => expect(await open()).toBe(0));
  // A gateway reports closed connections within a second.
  await quietPeriod(2_500);
  const admins = Array.from({ length: 12 }, (_, i) => adminAt(i % 2, "few", 4_000));
  await Promise.allSettled(admins.map((admin) => admin.ownTenant()));
  expect(await open()).toBe(5);
  expect(await cluster.metric("moldau_tenant_rejected_connections_total", "few")).toBeGreaterThanOrEqual(7);
  await Promise.all(admins.map((admin) => admin.close()));

  // One gateway may have them all.
  await eventually(async () => {
    const atOne = Array.from({ length: 5 }, () => adminAt(0, "few"));
    try {
      await Promise.all(atOne.map((admin) => admin.ownTenant()));
      expect(await open()).toBe(5);
    } finally {
      await Promise.all(atOne.map((admin) => admin.close()));
    }
  });

  const findings = async () => (await root.describePipeline())!.findings.filter(({ tenant }) => tenant === "few");
  await remedied("tenant-connections-rejected", findings, async (message) => {
    expect(message).toMatch(/^tenant few: .*limit of 5 connections \(--max-connections\)/);
    await root.alterTenant("few", { connections: 20 });
  });
});

it("limits byte rates across both gateways", async () => {
  const RATE = 200_000;
  const SECONDS = 12;
  await createTenant("slow", { produceRate: RATE });
  await root.createTopic({ name: "slow.events", partitions: 2 });
  const clients = Array.from({ length: 6 }, (_, i) => ({ ...cluster.clientOf("slow"), clientId: `client-${i}` }));
  const records = [0, 1].map((partition) => ({ topic: "events", partition, value: Buffer.alloc(10_000) }));
  const total = RATE * SECONDS;
  /** A limit for each gateway would halve the time. Two seconds are saved up, and the last requests are not awaited. */
  const expectLimited = async (work: () => Promise<unknown>) => {
    const startedMs = performance.now();
    await work();
    expect(performance.now() - startedMs).toBeGreaterThan(1000 * (SECONDS - 4.5));
  };
  await expectLimited(() =>
    Promise.all(
      clients.map(async (client) => {
        await using producer = createProducer({ ...client, compression: "none" });
        for (let sent = 0; sent < total / clients.length; sent += 20_000) await producer.send(records);
      }),
    ),
  );
  expect(await cluster.metric("moldau_tenant_produced_bytes_total", "slow")).toBeGreaterThan(total);

  await root.alterTenant("slow", { consumeRate: 3 * RATE });
  await expectLimited(() =>
    Promise.all(
      clients.slice(0, 3).map(async (client) => {
        await using consumer = createConsumer({ ...client, groupId: client.clientId, offsetReset: "earliest" });
        await consumer.subscribe(["events"]);
        for (let read = 0; read < total;) read += 10_000 * (await consumer.poll(1_000)).length;
      }),
    ),
  );
  expect(await cluster.metric("moldau_tenant_consumed_bytes_total", "slow")).toBeGreaterThan(3 * total);
});

it("restores a tenant's backup, and that of a former cluster, into a tenant", async () => {
  const [own, whole] = [join(cluster.data, "own-backup"), join(cluster.data, "whole-backup")];
  for (const name of ["saved", "copy", "bounded"]) await createTenant(name, {});
  await using saved = adminAt(0, "saved");
  await saved.createQueue({ name: "emails" });
  expect(await cluster.moldau("saved", `backup ${own}`)).toMatch(/^0 .* 1 configuration;/);
  expect(await cluster.moldau("copy", `restore ${own}`)).toMatch(/^0 restored/);
  expect(await cluster.moldau("copy", "config describe group emails")).toMatch("dlq.emails");

  expect(await cluster.moldau("admin", "config set broker all log.retention.bytes=-1")).toMatch(/^0 /);
  expect(await cluster.moldau("admin", `backup ${whole} --topic saved.emails`)).toMatch(/^0 /);
  expect(await cluster.moldau("copy", `restore ${whole} --without acls,quotas`)).toMatch(/^0 [^]*a tenant has none/);

  const policy = "policy set bounded --tenant bounded --config retention.ms=..9999999999";
  expect(await cluster.moldau("admin", policy)).toMatch(/^0 /);
  expect(await cluster.moldau("bounded", `restore ${own} --dry-run`)).toMatch(/^1 .*'bounded'.*unlimited retention/);
});

it("binds a tenant by the cluster's DENY, quota and policy", async () => {
  await createTenant("strict", {});
  const configs = { "retention.ms": { max: 86_400_000 } };
  await root.policies({ action: "set", policy: { name: "day", tenant: "strict", configs } });
  await root.alterClientQuotas({ user: "strict" }, { producer_byte_rate: 1e7 });
  const deny = {
    principal: "User:strict",
    host: "*",
    operation: "delete",
    permission: "deny",
    resourceType: "topic",
  } as const;
  await root.createAcls([{ ...deny, resourceName: "strict.audit", patternType: "literal" }]);
  await using team = adminAt(0, "strict");
  await eventually(async () => expect(await team.describeAcls()).toHaveLength(1));
  await team.createTopic({ name: "audit" });
  expect(await team.topicConfigValues(["audit"], "retention.ms")).toEqual(new Map([["audit", "86400000"]]));
  expect((await team.policies({ action: "own" })).policies.map(({ name }) => name)).toEqual(["day"]);
  const [removal] = await team.deleteAcls([{}]);
  expect(removal!.error).toMatchObject({ code: KafkaError.CLUSTER_AUTHORIZATION_FAILED });
  await expect(team.deleteTopic("audit")).rejects.toMatchObject({ code: KafkaError.TOPIC_AUTHORIZATION_FAILED });
  await expect(team.alterClientQuotas({ user: "strict" }, { producer_byte_rate: null })).rejects.toThrow(
    /can only lower/,
  );
  expect(await cluster.moldau("admin", "acl add --user strict --topic other --allow read")).toMatch(/^0 [^]*no effect/);
});

it("runs a streams application under a limit on retention", async () => {
  await createTenant("brief", {});
  const configs = { "retention.ms": { max: 86_400_000 } };
  await root.policies({ action: "set", policy: { name: "brief", tenant: "brief", configs } });
  await using team = adminAt(0, "brief");
  await team.createTopic({ name: "words" });
  await using producer = createProducer(cluster.clientOf("brief"));
  await producer.send({ topic: "words", value: "tea" });
  const [counted, warnings] = [[] as unknown[], [] as string[]];
  const builder = new StreamsBuilder();
  builder
    .stream("words", { value: Serdes.string })
    .groupBy((_key, word) => word, { key: Serdes.string, value: Serdes.string })
    .count({ name: "counts" })
    .toStream()
    .foreach((word) => void counted.push(word));
  const streams = new KafkaStreams(builder.build(), {
    ...cluster.clientOf("brief"),
    applicationId: "counter",
    stateDir: join(cluster.data, "state"),
    onWarning: ({ message }) => warnings.push(message),
  });
  try {
    await streams.start();
    await eventually(() => expect(counted).toEqual(["tea"]));
  } finally {
    await streams.close();
  }
  expect(warnings).toContainEqual(expect.stringMatching(/limits the retention of the internal topic .*-repartition/));
});

it("deletes a tenant's workload records and group configurations with its topics", async () => {
  for (const name of ["leaves", "stays"]) {
    await createTenant(name, {});
    await using admin = adminAt(0, name);
    await admin.createQueue({ name: "jobs" });
  }
  expect(await cluster.moldau("admin", "tenant delete leaves --delete-topics")).toMatch(/^0 /);
  await eventually(async () => {
    const all = [...(await root.describeWorkloads())!.workloads, ...(await root.listConfigResources(["group"]))];
    expect(all.map(({ name }) => name).filter((name) => name.endsWith(".jobs"))).toEqual(["stays.jobs", "stays.jobs"]);
  });
});
