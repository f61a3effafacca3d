import type { IncomingHttpHeaders, IncomingMessage, OutgoingHttpHeaders } from "node:http";
import { pipeline } from "node:stream/promises";
import { HttpClient, type TransportError } from "@moldau/http-client";
import { Credentials, type TlsSettings } from "@moldau/tls";
import { HttpError } from "./http-error";
import type { Exchange } from "./routes";

export interface ForwardOptions {
  /** The scheme, host and port of a node. The node must be trusted, because it receives the caller's credentials. */
  readonly to: string;
  /** The request's body, as `readBody` gave it. */
  readonly body?: Uint8Array | undefined;
  readonly headers?: OutgoingHttpHeaders;
  /** How long the other node may be silent. Default: 60 s. */
  readonly timeoutMs?: number;
}

export interface Forwarder {
  /**
   * Relays the request to another node. Rejects with 502, and leaves `response` untouched, if the node does not
   * respond.
   */
  forward(call: Pick<Exchange, "request" | "response">, options: ForwardOptions): Promise<void>;
  /** Sends this node's own GET request to another node. By default the response must be short. */
  get(
    url: string,
    timeoutMs: number,
    options?: { headers?: OutgoingHttpHeaders; bytesMax?: number },
  ): Promise<{ status: number; text: string }>;
  /** Sends this node's own POST request to a trusted node, and resolves when the response begins. */
  post(
    url: string,
    request: { headers: OutgoingHttpHeaders; body: string; signal: AbortSignal },
  ): Promise<IncomingMessage>;
  close(): void;
}

/** The header that marks a forwarded request, as in Confluent's registry. */
const FORWARDED = "x-forward";
const requestHeaders = ["content-type", "accept", "authorization", "x-request-id", "traceparent"];
const responseHeaders = [
  "content-type",
  "content-length",
  "www-authenticate",
  "retry-after",
  "location",
  "cache-control",
  "x-content-type-options",
];
const RESPONSE_BYTES_MAX = 64 * 1024;
const POST_TIMEOUT_MS = 20_000;

/** Whether the request is marked as forwarded. Any caller can set the mark, so use it only to prevent loops. */
export function isForwarded(request: IncomingMessage): boolean {
  return request.headers[FORWARDED] === "true";
}

/** `tls`: which nodes to trust over HTTPS, and the certificate to show them. */
export async function createForwarder({ tls }: { tls?: TlsSettings | undefined } = {}): Promise<Forwarder> {
  const credentials = tls && (await Credentials.load(tls));
  const anyName = tls?.endpointIdentification === "" && { checkServerIdentity: () => undefined };
  const http = new HttpClient({ isDirect: true, tls: () => ({ secureContext: credentials?.context, ...anyName }) });
  return {
    async get(url, timeoutMs, { headers, bytesMax: responseBytesMax = RESPONSE_BYTES_MAX } = {}) {
      const { status, body } = await http.send({
        method: "GET",
        url: new URL(url),
        headers,
        timeoutMs,
        responseBytesMax,
      });
      return { status, text: body.toString() };
    },
    async forward({ request, response }, { to, body, headers, timeoutMs = 60_000 }) {
      const caller = new AbortController();
      response.once("close", () => caller.abort());
      const incoming = await http
        .open({
          method: request.method!,
          url: new URL(to),
          path: request.url,
          headers: { [FORWARDED]: "true", ...pick(request.headers, requestHeaders), ...headers },
          body,
          stallMs: timeoutMs,
          signal: caller.signal,
        })
        .catch(({ message, reason = message }: TransportError) => {
          throw new HttpError(502, `cannot forward to ${to}: ${reason}`);
        });
      await pipeline(incoming, response.writeHead(incoming.statusCode!, pick(incoming.headers, responseHeaders)));
    },
    post: (url, request) => http.open({ method: "POST", url: new URL(url), timeoutMs: POST_TIMEOUT_MS, ...request }),
    close() {
      credentials?.close();
      http.close();
    },
  };
}

function pick(headers: IncomingHttpHeaders, names: readonly string[]): OutgoingHttpHeaders {
  return Object.fromEntries(names.flatMap((name) => (headers[name] === undefined ? [] : [[name, headers[name]]])));
}
