import type { EpochEntry } from "./checkpoint-files";

/** The response to OffsetForLeaderEpoch if the log does not know the epoch. */
export const UNDEFINED_EPOCH = -1;
export const UNDEFINED_OFFSET = -1;

export interface EpochEndOffset {
  epoch: number;
  /** Exclusive. */
  endOffset: number;
}

/**
 * The start offset of each leader epoch of a log. Both epochs and offsets rise strictly. The log writes them to its epoch file.
 * Source: KIP-101, KIP-279, LeaderEpochFileCache.
 */
export class LeaderEpochs {
  #entries: EpochEntry[] = [];

  constructor(entries: readonly EpochEntry[] = []) {
    for (const entry of entries) this.assign(entry.epoch, entry.startOffset);
  }

  get entries(): readonly EpochEntry[] {
    return this.#entries;
  }

  latest(): EpochEntry | undefined {
    return this.#entries.at(-1);
  }

  earliest(): EpochEntry | undefined {
    return this.#entries[0];
  }

  /**
   * Records that `epoch` begins at `startOffset`, and removes entries that contradict it. The latest epoch keeps the lower start offset.
   * Returns whether anything changed.
   */
  assign(epoch: number, startOffset: number): boolean {
    if (epoch < 0 || startOffset < 0) return false;
    const latest = this.latest();
    if (latest && latest.epoch === epoch && startOffset >= latest.startOffset) return false;
    while (this.#entries.length > 0) {
      const last = this.#entries.at(-1)!;
      if (last.epoch < epoch && last.startOffset < startOffset) break;
      this.#entries.pop();
    }
    this.#entries.push({ epoch, startOffset });
    return true;
  }

  /**
   * Records the epoch of a batch that a repair has inserted at [from, to). Another replica has confirmed its epoch, so
   * entries that contradict it give way.
   */
  include(epoch: number, from: number, to: number): void {
    const known = this.epochForOffset(from) ?? -1;
    if (epoch < 0 || epoch === known) return;
    const later = this.#entries.filter(({ startOffset }) => startOffset > from);
    this.#entries = this.#entries.filter((entry) => entry.startOffset <= from && entry.epoch <= epoch);
    this.assign(epoch, from);
    if (known > epoch) this.assign(known, to);
    for (const entry of later) if (entry.epoch > epoch) this.assign(entry.epoch, entry.startOffset);
  }

  /**
   * The largest epoch that is not above `epoch`, and its end offset; the latest epoch ends at the log's end. If `epoch` is newer than all
   * entries, the response is (-1, -1); if it is older than all, itself and the start of the first.
   */
  endOffsetFor(epoch: number, logEndOffset: number): EpochEndOffset {
    const undefinedEnd = { epoch: UNDEFINED_EPOCH, endOffset: UNDEFINED_OFFSET };
    if (epoch === UNDEFINED_EPOCH) return undefinedEnd;
    if (this.latest()?.epoch === epoch) return { epoch, endOffset: logEndOffset };
    const higher = this.#entries.findIndex((entry) => entry.epoch > epoch);
    if (higher < 0) return undefinedEnd;
    return { epoch: this.#entries[higher - 1]?.epoch ?? epoch, endOffset: this.#entries[higher]!.startOffset };
  }

  /** The epoch that `offset` belongs to; undefined below the first. */
  epochForOffset(offset: number): number | undefined {
    return this.#entries.findLast((entry) => entry.startOffset <= offset)?.epoch;
  }

  /** Removes epochs that begin at or above `endOffset`. Returns whether anything changed. */
  truncateFromEnd(endOffset: number): boolean {
    const before = this.#entries.length;
    while (this.#entries.length > 0 && this.#entries.at(-1)!.startOffset >= endOffset) this.#entries.pop();
    return this.#entries.length !== before;
  }

  /** Removes epochs that end at or below `startOffset`; the one that contains it begins there now. */
  truncateFromStart(startOffset: number): boolean {
    const containingIndex = this.#entries.findLastIndex((entry) => entry.startOffset <= startOffset);
    if (containingIndex < 0) return false;
    const first = { epoch: this.#entries[containingIndex]!.epoch, startOffset };
    const changed = containingIndex > 0 || this.#entries[0]!.startOffset !== startOffset;
    this.#entries.splice(0, containingIndex + 1, first);
    return changed;
  }

  clear(): boolean {
    const changed = this.#entries.length > 0;
    this.#entries = [];
    return changed;
  }
}
