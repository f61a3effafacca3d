// The notes of a mirror and of its preview, between real clusters. The tests continue from each other.
import { type Acl, type AclFilter, type Admin, createAdmin, createProducer } from "@moldau/client";
import { remedied, until } from "@moldau/e2e-support";
import type { MirrorOptions, NewMirror } from "@moldau/extensions";
import { startCluster, type TestCluster } from "@moldau/testkit";

const SYNC = { "moldau.mirror.sync.interval.ms": "100" };
const SECURED = { ...SYNC, "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer" };
const LARGER = { brokers: 2, offsetsTopic: false, config: { "transaction.max.timeout.ms": "9000000" } };
const PASSWORD = "mirror-7Qm3";
let source: TestCluster, target: TestCluster, open: TestCluster;
let there: Admin, here: Admin, unsecured: Admin;
let wanted: NewMirror;

beforeAll(async () => {
  [source, target, open] = await Promise.all([
    startCluster({
      ...LARGER,
      config: { ...SECURED, ...LARGER.config },
      sasl: { users: { mirror: PASSWORD, bob: PASSWORD } },
    }),
    startCluster({ config: SECURED, offsetsTopic: false, sasl: true }),
    startCluster(LARGER),
  ]);
  [there, here, unsecured] = [createAdmin(source.client), createAdmin(target.client), createAdmin(open.client)];
  await source.createTopics({ orders: { records: ["tea"], configs: { "retention.ms": "900000000" } }, _schemas: {} });
});
afterAll(async () => {
  await Promise.all([there, here, unsecured].map((admin) => admin.close()));
  await Promise.all([source, target, open].map((cluster) => cluster.stop()));
});

function sourceWith(password: string): NewMirror["source"] {
  const jaas = `ScramLoginModule required username="mirror" password="${password}";`;
  const properties = {
    "security.protocol": "SASL_PLAINTEXT",
    "sasl.mechanism": "SCRAM-SHA-512",
    "sasl.jaas.config": jaas,
  };
  return { bootstrap: [...source.bootstrap], properties };
}

const select = (options: Partial<MirrorOptions>) => (wanted.options = { ...wanted.options, ...options });
const previewAt = async (admin: Admin, mirror: NewMirror) =>
  (await admin.mirror({ action: "preview", ...mirror })).preview!.notes;
const preview = () => previewAt(here, wanted);
const status = async () => (await here.mirror({ action: "describe" })).mirrors.flatMap(({ notes }) => notes);
const aclOf = (user: string, operation: string, resourceType: string, resourceName: string) =>
  ({
    principal: `User:${user}`,
    operation,
    resourceType,
    resourceName,
    patternType: "literal",
    host: "*",
    permission: "allow",
  }) as Acl & AclFilter;

/** Does what the `kafka-acls` command in a note does. */
function grant(message: string) {
  const flags = message.split("kafka-acls --add")[1]!.replaceAll("'", "");
  const resources = [...flags.matchAll(/--(topic|group|cluster)(?: (\S+))?/g)];
  const operations = [...flags.matchAll(/--operation (\w+)/g)].map(([, name]) =>
    name!.replace(/\B[A-Z]/, "-$&").toLowerCase(),
  );
  return there.createAcls(
    operations.flatMap((operation) =>
      resources.map(([, type, name = "kafka-cluster"]) => aclOf("mirror", operation, type!, name)),
    ),
  );
}

it("a preview names a wrong source", async () => {
  const plain = { name: "old", source: { bootstrap: [...open.bootstrap] } };
  let admin = unsecured;
  await remedied(
    "source-is-this-cluster",
    () => previewAt(admin, plain),
    () => (admin = here),
  );
  wanted = { name: "old", source: sourceWith("wrong"), options: { topics: ["orders"], groups: [] } };
  await remedied("source-unreachable", preview, () => (wanted.source = sourceWith(PASSWORD)));
});

it("a preview names each missing permission with the command that grants it", async () => {
  await remedied("source-topics-hidden", preview, grant);
  await remedied("source-topics-unwritable", preview, grant);
  await remedied("schemas-denied", preview, grant);
  const failback = () => previewAt(here, { isFailback: true, ...wanted });
  await remedied("acls-denied", preview, (message) => remedied("preview-failed", failback, () => grant(message)));
  await remedied("accounts-missing", preview, () =>
    here.alterUserScramCredentials([{ user: "bob", mechanism: "SCRAM-SHA-512", password: PASSWORD }]),
  );
  await source.createTopics({ payments: {} });
  await there.createAcls([aclOf("mirror", "describe", "topic", "payments")]);
  select({ topics: ["orders", "payments"] });
  await remedied("source-topics-unreadable", preview, (message) =>
    grant(message).then(() => remedied("topic-settings-unread", preview, grant)),
  );
  await there.createAcls([aclOf("mirror", "all", "topic", "*")]);
});

it("a preview names the topics that cannot be copied", async () => {
  select({ topics: ["orders", "payments", "__consumer_offsets", "new*"] });
  await remedied("topics-excluded", preview, () => select({ topics: ["orders", "payments", "refunds", "new*"] }));
  await remedied("source-topics-missing", preview, () => there.createTopic({ name: "refunds" }));
  await remedied("pattern-unmatched", preview, () => there.createTopic({ name: "news" }));
  await here.createTopic({ name: "orders" });
  const failback = () => previewAt(here, { isFailback: true, ...wanted });
  await remedied("topics-exist", preview, () =>
    remedied("topics-not-taken-over", failback, () => here.deleteTopic("orders")),
  );
  await here.createTopic({ name: "_schemas" });
  await using producer = createProducer(target.client);
  await producer.send({
    topic: "_schemas",
    key: '{"keytype":"SCHEMA","subject":"a","version":1,"magic":1}',
    value: '{"id":1}',
  });
  await remedied("schemas-conflict", preview, () => select({ schemaTopic: null }));
  await there.createTopic({ name: "registry" });
  select({ schemaTopic: "registry" });
  await remedied("schemas-unused", preview, () => select({ schemaTopic: null }));
});

it("a preview compares the security, size and settings of the clusters", async () => {
  let admin = unsecured;
  await remedied(
    "acls-unenforced",
    () => previewAt(admin, wanted),
    () => (admin = here),
  );
  const plain = { name: "open", source: { bootstrap: [...open.bootstrap] }, options: { copiesAcls: true } };
  await remedied(
    "acls-absent-at-source",
    () => previewAt(here, plain),
    () => (plain.options.copiesAcls = false),
  );
  await unsecured.createTopic({ name: "replicated", replicationFactor: 2 });
  admin = here;
  const ofOpen = () => previewAt(admin, plain);
  await remedied("replicas-reduced", ofOpen, () => remedied("broker-setting-weaker", ofOpen, () => (admin = there)));
  await here.createTopic({ name: "own" });
  await remedied("acls-too-wide", preview, () => select({ copiesAcls: false }));
});

it("a running mirror names what it cannot copy", async () => {
  select({ copiesAcls: true, groups: ["billing"] });
  await here.mirror({ action: "create", ...wanted });
  await until(async () => (await here.listTopics()).some((topic) => topic.name === "orders"));
  const other = { ...wanted, options: { topics: ["other"] } };
  await remedied(
    "mirror-rejected",
    () => previewAt(here, other),
    () => (other.name = "second"),
  );
  const setRetention = (value: string) =>
    here.alterConfigs({ type: "topic", name: "orders" }, { "retention.ms": value });
  await setRetention("800000000");
  await remedied("topic-setting-overridden", status, () => setRetention("900000000"));
  const own = aclOf("eve", "read", "topic", "orders");
  await here.createAcls([own]);
  await remedied("acls-differ", status, () => here.deleteAcls([own]));
  const denial = { ...aclOf("mirror", "describe-configs", "topic", "newest"), permission: "deny" } as const;
  await there.createAcls([denial]);
  await there.createTopic({ name: "newest" });
  await remedied("topics-uncopied", status, () => there.deleteAcls([denial]));
});

it("a running mirror names a group that this cluster has too", async () => {
  await here.commitOffsets("billing", [{ topic: "own", partition: 0, offset: 0 }]);
  await there.createAcls([aclOf("mirror", "all", "group", "billing")]);
  await there.commitOffsets("billing", [{ topic: "orders", partition: 0, offset: 1 }]);
  await remedied("group-exists", status, () => here.deleteGroup("billing"));
});

it("a mirror names a conflicting topic, a lost source and late writes", async () => {
  const { name } = wanted;
  await here.createTopic({ name: "newsletter" });
  await there.createTopic({ name: "newsletter" });
  await remedied("topics-conflict", status, () => here.deleteTopic("newsletter"));
  await there.alterUserScramCredentials([{ user: "mirror", mechanism: "SCRAM-SHA-512", password: "changed" }]);
  await source.cutConnections();
  await remedied("source-failing", status, () =>
    here.mirror({ action: "update", name, source: sourceWith("changed") }),
  );
  await here.mirror({ action: "failover", name });
  await until(async () =>
    (await here.mirror({ action: "describe" })).mirrors[0]!.topics.every(({ state }) => state === "owned"),
  );
  await using producer = createProducer(source.client);
  await producer.send({ topic: "orders", value: "late" });
  await remedied("source-written", status, () => here.mirror({ action: "delete", name }));
});
