import type { AgentOptions, ClientRequest } from "node:http";
import type { Socket } from "node:net";
import { checkServerIdentity, type ConnectionOptions } from "node:tls";
import { timerMs } from "@moldau/base";
import { HttpsProxyAgent } from "https-proxy-agent";
import { userHeader } from "./proxies";

type Target = Parameters<HttpsProxyAgent<string>["connect"]>[1] & ConnectionOptions;

/** Makes TLS connections through a proxy's CONNECT method (RFC 9110, section 9.3.6). */
export class TunnelAgent extends HttpsProxyAgent<string> {
  constructor(proxy: URL, options: AgentOptions) {
    super(proxy.origin, {
      keepAlive: options.keepAlive,
      maxSockets: options.maxSockets,
      headers: userHeader("proxy-authorization", proxy),
    });
    Object.assign(this.options, options);
  }

  override async connect(request: ClientRequest, target: Target): Promise<Socket> {
    const { secureContext, lookup, servername, host, timeout } = target;
    const attempt = new AbortController();
    request.once("abandoned", () => attempt.abort());
    // The library reads these options before it first waits.
    Object.assign(this.connectOpts, { secureContext, lookup, signal: attempt.signal });
    const stall = setTimeout(() => request.emit("timeout"), timerMs(timeout || Infinity));
    let status = 0;
    request.once("proxyConnect", ({ statusCode }: { statusCode: number }) => (status = statusCode));
    // Without this, the certificate of a target that is an IP address would be checked against the proxy's name.
    target.checkServerIdentity ??= (_, certificate) => checkServerIdentity(servername || host!, certificate);
    const socket = await super.connect(request, target).finally(() => clearTimeout(stall));
    if (status === 200) return socket;
    // The library would present the proxy's response as the target's.
    const code = status < 500 ? "ERR_PROXY_REJECTED" : "ERR_PROXY_FAILED";
    throw Object.assign(new Error(`the proxy responded with status ${status}`), { code });
  }
}
