// Numbers and times for people.

export const UNKNOWN = "–";

const whole = new Intl.NumberFormat("en");
const threeDigits = new Intl.NumberFormat("en", { maximumSignificantDigits: 3 });
const twoDigits = new Intl.NumberFormat("en", { maximumSignificantDigits: 2 });
const short = new Intl.NumberFormat("en", { notation: "compact", maximumSignificantDigits: 3 });

/** Extends a formatter so that it shows a dash for a missing value. */
function known(format: (value: number) => string): (value: number | null | undefined) => string {
  return (value) => (value === null || value === undefined ? UNKNOWN : format(value));
}

export const count = known((value) => whole.format(value));
export const perSecond = known((value) => `${(value < 10 ? twoDigits : short).format(value)}/s`);
export const percent = known((share) => `${Math.round(100 * share)} %`);

export const bytes = known((value) => {
  const power = Math.min(5, Math.floor(Math.log10(Math.max(1, value)) / 3));
  return `${threeDigits.format(value / 1000 ** power)} ${["B", "kB", "MB", "GB", "TB", "PB"][power]}`;
});
export const byteRate = known((value) => `${bytes(value)}/s`);

export const seconds = known((value) => {
  if (value < 10) return `${Math.round(value * 10) / 10} s`;
  if (value < 120) return `${Math.round(value)} s`;
  if (value < 7_200) return `${Math.round(value / 60)} min`;
  return value < 172_800 ? `${Math.round(value / 3_600)} h` : `${Math.round(value / 86_400)} d`;
});
export const millis = known((value) =>
  value < 1000 ? `${threeDigits.format(Math.round(value * 100) / 100)} ms` : seconds(value / 1000),
);

export function plural(number: number, noun: string): string {
  return `${count(number)} ${noun}${number === 1 ? "" : "s"}`;
}

/** `2026-11-21 09:30:00.000` in the browser's zone. A producer may give a record any timestamp. */
export function time(ms: number): string {
  if (ms < 0) return UNKNOWN;
  const local = new Date(ms - new Date(ms).getTimezoneOffset() * 60_000);
  return Number.isNaN(local.getTime()) ? String(ms) : local.toISOString().slice(0, -1).replace("T", " ");
}

export function clock(ms: number): string {
  return time(ms).slice(11, 19);
}
