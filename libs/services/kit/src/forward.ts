import { once } from "node:events";
import http, { type IncomingHttpHeaders, type IncomingMessage, type OutgoingHttpHeaders } from "node:http";
import { pipeline } from "node:stream/promises";
import { timerMs } from "@moldau/base";
import { Credentials, type TlsSettings } from "@moldau/tls";
import { readBody } from "./body";
import { HttpError } from "./http-error";
import type { Exchange } from "./routes";

export interface ForwardOptions {
  /** The scheme, host and port of a node. The node must be trusted, because it receives the caller's credentials. */
  readonly to: string;
  /** The request's body, as `readBody` gave it. */
  readonly body?: Uint8Array | undefined;
  readonly headers?: OutgoingHttpHeaders;
  /** How long the other node may be silent; 60 s. */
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

/** The mark that Confluent's registry uses, too. */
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
/** Idle connections end before the other side ends them. */
const pooled = { keepAlive: true, timeout: 20_000 };

/** Whether the request is marked as forwarded. Any caller can set the mark, so use it only to prevent loops. */
export function isForwarded(request: IncomingMessage): boolean {
  return request.headers[FORWARDED] === "true";
}

/** `tls`: which nodes to trust over HTTPS, and the certificate to show them. */
export async function createForwarder({ tls }: { tls?: TlsSettings | undefined } = {}): Promise<Forwarder> {
  const https = await import("node:https");
  const credentials = tls && (await Credentials.load(tls));
  const plain = new http.Agent(pooled);
  const secure = new https.Agent({
    ...pooled,
    ...(tls?.endpointIdentification === "" && { checkServerIdentity: () => undefined }),
  });
  const open = (url: string, options: http.RequestOptions): http.ClientRequest =>
    url.startsWith("https:")
      ? https.request(url, { agent: secure, secureContext: credentials?.context, ...options } as http.RequestOptions)
      : http.request(url, { agent: plain, ...options });
  return {
    async get(url, timeoutMs, { headers, bytesMax = RESPONSE_BYTES_MAX } = {}) {
      const outgoing = open(url, { headers, signal: AbortSignal.timeout(timerMs(timeoutMs)) });
      // The response also reports errors that occur within its body.
      outgoing.on("error", () => undefined).end();
      const [incoming] = (await once(outgoing, "response")) as [IncomingMessage];
      return { status: incoming.statusCode!, text: (await readBody(incoming, bytesMax)).toString() };
    },
    async forward({ request, response }, { to, body, headers, timeoutMs = 60_000 }) {
      const outgoing = open(to, {
        method: request.method,
        path: request.url,
        headers: {
          [FORWARDED]: "true",
          "content-length": body?.length ?? 0,
          ...pick(request.headers, requestHeaders),
          ...headers,
        },
        timeout: timeoutMs,
      });
      const abandon = (): void => void outgoing.destroy();
      response.once("close", abandon);
      try {
        const incoming = await new Promise<IncomingMessage>((resolve, reject) => {
          outgoing.once("timeout", () => outgoing.destroy(new Error(`no response within ${timeoutMs} ms`)));
          outgoing.on("error", (error) => reject(new HttpError(502, `cannot forward to ${to}: ${error.message}`)));
          outgoing.once("response", resolve).end(body);
        });
        await pipeline(incoming, response.writeHead(incoming.statusCode!, pick(incoming.headers, responseHeaders)));
      } finally {
        response.off("close", abandon);
      }
    },
    async post(url, { headers, body, signal }) {
      const outgoing = open(url, { method: "POST", headers, signal });
      // The timeout covers only the wait for the response, because its reader may be slow.
      const onTimeout = (): void => void outgoing.destroy(new Error(`no response within ${pooled.timeout} ms`));
      outgoing
        .on("error", () => undefined)
        .once("timeout", onTimeout)
        .end(body);
      const [incoming] = (await once(outgoing, "response")) as [IncomingMessage];
      outgoing.off("timeout", onTimeout);
      return incoming;
    },
    close() {
      credentials?.close();
      plain.destroy();
      secure.destroy();
    },
  };
}

function pick(headers: IncomingHttpHeaders, names: readonly string[]): OutgoingHttpHeaders {
  return Object.fromEntries(names.flatMap((name) => (headers[name] === undefined ? [] : [[name, headers[name]]])));
}
