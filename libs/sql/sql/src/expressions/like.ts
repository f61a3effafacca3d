import { ValueError } from "@moldau/rows";

/** The limit for the length of the text times the length of a segment with `_`, which is searched naively. */
const STEPS_MAX = 50_000_000;

/** What stands between two `%`: characters, and null for `_`. */
type Segment = (string | null)[];

/** A string, or its characters if some of them take two code units. */
type Text = string | readonly string[];

const SURROGATE = /[\ud800-\udfff]/;

/** Matches without backtracking: each segment is taken at the first place where it fits. */
export function likeMatcher(pattern: string, escape?: string): (text: string) => boolean {
  const byUnits = matcherOf(pattern, escape);
  if (!pattern.includes("_")) return byUnits;
  const byCharacters = matcherOf(Array.from(pattern), escape);
  return (text) => (SURROGATE.test(text) ? byCharacters(Array.from(text)) : byUnits(text));
}

function matcherOf(pattern: Text, escape: string | undefined): (text: Text) => boolean {
  const segments: Segment[] = [[]];
  for (let i = 0; i < pattern.length; i++) {
    const character = pattern[i]!;
    if (character === escape && i + 1 < pattern.length) segments.at(-1)!.push(pattern[++i]!);
    else if (character === "%") segments.push([]);
    else segments.at(-1)!.push(character === "_" ? null : character);
  }
  const first = segments.shift()!;
  const last = segments.pop();
  if (last === undefined) return (text) => text.length === first.length && fitsAt(first, text, 0);
  const searches = segments.map(searchOf);
  return (text) => {
    if (!fitsAt(first, text, 0)) return false;
    let position = first.length;
    for (const search of searches) if ((position = search(text, position)) < 0) return false;
    const start = text.length - last.length;
    return start >= position && fitsAt(last, text, start);
  };
}

function fitsAt(segment: Segment, text: Text, start: number): boolean {
  for (let i = 0; i < segment.length; i++) if (segment[i] !== null && segment[i] !== text[start + i]) return false;
  return true;
}

/** The search returns the position after the first occurrence, or -1. */
function searchOf(segment: Segment): (text: Text, from: number) => number {
  const literal = segment.includes(null) ? undefined : segment.join("");
  return (text, from) => {
    if (literal !== undefined && typeof text === "string") {
      const start = text.indexOf(literal, from);
      return start < 0 ? -1 : start + literal.length;
    }
    if (text.length * segment.length > STEPS_MAX) throw new ValueError("the text is too long for this LIKE pattern");
    for (let start = from; start + segment.length <= text.length; start++) {
      if (fitsAt(segment, text, start)) return start + segment.length;
    }
    return -1;
  };
}
