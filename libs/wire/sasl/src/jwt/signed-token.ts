/** JSON Web Tokens: what is in one, and whether a key has signed it. Source: RFC 7515, 7518. */
import { type KeyObject, verify } from "node:crypto";

export interface SignedToken {
  readonly algorithm: string;
  readonly keyId: string | undefined;
  readonly claims: Readonly<Record<string, unknown>>;
  /** The compact serialization. */
  readonly text: string;
}

/** Only algorithms with public keys are accepted. With a shared key, every node that verifies tokens could also issue them. */
const algorithms = "RS256 RS384 RS512 PS256 PS384 PS512 ES256 ES384 ES512 EdDSA Ed25519 Ed448".split(" ");

/** Parses a token without checking its signature. Returns the reason as a string if the token is malformed or unsupported. */
export function readToken(text: string): SignedToken | string {
  const parts = text.split(".", 4);
  if (parts.length !== 3) return "it is not a signed JSON web token";
  const header = objectOf(parts[0]!);
  const claims = objectOf(parts[1]!);
  if (header === undefined || claims === undefined) return "it is not a JSON web token";
  const { alg, kid, crit } = header;
  if (typeof alg !== "string" || !algorithms.includes(alg)) {
    return alg === "none" ? "it is not signed" : `its algorithm is none of ${algorithms.join(", ")}`;
  }
  if (crit !== undefined) return "it has unsupported critical extensions";
  return {
    algorithm: alg,
    keyId: typeof kid === "string" ? kid : undefined,
    claims,
    text,
  };
}

function objectOf(part: string): Record<string, unknown> | undefined {
  try {
    const value: unknown = JSON.parse(Buffer.from(part, "base64url").toString());
    return typeof value === "object" && value !== null ? (value as Record<string, unknown>) : undefined;
  } catch {
    return undefined;
  }
}

/** False also if the type, curve or length of the key does not suit the token's algorithm. */
export async function isSignedBy(token: SignedToken, key: KeyObject): Promise<boolean> {
  if (key.asymmetricKeyType === "ed448") return isSignedByEd448(token, key);
  const { compactVerify } = await import("jose/jws/compact/verify");
  return compactVerify(token.text, key, { algorithms }).then(
    () => true,
    () => false,
  );
}

/** jose lacks this curve of EdDSA (RFC 8037 section 3.1, RFC 9864), because Web Crypto does. */
function isSignedByEd448({ algorithm, text }: SignedToken, key: KeyObject): boolean {
  if (algorithm !== "EdDSA" && algorithm !== "Ed448") return false;
  const dot = text.lastIndexOf(".");
  return verify(null, Buffer.from(text.slice(0, dot)), key, Buffer.from(text.slice(dot + 1), "base64url"));
}
