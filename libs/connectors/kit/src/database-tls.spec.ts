import { createPrivateKey, X509Certificate } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Access } from "@moldau/connect";
import { databaseTls, type TlsFiles, tlsModeNamed } from "./database-tls";

const access: Access = { path: (path) => Promise.resolve(path), address() {} };
const none = { key: "trust", path: undefined };
const stored = (name: string, password = "store-secret") => ({
  key: "store",
  path: join(__dirname, "../../../drivers/tls/testdata", name),
  password,
});
const identityOf = (files: Partial<TlsFiles>) => databaseTls(access, "require", { trustStore: none, ...files });
const folder = mkdtempSync(join(tmpdir(), "moldau-database-tls-"));
afterAll(() => rmSync(folder, { recursive: true }));

function written(name: string, content: string | Buffer) {
  writeFileSync(join(folder, name), content);
  return { key: name, path: join(folder, name), password: "p" };
}

it.each([
  ["preferred", "ca.pem", false, false],
  ["require", undefined, false, false],
  ["require", "ca.pem", true, false],
  ["verify_ca", "trust.jks", true, false],
  ["verify_identity", "java-trust.p12", true, true],
])("%s with %s verifies the CA: %s, and the name: %s", async (mode, file, rejectUnauthorized, verifyIdentity) => {
  const tls = await databaseTls(access, tlsModeNamed(mode)!, { trustStore: file ? stored(file) : none });
  expect(tls).toMatchObject({ rejectUnauthorized, verifyIdentity });
  expect(tls.checkServerIdentity === undefined).toBe(verifyIdentity);
  expect(tls.ca!.some((pem) => new X509Certificate(pem).subject.includes("Test CA"))).toBe(file !== undefined);
});

it("reads the same key from PKCS #12, PEM and encrypted DER", async () => {
  const { key = "", cert = "" } = await identityOf({ keyStore: stored("java-ec.p12") });
  const der = createPrivateKey(key).export({ format: "der", type: "pkcs8", cipher: "aes-128-cbc", passphrase: "p" });
  for (const privateKey of [stored("java-ec.p12"), written("key.pem", key), written("key.pk8", der)]) {
    expect(await identityOf({ privateKey, certificate: written("cert.pem", cert) })).toMatchObject({ key, cert });
  }
});

it("reports a wrong password for the connector's own key", async () => {
  await expect(identityOf({ keyStore: stored("java-ec.p12", "wrong") })).rejects.toMatchObject({
    key: "store",
    message: expect.stringMatching(/in store cannot be used: the password is wrong.*check its password/),
  });
});
