import { constants, zstdCompressSync, zstdDecompressSync } from "node:zlib";
import { CompressionError } from "./compression-error";

const DEFAULT_LEVEL = 3;

export function zstdCompress(bytes: Uint8Array, level = DEFAULT_LEVEL): Uint8Array {
  return zstdCompressSync(bytes, { params: { [constants.ZSTD_c_compressionLevel]: level } });
}

/** Reads one or more frames, and passes over skippable ones. The output grows as it is decoded, whatever size a frame claims. */
export function zstdDecompress(bytes: Uint8Array, maxBytes: number): Uint8Array {
  try {
    return zstdDecompressSync(bytes, { maxOutputLength: Math.max(1, maxBytes), rejectGarbageAfterEnd: true });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ERR_BUFFER_TOO_LARGE")
      throw CompressionError.tooLarge("zstd", maxBytes);
    throw CompressionError.corrupt("zstd", error);
  }
}
