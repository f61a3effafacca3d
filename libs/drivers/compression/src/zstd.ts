import { constants, zstdCompressSync, zstdDecompressSync } from "node:zlib";
import { asBuffer } from "./bytes";
import { CompressionError } from "./compression-error";
import { inflate } from "./zlib-output";

const DEFAULT_LEVEL = 3;
const FRAME_MAGIC = 0xfd2fb528;
const FRAME_HEADER_BYTES_MAX = 18;
/** Java's frames do not declare their size. Few batches expand by more than this, and unused memory is never touched. */
const RATIO_EXPECTED = 32;

export function zstdCompress(bytes: Uint8Array, level = DEFAULT_LEVEL): Uint8Array {
  return zstdCompressSync(bytes, { params: { [constants.ZSTD_c_compressionLevel]: level } });
}

/** Reads one or more frames, and passes over skippable ones. The output grows as it is decoded, whatever size a frame claims. */
export function zstdDecompress(bytes: Uint8Array, maxBytes: number): Uint8Array {
  const declaredBytes = declaredSize(asBuffer(bytes));
  if (declaredBytes > maxBytes) throw CompressionError.tooLarge("zstd", maxBytes);
  const expectedBytes = declaredBytes >= bytes.length ? declaredBytes : bytes.length * RATIO_EXPECTED;
  return inflate("zstd", { expectedBytes, maxBytes }, (options) =>
    zstdDecompressSync(bytes, { ...options, rejectGarbageAfterEnd: true }),
  );
}

/** The content size in the header of the first frame, or 0 unless it has one of four or eight bytes. Source: RFC 8878, 3.1.1.1. */
function declaredSize(input: Buffer): number {
  if (input.length < FRAME_HEADER_BYTES_MAX || input.readUInt32LE(0) !== FRAME_MAGIC) return 0;
  const descriptor = input[4]!;
  const windowBytes = descriptor & 0x20 ? 0 : 1;
  const dictionaryIdBytes = (1 << (descriptor & 3)) >> 1;
  const at = 5 + windowBytes + dictionaryIdBytes;
  const sizeFlag = descriptor >> 6;
  if (sizeFlag < 2) return 0;
  return sizeFlag === 2 ? input.readUInt32LE(at) : Number(input.readBigUInt64LE(at));
}
