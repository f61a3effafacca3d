import type { Mechanism } from "./mechanism";

/** The server's side of one login. A rejected promise means that the login cannot be decided now, not that it is wrong. */
export interface SaslServer {
  readonly mechanism: Mechanism;
  next(response: Uint8Array): ServerStep | Promise<ServerStep>;
}

export type ServerStep =
  | {
      readonly state: "continues";
      readonly challenge: Uint8Array;
      /** The login is rejected already; the client is to acknowledge that, but some do not. */
      readonly refusal?: Refused;
    }
  | { readonly state: "accepted"; readonly challenge: Uint8Array; readonly account: Account }
  | Refused;

/** Only the operator may see these details: a client must not learn whether an account exists. */
export interface Refused {
  readonly state: "refused";
  /** The user's name as the client gave it; undefined if it gave none. */
  readonly user: string | undefined;
  readonly reason: string;
}

/** Who has logged in. */
export interface Account {
  readonly user: string;
  /** Undefined if the login does not expire by itself. */
  readonly expiresAtMs?: number | undefined;
  readonly byDelegationToken?: boolean | undefined;
  /** The id of the delegation token. */
  readonly tokenId?: string | undefined;
}

export function refused(reason: string, user?: string): Refused {
  return { state: "refused", user, reason };
}

/** Longer messages are rejected unread; names and passwords are short. */
export const MESSAGE_BYTES_MAX = 16 * 1024;

export const IMPERSONATION_REJECTED =
  "the client requested another user's authorization identity, which Kafka does not support";
