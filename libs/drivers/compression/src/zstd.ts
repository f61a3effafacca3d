import { constants, createZstdCompress, createZstdDecompress, zstdCompressSync, zstdDecompressSync } from "node:zlib";
import { asBuffer } from "./bytes";
import { zlibDecompress, type ZlibDecompressor } from "./zlib-decompress";
import { KeptContext } from "./zlib-internals";

const DEFAULT_LEVEL = 3;
const FRAME_MAGIC = 0xfd2fb528;
const FRAME_HEADER_BYTES_MAX = 18;

const optionsOf = (level: number) => ({ params: { [constants.ZSTD_c_compressionLevel]: level } });
const compressor = new KeptContext(() => createZstdCompress(optionsOf(DEFAULT_LEVEL)), constants.ZSTD_e_end);

export function zstdCompress(bytes: Uint8Array, level = DEFAULT_LEVEL): Uint8Array {
  const packed = level === DEFAULT_LEVEL ? compressor.compress(bytes) : undefined;
  return packed ?? zstdCompressSync(bytes, optionsOf(level));
}

const decompressor: ZlibDecompressor = {
  name: "zstd",
  context: new KeptContext(() => createZstdDecompress({ rejectGarbageAfterEnd: true }), constants.ZSTD_e_end),
  rejectGarbageAfterEnd: true,
  decompressSync: zstdDecompressSync,
  declaredSize,
};

/** Reads one or more frames, and passes over skippable ones. */
export function zstdDecompress(bytes: Uint8Array, maxBytes: number): Uint8Array {
  return zlibDecompress(decompressor, asBuffer(bytes), maxBytes);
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
