/** A waiting fetch that is woken before its mark has reached the broker adds this much to the score; any other subtracts one. */
const MISS_SCORE = 2;
const SCORE_MAX = 8;
const ANNOUNCED_FETCHES = 256;

/**
 * Numbers the Fetch requests of a gateway. A subscription's copy may serve a fetch only after an update that the broker has read when it
 * already had the fetch's mark. That update is newer than the request, so it has every record that was acknowledged before the request
 * was sent, through whichever gateway. Marks travel with the gateway's appends, which cause most updates, and so usually cost no message.
 */
export class FetchMarks {
  #latest: number;

  /** Marks begin above those of this node's earlier processes, whose appends may still be in transit. */
  constructor(startedAtMs: number) {
    this.#latest = Math.floor(startedAtMs) * 1_000;
  }

  get latest(): number {
    return this.#latest;
  }

  next(): number {
    return ++this.#latest;
  }
}

/**
 * Decides whether a gateway sends a broker the mark of each waiting fetch at once. That costs one message. Without it, a record from
 * another gateway costs two, and the consumer waits for their round trip. So fetches are announced for a while if about a third of
 * the recent ones were woken too early.
 */
export class MarkAnnouncements {
  #score = 0;
  #left = 0;

  /** Notes that a waiting fetch has new records. `isConfirmed` tells whether their update was recent enough for the fetch. */
  noteWakeUp(isConfirmed: boolean): void {
    if (this.#left > 0) return;
    this.#score = Math.max(0, this.#score + (isConfirmed ? -1 : MISS_SCORE));
    if (this.#score < SCORE_MAX) return;
    // The next miss continues the announcements.
    this.#score = SCORE_MAX - MISS_SCORE;
    this.#left = ANNOUNCED_FETCHES;
  }

  /** Whether to announce a fetch that begins to wait. */
  takeNext(): boolean {
    if (this.#left === 0) return false;
    this.#left--;
    return true;
  }
}
