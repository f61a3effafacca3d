import { isIP } from "node:net";
import type { ConnectionOptions } from "node:tls";
import { promisify } from "node:util";
import { gunzip } from "node:zlib";
import { type Access, ConfigError, errorKindOf, type KeyDefinition, RetriableError } from "@moldau/connect";
import { hostOf, HttpClient, type HttpResponse, standardProxyOf, TransportError } from "@moldau/http-client";
import { checkedLookup, checkHost } from "./sockets";

export { basicAuthorization, type HttpResponse, registryCredentials, retryAfterMs } from "@moldau/http-client";

export interface ConnectorHttpOptions {
  readonly access: Access;
  readonly signal: AbortSignal;
  /** The timeout for a whole exchange. */
  readonly timeoutMs: number;
  /** The limit of a response after decompression. */
  readonly responseBytesMax?: number;
  readonly tls?: ConnectionOptions | undefined;
  readonly proxy?: URL | undefined;
}

export interface HttpRequest {
  readonly method: string;
  readonly url: URL;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string | Uint8Array | undefined;
}

const RESPONSE_BYTES_MAX = 32 << 20;

/** An HTTP client that connects only to addresses that the worker's operator allows. */
export class ConnectorHttp {
  private readonly client: HttpClient;
  private readonly bytesMax: number;

  constructor({
    access,
    signal,
    timeoutMs,
    responseBytesMax = RESPONSE_BYTES_MAX,
    tls,
    proxy: given,
  }: ConnectorHttpOptions) {
    this.bytesMax = responseBytesMax;
    this.client = new HttpClient({
      signal,
      timeoutMs,
      responseBytesMax,
      lookup: checkedLookup(access),
      tls: () => tls,
      async proxy(url) {
        const proxy = given ?? standardProxyOf(url);
        if (proxy) await checkHost(access, url);
        // Node does not look up a literal address.
        if (isIP(hostOf(proxy ?? url))) access.address(hostOf(proxy ?? url));
        return proxy;
      },
    });
  }

  /**
   * Returns responses of every status.
   * @throws RetriableError if there is no complete response
   * @throws ConfigError if the address is not allowed, a proxy rejects the request, or the response is too large
   */
  async request(request: HttpRequest): Promise<HttpResponse> {
    const { origin } = request.url;
    try {
      const response = await this.client.send(request);
      if (response.status === 407) throw new ConfigError(`The proxy for ${origin} requires another user or password.`);
      if (response.headers["content-encoding"] !== "gzip" || response.body.length === 0) return response;
      const body = await promisify(gunzip)(response.body, { maxOutputLength: this.bytesMax }).catch((cause: Error) => {
        throw new TransportError(origin, cause);
      });
      return { ...response, body };
    } catch (error) {
      if (!(error instanceof TransportError)) throw error;
      const { cause, code, target, reason } = error;
      if (errorKindOf(cause)) throw cause;
      if (code === "ERR_TOO_LARGE" || code === "ERR_BUFFER_TOO_LARGE") {
        throw new ConfigError(`A response of ${origin} has more than ${this.bytesMax} bytes. Request smaller pages.`);
      }
      const message = `The request to ${target} failed: ${reason}.`;
      throw code === "ERR_PROXY_REJECTED"
        ? new ConfigError(message, { cause })
        : new RetriableError(message, { cause });
    }
  }

  close(): void {
    this.client.close();
  }
}

/** The definitions of the keys that `proxyOf` reads. Confluent's connectors differ in their prefix and in the user's key. */
export function proxyKeys<P extends string>(prefix: P) {
  const key = (definition: KeyDefinition) => ({ importance: "low", group: "Proxy", ...definition });
  return {
    [`${prefix}host`]: key({ type: "string", documentation: "The name or the URL of an HTTP proxy." }),
    [`${prefix}port`]: key({ type: "int", max: 65_535, default: 8080, documentation: "The proxy's port." }),
    [`${prefix}user`]: key({
      type: "string",
      aliases: [`${prefix}username`],
      documentation: "The user for the proxy.",
    }),
    [`${prefix}password`]: key({ type: "password", documentation: "The password for the proxy." }),
  } as Record<`${P}${"host" | "port" | "user" | "password"}`, KeyDefinition>;
}

/** @throws ConfigError */
export function proxyOf(config: Readonly<Record<string, unknown>>, prefix: string): URL | undefined {
  const text = (name: string) => String((config[prefix + name] as string | number | undefined) ?? "");
  const host = isIP(text("host")) === 6 ? `[${text("host")}]` : text("host");
  if (host === "") return undefined;
  const address = host.includes("://") ? host : `http://${host}`;
  if (checkHttpUrl(address))
    throw new ConfigError(`${prefix}host must be a host name or an HTTP URL.`, { key: `${prefix}host` });
  const proxy = new URL(address);
  if (!/:\d+\/?$/.test(address)) proxy.port = text("port");
  proxy.username ||= encodeURIComponent(text("user"));
  proxy.password ||= encodeURIComponent(text("password"));
  return proxy;
}

/** A `check` for a key that holds a URL. */
export function checkHttpUrl(text: string): string | undefined {
  const isHttp = URL.canParse(text) && /^https?:$/.test(new URL(text).protocol);
  return isHttp ? undefined : "The value must be a URL that starts with http:// or https://.";
}
