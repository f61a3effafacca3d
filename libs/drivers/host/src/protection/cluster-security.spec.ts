import { once } from "node:events";
import { appendFileSync, existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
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

it("a node from before stays open with a warning at every start, until it has had a certificate", async () => {
  writeFileSync(join(directory, "meta.properties"), "");
  for (let i = 1; i <= 3; i++) {
    const security = await start();
    await security.starting();
    security.started();
    expect(logged.filter((line) => line.startsWith("INSECURE"))).toHaveLength(i);
  }
  (await start(await writeCertificate(1))).started();
  await expect(start()).rejects.toThrow("moldau cert node 1 --roles broker");
});

it("a new node that was opened on purpose does not stay open without that setting", async () => {
  const security = await start({ "moldau.cluster.insecure": "true" });
  writeFileSync(join(directory, "meta.properties"), "");
  security.started();
  await expect(start()).rejects.toThrow("moldau.cluster.insecure=true");
});

it.each(["broker", "controller"])(
  "a new %s whose first start was interrupted still needs certificates",
  async (role) => {
    const data = join(directory, "new");
    const node = { "process.roles": role, "log.dirs": data };
    await (await start({ ...node, "moldau.cluster.insecure": "true" })).starting();
    writeFileSync(join(data, "meta.properties"), "");
    await expect(start(node)).rejects.toThrow("moldau cert node 1");
  },
);

it("a node that has lost a disk still needs certificates", async () => {
  const disks = ["a", "b"].map((name) => join(directory, name));
  const node = { "log.dirs": disks.join() };
  for (const disk of disks) {
    mkdirSync(disk);
    writeFileSync(join(disk, "meta.properties"), "");
  }
  (await start({ ...node, ...(await writeCertificate(1)) })).started();
  rmSync(disks[0]!, { recursive: true });
  await expect(start(node)).rejects.toThrow("moldau cert node 1");
});

it("creates no directory for a gateway", async () => {
  const data = join(directory, "unused");
  await (await start({ "process.roles": "gateway", "log.dirs": data })).starting();
  expect(existsSync(data)).toBe(false);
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
