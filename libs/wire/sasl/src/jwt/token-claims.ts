import { type Account, type Refused, refused } from "../server";
import type { SignedToken } from "./signed-token";

/** What a server accepts. Source: ValidatorAccessTokenValidator. */
export interface TokenRules {
  /** The accepted audiences, of which the token must have at least one. `"any"` accepts every audience. */
  readonly audiences: readonly string[] | "any";
  /** Undefined: any issuer whose keys are trusted. */
  readonly issuer: string | undefined;
  /** How far the clocks of provider and server may be apart. */
  readonly skewMs: number;
  /** The claim with the user's name. */
  readonly subjectClaim: string;
}

/** Checks that a token is valid now and for this server, and returns its account. The caller must have checked the signature. */
export function accountOfToken({ claims }: SignedToken, rules: TokenRules, nowMs: number): Account | Refused {
  const user = claims[rules.subjectClaim];
  if (typeof user !== "string" || user.trim() === "") {
    return refused(`the token has no claim ${rules.subjectClaim} with the user's name`);
  }
  const { exp, iat, nbf = 0, iss, aud } = claims;
  if (!isTime(exp) || !isTime(iat) || !isTime(nbf))
    return refused("the token has a missing or invalid exp, iat or nbf claim", user);
  const expiresAtMs = exp * 1000;
  if (expiresAtMs + rules.skewMs <= nowMs) {
    return refused(`the token expired ${Math.ceil((nowMs - expiresAtMs) / 1000)} seconds ago`, user);
  }
  if (exp < iat) return refused("the token expires before it was issued", user);
  if (nbf * 1000 - rules.skewMs > nowMs) return refused("the token is not valid yet: check the clocks", user);
  if (rules.issuer !== undefined && iss !== rules.issuer) {
    return refused(`the token's issuer is ${shown(iss)} and not ${shown(rules.issuer)}`, user);
  }
  const { audiences } = rules;
  const given: readonly unknown[] = Array.isArray(aud) ? aud : [aud];
  if (audiences !== "any" && !audiences.some((audience) => given.includes(audience))) {
    return refused(`the token is for ${shown(aud)} and not for ${shown(audiences)}`, user);
  }
  return { user, expiresAtMs };
}

/** Whether the value is a time in seconds within the range of `Date`. */
function isTime(value: unknown): value is number {
  return typeof value === "number" && value >= 0 && value <= 8.64e12;
}

function shown(value: unknown): string {
  return (JSON.stringify(value) ?? "nobody").slice(0, 200);
}
