import { gunzipSync, gzipSync } from "node:zlib";
import { asBuffer } from "./bytes";
import { CompressionError } from "./compression-error";
import { inflate } from "./zlib-output";

const MAGIC = 0x1f8b;
/** The header and the trailer of a member. */
const FRAMING_BYTES = 18;
/** Deflate expands no input by more than this factor. */
const RATIO_MAX = 1032;

export function gzip(bytes: Uint8Array, level?: number): Uint8Array {
  return gzipSync(bytes, level === undefined ? {} : { level });
}

export function gunzip(bytes: Uint8Array, maxBytes: number): Uint8Array {
  const declaredBytes = declaredSize(asBuffer(bytes));
  if (declaredBytes > maxBytes) throw CompressionError.tooLarge("gzip", maxBytes);
  // The trailer describes only the last of several members.
  const expectedBytes = Math.max(declaredBytes, bytes.length);
  return inflate("gzip", { expectedBytes, maxBytes }, (options) => gunzipSync(bytes, options));
}

/** The size in the trailer of the last member, or 0 if the input does not end with a plausible one. Source: RFC 1952, ISIZE. */
function declaredSize(input: Buffer): number {
  if (input.length < FRAMING_BYTES || input.readUInt16BE(0) !== MAGIC) return 0;
  const size = input.readUInt32LE(input.length - 4);
  return size <= input.length * RATIO_MAX ? size : 0;
}
