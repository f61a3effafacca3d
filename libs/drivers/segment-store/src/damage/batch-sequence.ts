import { type BatchHeader, lastOffset } from "@moldau/record-batch";
import { fitsRelativeOffset } from "../files/offset-index";
import { type DamagedPart, type OffsetRange, overlap } from "./damaged-part";

/** What is known about a segment without reading it. */
export interface ExpectedSegment {
  baseOffset: number;
  /** The end offset (exclusive). It is Infinity if the end of the log is not known yet. */
  endOffset: number;
  sizeBytes: number;
  /** A gap in the offsets is damage if it overlaps one of these. Other gaps come from compaction. */
  damaged: readonly OffsetRange[];
  /** Undefined if the leader epoch at this offset is not known. */
  epochAt: (offset: number) => number | undefined;
}

interface Batch extends DamagedPart {
  epoch: number;
}

/**
 * Derives the damaged parts of a segment from its batches with a valid CRC. The CRC covers neither the base offset nor the leader
 * epoch, so a batch is accepted only after a comparison with both of its neighbors.
 */
export class BatchSequence {
  readonly #expected: ExpectedSegment;
  readonly #damage: DamagedPart[] = [];
  /** The last batch that agrees with both of its neighbors. */
  #accepted: Batch | undefined;
  /** The latest batch, which is judged when the next one arrives. */
  #pending: Batch | undefined;

  constructor(expected: ExpectedSegment) {
    this.#expected = expected;
  }

  get #nextOffset(): number {
    return this.#accepted?.to ?? this.#expected.baseOffset;
  }

  /** Whether a batch with these offsets could follow. */
  admits(header: BatchHeader): boolean {
    const { baseOffset, endOffset } = this.#expected;
    const last = lastOffset(header);
    const isInSegment = last < endOffset && fitsRelativeOffset(baseOffset, last);
    return isInSegment && header.baseOffset >= this.#nextOffset && header.lastOffsetDelta >= 0;
  }

  add(header: BatchHeader, position: number): void {
    if (!this.admits(header)) return;
    const { baseOffset: from, partitionLeaderEpoch: epoch, sizeBytes } = header;
    const next = { from, to: lastOffset(header) + 1, position, endPosition: position + sizeBytes, epoch };
    const pending = this.#pending;
    if (pending && from < pending.to) {
      // The two batches overlap, so one has a wrong base offset. The pending one is right if it continues the log. Otherwise
      // the new one is right if it begins where the pending one should have ended. If neither applies, both are dropped.
      if (pending.from === this.#nextOffset) return;
      this.#pending = from === this.#nextOffset + pending.to - pending.from ? next : undefined;
      return;
    }
    this.#settle(next);
    this.#pending = next;
  }

  finish(): DamagedPart[] {
    this.#settle(undefined);
    this.#noteGap({ from: this.#expected.endOffset, position: this.#expected.sizeBytes });
    return this.#damage;
  }

  /** Accepts the pending batch, unless its epoch is corrupt. */
  #settle(next: Batch | undefined): void {
    const batch = this.#pending;
    if (!batch || this.#hasWrongEpoch(batch, next)) return;
    this.#noteGap(batch);
    this.#accepted = batch;
  }

  /** Whether the batch's epoch is corrupt. If its neighbors contradict the epoch file too, the file is more likely to be wrong. */
  #hasWrongEpoch(batch: Batch, next: Batch | undefined): boolean {
    const { epochAt } = this.#expected;
    const known = epochAt(batch.from);
    const previous = this.#accepted;
    if (batch.epoch === known || batch.epoch === -1) return false;
    if (known !== undefined)
      return [previous, next].every((each) => !each || each.epoch === (epochAt(each.from) ?? each.epoch));
    // Without an entry in the epoch file, the epoch must lie between those of the neighbors.
    const least = previous?.epoch ?? 0;
    const most = next?.epoch ?? Infinity;
    return least <= most && (batch.epoch < least || batch.epoch > most);
  }

  /** Records damage if bytes lie between the accepted batch and the next one, or if the missing offsets are known to be damaged. */
  #noteGap(next: Pick<Batch, "from" | "position">): void {
    const position = this.#accepted?.endPosition ?? 0;
    if (position === next.position && this.#nextOffset === next.from) return;
    const part = { from: this.#nextOffset, to: next.from, position, endPosition: next.position };
    if (position < next.position || this.#expected.damaged.some((range) => overlap(range, part)))
      this.#damage.push(part);
  }
}
