import { promisify } from "node:util";
import { HttpClient, type HttpResponse, RESPONSE_BYTES_MAX, type HttpRequest } from "./http-client";

export interface TextRequest extends Omit<HttpRequest<Record<string, string>, string>, "path" | "into"> {
  /** Follows redirects by the rules of `fetch`: another origin does not get the `authorization` header. */
  followsRedirects?: boolean;
}

const REDIRECTS_MAX = 20;
const REDIRECTS = [301, 302, 303, 307, 308];
const DECODERS = new Map<string, "unzip" | "brotliDecompress">([
  ["gzip", "unzip"],
  ["x-gzip", "unzip"],
  ["deflate", "unzip"],
  ["br", "brotliDecompress"],
]);

/**
 * One request for a small document, which leaves no connection open. Names of headers must be in lower case. `timeoutMs` includes
 * redirects, and `responseBytesMax` also limits the decompressed text.
 */
export async function fetchText(request: TextRequest): Promise<{ status: number; text: string }> {
  const http = new HttpClient();
  const deadlineMs = performance.now() + (request.timeoutMs ?? Infinity);
  // Web application firewalls reject requests without a user agent.
  let next: TextRequest = { ...request, headers: { accept: "*/*", "user-agent": "node", ...request.headers } };
  try {
    for (let redirects = 0; redirects <= REDIRECTS_MAX; redirects++) {
      if (!/^https?:$/.test(next.url.protocol)) throw new Error(`expected http: or https:, not ${next.url.protocol}`);
      const response = await http.send(next);
      const { status, headers } = response;
      if (!request.followsRedirects || !REDIRECTS.includes(status) || headers.location === undefined) {
        return { status, text: await textOf(response, request.responseBytesMax ?? RESPONSE_BYTES_MAX) };
      }
      next = redirected(next, status, new URL(headers.location, next.url));
      next.timeoutMs = Math.max(1, Math.ceil(deadlineMs - performance.now()));
    }
    throw new Error(`the request was redirected more than ${REDIRECTS_MAX} times`);
  } finally {
    http.close();
  }
}

function redirected(request: TextRequest, status: number, url: URL): TextRequest {
  const headers = { ...request.headers };
  if (url.origin !== request.url.origin) delete headers.authorization;
  // As in browsers, 303 always continues with GET, and 301 and 302 do so after a POST.
  const becomesGet = status === 303 || (status < 303 && request.method === "POST");
  if (!becomesGet) return { ...request, url, headers };
  delete headers["content-type"];
  return { ...request, url, headers, method: "GET", body: undefined };
}

/** An object store sends a compressed file as it is stored, even if the request did not ask for compression. */
async function textOf({ headers, body }: HttpResponse, maxOutputLength: number): Promise<string> {
  const decoder = DECODERS.get(headers["content-encoding"]?.toLowerCase() ?? "");
  if (decoder === undefined || body.length === 0) return new TextDecoder().decode(body);
  const zlib = await import("node:zlib");
  const decompress = decoder === "unzip" ? promisify(zlib.unzip) : promisify(zlib.brotliDecompress);
  return new TextDecoder().decode(await decompress(body, { maxOutputLength }));
}
