import { readFile } from "node:fs/promises";
import { fileURLToPath } from "node:url";
import type { TextRequest } from "@moldau/http-client";
import { type Read, unusable } from "./read";

interface TokenSource {
  token(): Promise<string>;
  extensions?: Record<string, string>;
}

const REQUEST_MS = 10_000;
/** A token is used again until this fraction of its lifetime has passed. */
const USED_PART = 0.8;
const EXTENSION = "extension_";

/**
 * Where tokens come from: an OAuth issuer that takes a client id and secret (KIP-768, KIP-1139), or a file. `login`: options of Java's
 * login module.
 */
export function tokenSource(read: Read, login: ReadonlyMap<string, string>): TokenSource {
  const extensions = Object.fromEntries(
    [...login].flatMap(([key, value]) => (key.startsWith(EXTENSION) ? [[key.slice(EXTENSION.length), value]] : [])),
  );
  const withExtensions = Object.keys(extensions).length === 0 ? {} : { extensions };
  const endpoint = read("sasl.oauthbearer.token.endpoint.url")?.trim();
  const subject = login.get("unsecuredLoginStringClaim_sub");
  if (!endpoint && subject !== undefined)
    return { ...withExtensions, token: () => Promise.resolve(unsignedToken(subject)) };
  if (!endpoint) {
    throw unusable(
      "sasl.mechanism=OAUTHBEARER",
      "sasl.oauthbearer.token.endpoint.url is missing: the address of the issuer, or file:///… with a token",
    );
  }
  if (endpoint.startsWith("file:")) {
    return { ...withExtensions, token: async () => (await readFile(fileURLToPath(endpoint), "utf8")).trim() };
  }
  const id =
    read("sasl.oauthbearer.client.credentials.client.id", "sasl.oauthbearer.client.id") ?? login.get("clientId");
  const secret =
    read("sasl.oauthbearer.client.credentials.client.secret", "sasl.oauthbearer.client.secret") ??
    login.get("clientSecret");
  const scope = read("sasl.oauthbearer.scope") ?? login.get("scope");
  if (id === undefined || secret === undefined) {
    throw unusable(
      "sasl.mechanism=OAUTHBEARER",
      "clientId and clientSecret are missing; give them in sasl.jaas.config",
    );
  }
  let cached: { token: string; untilMs: number } | undefined;
  return {
    ...withExtensions,
    async token() {
      if (cached === undefined || performance.now() >= cached.untilMs)
        cached = await requestToken(endpoint, { id, secret, scope });
      return cached.token;
    },
  };
}

/**
 * Requests a token with the client credentials grant (RFC 6749, section 4.4). No error contains the secret, or a response of
 * the issuer, which may repeat it.
 */
async function requestToken(
  url: string,
  { id, secret, scope }: { id: string; secret: string; scope: string | undefined },
): Promise<{ token: string; untilMs: number }> {
  if (!URL.canParse(url)) throw new Error(`sasl.oauthbearer.token.endpoint.url: ${url} is not a URL`);
  const { basicAuthorization, fetchText, standardProxyOf } = await import("@moldau/http-client");
  const send = standardProxyOf(new URL(url)) === undefined ? fetchAsApplication : fetchText;
  const response = await send({
    method: "POST",
    url: new URL(url),
    headers: {
      authorization: basicAuthorization(encodeURIComponent(id), encodeURIComponent(secret)),
      accept: "application/json",
      "content-type": "application/x-www-form-urlencoded;charset=UTF-8",
    },
    body: String(new URLSearchParams({ grant_type: "client_credentials", ...(scope === undefined ? {} : { scope }) })),
    timeoutMs: REQUEST_MS,
    followsRedirects: true,
  }).catch((error: Error) => {
    const cause = error.cause instanceof Error ? error.cause.message : error.message;
    throw new Error(`${url} does not respond: ${cause}`);
  });
  const answer = fieldsOf(response.text);
  if (response.status >= 300 || typeof answer.access_token !== "string") {
    const why = response.status === 401 || response.status === 400 ? "; check client id, secret and scope" : "";
    throw new Error(`${url} did not issue a token (HTTP ${response.status})${why}`);
  }
  const lifetimeMs = Number(answer.expires_in ?? 0) * 1000 * USED_PART;
  return { token: answer.access_token, untilMs: performance.now() + lifetimeMs };
}

/** Sends a request with the global `fetch`, to which an application may have given a dispatcher with its own proxy or CA. */
async function fetchAsApplication({ url, method, headers, body }: TextRequest) {
  const response = await fetch(url.href, { method, headers, body, signal: AbortSignal.timeout(REQUEST_MS) });
  return { status: response.status, text: await response.text() };
}

function fieldsOf(json: string): { access_token?: unknown; expires_in?: unknown } {
  try {
    return (JSON.parse(json) as object | null) ?? {};
  } catch {
    return {};
  }
}

/** Clusters for tests accept unsigned tokens. Source: OAuthBearerUnsecuredLoginCallbackHandler. */
function unsignedToken(subject: string): string {
  const nowSeconds = Math.floor(Date.now() / 1000);
  const part = (value: object): string => Buffer.from(JSON.stringify(value)).toString("base64url");
  return `${part({ alg: "none" })}.${part({ sub: subject, iat: nowSeconds, exp: nowSeconds + 3600 })}.`;
}
