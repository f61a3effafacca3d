// The patterns of Java's DateTimeFormatter, in English with the weeks of the United States.
import { excerpt, ValueError } from "../value-error";

export type Element =
  | { readonly kind: "text"; readonly text: string }
  /** A run of one pattern letter. */
  | { readonly kind: "field"; readonly letter: string; readonly count: number }
  | { readonly kind: "optional"; readonly elements: readonly Element[] };

export type FieldElement = Extract<Element, { kind: "field" }>;

export const DATE_LETTERS = "GuyYQqMLwWdDEecF";
export const TIME_LETTERS = "ahKkHmsSAnN";
export const ZONE_LETTERS = "VzOXxZ";

const PATTERN_LENGTH_MAX = 256;

/** Splits a pattern into runs of one letter, literal text (letters need single quotes), and optional sections in square brackets. */
export function parsePattern(pattern: string): Element[] {
  const invalid = (reason: string) => new ValueError(`the pattern ${excerpt(pattern)} ${reason}`);
  if (pattern.length > PATTERN_LENGTH_MAX) throw invalid(`has more than ${PATTERN_LENGTH_MAX} characters`);
  // This stack has the elements of the whole pattern, and then those of each unclosed optional section.
  const open: Element[][] = [[]];
  for (const [token, letter, quoted] of pattern.matchAll(/([a-zA-Z])\1*|'((?:[^']|'')*)'|[^]/g)) {
    const elements = open.at(-1)!;
    if (letter !== undefined) {
      if (!(DATE_LETTERS + TIME_LETTERS + ZONE_LETTERS).includes(letter))
        throw invalid(`has the unknown letter ${letter}`);
      elements.push({ kind: "field", letter, count: token.length });
    } else if (quoted !== undefined) elements.push({ kind: "text", text: quoted.replaceAll("''", "'") || "'" });
    else if (token === "'") throw invalid("has a quote that is never closed");
    else if (token === "[") {
      open.push([]);
      elements.push({ kind: "optional", elements: open.at(-1)! });
    } else if (token !== "]") elements.push({ kind: "text", text: token });
    else if (open.length > 1) open.pop();
    else throw invalid("has ] without [");
  }
  return open[0]!;
}

const MONTHS = "January February March April May June July August September October November December".split(" ");
const DAYS = "Sunday Monday Tuesday Wednesday Thursday Friday Saturday".split(" ");

/** The names of a field's values 1, 2, and so on; undefined if the field is a number. */
export function namesOf({ letter, count }: FieldElement): readonly string[] | undefined {
  const styled = (names: string[]) => (count === 4 ? names : names.map((name) => name.slice(0, count > 4 ? 1 : 3)));
  if (letter === "a") return ["AM", "PM"];
  if (letter === "G") return count === 4 ? ["Before Christ", "Anno Domini"] : styled(["BC", "AD"]);
  if (letter === "E") return styled(DAYS);
  if (count < 3) return undefined;
  if ("ec".includes(letter)) return styled(DAYS);
  if ("ML".includes(letter)) return styled(MONTHS);
  if (!"Qq".includes(letter)) return undefined;
  return count === 3 ? ["Q1", "Q2", "Q3", "Q4"] : styled(["1st", "2nd", "3rd", "4th"].map((n) => `${n} quarter`));
}

/** Returns the weekday of a day since the epoch, from 1 for Sunday to 7. The epoch was a Thursday. */
export function weekdayOf(days: number): number {
  return ((((days + 4) % 7) + 7) % 7) + 1;
}
