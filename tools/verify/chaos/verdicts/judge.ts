// Merges the histories of all clients, checks them, and prints and stores the verdict.
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { check, fromLines, type HistoryEvent, merge, toLine } from "@moldau/history";
import type { ClientFleet } from "../client-fleet";
import { judgeMetadata, type MetadataChange, type MetadataEnd } from "./metadata-verdict";
import { settleOffsets } from "./settle-offsets";
import type { Run } from "../cluster/prepare";
import { countEvents, processRow, settleCommits, table, type VerdictRow, verdictRows } from "./verdict";

/** Result of the final reads. */
export interface Outcome {
  completed: boolean;
  detail?: string;
  tookMs: number;
  /** Adds what only the run knows to the history of the clients. */
  amend?: (events: readonly HistoryEvent[]) => HistoryEvent[];
}

/** Additional checks of a kind of run. */
export interface MoreVerdicts {
  rows: readonly VerdictRow[];
  /** Printed above the table of verdicts. */
  lines: readonly string[];
}

/**
 * Stops the cluster, writes `history.jsonl`, `verdict.txt` and `violations.json`, and prints the table.
 * Returns the exit status: 0 if every invariant held.
 */
export async function judge(
  run: Run,
  fleet: ClientFleet,
  what: string,
  outcome: Outcome,
  more?: (events: readonly HistoryEvent[]) => MoreVerdicts,
): Promise<number> {
  const files = readdirSync(fleet.historyDirectory).sort();
  const histories = files.map((name) => fromLines(readFileSync(join(fleet.historyDirectory, name), "utf8"), name));
  const recorded = settleOffsets(settleCommits(merge(histories)));
  const events: HistoryEvent[] = outcome.amend?.(recorded) ?? recorded;
  const lastMs = events.length === 0 ? 0 : Number.MAX_SAFE_INTEGER;
  events.push({ type: "final-reads", completed: outcome.completed, detail: outcome.detail, atMs: lastMs });
  writeFileSync(join(run.directory, "history.jsonl"), events.map(toLine).join(""));
  await run.cluster.stop();

  const verdicts = check(events);
  const metadata = readMetadata(fleet.metadataDirectory);
  const added = more?.(events) ?? { rows: [], lines: [] };
  const rows = [
    ...verdictRows(verdicts),
    metadata,
    processRow(run.cluster.nodes.flatMap(({ ownEnds }) => ownEnds)),
    ...added.rows,
  ];
  const counts = countEvents(events);
  const violated = verdicts.filter(({ count }) => count > 0);
  const ownEnds = run.cluster.nodes.flatMap(({ name, ownEnds }) =>
    ownEnds.map(({ how, expected }) => `${name} (${how}${expected ? "" : ", without a disk fault"})`),
  );
  const lines = [
    "",
    `seed ${run.options.seed}, durability ${run.options.durability}${run.options.mutant ? `, mutant ${run.options.mutant}` : ""}; ${what}`,
    `${counts.sends} sends, ${counts.acked} acknowledged, ${counts.read} records read, ${counts.commits} commits, ` +
      (run.transactions
        ? `${counts.transactions.committed} transactions committed, ${counts.transactions.aborted} aborted, `
        : "") +
      `${counts.committedReads} reads of committed offsets; final reads took ${(outcome.tookMs / 1000).toFixed(1)} s`,
    ...(ownEnds.length > 0 ? [`ended unexpectedly and were restarted: ${ownEnds.join(", ")}`] : []),
    ...run.skipped.map(({ name, why }) => `SKIPPED ${name}: ${why}`),
    "",
    ...(added.lines.length > 0 ? [...added.lines, ""] : []),
    table(
      ["invariant", "checked", "violations", "verdict"],
      rows
        .filter(({ verdict }) => verdict !== "not looked at")
        .map((row) => [row.invariant, row.checked, row.violations, row.verdict]),
    ),
    ...violated.flatMap(({ violations, count }) => [
      "",
      ...violations.slice(0, 5).map(({ invariant, message }) => `${invariant}: ${message}`),
      ...(count > 5 ? [`… and ${count - 5} more`] : []),
    ]),
    ...metadata.messages.map((message) => `${metadata.invariant}: ${message}`),
    "",
  ];
  process.stdout.write(`${lines.join("\n")}\n`);
  writeFileSync(join(run.directory, "verdict.txt"), lines.join("\n"));
  writeFileSync(join(run.directory, "violations.json"), JSON.stringify(violated, undefined, 1));
  return rows.some(({ verdict }) => verdict === "VIOLATED") ? 1 : 0;
}

function readMetadata(directory: string): ReturnType<typeof judgeMetadata> {
  const changes: MetadataChange[] = [];
  let end: MetadataEnd | undefined;
  for (const name of readdirSync(directory)) {
    // The last line of a killed client may be incomplete; then it has no line end.
    const lines = readFileSync(join(directory, name), "utf8").split("\n").slice(0, -1);
    for (const line of lines) {
      const event = JSON.parse(line) as MetadataChange | MetadataEnd;
      if (event.type === "metadata-end") end = event;
      else changes.push(event);
    }
  }
  return judgeMetadata(changes, end);
}
