import type { BufferPool } from "@moldau/base";

/** The header of a gRPC message: a flag for compression, and the length. */
export const HEAD_BYTES = 5;
/** Smaller messages are not worth a pooled buffer. Unit: bytes. */
export const LARGE_BYTES = 32 * 1024;
/** The most that is allocated on the announcement of a length alone; more follows as bytes arrive. */
const BEGIN_BYTES = 16 * 1024 * 1024;

/**
 * Assembles gRPC messages, each with its header, from the pieces of a stream. A large one is copied into pooled memory as it
 * arrives, if `memory` is given. Its user gives the memory back there, or leaves it to the garbage collector.
 */
export class MessageAssembler {
  readonly #head = Buffer.alloc(HEAD_BYTES);
  #headBytes = 0;
  #message: Buffer | undefined;
  #wholeBytes = 0;
  #filled = 0;

  constructor(
    private readonly maxBytes: number,
    private readonly memory: BufferPool | undefined,
  ) {}

  /** Returns the messages that are complete with this piece; they do not reference it. Throws if a message is too long. */
  push(piece: Buffer): Buffer[] {
    if (this.#isOneSmallMessage(piece)) {
      const copy = Buffer.allocUnsafe(piece.length);
      copy.set(piece);
      return [copy];
    }
    const whole: Buffer[] = [];
    let at = 0;
    while (at < piece.length) {
      if (this.#message === undefined) {
        const count = Math.min(HEAD_BYTES - this.#headBytes, piece.length - at);
        piece.copy(this.#head, this.#headBytes, at, at + count);
        at += count;
        this.#headBytes += count;
        if (this.#headBytes < HEAD_BYTES) break;
        this.#headBytes = 0;
        this.#begin(this.#head.readUInt32BE(1));
      }
      const count = Math.min(this.#wholeBytes - this.#filled, piece.length - at);
      const message = this.#room(this.#filled + count);
      piece.copy(message, this.#filled, at, at + count);
      at += count;
      this.#filled += count;
      if (this.#filled < this.#wholeBytes) break;
      this.#message = undefined;
      whole.push(message);
    }
    return whole;
  }

  #isOneSmallMessage(piece: Buffer): boolean {
    const bodyBytes = piece.length - HEAD_BYTES;
    if (this.#message !== undefined || this.#headBytes > 0 || bodyBytes < 0 || bodyBytes > this.maxBytes) return false;
    return piece.length < LARGE_BYTES && piece.readUInt32BE(1) === bodyBytes;
  }

  /** The message, with room for this many bytes. The announced length alone allocates little. */
  #room(bytes: number): Buffer {
    const message = this.#message!;
    if (bytes <= message.length) return message;
    const longer = messageBuffer(this.memory, Math.min(this.#wholeBytes, Math.max(bytes, 2 * message.length)));
    message.copy(longer, 0, 0, this.#filled);
    return (this.#message = longer);
  }

  #begin(bodyBytes: number): void {
    if (this.maxBytes >= 0 && bodyBytes > this.maxBytes) {
      throw new Error(`Received message larger than max (${bodyBytes} vs ${this.maxBytes})`);
    }
    this.#wholeBytes = HEAD_BYTES + bodyBytes;
    const message = messageBuffer(this.memory, Math.min(this.#wholeBytes, BEGIN_BYTES));
    this.#head.copy(message, 0);
    this.#message = message;
    this.#filled = HEAD_BYTES;
  }
}

/** Memory for a message with its header; from `memory` if it is large. */
export function messageBuffer(memory: BufferPool | undefined, sizeBytes: number): Buffer {
  if (memory === undefined || sizeBytes < LARGE_BYTES) return Buffer.allocUnsafe(sizeBytes);
  return Buffer.from(memory.take(sizeBytes).buffer, 0, sizeBytes);
}
