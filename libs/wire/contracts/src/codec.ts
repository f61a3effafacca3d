import type { BinaryReader, BinaryWriter } from "@bufbuild/protobuf/wire";

/**
 * A message that is about to be sent. Its size is known, and its bytes are written once, directly to their destination. Until
 * then the message must not change. A Buffer implements it too.
 */
export interface Outgoing {
  readonly length: number;
  readonly byteLength: number;
  /** Writes the whole message to `target` at `position`. */
  copy(target: Uint8Array, position: number): unknown;
}

/** Encodes and decodes one message type. The format is protobuf for both kinds of codecs. */
export interface Codec<T> {
  /** Computes the size. Throws if the message cannot be encoded. */
  prepare(message: T): Outgoing;
  encode(message: T): Uint8Array;
  /** Bytes fields of the result are views of `bytes`. Throws on malformed input. */
  decode(bytes: Uint8Array): T;
}

/** A message type as ts-proto generates it. */
export interface GeneratedType<T> {
  encode(message: T, writer?: BinaryWriter): BinaryWriter;
  decode(input: BinaryReader | Uint8Array, length?: number): T;
}

/** The sizes of a message's embedded messages, in the order in which they begin. The first pass stores them for the second. */
export class EmbeddedSizes {
  readonly #sizes: number[] = [];
  #read = 0;

  /** Reserves a place for the size of a message, and returns its index. Call it before the messages inside that one are measured. */
  reserve(): number {
    return this.#sizes.push(0) - 1;
  }

  /** Stores a size at a reserved place, and returns that size. */
  set(place: number, size: number): number {
    this.#sizes[place] = size;
    return size;
  }

  /** Returns the next size. After the last one it starts again, so that a message can be written more than once. */
  next(): number {
    if (this.#read === this.#sizes.length) this.#read = 0;
    return this.#sizes[this.#read++]!;
  }
}

/** How a message becomes bytes without copies in between: first its size is computed, then it is written. */
export interface TwoPasses<T> {
  size(message: T, sizes: EmbeddedSizes): number;
  write(message: T, target: Buffer, position: number, sizes: EmbeddedSizes): number;
  decode(bytes: Uint8Array): T;
}

export function twoPassCodec<T>(passes: TwoPasses<T>): Codec<T> {
  return {
    prepare: (message) => new Prepared(passes, message),
    encode(message) {
      const sizes = new EmbeddedSizes();
      const target = Buffer.allocUnsafe(passes.size(message, sizes));
      passes.write(message, target, 0, sizes);
      return target;
    },
    decode: (bytes) => passes.decode(bytes),
  };
}

class Prepared<T> implements Outgoing {
  readonly length: number;
  private readonly sizes = new EmbeddedSizes();

  constructor(
    private readonly passes: TwoPasses<T>,
    private readonly message: T,
  ) {
    this.length = passes.size(message, this.sizes);
  }

  get byteLength(): number {
    return this.length;
  }

  copy(target: Uint8Array, position: number): void {
    this.passes.write(this.message, asBuffer(target), position, this.sizes);
  }
}

/** Wraps the codec that ts-proto generates. It makes two more copies, which does not matter for small or rare messages. */
export function generatedCodec<T>(type: GeneratedType<T>): Codec<T> {
  return {
    prepare: (message) => asBuffer(type.encode(message).finish()),
    encode: (message) => type.encode(message).finish(),
    decode: (bytes) => type.decode(bytes),
  };
}

/** A Buffer on the same memory. */
export function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}
