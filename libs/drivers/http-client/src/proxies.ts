// Chooses the proxy for a URL from HTTPS_PROXY, HTTP_PROXY and NO_PROXY, as curl and the AWS CLI do.
import { BlockList, isIP } from "node:net";
import { unescape } from "node:querystring";
import { basicAuthorization } from "./headers";

export type Environment = Readonly<Record<string, string | undefined>>;

/** Returns the host, without the brackets of an IPv6 address. */
export function hostOf(url: URL): string {
  return url.hostname.replace(/^\[|\]$/g, "");
}

export function portOf(url: URL): number {
  return Number(url.port) || (url.protocol === "https:" ? 443 : 80);
}

function isLoopback(host: string): boolean {
  return host === "localhost" || isInSubnet(host, "127.0.0.0/8") || isInSubnet(host, "::1");
}

/** Returns undefined for a direct connection. Loopback is always direct, since a proxy would connect to its own loopback address. */
export function proxyOf(url: URL, env: Environment): URL | undefined {
  const variable = (name: string) => (env[name.toLowerCase()] || env[name])?.trim();
  const name = url.protocol === "https:" ? "HTTPS_PROXY" : "HTTP_PROXY";
  const text = variable(name);
  const exceptions = (variable("NO_PROXY") ?? "").toLowerCase().split(/[\s,]+/);
  if (!text || isLoopback(hostOf(url)) || exceptions.some((entry) => matches(entry, url))) return undefined;
  const proxy = text.includes("://") ? text : `http://${text}`;
  if (/^https?:/i.test(proxy) && URL.canParse(proxy)) return new URL(proxy);
  // The value may contain a password, so the message does not repeat it.
  throw new Error(`${name} is not an http:// or https:// URL; correct it, or add ${url.hostname} to NO_PROXY`);
}

/**
 * Applies the proxy variables only if Node's --use-env-proxy is on, so that variables for other programs do not divert internal
 * requests.
 */
export function standardProxyOf(url: URL): URL | undefined {
  const { env, execArgv } = process;
  const flag = "--use-env-proxy";
  const isOn = env.NODE_USE_ENV_PROXY === "1" || execArgv.includes(flag) || env.NODE_OPTIONS?.includes(flag);
  return isOn ? proxyOf(url, env) : undefined;
}

/** The header for the credentials in a URL, if it has any. */
export function userHeader(name: string, { username, password }: URL): Record<string, string> {
  return username || password ? { [name]: basicAuthorization(unescape(username), unescape(password)) } : {};
}

/**
 * Whether an entry of NO_PROXY covers the URL. An entry is `*`, a domain with its subdomains, or an address or subnet,
 * optionally with a port.
 */
function matches(entry: string, url: URL): boolean {
  if (entry === "*") return true;
  const [, bracketed, plain, port] = /^(?:\[(.+)\]|([^:]+))(?::(\d+))?$/.exec(entry) ?? [];
  if (port !== undefined && Number(port) !== portOf(url)) return false;
  const host = hostOf(url);
  const pattern = bracketed ?? plain ?? entry;
  if (isIP(host)) return isInSubnet(host, pattern);
  const domain = pattern.replace(/^\*?\./, "");
  return domain !== "" && (host === domain || host.endsWith(`.${domain}`));
}

/** `subnet` is an address, with or without a prefix length. */
function isInSubnet(host: string, subnet: string): boolean {
  const [address = "", bits] = subnet.split("/");
  if (isIP(host) === 0 || isIP(host) !== isIP(address)) return false;
  const [family, bitsMax] = isIP(host) === 4 ? (["ipv4", 32] as const) : (["ipv6", 128] as const);
  if (bits !== undefined && !(/^\d+$/.test(bits) && Number(bits) <= bitsMax)) return false;
  const list = new BlockList();
  list.addSubnet(address, Number(bits ?? bitsMax), family);
  return list.check(host, family);
}
