import { X509Certificate } from "node:crypto";
import { copyFileSync, mkdtempSync, readFileSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { distinguishedName, TlsError } from "./index";
import { openKeyStore, openTrustStore } from "./stores";

const testdata = (name: string) => join(__dirname, "../testdata", name);
const password = "store-secret";
const folder = mkdtempSync(join(tmpdir(), "moldau-stores-"));
afterAll(() => rmSync(folder, { recursive: true }));

async function refusal(opened: Promise<unknown>): Promise<string> {
  const error = await opened.then(
    () => undefined,
    (reason: unknown) => reason,
  );
  expect(error).toBeInstanceOf(TlsError);
  const { message } = error as TlsError;
  expect(message).not.toMatch(/wrong-secret|store-secret|key-secret/);
  return message;
}

describe("key stores", () => {
  it.each([
    ["openssl-ec.p12", "ec", undefined],
    ["openssl-rsa.p12", "rsa", undefined],
    ["java-ec.p12", "ec", undefined],
    ["java-ec.p12", "ec", password],
    ["java8-ec.p12", "ec", undefined],
    ["java8-rsa.p12", "rsa", undefined],
    ["ec.jks", "ec", "key-secret"],
    ["ec.jceks", "ec", "key-secret"],
    ["bouncycastle-ec.p12", "ec", undefined],
    ["java-rc4-ec.p12", "ec", undefined],
  ])("%s opens", async (name, type, keyPassword) => {
    const { key, chain } = await openKeyStore({ location: testdata(name), password, keyPassword });
    expect([key.type, key.asymmetricKeyType]).toEqual(["private", type]);
    expect(chain.map(({ raw }) => distinguishedName(raw))).toEqual([`CN=${type}.example`, "O=Example,CN=Test CA"]);
    expect(chain[0]!.checkPrivateKey(key)).toBe(true);
  });

  it.each([
    ["plain.pem", "ec", undefined],
    ["encrypted.pem", "ec", "key-secret"],
    ["traditional.pem", "rsa", "key-secret"],
    ["pbes1.pem", "ec", "key-secret"],
    ["empty-password.p12", "ec", undefined],
  ])("%s opens", async (name, type, keyPassword) => {
    const { key, chain } = await openKeyStore({ location: testdata(name), keyPassword });
    expect([key.asymmetricKeyType, distinguishedName(chain[0]!.raw)]).toEqual([type, `CN=${type}.example`]);
  });

  it.each([
    [
      "openssl-ec.p12",
      "wrong-secret",
      undefined,
      "the password is wrong, or the file is damaged; check ssl.keystore.pas",
    ],
    ["java8-rsa.p12", "wrong-secret", undefined, "the password is wrong"],
    ["ec.jks", "wrong-secret", undefined, "the password is wrong"],
    ["ec.jks", password, undefined, "the key's password is wrong; check ssl.key.password"],
    ["java-ec.p12", undefined, undefined, "it is encrypted; set ssl.keystore.password"],
    ["ec.jks", undefined, undefined, "it is encrypted; set ssl.keystore.password"],
    ["java-trust.p12", password, undefined, "it contains no private key, only trusted certificates"],
    ["trust.jks", password, undefined, "it contains no private key"],
    ["trust.jceks", password, undefined, "it contains no private key"],
    ["plain.pem", password, undefined, "PEM has no store password"],
    ["encrypted.pem", undefined, undefined, "the key is encrypted; set ssl.key.password"],
    ["encrypted.pem", undefined, "wrong-secret", "ssl.key.password is wrong"],
    ["traditional.pem", undefined, "wrong-secret", "ssl.key.password is wrong"],
    ["ca.pem", undefined, undefined, "it contains no private key"],
    ["none.pem", undefined, undefined, "there is no such file"],
    [".", undefined, undefined, "it is a directory"],
  ])("%s with password %s: the error names the cause", async (name, store, keyPassword, cause) => {
    const location = testdata(name);
    const message = await refusal(openKeyStore({ location, password: store, keyPassword }));
    expect(message).toContain(`ssl.keystore.location=${location}: `);
    expect(message).toContain(cause);
  });

  it("a single certificate in DER is not called a damaged store", async () => {
    const location = join(folder, "ca.der");
    writeFileSync(location, new X509Certificate(readFileSync(testdata("ca.pem"))).raw);
    expect(await refusal(openKeyStore({ location }))).toContain("a DER file that is not PKCS12");
  });

  it("a file that is cut off or changed anywhere is refused in words", async () => {
    for (const name of ["java-ec.p12", "openssl-ec.p12", "ec.jks"]) {
      const location = join(folder, name);
      const { length } = readFileSync(testdata(name));
      for (let i = 0; i < 12; i++) {
        copyFileSync(testdata(name), location);
        if (i % 2 === 0) truncateSync(location, Math.floor((length * i) / 12) + 1);
        else {
          const bytes = readFileSync(location);
          bytes[Math.floor((length * i) / 12)]! ^= 0xff;
          writeFileSync(location, bytes);
        }
        expect(await refusal(openKeyStore({ location, password }))).toContain(location);
      }
    }
  });

  it("key and certificate must fit; the chain may be in any order", async () => {
    const [ec, rsa] = [readFileSync(testdata("plain.pem"), "utf8"), readFileSync(testdata("traditional.pem"), "utf8")];
    const keyOf = (text: string) => text.slice(0, text.indexOf("-----BEGIN CERTIFICATE"));
    const location = join(folder, "mixed.pem");
    writeFileSync(location, keyOf(ec) + rsa.slice(keyOf(rsa).length));
    expect(await refusal(openKeyStore({ location }))).toContain("the key does not match the certificate (CN=rsa.exam");
    writeFileSync(location, readFileSync(testdata("ca.pem"), "utf8") + ec);
    const { chain } = await openKeyStore({ location });
    expect(chain.map(({ raw }) => distinguishedName(raw))).toEqual(["CN=ec.example", "O=Example,CN=Test CA"]);
  });

  it("PEM text in the configuration follows KIP-651", async () => {
    const pem = readFileSync(testdata("plain.pem"), "utf8");
    const given = { key: pem, certificateChain: pem };
    expect((await openKeyStore(given)).chain).toHaveLength(2);
    expect(await refusal(openKeyStore({ key: pem }))).toContain(
      "ssl.keystore.key needs ssl.keystore.certificate.chain",
    );
    expect(await refusal(openKeyStore({ certificateChain: pem }))).toContain("needs ssl.keystore.key");
    expect(await refusal(openKeyStore({ ...given, password }))).toContain("PEM has no store password");
    expect(await refusal(openKeyStore({ ...given, location: "/x" }))).toContain("both set");
  });
});

describe("trust stores", () => {
  it.each([
    ["ca.pem", undefined],
    ["openssl-trust.p12", password],
    ["java-trust.p12", password],
    ["java8-trust.p12", password],
    ["trust.jks", password],
    ["trust.jks", undefined],
    ["trust.jceks", password],
  ])("%s opens", async (name, store) => {
    const trusted = await openTrustStore({ location: testdata(name), password: store });
    expect(trusted.map(({ raw }) => distinguishedName(raw))).toEqual(["O=Example,CN=Test CA"]);
  });

  it.each(["java-ec.p12", "ec.jks"])(
    "%s, which has a key, trusts the key's certificate and not its authority",
    async (name) => {
      const trusted = await openTrustStore({ location: testdata(name), password });
      expect(trusted.map(({ raw }) => distinguishedName(raw))).toEqual(["CN=ec.example"]);
    },
  );

  it("that trust nobody are refused, since Node would trust the public authorities then", async () => {
    const location = join(folder, "empty.pem");
    writeFileSync(location, "-----BEGIN NOTHING-----\n");
    expect(await refusal(openTrustStore({ location }))).toContain("it contains no trusted certificate");
    expect(await refusal(openTrustStore({ certificates: "x" }))).toContain("it contains no trusted certificate");
  });
});
