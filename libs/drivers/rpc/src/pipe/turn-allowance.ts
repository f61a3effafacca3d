/** The least allowance: how many bytes of requests a pipe may start before their replies are written. */
export const TURN_BYTES = 256 * 1024;
/** Smaller requests are not counted: a message costs more than they do, so they are best answered all together. Unit: bytes. */
const COUNTED_BYTES_MIN = 8 * 1024;
/** A pause up to this length is attributed to the pipe's own writes and reads. */
const OWN_PAUSE_MS = 1;
/** About what a broker can append. */
const BYTES_PER_MS = 1024 * 1024;

/**
 * Limits the requests that a pipe starts at a time, so that their replies leave before the next ones are handled. Otherwise all requests of
 * a busy gateway come to travel together, and it and the broker wait for each other in turn. If other work makes the pause long, the
 * next allowance is larger, so that the pipe keeps its share of the process.
 */
export class TurnAllowance {
  private allowedBytes = TURN_BYTES;
  private usedBytes = 0;
  private usedUpAtMs = 0;

  /** `renewed` is called when more requests may start. */
  constructor(private readonly renewed: () => void) {}

  get isUsedUp(): boolean {
    return this.usedBytes >= this.allowedBytes;
  }

  use(bytes: number): void {
    if (bytes < COUNTED_BYTES_MIN) return;
    // Node's HTTP/2 writes the replies of one turn before the immediates of the next (Http2Session::MaybeScheduleWrite).
    if (this.usedBytes === 0) setImmediate(() => setImmediate(this.renew));
    this.usedBytes += bytes;
    if (this.isUsedUp) this.usedUpAtMs = performance.now();
  }

  private readonly renew = (): void => {
    const pauseMs = this.isUsedUp ? performance.now() - this.usedUpAtMs : 0;
    this.allowedBytes = TURN_BYTES + Math.max(0, pauseMs - OWN_PAUSE_MS) * BYTES_PER_MS;
    this.usedBytes = 0;
    this.renewed();
  };
}
