import { constants, type ZlibOptions } from "node:zlib";
import { free } from "./bytes";
import { CompressionError } from "./compression-error";

/** An input may claim any size, so no more than this is allocated before the output exists. */
const CHUNK_BYTES_MAX = 1024 * 1024;

/**
 * Runs a decompressor of `node:zlib` with one buffer for the expected output. By default it would allocate pieces of 16 KB, and
 * join them. Throws CompressionError.
 */
export function inflate(
  codec: string,
  { expectedBytes, maxBytes }: { expectedBytes: number; maxBytes: number },
  run: (options: Pick<ZlibOptions, "chunkSize" | "maxOutputLength">) => Buffer,
): Uint8Array {
  // Node allocates a further chunk if the output fills the last one.
  const chunkSize = Math.max(constants.Z_MIN_CHUNK, Math.min(expectedBytes, maxBytes, CHUNK_BYTES_MAX) + 1);
  let output: Buffer;
  try {
    output = run({ chunkSize, maxOutputLength: Math.max(1, maxBytes) });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ERR_BUFFER_TOO_LARGE")
      throw CompressionError.tooLarge(codec, maxBytes);
    throw CompressionError.corrupt(codec, error);
  }
  if (output.length >= chunkSize * 0.75) return output;
  // The caller may keep the result, and with it the unused part of the chunk.
  const exact = Buffer.from(output);
  free(output);
  return exact;
}
