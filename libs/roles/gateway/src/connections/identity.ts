import type { Requester } from "@moldau/security";

/** Who is at the other end of a connection. */
export interface Identity {
  readonly requester: Requester;
  /** The principal's name without its type, which quotas use. */
  readonly user: string;
  /** Whether the client has authenticated with a delegation token. Such a client may not get further tokens (KIP-48). */
  readonly byDelegationToken: boolean;
}

/** The identity of a client that has authenticated as `user`. */
export function identityOf(user: string, address: string, byDelegationToken = false): Identity {
  return { requester: { principal: `User:${user}`, host: hostOf(address) }, user, byDelegationToken };
}

/** A client of a listener without SASL, or one without a certificate where none is required. */
export function anonymousAt(address: string): Identity {
  return identityOf("ANONYMOUS", address);
}

/** Java's `InetAddress.getHostAddress`: IPv6 addresses have all eight groups, without leading zeros. */
export function hostOf(address: string): string {
  if (!address.includes(":")) return address;
  const [groups, ...zone] = address.split("%");
  const [start = "", end] = groups!.split("::");
  const before = groupsOf(start);
  const after = groupsOf(end ?? "");
  const missing = end === undefined ? 0 : Math.max(0, 8 - before.length - after.length);
  return [[...before, ...Array<string>(missing).fill("0"), ...after].join(":"), ...zone].join("%");
}

function groupsOf(text: string): string[] {
  return text === "" ? [] : text.split(":").map((group) => group.replace(/^0+(?=.)/, "").toLowerCase());
}
