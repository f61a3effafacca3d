import type { Clock } from "@moldau/base";
import { LoopTurn } from "@moldau/host";

/** A filter that matches nothing. */
const NOTHING = "-";
const ITEMS_PER_CLOCK_CHECK = 256;
/** In V8, all strings of the same length have the same hash from 16,384 characters on, so a set of them takes quadratic time. */
const HASHED_MAX = 16_383;

export interface SplitFilters {
  /** Empty only if the filter was empty, which matches everything. */
  readonly known: string[];
  /** The unknown names, without duplicates except for very long names. */
  readonly unknown: string[];
}

/**
 * Splits the names of a filter into known and unknown ones. A client may send a hundred thousand names, and every shard has to apply the
 * filter. `fold` converts names to the form of the known ones.
 */
export async function splitFilters(
  clock: Pick<Clock, "monotonicMs">,
  names: readonly string[],
  known: ReadonlySet<string>,
  fold: (name: string) => string = (name) => name,
): Promise<SplitFilters> {
  const longest = Math.max(...[...known].map(({ length }) => length));
  const found = new Set<string>();
  const others = new Set<string>();
  const long: string[] = [];
  const turn = new LoopTurn(clock);
  let looked = 0;
  for (const name of names) {
    const folded = name.length > longest ? "" : fold(name);
    if (known.has(folded)) found.add(folded);
    else if (name.length > HASHED_MAX) long.push(name);
    else others.add(name);
    if (++looked % ITEMS_PER_CLOCK_CHECK === 0 && turn.isOver()) await turn.next();
  }
  if (found.size === 0 && names.length > 0) found.add(NOTHING);
  return { known: [...found], unknown: [...others, ...long] };
}
