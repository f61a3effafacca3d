// Encrypts credentials with AES-256-GCM. `seal` derives its key from a configured text each time, and `encrypt` takes the key.
import { createCipheriv, createDecipheriv, randomBytes, scrypt } from "node:crypto";

/** All fields except `cipher` are in base64. */
export interface Sealed {
  readonly cipher: typeof CIPHER;
  readonly salt: string;
  readonly iv: string;
  readonly tag: string;
  readonly data: string;
}

const CIPHER = "aes-256-gcm";
export const KEY_BYTES = 32;
export const SALT_BYTES = 16;
const IV_BYTES = 12;
const TAG_BYTES = 16;
const SCRYPT_COST = { N: 16_384, r: 8, p: 1 };

/** Returns the IV, the tag and the ciphertext. `context` is authenticated but not encrypted: `decrypt` fails if it has changed. */
export function encrypt(plain: Uint8Array, key: Uint8Array, context: Uint8Array): Buffer {
  const iv = randomBytes(IV_BYTES);
  const cipher = createCipheriv(CIPHER, key, iv).setAAD(context);
  const data = Buffer.concat([cipher.update(plain), cipher.final()]);
  return Buffer.concat([iv, cipher.getAuthTag(), data]);
}

/** Returns undefined if the key is wrong, or if the data or the context were modified. */
export function decrypt(encrypted: Uint8Array, key: Uint8Array, context: Uint8Array): Buffer | undefined {
  try {
    const decipher = createDecipheriv(CIPHER, key, encrypted.subarray(0, IV_BYTES), { authTagLength: TAG_BYTES });
    decipher.setAAD(context).setAuthTag(encrypted.subarray(IV_BYTES, IV_BYTES + TAG_BYTES));
    return Buffer.concat([decipher.update(encrypted.subarray(IV_BYTES + TAG_BYTES)), decipher.final()]);
  } catch {
    return undefined;
  }
}

/** `context` is authenticated but not encrypted: `unseal` fails if it has changed. */
export async function seal(plain: Uint8Array, secret: string, context: Uint8Array): Promise<Sealed> {
  const salt = randomBytes(SALT_BYTES);
  const encrypted = encrypt(plain, await deriveKey(secret, salt), context);
  const text = (from: number, to?: number) => encrypted.toString("base64", from, to);
  const parts = { iv: text(0, IV_BYTES), tag: text(IV_BYTES, IV_BYTES + TAG_BYTES), data: text(IV_BYTES + TAG_BYTES) };
  return { cipher: CIPHER, salt: salt.toString("base64"), ...parts };
}

/** Returns undefined if the secret is wrong, or if the data or the context were modified. */
export async function unseal(sealed: Sealed, secret: string, context: Uint8Array): Promise<Buffer | undefined> {
  const bytes = (text = "") => Buffer.from(text, "base64");
  const key = await deriveKey(secret, bytes(sealed.salt));
  return decrypt(Buffer.concat([sealed.iv, sealed.tag, sealed.data].map((text) => bytes(text))), key, context);
}

/** Surrounding white space is ignored, because a key from a file often ends with a line break. */
export function deriveKey(secret: string, salt: Buffer): Promise<Buffer> {
  return new Promise((resolve, reject) =>
    scrypt(secret.trim(), salt, KEY_BYTES, SCRYPT_COST, (error, key) => (error ? reject(error) : resolve(key))),
  );
}
