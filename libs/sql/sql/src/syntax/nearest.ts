import { editDistance } from "@moldau/base";

const NAME_LENGTH_MAX = 100;

/** The candidate that `wanted` is most likely a misspelling of, ignoring case. */
export function nearest(wanted: string, candidates: Iterable<string>): string | undefined {
  if (wanted.length > NAME_LENGTH_MAX) return undefined;
  let best: string | undefined;
  let limit = Math.min(3, Math.floor((wanted.length + 1) / 3));
  for (const candidate of candidates) {
    if (candidate === wanted || Math.abs(candidate.length - wanted.length) > limit) continue;
    const distance = editDistance(wanted.toUpperCase(), candidate.toUpperCase(), limit + 1);
    if (distance > limit) continue;
    best = candidate;
    limit = distance - 1;
  }
  return best;
}
