// Keeps passwords and tokens off unencrypted connections between machines. The HTTP services and the console share this rule.
import { parseAddressRanges } from "@moldau/net";
import { isLoopback } from "./cross-site";
import { HttpError } from "./http-error";

const KEY = "moldau.tls.proxies";

export interface CallerSocket {
  readonly remoteAddress?: string | undefined;
  readonly encrypted?: boolean;
}

const parsed = new WeakMap<readonly string[], (address: string) => boolean>();

/**
 * Throws 403 unless the connection has TLS, or comes from this machine or from one of the proxies that terminate TLS. Call it
 * before asking for credentials, so that a browser never sends them.
 */
export function rejectPasswordsInClear(
  { encrypted, remoteAddress = "" }: CallerSocket,
  tlsProxies: readonly string[] = [],
): void {
  if (encrypted || isLoopback(remoteAddress)) return;
  if (parsed.getOrInsertComputed(tlsProxies, () => parseAddressRanges(KEY, tlsProxies))(remoteAddress)) return;
  throw new HttpError(
    403,
    `use https, since passwords would cross the network; if ${remoteAddress} is a proxy that terminates TLS, add it to ${KEY}`,
  );
}

/**
 * Applies the rule at the start of a service whose callers authenticate, so that no caller sends a password in vain. Returns
 * the warnings.
 * @throws an error that names the listener and the remedy
 */
export function checkPlainListeners(
  listeners: readonly { host: string; port: number; tls?: unknown }[],
  tlsProxies: readonly string[],
): string[] {
  parseAddressRanges(KEY, tlsProxies);
  const plain = listeners.find(({ host, tls }) => !tls && !isLoopback(host));
  if (plain === undefined) return [];
  const problem = `callers would send their passwords to port ${plain.port} without TLS`;
  const remedy = "set ssl.keystore.location and an https listener";
  if (tlsProxies.length === 0)
    throw new Error(`${problem}; ${remedy}, or list the proxies that terminate TLS in ${KEY}`);
  return tlsProxies.some((range) => range.endsWith("/0")) ? [`${problem} from any address; ${remedy}`] : [];
}
