import zlib from "node:zlib";
import { Layout, type BatchHeader } from "./batch-header";
import { createFold, type Fold } from "./crc32c-fold";

/** From this size on, folding the input first costs less than it saves. */
const FOLDED_FROM_BYTES = 14 * 1024;

type Crc = (input: Uint8Array, previous: number) => number;

/** Node's types do not declare this function yet. */
const { crc32c: zlibCrc = rejectRuntime } = zlib as { crc32c?: Crc };

function rejectRuntime(): never {
  throw new Error("this runtime has no zlib.crc32c, which Kafka's records need; use Node 26.15 or newer");
}

let fold: Fold | null | undefined;

/**
 * CRC-32C (Castagnoli) of `bytes[start, end)`, unsigned. `previous` continues the CRC of preceding bytes, and is unsigned too. The range
 * must lie inside `bytes`.
 */
export function crc32c(bytes: Uint8Array, start = 0, end = bytes.length, previous = 0): number {
  const input = bytes.subarray(start, end);
  if (input.length >= FOLDED_FROM_BYTES) {
    if (fold === undefined) fold = createFold() ?? null;
    if (fold) return zlibCrc(fold(input, previous), 0xffffffff);
  }
  return zlibCrc(input, previous);
}

/** Computes the correct CRC of the batch at `position`. */
export function computeBatchCrc(bytes: Uint8Array, position: number, header: Pick<BatchHeader, "sizeBytes">): number {
  return crc32c(bytes, position + Layout.attributes, position + header.sizeBytes);
}

/** Whether the batch at `position` is complete and its CRC matches its content. */
export function checkCrc(bytes: Uint8Array, position: number, header: Pick<BatchHeader, "sizeBytes" | "crc">): boolean {
  return position + header.sizeBytes <= bytes.length && computeBatchCrc(bytes, position, header) === header.crc;
}
