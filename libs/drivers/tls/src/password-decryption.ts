// Decrypts the password-protected parts of key stores and PEM keys. An object identifier (OID) in the file names one of four
// schemes: PBES2, which is the current one; PBES1 with DES; the ciphers of PKCS12 itself; and Sun's scheme for JCEKS. They
// differ in how they derive key and initialisation vector from the password. Stores that older Java versions wrote still use
// the last three.
import { createDecipheriv, createPrivateKey, hash, type KeyObject, pbkdf2 } from "node:crypto";
import { setImmediate as nextTurn } from "node:timers/promises";
import { promisify } from "node:util";
import { childrenOf, type DerElement, integerOf, octetsOf, oidOf, readDer, TAG } from "./der";
import { StoreError } from "./store-content";

/** Hashes between two turns of the event loop: about two milliseconds. Java 8's stores need 100,000. */
const HASHES_A_TURN = 2000;

/** PKCS12 has two empty passwords: a terminator alone, and no bytes at all. As in Java, this stands for the second. */
export const NO_PASSWORD = "\0";

const PBES2 = "1.2.840.113549.1.5.13";
const PBKDF2 = "1.2.840.113549.1.5.12";
/** Sun's PBEWithMD5AndTripleDES, which protects the keys in JCEKS. */
const JCEKS_PROTECTION = "1.3.6.1.4.1.42.2.19.1";
const hmacs: Readonly<Record<string, string>> = {
  "1.2.840.113549.2.7": "sha1",
  "1.2.840.113549.2.8": "sha224",
  "1.2.840.113549.2.9": "sha256",
  "1.2.840.113549.2.10": "sha384",
  "1.2.840.113549.2.11": "sha512",
  "1.2.840.113549.2.12": "sha512-224",
  "1.2.840.113549.2.13": "sha512-256",
};
const ciphers: Readonly<Record<string, readonly [name: string, keyBytes: number]>> = {
  "2.16.840.1.101.3.4.1.2": ["aes-128-cbc", 16],
  "2.16.840.1.101.3.4.1.22": ["aes-192-cbc", 24],
  "2.16.840.1.101.3.4.1.42": ["aes-256-cbc", 32],
  "1.2.840.113549.3.7": ["des-ede3-cbc", 24],
};
/** The ciphers of PKCS12 itself, which are out of date. */
const pkcs12Ciphers: Readonly<Record<string, readonly [name: "des" | "rc2" | "rc4", keyBytes: number]>> = {
  "1.2.840.113549.1.12.1.1": ["rc4", 16],
  "1.2.840.113549.1.12.1.2": ["rc4", 5],
  "1.2.840.113549.1.12.1.3": ["des", 24],
  "1.2.840.113549.1.12.1.4": ["des", 16],
  "1.2.840.113549.1.12.1.5": ["rc2", 16],
  "1.2.840.113549.1.12.1.6": ["rc2", 5],
};
/** The digests of PBES1 with DES, the default of `openssl pkcs8` before OpenSSL 1.1. */
const pbes1Digests: Readonly<Record<string, string>> = {
  "1.2.840.113549.1.5.3": "md5",
  "1.2.840.113549.1.5.10": "sha1",
};

/**
 * Decrypts with a password. `algorithm` is an AlgorithmIdentifier. Rejects with a StoreError if it is not supported, and usually with another
 * error if the password is wrong. Source: RFC 8018, RFC 7292.
 */
export async function decrypt(algorithm: DerElement, data: Uint8Array, password: string): Promise<Buffer> {
  const [type, parameters] = childrenOf(algorithm);
  const oid = oidOf(type!.content);
  if (oid === PBES2) return decryptByPbes2(parameters!, data, password);
  const [pkcs12Cipher, digest] = [pkcs12Ciphers[oid], pbes1Digests[oid]];
  if (pkcs12Cipher === undefined && digest === undefined && oid !== JCEKS_PROTECTION)
    throw unsupported("encryption", type!);
  const [saltElement, count] = childrenOf(parameters!);
  const salt = saltElement!.content;
  const iterations = integerOf(count!);
  // The scheme is PBES1.
  if (digest !== undefined) {
    const derived = await rehash(digest, Buffer.concat([Buffer.from(password), salt]), iterations);
    return decryptDes(derived.subarray(0, 8), derived.subarray(8, 16), data);
  }
  if (pkcs12Cipher === undefined) {
    // The scheme is that of JCEKS. Each half of the salt is hashed with the password again and again. Source: PBES1Core in
    // OpenJDK.
    const secret = Buffer.from(password, "latin1");
    const half = (at: number) => rehash("md5", Buffer.concat([salt.subarray(at, at + 4), secret]), iterations, secret);
    const derived = Buffer.concat([await half(0), await half(4)]);
    return decryptDes(derived.subarray(0, 24), derived.subarray(24), data);
  }
  const [cipher, keyBytes] = pkcs12Cipher;
  const derive = (purpose: 1 | 2, bytes: number) =>
    deriveKey({ algorithm: "sha1", purpose, password, salt, iterations, bytes });
  const key = await derive(1, keyBytes);
  if (cipher === "rc4") return decryptRc4(key, data);
  return (cipher === "rc2" ? decryptRc2 : decryptDes)(key, await derive(2, 8), data);
}

/** Decrypts an EncryptedPrivateKeyInfo (RFC 5958). Rejects with a StoreError. */
export async function decryptKey(info: Uint8Array, password: string): Promise<KeyObject> {
  const [algorithm, data] = childrenOf(readDer(info));
  try {
    return createPrivateKey({
      key: await decrypt(algorithm!, octetsOf(data!), password),
      format: "der",
      type: "pkcs8",
    });
  } catch (error) {
    throw error instanceof StoreError ? error : new StoreError("wrong-key-password");
  }
}

export function unsupported(purpose: string, oid: DerElement): StoreError {
  return new StoreError("unsupported", `the ${purpose} algorithm ${oidOf(oid.content)}`);
}

async function decryptByPbes2(parameters: DerElement, data: Uint8Array, password: string): Promise<Buffer> {
  const [derivation, encryption] = childrenOf(parameters);
  const [type, iv] = childrenOf(encryption!);
  const [cipher, keyBytes] = ciphers[oidOf(type!.content)] ?? [];
  if (cipher === undefined) throw unsupported("encryption", type!);
  return decipher(cipher, await derivePbkdf2(derivation!, password, keyBytes), iv!.content, data);
}

/** The key by an AlgorithmIdentifier of PBKDF2, which may state the length itself. */
export async function derivePbkdf2(derivation: DerElement, password: string, keyBytes?: number): Promise<Buffer> {
  const [type, parameters] = childrenOf(derivation);
  if (oidOf(type!.content) !== PBKDF2) throw unsupported("key derivation", type!);
  const [salt, iterations, ...rest] = childrenOf(parameters!);
  const prf = rest.find(({ tag }) => tag === TAG.sequence);
  const secret = password === NO_PASSWORD ? "" : password;
  const digest = prf === undefined ? "sha1" : digestOfHmac(prf);
  return promisify(pbkdf2)(secret, salt!.content, integerOf(iterations!), keyBytes ?? integerOf(rest[0]!), digest);
}

export function digestOfHmac(algorithm: DerElement): string {
  const [type] = childrenOf(algorithm);
  const digest = hmacs[oidOf(type!.content)];
  if (digest === undefined) throw unsupported("HMAC", type!);
  return digest;
}

function decipher(name: string, key: Uint8Array, iv: Uint8Array, data: Uint8Array): Buffer {
  const cipher = createDecipheriv(name, key, iv);
  return Buffer.concat([cipher.update(data), cipher.final()]);
}

/** DES with one, two or three keys is Triple DES with the keys repeated. */
function decryptDes(key: Buffer, iv: Buffer, data: Uint8Array): Buffer {
  return decipher("des-ede3-cbc", Buffer.alloc(24, key), iv, data);
}

/** OpenSSL 3 no longer has RC4. */
function decryptRc4(key: Buffer, data: Uint8Array): Buffer {
  const state = Uint8Array.from({ length: 256 }, (_, i) => i);
  let j = 0;
  const mix = (i: number, added: number): number => {
    j = (j + state[i]! + added) & 0xff;
    [state[i], state[j]] = [state[j]!, state[i]!];
    return state[(state[i] + state[j]!) & 0xff]!;
  };
  for (let i = 0; i < 256; i++) mix(i, key[i % key.length]!);
  j = 0;
  return Buffer.from(Array.from(data, (byte, i) => byte ^ mix((i + 1) & 0xff, 0)));
}

/** Hashes `input`, and then each digest with `suffix`, in many iterations of the event loop. */
async function rehash(algorithm: string, input: Buffer, iterations: number, suffix?: Buffer): Promise<Buffer> {
  let digest = hash(algorithm, input, "buffer");
  for (let i = 1; i < iterations; i++) {
    if (i % HASHES_A_TURN === 0) await nextTurn();
    digest = hash(algorithm, suffix === undefined ? digest : Buffer.concat([digest, suffix]), "buffer");
  }
  return digest;
}

/** OpenSSL 3 no longer has RC2, in which Java 8 and OpenSSL 1 encrypted certificates. */
async function decryptRc2(key: Buffer, iv: Buffer, data: Uint8Array): Promise<Buffer> {
  const { default: forge } = await import("node-forge");
  const cipher = forge.rc2.createDecryptionCipher(key.toString("latin1"), key.length * 8);
  cipher.start(iv.toString("latin1"));
  cipher.update(forge.util.createBuffer(Buffer.from(data).toString("latin1")));
  if (!cipher.finish()) throw new Error("bad decrypt");
  return Buffer.from(cipher.output.getBytes(), "latin1");
}

export interface KeyDerivation {
  readonly algorithm: string;
  /** 1 for a key, 2 for an initialisation vector, 3 for a message authentication code. */
  readonly purpose: 1 | 2 | 3;
  readonly password: string;
  readonly salt: Uint8Array;
  readonly iterations: number;
  readonly bytes: number;
}

/** PKCS12's own way from a password to a key. It takes a while, in many turns of the event loop. Source: RFC 7292, appendix B. */
export async function deriveKey(options: KeyDerivation): Promise<Buffer> {
  const { algorithm, purpose, password, salt, iterations, bytes } = options;
  const blockBytes = /sha(384|512)/.test(algorithm) ? 128 : 64;
  const secret = Buffer.from(password === NO_PASSWORD ? "" : `${password}\0`, "utf16le").swap16();
  const diversifier = Buffer.alloc(blockBytes, purpose);
  const input = Buffer.concat([repeated(salt, blockBytes), repeated(secret, blockBytes)]);
  const found: Buffer[] = [];
  for (let have = 0; have < bytes;) {
    const digest = await rehash(algorithm, Buffer.concat([diversifier, input]), iterations);
    found.push(digest);
    have += digest.length;
    addToBlocks(input, repeated(digest, blockBytes).subarray(0, blockBytes));
  }
  return Buffer.concat(found).subarray(0, bytes);
}

/** Repeats bytes up to a multiple of the block's length. */
function repeated(bytes: Uint8Array, blockBytes: number): Buffer {
  const result = Buffer.alloc(Math.ceil(bytes.length / blockBytes) * blockBytes);
  for (let i = 0; i < result.length; i++) result[i] = bytes[i % bytes.length]!;
  return result;
}

/** Adds `block` + 1 to each block of `input`, as numbers. */
function addToBlocks(input: Buffer, block: Buffer): void {
  for (let start = 0; start < input.length; start += block.length) {
    let carry = 1;
    for (let i = block.length - 1; i >= 0; i--) {
      carry += input[start + i]! + block[i]!;
      input[start + i] = carry & 0xff;
      carry >>= 8;
    }
  }
}
