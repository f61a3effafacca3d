import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { KafkaError } from "@moldau/base";
import { type Admin, createAdmin, createProducer, examineConnections, type TlsOptions } from "@moldau/client";
import { createAuthority, issueCertificate } from "@moldau/tls";
import { startCluster, type TestCluster } from "@moldau/testkit";
import { eventually } from "@moldau/e2e-support";

// A standalone gateway with TLS: changes of its listener at run time, and its audit log.

const directory = mkdtempSync(join(tmpdir(), "moldau-run-time-"));
const auditFile = join(directory, "audit");
const gateway = { type: "broker", name: "301" } as const;
const own = (key: string) => `listener.name.plaintext.${key}`;
let config: Record<string, string>;
let cluster: TestCluster;
let carol: TlsOptions;
let admin: Admin;

async function start(more: Record<string, string> = {}): Promise<void> {
  cluster = await startCluster({
    advertise: "ports",
    dataDir: join(directory, "data"),
    config: { ...config, ...more },
  });
  admin = createAdmin({ bootstrap: cluster.bootstrap, tls: carol });
}

async function stop(): Promise<void> {
  await admin.close();
  await cluster.stop();
}

const connects = async (tls: TlsOptions) =>
  (await examineConnections({ bootstrap: cluster.bootstrap, tls }))[0]!.error === null;
const audited = () =>
  readFileSync(auditFile, "utf8")
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line) as object);
const isAudited = (fields: object) =>
  eventually(() => expect(audited()).toContainEqual(expect.objectContaining(fields)));

beforeAll(async () => {
  const authority = await createAuthority("spec");
  const server = await issueCertificate(authority, { subject: "server", addresses: ["127.0.0.1"] });
  const client = await issueCertificate(authority, { subject: "carol" });
  carol = { ca: authority.certificate, key: client.key, cert: client.certificate };
  config = {
    "listener.security.protocol.map": "PLAINTEXT:SSL",
    "ssl.keystore.key": server.key,
    "ssl.keystore.certificate.chain": server.certificate,
    "ssl.truststore.certificates": authority.certificate,
    "ssl.client.auth": "requested",
    "delegation.token.secret.key": "secret",
    "moldau.audit.log.file": auditFile,
  };
  await start();
});
afterAll(async () => {
  await stop();
  rmSync(directory, { recursive: true });
});

it("the audit log has authentication by certificate, and destructive and privileged requests", async () => {
  const partition = { topic: "orders", partition: 0 };
  await admin.createTopic({ name: "orders", partitions: 1 });
  await using producer = createProducer({ bootstrap: cluster.bootstrap, tls: carol });
  await producer.send({ ...partition, value: "tea" });
  await admin.deleteRecords([{ ...partition, beforeOffset: 1 }]);
  await admin.commitOffsets("billing", [{ ...partition, offset: 1 }]);
  await admin.deleteOffsets("billing", [partition]);
  await admin.commitOffsets("shipping", [{ ...partition, offset: 1 }]);
  await admin.deleteGroup("shipping");
  await admin.alterConfigs({ type: "broker-logger", name: "1" }, { "moldau.broker": "ERROR" });
  const { tokenId, hmac } = await admin.createDelegationToken();
  await admin.describeDelegationTokens();
  await admin.renewDelegationToken(hmac);
  await admin.expireDelegationToken(hmac);

  const principal = "User:CN=carol";
  const token = `token ${tokenId} of ${principal}`;
  await isAudited({ event: "login", outcome: "accepted", principal, mechanism: "SSL" });
  await isAudited({ event: "read", principal, api: "DescribeDelegationToken", names: [token] });
  for (const [api, name] of Object.entries({
    DeleteRecords: "orders-0 before offset 1",
    OffsetCommit: "group billing orders-0",
    OffsetDelete: "group billing orders-0",
    DeleteGroups: "shipping",
    IncrementalAlterConfigs: "BrokerLogger 1",
    CreateDelegationToken: token,
    RenewDelegationToken: token,
    ExpireDelegationToken: token,
  })) {
    await isAudited({ event: "change", principal, api, names: [name] });
  }
});

it("a value is validated by the node that it is for", async () => {
  const rejects = (name: string, change: Record<string, string>, reason: string) =>
    expect(admin.alterConfigs({ type: "broker", name }, change)).rejects.toMatchObject({
      code: KafkaError.INVALID_REQUEST,
      detail: expect.stringContaining(reason) as string,
    });
  await rejects("301", { [own("ssl.keystore.key")]: "no key" }, "Node 301 cannot use this configuration");
  await rejects("301", { listeners: "PLAINTEXT://127.0.0.1:0" }, "only by a restart");
  await rejects("1", { [own("ssl.client.auth")]: "required" }, "name the node of a gateway");
  await rejects("", { "max.connections.per.ip": "0" }, "allows at least one address to connect");
});

it("a stricter listener stays so after a restart, until the stored value is ignored and deleted", async () => {
  const anonymous = { ca: carol.ca };
  expect(await connects(anonymous)).toBe(true);
  await admin.alterConfigs(gateway, { [own("ssl.client.auth")]: "required", "ssl.enabled.protocols": "TLSv1.3" });
  await eventually(async () => expect(await connects(anonymous)).toBe(false));
  await isAudited({ event: "login", outcome: "refused", mechanism: "SSL" });
  expect(await connects({ ...carol, protocols: ["TLSv1.2"] })).toBe(false);
  await cluster.restart();
  expect(await connects(anonymous)).toBe(false);

  await stop();
  await start({ "moldau.dynamic.config.ignore": own("ssl.client.auth") });
  await using rescuer = createAdmin({ bootstrap: cluster.bootstrap, tls: anonymous });
  await rescuer.alterConfigs(gateway, { [own("ssl.client.auth")]: null });
  await stop();
  await start();
  await eventually(async () => expect(await connects(anonymous)).toBe(true));
});
