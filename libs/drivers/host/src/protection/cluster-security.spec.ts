import { once } from "node:events";
import { appendFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect } from "node:tls";
import { loadConfig } from "@moldau/config";
import { until } from "@moldau/e2e-support";
import { identityUri, type RoleName, tlsServer } from "@moldau/rpc";
import { type CertificateAndKey, createAuthority, issueCertificate } from "@moldau/tls";
import { type ClusterSecurity, openClusterSecurity } from "./cluster-security";

let directory: string;
let authority: CertificateAndKey;
let logged: string[];
const open: ClusterSecurity[] = [];

beforeAll(async () => (authority = await createAuthority("cluster")));
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "moldau-security-"));
  logged = [];
});
afterEach(() => {
  for (const each of open.splice(0)) each.close();
  rmSync(directory, { recursive: true });
});

async function start(settings: Record<string, string> = {}): Promise<ClusterSecurity> {
  const overrides = {
    "node.id": "1",
    "process.roles": "broker",
    listeners: "PLAINTEXT://:9092,RPC://:19092",
    "log.dirs": directory,
  };
  const log = (...args: unknown[]) => void logged.push(String(args.at(-1)));
  const security = await openClusterSecurity({
    nodeId: 1,
    roles: ["broker"],
    config: loadConfig({ env: {}, overrides: new Map(Object.entries({ ...overrides, ...settings })) }),
    log: { warn: log, info: log },
    metrics: { gauge: () => undefined },
    checkMs: 10,
  });
  open.push(security);
  return security;
}

async function writeCertificate(nodeId: number, roles: RoleName[] = ["broker"]): Promise<Record<string, string>> {
  const folder = join(directory, "certificates");
  const uris = [identityUri({ clusterId: undefined, roles, nodeId })];
  const { certificate, key } = await issueCertificate(authority, { subject: "node", uris });
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, "tls.key"), key);
  writeFileSync(join(folder, "ca.crt"), authority.certificate);
  writeFileSync(join(folder, "tls.crt"), certificate);
  return { "moldau.cluster.certificates": folder };
}

it("existing data does not exempt an open port from authentication", async () => {
  writeFileSync(join(directory, "meta.properties"), "");
  await expect(start()).rejects.toThrow("moldau cert node 1 --roles broker");
  await start({ "moldau.cluster.insecure": "true" });
  expect(logged).toEqual([expect.stringMatching(/^INSECURE: the RPC listener/)]);
});

it("a SASL inter-broker listener needs the node's own account", async () => {
  const key = "listener.name.sasl_plaintext.plain.sasl.jaas.config";
  const node = (options: string) => ({
    listeners: "SASL_PLAINTEXT://:9092,RPC://:9092",
    "sasl.enabled.mechanisms": "PLAIN",
    "sasl.mechanism.inter.broker.protocol": "PLAIN",
    [key]: `org.apache.kafka.common.security.plain.PlainLoginModule required ${options};`,
  });
  await expect(start(node('user_a="b"'))).rejects.toThrow(`Add username="…" and password="…" to ${key}`);
  const { credentials } = await start(node('username="a" password="b"'));
  expect(Buffer.from(credentials!.toBrokers!.login!().first()).toString()).toBe("\0a\0b");
});

it("refuses a certificate that is not this node's, or lacks a file", async () => {
  await expect(start(await writeCertificate(2))).rejects.toThrow("is for node 2, but this is node 1");
  await expect(start(await writeCertificate(1, ["gateway"]))).rejects.toThrow("this process also has broker");
  const settings = await writeCertificate(1);
  rmSync(join(directory, "certificates/ca.crt"));
  await expect(start(settings)).rejects.toThrow(/cannot read \S+ca.crt \(ENOENT\)/);
});

it("takes up changed files, and keeps the former certificate if they cannot be used", async () => {
  const security = await start(await writeCertificate(1));
  const first = security.tls!.context;
  await writeCertificate(2);
  await until(() => logged.some((line) => line.includes("the previous certificate stays in use")));
  expect(security.tls!.context).toBe(first);
  await writeCertificate(1, ["broker", "gateway"]);
  await until(() => security.tls!.context !== first);
  expect(security.tls!.identity.roles).toEqual(["broker", "gateway"]);
});

it("keeps connections when a CA is added, and closes them when one is removed", async () => {
  const tls = (await start(await writeCertificate(1))).tls!;
  const secure = tlsServer(tls, {});
  secure.server.on("secureConnection", (socket) => socket.on("error", () => undefined).pipe(socket));
  const listener = createServer((socket) => secure.start(socket)).listen(0, "127.0.0.1");
  await once(listener, "listening");
  const { port } = listener.address() as AddressInfo;
  const first = tls.context;
  const peer = connect({ host: "127.0.0.1", port, secureContext: first, checkServerIdentity: () => undefined });
  await once(
    peer.on("error", () => undefined),
    "secureConnect",
  );
  listener.close();

  const [file, next] = [join(directory, "certificates/ca.crt"), (await createAuthority("next")).certificate];
  appendFileSync(file, next);
  await until(() => tls.context !== first);
  peer.write("x");
  expect(String(await once(peer, "data"))).toBe("x");
  writeFileSync(file, next);
  await until(() => peer.closed);
});

describe("a node with a certificate for any cluster knows its own", () => {
  it("by its configuration", async () => {
    const security = await start({ ...(await writeCertificate(1)), "moldau.cluster.id": "ciWo7IWazngRchmPES6q5A" });
    expect(security.tls!.identity.clusterId).toBe("ciWo7IWazngRchmPES6q5A");
  });

  it("by its data, as soon as it has some", async () => {
    const security = await start(await writeCertificate(1));
    expect(security.tls!.identity.clusterId).toBeUndefined();
    writeFileSync(join(directory, "meta.properties"), "version=1\ncluster.id=stored\n");
    expect(security.tls!.identity.clusterId).toBe("stored");
  });

  it("by the metadata", async () => {
    const security = await start(await writeCertificate(1));
    security.joined("told");
    expect(security.tls!.identity.clusterId).toBe("told");
  });
});
