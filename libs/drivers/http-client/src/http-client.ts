import type {
  Agent,
  AgentOptions,
  ClientRequest,
  IncomingHttpHeaders,
  IncomingMessage,
  OutgoingHttpHeaders,
} from "node:http";
import { isIP, type LookupFunction, type SocketConstructorOpts } from "node:net";
import type { ConnectionOptions } from "node:tls";
import { offAbort, onAbort, timerMs } from "@moldau/base";
import { hostOf, portOf, standardProxyOf, userHeader } from "./proxies";
import { ResponseBody } from "./response-memory";

/** A request's options replace its client's. */
interface ExchangeOptions {
  /** The timeout for the whole exchange of `send`, and until the response begins for `open`. Default: none. */
  timeoutMs?: number | undefined;
  /** An exchange fails if no byte moves for this long. Default: none. */
  stallMs?: number | undefined;
  /** The limit of `send` for the body of a successful response. */
  responseBytesMax?: number | undefined;
  signal?: AbortSignal | undefined;
  /** Bypasses proxies. */
  isDirect?: boolean | undefined;
  /** Resolves the name of the server, or of the proxy if there is one. */
  lookup?: LookupFunction | undefined;
}

export interface HttpRequest<Headers = Record<string, string>, Body = Uint8Array> extends ExchangeOptions {
  method: string;
  url: URL;
  /** Replaces the URL's path and query, and is sent as it is. A URL would take a name like `..` for a step upwards. */
  path?: string | undefined;
  headers?: Headers | undefined;
  body?: Body | undefined;
  /** Memory for the body of a successful response, which is used if the body fits. */
  into?: ArrayBuffer;
}

type AnyRequest = HttpRequest<OutgoingHttpHeaders, Uint8Array | string>;

export interface HttpResponse {
  status: number;
  headers: IncomingHttpHeaders;
  body: Buffer;
}

export interface HttpSettings extends ExchangeOptions {
  /** Called for each request over TLS, so that new connections use renewed files. */
  tls?: (() => Promise<ConnectionOptions | undefined> | ConnectionOptions | undefined) | undefined;
  /** Default: `standardProxyOf`. */
  proxy?: (url: URL) => Promise<URL | undefined> | URL | undefined;
  agent?: AgentOptions & Pick<SocketConstructorOpts, "onread">;
}

export const RESPONSE_BYTES_MAX = 16 * 1024 * 1024;
/** Shorter than the time after which Node's servers, S3 and common load balancers close an idle connection. */
const IDLE_MS = 4000;
/** With a proxy, these errors concern the proxy, since the client never connects to the server itself. */
const NOT_CONNECTED = new Set(["ECONNREFUSED", "ENOTFOUND", "EAI_AGAIN", "EHOSTUNREACH", "ENETUNREACH"]);

/** No complete response arrived. The request may have taken effect. The message has no path or query, which may hold secrets. */
export class TransportError extends Error {
  override readonly name = "TransportError";
  /** Node's code, ERR_TOO_LARGE, ERR_PROXY_REJECTED or ERR_PROXY_UNREACHABLE; empty after a timeout. */
  readonly code: string;
  readonly reason: string;
  readonly isUntrusted: boolean;
  readonly isRetriable: boolean;

  constructor(
    readonly target: string,
    cause: NodeJS.ErrnoException,
  ) {
    const { code = "", message } = cause;
    const reason = /wrong version number|packet length too long/.test(message)
      ? "the server does not use TLS; write http:// in its address"
      : message.trim() || code;
    super(`the request to ${target} failed (${reason})`, { cause });
    this.code = code;
    this.reason = reason;
    this.isUntrusted = /CERT|^UNABLE_TO_/.test(code);
    this.isRetriable = !this.isUntrusted && !["ERR_PROXY_REJECTED", "ERR_TOO_LARGE", "EPROTO"].includes(code);
  }
}

/**
 * Keeps connections open between requests, and returns responses of every status. It never follows a redirect, which would send
 * credentials to another host. Its methods reject with a TransportError, or with the signal's reason.
 */
export class HttpClient {
  private readonly agents = new Map<string, Agent>();

  constructor(private readonly settings: HttpSettings = {}) {}

  send(request: AnyRequest): Promise<HttpResponse> {
    const bytesMax = request.responseBytesMax ?? this.settings.responseBytesMax ?? RESPONSE_BYTES_MAX;
    return this.exchange(request, async (incoming, outgoing) => {
      const status = incoming.statusCode!;
      const body = await (status < 300
        ? readBody(incoming, bytesMax, request.into)
        : readBody(incoming, RESPONSE_BYTES_MAX));
      // A server that rejects a request early may never read the rest of its body.
      if (!outgoing.writableFinished) outgoing.destroy();
      return { status, headers: incoming.headers, body };
    });
  }

  /** Resolves when the response begins. The stream reports later failures. */
  open(request: AnyRequest): Promise<IncomingMessage> {
    return this.exchange(request, (incoming) => Promise.resolve(incoming));
  }

  close(): void {
    for (const agent of this.agents.values()) agent.destroy();
  }

  private async exchange<T>(
    given: AnyRequest,
    read: (incoming: IncomingMessage, outgoing: ClientRequest) => Promise<T>,
  ): Promise<T> {
    const request = { ...this.settings, ...given };
    const { url, signal, stallMs, timeoutMs = this.settings.timeoutMs ?? Infinity } = request;
    const proxy = request.isDirect ? undefined : await (request.proxy ?? standardProxyOf)(url);
    const begin = await this.prepare(request, proxy);
    signal?.throwIfAborted();
    const outgoing = begin();
    let deadline: NodeJS.Timeout | undefined;
    return new Promise<T>((resolve, reject) => {
      const end = (reason: Error): void => {
        reject(reason);
        // For `TunnelAgent`: Node emits no event for a destroyed request that still waits for its socket.
        outgoing.destroy().emit("abandoned");
      };
      const target = url.origin + (proxy ? ` through the proxy ${proxy.host}` : "");
      const fail = (cause: Error): void => end(new TransportError(target, proxy ? blamingProxy(cause, proxy) : cause));
      deadline = setTimeout(() => fail(new Error(`no response within ${timeoutMs} ms`)), timerMs(timeoutMs));
      if (stallMs) outgoing.on("timeout", () => fail(new Error(`no data for ${stallMs} ms`)));
      if (signal) {
        const abort = (): void => end(signal.reason as Error);
        onAbort(signal, abort);
        outgoing.once("close", () => offAbort(signal, abort));
      }
      outgoing.on("error", fail).on("response", (incoming) => void read(incoming, outgoing).then(resolve, fail));
      outgoing.end(request.body);
    }).finally(() => clearTimeout(deadline));
  }

  /** Chooses the agent and the options of a request, and returns a function that begins it. */
  private async prepare(request: AnyRequest, proxy: URL | undefined): Promise<() => ClientRequest> {
    const { method, url, path = url.pathname + url.search, body, lookup, stallMs } = request;
    // HTTPS goes through a proxy in a CONNECT tunnel. Plain HTTP is sent to the proxy itself, which relays it.
    const tunnel = url.protocol === "https:" ? proxy : undefined;
    const relay = url.protocol === "https:" ? undefined : proxy;
    const server = relay ?? url;
    const isSecure = server.protocol === "https:";
    const transport = await (isSecure ? import("node:https") : import("node:http"));
    const tunnels = tunnel && (await import("./tunnel-agent.js"));
    const name = tunnel?.href ?? server.protocol;
    if (!this.agents.has(name)) {
      const options = { keepAlive: true, timeout: IDLE_MS, ...this.settings.agent };
      this.agents.set(name, tunnels ? new tunnels.TunnelAgent(tunnel, options) : new transport.Agent(options));
    }
    const host = hostOf(server);
    const options = {
      ...(isSecure && (await this.settings.tls?.())),
      // Node would take the name for a proxy's certificate from the Host header, which names the target.
      ...(relay && { servername: isIP(host) ? "" : host }),
      agent: this.agents.get(name),
      protocol: server.protocol,
      method,
      host,
      lookup,
      port: portOf(server),
      path: relay ? url.origin + path : path,
      timeout: stallMs && timerMs(stallMs),
      headers: {
        host: url.host,
        ...userHeader("authorization", url),
        ...(relay && userHeader("proxy-authorization", relay)),
        ...request.headers,
        ...(body !== undefined && { "content-length": Buffer.byteLength(body) }),
      },
    };
    return () => transport.request(options);
  }
}

function blamingProxy(cause: NodeJS.ErrnoException, proxy: URL): Error {
  if (!NOT_CONNECTED.has(cause.code ?? "")) return cause;
  const error = new Error(`the proxy ${proxy.host} cannot be reached: ${cause.code}`, { cause });
  return Object.assign(error, { code: "ERR_PROXY_UNREACHABLE" });
}

function readBody(incoming: IncomingMessage, bytesMax: number, into?: ArrayBuffer): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const body = new ResponseBody(into);
    incoming.on("error", () => reject(new Error("the response was cut off")));
    incoming.on("end", () => resolve(body.bytes()));
    incoming.on("data", (chunk: Buffer) => {
      if (body.sizeBytes + chunk.length <= bytesMax) return body.add(chunk);
      reject(Object.assign(new Error(`the response has more than ${bytesMax} bytes`), { code: "ERR_TOO_LARGE" }));
    });
  });
}
