// Finds the ranges of keys in which a table may differ from its copy, by checksums that their databases compute.
//
// The two databases may order the keys differently. The ranges then still cover all rows of the copy, but could overlap, so that
// a row is equal in one range and extra in another. An overlap requires a range whose end is not after its start, and such a
// range is empty. The checksums are therefore used only if each range between two keys has a row in the copy.
import { isDeepStrictEqual } from "node:util";
import type { CopyReader, KeyRange, TableChecksums } from "@moldau/connect";

export interface Sides {
  readonly table: TableChecksums;
  readonly copy: NonNullable<CopyReader["checksums"]>;
  /** The fields that are compared besides the key. */
  readonly fields: readonly string[];
}

export interface SummedRanges {
  /** The number of rows outside the `unequal` ranges. */
  readonly equalRows: number;
  readonly unequal: readonly KeyRange[];
}

/**
 * The size of a range. It is limited, because a range that differs is compared row by row, which takes far longer than an extra
 * range.
 */
const ROWS = { min: 16, first: 256, max: 8192 };
/**
 * The target duration of a checksum statement. A running statement blocks a migration of its table, and all statements queued
 * after it.
 */
const STATEMENT_MS = 200;
/** If none of so many ranges is equal, a column probably has a type that spells its values differently. */
const TRIAL_RANGES = 6;

/**
 * Walks through the table in ranges of keys, whose size adapts to the duration of the statements. Adjacent ranges that differ
 * are merged. Returns undefined if the checksums cannot tell.
 */
export async function compareChecksums(
  { table, copy, fields }: Sides,
  onRows: (rows: number) => void,
): Promise<SummedRanges | undefined> {
  if (!isDeepStrictEqual(table.keys, copy.keys)) return undefined;
  const unequal: KeyRange[] = [];
  let equalRows = 0;
  let rows = ROWS.first;
  let after: KeyRange["after"];
  for (let count = 1; ; count++) {
    const beganMs = performance.now();
    const last = await table.keyAfter({ after, rows });
    const roundTripMs = performance.now() - beganMs;
    const range = { after, last };
    const wanted = await table.of(range, fields);
    // The duration of the checksum is estimated without the network, by subtracting the round trip of each of the two
    // statements.
    const tookMs = performance.now() - beganMs - 2 * roundTripMs;
    const found = await copy.of(range);
    if (after && last && found.rows === 0) return undefined;
    if (isDeepStrictEqual(wanted, found)) equalRows += wanted.rows;
    else if (after && unequal.at(-1)?.last === after) unequal.push({ after: unequal.pop()!.after, last });
    else unequal.push(range);
    onRows(wanted.rows);
    if (last === undefined) return { equalRows, unequal };
    if (equalRows === 0 && count === TRIAL_RANGES) return undefined;
    if (tookMs > STATEMENT_MS) rows = Math.max(ROWS.min, rows / 2);
    else if (2 * tookMs < STATEMENT_MS) rows = Math.min(ROWS.max, 2 * rows);
    after = last;
  }
}
