import { type BufferPool, FileRange, type Piece } from "@moldau/base";
import { unexpectedProxyHeader } from "./proxy/proxy-header";

/** The stream is not Kafka's protocol, or exceeds a limit; the connection is closed. The message is for people. */
export class FrameError extends Error {
  override name = "FrameError";
}

/** What a socket reads into. Either it fills `space()` and reports that with `filled`, or it passes chunks of its own to `push`. */
export interface StreamReader {
  space(): Uint8Array;
  filled(bytes: number): void;
  push(chunk: Uint8Array): void;
}

/** The result of one read of a socket: how many bytes it has put into the reader's `space()`, or a chunk in other memory. */
export type Arrived = number | Uint8Array;

export function feed(reader: StreamReader, arrived: Arrived): void {
  if (typeof arrived === "number") reader.filled(arrived);
  else reader.push(arrived);
}

export interface FrameReaderOptions {
  /** The longest frame accepted (socket.request.max.bytes), without the four bytes of its length. */
  maxFrameBytes: number;
  /** Called with each complete frame. The frame owns its memory: it and views of it stay valid until it is given back to `memory`. */
  onFrame(frame: Uint8Array): void;
  /** The pool for larger frames. Without it, each gets memory of its own. */
  memory?: BufferPool | undefined;
  /** May provide at least `length` bytes for the frame that begins. They must not belong to `memory`. */
  memoryFor?(length: number): Uint8Array | undefined;
  /** Asked before each frame. If it returns false, the rest of what was read is kept until `resume`. */
  wantsMore?(): boolean;
  /**
   * Bounds the memory that all readers together allocate for announced bytes that have not arrived. When it is used up, a frame's
   * memory grows with what arrives, which costs copies.
   */
  ahead?: AheadMemory | undefined;
}

export interface AheadMemory {
  reserveAhead(bytes: number): boolean;
  releaseAhead(bytes: number): void;
  /** The most that one read may bring. */
  readonly readBytesMax: number;
}

/** Frames from this size on are read straight into their own memory; smaller ones are copied out of a shared buffer. */
const DIRECT_BYTES = 32 * 1024;
/** The most that is allocated on the announcement of a length alone. A longer frame's memory grows with the bytes that arrive. */
const AHEAD_BYTES = 2 * 1024 * 1024;
/**
 * Once this much of a frame has arrived, all of its memory is allocated. The system provides only the pages that are written to, and
 * copying more at a time would block the event loop for too long: on a virtual machine, each new page can cost 25 µs.
 */
const COPIED_BYTES_MAX = 4 * 1024 * 1024;
/** Up to this size, Node's own pool is cheaper. */
const SMALL_BYTES = 4 * 1024;

/** All readers of the process read small frames into this buffer. It is free again when `filled` returns. */
const shared = Buffer.allocUnsafeSlow(64 * 1024);
/** Room for the rest of a length, by how many of its bytes have arrived. */
const sharedHeads = [4, 3, 2, 1].map((bytes) => shared.subarray(0, bytes));

/**
 * Cuts a stream into Kafka's frames: a length of four bytes, big-endian, and as many bytes. Either pass in the bytes that arrived
 * (`push`), or let the socket read into `space()` and report how many it read (`filled`): then a large frame is never copied.
 * After a large frame the reader expects another one and reads its length alone, so that its body again needs no copy.
 */
export class FrameReader implements StreamReader {
  private readonly options: FrameReaderOptions;
  private limit: { readonly bytes: number; readonly key: string };
  private readonly head = Buffer.allocUnsafe(4);
  private headBytes = 0;
  /** The current frame, as far as its memory is allocated; undefined between frames. */
  private frame: Buffer | undefined;
  private length = 0;
  private filledBytes = 0;
  /** What the current frame has taken of `ahead`. */
  private aheadBytes = 0;
  /** Whether the last frame was large, so that the next length is read alone. */
  private bulk = false;
  /** Whether `space` gave the memory of the frame, not the shared buffer. */
  private isDirect = false;
  /** Bytes that were read and not yet cut into frames, and the buffer they lie in if it is their own. */
  private rest: Uint8Array | undefined;
  private restMemory: ArrayBufferLike | undefined;

  constructor(options: FrameReaderOptions) {
    this.options = options;
    this.limit = { bytes: options.maxFrameBytes, key: "socket.request.max.bytes" };
  }

  /** Changes the length of the longest frame, for those that follow. `key`: the configuration key that it comes from. */
  limitTo(bytes: number, key: string): void {
    this.limit = { bytes, key };
  }

  /** Length of the frame that is arriving, 0 between frames. */
  get frameLength(): number {
    return this.frame === undefined ? 0 : this.length;
  }

  /** Bytes of the current frame that have not arrived. */
  get missingBytes(): number {
    return this.frame === undefined ? 0 : this.length - this.filledBytes;
  }

  /** Bytes that have arrived and were not handed over: of the current frame, and after the last one. */
  get heldBytes(): number {
    return (this.frame === undefined ? 0 : this.filledBytes) + (this.rest?.buffer.byteLength ?? 0);
  }

  /** Whether a frame, or its length, has arrived only in part. */
  get midFrame(): boolean {
    return this.frame !== undefined || this.headBytes > 0;
  }

  /** Memory for the next bytes of the stream, valid until the next call of `filled`, also across calls of `resume`. */
  space(): Uint8Array {
    this.isDirect = false;
    if (this.rest !== undefined) return shared;
    if (this.frame === undefined) return this.bulk ? sharedHeads[this.headBytes]! : shared;
    if (this.filledBytes === this.frame.length) this.grow(0);
    this.isDirect = this.length >= DIRECT_BYTES || this.frame.length - this.filledBytes >= DIRECT_BYTES / 2;
    if (!this.isDirect) return shared;
    return this.frame.subarray(this.filledBytes, this.filledBytes + (this.options.ahead?.readBytesMax ?? Infinity));
  }

  /** Reports that `bytes` more bytes are in `space()`. Throws FrameError. */
  filled(bytes: number): void {
    if (!this.isDirect) {
      this.take(shared, bytes);
    } else {
      this.filledBytes += bytes;
      if (this.filledBytes === this.length) this.complete();
    }
  }

  /** Takes bytes that arrived; keeps no reference to `chunk`. Throws FrameError. */
  push(chunk: Uint8Array): void {
    this.take(chunk, chunk.length);
  }

  /** Continues with what was kept when `wantsMore` returned false. Returns whether there was anything. Throws FrameError. */
  resume(): boolean {
    const { rest } = this;
    if (rest === undefined) return false;
    this.rest = undefined;
    this.take(rest, rest.length);
    if (this.rest === undefined) this.restMemory = undefined;
    return true;
  }

  /** Releases all memory when the stream has ended. */
  close(): void {
    this.returnAhead();
    if (this.frame !== undefined) this.options.memory?.give(this.frame);
    this.frame = this.rest = undefined;
  }

  /** Takes the first `end` bytes of `chunk`. */
  private take(chunk: Uint8Array, end: number): void {
    let position = 0;
    while (position < end) {
      if (this.frame === undefined) {
        if (this.headBytes === 0 && this.options.wantsMore?.() === false)
          return this.keep(chunk.subarray(position, end));
        while (this.headBytes < 4 && position < end) this.head[this.headBytes++] = chunk[position++]!;
        if (this.headBytes === 4) this.begin(end - position);
      } else {
        if (this.filledBytes === this.frame.length) this.grow(end - position);
        const wanted = Math.min(this.frame.length - this.filledBytes, end - position);
        this.frame.set(new Uint8Array(chunk.buffer, chunk.byteOffset + position, wanted), this.filledBytes);
        this.filledBytes += wanted;
        position += wanted;
        if (this.filledBytes === this.length) this.complete();
      }
    }
  }

  /** Copies bytes out of the shared buffer once. What already lies in a buffer of its own is only sliced. */
  private keep(rest: Uint8Array): void {
    if (this.rest !== undefined) this.rest = Buffer.concat([this.rest, rest]);
    else if (rest.buffer === this.restMemory) this.rest = rest;
    else {
      const own = Buffer.allocUnsafeSlow(rest.length);
      own.set(rest);
      this.restMemory = own.buffer;
      this.rest = own;
    }
  }

  /** Begins a frame; `atHand` bytes of its body have already arrived. */
  private begin(atHand: number): void {
    const { head } = this;
    const length = (head[0]! << 24) | (head[1]! << 16) | (head[2]! << 8) | head[3]!;
    if (length < 0 || length > this.limit.bytes) throw new FrameError(this.refusal(length));
    this.headBytes = 0;
    this.length = length;
    this.filledBytes = 0;
    const provided = this.options.memoryFor?.(length);
    this.frame = provided ? Buffer.from(provided.buffer, provided.byteOffset, length) : this.allocateFirst(atHand);
    if (length === 0) this.complete();
  }

  private allocateFirst(atHand: number): Buffer {
    const { length } = this;
    let sizeBytes = Math.min(length, AHEAD_BYTES);
    if (length > Math.max(atHand, SMALL_BYTES) && this.options.ahead !== undefined) {
      if (this.options.ahead.reserveAhead(sizeBytes)) this.aheadBytes = sizeBytes;
      else sizeBytes = Math.min(length, Math.max(atHand, SMALL_BYTES));
    }
    return this.allocate(sizeBytes);
  }

  /** Doubles the memory of a long frame, or makes room for `atHand` bytes if they need more. */
  private grow(atHand: number): void {
    const smaller = this.frame!;
    const wanted = smaller.length < COPIED_BYTES_MAX ? smaller.length * 2 : Infinity;
    const larger = this.allocate(Math.min(this.length, Math.max(wanted, this.filledBytes + atHand)));
    smaller.copy(larger, 0, 0, this.filledBytes);
    this.frame = larger;
    this.returnAhead();
    this.options.memory?.give(smaller);
  }

  private returnAhead(): void {
    if (this.aheadBytes === 0) return;
    this.options.ahead?.releaseAhead(this.aheadBytes);
    this.aheadBytes = 0;
  }

  private allocate(bytes: number): Buffer {
    const { memory } = this.options;
    if (memory === undefined || bytes <= SMALL_BYTES) return Buffer.allocUnsafe(bytes);
    return Buffer.from(memory.take(bytes).buffer, 0, bytes);
  }

  private complete(): void {
    const frame = this.frame!;
    this.frame = undefined;
    this.returnAhead();
    this.bulk = this.length >= DIRECT_BYTES;
    this.options.onFrame(frame);
  }

  private refusal(length: number): string {
    const text = this.head.toString("latin1");
    if (/^(GET |POST|PUT |HEAD|OPTI|DELE|PRI )/.test(text)) return "an HTTP client on a Kafka port";
    if (this.head[0] === 0x16 && this.head[1] === 0x03) {
      return "a TLS client on a plaintext port: set its security.protocol to PLAINTEXT, or to SASL_PLAINTEXT if it uses SASL";
    }
    const proxied = unexpectedProxyHeader(this.head);
    if (proxied !== undefined) return proxied;
    if (text === "SSH-") return `not the Kafka protocol: begins with ${JSON.stringify(text)}`;
    if (length < 0) return `frame with a negative length (${length})`;
    return `frame of ${length} bytes; at most ${this.limit.bytes} are allowed (${this.limit.key})`;
  }
}

export const LENGTH_BYTES = 4;

/** A new buffer of `sizeBytes` that begins with the length of a frame. */
export function withLength(length: number, sizeBytes: number): Buffer {
  const bytes = Buffer.allocUnsafe(sizeBytes);
  bytes[0] = length >>> 24;
  bytes[1] = length >>> 16;
  bytes[2] = length >>> 8;
  bytes[3] = length;
  return bytes;
}

/** Up to this size, a message is joined into one buffer; the chunks of a larger one go to the socket as they are. */
const JOIN_BYTES = 16 * 1024;

/** A message as pieces to write in this order, preceded by its length. They must not change until they are written. */
export function framed<P extends Piece>(pieces: readonly P[]): (P | Uint8Array)[] {
  let length = 0;
  let isInMemory = true;
  for (const piece of pieces) {
    length += piece.length;
    if (piece instanceof FileRange) isInMemory = false;
  }
  if (length > JOIN_BYTES || !isInMemory) return [withLength(length, LENGTH_BYTES), ...pieces];
  const whole = withLength(length, LENGTH_BYTES + length);
  let position = LENGTH_BYTES;
  for (const piece of pieces as readonly Uint8Array[]) {
    whole.set(piece, position);
    position += piece.length;
  }
  return [whole];
}
