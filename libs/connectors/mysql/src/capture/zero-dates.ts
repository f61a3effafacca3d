import { type Log, reportIncident } from "@moldau/connect";
import { qualifiedName, type TableId } from "@moldau/connectors-change-capture";
import type { ZeroDateReplacement } from "../columns/representations";

const REMEDY = "Update those rows, or set zero.date.handling.mode to substitute.";
const CAUSES: Readonly<Record<ZeroDateReplacement, string>> = {
  default: "zero dates, which events replace with its default or the epoch, because it is NOT NULL",
  partial: "dates whose month or day is zero, which events replace with null",
  null: "zero dates, which events replace with null",
};

/** Reports a table's replaced dates once. `0000-00-00` and null both mean that there is no date, so that is only a warning. */
export function zeroDateReporter(
  log: Log,
  table: TableId,
  topic: string,
): (column: string, replacement: ZeroDateReplacement) => void {
  let [hasWarning, hasIncident] = [false, false];
  return (column, replacement) => {
    if (replacement === "null" ? hasWarning : hasIncident) return;
    const message = `${qualifiedName(table)}.${column} has ${CAUSES[replacement]}.`;
    if (replacement === "null") {
      hasWarning = true;
      log.warn(`${message} ${REMEDY}`);
    } else {
      hasIncident = true;
      const repair = `${REMEDY} Then acknowledge the incident.`;
      reportIncident(log, { key: `zero-dates:${qualifiedName(table)}`, message, repair, topics: [topic] });
    }
  };
}
