import { type Acl, type ClientOptions, createAdmin, joinGroup } from "@moldau/client";
import { listen, tlsSettingsOf } from "@moldau/services-kit";
import { type RegistryOptions, type RunningRegistry, startRegistry } from "@moldau/schema-registry";
import { createAuthority, issueCertificate } from "@moldau/tls";
import { startCluster, type TestCluster } from "@moldau/testkit";
import { callerOf, eventually, useStallFreeTime } from "@moldau/e2e-support";

useStallFreeTime();

// A leader and a follower with HTTPS, for a cluster with authentication and ACLs. All requests go to the follower.

let cluster: TestCluster;
let ca: string;
const nodes: RunningRegistry[] = [];
const users = ["admin", "writer", "reader", "owner"];

const clientOf = (username: string): ClientOptions => ({
  bootstrap: cluster.bootstrap,
  sasl: { mechanism: "PLAIN", username, password: "secret" },
});
const as = (user: string) => callerOf(nodes[1]!.url, { ca, auth: `${user}:secret` });

async function start(options: Partial<RegistryOptions>): Promise<void> {
  nodes.push(
    await startRegistry({
      client: clientOf("admin"),
      host: "127.0.0.1",
      port: 0,
      heartbeatIntervalMs: 100,
      ...options,
    }),
  );
}

beforeAll(async () => {
  const passwords = users.map((user) => `user_${user}="secret"`).join(" ");
  cluster = await startCluster({
    offsetsTopic: false,
    direct: true,
    config: {
      "listener.security.protocol.map": "PLAINTEXT:SASL_PLAINTEXT",
      "sasl.enabled.mechanisms": "PLAIN",
      "listener.name.plaintext.plain.sasl.jaas.config": `org.apache.kafka.common.security.plain.PlainLoginModule required ${passwords};`,
      "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      "super.users": "User:admin",
      "group.min.session.timeout.ms": "1000",
    },
  });
  const allow = (user: string, operation: Acl["operation"], resourceType: Acl["resourceType"] = "topic"): Acl => ({
    principal: `User:${user}`,
    operation,
    resourceType,
    resourceName: "orders",
    patternType: "literal",
    host: "*",
    permission: "allow",
  });
  const admin = createAdmin(clientOf("admin"));
  await admin.createAcls([
    allow("writer", "write"),
    allow("reader", "read"),
    allow("owner", "all"),
    allow("reader", "read", "group"),
  ]);
  await admin.close();
  const authority = await createAuthority("CN=spec");
  const { key, certificate } = await issueCertificate(authority, { subject: "CN=node", addresses: ["127.0.0.1"] });
  ca = authority.certificate;
  const ssl: Record<string, string> = {
    "ssl.keystore.key": key,
    "ssl.keystore.certificate.chain": certificate,
    "ssl.truststore.certificates": ca,
  };
  for (const isEligible of [true, false]) await start({ isEligible, tls: tlsSettingsOf((name) => ssl[name]) });
  await as("admin")("POST /subjects/salaries-value/versions", { schema: '"long"' });
  await as("admin")("POST /subjects/:.hr:orders-key/versions", { schema: '"bytes"' });
  await as("admin")("PUT /config/orders", { alias: "salaries-value" });
  await as("admin")("POST /subjects/orders-value/versions", { schema: '"int"' });
});

afterAll(async () => {
  await Promise.all(nodes.map((node) => node.close()));
  await cluster.stop();
});

const int = { schema: '"int"' };
const topic = { resourceName: "salaries", resourceNamespace: "n", resourceId: "1" };

it.each<[string, string, number, unknown]>([
  ["stranger", "GET /subjects", 401, undefined],
  ["stranger", "GET /readyz", 200, undefined],
  ["reader", "POST /subjects/orders-value/versions", 403, int],
  ["writer", "POST /subjects/orders-value/versions", 200, int],
  ["reader", "POST /subjects/orders-value", 200, int],
  ["reader", "GET /schemas/ids/2", 200, undefined],
  ["reader", "GET /schemas/ids/1?subject=orders-value", 403, undefined],
  ["reader", "GET /subjects/orders/versions/1", 403, undefined],
  ["reader", "GET /subjects/orders-key/versions/1", 404, undefined],
  ["admin", "GET /subjects/orders-key/versions/1", 200, undefined],
  ["reader", "GET /config", 200, undefined],
  ["reader", "GET /config/salaries-value", 403, undefined],
  [
    "writer",
    "POST /subjects/orders-key/versions",
    403,
    { ...int, references: [{ name: "s", subject: "salaries-value", version: 1 }] },
  ],
  ["writer", "DELETE /subjects/orders-value", 403, undefined],
  ["writer", "PUT /config/orders-value", 403, { compatibility: "NONE" }],
  ["owner", "PUT /config/orders-value", 200, { compatibility: "NONE" }],
  ["owner", "PUT /config/orders-value", 403, { alias: "salaries-value" }],
  ["owner", "PUT /config", 403, { compatibility: "NONE" }],
  ["owner", "PUT /mode/orders-key", 403, { mode: "IMPORT" }],
  ["owner", "POST /associations", 403, { ...topic, associations: [{ subject: "orders-value" }] }],
  ["owner", "POST /dek-registry/v1/keks/k/deks", 403, { subject: "salaries-value", encryptedKeyMaterial: "x" }],
  ["admin", "PUT /config", 200, { compatibility: "FULL" }],
])("%s: %s returns %i", async (user, line, status, body) => {
  expect(await as(user)(line, body)).toMatchObject({ status });
});

it("lists contain only what the caller may see, and a rejection names the missing permission", async () => {
  expect((await as("reader")("GET /subjects")).body).toEqual(["orders-value"]);
  expect((await as("reader")("GET /schemas?subjectPrefix=:*:&aliases=true")).body).toMatchObject([{ id: 2 }]);
  expect((await as("reader")("DELETE /subjects/orders-value")).text).toContain(
    "User:reader needs the delete permission on the topic orders",
  );
});

it("a member of the group that may not write to _schemas gets no passwords as the leader", async () => {
  const handle = jest.fn();
  const listener = await listen({ host: "127.0.0.1", port: 0, handle });
  const group = { groupId: "orders", sessionTimeoutMs: 1_000, heartbeatIntervalMs: 100 };
  const identity = { host: "127.0.0.1", port: listener.port, master_eligibility: true };
  const assignment = Buffer.from(JSON.stringify({ master_identity: identity }));
  const member = joinGroup(clientOf("reader"), {
    ...group,
    groupInstanceId: "reader",
    type: "sr",
    name: "v0",
    metadata: () => Buffer.from(JSON.stringify(identity)),
    assign: (members) => members.map(({ memberId }) => ({ memberId, assignment })),
    onAssigned: () => undefined,
    onRevoked: () => Promise.resolve(),
    onError: () => undefined,
  });
  await start({ ...group, isEligible: false });
  const send = callerOf(nodes[2]!.url, { auth: "admin:secret" });
  await eventually(async () => expect((await send("PUT /config", {})).text).toContain("moldau.trusted.leaders"));
  await Promise.all([member.leave(), listener.close()]);
  expect(handle).not.toHaveBeenCalled();
});
