import type { Steps } from "@moldau/base";

/** After so many partitions whose targets are busy, a goal leaves the others to a later plan. */
export const DEFERRED_MAX = 1_000;
const ITEMS_PER_STEP = 8;

/** The first item with the lowest rank. Ranks are compared element by element, and undefined excludes an item. */
export function* best<T>(items: Iterable<T>, rankOf: (item: T) => readonly number[] | undefined): Steps<T | undefined> {
  let found: { item: T; rank: readonly number[] } | undefined;
  let seen = 0;
  for (const item of items) {
    if (seen++ % ITEMS_PER_STEP === 0) yield;
    const rank = rankOf(item);
    if (rank !== undefined && (found === undefined || isLower(rank, found.rank))) found = { item, rank };
  }
  return found?.item;
}

/** Accounts for a call that has looked at this many items without a pause. */
export function* stepsFor(items: number): Steps<void> {
  for (let left = items; left > 0; left -= ITEMS_PER_STEP) yield;
}

function isLower(a: readonly number[], b: readonly number[]): boolean {
  for (let index = 0; index < a.length; index++) if (a[index] !== b[index]) return a[index]! < b[index]!;
  return false;
}
