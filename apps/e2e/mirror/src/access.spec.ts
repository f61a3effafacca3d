// Two secured clusters, of which the target has a process for each role. The tests continue from each other.
import { KafkaError } from "@moldau/base";
import type { MirrorRequest, MirrorSource, NewMirror } from "@moldau/extensions";
import {
  type Acl,
  type AclOperation,
  type AclResourceType,
  type Admin,
  type ClientOptions,
  createAdmin,
  createProducer,
} from "@moldau/client";
import { eventually, quietPeriod, until } from "@moldau/e2e-support";
import { startCluster, type TestCluster } from "@moldau/testkit";

const SYNC_MS = 100;
const config = {
  "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
  "moldau.mirror.sync.interval.ms": String(SYNC_MS),
};
const passwordOf = (user: string) => `${user}-7Qm3`;
const sasl = (...names: string[]) => ({ users: Object.fromEntries(names.map((name) => [name, passwordOf(name)])) });

let source: TestCluster, target: TestCluster;
let there: Admin, here: Admin;

beforeAll(async () => {
  const secured = { config, tls: true, offsetsTopic: false };
  [source, target] = await Promise.all([
    startCluster({ ...secured, sasl: sasl("mirror", "alice", "bob") }),
    startCluster({ ...secured, sasl: sasl("alice", "viewer"), mode: "split", readyMs: 120_000 }),
  ]);
  there = createAdmin(source.client);
  here = createAdmin(target.client);
  await source.createTopics({ orders: { records: ["tea", "milk"] }, payments: {}, hidden: {} });
}, 180_000);

afterAll(async () => {
  await Promise.all([there?.close(), here?.close()]);
  await Promise.all([source?.stop(), target?.stop()]);
});

function clientOf(username: string): ClientOptions {
  return { ...target.client, sasl: { mechanism: "SCRAM-SHA-256", username, password: passwordOf(username) } };
}

function sourceOf(password = passwordOf("mirror")): MirrorSource {
  const properties = {
    "security.protocol": "SASL_SSL",
    "sasl.mechanism": "SCRAM-SHA-512",
    "sasl.jaas.config": `ScramLoginModule required username="mirror" password="${password}";`,
    "ssl.truststore.location": "ca.pem",
  };
  return { bootstrap: [...source.bootstrap], properties, files: { "ca.pem": btoa(source.client.tls!.ca) } };
}

function wanted(more: Partial<NewMirror> = {}): NewMirror {
  return { name: "old", source: sourceOf(), options: { topics: ["orders", "pay*"] }, ...more };
}

async function previewOf(more?: Partial<NewMirror>) {
  const preview = (await here.mirror({ action: "preview", ...wanted(more) })).preview!;
  const messages = (level: string) => preview.notes.flatMap((note) => (note.level === level ? [note.message] : []));
  return { ...preview, problems: messages("problem"), warnings: messages("warning"), infos: messages("info") };
}

/** `resource` is `cluster`, or a type and a name, which may end with `…` for a prefix. */
function allow(user: string, operation: AclOperation, resource: string) {
  const [type, name = "kafka-cluster"] = resource.split(":");
  return {
    principal: `User:${user}`,
    operation,
    resourceType: type as AclResourceType,
    resourceName: name.replace("…", ""),
    patternType: name.endsWith("…") ? "prefixed" : "literal",
    host: "*",
    permission: "allow",
  } as const;
}

async function expectAcls(user: string, acls: Acl[]): Promise<void> {
  const principal = `User:${user}`;
  await eventually(async () => expect(new Set(await here.describeAcls({ principal }))).toEqual(new Set(acls)));
}

const containing = (text: string) => expect.stringContaining(text) as string;
const statusOf = async () => (await here.mirror({ action: "describe", name: "old" })).mirrors[0]!;

describe("a dry run", () => {
  it("explains a source that cannot be used", async () => {
    const { problems } = await previewOf({ source: sourceOf("wrong-4Hz8") });
    expect(problems).toEqual([expect.stringMatching(/cannot connect to the source: .*(password|authenticat)/i)]);
    expect(problems[0]).not.toContain("wrong-4Hz8");
    const untrusted = { ...sourceOf(), files: { "ca.pem": btoa(target.client.tls!.ca) } };
    expect((await previewOf({ source: untrusted })).problems).toEqual([containing("ssl.truststore")]);
  });

  it("names each missing permission with its remedy, and prevents the creation", async () => {
    await there.createAcls([allow("mirror", "describe", "topic:payments")]);
    const { problems, warnings } = await eventually(async () => {
      const preview = await previewOf();
      expect(preview.topics).toHaveLength(1);
      return preview;
    });
    const grant = "Grant it at the source with: kafka-acls --add --allow-principal User:mirror --operation";
    expect(problems).toEqual([
      `The mirror's user has no permission on orders. ${grant} Read --operation DescribeConfigs --topic orders`,
      `The mirror's user lacks Read on payments, so the records cannot be copied. ${grant} Read --topic payments`,
      `The mirror's user lacks DescribeConfigs on payments, so the settings cannot be copied. ${grant} DescribeConfigs --topic payments`,
    ]);
    expect(warnings).toEqual(
      expect.arrayContaining([
        containing(`${grant} Write --topic payments`),
        containing(`${grant} Describe --cluster`),
        containing("may not read _schemas"),
      ]),
    );
    await expect(here.mirror({ action: "create", ...wanted() })).rejects.toThrow("no permission on orders");
    expect((await here.mirror({ action: "describe" })).mirrors).toEqual([]);
  });

  it("says what would be copied and what would not, and changes nothing", async () => {
    await there.createAcls([
      ...(["read", "describe-configs"] as const).map((operation) => allow("mirror", operation, "topic:*")),
      allow("mirror", "describe", "cluster"),
      allow("mirror", "describe-configs", "cluster"),
      allow("alice", "describe", "topic:orders"),
      allow("alice", "read", "group:shop…"),
      allow("alice", "write", "topic:hidden"),
      allow("alice", "alter", "cluster"),
    ]);
    await there.alterClientQuotas({ user: "alice" }, { producer_byte_rate: 1e6 });
    await eventually(async () => {
      const { topics, acls, problems, warnings, infos } = await previewOf();
      expect(problems).toEqual([]);
      expect(topics).toEqual([
        { name: "orders", partitions: 1, records: 2, bytes: expect.any(Number) as number },
        { name: "payments", partitions: 1, records: 0, bytes: 0 },
      ]);
      expect(acls).toBe(5);
      expect(warnings).toEqual([
        containing("lacks Write on orders, payments"),
        containing("no account here: bob."),
        containing("stored unencrypted"),
      ]);
      expect(infos).toEqual(
        expect.arrayContaining([
          containing("skips 3 ACLs for administering the source"),
          containing("allow User:alice Write on Topic:hidden"),
          containing("1 client quota"),
          containing("no topic _schemas"),
        ]),
      );
    });
    expect((await previewOf({ options: { copiesAcls: false } })).warnings).toContainEqual(containing("here: bob."));
    expect([await here.listTopics(), await here.describeAcls()]).toEqual([[], []]);
  });

  it("names the topics that are in the way, or missing", async () => {
    await target.createTopics({ hidden: {} });
    const { problems } = await previewOf({ options: { topics: ["hidden", "odrers"] } });
    expect(problems).toEqual([containing("no topic odrers"), containing("exist in this cluster: hidden")]);
  });
});

describe("a mirror", () => {
  const copied = [allow("alice", "describe", "topic:orders"), allow("alice", "read", "group:shop…")];

  it("copies the ACLs of its topics and groups, which then take effect", async () => {
    await here.mirror({ action: "create", ...wanted() });
    await expectAcls("alice", copied);
    await target.waitForRecords("orders", 2);
    expect((await previewOf()).problems).toEqual([]);
    expect((await previewOf({ options: { topics: ["orders"] } })).problems).toEqual([containing("already exists")]);
    await using alice = createAdmin(clientOf("alice"));
    await eventually(async () => expect((await alice.listTopics()).map(({ name }) => name)).toEqual(["orders"]));
    await eventually(async () => {
      expect((await statusOf()).notes).toContainEqual(expect.objectContaining({ kind: "user", subject: "bob" }));
    });
  });

  it("is managed only with Alter on the cluster, and described only with Describe", async () => {
    await here.createAcls([allow("viewer", "describe", "cluster")]);
    await using alice = createAdmin(clientOf("alice"));
    await using viewer = createAdmin(clientOf("viewer"));
    const denied = { code: KafkaError.CLUSTER_AUTHORIZATION_FAILED };
    await expect(alice.mirror({ action: "describe" })).rejects.toMatchObject(denied);
    await eventually(async () => expect((await viewer.mirror({ action: "describe" })).mirrors).toHaveLength(1));
    const plain = ["update", "pause", "resume", "cutover", "cancel-cutover", "promote", "failover", "delete"] as const;
    const requests: MirrorRequest[] = [
      { action: "preview", ...wanted({ name: "other" }) },
      { action: "create", ...wanted({ name: "other" }) },
      { action: "resync", name: "old", topic: "orders" },
      ...plain.map((action) => ({ action, name: "old" })),
    ];
    for (const request of requests) await expect(viewer.mirror(request)).rejects.toMatchObject(denied);
    expect(await statusOf()).toMatchObject({ phase: "mirroring", isPaused: false });
  });

  it("follows additions and deletions, and leaves the ACLs of this cluster's users alone", async () => {
    const own = allow("alice", "read", "topic:payments");
    const denial = { ...allow("alice", "read", "topic:pay…"), permission: "deny" } as const;
    await here.createAcls([own]);
    await there.createAcls([own, denial]);
    await expectAcls("alice", [...copied, own, denial]);
    await there.deleteAcls([own, copied[0]!]);
    await expectAcls("alice", [copied[1]!, own, denial]);
    await here.deleteAcls([denial]);
    await there.createAcls([allow("alice", "write", "topic:orders")]);
    await expectAcls("alice", [copied[1]!, own, denial, allow("alice", "write", "topic:orders")]);
  });

  it("keeps the copies, and says why, if it may no longer read the source's ACLs", async () => {
    const before = await here.describeAcls({ principal: "User:alice" });
    await there.deleteAcls([allow("mirror", "describe", "cluster")]);
    await until(async () => (await statusOf()).notes.some(({ message }) => message.includes("ACLs are not copied")));
    await expectAcls("alice", before);
    await there.createAcls([allow("mirror", "describe", "cluster")]);
    await until(async () => !(await statusOf()).notes.some(({ message }) => message.includes("ACLs are not copied")));
  });

  it("leaves the copies to this cluster after a failover", async () => {
    const before = await here.describeAcls({ principal: "User:alice" });
    await here.mirror({ action: "failover", name: "old" });
    await until(async () => (await statusOf()).topics.every(({ state }) => state === "owned"));
    await there.deleteAcls([{ principal: "User:alice" }]);
    await quietPeriod(10 * SYNC_MS);
    await here.mirror({ action: "delete", name: "old" });
    await expectAcls("alice", before);
    await using alice = createProducer(clientOf("alice"));
    expect(await alice.send({ topic: "orders", value: "honey" })).toMatchObject({ partition: 0 });
  });
});

test("only a user who may read the configurations of connectors can make them wait for a standby", async () => {
  const topic = "_moldau-connect-configs";
  await target.createTopics({ [topic]: {} });
  const { topicId } = (await here.describeTopics([topic]))[0]!;
  const report = { clusterId: "c", mirror: "m", topicId, state: "following", primaryWaits: true, confirms: 0 } as const;
  await using viewer = createAdmin(clientOf("viewer"));
  await here.createAcls([allow("viewer", "describe", "cluster")]);
  await eventually(() =>
    expect(viewer.mirror({ action: "report", report })).rejects.toMatchObject({
      code: KafkaError.TOPIC_AUTHORIZATION_FAILED,
    }),
  );
  await here.createAcls([allow("viewer", "read", `topic:${topic}`)]);
  await eventually(() => viewer.mirror({ action: "report", report }));
  expect(await viewer.mirror({ action: "check", topic, asksStandbys: true })).toMatchObject({
    standbys: [{ mirror: "m" }],
    question: 1,
  });
  await expect(viewer.mirror({ action: "forget-standby" })).rejects.toMatchObject({
    code: KafkaError.CLUSTER_AUTHORIZATION_FAILED,
  });
  expect((await here.mirror({ action: "forget-standby" })).standbys).toHaveLength(1);
});
