import { generateKeyPairSync, sign } from "node:crypto";
import { type Admin, type ClientOptions, createAdmin, createConsumer } from "@moldau/client";
import { listen, type Listener, tlsSettingsOf } from "@moldau/services-kit";
import { type RunningRestProxy, startRestProxy } from "@moldau/rest-proxy";
import { createAuthority, issueCertificate } from "@moldau/tls";
import { startCluster, type TestCluster } from "@moldau/testkit";
import { callerOf, eventually } from "@moldau/e2e-support";

// Two REST proxies with HTTPS, for a cluster with TLS, authentication and ACLs.

let cluster: TestCluster;
let admin: Admin;
let ca: string;
let issuer: Listener;
const { publicKey, privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
const proxies: RunningRestProxy[] = [];

const clientOf = (username: string): ClientOptions => ({
  bootstrap: cluster.bootstrap,
  tls: { ca },
  sasl: { mechanism: "PLAIN", username, password: `${username}-secret` },
});
const as = (user: string, proxy = 0, password = `${user}-secret`) =>
  callerOf(proxies[proxy]!.url, { ca, auth: `${user}:${password}` });

beforeAll(async () => {
  const authority = await createAuthority("CN=spec");
  const server = await issueCertificate(authority, { subject: "CN=node", addresses: ["127.0.0.1"] });
  ca = authority.certificate;
  const ssl: Record<string, string> = {
    "ssl.keystore.key": server.key,
    "ssl.keystore.certificate.chain": server.certificate,
    "ssl.truststore.certificates": ca,
  };
  const keys = [{ kid: "k", ...publicKey.export({ format: "jwk" }) }];
  issuer = await listen({
    host: "127.0.0.1",
    port: 0,
    handle: (_, response) => response.end(JSON.stringify({ keys })),
  });
  cluster = await startCluster({
    offsetsTopic: false,
    direct: true,
    config: {
      ...ssl,
      "listener.security.protocol.map": "PLAINTEXT:SASL_SSL",
      "sasl.enabled.mechanisms": "PLAIN,SCRAM-SHA-256,OAUTHBEARER",
      "listener.name.plaintext.plain.sasl.jaas.config":
        'org.apache.kafka.common.security.plain.PlainLoginModule required user_admin="admin-secret" user_bob="bob-secret";',
      "sasl.oauthbearer.expected.audience": "kafka",
      "sasl.oauthbearer.expected.issuer": "spec",
      "sasl.oauthbearer.jwks.endpoint.url": issuer.url,
      "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      "super.users": "User:admin",
    },
  });
  admin = createAdmin(clientOf("admin"));
  await admin.alterUserScramCredentials([{ user: "ann", mechanism: "SCRAM-SHA-256", password: "ann-secret" }]);
  const allow = { patternType: "literal", host: "*", operation: "all", permission: "allow" } as const;
  await admin.createAcls([
    { ...allow, principal: "User:ann", resourceType: "topic", resourceName: "anns" },
    { ...allow, principal: "User:*", resourceType: "group", resourceName: "*" },
  ]);
  await admin.createTopic({ name: "anns" });
  const listeners = [{ host: "127.0.0.1", port: 0, tls: tlsSettingsOf((key) => ssl[key]) }];
  for (let i = 0; i < 2; i++) proxies.push(await startRestProxy({ client: clientOf("admin"), listeners, peers: {} }));
});
afterAll(async () => {
  await Promise.all([admin, issuer, ...proxies].map((each) => each.close()));
  await cluster.stop();
});

it("lets callers act with their own permissions instead of the proxy's", async () => {
  const stranger = callerOf(proxies[0]!.url, { ca });
  const statuses = await Promise.all(["topics", "metrics", "livez", "readyz"].map((path) => stranger(`GET /${path}`)));
  expect(statuses.map(({ status }) => status)).toEqual([401, 401, 200, 200]);
  expect([(await as("ann")("GET /topics")).body, (await as("bob")("GET /topics")).body]).toEqual([["anns"], []]);
  const records = [{ value: "AQ==" }];
  expect((await as("ann")("POST /topics/anns", { records })).status).toBe(200);
  expect(await as("bob")("POST /topics/anns", { records })).toMatchObject({ status: 403, body: { error_code: 40301 } });
  await as("bob")("POST /consumers/bobs", { name: "c" });
  expect((await as("bob")("POST /consumers/bobs/instances/c/subscription", { topics: ["anns"] })).status).toBe(403);
});

it("takes a token that the cluster takes", async () => {
  const withToken = (lifeSeconds: number) => {
    const now = Math.floor(Date.now() / 1000);
    const parts = [
      { alg: "ES256", kid: "k" },
      { iss: "spec", aud: "kafka", sub: "ann", iat: now - 7200, exp: now + lifeSeconds },
    ];
    const signed = parts.map((part) => Buffer.from(JSON.stringify(part)).toString("base64url")).join(".");
    const signature = sign("sha256", Buffer.from(signed), { key: privateKey, dsaEncoding: "ieee-p1363" });
    const token = `${signed}.${signature.toString("base64url")}`;
    return callerOf(proxies[0]!.url, { ca })("GET /topics", "", { authorization: `Bearer ${token}` });
  };
  expect([(await withToken(3600)).body, (await withToken(-3600)).status]).toEqual([["anns"], 401]);
});

it("keeps an instance to its user, at both proxies", async () => {
  await as("ann")("POST /consumers/g", { name: "mine" });
  for (const proxy of [0, 1]) {
    expect((await as("bob", proxy)("DELETE /consumers/g/instances/mine")).body.error_code).toBe(40403);
    expect((await as("ann", proxy)("GET /consumers/g/instances/mine/subscription")).body).toEqual({ topics: [] });
  }
});

it("sends nothing to a member of the proxies' group that is no proxy", async () => {
  let requests = 0;
  const other = await listen({ host: "127.0.0.1", port: 0, handle: (_, response) => response.end(`${++requests}`) });
  const groupId = "moldau-rest-proxy";
  const clientIds = async () => (await admin.describeGroups([groupId]))[0]!.members.map(({ clientId }) => clientId);
  await as("ann")("POST /consumers/g");
  const clientId = (await clientIds())[0]!.replace(/^\S+/, other.url);
  const member = createConsumer({ ...clientOf("bob"), groupId, clientId });
  try {
    await member.subscribe([]);
    await eventually(async () => expect(await clientIds()).toContain(clientId));
    expect([(await as("ann", 1)("GET /consumers/g/instances/absent/records")).status, requests]).toEqual([404, 0]);
  } finally {
    await Promise.all([member.close(), other.close()]);
  }
});

it("limits wrong passwords without locking out a caller that it knows", async () => {
  await as("bob")("GET /topics");
  const wrong = await Promise.all(Array.from({ length: 12 }, (_, i) => as("bob", 0, `wrong-${i}`)("GET /topics")));
  expect(wrong.map(({ status }) => status).sort()).toEqual([...Array<number>(10).fill(401), 429, 429]);
  expect((await as("bob")("GET /topics")).status).toBe(200);
});
