/** The public keys of an identity provider. Source: RFC 7517. */
import { createPublicKey, type KeyObject, type webcrypto } from "node:crypto";
import { isSignedBy, type SignedToken } from "./signed-token";

export interface VerificationKey {
  readonly id: string | undefined;
  /** The only algorithm that it may be used with, if the provider says so. */
  readonly algorithm: string | undefined;
  readonly key: KeyObject;
}

type JsonWebKey = webcrypto.JsonWebKey & { kid?: unknown };

/** A real provider has only a few keys. */
const KEYS_MAX = 100;

/**
 * Keys for other purposes, and those of unknown types, are left out. The result may be empty: a provider can withdraw
 * its last key.
 * @throws Error if the text is not a key set
 */
export function readKeySet(text: string): VerificationKey[] {
  const { keys } = (JSON.parse(text) ?? {}) as { keys?: unknown };
  if (!Array.isArray(keys)) throw new Error("it has no list `keys`, so it is not a JSON web key set");
  if (keys.length > KEYS_MAX) throw new Error(`it has ${keys.length} keys; ${KEYS_MAX} are allowed`);
  return (keys as JsonWebKey[]).flatMap((jwk) => verificationKey(jwk) ?? []);
}

function verificationKey(jwk: JsonWebKey | null): VerificationKey | undefined {
  if (jwk === null) return undefined;
  const isForSignatures = jwk.use === undefined || jwk.use === "sig";
  const isSymmetric = jwk.kty === "oct";
  if (!isForSignatures || isSymmetric) return undefined;
  try {
    const key = createPublicKey({ key: jwk, format: "jwk" });
    return { id: textOf(jwk.kid), algorithm: textOf(jwk.alg), key };
  } catch {
    return undefined;
  }
}

function textOf(value: unknown): string | undefined {
  return typeof value === "string" ? value : undefined;
}

/** Returns `unknown key` if no key matches the token's key id and algorithm. A newer key set may have that key. */
export async function checkSignature(
  token: SignedToken,
  keys: readonly VerificationKey[],
): Promise<"valid" | "invalid" | "unknown key"> {
  const { keyId, algorithm } = token;
  const candidates = keys.filter(
    (key) => (keyId === undefined || key.id === keyId) && (key.algorithm ?? algorithm) === algorithm,
  );
  if (candidates.length === 0) return "unknown key";
  for (const { key } of candidates) if (await isSignedBy(token, key)) return "valid";
  return "invalid";
}
