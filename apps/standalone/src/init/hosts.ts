// Reads the hosts that a user types, into one spelling each, so that equal hosts compare equal.
import { isIPv4, isIPv6 } from "node:net";
import { UsageError } from "@moldau/host";

const LABEL = /^\w([\w-]{0,61}\w)?$/;
const NAME_LENGTH_MAX = 253;

/**
 * Splits the values of an option at commas and spaces. `allowsWildcard` is for the names in a certificate.
 * @throws UsageError
 */
export function parseHosts(option: string, values: readonly string[], { allowsWildcard = false } = {}): string[] {
  const typed = values.flatMap((value) => value.match(/[^\s,]+/g) ?? []);
  if (typed.length === 0) throw new UsageError(`${option} has no host; give host names or IP addresses`);
  const hosts = typed.map((text) => {
    const isWildcard = allowsWildcard && text.startsWith("*.");
    const host = canonicalHost(isWildcard ? text.slice(2) : text);
    const problem = problemWith(host);
    if (problem !== undefined) throw new UsageError(`${option} ${text}: ${problem}`);
    return isWildcard ? `*.${host}` : host;
  });
  const repeated = hosts.find((host, i) => hosts.indexOf(host) < i);
  if (repeated !== undefined) throw new UsageError(`${option} lists ${repeated} twice; name each host once`);
  return hosts;
}

export function isLoopbackHost(host: string): boolean {
  return host === "::1" || (isIPv4(host) && host.startsWith("127."));
}

function canonicalHost(text: string): string {
  const bare = text.replace(/^\[(.*)\]$/, "$1");
  if (isIPv6(bare) && !bare.includes("%")) return new URL(`http://[${bare}]`).hostname.slice(1, -1);
  const name = text.toLowerCase().replace(/\.$/, "");
  return name === "localhost" ? "127.0.0.1" : name;
}

function problemWith(host: string): string | undefined {
  if (host === "0.0.0.0" || host === "::") return "give the address at which other machines reach this host";
  if (host.includes("%")) return "an address with a zone is not the same on other machines; give a host name";
  if (isIPv4(host) || isIPv6(host)) return undefined;
  if (/^\d+$/.test(host)) return "give the names or addresses of the hosts, not their number";
  if (/^([^:]+|\[.*\]):\d+$/.test(host)) return "give the host without a port; the command chooses the ports";
  const labels = host.split(".");
  const isName = host.length <= NAME_LENGTH_MAX && labels.every((label) => LABEL.test(label));
  return isName && !/^\d+$/.test(labels.at(-1)!) ? undefined : "this is neither a host name nor an IP address";
}
