// Turns findings and histories into a table of verdicts.
import { type CommitEvent, type HistoryEvent, type Verdict } from "@moldau/history";

/**
 * Keeps one event for each commit. A client records a commit as unknown before the request and again after the answer; only the
 * latter counts. (For sends the checkers do this, by sequence.)
 */
export function settleCommits(events: readonly HistoryEvent[]): HistoryEvent[] {
  const keyOf = (event: CommitEvent) => `${event.process} ${event.group} ${event.partition} ${event.invokeMs}`;
  const known = new Set<string>();
  for (const event of events) {
    if (event.type === "commit" && event.outcome.kind !== "unknown") known.add(keyOf(event));
  }
  return events.filter(
    (event) => event.type !== "commit" || event.outcome.kind !== "unknown" || !known.has(keyOf(event)),
  );
}

export interface VerdictRow {
  invariant: string;
  checked: number;
  violations: number;
  verdict: "held" | "VIOLATED" | "not looked at";
}

/** A verdict for each invariant. Without any checked event it is not "held" but "not looked at". */
export function verdictRows(verdicts: readonly Verdict[]): VerdictRow[] {
  return verdicts.map(({ invariant, checked, count }) => ({
    invariant,
    checked,
    violations: count,
    verdict: count > 0 ? "VIOLATED" : checked > 0 ? "held" : "not looked at",
  }));
}

/** A process may end by itself only while its disk has a fault. */
export function processRow(ends: readonly { expected: boolean }[]): VerdictRow {
  const violations = ends.filter(({ expected }) => !expected).length;
  return {
    invariant: "process-goes-on",
    checked: ends.length,
    violations,
    verdict: violations > 0 ? "VIOLATED" : "held",
  };
}

/** Aligns the columns; numbers are right-aligned. */
export function table(head: readonly string[], rows: readonly (readonly (string | number)[])[]): string {
  const widths = head.map((title, at) => Math.max(title.length, ...rows.map((row) => String(row[at]).length)));
  const line = (cells: readonly (string | number)[]) =>
    cells
      .map((cell, at) => (typeof cell === "number" ? String(cell).padStart(widths[at]!) : cell.padEnd(widths[at]!)))
      .join("  ")
      .trimEnd();
  return [line(head), widths.map((width) => "-".repeat(width)).join("  "), ...rows.map(line)].join("\n");
}

/** Totals of the clients' operations, for the summary. */
export function countEvents(events: readonly HistoryEvent[]): {
  sends: number;
  acked: number;
  read: number;
  commits: number;
  committedReads: number;
  transactions: { committed: number; aborted: number };
} {
  const acked = new Set<string>();
  const sent = new Set<string>();
  let read = 0;
  let commits = 0;
  let committedReads = 0;
  const transactions = { committed: 0, aborted: 0 };
  for (const event of events) {
    if (event.type === "send") {
      sent.add(`${event.producer} ${event.sequence}`);
      if (event.outcome.kind === "acked") acked.add(`${event.producer} ${event.sequence}`);
    } else if (event.type === "poll") read += event.records.length;
    else if (event.type === "commit" && event.outcome.kind === "acked") commits++;
    else if (event.type === "committed-read") committedReads++;
    else if (event.type === "transaction" && event.outcome.kind !== "unknown") transactions[event.outcome.kind]++;
  }
  return { sends: sent.size, acked: acked.size, read, commits, committedReads, transactions };
}
