import { baseOffsetAt } from "@moldau/record-batch";
import { countOf, isSameBatch, type Range, recordsOf, type SavedRecord } from "../format/saved-batches";

/**
 * Compares a log's batches with those that should fill `range`, and returns the first offset whose record is missing or differs.
 * Records are decoded only where the batches differ, as after a batch was sent in parts.
 */
export async function firstDifference(
  found: AsyncIterable<readonly Uint8Array[]>,
  expected: readonly Uint8Array[],
  range: Range,
): Promise<number | undefined> {
  let offset = range.from;
  let next = 0;
  /** The rest of the expected batch before `next`, in reverse. */
  let rest: SavedRecord[] = [];
  for await (const batches of found) {
    for (const batch of batches) {
      const whole = rest.length === 0 && baseOffsetAt(batch, 0) === offset ? expected[next] : undefined;
      if (whole && isSameBatch(batch, whole)) {
        offset += countOf(whole);
        next++;
        continue;
      }
      for (const record of recordsOf(batch, range)) {
        if (record.offset !== offset) return offset;
        if (rest.length === 0) rest = recordsOf(expected[next++]!).reverse();
        if (!isSame(record, rest.pop()!)) return offset;
        offset++;
      }
    }
  }
  return offset === range.to ? undefined : offset;
}

function isSame(a: SavedRecord, b: SavedRecord): boolean {
  return (
    a.timestampMs === b.timestampMs &&
    sameBytes(a.key, b.key) &&
    sameBytes(a.value, b.value) &&
    a.headers.length === b.headers.length &&
    a.headers.every(({ name, value }, i) => name === b.headers[i]!.name && sameBytes(value, b.headers[i]!.value))
  );
}

function sameBytes(a: Uint8Array | null, b: Uint8Array | null): boolean {
  return a === null || b === null ? a === b : Buffer.compare(a, b) === 0;
}
