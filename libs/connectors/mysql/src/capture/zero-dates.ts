import { type Log, reportIncident } from "@moldau/connect";
import { qualifiedName, type TableId } from "@moldau/connectors-change-capture";
import { incident } from "@moldau/problems";
import type { ZeroDateReplacement } from "../columns/representations";

const REMEDY = "Update those rows, or set zero.date.handling.mode to substitute.";
const CAUSES: Readonly<Record<ZeroDateReplacement, string>> = {
  default: "zero dates, which events replace with its default or the epoch, because it is NOT NULL",
  partial: "dates whose month or day is zero, which events replace with null",
  null: "zero dates, which events replace with null",
};

/** Reports the replaced dates of each column once. `0000-00-00` and null both mean that there is no date, so that is only a warning. */
export function zeroDateReporter(
  log: Log,
  table: TableId,
  topic: string,
): (column: string, replacement: ZeroDateReplacement) => void {
  const reported = { default: new Set<string>(), partial: new Set<string>(), null: new Set<string>() };
  const losses: string[] = [];
  return (column, replacement) => {
    if (reported[replacement].has(column)) return;
    reported[replacement].add(column);
    const sentence = `${qualifiedName(table)}.${column} has ${CAUSES[replacement]}.`;
    if (replacement === "null") return log.warn(`${sentence} ${REMEDY}`);
    losses.push(sentence);
    reportIncident(
      log,
      incident("zero-dates", { subject: qualifiedName(table), message: losses.join(" "), topics: [topic] }),
    );
  };
}
