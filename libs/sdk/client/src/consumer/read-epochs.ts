// Decides whether a partition's log still has the records that a consumer has read (KIP-320). No clock and no I/O.

/** The leader's response to OffsetForLeaderEpoch: its largest epoch not above the requested one, and where that ends. -1: it has none. */
export interface EpochEndOffset {
  readonly leaderEpoch: number;
  readonly endOffset: number;
}

/** Offsets that one leader has appended; `endOffset` is exclusive. */
interface EpochRange {
  readonly leaderEpoch: number;
  readonly firstOffset: number;
  endOffset: number;
}

/** Older ranges matter only to a commit that is this many elections behind the fetches. It then has no epoch. */
const RANGES_MAX = 32;

/**
 * The leader epochs of the records that were fetched from one partition.
 *
 * Before each fetch, call `epochToValidate` with the leader epoch that the fetch will name. If it returns an epoch, send
 * OffsetForLeaderEpoch for it to that leader, pass the response to `validate`, and continue at the offset that it returns, if any.
 * After each fetch, pass its batches to `add`.
 *
 * A log loses records only between two leader epochs, and a broker rejects a fetch that names another epoch than its own. One
 * validation for each leader epoch therefore covers all fetches. Source: SubscriptionState.maybeCompleteValidation.
 */
export class ReadEpochs {
  private ranges: EpochRange[] = [];
  private validatedLeaderEpoch = -1;

  /** Forgets what was read. `leaderEpoch` is that of the record before `offset`, as in a committed offset; -1 if it is unknown. */
  startAt(offset: number, leaderEpoch: number): void {
    this.ranges = [];
    this.validatedLeaderEpoch = -1;
    if (offset > 0) this.add({ leaderEpoch, firstOffset: offset - 1, endOffset: offset });
  }

  /** Notes a fetched batch. */
  add({ leaderEpoch, firstOffset, endOffset }: Readonly<EpochRange>): void {
    if (leaderEpoch < 0) return;
    const last = this.ranges.at(-1);
    if (last?.leaderEpoch === leaderEpoch) last.endOffset = Math.max(last.endOffset, endOffset);
    else {
      this.ranges.push({ leaderEpoch, firstOffset, endOffset });
      if (this.ranges.length > RANGES_MAX) this.ranges.shift();
    }
  }

  /** The next fetch begins at `offset`. After a move beyond the fetched records, nothing is known about the position. */
  moveTo(offset: number): void {
    if (offset > (this.ranges.at(-1)?.endOffset ?? 0)) this.ranges = [];
    this.ranges = this.ranges.filter(({ firstOffset }) => firstOffset < offset);
    const last = this.ranges.at(-1);
    if (last !== undefined) last.endOffset = Math.min(last.endOffset, offset);
  }

  /** The epoch to commit with `offset`: that of the record before it, or -1. A wrong epoch would later look like a truncation. */
  epochBefore(offset: number): number {
    const range = this.ranges.findLast(({ firstOffset }) => firstOffset < offset);
    return range !== undefined && offset <= range.endOffset ? range.leaderEpoch : -1;
  }

  /** The epoch whose end must be requested before a fetch in `currentLeaderEpoch`; undefined if the fetch may be sent. */
  epochToValidate(currentLeaderEpoch: number): number | undefined {
    if (currentLeaderEpoch < 0 || currentLeaderEpoch === this.validatedLeaderEpoch) return undefined;
    const last = this.ranges.at(-1);
    if (last === undefined) this.validatedLeaderEpoch = currentLeaderEpoch;
    return last?.leaderEpoch;
  }

  /**
   * The first offset at which the leader's log differs from what was fetched; undefined if it does not.
   *
   * A leader knows no end for an epoch above its own, such as one that was committed in another cluster. Java's consumer then resets its
   * position, which skips records under the default policy. This one keeps it, because such an epoch proves no loss.
   */
  divergingOffset({ leaderEpoch, endOffset }: EpochEndOffset): number | undefined {
    const last = this.ranges.at(-1);
    if (last === undefined || leaderEpoch < 0 || endOffset < 0 || endOffset >= last.endOffset) return undefined;
    // The leader has none of the later epochs, so their records are gone, wherever its own epoch ends (KIP-279).
    const unknown = this.ranges.find((range) => range.leaderEpoch > leaderEpoch);
    return Math.min(endOffset, unknown?.firstOffset ?? Infinity);
  }

  /** Accepts the response of the leader of `currentLeaderEpoch`. Returns `divergingOffset`, and forgets the records from there on. */
  validate(currentLeaderEpoch: number, end: EpochEndOffset): number | undefined {
    const offset = this.divergingOffset(end);
    if (offset !== undefined) {
      this.moveTo(offset);
      if (this.ranges.length === 0) this.startAt(offset, end.leaderEpoch);
    }
    this.validatedLeaderEpoch = currentLeaderEpoch;
    return offset;
  }
}
