import type { Socket } from "node:net";
import type { EndedBy } from "./connection";

/** How long `leave` waits for a moment without a request. */
const LEAVE_MS = 2_000;
/** How long a connection that was ended waits for its client to close it. */
const LINGER_MS = 500;

/** What the end of a connection depends on. */
export interface EndingConnection {
  readonly socket: Socket;
  readonly closed: boolean;
  /** No request is under way or has arrived in part. */
  readonly isIdle: boolean;
  /** Every request has its answer, and the answers are in the socket's buffers. */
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

/**
 * How a connection comes to its end, apart from a sudden one: it *leaves* as soon as there is a moment without a request, it is
 * *ended* when the requests under way are answered, and then it *lingers* until its client has closed its side.
 */
export class ConnectionEnd {
  private why: Reason | undefined;
  private leaving: (Reason & { untilMs: number }) | undefined;
  private ending: Reason | undefined;
  private ended: Promise<void> | undefined;
  private resolve: (() => void) | undefined;
  private lingerTimer: NodeJS.Timeout | undefined;
  /** Everything is answered; the client has not closed its side yet. */
  lingers = false;

  constructor(
    private readonly connection: EndingConnection,
    private readonly nowMs: () => number,
  ) {}

  /** Whether no further request is accepted. */
  get isEnding(): boolean {
    return this.ending !== undefined;
  }

  get isLeaving(): boolean {
    return this.leaving !== undefined;
  }

  /** Notes why the connection ends. The first reason counts. */
  because(reason: string, endedBy: EndedBy = "client"): void {
    this.why ??= { reason, endedBy };
  }

  /** The connection is gone: returns why, and who ended it. */
  gone(): Reason {
    clearTimeout(this.lingerTimer);
    this.because("the client closed the connection");
    return this.why!;
  }

  /** Everybody knows that the connection is gone. */
  settle(): void {
    this.resolve?.();
  }

  leave(reason: string, endedBy: EndedBy): void {
    if (this.leaving !== undefined || this.isEnding || this.connection.closed) return;
    this.leaving = { reason, endedBy, untilMs: this.nowMs() + LEAVE_MS };
    // A request may have arrived that the event loop has not read yet.
    setImmediate(() => this.leaveIfIdle());
  }

  /** Accepts no further request; resolves when those in flight are answered and the connection is closed. */
  end(reason: string, endedBy: EndedBy): Promise<void> {
    if (this.connection.closed) return Promise.resolve();
    if (this.ended !== undefined) return this.ended;
    this.ended = new Promise((resolve) => (this.resolve = resolve));
    this.ending = { reason, endedBy };
    this.connection.refuseMore();
    this.afterAnswer();
    return this.ended;
  }

  /** An answer has left. */
  afterAnswer(): void {
    this.leaveIfIdle();
    const { connection, ending } = this;
    if (ending === undefined || !connection.isAnswered || connection.closed || this.lingers) return;
    this.because(ending.reason, ending.endedBy);
    // Requests that are on their way are read and dropped: closing a socket with unread bytes resets the connection, and the
    // client could lose answers that it has not read yet.
    this.lingers = true;
    const { socket } = connection;
    socket.resume();
    // After what is still to be sent. The caller's grace period cuts off a client that does not read.
    queueMicrotask(() =>
      socket.end(() => {
        if (!connection.closed) this.lingerTimer = setTimeout(() => socket.destroy(), LINGER_MS);
      }),
    );
  }

  /** A request from before `leave` is only slow: its answer brings the moment, and reading on shows whether its client is still there. */
  sweep(nowMs: number): void {
    const { leaving } = this;
    if (leaving === undefined || nowMs < leaving.untilMs || this.connection.isNeeded?.() === true) return;
    const oldestMs = this.connection.oldestMs ?? nowMs;
    if (oldestMs >= leaving.untilMs - LEAVE_MS) void this.end(leaving.reason, leaving.endedBy);
  }

  private leaveIfIdle(): void {
    const { leaving, connection } = this;
    if (leaving === undefined || this.isEnding || connection.closed || !connection.isIdle) return;
    if (connection.isNeeded?.() === true) return;
    void this.end(leaving.reason, leaving.endedBy);
  }
}
