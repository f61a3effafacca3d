// What a handler can do with the connection of its request.

/** The part of a connection that quotas, share sessions and the cache need. */
export interface Channel {
  readonly id?: number;
  /** The version of TLS; undefined for a connection that is not encrypted. */
  readonly protocol?: string | undefined;
  /** Stops reading requests for this long; responses are still sent. */
  mute(ms: number): void;
  /** The sum of the pauses that `mute` has imposed. */
  readonly mutedMs?: number;
  /** Closes the connection between two requests. */
  leave?(reason: string): void;
  /** See `Connection`. */
  readonly isLeaving?: boolean;
  isNeeded?: (() => boolean) | undefined;
  watchReading?(onStopped: () => boolean): void;
  /** The time since which the request that is being handed over waited for the end of a mute; 0 if it did not wait. */
  readonly heldSinceMs?: number;
}

/**
 * Why a request closes its connection, for counters. An `over-budget` request may be valid, but has too many elements.
 * Failed authentication is counted separately.
 */
export type CloseReason = "malformed" | "over-budget" | "unsupported" | "login" | "other";

/** Thrown for a request that closes its connection. The message goes to the log. */
export class CloseConnection extends Error {
  override name = "CloseConnection";

  constructor(
    message: string,
    readonly reason: CloseReason = "other",
  ) {
    super(message);
  }
}
