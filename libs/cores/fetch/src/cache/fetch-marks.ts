// A gateway can serve fetches from a cache, which each broker keeps current by sending *updates*. A response must include every
// record that was acknowledged before the request was sent, through whichever gateway. *Marks* ensure that:
//
// 1. The gateway gives each Fetch request the next number, its mark.
// 2. The gateway's messages to a broker carry its latest mark, and each update names the latest mark that the broker had.
// 3. The cache serves a fetch only after an update with that mark or a later one. Such an update is newer than the request,
//    and *confirms* the fetch.
//
// Marks travel with the gateway's appends, which cause most updates, so they usually cost no message.

/** Issues the marks of one gateway. */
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

/** A *miss* is a waiting fetch that is woken by an update that does not confirm it. It adds this much; any other wake-up subtracts one. */
const MISS_SCORE = 2;
/** At this score, the next `ANNOUNCED_FETCHES` waiting fetches are announced. */
const SCORE_MAX = 8;
const ANNOUNCED_FETCHES = 256;

/**
 * Decides whether a gateway *announces* each waiting fetch: it sends the mark to the broker at once, which costs one message.
 * Without that, a record from another gateway arrives in an update that does not confirm the fetch. The consumer then waits for
 * two messages: the gateway's request for a newer update, and that update. So fetches are announced for a while if more than
 * about a third of the recent ones were misses.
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
