// A JKS file consists of a magic number, a version, the number of entries, the entries, and a SHA-1 digest over the password
// and all of that. An entry has a kind, an alias, a date, and then a certificate, or an encrypted key with its certificates.
import { createHash, createPrivateKey, type KeyObject, X509Certificate } from "node:crypto";
import { childrenOf, oidOf, readDer } from "./der";
import { decryptKey } from "./password-decryption";
import { type StoreContent, type StoredKey, StoreError, type StorePasswords } from "./store-content";

/** Java mixes this into a store's digest. */
const SALT_OF_STORES = "Mighty Aphrodite";
/** Identifies Sun's own encryption of keys in JKS. */
const PROTECTION = "1.3.6.1.4.1.42.2.17.1.1";
const DIGEST_BYTES = 20;
const MAGIC_BYTES = 4;
const ENTRY_KIND = { privateKey: 1, trustedCertificate: 2, secretKey: 3 };

/**
 * Reads JKS, which is Kafka's default, and JCEKS. Throws a StoreError, or any other error if the file is damaged. Source:
 * JavaKeyStore, JceKeyStore and KeyProtector in OpenJDK.
 */
export function readJks(bytes: Buffer, { store, key = store }: StorePasswords): StoreContent {
  const end = bytes.length - DIGEST_BYTES;
  if (store !== undefined) {
    const digest = createHash("sha1")
      .update(passwordBytes(store))
      .update(SALT_OF_STORES)
      .update(bytes.subarray(0, end));
    if (!digest.digest().equals(bytes.subarray(end))) throw new StoreError("wrong-password");
  }
  let position = MAGIC_BYTES;
  const integer = (): number => {
    position += 4;
    return bytes.readUInt32BE(position - 4);
  };
  const take = (length: number): Buffer => {
    if (position + length > end) throw new StoreError("damaged");
    return bytes.subarray(position, (position += length));
  };
  const skipText = (): void => {
    position += 2;
    take(bytes.readUInt16BE(position - 2));
  };
  const version = integer();
  const certificate = (): X509Certificate => {
    // The type: X.509.
    if (version > 1) skipText();
    return new X509Certificate(take(integer()));
  };

  const keys: StoredKey[] = [];
  const trusted: X509Certificate[] = [];
  for (let left = integer(); left > 0; left--) {
    const kind = integer();
    skipText(); // alias
    take(8); // date
    if (kind === ENTRY_KIND.trustedCertificate) trusted.push(certificate());
    else if (kind === ENTRY_KIND.privateKey) {
      const encrypted = take(integer());
      const certificates = Array.from({ length: Math.min(integer(), 100) }, certificate);
      keys.push({ decrypt: () => unprotected(encrypted, key), own: certificates[0], certificates });
    } else if (kind === ENTRY_KIND.secretKey)
      throw new StoreError("unsupported", "a secret key in JCEKS, which is a serialized Java object,");
    else throw new StoreError("damaged");
  }
  return { keys, trusted };
}

/**
 * Decrypts a key. In JKS, the data consists of a salt, the encrypted key and a checksum. The key is XORed with a chain of
 * SHA-1 digests, each over the password and the previous digest, starting from the salt.
 */
async function unprotected(encrypted: Buffer, password: string | undefined): Promise<KeyObject> {
  if (password === undefined) {
    // keytool does not allow an empty password, but programs that use Java's API do.
    return unprotected(encrypted, "").catch(() => Promise.reject(new StoreError("no-password")));
  }
  const [algorithm, data] = childrenOf(readDer(encrypted));
  if (oidOf(childrenOf(algorithm!)[0]!.content) !== PROTECTION) return decryptKey(encrypted, password);
  const secret = passwordBytes(password);
  const { content } = data!;
  const plain = Buffer.from(content.subarray(DIGEST_BYTES, -DIGEST_BYTES));
  let digest = content.subarray(0, DIGEST_BYTES);
  for (let i = 0; i < plain.length; i++) {
    if (i % DIGEST_BYTES === 0) digest = createHash("sha1").update(secret).update(digest).digest();
    plain[i]! ^= digest[i % DIGEST_BYTES]!;
  }
  const check = createHash("sha1").update(secret).update(plain).digest();
  if (!check.equals(content.subarray(-DIGEST_BYTES))) throw new StoreError("wrong-key-password");
  return createPrivateKey({ key: plain, format: "der", type: "pkcs8" });
}

function passwordBytes(password: string): Buffer {
  return Buffer.from(password, "utf16le").swap16();
}
