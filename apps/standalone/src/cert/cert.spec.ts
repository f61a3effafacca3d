import { createPrivateKey, X509Certificate } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import type { IncomingMessage, ServerResponse } from "node:http";
import { createServer, get } from "node:https";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createAuthority, issueCertificate } from "@moldau/tls";
import { certificatesIn, issuedFolders, readAuthority, readCertificate, writeCertified } from "./certificate-folder";
import { invite } from "./invite";
import { issueInto, nodeRequest, renew, serverRequest } from "./issue";
import { join as joinCluster } from "./join";
import { kubernetesSecrets } from "./kubernetes-secrets";
import { rotate } from "./rotate";
import { show } from "./show";
import { formatToken, parseToken } from "./token";

let directory: string;
beforeEach(() => (directory = mkdtempSync(join(tmpdir(), "moldau-cert-"))));
afterEach(() => rmSync(directory, { recursive: true }));

const broker = { clusterId: undefined, roles: ["broker" as const], nodeId: 4 };

it("issues, shows and renews certificates, whose keys only their owner may read", async () => {
  const node = await issueInto(directory, "node-4", nodeRequest(broker, ["a.example", "10.0.0.1"], 30));
  await issueInto(directory, "server", serverRequest(["kafka.example"]));
  await expect(issueInto(directory, "node-4", nodeRequest(broker, []))).rejects.toThrow("already exists");
  expect(show([directory], Date.now()).map(({ purpose }) => purpose)).toEqual([
    "authority",
    "node 4: broker",
    "server kafka.example",
  ]);
  for (const key of [join(directory, "ca.key"), join(node, "tls.key")]) expect(statSync(key).mode & 0o777).toBe(0o600);
  const before = readCertificate(node);
  await renew(directory, [node], 60);
  const after = readCertificate(node);
  expect(after.subjectAltName).toBe(before.subjectAltName);
  expect(after.serialNumber).not.toBe(before.serialNumber);
  expect(show([node], Date.now())[0]!.daysLeft).toBeGreaterThan(50);
  expect(show([node], Date.now() + 90 * 86_400_000)[0]!.daysLeft).toBeLessThan(0);
});

it("replaces the authority in three rounds, after each of which neighbouring rounds trust each other", async () => {
  const node = await issueInto(directory, "node-4", nodeRequest(broker, []));
  const states: { certificate: ReturnType<typeof readCertificate>; trusted: string[] }[] = [];
  const note = () =>
    states.push({
      certificate: readCertificate(node),
      trusted: certificatesIn(readFileSync(join(node, "ca.crt"), "utf8")),
    });
  note();
  for (const round of [1, 2, 3]) {
    expect((await rotate(directory)).round).toBe(round);
    note();
  }
  const { X509Certificate } = await import("node:crypto");
  const trusts = (by: number, whom: number): boolean =>
    states[by]!.trusted.some((each) => states[whom]!.certificate.verify(new X509Certificate(each).publicKey));
  for (let i = 1; i < states.length; i++) expect([trusts(i, i - 1), trusts(i - 1, i)]).toEqual([true, true]);
  expect(trusts(3, 0)).toBe(false);
  expect(issuedFolders(directory)).toEqual([node]);
});

describe("a token", () => {
  const where = { host: "127.0.0.1", port: 0, advertised: "127.0.0.1", minutes: 1 };

  it("gets one node its certificate", async () => {
    await issueInto(directory, "node-1", nodeRequest(broker, []));
    const { token, accepted } = await invite(readAuthority(directory), nodeRequest(broker, []), where);
    const folder = join(directory, "new");
    expect(await joinCluster(token, folder)).toEqual(broker);
    expect(await accepted).toContain("127.0.0.1");
    expect(readCertificate(folder).checkIssued(readCertificate(folder))).toBe(false);
    expect(show([folder], Date.now())[0]!.purpose).toBe("node 4: broker");
    await expect(joinCluster(token, join(directory, "second"))).rejects.toThrow("cannot be reached");
  });

  it("gives a node a place in the rotation, which certifies the key that the node has", async () => {
    const [ca, machine] = [join(directory, "ca"), join(directory, "machine")];
    await issueInto(ca, "node-1", nodeRequest(broker, []));
    const [authority, folder] = [readAuthority(ca), join(ca, "joined-node-4")];
    const { token } = await invite(authority, nodeRequest(broker, ["a.example"]), where, (certificate) =>
      writeCertified(folder, { certificate, trusted: authority.certificate }),
    );
    await joinCluster(token, machine);
    for (let round = 0; round < 3; round++) await rotate(ca);
    const renewed = readCertificate(folder);
    expect(renewed.verify(new X509Certificate(readAuthority(ca).certificate).publicKey)).toBe(true);
    expect(renewed.checkPrivateKey(createPrivateKey(readFileSync(join(machine, "tls.key"))))).toBe(true);
    expect(renewed.subjectAltName).toBe(readCertificate(machine).subjectAltName);
  });

  it("is served only under the name that it contains", async () => {
    const named = { ...where, advertised: "ca.example" };
    const { token } = await invite(await createAuthority("cluster"), nodeRequest(broker, []), named);
    const parsed = { ...parseToken(token), host: "127.0.0.1" };
    const statusOf = async (host: string) => {
      const to = { host: parsed.host, port: parsed.port, headers: { host }, rejectUnauthorized: false, agent: false };
      const [response] = (await once(get(to), "response")) as [IncomingMessage];
      return response.resume().statusCode;
    };
    expect([await statusOf("rebound.example"), await statusOf("ca.example")]).toEqual([403, 400]);
    await joinCluster(formatToken(parsed), join(directory, "new"));
  });

  it("keeps its secret from others who have a certificate of the same authority", async () => {
    const authority = await createAuthority("cluster");
    const { token } = await invite(authority, nodeRequest(broker, []), where);
    const { key, certificate } = await issueCertificate(authority, { subject: "CN=invitation" });
    const asked = jest.fn((_request, response: ServerResponse) => void response.writeHead(403).end());
    const other = createServer({ key, cert: certificate + authority.certificate }, asked).listen(0, "127.0.0.1");
    await once(other, "listening");
    try {
      const diverted = formatToken({ ...parseToken(token), port: (other.address() as AddressInfo).port });
      await expect(joinCluster(diverted, join(directory, "new"))).rejects.toThrow("nothing was sent to it");
      expect(asked).not.toHaveBeenCalled();
    } finally {
      other.close();
      await joinCluster(token, join(directory, "second"));
    }
  });

  it("is useless with another secret, and keeps its own from another authority", async () => {
    const authority = await createAuthority("cluster");
    const { token, accepted } = await invite(authority, nodeRequest(broker, []), where);
    const parsed = parseToken(token);
    const folder = join(directory, "new");
    const foreign = formatToken({ ...parsed, authority: "00".repeat(32) });
    await expect(joinCluster(foreign, folder)).rejects.toThrow("nothing was sent to it");
    const wrong = formatToken({ ...parsed, secret: "guess" });
    for (let i = 0; i < 5; i++) await expect(joinCluster(wrong, folder)).rejects.toThrow("secret is wrong");
    await expect(accepted).rejects.toThrow("too many attempts");
    expect(() => parseToken(token.slice(0, -9))).toThrow("it is incomplete");
  });
});

it("prints the Secrets of a release, which change only with a renewal or a new name", async () => {
  const request = { dir: directory, release: "shop", namespace: "kafka", clusterDomain: "cluster.local", days: 30 };
  const secrets = async (...hosts: string[]) => {
    const { items } = JSON.parse(await kubernetesSecrets({ ...request, hosts })) as {
      items: { metadata: { name: string }; data: Record<string, string> }[];
    };
    return Object.fromEntries(items.map(({ metadata, data }) => [metadata.name, atob(data["tls.crt"]!)]));
  };
  const first = await secrets("*.kafka.example");
  expect(new X509Certificate(first["shop-broker-tls"]!).subjectAltName).toContain("moldau://any/broker/any");
  expect(new X509Certificate(first["shop-internal-tls"]!).checkHost("shop.kafka.svc.cluster.local")).toBeDefined();
  expect(await secrets("*.kafka.example")).toEqual(first);
  expect(await secrets()).toEqual(first);
  await renew(directory, [join(directory, "shop-broker")]);
  const changed = Object.entries(await secrets("10.0.0.5")).filter(([name, pem]) => first[name] !== pem);
  expect(changed.map(([name]) => name)).toEqual(["shop-broker-tls", "shop-external-tls"]);
  expect(first).not.toHaveProperty("shop-wildcard-tls");
  await kubernetesSecrets({ ...request, hosts: [], servicePerPod: true });
  const wildcard = new X509Certificate((await secrets())["shop-wildcard-tls"]!);
  for (const host of ["shop", "shop-gateway-7.kafka.svc.cluster.local"]) expect(wildcard.checkHost(host)).toBeDefined();
  await expect(kubernetesSecrets({ ...request, hosts: [], release: "My Shop" })).rejects.toThrow(
    "not a valid Kubernetes name",
  );
});
