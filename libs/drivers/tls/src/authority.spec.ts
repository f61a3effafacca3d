import { execFileSync } from "node:child_process";
import { X509Certificate } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { certifyKey, createAuthority, distinguishedName, issueCertificate, TlsError } from "./index";

const DAY_MS = 86_400_000;

it("an authority signs certificates for servers and clients", async () => {
  const authority = await createAuthority("Example CA");
  const issued = await issueCertificate(authority, {
    subject: "CN=node-1,O=Example\\, Inc.,C=DE",
    dnsNames: ["kafka.example", "*.kafka.example"],
    addresses: ["127.0.0.1", "::1", "::ffff:10.0.0.1"],
    uris: ["moldau://any/broker/1"],
  });
  const certificate = new X509Certificate(issued.certificate);
  const root = new X509Certificate(authority.certificate);
  expect([root.ca, certificate.ca]).toEqual([true, false]);
  expect(certificate.checkIssued(root)).toBe(true);
  expect(certificate.verify(root.publicKey)).toBe(true);
  expect(root.verify(root.publicKey)).toBe(true);
  expect(distinguishedName(certificate.raw)).toBe("CN=node-1,O=Example\\, Inc.,C=DE");
  expect(certificate.subjectAltName).toBe(
    "DNS:kafka.example, DNS:*.kafka.example, URI:moldau://any/broker/1, IP Address:127.0.0.1, " +
      "IP Address:0:0:0:0:0:0:0:1, IP Address:0:0:0:0:0:FFFF:A00:1",
  );
  const days = (Date.parse(certificate.validTo) - Date.now()) / DAY_MS;
  expect(Math.round(days)).toBe(365);
});

it("no certificate outlives its authority", async () => {
  const authority = await createAuthority("Short", 2);
  const { certificate } = await issueCertificate(authority, { subject: "a", days: 100_000 });
  expect(new X509Certificate(certificate).validTo).toBe(new X509Certificate(authority.certificate).validTo);
});

it("a date after 2049 is written in full", async () => {
  const { certificate } = await createAuthority("Long", 36_500);
  expect(new Date(new X509Certificate(certificate).validTo).getUTCFullYear()).toBeGreaterThan(2100);
});

it("OpenSSL accepts the chain, for both purposes", async () => {
  const root = await createAuthority("Root");
  const between = await issueCertificate(root, { subject: "Between", isAuthority: true });
  const leaf = await issueCertificate(between, { subject: "leaf", dnsNames: ["a.example"] });
  const folder = mkdtempSync(join(tmpdir(), "moldau-tls-"));
  try {
    const [rootFile, betweenFile, leafFile] = [root, between, leaf].map(({ certificate }, i) => {
      const file = join(folder, `${i}.pem`);
      writeFileSync(file, certificate);
      return file;
    }) as [string, string, string];
    for (const purpose of ["sslserver", "sslclient"]) {
      const options = ["-x509_strict", "-purpose", purpose, "-CAfile", rootFile, "-untrusted", betweenFile];
      const said = execFileSync("openssl", ["verify", ...options, leafFile], { encoding: "utf8" });
      expect(said).toContain("OK");
    }
  } finally {
    rmSync(folder, { recursive: true });
  }
});

it("what cannot sign, or has no valid name, is refused", async () => {
  const authority = await createAuthority("CA");
  const leaf = await issueCertificate(authority, { subject: "leaf" });
  await expect(issueCertificate(leaf, { subject: "x" })).rejects.toThrow("is not a CA certificate");
  const mixed = { certificate: authority.certificate, key: leaf.key };
  expect(() => certifyKey(mixed, new X509Certificate(leaf.certificate).publicKey, { subject: "x" })).toThrow(TlsError);
  await expect(issueCertificate(authority, { subject: "x", addresses: ["kafka"] })).rejects.toThrow(
    "not an IP address",
  );
  await expect(issueCertificate(authority, { subject: "CN=a,MAIL=b" })).rejects.toThrow("unknown attribute MAIL");
});
