import { createPrivateKey, type KeyObject, X509Certificate } from "node:crypto";
import { childrenOf, readDer, TAG } from "./der";
import type { KeyEntry } from "./key-entry";
import { decryptKey } from "./password-decryption";
import { StoreError } from "./store-content";
import { TlsError } from "./tls-error";

interface PemBlock {
  label: string;
  /** The block in the strict form that OpenSSL reads. */
  text: string;
  bytes: Buffer;
}

/**
 * The blocks of a PEM text. Also those on one line, with spaces or `\n` in place of line ends, as environment variables and
 * properties files have them: Java reads them, OpenSSL does not.
 */
export function pemBlocks(text: string): PemBlock[] {
  const blocks = text.matchAll(/-BEGIN\s*([A-Z0-9 ]+?) *-+(.*?)-+END\s*\1 *-/gs);
  return Array.from(blocks, ([, label, body]) => ({ label: label!, ...contentOf(label!, body!) }));
}

function contentOf(label: string, body: string): Omit<PemBlock, "label"> {
  const wrapped = (content: string) => `-----BEGIN ${label}-----${content}-----END ${label}-----\n`;
  // Keys in OpenSSL's own encryption need their header lines. Like Kafka's PemParser, this skips those of other blocks.
  if (body.includes("Proc-Type:")) return { text: wrapped(body), bytes: Buffer.alloc(0) };
  const base64 = body.replace(/^.*:.*$/gm, "").replace(/\\[nr]|\s/g, "");
  return { text: wrapped(`\n${base64.replace(/.{1,64}/g, "$&\n")}`), bytes: Buffer.from(base64, "base64") };
}

/** The certificates in a PEM text, in its order. Throws a TlsError that begins with `where`. */
export function certificatesFromPem(text: string, where: string): X509Certificate[] {
  return pemBlocks(text)
    .filter(({ label }) => /^(TRUSTED |X509 )?CERTIFICATE$/.test(label))
    .map((block, i) => {
      try {
        return new X509Certificate(block.text);
      } catch {
        throw new TlsError(`${where}: certificate ${i + 1} cannot be read; it is damaged or truncated`);
      }
    });
}

/** Key and chain in a PEM text, or in two. Rejects with a TlsError that begins with `where`. */
export async function keyEntryFromPem(
  { key, certificates }: { key: string; certificates: string },
  password: string | undefined,
  where: string,
): Promise<KeyEntry> {
  const block = pemBlocks(key).find(({ label }) => label.endsWith("PRIVATE KEY"));
  if (block === undefined) throw new TlsError(`${where}: it contains no private key (BEGIN PRIVATE KEY)`);
  const chain = certificatesFromPem(certificates, where);
  if (chain.length === 0) throw new TlsError(`${where}: it contains no certificate (BEGIN CERTIFICATE)`);
  return { key: await privateKeyFrom(block, password, where), chain };
}

async function privateKeyFrom(block: PemBlock, password: string | undefined, where: string): Promise<KeyObject> {
  const isPkcs8 = block.label.startsWith("ENCRYPTED");
  const isEncrypted = isPkcs8 || block.text.includes("Proc-Type:");
  if (isEncrypted && !password) throw new TlsError(`${where}: the key is encrypted; set ssl.key.password`);
  const rejection = (cause: string) => new TlsError(`${where}: ${cause}`);
  const wrongPassword = "the key cannot be decrypted: ssl.key.password is wrong";
  const damaged = "the private key cannot be read; it is damaged or truncated";
  const rewrite = "is not supported; write the key again with openssl pkcs8 -topk8";
  try {
    // Kafka reads PKCS#8 under any label. In it, a sequence follows the version; in the older formats it does not.
    const isPlainPkcs8 = !isEncrypted && childrenOf(readDer(block.bytes))[1]?.tag === TAG.sequence;
    if (isPlainPkcs8) return createPrivateKey({ key: block.bytes, format: "der", type: "pkcs8" });
    return createPrivateKey({ key: block.text, format: "pem", passphrase: password });
  } catch {
    if (block.label.startsWith("OPENSSH"))
      throw rejection("a key in the format of OpenSSH is not supported; use PKCS#8");
    if (/DEK-Info: *(DES-CBC|RC2|IDEA|SEED|BF)/.test(block.text)) throw rejection(`the cipher in DEK-Info ${rewrite}`);
    if (!isPkcs8) throw rejection(isEncrypted ? wrongPassword : damaged);
  }
  // OpenSSL 3 lacks old ciphers that Java still has.
  return decryptKey(block.bytes, password!).catch((error: unknown) => {
    if (!(error instanceof StoreError)) throw rejection(damaged);
    throw rejection(error.problem === "unsupported" ? `${error.feature} ${rewrite}` : wrongPassword);
  });
}
