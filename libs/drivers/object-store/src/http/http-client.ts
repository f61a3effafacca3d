// One HTTP exchange with limits on time and size. Node's fetch is not used because it cannot be given a proxy or a CA.
import http, { type IncomingHttpHeaders } from "node:http";
import https from "node:https";
import type { LookupFunction } from "node:net";
import type { SecureContext } from "node:tls";
import { timerMs } from "@moldau/base";
import { type Environment, hostOf, portOf, proxyOf } from "./proxies";
import { intoOneBuffer, ResponseBody } from "./response-memory";
import { proxyRequestOptions, TunnelAgent } from "./tunnel-agent";

export interface HttpRequest {
  method: string;
  url: URL;
  headers?: Record<string, string>;
  body?: Uint8Array;
  signal?: AbortSignal;
  /** The limit for the body of a successful response. */
  responseBytesMax?: number;
  /** Memory for the body of a successful response, which is used if the body fits. */
  into?: ArrayBuffer;
  /** Replaces the client's limit for the whole exchange. */
  timeoutMs?: number;
  /** Bypasses proxies. */
  isDirect?: boolean;
  /** Resolves the host name, unless a proxy does. */
  lookup?: LookupFunction;
}

export interface HttpResponse {
  status: number;
  headers: IncomingHttpHeaders;
  body: Buffer;
}

export interface HttpSettings {
  /** For the proxy variables. */
  env: Environment;
  /** An exchange fails if no byte moves for this long, or if it takes longer than `timeoutMs` in total. */
  stallMs: number;
  timeoutMs: number;
  /** Called at the first TLS connection. Undefined stands for Node's CAs. */
  trust(): Promise<SecureContext | undefined>;
}

const RESPONSE_BYTES_MAX = 16 * 1024 * 1024;
/** Shorter than the time after which S3 and common load balancers close an idle connection. */
const IDLE_MS = 4000;

/** No complete response arrived. The request may have taken effect. */
export class TransportError extends Error {
  override readonly name = "TransportError";
  readonly isUntrusted: boolean;
  readonly isRetriable: boolean;

  constructor(target: string, cause: NodeJS.ErrnoException) {
    const { code = "", message } = cause;
    const reason = /wrong version number|packet length too long/.test(message)
      ? "the server does not use TLS; write http:// in its address"
      : message.trim() || code;
    super(`the request to ${target} failed (${reason})`, { cause });
    this.isUntrusted = /CERT|^UNABLE_TO_/.test(code);
    this.isRetriable = !this.isUntrusted && !["ERR_PROXY_REJECTED", "ERR_TOO_LARGE", "EPROTO"].includes(code);
  }
}

/** Keeps connections open between requests. It never follows a redirect, which would send credentials to another host. */
export class HttpClient {
  private readonly agents = new Map<string, http.Agent>();
  private trust?: Promise<SecureContext | undefined>;

  constructor(private readonly settings: HttpSettings) {}

  /** @throws TransportError, or the signal's reason */
  async send(request: HttpRequest): Promise<HttpResponse> {
    const { method, url, body } = request;
    const proxy = request.isDirect ? undefined : proxyOf(url, this.settings.env);
    const isTunnelled = proxy !== undefined && url.protocol === "https:";
    const isSecure = url.protocol === "https:" || proxy?.protocol === "https:";
    const headers = { ...request.headers, host: url.host, ...(body && { "content-length": String(body.length) }) };
    const path = url.pathname + url.search;
    const route =
      proxy && !isTunnelled
        ? { ...proxyRequestOptions(proxy, headers), path: url.origin + path }
        : { host: hostOf(url), port: portOf(url), path, headers, lookup: request.lookup };
    const agent = await this.agentOf(isSecure, isTunnelled ? proxy : undefined);
    request.signal?.throwIfAborted();
    const outgoing = (isSecure ? https : http).request({ ...route, method, agent, timeout: this.settings.stallMs });
    return this.exchange(outgoing, request, url.origin + (proxy ? ` through the proxy ${proxy.host}` : ""));
  }

  close(): void {
    for (const agent of this.agents.values()) agent.destroy();
  }

  private exchange(outgoing: http.ClientRequest, request: HttpRequest, target: string): Promise<HttpResponse> {
    const { signal, into, timeoutMs = this.settings.timeoutMs, responseBytesMax = RESPONSE_BYTES_MAX } = request;
    return new Promise((resolve, reject) => {
      const finish = (): void => {
        clearTimeout(deadline);
        signal?.removeEventListener("abort", abort);
      };
      const end = (reason: Error): void => {
        finish();
        reject(reason);
        outgoing.destroy();
      };
      const abort = (): void => end(signal!.reason as Error);
      const fail = (cause: Error): void => end(new TransportError(target, cause));
      const deadline = setTimeout(() => fail(new Error(`not finished after ${timeoutMs} ms`)), timerMs(timeoutMs));
      signal?.addEventListener("abort", abort);
      outgoing.on("error", fail);
      outgoing.on("timeout", () => fail(new Error(`no data for ${this.settings.stallMs} ms`)));
      outgoing.on("response", (incoming) => {
        const status = incoming.statusCode!;
        const bytesMax = status < 300 ? responseBytesMax : RESPONSE_BYTES_MAX;
        const body = new ResponseBody(status < 300 ? into : undefined);
        incoming.on("error", () => fail(new Error("the response was cut off")));
        incoming.on("data", (chunk: Buffer) => {
          if (body.sizeBytes + chunk.length <= bytesMax) return body.add(chunk);
          fail(Object.assign(new Error(`the response has more than ${bytesMax} bytes`), { code: "ERR_TOO_LARGE" }));
        });
        incoming.on("end", () => {
          finish();
          resolve({ status, headers: incoming.headers, body: body.bytes() });
          // A server that rejects a request early may never read the rest of its body.
          if (!outgoing.writableFinished) outgoing.destroy();
        });
      });
      outgoing.end(request.body);
    });
  }

  private async agentOf(isSecure: boolean, tunnel: URL | undefined): Promise<http.Agent> {
    const secureContext = isSecure ? await (this.trust ??= this.settings.trust()) : undefined;
    const name = tunnel?.href ?? String(isSecure);
    let agent = this.agents.get(name);
    if (!agent) {
      const options = { keepAlive: true, timeout: IDLE_MS, secureContext, onread: intoOneBuffer() };
      agent = tunnel
        ? new TunnelAgent(tunnel, this.settings.stallMs, options)
        : new (isSecure ? https : http).Agent(options);
      this.agents.set(name, agent);
    }
    return agent;
  }
}
