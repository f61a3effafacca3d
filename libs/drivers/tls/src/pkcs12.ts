// A PKCS12 file consists of a version, its content, and an optional MAC over the content, which also proves the password. The
// content is a list of parts, each plain or encrypted, and each part is a list of bags. A bag holds one certificate or one
// key; a shrouded key bag holds an encrypted key. A key and its own certificate have the same LOCAL_KEY_ID attribute.
import { createHmac, createPrivateKey, type KeyObject, timingSafeEqual, X509Certificate } from "node:crypto";
import { childrenOf, type DerElement, integerOf, octetsOf, oidOf, readDer, TAG } from "./der";
import {
  decrypt,
  decryptKey,
  deriveKey,
  derivePbkdf2,
  digestOfHmac,
  NO_PASSWORD,
  unsupported,
} from "./password-decryption";
import { type StoreContent, type StoredKey, StoreError, type StorePasswords } from "./store-content";

const DATA = "1.2.840.113549.1.7.1";
/** Source: RFC 9579. */
const PBMAC1 = "1.2.840.113549.1.5.14";
const ENCRYPTED_DATA = "1.2.840.113549.1.7.6";
const bagTypes = {
  keyBag: "1.2.840.113549.1.12.10.1.1",
  shroudedKeyBag: "1.2.840.113549.1.12.10.1.2",
  certBag: "1.2.840.113549.1.12.10.1.3",
};
const isOf = (type: keyof typeof bagTypes) => (bag: Bag) => bag.type === bagTypes[type];
const LOCAL_KEY_ID = "1.2.840.113549.1.9.21";
/** Java's mark of a trusted certificate. */
const TRUSTED = "2.16.840.1.113894.746875.1.1";
const digests: Readonly<Record<string, readonly [name: string, bytes: number]>> = {
  "1.3.14.3.2.26": ["sha1", 20],
  "2.16.840.1.101.3.4.2.1": ["sha256", 32],
  "2.16.840.1.101.3.4.2.2": ["sha384", 48],
  "2.16.840.1.101.3.4.2.3": ["sha512", 64],
  "2.16.840.1.101.3.4.2.4": ["sha224", 28],
  "2.16.840.1.101.3.4.2.5": ["sha512-224", 28],
  "2.16.840.1.101.3.4.2.6": ["sha512-256", 32],
  "1.2.840.113549.2.5": ["md5", 16],
};

interface Bag {
  readonly type: string;
  readonly value: DerElement;
  readonly attributes: ReadonlyMap<string, DerElement>;
}

/**
 * Reads a PKCS12 file (RFC 7292): Node opens only those with a key, and none of Java 8's. Rejects with a StoreError, or any other error
 * if the file is damaged.
 */
export async function readPkcs12(bytes: Uint8Array, given: StorePasswords): Promise<StoreContent> {
  const [version, safe, mac] = childrenOf(readDer(bytes));
  if (version!.tag !== TAG.integer || integerOf(version!) !== 3) {
    throw new StoreError("unsupported", "a DER file that is not PKCS12, such as a single certificate, a key or BCFKS,");
  }
  const content = octetsOf(contentOf(safe!));
  const passwords = {
    ...given,
    store: mac === undefined ? given.store : await checkedPassword(mac, content, given.store),
  };
  const bags: Bag[] = [];
  for (const part of childrenOf(readDer(content))) bags.push(...(await bagsIn(part, passwords.store)));

  const certificates = bags.filter(isOf("certBag")).map((bag) => ({ bag, certificate: certificateIn(bag) }));
  const all = certificates.map(({ certificate }) => certificate);
  const keys = [...bags.filter(isOf("keyBag")), ...bags.filter(isOf("shroudedKeyBag"))].map((bag): StoredKey => {
    const id = bag.attributes.get(LOCAL_KEY_ID)?.content;
    const own = certificates.find(
      (each) => id !== undefined && each.bag.attributes.get(LOCAL_KEY_ID)?.content.equals(id),
    );
    return { decrypt: () => privateKeyIn(bag, passwords), own: own?.certificate, certificates: all };
  });
  const marked = certificates.filter(({ bag }) => bag.attributes.has(TRUSTED)).map(({ certificate }) => certificate);
  // OpenSSL does not mark what is trusted. Beside a key, a certificate without a mark belongs to the key's chain.
  return { keys, trusted: keys.length === 0 ? all : marked };
}

/** The password that fits the file's MAC. Without a password it is the empty one if that fits, or else undefined. */
async function checkedPassword(
  mac: DerElement,
  content: Uint8Array,
  given: string | undefined,
): Promise<string | undefined> {
  if (given !== undefined) {
    if (await fitsMac(mac, content, given)) return given;
    throw new StoreError("wrong-password");
  }
  for (const empty of ["", NO_PASSWORD]) if (await fitsMac(mac, content, empty).catch(() => false)) return empty;
  return undefined;
}

async function fitsMac(mac: DerElement, content: Uint8Array, password: string): Promise<boolean> {
  const [info, salt, count] = childrenOf(mac);
  const [algorithm, expected] = childrenOf(info!);
  const [type, parameters] = childrenOf(algorithm!);
  const fits = (digest: string, key: Buffer): boolean => {
    const found = createHmac(digest, key).update(content).digest();
    return found.length === expected!.content.length && timingSafeEqual(found, expected!.content);
  };
  if (oidOf(type!.content) === PBMAC1) {
    const [derivation, hmac] = childrenOf(parameters!);
    return fits(digestOfHmac(hmac!), await derivePbkdf2(derivation!, password));
  }
  const [name, bytes] = digests[oidOf(type!.content)] ?? [];
  if (name === undefined) throw unsupported("MAC", type!);
  const iterations = count === undefined ? 1 : integerOf(count);
  return fits(
    name,
    await deriveKey({ algorithm: name, password, salt: salt!.content, iterations, bytes: bytes!, purpose: 3 }),
  );
}

/** The octets in a ContentInfo of type data. */
function contentOf(info: DerElement): DerElement {
  const [, explicit] = childrenOf(info);
  return readDer(explicit!.content);
}

async function bagsIn(info: DerElement, password: string | undefined): Promise<Bag[]> {
  const [type] = childrenOf(info);
  if (oidOf(type!.content) === DATA) return bagsOf(octetsOf(contentOf(info)));
  if (oidOf(type!.content) !== ENCRYPTED_DATA) throw new StoreError("unsupported", "encryption with a public key");
  const [, encrypted] = childrenOf(contentOf(info));
  const [, algorithm, data] = childrenOf(encrypted!);
  if (password === undefined) throw new StoreError("no-password");
  return decrypt(algorithm!, octetsOf(data!), password).then(bagsOf).catch(wrongPassword);
}

function bagsOf(safe: Buffer): Bag[] {
  return childrenOf(readDer(safe)).map((bag) => {
    const [type, value, attributes] = childrenOf(bag);
    const pairs = attributes === undefined ? [] : childrenOf(attributes).map(childrenOf);
    return {
      type: oidOf(type!.content),
      value: readDer(value!.content),
      attributes: new Map(pairs.map(([name, set]) => [oidOf(name!.content), set!])),
    };
  });
}

function certificateIn({ value }: Bag): X509Certificate {
  const [, explicit] = childrenOf(value);
  return new X509Certificate(octetsOf(readDer(explicit!.content)));
}

/** Decrypts a private key. It may have another password than its store, although most tools do not create such files. */
async function privateKeyIn(bag: Bag, { store, key = store }: StorePasswords): Promise<KeyObject> {
  if (isOf("keyBag")(bag)) return createPrivateKey({ key: bag.value.whole, format: "der", type: "pkcs8" });
  if (key === undefined) throw new StoreError("no-password");
  return decryptKey(bag.value.whole, key).catch((error: unknown) => {
    if (store === undefined || store === key) throw error;
    return decryptKey(bag.value.whole, store);
  });
}

/** Reports a failed decryption as a wrong password, which is its most likely cause. */
function wrongPassword(error: unknown): never {
  throw error instanceof StoreError ? error : new StoreError("wrong-password");
}
