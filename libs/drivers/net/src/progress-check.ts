/** The progress of the request and the responses for which a connection holds memory. */
export interface Progress {
  /** Bytes of the arriving request that are missing; 0 if there is none, or if the connection is not being read. */
  readonly missingBytes: number;
  readonly receivedBytes: number;
  /** The time since which the connection has been read without a pause. Unit: ms. */
  readonly readSinceMs: number;
  /** Bytes of responses that the client has not taken, and those that it has. */
  readonly unsentBytes: number;
  readonly sentBytes: number;
  /** When the handler got the oldest unanswered request; undefined if there is none. Unit: ms. */
  readonly answeringSinceMs: number | undefined;
}

/** How often connections are checked while others wait for memory. */
export const PROGRESS_CHECK_MS = 500;
/** A connection that would hold its memory for longer than this is too slow. */
const HOLD_MS_MAX = 10_000;

/**
 * Tells whether a connection holds its memory for too long: at the rate of the last half second, the rest of its request or its
 * answer would take more than ten seconds.
 */
export class ProgressCheck {
  private last: { progress: Progress; atMs: number } | undefined;

  /** Returns why the connection is too slow; undefined if it is not, or if there is nothing to compare with. */
  whyTooSlow(progress: Progress, nowMs: number): string | undefined {
    const { last } = this;
    this.last = { progress, atMs: nowMs };
    const elapsedMs = last === undefined ? 0 : nowMs - last.atMs;
    // After a pause of this process the figures say nothing about the client.
    if (last === undefined || elapsedMs < PROGRESS_CHECK_MS / 2 || elapsedMs > PROGRESS_CHECK_MS * 3) return undefined;
    const isSlow = (bytes: number, restBytes: number) => (bytes * HOLD_MS_MAX) / elapsedMs < restBytes;
    const received = progress.receivedBytes - last.progress.receivedBytes;
    if (progress.missingBytes > 0 && progress.readSinceMs <= last.atMs && isSlow(received, progress.missingBytes)) {
      return (
        `${progress.missingBytes} bytes of the client's request are missing, ` +
        `and ${received} arrived in ${Math.round(elapsedMs)} ms`
      );
    }
    const sent = progress.sentBytes - last.progress.sentBytes;
    if (last.progress.unsentBytes > 0 && isSlow(sent, progress.unsentBytes)) {
      return `${progress.unsentBytes} bytes of responses are waiting for the client, which read ${sent} in ${Math.round(elapsedMs)} ms`;
    }
    const { answeringSinceMs } = progress;
    if (answeringSinceMs !== undefined && nowMs - answeringSinceMs > HOLD_MS_MAX) {
      return `the client's request has been in progress for ${Math.round(nowMs - answeringSinceMs)} ms`;
    }
    return undefined;
  }
}
