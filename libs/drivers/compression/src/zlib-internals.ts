// This package's use of the private parts of `node:zlib`. Its public functions create a context and a stream for each call, which
// costs more than decompressing 16 KB. `zlib-internals.spec.ts` fails on a version of Node that lacks a part.
// Source: processChunkSync in lib/zlib.js of Node.
import type { Transform } from "node:stream";

/** What lies below a stream of `node:zlib`. */
interface Handle {
  reset(): void;
  writeSync(
    flush: number,
    from: Uint8Array,
    at: number,
    length: number,
    to: Uint8Array,
    toAt: number,
    room: number,
  ): void;
  onerror(message: string): void;
}

interface Engine extends Transform {
  _handle?: Partial<Handle> | null;
  /** After a write, the unused bytes of the output and of the input. */
  _writeState?: Uint32Array;
}

/** Bun and Deno imitate some of Node's private parts, with the same names and other behavior. */
const isNode = process.versions["bun"] === undefined && process.versions["deno"] === undefined;

/** Only the pages that an output has reached take memory. */
export const SCRATCH_BYTES = 4 * 1024 * 1024;
/** A context keeps tables whose size follows that of its largest input. */
const COMPRESSED_BYTES_MAX = 128 * 1024;
let scratch: Buffer | undefined;

interface Pass {
  /** The size of the output, or a size above the limit. */
  readonly sizeBytes: number;
  /** The input after the end of the compressed data. */
  readonly unusedBytes: number;
  /** A copy of the output. Undefined if it exceeds the limit or reaches `SCRATCH_BYTES`. */
  readonly output: Buffer | undefined;
}

/** One context of a codec, for all inputs of a thread. */
export class KeptContext {
  #engine: Engine | undefined;
  #failure: string | undefined;

  /** `finishFlush` is the codec's constant for the end of the input. */
  constructor(
    private readonly create: () => Transform,
    private readonly finishFlush: number,
  ) {}

  /**
   * Runs the whole input through the codec. A large output is only measured, so that a bomb takes no memory. Returns undefined
   * if the runtime lacks the private parts. Throws for invalid input.
   */
  run(input: Uint8Array, maxBytes: number): Pass | undefined {
    if (!isNode) return undefined;
    const { _handle: handle, _writeState: unused } = (this.#engine ??= this.#open());
    if (!handle?.writeSync || !handle.reset || !unused) return undefined;
    scratch ??= Buffer.allocUnsafeSlow(SCRATCH_BYTES);
    handle.reset();
    let sizeBytes = 0;
    let unusedBytes = input.length;
    do {
      const room = Math.min(SCRATCH_BYTES, maxBytes + 1 - sizeBytes);
      handle.writeSync(this.finishFlush, input, input.length - unusedBytes, unusedBytes, scratch, 0, room);
      if (this.#failure !== undefined) throw new Error(this.#close());
      sizeBytes += room - unused[0]!;
      unusedBytes = unused[1]!;
    } while (unused[0] === 0 && sizeBytes <= maxBytes);
    // A context of zstd would keep its window, which is now large.
    if (sizeBytes >= SCRATCH_BYTES) this.#close();
    const fits = sizeBytes < SCRATCH_BYTES && sizeBytes <= maxBytes;
    return { sizeBytes, unusedBytes, output: fits ? copyOf(scratch, sizeBytes) : undefined };
  }

  /** Returns undefined if the input is so large that a new context costs little, or the runtime lacks the private parts. */
  compress(input: Uint8Array): Buffer | undefined {
    return input.length <= COMPRESSED_BYTES_MAX ? this.run(input, SCRATCH_BYTES)?.output : undefined;
  }

  #open(): Engine {
    const engine: Engine = this.create();
    if (engine._handle) engine._handle.onerror = (message) => void (this.#failure = message);
    return engine;
  }

  /** Returns the message of the failure, if there was one. */
  #close(): string | undefined {
    const failure = this.#failure;
    this.#engine?.destroy();
    this.#engine = this.#failure = undefined;
    return failure;
  }
}

/** The copy has memory of its own, because a part of Node's pool cannot be freed before it is collected. */
function copyOf(bytes: Buffer, length: number): Buffer {
  const copy = Buffer.allocUnsafeSlow(length);
  bytes.copy(copy, 0, 0, length);
  return copy;
}
