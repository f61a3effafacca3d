import { subtle } from "node:crypto";
import { createRequire } from "node:module";
import type { HttpRequest } from "@moldau/http-client";
import type { Credentials } from "../credentials/credentials";

/** Loaded at the first request, so that a directory store does not pay for it. */
let library: typeof import("aws4fetch") | undefined;

/** Derived signing keys, which are released together with the credentials when those are renewed. */
const signingKeys = new WeakMap<Credentials, Map<string, ArrayBuffer>>();

/** Runs in the thread pool, so a large body does not block the event loop. */
export async function sha256Of(body: Uint8Array = new Uint8Array()): Promise<string> {
  return Buffer.from(await subtle.digest("SHA-256", body as Uint8Array<ArrayBuffer>)).toString("hex");
}

/** Adds a Signature Version 4. The header `x-amz-content-sha256` must hold the hash of the body. */
export async function signed(
  request: HttpRequest,
  scope: { region: string; credentials: Credentials; nowMs: number },
): Promise<HttpRequest> {
  const { region, credentials, nowMs } = scope;
  const cache = signingKeys.get(credentials) ?? new Map<string, ArrayBuffer>();
  signingKeys.set(credentials, cache);
  library ??= createRequire(__filename)("aws4fetch") as typeof import("aws4fetch");
  const { headers } = await new library.AwsV4Signer({
    method: request.method,
    url: request.url.href,
    headers: request.headers,
    accessKeyId: credentials.accessKeyId,
    secretAccessKey: credentials.secretAccessKey,
    sessionToken: credentials.sessionToken,
    datetime: new Date(nowMs).toISOString().replace(/[:-]|\.\d{3}/g, ""),
    service: "s3",
    region,
    cache,
  }).sign();
  return { ...request, headers: Object.fromEntries(headers) };
}

/** Percent-encodes every character that RFC 3986 does not call unreserved, as the signature does. */
export function encode(text: string): string {
  return encodeURIComponent(text).replace(/[!'()*]/g, (sign) => `%${sign.charCodeAt(0).toString(16).toUpperCase()}`);
}
