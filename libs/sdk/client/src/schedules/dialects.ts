// Translates the cron expressions of other schedulers into croner's syntax. A schedule stores the translation, so instances of every
// release read it in the same way.
// Sources: crontab(5), Quartz's CronExpression, Spring's CronExpression, and the cron expressions of Amazon EventBridge.
import type { CronDialect } from "../api";

const FIELD_NAMES = ["second", "minute", "hour", "day", "month", "weekday", "year"] as const;
type FieldName = (typeof FIELD_NAMES)[number];
type Fields = Partial<Record<FieldName, string>>;

const LAST_VALUES: Record<FieldName, number> = {
  second: 59,
  minute: 59,
  hour: 23,
  day: 31,
  month: 12,
  weekday: 7,
  year: 9999,
};
const WEEKDAYS = ["SUN", "MON", "TUE", "WED", "THU", "FRI", "SAT"];

const FIVE_FIELDS = FIELD_NAMES.slice(1, 6);
const SIX_FIELDS = FIELD_NAMES.slice(0, 6);

interface Rules {
  /** The orders of fields that the dialect accepts. */
  readonly layouts: readonly (readonly FieldName[])[];
  /** Whether Sunday is 1 instead of 0. */
  readonly countsFromOne?: boolean;
  /** Whether a date must match both fields, if both restrict it. Otherwise either field suffices. */
  needsBoth?(day: string, weekday: string): boolean;
}

const DIALECTS: Record<CronDialect, Rules> = {
  croner: { layouts: [FIVE_FIELDS, SIX_FIELDS, FIELD_NAMES] },
  crontab: { layouts: [FIVE_FIELDS], needsBoth: (day, weekday) => day.startsWith("*") || weekday.startsWith("*") },
  spring: { layouts: [SIX_FIELDS], needsBoth: () => true },
  quartz: { layouts: [SIX_FIELDS, FIELD_NAMES], countsFromOne: true },
  eventbridge: { layouts: [FIELD_NAMES.slice(1)], countsFromOne: true },
};

export const CRON_DIALECTS = Object.keys(DIALECTS) as CronDialect[];

/**
 * Returns the expression in croner's syntax. An expression that croner accepts stays unchanged in the dialect `croner`.
 * @throws Error if the expression has the wrong number of fields, or an invalid weekday
 */
export function translateCron(cron: string, dialect: CronDialect): string {
  const isNickname = cron.trim().startsWith("@");
  if (isNickname || (dialect === "croner" && !cron.includes("/"))) return cron;
  const rules = DIALECTS[dialect];
  const fields = splitFields(dialect === "eventbridge" ? cron.replace(/^\s*cron\((.*)\)\s*$/, "$1") : cron, rules);
  if (rules.countsFromOne) fields.weekday = fromQuartzWeekdays(fields.weekday!);
  if (restrictsBoth(fields) && rules.needsBoth?.(fields.day!, fields.weekday!)) fields.weekday = `+${fields.weekday}`;
  // croner has a year only after a second.
  if (fields.year !== undefined) fields.second ??= "0";
  const names = FIELD_NAMES.filter((name) => name in fields);
  const translated = names.map((name) => withExplicitRanges(fields[name]!, LAST_VALUES[name])).join(" ");
  return translated === wordsOf(cron).join(" ") ? cron : translated;
}

/** Advice for an expression without a dialect that another scheduler would read differently. */
export function dialectAdvice(cron: string): string | undefined {
  const words = wordsOf(cron);
  if (words.length === 6 && (words[2] === "?" || words[4] === "?"))
    return 'it looks like an expression of Amazon EventBridge, but its first field is read as the second; set dialect to "eventbridge"';
  if (words.length > 5 && words.includes("?") && /(?<![#/])\d/.test(words[5]!))
    return 'its weekdays are counted from Sunday as 0, whereas Quartz counts from 1; use names such as MON, or set dialect to "quartz" or "spring"';
  const [, , day = "", , weekday = ""] = words;
  if (
    words.length === 5 &&
    !weekday.startsWith("+") &&
    restrictsBoth({ day, weekday }) &&
    DIALECTS.crontab.needsBoth!(day, weekday)
  )
    return 'it runs if either the day or the weekday matches, whereas crontab needs both; set dialect to "crontab" or "croner"';
  return undefined;
}

function wordsOf(cron: string): string[] {
  return cron.trim().split(/\s+/);
}

function splitFields(cron: string, { layouts }: Rules): Fields {
  const words = wordsOf(cron);
  const layout = layouts.find(({ length }) => length === words.length);
  if (layout === undefined)
    throw new Error(`it has ${words.length} fields instead of ${layouts.map(({ length }) => length).join(" or ")}`);
  return Object.fromEntries(layout.map((name, index) => [name, words[index]]));
}

function restrictsBoth({ day, weekday }: Fields): boolean {
  return [day, weekday].every((field) => field !== "*" && field !== "?");
}

/** Writes `0/5` as `0-59/5`, because croner accepts a step only after a range. */
function withExplicitRanges(field: string, lastValue: number): string {
  return field.replace(/(?<=^|[,+])(\w+)\//g, `$1-${lastValue}/`);
}

function fromQuartzWeekdays(field: string): string {
  if (field === "*" || field === "?") return field;
  return field.toUpperCase().split(",").flatMap(fromQuartzItem).join();
}

function fromQuartzItem(item: string): string[] {
  if (item === "L") return ["SAT"];
  const nth = /^(\w+?)(?:L|#(\d))$/.exec(item);
  if (nth) return [`${WEEKDAYS[quartzWeekdayIndex(nth[1]!)]}#${nth[2] ?? "L"}`];
  const range = /^(\*|\w+)(?:-(\w+))?(?:\/([1-7]))?$/.exec(item);
  if (!range) throw new Error(`${item} is not a weekday`);
  const [, from, to, step] = range;
  const first = from === "*" ? 0 : quartzWeekdayIndex(from!);
  const isOpen = from === "*" || step !== undefined;
  const last = quartzWeekdayIndex(to ?? (isOpen ? "SAT" : from!));
  // A range such as FRI-MON continues in the next week.
  const days = [...WEEKDAYS, ...WEEKDAYS].slice(first, first + ((last - first + 7) % 7) + 1);
  return days.filter((_, index) => index % Number(step ?? 1) === 0);
}

function quartzWeekdayIndex(text: string): number {
  const index = /^[1-7]$/.test(text) ? Number(text) - 1 : WEEKDAYS.indexOf(text);
  if (index < 0) throw new Error(`${text} is not a weekday from 1 to 7, or from SUN to SAT`);
  return index;
}
