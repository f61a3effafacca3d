import type { SaslOptions } from "@moldau/client";

/**
 * The identity that an `Authorization` header claims. It is verified when the cluster accepts one of the candidates.
 */
export interface Claim {
  readonly user: string;
  readonly candidates: readonly SaslOptions[];
  readonly expiresAtMs: number;
}

const passwordMechanisms = ["SCRAM-SHA-512", "SCRAM-SHA-256", "PLAIN"] as const;

/** Reads Basic (RFC 7617) and Bearer with a JWT (RFC 6750); undefined for anything else. */
export function claimOf(authorization: string, subjectClaim: string): Claim | undefined {
  const [, scheme, value] = /^(basic|bearer) +([\w.~+/-]+=*)$/i.exec(authorization) ?? [];
  if (value === undefined) return undefined;
  return scheme!.toLowerCase() === "basic" ? basicClaim(value) : bearerClaim(value, subjectClaim);
}

function basicClaim(encoded: string): Claim | undefined {
  // PLAIN separates its fields with NUL: with one in a field, the cluster would read another name than this service.
  const [, username, password] = /^([^:\0]+):([^\0]+)$/.exec(Buffer.from(encoded, "base64").toString()) ?? [];
  if (username === undefined || password === undefined) return undefined;
  const candidates = passwordMechanisms.map((mechanism) => ({ mechanism, username, password }));
  return { user: username, candidates, expiresAtMs: Infinity };
}

function bearerClaim(token: string, subjectClaim: string): Claim | undefined {
  try {
    const payload = Buffer.from(token.split(".")[1] ?? "", "base64url").toString();
    const { [subjectClaim]: user, exp } = JSON.parse(payload) as Record<string, unknown>;
    if (typeof user !== "string") return undefined;
    const expiresAtMs = typeof exp === "number" ? exp * 1000 : Infinity;
    return { user, candidates: [{ mechanism: "OAUTHBEARER", token: () => token }], expiresAtMs };
  } catch {
    return undefined;
  }
}
