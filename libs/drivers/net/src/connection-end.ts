// How a connection ends in an orderly way. In any state, the socket can also close suddenly.
//
//   serving → leaving            it should move; requests are still served until there is a moment without one
//   serving, leaving → ending    no further request is accepted
//   ending → lingering           all responses are written; the client has yet to close its side
import type { Socket } from "node:net";
import type { EndedBy } from "./connection";

/** How long `leave` waits for a moment without a request. */
const LEAVE_MS = 2_000;
/** How long a connection that was ended waits for its client to close it. */
const LINGER_MS = 500;

/** What `ConnectionEnd` needs from its connection. */
export interface EndingConnection {
  readonly socket: Socket;
  readonly closed: boolean;
  /** No request is in progress or has arrived in part. */
  readonly isIdle: boolean;
  /** Every request has its response, and the responses are in the socket's buffers. */
  readonly isAnswered: boolean;
  /** When the handler got the oldest unanswered request; undefined if there is none. Unit: ms of the server's clock. */
  readonly oldestMs: number | undefined;
  /** See `Connection.isNeeded`. */
  readonly isNeeded: (() => boolean) | undefined;
  /** Drops a request that waits, and stops reading. */
  refuseMore(): void;
}

interface Reason {
  readonly reason: string;
  readonly endedBy: EndedBy;
}

type State =
  | { readonly at: "serving" }
  | { readonly at: "leaving"; readonly why: Reason; readonly untilMs: number }
  | {
      readonly at: "ending" | "lingering";
      readonly why: Reason;
      readonly wasLeaving: boolean;
      readonly closed: Promise<void>;
    };

const SERVING: State = { at: "serving" };

export class ConnectionEnd {
  private state = SERVING;
  private why: Reason | undefined;
  private resolve: (() => void) | undefined;
  private lingerTimer: NodeJS.Timeout | undefined;

  constructor(
    private readonly connection: EndingConnection,
    private readonly nowMs: () => number,
  ) {}

  /** Whether no further request is accepted. */
  get isEnding(): boolean {
    return this.state.at === "ending" || this.state.at === "lingering";
  }

  get isLeaving(): boolean {
    const { state } = this;
    return state.at === "leaving" || (state.at !== "serving" && state.wasLeaving);
  }

  get lingers(): boolean {
    return this.state.at === "lingering";
  }

  /** Notes why the connection ends. The first reason counts. */
  because(reason: string, endedBy: EndedBy = "client"): void {
    this.why ??= { reason, endedBy };
  }

  /** Handles the end of the connection. Returns why it has ended, and which side has ended it. */
  gone(): Reason {
    clearTimeout(this.lingerTimer);
    this.because("the client closed the connection");
    return this.why!;
  }

  /** Resolves the promise of `end`, once the owner has been told of the close. */
  settle(): void {
    this.resolve?.();
  }

  /** Ends the connection at the next moment without a request, so that the client loses none when it reconnects. */
  leave(reason: string, endedBy: EndedBy): void {
    if (this.state.at !== "serving" || this.connection.closed) return;
    this.state = { at: "leaving", why: { reason, endedBy }, untilMs: this.nowMs() + LEAVE_MS };
    // A request may have arrived that the event loop has not read yet.
    setImmediate(() => this.leaveIfIdle());
  }

  /** Accepts no further request; resolves when those in flight are answered and the connection is closed. */
  end(reason: string, endedBy: EndedBy): Promise<void> {
    if (this.connection.closed) return Promise.resolve();
    const { state } = this;
    if (state.at === "ending" || state.at === "lingering") return state.closed;
    const closed = new Promise<void>((resolve) => (this.resolve = resolve));
    this.state = { at: "ending", why: { reason, endedBy }, wasLeaving: state.at === "leaving", closed };
    this.connection.refuseMore();
    this.afterAnswer();
    return closed;
  }

  /** Continues the shutdown of the connection after a response has been sent. */
  afterAnswer(): void {
    this.leaveIfIdle();
    const { connection, state } = this;
    if (state.at !== "ending" || !connection.isAnswered || connection.closed) return;
    this.because(state.why.reason, state.why.endedBy);
    // Requests that are on their way are read and dropped: closing a socket with unread bytes resets the connection, and the
    // client could lose answers that it has not read yet.
    this.state = { ...state, at: "lingering" };
    const { socket } = connection;
    socket.resume();
    // The socket ends after the bytes that are still to be sent. The caller's grace period cuts off a client that does not read.
    queueMicrotask(() =>
      socket.end(() => {
        if (!connection.closed) this.lingerTimer = setTimeout(() => socket.destroy(), LINGER_MS);
      }),
    );
  }

  /**
   * Ends a leaving connection whose client has not paused within `LEAVE_MS`. It keeps waiting if the oldest request is from
   * before `leave`, such as a long poll: its response will bring a pause, and reading until then shows whether the client is
   * still there.
   */
  sweep(nowMs: number): void {
    const { state } = this;
    if (state.at !== "leaving" || nowMs < state.untilMs || this.connection.isNeeded?.() === true) return;
    const oldestMs = this.connection.oldestMs ?? nowMs;
    if (oldestMs >= state.untilMs - LEAVE_MS) void this.end(state.why.reason, state.why.endedBy);
  }

  private leaveIfIdle(): void {
    const { state, connection } = this;
    if (state.at !== "leaving" || connection.closed || !connection.isIdle) return;
    if (connection.isNeeded?.() === true) return;
    void this.end(state.why.reason, state.why.endedBy);
  }
}
