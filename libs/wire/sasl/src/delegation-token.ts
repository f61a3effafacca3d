import { createHmac } from "node:crypto";

/**
 * Computes the proof that a client was given a delegation token. In base64, it is the password for the token's id. Every node
 * computes it from delegation.token.secret.key. Source: KIP-48, DelegationTokenManager.createHmac.
 */
export function tokenHmac(secretKey: string, tokenId: string): Uint8Array {
  return createHmac("sha512", secretKey).update(tokenId).digest();
}
