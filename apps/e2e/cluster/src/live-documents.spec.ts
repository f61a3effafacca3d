import { applyDocuments, type LiveDocument } from "@moldau/apply";
import { type Admin, createAdmin } from "@moldau/client";
import { startCluster, type TestCluster } from "@moldau/testkit";

let cluster: TestCluster;
let admin: Admin;
const withdrawn = new Set<string>();
beforeAll(async () => {
  cluster = await startCluster({ direct: true });
  admin = createAdmin({ bootstrap: cluster.bootstrap });
});
afterAll(async () => {
  await admin.close();
  await cluster.stop();
});

function document(title: string, spec: object = {}, ...consents: string[]): LiveDocument {
  const [kind, name] = title.split(" ") as [string, string];
  return { manifest: { kind, metadata: { name }, spec }, consents, provideCredentials: async () => "secret" };
}

async function apply(owner: string, ...documents: LiveDocument[]) {
  const changes: string[] = [];
  const { outcomes, problems } = await applyDocuments(
    documents,
    { client: { bootstrap: cluster.bootstrap }, urls: {}, remedy: () => "" },
    {
      owner,
      objectionTo: ({ name }) => (name.includes("foreign") || withdrawn.has(name) ? "not granted" : undefined),
      consentRemedy: (consent) => `allow ${consent}`,
      onChange: (text) => changes.push(text),
    },
  );
  expect(problems).toEqual([]);
  return { changes: changes.sort(), results: outcomes.map((outcome) => outcome.problems.join()) };
}

test("each document fails by itself, and no failure delays a revocation", async () => {
  const failing: [LiveDocument, string][] = [
    [document("KafkaTopic twin", { topicName: "a", partitions: 2 }), "conflicts with KafkaTopic a"],
    [document("KafkaTopic typo", { partitons: 1 }), "did you mean"],
    [document("KafkaTopic wide", { replicas: 9 }), "9"],
    [document("KafkaGroup g", { config: { "errors.deadletterqueue.topic.name": "dlq.foreign" } }), "not granted"],
    [document("KafkaUser foreign", { authentication: { type: "tls" } }), "not granted"],
    [document("KafkaSchema s", { file: __filename }), "only for moldau apply"],
    [document("KafkaSql q", { sql: "" }), "needs a SQL server"],
  ];
  const documents = [document("KafkaTopic a"), ...failing.map(([each]) => each)];
  const user = document("KafkaUser u", { authentication: { type: "scram-sha-512" } });
  expect(await apply("a", user, ...documents)).toEqual({
    changes: ["created topic a", "created user u (SCRAM-SHA-512)"],
    results: ["", "", ...failing.map(([, text]) => expect.stringContaining(text))],
  });
  expect((await apply("a", user, ...documents)).changes).toEqual([]);
  expect((await apply("a", ...documents)).changes).toEqual(["deleted user u (SCRAM-SHA-512)"]);
});

test("a topic is deleted only with a consent that its document had until the end", async () => {
  const [gone, invalid, moved] = ["gone", "invalid", "moved"].map((name) =>
    document(`KafkaTopic ${name}`, {}, "deletion"),
  );
  await apply("b", document("KafkaTopic kept", {}, "data-loss"), gone!, invalid!, moved!);
  const { changes } = await apply("b", document("KafkaTopic invalid", { partitions: 0 }), {
    ...moved!,
    isForeign: true,
  });
  expect(changes).toEqual(["deleted topic gone"]);
  await apply("b");
  expect(await admin.describeTopics(["kept", "invalid", "moved"])).toHaveLength(3);
});

test("a risk and another owner's resource need consent", async () => {
  await apply("c", document("KafkaTopic c"));
  const spec = { config: { "retention.ms": 1000 } };
  expect((await apply("d", document("KafkaTopic c", spec))).results[0]).toMatch(/allow data-loss.*allow take-over/);
  expect((await apply("d", document("KafkaTopic c", spec, "data-loss", "take-over"))).changes).toEqual([
    "updated topic c",
  ]);
});

test("a consent ends with the grant of the name", async () => {
  await apply("e", document("KafkaTopic e", {}, "deletion"));
  withdrawn.add("e");
  expect((await apply("e")).changes).toEqual([]);
});

test("a return to the brokers' longer retention needs no consent, and a return to their shorter one does", async () => {
  const topics = (config?: (days: number) => object) =>
    [1, 30].map((days) => document(`KafkaTopic days-${days}`, { config: config?.(days) }));
  await apply("f", ...topics((days) => ({ "retention.ms": days * 86_400_000 })));
  expect((await apply("f", ...topics())).results).toEqual(["", expect.stringContaining("retention.ms (604800000)")]);
});

test("credentials are published once they exist, and a password that was changed by hand is restored", async () => {
  const credentials = async () => (await admin.describeUserScramCredentials(["g"]))[0]!.credentials.length;
  const published: number[] = [];
  const user = {
    ...document("KafkaUser g", { authentication: { type: "scram-sha-512" } }),
    publishCredentials: async () => void published.push(await credentials()),
  };
  await apply("g", user);
  expect(published).toEqual([1]);
  await admin.alterUserScramCredentials([{ user: "g", mechanism: "SCRAM-SHA-512", password: "by hand" }]);
  expect((await apply("g", user)).changes).toEqual(["updated user g (SCRAM-SHA-512)"]);
  expect((await apply("g", user)).changes).toEqual([]);
});

test("a field for a user's Secret that cannot take effect fails its document", async () => {
  const authentication = { type: "tls" };
  const { results } = await apply(
    "h",
    document("KafkaUser h1", { authentication, template: { secret: { labels: {} } } }),
    document("KafkaUser h3", { authentication: { ...authentication, validityDays: 5, renewalDays: 5 } }),
  );
  expect(results).toEqual([/unknown field labels/, /less than/].map((each) => expect.stringMatching(each)));
});

test("a template for a user without a Secret is a warning, because release 0.5 accepts it", async () => {
  const { outcomes } = await applyDocuments(
    [document("KafkaUser i", { template: { secret: {} } })],
    { client: { bootstrap: cluster.bootstrap }, urls: {}, remedy: () => "" },
    { owner: "i", objectionTo: () => undefined, consentRemedy: String, onChange: () => undefined },
  );
  expect(outcomes).toMatchObject([{ problems: [], warnings: [expect.stringContaining("has no Secret")] }]);
});

test("an exclusive prefix admits nothing while it overlaps a tenant's", async () => {
  const secured = await startCluster({
    sasl: { users: {} },
    config: { "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer" },
  });
  const root = createAdmin(secured.client);
  async function problemsOf(prefix: string): Promise<string> {
    const { outcomes } = await applyDocuments(
      [document(`KafkaTopic ${prefix}orders`)],
      { client: secured.client, urls: {}, remedy: () => "" },
      { owner: "j", exclusivePrefix: prefix, objectionTo: () => undefined, consentRemedy: String, onChange: String },
    );
    return outcomes[0]!.problems.join();
  }
  try {
    await root.createTenant("billing", { prefix: "fin-" });
    await root.createTenant("europe", { prefix: "shop_eu_" });
    expect(await problemsOf("fin-ops.")).toContain("the tenant billing");
    expect(await problemsOf("shop.")).toContain("the tenant europe");
    expect(await problemsOf("fin.")).toBe("");
  } finally {
    await root.close();
    await secured.stop();
  }
});
