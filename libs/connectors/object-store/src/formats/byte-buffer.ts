const CHUNK_BYTES_MIN = 256;
const CHUNK_BYTES_MAX = 256 * 1024;

/** Grows in chunks that start small, because a task can have thousands of open files with few records each. */
export class ByteBuffer {
  length = 0;
  /** The bytes that are allocated. */
  capacity = 0;
  private readonly chunks: Buffer[] = [];

  /** Copies the bytes. */
  append(bytes: Uint8Array): void {
    for (let rest = bytes; rest.length > 0;) {
      if (this.length === this.capacity) {
        const size = Math.max(rest.length, CHUNK_BYTES_MIN, Math.min(this.capacity >> 2, CHUNK_BYTES_MAX));
        // A buffer from Node's pool would keep the rest of the pool alive.
        this.chunks.push(Buffer.allocUnsafeSlow(size));
        this.capacity += size;
      }
      const chunk = this.chunks.at(-1)!;
      const free = this.capacity - this.length;
      const count = Math.min(free, rest.length);
      chunk.set(count === rest.length ? rest : rest.subarray(0, count), chunk.length - free);
      this.length += count;
      if (count === rest.length) return;
      rest = rest.subarray(count);
    }
  }

  /** Returns the content, and leaves the buffer empty. */
  take(): Buffer {
    const bytes = Buffer.concat(this.chunks.splice(0), this.length);
    this.length = this.capacity = 0;
    return bytes;
  }
}
