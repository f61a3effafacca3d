// Translates the cron expressions of other schedulers into the syntax that a schedule stores: croner's, and `L-2` or `L-2W` as a day.
// Sources: crontab(5), Quartz's CronExpression, Spring's CronExpression, and the cron expressions of Amazon EventBridge.
// `npm run verify -- cron-dialects` compares the results with Quartz and Spring.
import type { CronDialect } from "../api";

const FIELD_NAMES = ["second", "minute", "hour", "day", "month", "weekday", "year"] as const;
type FieldName = (typeof FIELD_NAMES)[number];
type Fields = Partial<Record<FieldName, string>>;

const BOUNDS: Record<FieldName, readonly [first: number, last: number]> = {
  second: [0, 59],
  minute: [0, 59],
  hour: [0, 23],
  day: [1, 31],
  month: [1, 12],
  weekday: [0, 7],
  year: [1970, 9999],
};
const MONTHS = ["JAN", "FEB", "MAR", "APR", "MAY", "JUN", "JUL", "AUG", "SEP", "OCT", "NOV", "DEC"];
const WEEKDAYS = ["SUN", "MON", "TUE", "WED", "THU", "FRI", "SAT"];

const FIVE_FIELDS = FIELD_NAMES.slice(1, 6);
const SIX_FIELDS = FIELD_NAMES.slice(0, 6);

/** A value, a range or a wildcard, with an optional step. */
const RANGE = /^(\*|\w*)(?:-(\w+))?(?:\/(\d+))?$/;

interface Rules {
  /** The orders of fields that the dialect accepts. */
  readonly layouts: readonly (readonly FieldName[])[];
  /** Whether the original demands `?` for either the day or the weekday. */
  readonly needsQuestionMark?: boolean;
  /** Rewrites an item of a field's list. */
  rewrite(item: string, field: FieldName): string;
  /** Whether a date must match both fields, if both restrict it. Otherwise either field suffices. */
  needsBoth?(day: string, weekday: string): boolean;
}

const DIALECTS: Record<CronDialect, Rules> = {
  croner: { layouts: [FIVE_FIELDS, SIX_FIELDS, FIELD_NAMES], rewrite: fromCrontab },
  crontab: {
    layouts: [FIVE_FIELDS],
    rewrite: fromCrontab,
    needsBoth: (day, weekday) => day.startsWith("*") || weekday.startsWith("*"),
  },
  spring: { layouts: [SIX_FIELDS], rewrite: fromSpring, needsBoth: () => true },
  quartz: { layouts: [SIX_FIELDS, FIELD_NAMES], needsQuestionMark: true, rewrite: fromQuartz },
  eventbridge: { layouts: [FIELD_NAMES.slice(1)], needsQuestionMark: true, rewrite: fromQuartz },
};

export const CRON_DIALECTS = Object.keys(DIALECTS) as CronDialect[];

/**
 * Returns the expression in the stored syntax. An expression that croner accepts stays unchanged in the dialect `croner`.
 * @throws Error if the dialect does not have the expression. croner finds the remaining errors in the result.
 */
export function translateCron(cron: string, dialect: CronDialect): string {
  if (cron.trim().startsWith("@")) return cron;
  const rules = DIALECTS[dialect];
  const fields = splitFields(cron, dialect);
  const { day, weekday } = fields as Required<Fields>;
  const restrictsBoth = [day, weekday].every((field) => field !== "*" && field !== "?");
  if (restrictsBoth && rules.needsQuestionMark) throw new Error("it has both a day and a weekday; write ? for one");
  // croner has a year only after a second.
  if (fields.year !== undefined) fields.second ??= "0";
  const words = FIELD_NAMES.filter((name) => name in fields).map((name) => {
    const items = fields[name]!.split(",").map((item) => rules.rewrite(item, name));
    // croner would ignore a weekday beside a list of days that begins with a wildcard, and the reverse.
    const list = rules.needsBoth && items.length > 1 && items.includes("*") ? "*" : items.join();
    return name === "weekday" && restrictsBoth && rules.needsBoth?.(day, weekday) ? `+${list}` : list;
  });
  return words.join(" ") === wordsOf(cron).join(" ") ? cron : words.join(" ");
}

/** Whether the expression has the question mark that the dialect's original demands. `translateCron` also takes `*` in its place. */
export function hasNeededQuestionMark(cron: string, dialect: CronDialect): boolean {
  if (!DIALECTS[dialect].needsQuestionMark) return true;
  const { day, weekday } = splitFields(cron, dialect);
  return (day === "?") !== (weekday === "?");
}

function wordsOf(cron: string): string[] {
  return cron.trim().split(/\s+/);
}

function splitFields(cron: string, dialect: CronDialect): Fields {
  const { layouts } = DIALECTS[dialect];
  const words = wordsOf(dialect === "eventbridge" ? cron.replace(/^\s*cron\((.*)\)\s*$/, "$1") : cron);
  const layout = layouts.find(({ length }) => length === words.length);
  if (layout === undefined)
    throw new Error(`it has ${words.length} fields instead of ${layouts.map(({ length }) => length).join(" or ")}`);
  return Object.fromEntries(layout.map((name, index) => [name, words[index]]));
}

function fromCrontab(item: string, field: FieldName): string {
  if (/^L-/i.test(item)) throw new Error(`it has no offset from the last day, such as ${item}`);
  return withExplicitRange(item, field);
}

/** Writes `0/5` as `0-59/5`, because croner accepts a step only after a range. */
function withExplicitRange(item: string, field: FieldName): string {
  return item.replace(/^(\+?\w+)\//, `$1-${BOUNDS[field][1]}/`);
}

/** Spring numbers the weekdays from Monday as 1 to Sunday as 7. Sunday is also 0, which lets a range begin with it. */
function fromSpring(item: string, field: FieldName): string {
  const [, from = "", to, step] = RANGE.exec(item.toUpperCase()) ?? [];
  if (field !== "weekday" || (to ?? step) === undefined) return withExplicitRange(item, field);
  const numberOf = (text: string) => (WEEKDAYS.includes(text) ? String(WEEKDAYS.indexOf(text) || 7) : text);
  const first = from === "*" ? "1" : numberOf(from);
  if (from !== "*" && first !== "7") return withExplicitRange(item, field);
  const range = to === undefined || numberOf(to) === "7" ? `${first}-7` : `0-${numberOf(to)}`;
  return step === undefined ? range : `${range}/${step}`;
}

function fromQuartz(item: string, field: FieldName): string {
  if (item === "*" || item === "?") return item;
  if (field === "weekday") return fromQuartzWeekday(item.toUpperCase());
  const [, from, to, step] = RANGE.exec(item.toUpperCase()) ?? [];
  if (from === undefined || from === "L") return item;
  if (step !== undefined && MONTHS.includes(from)) throw ignoredStep(item);
  const [min, max] = BOUNDS[field];
  const isOpenStart = from === "" || from === "*";
  if (isOpenStart && to === undefined && step !== undefined)
    return field === "year" ? `${min}-${max}/${step}` : `*/${step}`;
  const [first, last] = [from, to].map((text = "") => MONTHS.indexOf(text) + 1 || Number.parseInt(text));
  if (field === "year" || !(first! > last!)) return withExplicitRange(item, field);
  // A range such as 20-2 continues after the field's last value, and so do its steps.
  const every = Number(step ?? 1);
  const resumed = min + ((every - ((max + 1 - first!) % every)) % every);
  const ranges = resumed > last! && last! >= min ? [`${first}-${max}`] : [`${first}-${max}`, `${resumed}-${last}`];
  return ranges.map((range) => (step === undefined ? range : `${range}/${step}`)).join();
}

/** Quartz numbers the weekdays from Sunday as 1 to Saturday as 7. */
function fromQuartzWeekday(item: string): string {
  if (item === "L") return "SAT";
  const nth = /^(\w+?)(?:L|#(\d))$/.exec(item);
  if (nth) return `${WEEKDAYS[quartzWeekdayIndex(nth[1]!)]}#${nth[2] ?? "L"}`;
  const [, from, to, step] = RANGE.exec(item) ?? [];
  if (from === undefined || !/^[1-7]$/.test(step ?? "1")) throw new Error(`${item} is not a weekday`);
  if (step !== undefined && WEEKDAYS.includes(from)) throw ignoredStep(item);
  const first = step !== undefined && (from === "*" || from === "") ? 0 : quartzWeekdayIndex(from);
  const last = quartzWeekdayIndex(to ?? (step === undefined ? from : "SAT"));
  // A range such as FRI-MON continues in the next week.
  const days = [...WEEKDAYS, ...WEEKDAYS].slice(first, first + ((last - first + 7) % 7) + 1);
  return days.filter((_, index) => index % Number(step ?? 1) === 0).join();
}

function quartzWeekdayIndex(text: string): number {
  const index = /^[1-7]$/.test(text) ? Number(text) - 1 : WEEKDAYS.indexOf(text);
  if (index < 0) throw new Error(`${text} is not a weekday from 1 to 7, or from SUN to SAT`);
  return index;
}

function ignoredStep(item: string): Error {
  return new Error(`Quartz ignores the step after the name in ${item}; write numbers, or remove the step`);
}
