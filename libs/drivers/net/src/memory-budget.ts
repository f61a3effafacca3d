/** A connection as a holder of memory. */
export interface MemoryHolder {
  /** The last value passed to `hold`. */
  heldBytes: number;
  /** The holder may read on. Called once for each denied `mayRead`, never from within a call of the holder itself. */
  onRoom(): void;
}

/** Requests up to this length are small: they find room where larger ones have to wait. */
export const SMALL_REQUEST_BYTES = 64 * 1024;
type Queue = Set<MemoryHolder>;

/** One part in this many of the budget is reserved for small requests. */
const SMALL_PART = 8;
/** The expected size of a connection's next request. */
const NEXT_REQUEST_BYTES = 4 * 1024;
/** A single read gains nothing from more than this. */
const READ_BYTES_MAX = 1024 * 1024;
/** The most that all connections together may allocate for request bytes that have not arrived. */
const AHEAD_BYTES_MAX = 32 * 1024 * 1024;

/**
 * The memory that all connections together may hold: requests, as far as they have arrived, until they are answered, and answers
 * that clients have not read. A length that is only announced does not count. A connection asks before it reads on, and waits if
 * there is no room. One connection at a time may exceed the budget to complete its request: otherwise requests that fill the
 * budget together, all half received, would wait for each other forever. The total is therefore bounded by the budget, one
 * request, and what each connection receives in one read.
 */
export class MemoryBudget {
  private used = 0;
  /** The bytes that are allocated for announced requests, and have not arrived yet. */
  private ahead = 0;
  /** The one holder that may exceed the budget to complete its request. */
  private overBudget: MemoryHolder | undefined;
  /** Connections that wait: between two requests, in the middle of a small one, in the middle of a larger one. */
  private readonly queues: readonly [Queue, Queue, Queue] = [new Set(), new Set(), new Set()];

  constructor(
    readonly maxBytes: number,
    /** Called when connections begin to wait. */
    private readonly onWait: () => void = () => undefined,
  ) {}

  get usedBytes(): number {
    return this.used;
  }

  get waiting(): number {
    return this.queues[0].size + this.queues[1].size + this.queues[2].size;
  }

  /** Sets how much `holder` holds now. */
  hold(holder: MemoryHolder, bytes: number): void {
    const change = bytes - holder.heldBytes;
    if (change === 0) return;
    holder.heldBytes = bytes;
    this.used += change;
    if (change > 0) return;
    if (holder === this.overBudget && bytes <= SMALL_REQUEST_BYTES) this.overBudget = undefined;
    if (this.waiting > 0) this.wake();
  }

  /** Whether `holder` may continue to read a request of this length (0: its next one). If not, `onRoom` is called later. */
  mayRead(holder: MemoryHolder, requestBytes: number): boolean {
    if (holder === this.overBudget || this.roomFor(requestBytes) > 0) return true;
    if (this.overBudget === undefined && requestBytes > 0) {
      this.overBudget = holder;
      if (this.waiting > 0) this.wake();
      return true;
    }
    const isFirst = this.waiting === 0;
    const [betweenRequests, inSmallRequest, inLargeRequest] = this.queues;
    if (requestBytes > SMALL_REQUEST_BYTES) inLargeRequest.add(holder);
    else if (requestBytes > 0) inSmallRequest.add(holder);
    else betweenRequests.add(holder);
    if (isFirst) this.onWait();
    return false;
  }

  /** Removes a holder whose connection is closed. */
  leave(holder: MemoryHolder): void {
    for (const queue of this.queues) queue.delete(holder);
    this.hold(holder, 0);
    if (holder !== this.overBudget) return;
    this.overBudget = undefined;
    this.wake();
  }

  /** Whether memory may be allocated for bytes that have not arrived. Call `releaseAhead` when they have. */
  reserveAhead(bytes: number): boolean {
    if (this.ahead + bytes > AHEAD_BYTES_MAX) return false;
    this.ahead += bytes;
    return true;
  }

  releaseAhead(bytes: number): void {
    this.ahead -= bytes;
  }

  /**
   * The limit of one read. It is small once half of the budget is used, because every connection that is being read may bring
   * this much before it is stopped.
   */
  get readBytesMax(): number {
    const part = this.used < this.maxBytes / 2 ? this.maxBytes / 256 : 0;
    return Math.max(SMALL_REQUEST_BYTES, Math.min(part, READ_BYTES_MAX));
  }

  private roomFor(requestBytes: number): number {
    const used = this.used - (this.overBudget?.heldBytes ?? 0);
    const forSmall = requestBytes > SMALL_REQUEST_BYTES ? Math.floor(this.maxBytes / SMALL_PART) : 0;
    return this.maxBytes - forSmall - used;
  }

  /**
   * Lets as many holders continue as there is room for, each with one read. It is also called periodically, because a woken
   * holder may not use its room.
   */
  wake(): void {
    let given = 0;
    const [betweenRequests, , inLargeRequest] = this.queues;
    this.queues.forEach((queue) => {
      for (const holder of queue) {
        if (this.roomFor(queue === inLargeRequest ? SMALL_REQUEST_BYTES + 1 : 0) <= given) {
          // A connection between two requests holds nothing that completing it would free.
          if (queue === betweenRequests || this.overBudget !== undefined) return;
          this.overBudget = holder;
        }
        given += queue === betweenRequests ? NEXT_REQUEST_BYTES : SMALL_REQUEST_BYTES;
        queue.delete(holder);
        holder.onRoom();
      }
    });
  }
}
