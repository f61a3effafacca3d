import { type BatchHeader, lastOffset } from "@moldau/record-batch";
import type { SegmentIndexes } from "../caches/index-cache";

/** Compares the indexes of a segment, which have no CRC, with its batches. */
export class IndexWalk {
  #isWrong = false;
  #offsetSlot = 0;
  #timeSlot = 0;
  #largestTimestamp = -1;

  /** `isClosed` is needed because only the time index of a closed segment must end with the largest timestamp. */
  constructor(
    private readonly indexes: SegmentIndexes,
    private readonly segment: { isClosed: boolean },
  ) {}

  /** After the last batch: whether an entry would lead a reader into a batch or past the wanted one, or would mislead retention. */
  get isWrong(): boolean {
    const { time } = this.indexes;
    const isSealed = this.#timeSlot === time.count && time.last().timestamp === this.#largestTimestamp;
    return this.#isWrong || (this.segment.isClosed && !isSealed);
  }

  /** Takes the next batch, and checks the index entries that point at or before it. */
  add(header: BatchHeader, position: number): void {
    const { offset, time } = this.indexes;
    const { baseOffset, sizeBytes } = header;
    for (; this.#offsetSlot < offset.count; this.#offsetSlot++) {
      const entry = offset.entry(this.#offsetSlot);
      if (entry.position >= position + sizeBytes && entry.offset >= baseOffset) break;
      if (entry.position !== position || entry.offset < baseOffset) this.#isWrong = true;
    }
    this.#largestTimestamp = Math.max(this.#largestTimestamp, header.maxTimestamp);
    for (; this.#timeSlot < time.count; this.#timeSlot++) {
      const entry = time.entry(this.#timeSlot);
      if (entry.offset > lastOffset(header)) break;
      if (entry.timestamp !== this.#largestTimestamp) this.#isWrong = true;
    }
  }
}
