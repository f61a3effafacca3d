import { applyDocuments, applyNamespace, type LiveDocument } from "@moldau/apply";
import { type Admin, createAdmin } from "@moldau/client";
import { startCluster, type TestCluster } from "@moldau/testkit";

let cluster: TestCluster;
let admin: Admin;
beforeAll(async () => {
  cluster = await startCluster({
    sasl: { users: {} },
    config: { "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer" },
  });
  admin = createAdmin(cluster.client);
});
afterAll(async () => {
  await admin.close();
  await cluster.stop();
});

function document(kind: string, name: string, spec: object = {}): LiveDocument {
  const manifest = { kind, metadata: { name }, spec };
  return { manifest, consents: ["deletion"], provideCredentials: async () => "secret" };
}

/** A topic, and a user who may write to it. */
function resources(topic: string, user: string): LiveDocument[] {
  const acls = [{ resource: { type: "topic", name: topic }, operations: ["Write"] }];
  const access = { authentication: { type: "scram-sha-512" }, authorization: { type: "simple", acls } };
  return [document("KafkaTopic", topic), document("KafkaUser", user, access)];
}

/** The first pass of an operator that has started with this mode. Returns what the cluster then has of the namespace. */
async function pass(name: string, spec: object | undefined, documents: LiveDocument[]) {
  const { outcomes, problems } = await applyNamespace({
    ...{ name, spec, documents, isDeleted: false, unlistedKinds: [], memory: {} },
    cluster: { client: cluster.client, urls: {}, remedy: String },
    apply: (some, where, { ownerSuffix = "", ...options } = {}) =>
      applyDocuments(some, where, {
        ...{ owner: name + ownerSuffix, consentRemedy: String, onChange: String },
        objectionTo: ({ type }) => (!spec && type === "cluster" ? "this namespace has only prefixes" : undefined),
        ...options,
      }),
  });
  expect([...problems, ...outcomes.flatMap((each) => each.problems)]).toEqual([]);
  const own = (names: string[]) => names.filter((each) => each.includes(name)).sort();
  return {
    acls: own((await admin.describeAcls()).map((acl) => `${acl.principal} ${acl.resourceName}`)),
    users: own((await admin.describeUserScramCredentials()).map(({ user }) => user)),
    topics: own((await admin.listTopics()).map((topic) => topic.name)).filter((each) => !each.includes("_")),
  };
}

it("revokes what a namespace has granted in its former mode, and keeps the topics and the tenant", async () => {
  const outside = { acls: ["User:shop-app shop-orders"], users: ["shop-app"] };
  const topics = ["shop-orders", "shop.orders"];
  await pass("shop", undefined, resources("shop-orders", "shop-app"));
  expect(await pass("shop", { limits: { partitions: 9 } }, resources("orders", "shop.app"))).toEqual({
    acls: ["User:shop.app shop.orders"],
    users: ["shop.app", "shop.moldau_operator"],
    topics,
  });
  expect(await pass("shop", undefined, resources("shop-orders", "shop-app"))).toEqual({ ...outside, topics });
  expect(await admin.describeTenant("shop")).toMatchObject({ limits: { partitions: 9 } });
});

it("keeps what has the same stored name in both modes, also after the tenant was deleted by hand", async () => {
  await pass("bank", undefined, resources("bank.ledger", "bank.app"));
  expect((await pass("bank", {}, resources("ledger", "bank.app"))).acls).toEqual(["User:bank.app bank.ledger"]);
  await admin.deleteTenant("bank", { keepTopics: true });
  // The first document's consent to a deletion has ended with its mode.
  expect(await pass("bank", undefined, [])).toEqual({ acls: [], users: [], topics: ["bank.ledger"] });
});
