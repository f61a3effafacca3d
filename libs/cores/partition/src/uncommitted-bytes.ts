/**
 * A piece is the size of one batch. Above this number of pieces, further batches are added to the newest piece, so that a high
 * watermark that does not advance takes no further memory.
 */
const PIECES_MAX = 4096;

/**
 * The sizes of the batches from the high watermark, or the last stable offset, to the log end. They tell how many bytes become
 * readable, for readers that wait for a number of bytes. An estimate: a piece counts as soon as its first offset is readable.
 */
export class UncommittedBytes {
  #startOffsets: number[] = [];
  #bytes: number[] = [];
  #head = 0;

  add(startOffset: number, bytes: number): void {
    if (this.#bytes.length - this.#head >= PIECES_MAX) this.#bytes[this.#bytes.length - 1]! += bytes;
    else {
      this.#startOffsets.push(startOffset);
      this.#bytes.push(bytes);
    }
  }

  /** Returns false for batches from before the log was opened or truncated, and within a piece that was taken already. */
  hasSizesFrom(offset: number): boolean {
    return this.#head < this.#bytes.length && this.#startOffsets[this.#head]! <= offset;
  }

  /** Removes everything below `offset` and returns its size. */
  takeBelow(offset: number): number {
    let taken = 0;
    while (this.#head < this.#bytes.length && this.#startOffsets[this.#head]! < offset) {
      taken += this.#bytes[this.#head++]!;
    }
    if (this.#head === this.#bytes.length) this.clear();
    else if (this.#head >= PIECES_MAX) {
      this.#startOffsets = this.#startOffsets.slice(this.#head);
      this.#bytes = this.#bytes.slice(this.#head);
      this.#head = 0;
    }
    return taken;
  }

  clear(): void {
    // Assigning the lengths would be calls into the runtime, for each append.
    while (this.#bytes.pop() !== undefined) this.#startOffsets.pop();
    this.#head = 0;
  }
}
