// Credentials from IAM Identity Center, with the token that `aws sso login` has cached.
// Source: AWS SDKs and Tools Reference Guide, "IAM Identity Center credential provider".
import { createHash, randomUUID } from "node:crypto";
import { readFile, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { homeOf } from "../aws/aws-config";
import type { Section } from "../aws/shared-files";
import { encode } from "../aws/signing";
import { below, type Credentials, credentialsOf, jsonOf, type Lookup, requestFrom, sourceFailure } from "./credentials";
import { credentialServiceUrl } from "./sts";

type CachedToken = Partial<Record<"accessToken" | "expiresAt" | "refreshToken" | "clientId" | "clientSecret", string>>;

const REFRESH_AHEAD_MS = 5 * 60_000;

export async function fromSso(lookup: Lookup, name: string, profile: Section): Promise<Credentials> {
  const source = `the SSO profile ${name}`;
  const sessionName = profile.get("sso_session");
  const session = sessionName ? lookup.config.section("sso-session", sessionName) : undefined;
  const required = (key: string): string => {
    const value = session?.get(key) || profile.get(key);
    if (!value) throw sourceFailure(source, `${key} is not set; run aws configure sso`);
    return value;
  };
  const region = required("sso_region");
  const query = `account_id=${encode(required("sso_account_id"))}&role_name=${encode(required("sso_role_name"))}`;
  const loginNeeded = (why: string) => sourceFailure(source, `${why}; run aws sso login --profile ${name}`);

  const home = homeOf(lookup.config.env);
  const cacheKey = createHash("sha1").update(sessionName ?? required("sso_start_url"));
  const path = home && join(home, ".aws", "sso", "cache", `${cacheKey.digest("hex")}.json`);
  const cached = path && (await readFile(path).catch(() => undefined));
  if (!cached) throw loginNeeded("there is no cached token");
  let token = jsonOf(source, cached) as CachedToken;
  if (remainingMs(token) < REFRESH_AHEAD_MS && token.refreshToken) {
    // The old token serves until it expires.
    token = await refresh(source, lookup, region, token, path).catch((error: Error) => {
      if (remainingMs(token) > 0) return token;
      throw loginNeeded(`the token has expired and was not refreshed (${error.message})`);
    });
  }
  if (!token.accessToken || !(remainingMs(token) > 0)) throw loginNeeded("the token has expired");

  const response = await requestFrom(source, lookup, {
    method: "GET",
    url: below(credentialServiceUrl(lookup, "sso", region), `/federation/credentials?${query}`),
    headers: { "x-amz-sso_bearer_token": token.accessToken },
  });
  if (response.status !== 200) throw loginNeeded(`the portal responded with status ${response.status}`);
  const found = (jsonOf(source, response.body).roleCredentials ?? {}) as Record<string, unknown>;
  const { accessKeyId: id, secretAccessKey: secret, sessionToken, expiration } = found;
  return credentialsOf(source, { id, secret, token: sessionToken, expiration });
}

/** Early versions of the AWS CLI wrote "UTC" in place of "Z". */
function remainingMs({ expiresAt }: CachedToken): number {
  return Date.parse(String(expiresAt).replace(/UTC$/, "Z")) - Date.now();
}

async function refresh(
  source: string,
  lookup: Lookup,
  region: string,
  old: CachedToken,
  path: string,
): Promise<CachedToken> {
  const { clientId, clientSecret, refreshToken } = old;
  const response = await requestFrom(source, lookup, {
    method: "POST",
    url: below(credentialServiceUrl(lookup, "sso_oidc", region), "/token"),
    headers: { "content-type": "application/json" },
    body: Buffer.from(JSON.stringify({ grantType: "refresh_token", clientId, clientSecret, refreshToken })),
  });
  if (response.status !== 200) throw new Error(`status ${response.status}`);
  const issued = jsonOf(source, response.body) as CachedToken & { expiresIn: number };
  const token = {
    ...old,
    accessToken: issued.accessToken,
    refreshToken: issued.refreshToken ?? refreshToken,
    expiresAt: new Date(Date.now() + issued.expiresIn * 1000).toISOString().replace(/\.\d+Z$/, "Z"),
  };
  // The next renewal and AWS's tools need the new refresh token. A read-only cache does not prevent using the access token.
  const temporary = `${path}.${randomUUID()}`;
  await writeFile(temporary, JSON.stringify(token), { mode: 0o600 })
    .then(() => rename(temporary, path))
    .catch(() => rm(temporary, { force: true }).catch(() => undefined));
  return token;
}
