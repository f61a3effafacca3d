/** What is stored of a password, and what is computed with it. Source: RFC 5802 section 3, KIP-84. */
import { createHash, createHmac, pbkdf2, pbkdf2Sync, timingSafeEqual } from "node:crypto";
import { promisify } from "node:util";
import type { ScramMechanism } from "../mechanism";

/** What Kafka stores for an account: whoever reads it cannot log in, but can test passwords. */
export interface ScramCredential {
  readonly mechanism: ScramMechanism;
  readonly salt: Uint8Array;
  readonly storedKey: Uint8Array;
  readonly serverKey: Uint8Array;
  readonly iterations: number;
}

/** The bounds that Kafka sets for both mechanisms; clients refuse fewer than the minimum. Source: ScramMechanism, ScramControlManager. */
export const SCRAM_ITERATIONS_MIN = 4096;
export const SCRAM_ITERATIONS_MAX = 16384;

const hashes = { "SCRAM-SHA-256": "sha256", "SCRAM-SHA-512": "sha512" } as const;

/** The name that `node:crypto` has for a mechanism's hash function. */
export function hashOf(mechanism: ScramMechanism): "sha256" | "sha512" {
  return hashes[mechanism];
}

/** The length of a mechanism's keys. Unit: bytes. */
export function keyLengthOf(mechanism: ScramMechanism): 32 | 64 {
  return mechanism === "SCRAM-SHA-256" ? 32 : 64;
}

/** Hashes a password, which deliberately takes milliseconds. The password is not normalised. */
export function saltPassword(
  mechanism: ScramMechanism,
  password: string,
  salt: Uint8Array,
  iterations: number,
): Uint8Array {
  return pbkdf2Sync(password, salt, iterations, keyLengthOf(mechanism), hashOf(mechanism));
}

let lastHash: Promise<unknown> = Promise.resolve();

/**
 * Works like `saltPassword`, outside the event loop, which a service shares among all its callers. It hashes one password at a
 * time, because file access and name resolution use the same threads.
 */
export function saltPasswordInBackground(
  mechanism: ScramMechanism,
  password: string,
  salt: Uint8Array,
  iterations: number,
): Promise<Uint8Array> {
  const salted = lastHash.then(() =>
    promisify(pbkdf2)(password, salt, iterations, keyLengthOf(mechanism), hashOf(mechanism)),
  );
  lastHash = salted.catch(() => undefined);
  return salted;
}

export function credentialOf(
  mechanism: ScramMechanism,
  saltedPassword: Uint8Array,
  salt: Uint8Array,
  iterations: number,
): ScramCredential {
  return {
    mechanism,
    salt,
    storedKey: hash(mechanism, hmac(mechanism, saltedPassword, "Client Key")),
    serverKey: hmac(mechanism, saltedPassword, "Server Key"),
    iterations,
  };
}

/** Whether this is the salted password of an account. */
export function fits(credential: ScramCredential, saltedPassword: Uint8Array): boolean {
  const { mechanism, storedKey } = credential;
  return isSame(hash(mechanism, hmac(mechanism, saltedPassword, "Client Key")), storedKey);
}

/** Computes the client's proof that it has the client key, whose hash is the stored key. */
export function clientProof(mechanism: ScramMechanism, saltedPassword: Uint8Array, authMessage: string): Uint8Array {
  const clientKey = hmac(mechanism, saltedPassword, "Client Key");
  return xor(clientKey, hmac(mechanism, hash(mechanism, clientKey), authMessage));
}

export function provesClient(credential: ScramCredential, proof: Uint8Array, authMessage: string): boolean {
  const { mechanism, storedKey } = credential;
  if (proof.length !== keyLengthOf(mechanism)) return false;
  const clientKey = xor(proof, hmac(mechanism, storedKey, authMessage));
  return isSame(hash(mechanism, clientKey), storedKey);
}

/** Computes the server's proof that it knows the credential. */
export function serverSignature(
  { mechanism, serverKey }: Pick<ScramCredential, "mechanism" | "serverKey">,
  authMessage: string,
): Uint8Array {
  return hmac(mechanism, serverKey, authMessage);
}

export function serverKeyOf(mechanism: ScramMechanism, saltedPassword: Uint8Array): Uint8Array {
  return hmac(mechanism, saltedPassword, "Server Key");
}

/** Compares in constant time. */
export function isSame(a: Uint8Array, b: Uint8Array): boolean {
  return a.length === b.length && timingSafeEqual(a, b);
}

function hmac(mechanism: ScramMechanism, key: Uint8Array, text: string): Uint8Array {
  return createHmac(hashOf(mechanism), key).update(text).digest();
}

function hash(mechanism: ScramMechanism, bytes: Uint8Array): Uint8Array {
  return createHash(hashOf(mechanism)).update(bytes).digest();
}

function xor(a: Uint8Array, b: Uint8Array): Uint8Array {
  return a.map((byte, i) => byte ^ b[i]!);
}
