import { constants, type ZlibOptions } from "node:zlib";
import { CompressionError } from "./compression-error";
import { type KeptContext, SCRATCH_BYTES } from "./zlib-internals";

/** A decompressor of `node:zlib`. */
export interface ZlibDecompressor {
  readonly name: string;
  readonly context: KeptContext;
  /** Whether bytes after the compressed data are an error. */
  readonly rejectGarbageAfterEnd: boolean;
  /** The public function, for large outputs and for other runtimes. */
  readonly decompressSync: (input: Uint8Array, options: Omit<ZlibOptions, "dictionary">) => Buffer;
  /** The size that the input claims for its output, or for a part of it; 0 if it claims none. */
  readonly declaredSize: (input: Buffer) => number;
}

/** Throws CompressionError. */
export function zlibDecompress(codec: ZlibDecompressor, input: Buffer, maxBytes: number): Uint8Array {
  const declaredBytes = codec.declaredSize(input);
  let output: Buffer | undefined;
  try {
    if (declaredBytes <= maxBytes) output = outputWithin(codec, input, { declaredBytes, maxBytes });
  } catch (error) {
    const isTooLarge = (error as NodeJS.ErrnoException).code === "ERR_BUFFER_TOO_LARGE";
    if (!isTooLarge) throw CompressionError.corrupt(codec.name, error);
  }
  if (output === undefined) throw CompressionError.tooLarge(codec.name, maxBytes);
  return output;
}

/** Returns undefined, or throws Node's error, if the output exceeds `maxBytes`. */
function outputWithin(
  { context, rejectGarbageAfterEnd, decompressSync }: ZlibDecompressor,
  input: Buffer,
  { declaredBytes, maxBytes }: { declaredBytes: number; maxBytes: number },
): Buffer | undefined {
  const pass = declaredBytes < SCRATCH_BYTES ? context.run(input, maxBytes) : undefined;
  if (pass && pass.sizeBytes > maxBytes) return undefined;
  if (pass?.unusedBytes && rejectGarbageAfterEnd) throw new Error(`${pass.unusedBytes} bytes follow the last frame`);
  if (pass?.output) return pass.output;
  // A measured size is allocated at once. A declared one may be false. Node adds a chunk if the output fills the last one.
  const expectedBytes = pass?.sizeBytes ?? Math.min(declaredBytes, SCRATCH_BYTES);
  const chunkSize = Math.max(constants.Z_DEFAULT_CHUNK, expectedBytes + 1);
  return decompressSync(input, { chunkSize, maxOutputLength: Math.max(1, maxBytes), rejectGarbageAfterEnd });
}
