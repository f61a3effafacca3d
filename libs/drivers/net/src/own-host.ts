// Protects HTTP ports against DNS rebinding, by rejecting requests whose `Host` is a name that an attacker could control.

import { readFileSync } from "node:fs";
import type { IncomingHttpHeaders } from "node:http";
import { hostname } from "node:os";
import { join } from "node:path";

/** IPv6 addresses, and names without a dot, such as the services of Compose. */
const UNQUALIFIED = /^(?:[^.:]*|\[[^\]]+\])$/;
/** Endings that nobody can register. `svc` is for the services of Kubernetes. */
const PRIVATE_ENDING = /\.(?:localhost|localdomain|internal|local|lan|corp|home|test|svc|consul|podman|home\.arpa)$/;
/**
 * A public top-level domain has only letters, or begins with `xn--`. Other endings are those of IPv4 addresses, and of names
 * such as `registry.shop_default` (a container in a network) and `registry.team-a` (a service in a namespace).
 */
const IMPOSSIBLE_ENDING = /\.(?!xn--)[a-z]*[\d_-][\w-]*$/;

let machineNames: readonly string[] | undefined;
let podEndings: readonly string[] | undefined;

/** The parts of an HTTP request that the check of `Host` needs. */
export interface HostedRequest {
  readonly headers: IncomingHttpHeaders;
  /** `authorized` is set by TLS if the client has a trusted certificate. */
  readonly socket: { readonly localAddress?: string | undefined; readonly authorized?: boolean };
}

export interface HostRule {
  /** Further names of the server. */
  readonly names?: readonly string[] | undefined;
  /** Whether callers need credentials, which a browser does not send to an attacker's name. */
  readonly authenticates?: boolean | undefined;
}

/**
 * Whether an HTTP request must be rejected because of its `Host`. The address at which a request arrives proves nothing,
 * because a container's port may be published on the loopback of its machine. Only a server that authenticates its callers
 * accepts any name beyond loopback.
 */
export function isForeignHost({ headers, socket }: HostedRequest, { names, authenticates }: HostRule): boolean {
  const host = headers.host ?? "";
  if (isOwnHost(host, names)) return false;
  if (/^(?:(?:::ffff:)?127\.|::1$)/.test(socket.localAddress ?? "")) return true;
  if (authenticates || socket.authorized) return false;
  // A namespace may equal a public top-level domain. `kubectl port-forward` arrives on loopback, and has been rejected above.
  podEndings ??= endingsInKubernetes(readText("/etc/resolv.conf"));
  return !podEndings.some((ending) => nameOf(host).endsWith(ending));
}

/**
 * Whether the `Host` of an HTTP request can mean this machine, or is one of `names`. A web page can point a name of its
 * own at 127.0.0.1, and would then read the responses of a local port as part of its site (DNS rebinding).
 */
export function isOwnHost(host: string, names: readonly string[] = []): boolean {
  const name = nameOf(host);
  if (UNQUALIFIED.test(name) || PRIVATE_ENDING.test(name) || IMPOSSIBLE_ENDING.test(name)) return true;
  if (names.some((each) => each.toLowerCase() === name)) return true;
  const directory = process.platform === "win32" ? join(process.env.SystemRoot ?? "", "System32/drivers/etc") : "/etc";
  machineNames ??= [hostname().toLowerCase(), ...namesInHostsFile(readText(join(directory, "hosts")))];
  return machineNames.includes(name);
}

/** These names include the machine's full name, and no DNS server can change what they mean. */
export function namesInHostsFile(text: string): string[] {
  return text
    .toLowerCase()
    .split("\n")
    .flatMap((line) => line.replace(/#.*/s, "").trim().split(/\s+/).slice(1));
}

/**
 * The endings of the names that Kubernetes gives a pod and its services: `SERVICE.NAMESPACE`, and the full names in a cluster
 * with its own domain. A pod's resolv.conf has `NAMESPACE.svc.DOMAIN` as its first search domain.
 */
export function endingsInKubernetes(resolverFile: string): string[] {
  const [, namespace, domain] = /^search\s+([\w-]+)\.svc\.(\S+?)\.?(?:\s|$)/m.exec(resolverFile.toLowerCase()) ?? [];
  return namespace === undefined ? [] : [`.${namespace}`, `.${namespace}.svc.${domain}`, `.${namespace}.pod.${domain}`];
}

function nameOf(host: string): string {
  return host.toLowerCase().replace(/\.?(?::\d+)?$/, "");
}

function readText(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return "";
  }
}
