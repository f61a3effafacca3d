// Finds the trace contexts that OpenTelemetry's instrumentations write into the headers of records. Source: W3C Trace Context.
import { CompressionError, withDecompressor } from "@moldau/compression";
import { Codec, compressionCodec, type Decompress, Layout } from "@moldau/record-batch";
import { parseTraceparent } from "@moldau/telemetry";
import { ContextCursor, TRACEPARENT_BYTES } from "./context-cursor";

/** These bound the time for which one batch blocks the event loop. */
const UNPACKED_BYTES_MAX = 4 * 1024 * 1024;
const SAMPLED_MAX = 1_000;

/** Costs are estimated, because a measured time would include garbage collections and other processes. Unit: µs. */
const GZIP_COST = { call: 30, byte: 0.004 };
const OTHER_CODEC_COST = { call: 10, byte: 0.002 };
const CURSOR_COST = 0.01;
const PARSE_COST = 1;

export interface Inspection {
  /** `offset` is relative to the batch. */
  readonly sampled: { offset: number; traceparent: string }[];
  /** Some record has a context, sampled or not. */
  hasContext: boolean;
  /** False if the batch is too large, or cannot be decompressed. */
  isComplete: boolean;
  costUs: number;
}

export function isCompressed(batch: Uint8Array): boolean {
  return codecOf(batch) !== Codec.none;
}

/** The only check that is cheap enough for every batch. False for a compressed one. */
export function beginsWithContext(batch: Uint8Array): boolean {
  if (isCompressed(batch)) return false;
  const cursor = new ContextCursor(batch, Layout.records, batch.length);
  return cursor.next() && cursor.contextAt >= 0;
}

export function inspectBatch(batch: Uint8Array): Inspection {
  return withDecompressor((decompress) => inspect(batch, decompress));
}

function inspect(batch: Uint8Array, decompress: Decompress): Inspection {
  const found: Inspection = { sampled: [], hasContext: false, isComplete: false, costUs: 0 };
  const codec = codecOf(batch);
  const records = unpacked(codec, batch.subarray(Layout.records), decompress);
  if (codec !== Codec.none) {
    const { call, byte } = codec === Codec.gzip ? GZIP_COST : OTHER_CODEC_COST;
    found.costUs = call + byte * (records?.length ?? UNPACKED_BYTES_MAX);
  }
  if (records === undefined) return found;
  const cursor = new ContextCursor(records, 0, records.length);
  let parsed = 0;
  for (let offset = 0; parsed < SAMPLED_MAX && cursor.next(); offset++) {
    const at = cursor.contextAt;
    if (at < 0) continue;
    found.hasContext = true;
    if (!claimsSampled(records, at)) continue;
    parsed++;
    const traceparent = Buffer.from(records.buffer, records.byteOffset + at, TRACEPARENT_BYTES).toString("latin1");
    if (parseTraceparent(traceparent)?.sampled === true) found.sampled.push({ offset, traceparent });
  }
  found.isComplete = !cursor.hasMore;
  found.costUs += CURSOR_COST * cursor.cost + PARSE_COST * parsed;
  return found;
}

function codecOf(batch: Uint8Array): number {
  return compressionCodec(batch[Layout.attributes + 1]!);
}

function unpacked(codec: number, bytes: Uint8Array, decompress: Decompress): Uint8Array | undefined {
  try {
    return decompress(codec, bytes, UNPACKED_BYTES_MAX);
  } catch (error) {
    if (!(error instanceof CompressionError)) throw error;
    return undefined;
  }
}

/**
 * Reads the sampled flag, the lowest bit of the last hexadecimal digit, without creating a string. The codes of the letters
 * a to f have the opposite lowest bit of their values. `digit >> 6` is 1 only for letters, and corrects that.
 */
function claimsSampled(bytes: Uint8Array, at: number): boolean {
  const digit = bytes[at + TRACEPARENT_BYTES - 1]!;
  return ((digit + (digit >> 6)) & 1) === 1;
}
