import type { CronDialect } from "../api";
import { dialectAdvice, translateCron } from "./dialects";
import { occurrencesOf } from "./occurrences";

/** The first three occurrences from Thursday, 1 January 2026, without their year and second. */
function firstTimes(cron: string, dialect: CronDialect): string[] {
  const next = occurrencesOf({ cron: translateCron(cron, dialect), timeZone: "UTC" });
  let timeMs = Date.parse("2026-01-01T00:00:00Z") - 1;
  return [1, 2, 3].map(() => new Date((timeMs = next(timeMs))).toISOString().slice(5, 16));
}

it.each<[CronDialect, string, string[]]>([
  ["croner", "0/5 * * * *", ["01-01T00:00", "01-01T00:05", "01-01T00:10"]],
  ["croner", "0 7,20/2 * * *", ["01-01T07:00", "01-01T20:00", "01-01T22:00"]],
  ["croner", "0 0 */2 * MON", ["01-01T00:00", "01-03T00:00", "01-05T00:00"]],
  ["crontab", "0 0 */2 * MON", ["01-05T00:00", "01-19T00:00", "02-09T00:00"]],
  ["crontab", "0 0 13 * FRI", ["01-02T00:00", "01-09T00:00", "01-13T00:00"]],
  ["spring", "0 0 0 13 * FRI", ["02-13T00:00", "03-13T00:00", "11-13T00:00"]],
  ["spring", "0 0 9 ? * 2-6", ["01-01T09:00", "01-02T09:00", "01-03T09:00"]],
  ["quartz", "0 0 9 ? * 2-6", ["01-01T09:00", "01-02T09:00", "01-05T09:00"]],
  ["quartz", "0 0 9 ? * SAT-MON", ["01-03T09:00", "01-04T09:00", "01-05T09:00"]],
  ["quartz", "0 0 9 ? * 2/3", ["01-01T09:00", "01-05T09:00", "01-08T09:00"]],
  ["quartz", "0 15 10 ? * 6L 2026", ["01-30T10:15", "02-27T10:15", "03-27T10:15"]],
  ["quartz", "0 15 10 ? * 6#3", ["01-16T10:15", "02-20T10:15", "03-20T10:15"]],
  ["quartz", "0 0 12 1/5 * ?", ["01-01T12:00", "01-06T12:00", "01-11T12:00"]],
  ["eventbridge", "0 12 * * ? *", ["01-01T12:00", "01-02T12:00", "01-03T12:00"]],
  ["eventbridge", "cron(0/30 18 ? * 2 *)", ["01-05T18:00", "01-05T18:30", "01-12T18:00"]],
])("reads %s's %s", (dialect, cron, times) => {
  expect(firstTimes(cron, dialect)).toEqual(times);
});

it.each(["0  */5 * * *", "0 0 9 ? * 2-6", "0 1-9/2 * * mon", "@daily"])("keeps croner's %s as it is", (cron) => {
  expect(translateCron(cron, "croner")).toBe(cron);
});

it("rejects an expression that the dialect does not have", () => {
  expect(() => translateCron("0 12 * * *", "eventbridge")).toThrow("it has 5 fields instead of 6");
  expect(() => translateCron("0 0 9 ? * 0-4", "quartz")).toThrow("0 is not a weekday from 1 to 7");
});

it.each([
  ["0 12 * * ? *", "eventbridge"],
  ["0 18 ? * MON-FRI *", "eventbridge"],
  ["0 0 9 ? * 2-6", "quartz"],
  ["0 0 */2 * MON", "crontab"],
])("advises a dialect for %s", (cron, dialect) => {
  expect(dialectAdvice(cron)).toContain(`"${dialect}"`);
});

it.each([
  "0 9 * * 1-5",
  "0 0 9 * * 1-5",
  "0 0 9 ? * MON#2",
  "0 0 12 * * ?",
  "0 0 13 * FRI",
  "0 0 */2 * +MON",
  "@daily",
])("has no advice for %s", (cron) => expect(dialectAdvice(cron)).toBeUndefined());
