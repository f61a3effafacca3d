/** Unit: bytes. */
export const TURN_BYTES = 256 * 1024;
/** Smaller requests are not counted: a message costs more than they do, so they are best answered all together. Unit: bytes. */
const COUNTED_BYTES_MIN = 8 * 1024;

/**
 * Limits the requests that a pipe starts at a time, so that their replies leave before the next ones are handled.
 * Otherwise all requests of a busy gateway come to travel together, and it and the broker wait for each other in turn.
 */
export class TurnAllowance {
  private usedBytes = 0;

  /** `renewed` is called when more requests may start. */
  constructor(private readonly renewed: () => void) {}

  get isUsedUp(): boolean {
    return this.usedBytes >= TURN_BYTES;
  }

  use(bytes: number): void {
    if (bytes < COUNTED_BYTES_MIN) return;
    // Node's HTTP/2 writes the replies of one turn before the immediates of the next (Http2Session::MaybeScheduleWrite).
    if (this.usedBytes === 0) setImmediate(() => setImmediate(this.renew));
    this.usedBytes += bytes;
  }

  private readonly renew = (): void => {
    this.usedBytes = 0;
    this.renewed();
  };
}
