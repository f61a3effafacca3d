// Protects local HTTP ports against DNS rebinding, by rejecting requests whose `Host` is a name that an attacker could control.

import { readFileSync } from "node:fs";
import type { IncomingHttpHeaders } from "node:http";
import { hostname } from "node:os";
import { join } from "node:path";

/** Addresses, names without a dot, and endings that nobody can register. `svc` is for services of Kubernetes. */
const SAFE_HOST = /^(?:[^.:]*|[\d.]+|\[[^\]]+\]|.+\.(?:localhost|internal|local|lan|test|svc|home\.arpa))$/;

let machineNames: readonly string[] | undefined;

/** The parts of an HTTP request that the check of `Host` needs. */
export interface HostedRequest {
  readonly headers: IncomingHttpHeaders;
  readonly socket: { readonly localAddress?: string | undefined };
}

export interface HostRule {
  /** Further names of the server. */
  readonly names: readonly string[];
  /** Whether `names` is complete, so that every request can be checked. */
  readonly isComplete: boolean;
}

/**
 * Whether an HTTP request must be rejected because of its `Host`. Beyond loopback a server may have DNS names that it does not know,
 * so requests are checked there only once the names are listed.
 */
export function isForeignHost({ headers, socket }: HostedRequest, { names, isComplete }: HostRule): boolean {
  const isOnLoopback = /^(?:(?:::ffff:)?127\.|::1$)/.test(socket.localAddress ?? "");
  return (isComplete || isOnLoopback) && !isOwnHost(headers.host ?? "", names);
}

/**
 * Whether the `Host` of an HTTP request can mean this machine, or is one of `names`. A web page can point a name of its
 * own at 127.0.0.1, and would then read the responses of a local port as part of its site (DNS rebinding).
 */
export function isOwnHost(host: string, names: readonly string[] = []): boolean {
  const name = host.toLowerCase().replace(/\.?(?::\d+)?$/, "");
  if (SAFE_HOST.test(name) || names.some((each) => each.toLowerCase() === name)) return true;
  machineNames ??= [hostname().toLowerCase(), ...namesInHostsFile(readHostsFile())];
  return machineNames.includes(name);
}

/** These names include the machine's full name, and no DNS server can change what they mean. */
export function namesInHostsFile(text: string): string[] {
  return text
    .toLowerCase()
    .split("\n")
    .flatMap((line) => line.replace(/#.*/s, "").trim().split(/\s+/).slice(1));
}

function readHostsFile(): string {
  const directory = process.platform === "win32" ? join(process.env.SystemRoot ?? "", "System32/drivers/etc") : "/etc";
  try {
    return readFileSync(join(directory, "hosts"), "utf8");
  } catch {
    return "";
  }
}
