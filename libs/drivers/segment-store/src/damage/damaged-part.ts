import { KafkaError } from "@moldau/base";
import { StorageError } from "../storage-error";

export interface OffsetRange {
  from: number;
  /** Exclusive. */
  to: number;
}

/**
 * What lies between two intact batches of a segment: the offsets whose records are lost, and the bytes that readers skip. Either may
 * be empty. A shortened file has no such bytes, and a segment with a wrong index has lost no offsets.
 */
export interface DamagedPart extends OffsetRange {
  position: number;
  /** Exclusive. */
  endPosition: number;
}

export const UNDAMAGED: readonly DamagedPart[] = [];

export function overlap(a: OffsetRange, b: OffsetRange): boolean {
  return Math.max(a.from, b.from) < Math.min(a.to, b.to);
}

/** The offsets of these parts from `startOffset` on. Adjacent ranges are joined. */
export function rangesOf(parts: readonly OffsetRange[], startOffset: number): OffsetRange[] {
  const ranges: OffsetRange[] = [];
  for (const part of parts) {
    const from = Math.max(part.from, startOffset);
    if (from >= part.to) continue;
    const last = ranges.at(-1);
    if (last?.to === from) last.to = part.to;
    else ranges.push({ from, to: part.to });
  }
  return ranges;
}

export function damageError(path: string, { from, to }: OffsetRange): StorageError {
  const message = `the records of ${path} at offsets ${from} to ${to - 1} are corrupt or missing`;
  return new StorageError(KafkaError.CORRUPT_MESSAGE, path, message);
}

/** The smallest range that contains all of these. */
export function spanOf(...ranges: readonly (OffsetRange | undefined)[]): OffsetRange | undefined {
  return ranges.reduce(
    (a, b) => (b ? { from: Math.min((a ?? b).from, b.from), to: Math.max((a ?? b).to, b.to) } : a),
    undefined,
  );
}
