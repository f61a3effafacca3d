// Intervals as PostgreSQL writes them: `INTERVAL '1 day 2 hours'`, `INTERVAL '1' DAY` and `'1 day'::INTERVAL`.
import type { ExpressionOf } from "./ast";
import type { Cursor } from "./cursor";
import { UNIT_MS } from "./parse-literal";
import { abbreviate, type Span, SqlError } from "./sql-error";

type Length = readonly [months: number, ms: number];

/** By their names in the singular. */
const UNITS: ReadonlyMap<string, Length> = new Map<string, Length>([
  ...[...UNIT_MS].map(([name, ms]) => [name.slice(0, -1), [0, ms]] as const),
  ["SEC", [0, UNIT_MS.get("SECONDS")!]],
  ["MIN", [0, UNIT_MS.get("MINUTES")!]],
  ["WEEK", [0, 7 * UNIT_MS.get("DAYS")!]],
  ["MONTH", [1, 0]],
  ["YEAR", [12, 0]],
]);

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
  return intervalOf(hasUnit ? `${value} ${cursor.advance().value}` : value, cursor.since(first));
}

export function intervalOf(text: string, at: Span): ExpressionOf<"interval"> {
  const invalid = () =>
    new SqlError(
      `'${abbreviate(text)}' is not an interval. Write numbers with units from milliseconds to years, as in '1 day 12 hours'.`,
      at,
    );
  const part = /\s*([-+]?\d{1,15}(?:\.\d{1,15})?)\s*([a-z]+)\s*/iy;
  let [months, ms] = [0, 0];
  do {
    const [, amount, word = ""] = part.exec(text) ?? [];
    const unit = unitOf(word);
    if (unit === undefined) throw invalid();
    months += Number(amount) * unit[0];
    ms += Math.round(Number(amount) * unit[1]);
  } while (part.lastIndex < text.length);
  if (!Number.isSafeInteger(months) || !Number.isSafeInteger(ms)) throw invalid();
  return { kind: "interval", months, ms, text, at };
}
