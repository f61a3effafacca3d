import { constants, createGunzip, createGzip, gunzipSync, gzipSync } from "node:zlib";
import { asBuffer } from "./bytes";
import { zlibDecompress, type ZlibDecompressor } from "./zlib-decompress";
import { KeptContext } from "./zlib-internals";

const MAGIC = 0x1f8b;
/** The header and the trailer of a member. */
const FRAMING_BYTES = 18;
/** Deflate expands no input by more than this factor. */
const RATIO_MAX = 1032;

const compressor = new KeptContext(createGzip, constants.Z_FINISH);

export function gzip(bytes: Uint8Array, level: number = constants.Z_DEFAULT_COMPRESSION): Uint8Array {
  const packed = level === constants.Z_DEFAULT_COMPRESSION ? compressor.compress(bytes) : undefined;
  return packed ?? gzipSync(bytes, { level });
}

const decompressor: ZlibDecompressor = {
  name: "gzip",
  context: new KeptContext(createGunzip, constants.Z_FINISH),
  rejectGarbageAfterEnd: false,
  decompressSync: gunzipSync,
  declaredSize,
};

export function gunzip(bytes: Uint8Array, maxBytes: number): Uint8Array {
  return zlibDecompress(decompressor, asBuffer(bytes), maxBytes);
}

/** The size in the trailer of the last member, or 0 if the input does not end with a plausible one. Source: RFC 1952, ISIZE. */
function declaredSize(input: Buffer): number {
  if (input.length < FRAMING_BYTES || input.readUInt16BE(0) !== MAGIC) return 0;
  const size = input.readUInt32LE(input.length - 4);
  return size <= input.length * RATIO_MAX ? size : 0;
}
