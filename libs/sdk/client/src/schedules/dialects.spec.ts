import type { CronDialect } from "../api";
import { translateCron } from "./dialects";
import { occurrencesOf } from "./occurrences";
import { readCron } from "./read-cron";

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
  ["spring", "0 0 0 * * */2", ["01-02T00:00", "01-04T00:00", "01-05T00:00"]],
  ["spring", "0 0 0 L-3,1 * *", ["01-01T00:00", "01-28T00:00", "02-01T00:00"]],
  ["quartz", "0 0 0 L-2 * ?", ["01-29T00:00", "02-26T00:00", "03-29T00:00"]],
  ["quartz", "0 0 0 L-2W * ?", ["01-29T00:00", "02-26T00:00", "03-30T00:00"]],
  ["quartz", "0 0 0 15 NOV-FEB ?", ["01-15T00:00", "02-15T00:00", "11-15T00:00"]],
  ["quartz", "0 /5 0 * * ?", ["01-01T00:00", "01-01T00:05", "01-01T00:10"]],
  ["quartz", "0 0 21-4/2 * * ?", ["01-01T01:00", "01-01T03:00", "01-01T21:00"]],
  ["eventbridge", "0 23-1 * * ? *", ["01-01T00:00", "01-01T01:00", "01-01T23:00"]],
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
  ["0 0 0 13 * FRI", "spring"],
  ["0 0 0 * * */2", "spring"],
  ["0 0 0 L-2 * ?", "quartz"],
])("rejects %s until a dialect is named", (cron, dialect) => {
  expect(() => readCron(cron, undefined)).toThrow(new RegExp(`set dialect to .*"${dialect}"`));
  expect(() => readCron(cron, dialect as CronDialect)).not.toThrow();
});

it.each([
  "0 9 * * 1-5",
  "0 0 9 * * 1-5",
  "0 0 9 ? * MON#2",
  "0 0 9 ? * MON-FRI",
  "0 0 12 * * ?",
  "0 0 13 * FRI",
  "0 0 */2 * +MON",
  "*/10 * * * * *",
  "@daily",
])("needs no dialect for %s", (cron) => expect(readCron(cron, undefined)).toBe(cron));

it("counts from the last day in the schedule's time zone, and ends if no month has the day", () => {
  const next = (cron: string) => occurrencesOf({ cron, timeZone: "Pacific/Auckland" })(Date.parse("2028-02-02T00:00Z"));
  expect(next("0 0 0 L-1 * ?")).toBe(Date.parse("2028-02-28T00:00+13:00"));
  expect(next("0 0 0 L-30 2 ?")).toBe(Infinity);
});
