import type { Piece } from "@moldau/base";

/** A client's connection as the handler of its requests sees it. */
export interface Connection<D = unknown> {
  readonly id: number;
  readonly remoteAddress: string;
  readonly remotePort: number;
  /** The port that the client connected to, and that port's label (see `listen`). */
  readonly localPort: number;
  readonly label: string;
  /** When the client connected; with TLS that is before the handshake. Unit: ms of the server's clock. */
  readonly openedAtMs: number;
  /** The version of TLS, such as `TLSv1.3`; undefined for a connection that is not encrypted. */
  readonly protocol: string | undefined;
  /** The host name that the client has asked for in its TLS handshake (SNI). */
  readonly serverName?: string | undefined;
  /** The client's certificate (DER), which is trusted; undefined if it showed none. */
  readonly peerCertificate: Uint8Array | undefined;
  /** The owner's state for the connection: session, principal, software name. */
  data: D;
  readonly bytesIn: number;
  readonly bytesOut: number;
  /** Requests that the handler has and that are not answered yet. */
  readonly inFlight: number;
  readonly closed: boolean;
  /** Aborted when the connection closes. */
  readonly signal: AbortSignal;
  /**
   * Passes no further request to the handler for this long, unless a longer mute is in force. Responses are still sent, because
   * Kafka throttles by responding first and muting afterwards.
   */
  mute(ms: number): void;
  /** The sum of the pauses that `mute` has imposed. */
  readonly mutedMs?: number;
  /**
   * The time since which the current request may have waited for the end of a mute, or 0 if it did not wait. Unit: ms of the
   * server's clock.
   */
  readonly heldSinceMs: number;
  /**
   * Watches the response that is about to be written. While the client reads none of it, `onStopped` is called about once a
   * second, until it returns true.
   */
  watchReading?(onStopped: () => boolean): void;
  /** The client has logged in, so the limits for unauthenticated connections no longer apply. */
  loggedIn(): void;
  /** Closes the connection; responses that have not been sent are lost. The reason goes to the log. */
  close(reason: string): void;
  /**
   * Closes the connection between two requests, so that its client connects again without losing a response. If the client sends
   * without a pause for two seconds, the connection closes after the responses in progress. `endedBy` defaults to "moved".
   */
  leave(reason: string, endedBy?: EndedBy): void;
  /** Whether `leave` was called. */
  readonly isLeaving: boolean;
  /** Set by the owner: `leave` waits for as long as this returns true. It is called after each response, and periodically. */
  isNeeded: (() => boolean) | undefined;
}

/**
 * The memory of a request and its response. Giving it back saves a third of the CPU at high rates, but is optional: memory that is
 * not given back is garbage collected.
 */
export interface ExchangeMemory {
  /** Neither the frame nor a view of it is used any more. Its memory is reused once the request is answered. */
  frameIsFree(): void;
  /** Calls `giveBack` exactly once: when the system has taken the response, or when the connection is gone. */
  lend(giveBack: () => void): void;
  /** Whether the response may contain ranges of files. Use `lend` for what keeps the files open. */
  readonly acceptsFileRanges: boolean;
}

/** Answers one request: the response's pieces without length, null for none; a rejection closes the connection. */
export type FrameHandler<D> = (
  frame: Uint8Array,
  connection: Connection<D>,
  memory: ExchangeMemory,
) => Promise<Piece[] | null>;

/**
 * What ended a connection, for counters: its client (or the network), its owner, a rejected request, bytes that are not Kafka's
 * protocol, or one of the limits.
 */
export type EndedBy =
  | "client"
  | "owner"
  | "refused_request"
  | "not_kafka"
  | "idle"
  | "stalled"
  | "memory"
  | "max_connections"
  | "login_timeout"
  | "unauthenticated"
  | "refused_login"
  | "port_closed"
  | "moved"
  | "max_age";
