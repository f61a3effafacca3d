import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import type { X509Certificate } from "node:crypto";
import { checkedEntry, type KeyEntry, preferredEntry } from "./key-entry";
import { readJks } from "./jks";
import { certificatesFromPem, keyEntryFromPem } from "./pem";
import { readPkcs12 } from "./pkcs12";
import { type StoreContent, StoreError, type StorePasswords } from "./store-content";
import { pemText, type StoreFormat, storeFormatOf } from "./store-format";
import { TlsError } from "./tls-error";
import type { KeyStoreSettings, TrustStoreSettings } from "./tls-settings";

const KEYSTORE = "ssl.keystore.location";
const TRUSTSTORE = "ssl.truststore.location";

/** The files of a key store: the one at `location`, or key and certificate if that is a folder like a TLS secret of Kubernetes. */
export function keyStoreFiles(location: string): string[] {
  const pair = [join(location, "tls.key"), join(location, "tls.crt")];
  return pair.every((file) => existsSync(file)) ? pair : [location];
}

/** Reads the private key and its certificates. `trusted` helps a client to choose among several keys. Rejects with a TlsError. */
export async function openKeyStore(
  settings: KeyStoreSettings,
  trusted: readonly X509Certificate[] = [],
): Promise<KeyEntry> {
  const { location, key, certificateChain, password, keyPassword } = settings;
  if (location === undefined) {
    const where = "ssl.keystore.key and ssl.keystore.certificate.chain";
    if (key === undefined) throw new TlsError("ssl.keystore.certificate.chain needs ssl.keystore.key");
    if (certificateChain === undefined) throw new TlsError("ssl.keystore.key needs ssl.keystore.certificate.chain");
    if (password) throw new TlsError(noStorePassword("ssl.keystore.key"));
    return checkedEntry(await keyEntryFromPem({ key, certificates: certificateChain }, keyPassword, where), where);
  }
  if (key !== undefined || certificateChain !== undefined) {
    throw new TlsError(`${KEYSTORE} and ssl.keystore.key are both set; remove one of them`);
  }
  const where = `${KEYSTORE}=${location}`;
  const { bytes, format } = storeOf(settings.content ?? (await readFiles(keyStoreFiles(location), where)), where);
  if (format === "PEM") {
    if (password) throw new TlsError(noStorePassword(where));
    const text = pemText(bytes);
    return checkedEntry(await keyEntryFromPem({ key: text, certificates: text }, keyPassword, where), where);
  }
  const place: Place = { where, kind: "keystore", format };
  const { keys } = await openStore(bytes, { store: password, key: keyPassword }, place);
  if (keys.length === 0) {
    throw new TlsError(`${where}: it contains no private key, only trusted certificates, so it is a truststore`);
  }
  const opened = await Promise.allSettled(
    keys.map(async (stored) => {
      // A renewed certificate has the key of its predecessor, so the one that the store names comes first.
      const chain = [...(stored.own ? [stored.own] : []), ...stored.certificates.filter((each) => each !== stored.own)];
      return checkedEntry({ key: await stored.decrypt().catch(throwExplained(place)), chain }, where);
    }),
  );
  const entries = opened.flatMap((result) => (result.status === "fulfilled" ? [result.value] : []));
  if (entries.length === 0) throw (opened[0] as PromiseRejectedResult).reason;
  return preferredEntry(entries, { nowMs: Date.now(), client: settings.isOfClient ? { trusted } : undefined });
}

/** Reads the trusted certificates; there is at least one. Rejects with a TlsError. */
export async function openTrustStore(settings: TrustStoreSettings): Promise<X509Certificate[]> {
  const { location, content, certificates, password } = settings;
  if (location !== undefined && certificates !== undefined) {
    throw new TlsError(`${TRUSTSTORE} and ssl.truststore.certificates are both set; remove one of them`);
  }
  const where = location === undefined ? "ssl.truststore.certificates" : `${TRUSTSTORE}=${location}`;
  const trusted =
    location === undefined
      ? certificatesFromPem(certificates!, where)
      : await trustedIn(content ?? (await readFiles([location], where)), password, where);
  if (trusted.length === 0) throw new TlsError(`${where}: it contains no trusted certificate`);
  return trusted;
}

async function trustedIn(content: Buffer, password: string | undefined, where: string): Promise<X509Certificate[]> {
  const { bytes, format } = storeOf(content, where);
  if (format === "PEM") return certificatesFromPem(pemText(bytes), where);
  const { keys, trusted } = await openStore(bytes, { store: password }, { where, kind: "truststore", format });
  // As in Java, beside a key only its own certificate is trusted, not the CA that issued it.
  return [...trusted, ...keys.flatMap(({ own }) => own ?? [])];
}

/** Describes a store for error messages. `where` is its configuration key and value. */
interface Place {
  readonly where: string;
  readonly kind: "keystore" | "truststore";
  readonly format: "PKCS12" | "JKS";
}

async function openStore(bytes: Buffer, passwords: StorePasswords, place: Place): Promise<StoreContent> {
  const given = { store: passwords.store || undefined, key: passwords.key || undefined };
  try {
    return place.format === "JKS" ? readJks(bytes, given) : await readPkcs12(bytes, given);
  } catch (error) {
    return throwExplained(place)(error);
  }
}

/** Returns an error handler that throws a TlsError with the store's name, the cause and the remedy. */
function throwExplained({ where, kind, format }: Place): (error: unknown) => never {
  return (error) => {
    const { problem, feature } = error instanceof StoreError ? error : new StoreError("damaged");
    throw new TlsError(`${where}: ${causes[problem](kind, format, feature)}`);
  };
}

const causes: Readonly<Record<StoreError["problem"], (kind: string, format: string, feature: string) => string>> = {
  "wrong-password": (kind) => `the password is wrong, or the file is damaged; check ssl.${kind}.password`,
  "wrong-key-password": () => "the key's password is wrong; check ssl.key.password",
  "no-password": (kind) => `it is encrypted; set ssl.${kind}.password`,
  damaged: (_kind, format) => `it cannot be read as ${format}; it is damaged or truncated`,
  unsupported: (_kind, _format, feature) =>
    `${feature} is not supported; convert it to PEM or PKCS12 with keytool or openssl`,
};

function noStorePassword(where: string): string {
  return (
    `${where}: PEM has no store password; ` +
    "remove ssl.keystore.password, and set ssl.key.password if the key is encrypted"
  );
}

async function readFiles(files: readonly string[], where: string): Promise<Buffer> {
  try {
    const parts = await Promise.all(files.map((file) => readFile(file)));
    return parts.length === 1 ? parts[0]! : Buffer.from(parts.join("\n"));
  } catch (error) {
    throw new TlsError(`${where}: ${readProblemOf(error as NodeJS.ErrnoException)}`);
  }
}

function storeOf(bytes: Buffer, where: string): { bytes: Buffer; format: StoreFormat } {
  const format = storeFormatOf(bytes);
  if (format === undefined) {
    const cause = bytes.length === 0 ? "the file is empty" : "it is not PEM, PKCS12, JKS or JCEKS";
    throw new TlsError(`${where}: ${cause}`);
  }
  return { bytes, format };
}

function readProblemOf({ code, message }: NodeJS.ErrnoException): string {
  if (code === "ENOENT") return "there is no such file";
  if (code === "EACCES") return "this process may not read it; check its owner and permissions";
  if (code === "EISDIR") return "it is a directory; name the file";
  return message;
}
