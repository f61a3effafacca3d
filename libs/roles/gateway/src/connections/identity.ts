import { hostOf, type Requester } from "@moldau/security";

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
