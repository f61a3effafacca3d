// Parses times with the patterns of Java's DateTimeFormatter, such as `yyyy-MM-dd HH:mm`. Each element of a pattern becomes a
// `Reader`, which stores a number under its pattern letter. Named values count from 1, so AM is 1 and PM is 2, and BC is 1.
// `resolve` then combines these fields into a date and a time.
import { civilDateOf, DAY_MS, daysOf } from "../times";
import { excerpt, ValueError } from "../value-error";
import { type Element, type FieldElement, namesOf, parsePattern, weekdayOf, ZONE_LETTERS } from "./pattern";
import { instantOf, type Zone, zoneOf } from "./zones";

/** What has been read so far. */
interface Reading {
  position: number;
  /** The fields, by pattern letter. */
  fields: Map<string, number>;
  zone?: Zone;
}

/** Advances the reading, or returns false. */
type Reader = (text: string, reading: Reading) => boolean;

export interface ParsedTime {
  /** Local days since the epoch, and milliseconds since local midnight. */
  readonly days: number;
  readonly ms: number;
  readonly zone: Zone | undefined;
}

/** Compiles a pattern. Case is ignored, and absent fields are those of 1970-01-01T00:00. @throws ValueError */
export function timeParser(pattern: string, { allowsTrailingText = false } = {}): (text: string) => ParsedTime {
  const read = sequence(parsePattern(pattern));
  return (text) => {
    const reading: Reading = { position: 0, fields: new Map() };
    const isRead = read(text, reading) && (allowsTrailingText || reading.position === text.length);
    const time = isRead ? resolve(reading) : undefined;
    if (time === undefined) throw new ValueError(`${excerpt(text)} does not match the pattern ${excerpt(pattern)}`);
    return time;
  };
}

/** Works like `timeParser`, for milliseconds since the epoch. A zone in the text overrides the argument. */
export function timestampParser(pattern: string): (text: string, zone?: Zone) => number {
  const parse = timeParser(pattern);
  const utc = zoneOf("UTC");
  return (text, defaultZone = utc) => {
    const { days, ms, zone } = parse(text);
    return instantOf(days * DAY_MS + ms, zone ?? defaultZone);
  };
}

function sequence(elements: readonly Element[]): Reader {
  const readers = elements.map((element, index): Reader => {
    if (element.kind === "text") return oneOf([element.text]);
    if (element.kind === "optional") return optional(sequence(element.elements));
    if (ZONE_LETTERS.includes(element.letter)) return zoneReader(element);
    const names = namesOf(element);
    return names ? oneOf(names, element.letter) : numberReader(element, elements.slice(index + 1));
  });
  return (text, reading) => readers.every((read) => read(text, reading));
}

function optional(read: Reader): Reader {
  return (text, reading) => {
    const attempt = { ...reading, fields: new Map(reading.fields) };
    if (read(text, attempt)) Object.assign(reading, attempt);
    return true;
  };
}

function oneOf(names: readonly string[], letter?: string): Reader {
  const lowerCase = names.map((name) => name.toLowerCase());
  return (text, reading) => {
    const { position } = reading;
    const index = lowerCase.findIndex((name) => text.slice(position, position + name.length).toLowerCase() === name);
    if (index < 0) return false;
    reading.position += names[index]!.length;
    if (letter) reading.fields.set(letter, index + 1);
    return true;
  };
}

function numberReader({ letter, count }: FieldElement, following: readonly Element[]): Reader {
  const isYear = "uyY".includes(letter);
  const hasTwoDigits = count === 2 && !"DAnN".includes(letter);
  const isPaddedDayOfYear = letter === "D" && count === 3;
  const isFixed = letter === "S" || hasTwoDigits || isPaddedDayOfYear;
  // A field of variable width leaves the digits that the numeric fields directly after it need, as in yyyyMMdd.
  let reserved = 0;
  for (const next of following) {
    if (next.kind !== "field" || ZONE_LETTERS.includes(next.letter) || namesOf(next)) break;
    reserved += next.count;
  }
  const digits = /\d{0,40}/y;
  return (text, reading) => {
    digits.lastIndex = reading.position;
    const run = digits.exec(text)![0];
    const width = isFixed ? count : Math.max(count, run.length - reserved);
    if (run.length < width || (isYear && width > (count > 3 ? count : 6))) return false;
    const value = Number(letter === "S" ? run.slice(0, width).padEnd(3, "0").slice(0, 3) : run.slice(0, width));
    reading.fields.set(letter, isYear && count === 2 ? 2000 + value : value);
    reading.position += width;
    return true;
  };
}

const OFFSET = /Z|(?:GMT|UTC)?[+-]\d\d?(?::?\d\d){0,2}|GMT/iy;
const ZONE = /(?:GMT|UTC|UT)?[+-]\d\d?(?::?\d\d){0,2}|[a-z]{1,20}(?:\/[\w+-]{1,30}){0,2}/iy;

function zoneReader({ letter }: FieldElement): Reader {
  const syntax = letter === "V" || letter === "z" ? ZONE : OFFSET;
  return (text, reading) => {
    syntax.lastIndex = reading.position;
    const id = syntax.exec(text)?.[0];
    if (id === undefined) return false;
    // An offset is more exact than a region.
    reading.zone = syntax === OFFSET ? zoneOf(id) : (reading.zone ?? zoneOf(id));
    reading.position += id.length;
    return true;
  };
}

function resolve({ fields, zone }: Reading): ParsedTime | undefined {
  const days = resolveDate(fields);
  const ms = resolveTime(fields);
  if (days === undefined || ms === undefined) return undefined;
  return { days: days + Math.floor(ms / DAY_MS), ms: ms % DAY_MS, zone };
}

/**
 * Returns the days since the epoch, from the day of the year (D), the week (w), or the month and day. Returns undefined for
 * an invalid date.
 */
function resolveDate(fields: ReadonlyMap<string, number>): number | undefined {
  const written = fields.get("y") ?? fields.get("u") ?? fields.get("Y") ?? 1970;
  const year = fields.get("G") === 1 ? 1 - written : written;
  const newYear = daysOf({ year, month: 1, day: 1 });
  const weekday = fields.get("E") ?? fields.get("e") ?? fields.get("c");
  const [dayOfYear, week] = [fields.get("D"), fields.get("w")];
  if (dayOfYear !== undefined) {
    return civilDateOf(newYear + dayOfYear - 1).year === year ? newYear + dayOfYear - 1 : undefined;
  }
  if (week !== undefined && !fields.has("d")) return newYear - weekdayOf(newYear) + (week - 1) * 7 + (weekday ?? 1);
  const month = fields.get("M") ?? fields.get("L") ?? 1;
  const day = fields.get("d") ?? 1;
  if (month < 1 || month > 12 || day < 1 || day > 31) return undefined;
  // As Java does by default, a day beyond the end of the month is its last day.
  const overflow = daysOf({ year, month, day });
  const days = civilDateOf(overflow).month === month ? overflow : overflow - civilDateOf(overflow).day;
  return weekday !== undefined && fields.has("d") && weekday !== weekdayOf(days) ? undefined : days;
}

/**
 * Returns the milliseconds since midnight, or undefined for an invalid time. A and N are the milliseconds and nanoseconds of
 * the day.
 */
function resolveTime(fields: ReadonlyMap<string, number>): number | undefined {
  const clockHour = fields.get("h") ?? fields.get("K") ?? 0;
  const fromClock = (clockHour % 12) + (fields.get("a") === 2 ? 12 : 0);
  const hour = fields.get("H") ?? (fields.get("k") === 24 ? 0 : fields.get("k")) ?? fromClock;
  const minute = fields.get("m") ?? 0;
  const second = fields.get("s") ?? 0;
  const fraction = fields.get("S") ?? Math.floor((fields.get("n") ?? 0) / 1e6);
  const ofDay = fields.get("A") ?? Math.floor((fields.get("N") ?? 0) / 1e6);
  const ms = ofDay || ((hour * 60 + minute) * 60 + second) * 1000 + fraction;
  return clockHour > 12 || minute > 59 || second > 59 || fraction > 999 || ms > DAY_MS ? undefined : ms;
}
