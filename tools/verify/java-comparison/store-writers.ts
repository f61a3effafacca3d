// Writes one identity as many programs do.
import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import forge from "node-forge";
import { formatProperties } from "@moldau/base";
import { type Identity, pemSettings, selfSigned } from "./certificates";
import type { Oracle } from "./oracle";

export interface Store {
  readonly path: string;
  readonly type: string;
  readonly password?: string | undefined;
  readonly keyPassword?: string | undefined;
}

/** Undefined if the installed program cannot write this variant. */
export type Writer = (path: string) => Promise<Omit<Store, "path"> | undefined> | Omit<Store, "path"> | undefined;

const PASSWORD = "store secret";
const KEY_PASSWORD = "key-secret";
const BOUNCY_CASTLE = "org.bouncycastle.jce.provider.BouncyCastleProvider";
const words = (text: string) => text.trim().split(/\s+/);

export function writersOf(java: Oracle, identity: Identity, folder: string): Map<string, Writer> {
  const source = join(folder, `${identity.type}.pem`);
  writeFileSync(source, [identity.key, identity.certificate, ...identity.issuers].join(""));
  return new Map([
    ...javaWriters(java, identity),
    ...openSslWriters(source),
    ...forgeWriters(identity),
    ...pemWriters(identity, source),
  ]);
}

function* javaWriters(java: Oracle, identity: Identity): Iterable<[string, Writer]> {
  const writer =
    (how: Record<string, string>): Writer =>
    async (path) => {
      const { type = "PKCS12", password = PASSWORD, keyPassword } = how;
      const settings = [pemSettings(identity), { ...how, type, password, path }].map((each) =>
        formatProperties(Object.entries(each)),
      );
      const written = await java.request("write", ...settings);
      return written instanceof Error ? undefined : { type: type.replace(/-.*/, ""), password, keyPassword };
    };
  for (const type of ["JKS", "JCEKS", "PKCS12"]) {
    yield [`jdk-${type}`, writer({ type })];
    yield [`jdk-${type}-key-password`, writer({ type, keyPassword: KEY_PASSWORD })];
    yield [`jdk-${type}-empty-password`, writer({ type, password: "" })];
  }
  yield ["jdk-JKS-unicode-password", writer({ type: "JKS", password: "pässwörd€" })];
  const protections =
    words(`PBEWithSHA1AndDESede PBEWithSHA1AndRC2_40 PBEWithSHA1AndRC2_128 PBEWithSHA1AndRC4_40 PBEWithSHA1AndRC4_128 PBEWithMD5AndDES
    PBEWithHmacSHA1AndAES_128 PBEWithHmacSHA224AndAES_256 PBEWithHmacSHA384AndAES_128 PBEWithHmacSHA512AndAES_256 PBEWithHmacSHA512/256AndAES_256`);
  for (const name of protections) {
    yield [
      `jdk-${name}`,
      writer({ "keystore.pkcs12.keyProtectionAlgorithm": name, "keystore.pkcs12.certProtectionAlgorithm": name }),
    ];
  }
  for (const name of words(
    "HmacPBESHA1 HmacPBESHA224 HmacPBESHA384 HmacPBESHA512 HmacPBESHA512/224 HmacPBESHA512/256 NONE",
  )) {
    yield [`jdk-mac-${name}`, writer({ "keystore.pkcs12.macAlgorithm": name })];
  }
  for (const type of ["PKCS12", "PKCS12-3DES-3DES"])
    yield [`bouncycastle-${type}`, writer({ type, provider: BOUNCY_CASTLE })];
  yield ["bouncycastle-empty-password", writer({ provider: BOUNCY_CASTLE, password: "" })];
}

function openssl(...args: string[]): Buffer | undefined {
  const { status, stdout } = spawnSync("openssl", args);
  return status === 0 ? stdout : undefined;
}

function* openSslWriters(source: string): Iterable<[string, Writer]> {
  const variants = [
    "",
    "-legacy",
    "-nomac",
    "-noiter",
    "-macalg sha224",
    "-macalg sha512",
    "-certpbe NONE",
    "-keypbe AES-128-CBC",
    "-legacy -descert",
    "-legacy -keypbe PBE-SHA1-2DES",
    "-pbmac1_pbkdf2",
    "-LMK -CSP x -keyex",
  ];
  for (const [options, password] of [...variants.map((each) => [each, PASSWORD]), ["", ""], ["-legacy", ""]] as [
    string,
    string,
  ][]) {
    yield [
      `openssl${options}${password === "" ? "-empty-password" : ""}`,
      (path) => {
        const args = [
          "pkcs12",
          "-export",
          "-in",
          source,
          "-out",
          path,
          "-passout",
          `pass:${password}`,
          ...options.split(" ").filter(Boolean),
        ];
        return openssl(...args) && { type: "PKCS12", password };
      },
    ];
  }
}

function* forgeWriters(identity: Identity): Iterable<[string, Writer]> {
  if (identity.type !== "rsa") return;
  const { key, certificate } = selfSigned(identity);
  for (const algorithm of ["3des", "aes128", "aes256"] as const) {
    yield [
      `forge-${algorithm}`,
      (path) => {
        const { pki, pkcs12, asn1 } = forge;
        const store = pkcs12.toPkcs12Asn1(pki.privateKeyFromPem(key), pki.certificateFromPem(certificate), PASSWORD, {
          algorithm,
        });
        writeFileSync(path, asn1.toDer(store).getBytes(), "latin1");
        return { type: "PKCS12", password: PASSWORD };
      },
    ];
  }
}

function* pemWriters({ key, certificate, issuers }: Identity, source: string): Iterable<[string, Writer]> {
  const chain = [certificate, ...issuers].join("");
  const writer =
    (text: () => string | undefined, keyPassword?: string): Writer =>
    (path) => {
      const content = text();
      if (content !== undefined) writeFileSync(path, content);
      return content === undefined ? undefined : { type: "PEM", keyPassword };
    };
  const plain = readFileSync(source, "utf8");
  const texts = {
    plain,
    "key-last": chain + key,
    "after-text": `${"# a long comment, with a colon: ä\n".repeat(200)}${plain}the end`,
    "after-zero": `0 s:CN = server\n${plain}`,
    "between-text": plain.replaceAll("-----BEGIN", "Bag Attributes\n    friendlyName: a\n-----BEGIN"),
    crlf: `\uFEFF${plain.replaceAll("\n", "\r\n")}`,
    // Of several certificates on one line, Kafka finds only the last.
    "block-per-line": plain.replace(/\n(?!-----BEGIN)/g, " "),
    indented: plain.replaceAll("\n", "\n    "),
    "four-dashes": plain.replaceAll("-----", "----"),
    headers: plain.replace(/(BEGIN .*\n)/g, "$1Comment: a\n\n"),
    "rsa-label": plain.replaceAll("PRIVATE KEY", "RSA PRIVATE KEY"),
  };
  for (const [name, text] of Object.entries(texts)) yield [`pem-${name}`, writer(() => text)];
  const encryptions = [
    "-v2 aes256",
    "-v2 des3",
    "-scrypt",
    ...words("SHA1-3DES SHA1-RC2-40 SHA1-RC2-128 SHA1-RC4-128 MD5-DES").map((name) => `-v1 PBE-${name}`),
  ];
  for (const options of encryptions) {
    const args = [
      "pkcs8",
      "-topk8",
      "-in",
      source,
      "-passout",
      `pass:${KEY_PASSWORD}`,
      ...words(`${options} -provider legacy -provider default`),
    ];
    yield [
      `pem${options}`,
      writer(
        () =>
          openssl(...args)
            ?.toString()
            .concat(chain),
        KEY_PASSWORD,
      ),
    ];
  }
}
