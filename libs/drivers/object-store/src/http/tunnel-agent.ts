import { request as httpRequest } from "node:http";
import { Agent, type AgentOptions, request as httpsRequest, type RequestOptions } from "node:https";
import { isIP } from "node:net";
import { unescape } from "node:querystring";
import type { Duplex } from "node:stream";
import { connect, type ConnectionOptions } from "node:tls";
import { hostOf, portOf } from "./proxies";

/** The options of a request that is addressed to the proxy itself. */
export function proxyRequestOptions(proxy: URL, headers: Record<string, string>): RequestOptions {
  const user = Buffer.from(`${unescape(proxy.username)}:${unescape(proxy.password)}`).toString("base64");
  const host = hostOf(proxy);
  return {
    host,
    port: portOf(proxy),
    // Node would take the name for the certificate from the Host header, which names the target.
    servername: isIP(host) ? "" : host,
    headers: { ...headers, ...(proxy.username && { "proxy-authorization": `Basic ${user}` }) },
  };
}

/** Makes TLS connections through a proxy's CONNECT method (RFC 9110, section 9.3.6). Node does this itself only from version 24. */
export class TunnelAgent extends Agent {
  constructor(
    private readonly proxy: URL,
    private readonly stallMs: number,
    options: AgentOptions,
  ) {
    super(options);
  }

  override createConnection(options: RequestOptions, done?: (error: Error | null, socket: Duplex) => void): undefined {
    const fail = (error: Error): void => done?.(error, undefined as never);
    const target = `${isIP(options.host!) === 6 ? `[${options.host}]` : options.host}:${options.port}`;
    const tunnel = (this.proxy.protocol === "https:" ? httpsRequest : httpRequest)({
      ...proxyRequestOptions(this.proxy, { host: target }),
      method: "CONNECT",
      path: target,
      agent: false,
      secureContext: this.options.secureContext,
      timeout: this.stallMs,
    } as RequestOptions);
    tunnel.on("timeout", () => tunnel.destroy(new Error("the proxy does not respond")));
    tunnel.on("error", fail);
    tunnel.on("connect", ({ statusCode = 0 }, socket) => {
      socket.setTimeout(0);
      if (statusCode < 300) return done?.(null, connect({ ...(options as ConnectionOptions), socket }));
      socket.destroy();
      const code = statusCode < 500 ? "ERR_PROXY_REJECTED" : "ERR_PROXY_FAILED";
      fail(Object.assign(new Error(`the proxy responded with status ${statusCode}`), { code }));
    });
    tunnel.end();
    return undefined;
  }
}
