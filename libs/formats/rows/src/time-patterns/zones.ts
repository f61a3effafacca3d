// Time zones, with the offsets of Temporal and the names of Intl.
import { DAY_MS } from "../times";
import { excerpt, ValueError } from "../value-error";

export interface Zone {
  readonly id: string;
  /** Returns the milliseconds to add to an instant to get the local time. */
  offsetMs(instant: number): number;
  name(instant: number, style: "short" | "long"): string;
}

/** As in Java, an abbreviation names a region with its daylight saving time, so PST in July is UTC-7. */
const ABBREVIATIONS: ReadonlyMap<string, string> = new Map(
  [
    "America/Los_Angeles PST PDT",
    "America/Denver MST MDT",
    "America/Chicago CST CDT",
    "America/New_York EST EDT",
    "America/Anchorage AKST AKDT",
    "Pacific/Honolulu HST",
    "Europe/London BST",
    "Europe/Lisbon WET WEST",
    "Europe/Paris CET CEST",
    "Europe/Athens EET EEST",
    "Europe/Moscow MSK",
    "Asia/Kolkata IST",
    "Asia/Tokyo JST",
    "Asia/Seoul KST",
    "Australia/Sydney AEST AEDT",
    "Pacific/Auckland NZST NZDT",
  ].flatMap((line) => {
    const [region, ...names] = line.split(" ");
    return names.map((name) => [name, region!] as const);
  }),
);

/** Each English locale abbreviates only the zones of its own part of the world. */
const LOCALES = ["en-US", "en-GB", "en-AU", "en-IN"];
/** The range of JavaScript's dates. */
const INSTANT_MAX = 8.64e15;

/** The regions, by upper-case ID. Only valid IDs are kept, so the database bounds the size. */
const regions = new Map<string, Zone>();

/**
 * Returns the zone for an offset such as `+02:00`, a region such as `Europe/Paris`, or an abbreviation such as `CET`.
 * @throws ValueError
 */
export function zoneOf(id: string): Zone {
  const upper = id.toUpperCase();
  if (["Z", "UT", "UTC", "GMT"].includes(upper)) return fixedZone(0, upper);
  const offsetMs = parseOffset(upper.replace(/^(UTC|UT|GMT)/, ""));
  if (offsetMs !== undefined) return fixedZone(offsetMs);
  if (!regions.has(upper)) regions.set(upper, region(ABBREVIATIONS.get(upper) ?? id));
  return regions.get(upper)!;
}

export function fixedZone(offsetMs: number, id = offsetMs === 0 ? "Z" : formatOffset(offsetMs, ":")): Zone {
  return { id, offsetMs: () => offsetMs, name: () => id };
}

/** `+2`, `+02`, `+0200`, `+02:00` or `+02:00:00`. */
export function parseOffset(text: string): number | undefined {
  const parts = /^([+-])(\d\d?)(?::?([0-5]\d)(?::?([0-5]\d))?)?$/.exec(text);
  if (parts === null || Number(parts[2]) > 18) return undefined;
  const [, sign, hours, minutes = "0", seconds = "0"] = parts;
  return (sign === "-" ? -1000 : 1000) * (Number(hours) * 3600 + Number(minutes) * 60 + Number(seconds)) + 0;
}

export function formatOffset(offsetMs: number, separator: string): string {
  const minutes = Math.floor(Math.abs(offsetMs) / 60_000);
  const parts = [Math.floor(minutes / 60), minutes % 60].map((part) => String(part).padStart(2, "0"));
  return (offsetMs < 0 ? "-" : "+") + parts.join(separator);
}

/** Unlike Temporal, Intl accepts Java's IDs such as `CTT`, and rejects a timestamp in place of an ID. @throws ValueError */
function standardIdOf(id: string): string {
  try {
    return new Intl.DateTimeFormat("en-US", { timeZone: id }).resolvedOptions().timeZone;
  } catch {
    throw new ValueError(`${excerpt(id)} is not a time zone such as UTC, +02:00 or Europe/Paris`);
  }
}

function withinRange(instant: number): number {
  return Math.max(-INSTANT_MAX, Math.min(INSTANT_MAX, Math.floor(instant)));
}

function region(id: string): Zone {
  const formats = new Map<string, Intl.DateTimeFormat>();
  const nameAt = (instant: number, locale: string, timeZoneName: "short" | "long" | "longOffset") => {
    const key = locale + timeZoneName;
    if (!formats.has(key)) formats.set(key, new Intl.DateTimeFormat(locale, { timeZone: id, timeZoneName }));
    const parts = formats.get(key)!.formatToParts(withinRange(instant));
    return parts.find(({ type }) => type === "timeZoneName")!.value;
  };
  const standardId = standardIdOf(id);
  // Java has the zones of System V, and Temporal lacks them.
  const lookUp = standardId.startsWith("SystemV/")
    ? (instant: number) => parseOffset(nameAt(instant, "en-US", "longOffset").slice(3)) ?? 0
    : (instant: number) =>
        Temporal.Instant.fromEpochMilliseconds(withinRange(instant)).toZonedDateTimeISO(standardId).offsetNanoseconds /
        1e6;
  // A look-up takes microseconds, so the offsets at the starts of recent days are kept.
  const dayStarts = new Map<number, number>();
  const atStartOf = (day: number) => {
    if (dayStarts.size > 400) dayStarts.clear();
    if (!dayStarts.has(day)) dayStarts.set(day, lookUp(day * DAY_MS));
    return dayStarts.get(day)!;
  };
  return {
    id,
    offsetMs(instant) {
      const day = Math.floor(instant / DAY_MS);
      const offsetMs = atStartOf(day);
      return offsetMs === atStartOf(day + 1) ? offsetMs : lookUp(instant);
    },
    name(instant, style) {
      for (const locale of LOCALES) {
        const name = nameAt(instant, locale, style);
        if (!/^GMT./.test(name)) return name;
      }
      const abbreviation = style === "short" ? [...ABBREVIATIONS].find(([, region]) => region === id)?.[0] : undefined;
      return abbreviation ?? `GMT${formatOffset(lookUp(instant), ":")}`;
    },
  };
}

/**
 * Converts a local time in a zone to milliseconds since the epoch. As in Java, a local time that occurs twice is the earlier
 * instant, and one in a gap moves forward by the gap.
 */
export function instantOf(localMs: number, zone: Zone): number {
  const before = zone.offsetMs(localMs - DAY_MS);
  if (zone.offsetMs(localMs - before) === before) return localMs - before;
  const after = zone.offsetMs(localMs + DAY_MS);
  return localMs - (zone.offsetMs(localMs - after) === after ? after : before);
}
