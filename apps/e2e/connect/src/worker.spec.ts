import { generateKeyPairSync, sign } from "node:crypto";
import { once } from "node:events";
import { appendFileSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createAdmin } from "@moldau/client";
import { type Ask, callerOf, eventually, story } from "@moldau/e2e-support";
import { startCluster, type TestCluster } from "@moldau/testkit";
import { startTestWorker, type TestWorker, untilStates } from "./testing/start-test-worker";

// One worker with real tasks, on a cluster with authentication and ACLs. Ann may manage the connectors named anns-*.

let cluster: TestCluster;
let worker: TestWorker;
let admin: Ask;
let ann: Ask;
const folder = realpathSync(mkdtempSync(join(tmpdir(), "moldau-connect-")));
const file = join(folder, "in.txt");
const source = { "connector.class": "FileStreamSource", file, topic: "lines" };
const loginOf = (user: string): string =>
  `org.apache.kafka.common.security.plain.PlainLoginModule required username="${user}" password="${user}-secret";`;
const credentialsOf = (user: string) =>
  Object.fromEntries(
    ["producer", "consumer", "admin"].map((client) => [`${client}.override.sasl.jaas.config`, loginOf(user)]),
  );

const { publicKey, privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
const issuer = createServer((_, response) =>
  response.end(JSON.stringify({ keys: [{ kid: "k", ...publicKey.export({ format: "jwk" }) }] })),
);

function tokenOf(sub: string, lifeSeconds: number): string {
  const now = Math.floor(Date.now() / 1000);
  const parts = [
    { alg: "ES256", kid: "k" },
    { iss: "spec", aud: "kafka", sub, iat: now - 7200, exp: now + lifeSeconds },
  ];
  const signed = parts.map((part) => Buffer.from(JSON.stringify(part)).toString("base64url")).join(".");
  return `${signed}.${sign("sha256", Buffer.from(signed), { key: privateKey, dsaEncoding: "ieee-p1363" }).toString("base64url")}`;
}

jest.setTimeout(90_000);

beforeAll(async () => {
  writeFileSync(file, "one\ntwo\n");
  await once(issuer.listen(0, "127.0.0.1"), "listening");
  cluster = await startCluster({
    direct: true,
    offsetsTopic: false,
    config: {
      "listener.security.protocol.map": "PLAINTEXT:SASL_PLAINTEXT",
      "sasl.enabled.mechanisms": "PLAIN,OAUTHBEARER",
      "sasl.oauthbearer.expected.audience": "kafka",
      "sasl.oauthbearer.expected.issuer": "spec",
      "sasl.oauthbearer.jwks.endpoint.url": `http://127.0.0.1:${(issuer.address() as AddressInfo).port}`,
      "listener.name.plaintext.plain.sasl.jaas.config":
        'org.apache.kafka.common.security.plain.PlainLoginModule required user_admin="admin-secret" user_ann="ann-secret";',
      "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      "super.users": "User:admin",
    },
  });
  const client = createAdmin({
    bootstrap: cluster.bootstrap,
    sasl: { mechanism: "PLAIN", username: "admin", password: "admin-secret" },
  });
  const allow = { principal: "User:ann", host: "*", operation: "all", permission: "allow" } as const;
  await client.createAcls([
    { ...allow, resourceType: "topic", patternType: "prefixed", resourceName: "workers.anns-" },
    { ...allow, operation: "describe", resourceType: "topic", patternType: "literal", resourceName: "workers.watched" },
  ]);
  await client.close();
  const keys = {
    "security.protocol": "SASL_PLAINTEXT",
    "sasl.mechanism": "PLAIN",
    "sasl.jaas.config": loginOf("admin"),
    "connector.allowed.paths": folder,
    "config.providers": "env",
    "config.providers.env.class": "org.apache.kafka.common.config.provider.EnvVarConfigProvider",
    "config.providers.env.param.allowlist.pattern": "OUT_.*",
  };
  worker = await startTestWorker(cluster.bootstrap, keys, { OUT_NAME: "provided-name" });
  admin = callerOf(worker.url, { auth: "admin:admin-secret" });
  ann = callerOf(worker.url, { auth: "ann:ann-secret" });
});
afterAll(async () => {
  await worker.close();
  await cluster.stop();
  issuer.close();
  rmSync(folder, { recursive: true });
});

const step = story("connectors of a secured worker");

step("previews records, copies them, and continues at changed offsets", async () => {
  const preview = await admin("POST /connectors/in/dry-run", source);
  expect(preview.body).toMatchObject({ records: [{ topic: "lines", value: '"one"' }, { value: '"two"' }], errors: [] });
  expect((await admin("POST /connectors", { name: "in", config: source })).status).toBe(201);
  const sink = { "connector.class": "FileStreamSink", file: join(folder, "${env:OUT_NAME}"), topics: "lines" };
  expect((await admin("PUT /connectors/out/config", sink)).body).toMatchObject({ config: sink, type: "sink" });
  const copied = (text: string) =>
    eventually(() => expect(readFileSync(join(folder, "provided-name"), "utf8")).toBe(text));
  await copied("one\ntwo\n");

  await admin("PUT /connectors/in/stop");
  const offsets = [{ partition: { filename: file }, offset: { position: 4 } }];
  expect((await admin("PATCH /connectors/in/offsets", { offsets })).status).toBe(200);
  appendFileSync(file, "three\n");
  await admin("PUT /connectors/in/resume");
  await copied("one\ntwo\ntwo\nthree\n");
  await eventually(async () =>
    expect((await admin("GET /connectors/out/statistics")).body).toMatchObject({ records: 4 }),
  );
  expect((await admin("GET /connectors/out/topics")).body).toEqual({ out: { topics: ["lines"] } });
  expect((await admin("GET /metrics")).text).toContain('moldau_connect_task_records_total{connector="out",task="0"} 4');
});

step("requires credentials, and rejects requests of other sites", async () => {
  const responses = await Promise.all([
    worker.call("GET /health"),
    worker.call("GET /connectors"),
    worker.call("GET /metrics"),
    callerOf(worker.url, { auth: "ann:wrong" })("GET /connectors"),
    admin("GET /connectors", "", { origin: "https://other.example" }),
    admin("GET /connectors", "", { host: "other.example" }),
  ]);
  expect(responses.map(({ body }) => body.error_code)).toEqual([undefined, 401, 401, 401, 403, 403]);
});

step("limits a caller to their connectors and to their own credentials", async () => {
  const own = { ...source, ...credentialsOf("ann") };
  // It has no bucket, so it would not connect even if it were allowed.
  const s3 = { "connector.class": "S3SinkConnector", topics: "lines" };
  const rejections: [string, unknown, string][] = [
    ["GET /connectors/in/config", "", "describe permission on the topic workers.in"],
    ["PUT /connectors/other/config", own, "alter permission on the topic workers.other"],
    ["PUT /connectors/anns-1/config", source, "may not use the worker's credentials"],
    ["POST /connectors/anns-1/dry-run", source, "may not use the worker's credentials"],
    ["PUT /connectors/anns-1/config", { ...own, topic: "${env:OUT_NAME}" }, "to use a config provider"],
    ["PUT /connectors/anns-1/config", { ...s3, ...credentialsOf("ann") }, "Set aws.access.key.id"],
    ["PUT /connectors/anns-1/config", { ...own, "source.connector": "in" }, "alter permission on the topic workers.in"],
    ["POST /connectors/in/repairs", "", "alter permission on the topic workers.in"],
    ["POST /connectors/in/resyncs", "", "alter permission on the topic workers.in"],
    ["POST /connectors/in/replay", "", "alter permission on the topic workers.in"],
    ["PUT /admin/loggers/root", { level: "DEBUG" }, "alter permission on the cluster"],
  ];
  for (const [request, body, message] of rejections) {
    expect((await ann(request, body)).body).toEqual({ error_code: 403, message: expect.stringContaining(message) });
  }

  // Ann may not write to the topic, so her connector cannot either.
  const withOneLogin = { ...source, "admin.override.sasl.jaas.config": loginOf("ann") };
  expect((await ann("PUT /connectors/anns-1/config", withOneLogin)).status).toBe(201);
  await untilStates(ann, "anns-1", "RUNNING FAILED");
  const all = await ann("GET /connectors?expand=status&expand=info&expand=statistics");
  expect(Object.keys(all.body)).toEqual(["anns-1"]);
  expect(all.text).toMatch(/authoriz/i);
  const shown = [all.text, (await ann("GET /connectors/anns-1/tasks")).text, ...worker.logLines].join("\n");
  expect(shown).not.toMatch(/-secret|provided-name/);
});

step("hides a trace that quotes a record from a caller who may only describe the connector", async () => {
  await admin("PUT /connectors/watched/config", {
    "connector.class": "FileStreamSink",
    topics: "lines",
    transforms: "f",
    "transforms.f.type": "ExtractField$Value",
    "transforms.f.field": "absent",
  });
  await untilStates(admin, "watched", "RUNNING FAILED");
  for (const path of ["/watched/status", "/watched/tasks/0/status", "?expand=status"]) {
    expect((await ann(`GET /connectors${path}`)).text).not.toContain("ExtractField");
  }
  await eventually(async () => expect((await admin("GET /connectors/watched/status")).text).toContain("ExtractField"));
  await admin("DELETE /connectors/watched");
});

step("gives the bearer of a token the permissions of its subject", async () => {
  const call = (request: string, token: string) => worker.call(request, "", { authorization: `Bearer ${token}` });
  const forged = tokenOf("admin", 3600).replace(/[^.]+$/, tokenOf("ann", 3600).split(".")[2]!);
  const responses = await Promise.all([
    call("GET /connectors/in/config", tokenOf("admin", 3600)),
    call("GET /connectors/in/config", tokenOf("ann", 3600)),
    call("GET /connectors/anns-none/config", tokenOf("ann", 3600)),
    call("GET /connectors", tokenOf("admin", -3600)),
    call("GET /connectors", forged),
  ]);
  expect(responses.map(({ status }) => status)).toEqual([200, 403, 404, 401, 401]);
});

step("replays dead letters once", async () => {
  const output = join(folder, "fixed.txt");
  const sink = {
    "connector.class": "FileStreamSink",
    file: output,
    topics: "lines",
    "errors.tolerance": "all",
    "errors.deadletterqueue.topic.name": "dead",
  };
  const failing = { transforms: "f", "transforms.f.type": "ExtractField$Value", "transforms.f.field": "absent" };
  await admin("PUT /connectors/fixed/config", { ...sink, ...failing });
  await eventually(async () =>
    expect((await admin("GET /connectors/fixed/statistics")).body).toMatchObject({ dead_letters: 4 }),
  );
  await admin("PUT /connectors/fixed/stop");
  await admin("PUT /connectors/fixed/config", sink);
  const replays = await Promise.all([1, 2].map(() => admin("POST /connectors/fixed/replay")));
  expect(replays.map(({ text }) => text).sort()).toEqual([
    '{"replayed":0,"failed":0,"superseded":0}',
    '{"replayed":4,"failed":0,"superseded":0}',
  ]);
  expect(readFileSync(output, "utf8")).toBe("one\ntwo\ntwo\nthree\n");
  expect((await admin("POST /connectors/out/replay")).body).toMatchObject({
    error_code: 400,
    message: expect.stringContaining("has no dead-letter topic"),
  });
});

it("reads no file outside the allowed folders", async () => {
  const { status, text } = await admin("PUT /connectors/outside/config", { ...source, file: __filename });
  expect([status, text]).toEqual([400, expect.stringContaining("connector.allowed.paths")]);
});

it.each(["", "..", "a\nb"])("rejects the name %j", async (name) => {
  expect((await admin("POST /connectors", { name, config: source })).status).toBe(400);
});
