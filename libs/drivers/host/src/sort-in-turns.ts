import type { Clock } from "@moldau/base";
import { LoopTurn } from "./loop-turn";

/** Sorting this many names takes a few milliseconds. */
const sortedAtOnce = 4_096;

/**
 * Removes duplicates and sorts by code units. It is a merge sort that pauses regularly, so that a long list does not block the
 * event loop.
 */
export async function sortInTurns(clock: Pick<Clock, "monotonicMs">, names: Iterable<string>): Promise<string[]> {
  const turn = new LoopTurn(clock);
  const known = new Set<string>();
  let looked = 0;
  for (const name of names) {
    known.add(name);
    if (++looked % sortedAtOnce === 0 && turn.isOver()) await turn.next();
  }
  const all = [...known];
  let runs: string[][] = [];
  for (let from = 0; from < all.length; from += sortedAtOnce) {
    runs.push(all.slice(from, from + sortedAtOnce).sort());
    if (turn.isOver()) await turn.next();
  }
  while (runs.length > 1) {
    const merged: string[][] = [];
    for (let i = 0; i < runs.length; i += 2) merged.push(await merge(runs[i]!, runs[i + 1] ?? [], turn));
    runs = merged;
  }
  return runs[0] ?? [];
}

async function merge(a: readonly string[], b: readonly string[], turn: LoopTurn): Promise<string[]> {
  const merged: string[] = [];
  let i = 0;
  let j = 0;
  while (i < a.length || j < b.length) {
    const takesFromA = j === b.length || (i < a.length && a[i]! < b[j]!);
    merged.push(takesFromA ? a[i++]! : b[j++]!);
    if (merged.length % sortedAtOnce === 0 && turn.isOver()) await turn.next();
  }
  return merged;
}
