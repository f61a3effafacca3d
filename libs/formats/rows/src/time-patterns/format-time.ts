// Formats times with the patterns of Java's DateTimeFormatter, such as `yyyy-MM-dd HH:mm`. A field is a run of one letter, and
// its `count` selects the width or the style.
import { type CivilDate, civilDateOf, DAY_MS, daysOf } from "../times";
import { ValueError } from "../value-error";
import {
  DATE_LETTERS,
  type Element,
  type FieldElement,
  namesOf,
  parsePattern,
  TIME_LETTERS,
  weekdayOf,
} from "./pattern";
import { formatOffset, type Zone } from "./zones";

interface Moment extends CivilDate {
  readonly instant: number;
  readonly zone: Zone;
  readonly offsetMs: number;
  /** Local days since the epoch, and milliseconds since local midnight. */
  readonly days: number;
  readonly ms: number;
}

type Printer = (moment: Moment) => string;

/** Compiles a pattern for one type. A DATE has no time fields, and a TIME no date fields. @throws ValueError */
export function timeFormatter(pattern: string, kind: "DATE" | "TIME" | "TIMESTAMP") {
  const has = (letter: string) =>
    kind === "TIMESTAMP" || (kind === "DATE" ? DATE_LETTERS : TIME_LETTERS).includes(letter);
  const printersOf = (elements: readonly Element[]): Printer[] =>
    elements.flatMap((element) => {
      if (element.kind === "text") return () => element.text;
      if (element.kind === "optional") {
        return element.elements.every((each) => each.kind !== "field" || has(each.letter))
          ? printersOf(element.elements)
          : [];
      }
      if (!has(element.letter)) throw new ValueError(`a ${kind} has no field for the pattern letter ${element.letter}`);
      return printerOf(element);
    });
  const printers = printersOf(parsePattern(pattern));
  return (instant: number, zone: Zone): string => {
    const offsetMs = zone.offsetMs(instant);
    const days = Math.floor((instant + offsetMs) / DAY_MS);
    const { year, month, day } = civilDateOf(days);
    const moment = { year, month, day, instant, zone, offsetMs, days, ms: instant + offsetMs - days * DAY_MS };
    let text = "";
    for (const print of printers) text += print(moment);
    return text;
  };
}

const hour = ({ ms }: Moment) => Math.floor(ms / 3_600_000);
const dayOfYear = ({ year, days }: Moment) => days - daysOf({ year, month: 1, day: 1 }) + 1;
/** Returns the Saturday that ends a moment's week. A week belongs to the year of its Saturday. */
const saturday = ({ days }: Moment) => days + 7 - weekdayOf(days);
const weekYear = (moment: Moment) => civilDateOf(saturday(moment)).year;

/**
 * The number for each pattern letter. A key with several letters applies to each of them. Named values, such as months,
 * count from 1.
 */
const FIELDS: ReadonlyMap<string, (moment: Moment) => number> = new Map(
  Object.entries<(moment: Moment) => number>({
    G: ({ year }) => (year > 0 ? 2 : 1),
    u: ({ year }) => year,
    y: ({ year }) => (year > 0 ? year : 1 - year),
    Y: weekYear,
    Qq: ({ month }) => Math.ceil(month / 3),
    ML: ({ month }) => month,
    w: (moment) => Math.floor((saturday(moment) - daysOf({ year: weekYear(moment), month: 1, day: 1 })) / 7) + 1,
    W: ({ day, days }) => Math.ceil((day + 7 - weekdayOf(days)) / 7),
    d: ({ day }) => day,
    D: dayOfYear,
    Eec: ({ days }) => weekdayOf(days),
    F: ({ day }) => Math.ceil(day / 7),
    a: (moment) => (hour(moment) < 12 ? 1 : 2),
    h: (moment) => hour(moment) % 12 || 12,
    K: (moment) => hour(moment) % 12,
    k: (moment) => hour(moment) || 24,
    H: hour,
    m: ({ ms }) => Math.floor(ms / 60_000) % 60,
    s: ({ ms }) => Math.floor(ms / 1000) % 60,
    A: ({ ms }) => ms,
    n: ({ ms }) => (ms % 1000) * 1e6,
    N: ({ ms }) => ms * 1e6,
  }).flatMap(([letters, read]) => [...letters].map((letter) => [letter, read] as const)),
);

function printerOf(field: FieldElement): Printer {
  const { letter, count } = field;
  if (letter === "S")
    return ({ ms }) =>
      String(ms % 1000)
        .padStart(3, "0")
        .padEnd(count, "0")
        .slice(0, count);
  if (letter === "V") return ({ zone }) => zone.id;
  if (letter === "z") return ({ zone, instant }) => zone.name(instant, count === 4 ? "long" : "short");
  const read = FIELDS.get(letter);
  if (read === undefined) return ({ offsetMs }) => offsetText(offsetMs, field);
  const names = namesOf(field);
  if (names) return (moment) => names[read(moment) - 1]!;
  const isYear = "uyY".includes(letter);
  return (moment) => {
    const value = read(moment);
    const digits = String(Math.abs(value)).padStart(count, "0");
    if (!isYear) return digits;
    if (count === 2) return digits.slice(-2);
    if (value < 0) return `-${digits}`;
    return count > 3 && digits.length > count ? `+${digits}` : digits;
  };
}

/** Formats a zone offset: `GMT+2` for O, `GMT+02:00` for OOOO and ZZZZ, `+02` for X, `+0200` for XX and Z, and `+02:00` for XXX. */
function offsetText(offsetMs: number, { letter, count }: FieldElement): string {
  if (letter === "O" || (letter === "Z" && count === 4)) {
    const text = offsetMs === 0 ? "" : formatOffset(offsetMs, ":");
    return `GMT${count === 4 ? text : text.replace(/(?<=[+-])0|:00$/g, "")}`;
  }
  const printsUtcAsZ = letter === "X" || (letter === "Z" && count === 5);
  if (offsetMs === 0 && printsUtcAsZ) return "Z";
  if (letter === "Z") return formatOffset(offsetMs, count === 5 ? ":" : "");
  const text = formatOffset(offsetMs, count === 3 || count === 5 ? ":" : "");
  return count === 1 ? text.replace(/00$/, "") : text;
}
