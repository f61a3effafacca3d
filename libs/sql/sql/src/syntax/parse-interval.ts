// Intervals as PostgreSQL writes them: `INTERVAL '1 day 2 hours'`, `INTERVAL '1' DAY` and `'1 day'::INTERVAL`.
import { abbreviate, type Span, SqlError } from "@moldau/sql-catalog";
import type { ExpressionOf } from "./ast";
import type { Cursor } from "./cursor";
import { UNIT_MS } from "./parse-literal";

type Length = readonly [months: number, ms: number];

/** The units, by their names in the singular. */
const UNITS: ReadonlyMap<string, Length> = new Map<string, Length>([
  ...[...UNIT_MS].map(([name, ms]) => [name.slice(0, -1), [0, ms]] as const),
  ["SEC", [0, UNIT_MS.get("SECONDS")!]],
  ["MIN", [0, UNIT_MS.get("MINUTES")!]],
  ["WEEK", [0, 7 * UNIT_MS.get("DAYS")!]],
  ["MONTH", [1, 0]],
  ["YEAR", [12, 0]],
]);

const ABBREVIATIONS: ReadonlyMap<string, string> = new Map(
  Object.entries({
    millisecond: "ms msec msecs",
    second: "s",
    minute: "m",
    hour: "h hr hrs",
    day: "d",
    week: "w",
    month: "mon mons",
    year: "y yr yrs",
  }).flatMap(([unit, words]) => words.split(" ").map((word) => [word, unit] as const)),
);

function unitOf(word: string): Length | undefined {
  return UNITS.get(word.toUpperCase().replace(/S$/, ""));
}

/** Consumes an interval if one is next. Before anything but a literal, INTERVAL is a name. */
export function acceptInterval(cursor: Cursor): ExpressionOf<"interval"> | undefined {
  const first = cursor.token;
  if (!cursor.sees("INTERVAL") || !["string", "integer"].includes(cursor.peek().kind)) return undefined;
  cursor.advance();
  const { value } = cursor.advance();
  const hasUnit = /^[-+]?[\d.]+$/.test(value) && cursor.token.kind === "word" && unitOf(cursor.token.value);
  return writtenInterval(cursor, hasUnit ? `${value} ${cursor.advance().value}` : value, cursor.since(first));
}

/** The interval of a literal in the cursor's dialect. @throws SqlError */
export function writtenInterval(cursor: Cursor, text: string, at: Span): ExpressionOf<"interval"> {
  if (!cursor.standard || lengthOf(text)) return intervalOf(text, at);
  return standardIntervalOf(text, at);
}

/** Stored views convert text to intervals, so what this function accepts must not change. @throws SqlError */
export function intervalOf(text: string, at: Span): ExpressionOf<"interval"> {
  return checked(lengthOf(text), text, at);
}

/** Also reads PostgreSQL's abbreviations and times, as in `1 mon 2d 03:30:00`. @throws SqlError */
export function standardIntervalOf(text: string, at: Span): ExpressionOf<"interval"> {
  const spelled = text
    .replace(/([-+]?)(\d+):([0-5]\d)(?::([0-5]\d(?:\.\d{1,3})?)0*)?(?![\d.:])/, (...parts: string[]) => {
      const [, sign, hours, minutes, seconds = "0"] = parts;
      return `${sign}${hours} hours ${sign}${minutes} minutes ${sign}${seconds} seconds`;
    })
    .replace(/[a-z]+/gi, (word) => ABBREVIATIONS.get(word.toLowerCase()) ?? word);
  return checked(lengthOf(spelled), text, at);
}

function checked(length: Length | undefined, text: string, at: Span): ExpressionOf<"interval"> {
  if (length) return { kind: "interval", months: length[0], ms: length[1], text, at };
  throw new SqlError(
    `'${abbreviate(text)}' is not an interval. Write numbers with units from milliseconds to years, as in '1 day 12 hours'.`,
    at,
  );
}

function lengthOf(text: string): Length | undefined {
  const part = /\s*([-+]?\d{1,15}(?:\.\d{1,15})?)\s*([a-z]+)\s*/iy;
  let [months, ms] = [0, 0];
  do {
    const [, amount, word = ""] = part.exec(text) ?? [];
    const unit = unitOf(word);
    if (unit === undefined) return undefined;
    months += Number(amount) * unit[0];
    ms += Math.round(Number(amount) * unit[1]);
  } while (part.lastIndex < text.length);
  return Number.isSafeInteger(months) && Number.isSafeInteger(ms) ? [months, ms] : undefined;
}
