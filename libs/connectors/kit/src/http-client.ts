// HTTP for connectors. It does not use fetch, because the address must be checked after the name is resolved.
import http from "node:http";
import https from "node:https";
import { isIP } from "node:net";
import { createGunzip } from "node:zlib";
import { timerMs } from "@moldau/base";
import { type Access, ConfigError, errorKindOf, RetriableError } from "@moldau/connect";
import { checkedLookup } from "./sockets";

export interface HttpClientOptions {
  readonly access: Access;
  readonly signal: AbortSignal;
  /** For a whole exchange. */
  readonly timeoutMs: number;
  /** After decompression. */
  readonly responseBytesMax?: number;
  readonly tls?: Pick<https.AgentOptions, "ca" | "cert" | "key" | "checkServerIdentity" | "secureContext"> | undefined;
}

export interface HttpRequest {
  readonly method: string;
  readonly url: URL;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string | Uint8Array | undefined;
}

export interface HttpResponse {
  readonly status: number;
  readonly headers: http.IncomingHttpHeaders;
  readonly body: Buffer;
}

const RESPONSE_BYTES_MAX = 32 << 20;

/** Keeps connections open, and follows no redirects. Its messages name a server, never a path or a query, which may hold secrets. */
export class HttpClient {
  private readonly agents: { readonly http: http.Agent; readonly https: https.Agent };

  constructor(private readonly options: HttpClientOptions) {
    const agent = { keepAlive: true, lookup: checkedLookup(options.access) };
    this.agents = { http: new http.Agent(agent), https: new https.Agent({ ...agent, ...options.tls }) };
  }

  /**
   * Returns responses of every status.
   * @throws RetriableError if there is no complete response
   * @throws ConfigError if the address is not allowed, or the response is too large
   */
  async request(request: HttpRequest): Promise<HttpResponse> {
    const { url } = request;
    const { access, signal, timeoutMs } = this.options;
    const host = url.hostname.replace(/^\[|\]$/g, "");
    // Node does not look up a literal address.
    if (isIP(host)) access.address(host);
    signal.throwIfAborted();

    const outgoing = (url.protocol === "https:" ? https : http).request(url, {
      method: request.method,
      headers: request.headers,
      agent: url.protocol === "https:" ? this.agents.https : this.agents.http,
    });
    let fail: (error: unknown) => void;
    const abort = (): void => fail(signal.reason);
    const timer = setTimeout(() => fail(new Error(`no response within ${timeoutMs} ms`)), timerMs(timeoutMs));
    signal.addEventListener("abort", abort);
    try {
      return await new Promise<HttpResponse>((resolve, reject) => {
        fail = reject;
        outgoing.on("error", reject).on("response", (incoming) => void this.read(incoming, url).then(resolve, reject));
        outgoing.end(request.body);
      });
    } catch (cause) {
      outgoing.destroy();
      if (signal.aborted || errorKindOf(cause)) throw cause;
      const { message, code } = cause as NodeJS.ErrnoException;
      throw new RetriableError(`The request to ${url.origin} failed: ${message || code}.`, { cause });
    } finally {
      clearTimeout(timer);
      signal.removeEventListener("abort", abort);
    }
  }

  close(): void {
    this.agents.http.destroy();
    this.agents.https.destroy();
  }

  private async read(incoming: http.IncomingMessage, url: URL): Promise<HttpResponse> {
    const bytesMax = this.options.responseBytesMax ?? RESPONSE_BYTES_MAX;
    const gunzip = incoming.headers["content-encoding"] === "gzip" ? createGunzip() : undefined;
    if (gunzip) incoming.on("error", (error) => gunzip.destroy(error)).pipe(gunzip);
    const chunks: Buffer[] = [];
    let bytes = 0;
    for await (const chunk of (gunzip ?? incoming) as AsyncIterable<Buffer>) {
      bytes += chunk.length;
      if (bytes > bytesMax) {
        throw new ConfigError(`A response of ${url.origin} has more than ${bytesMax} bytes. Request smaller pages.`);
      }
      chunks.push(chunk);
    }
    return { status: incoming.statusCode!, headers: incoming.headers, body: Buffer.concat(chunks) };
  }
}

/** The pause that a response requests with `Retry-After` (RFC 9110, section 10.2.3). */
export function retryAfterMs({ headers }: HttpResponse): number | undefined {
  const text = headers["retry-after"] ?? "";
  const ms = /^\d+$/.test(text) ? Number(text) * 1000 : Date.parse(text) - Date.now();
  return ms > 0 ? ms : undefined;
}

/** A `check` for a key that holds a URL. */
export function checkHttpUrl(text: string): string | undefined {
  const isHttp = URL.canParse(text) && /^https?:$/.test(new URL(text).protocol);
  return isHttp ? undefined : "The value must be a URL that starts with http:// or https://.";
}
