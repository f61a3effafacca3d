// Reads a cron expression in its dialect. Without one, the expression must mean the same to every scheduler that accepts it.
import { BoundedMap } from "@moldau/base";
import type { CronDialect } from "../api";
import { CRON_DIALECTS, hasNeededQuestionMark, translateCron } from "./dialects";
import { occurrencesOf } from "./occurrences";

/** Dialects differ in their weekdays, in how they combine them with days, and in their years, which so many dates show. */
const DATES_COMPARED = 100;
const EXPRESSIONS_MAX = 10_000;
/** A process may start thousands of schedules with one expression. */
const unambiguous = new BoundedMap<string, string>(EXPRESSIONS_MAX);

/**
 * Returns the expression in the stored syntax.
 * @throws Error with the reason why it is invalid
 */
export function readCron(cron: string, dialect: CronDialect | undefined): string {
  // croner would accept a date, and every start of the program after that date would then fail.
  if (cron.includes(":")) throw new Error("for a single job at a given time, send a record with delayMs");
  if (dialect !== undefined) return validated(translateCron(cron, dialect));
  const translated = unambiguous.get(cron) ?? readWithoutDialect(cron);
  unambiguous.set(cron, translated);
  return translated;
}

function readWithoutDialect(cron: string): string {
  const readings = new Map<CronDialect, string>();
  let problem: Error | undefined;
  for (const dialect of CRON_DIALECTS) {
    try {
      if (hasNeededQuestionMark(cron, dialect)) readings.set(dialect, validated(translateCron(cron, dialect)));
    } catch (error) {
      if (dialect === "croner") problem = error as Error;
    }
  }
  const remedy = `set dialect to ${[...readings.keys()].map((dialect) => `"${dialect}"`).join(" or ")}`;
  if (problem !== undefined) throw readings.size === 0 ? problem : new Error(`${problem.message}; ${remedy}`);
  const texts = new Set(readings.values());
  if (texts.size > 1 && new Set(texts.values().map(meaningOf)).size > 1)
    throw new Error(`schedulers run it at different times; ${remedy}`);
  return readings.get("croner")!;
}

function validated(cron: string): string {
  occurrencesOf({ cron, timeZone: "UTC" })(0);
  return cron;
}

/** The fields for the time of day, and the first dates. */
function meaningOf(cron: string): string {
  const words = cron.trim().split(/\s+/);
  const time = words.splice(0, words.length === 5 ? 2 : 3);
  const next = occurrencesOf({ cron: `0 0 0 ${words.join(" ")}`, timeZone: "UTC" });
  const datesMs = [0];
  while (datesMs.length <= DATES_COMPARED && datesMs.at(-1)! < Infinity) datesMs.push(next(datesMs.at(-1)!));
  return [...time, ...datesMs].join(" ");
}
