// Node allocates each byte of a response twice: when it reads the socket, and in the HTTP parser. V8 counts those
// buffers as growth of the heap, and their garbage collection and page faults double the cost of a download.
import type { OnReadOpts, Socket } from "node:net";

const READ_BYTES = 512 * 1024;

/** The `onread` option for an agent. Its connections can share the memory, because the parser copies what it keeps. */
export function intoOneBuffer(): OnReadOpts {
  const buffer = Buffer.allocUnsafeSlow(READ_BYTES);
  return {
    buffer,
    callback(this: Socket, length) {
      this.emit("data", buffer.subarray(0, length));
      return true;
    },
  };
}

/** Collects a body in the caller's memory, and only what does not fit there in new buffers. */
export class ResponseBody {
  sizeBytes = 0;
  private readonly memory: Buffer | undefined;
  private readonly rest: Buffer[] = [];
  private filledBytes = 0;

  constructor(into: ArrayBuffer | undefined) {
    this.memory = into && Buffer.from(into);
  }

  /** Appends a chunk, which the caller must not use afterwards. */
  add(chunk: Buffer): void {
    this.sizeBytes += chunk.length;
    if (!this.memory || this.sizeBytes > this.memory.length) return void this.rest.push(chunk);
    this.filledBytes += chunk.copy(this.memory, this.filledBytes);
    free(chunk);
  }

  bytes(): Buffer {
    const first = this.memory?.subarray(0, this.filledBytes);
    if (!first) return Buffer.concat(this.rest);
    return this.rest.length === 0 ? first : Buffer.concat([first, ...this.rest]);
  }
}

/** Frees a chunk at once, unless it shares its memory with others. */
export function free(chunk: Buffer): void {
  if (chunk.length === chunk.buffer.byteLength) (chunk.buffer as ArrayBuffer).transfer(0);
}
