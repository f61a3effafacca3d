// What the SQL page shows of a script, as a function of the events of the server's response.
import {
  RESULT_ROWS_MAX,
  type ResultColumn,
  type ResultKind,
  type ResultRow,
  type ScriptEvent,
  type TextRange,
} from "@moldau/console-api";

/** The results of earlier statements are dropped, so that a long script keeps the page small. */
const STATEMENTS_MAX = 50;

export interface ResultTable {
  type: "table";
  kind: ResultKind;
  columns: ResultColumn[];
  /** Least recently changed first. `order` is the position of the row's first version. */
  rows: (ResultRow & { order: number })[];
  count: number;
}

export type ResultPart = ResultTable | Extract<ScriptEvent, { type: "message" | "warning" | "text" }>;

export interface StatementResult {
  at: TextRange;
  parts: ResultPart[];
}

export interface ScriptState {
  phase: "idle" | "running" | "stopped" | "done" | "failed";
  /** The editor's text when the script started. All ranges refer to it. */
  text: string;
  results: StatementResult[];
  statementCount: number;
  error?: { text: string; at?: TextRange | undefined };
  tookMs?: number;
}

const NO_TABLE: ResultTable = { type: "table", kind: "list", columns: [], rows: [], count: 0 };

export const idle: ScriptState = { phase: "idle", text: "", results: [], statementCount: 0 };

/** Returns the state after an event, in whatever order events come. `shift` is where the script begins in the editor. */
export function applied(state: ScriptState, event: ScriptEvent, shift: number): ScriptState {
  if (state.phase !== "running") return state;
  const shifted = ({ start, end }: TextRange) => ({ start: start + shift, end: end + shift });
  const { results } = state;
  const { at, parts } = results.at(-1) ?? { at: shifted({ start: 0, end: 0 }), parts: [] };
  const withParts = (changed: ResultPart[]) => ({
    ...state,
    results: [...results.slice(0, -1), { at, parts: changed }],
  });
  switch (event.type) {
    case "statement":
      return {
        ...state,
        results: [...results, { at: shifted(event.at), parts: [] }].slice(-STATEMENTS_MAX),
        statementCount: state.statementCount + 1,
      };
    case "message":
    case "warning":
    case "text":
      return withParts([...parts, event]);
    case "columns":
      return withParts([...parts, { ...NO_TABLE, kind: event.kind, columns: event.columns }]);
    case "rows": {
      // Warnings may have come since the table began.
      const table = parts.findLast((part) => part.type === "table");
      if (table === undefined) return withParts([...parts, withRows(NO_TABLE, event)]);
      return withParts(parts.with(parts.indexOf(table), withRows(table, event)));
    }
    case "heartbeat":
      return state;
    case "error":
      return { ...state, phase: "failed", error: { text: event.text, at: event.at && shifted(event.at) } };
    case "end":
      return { ...state, phase: "done" };
  }
}

/** Adds rows to a table. A row with a known id replaces its earlier version, and keeps its `order`. */
function withRows(table: ResultTable, { rows, count }: { rows: ResultRow[]; count: number }): ResultTable {
  const byId = new Map(table.rows.map((row) => [row.id, row]));
  rows.forEach((row, i) => {
    const order = byId.get(row.id)?.order ?? table.count + i;
    byId.delete(row.id);
    byId.set(row.id, { ...row, order });
  });
  return { ...table, rows: [...byId.values()].slice(-RESULT_ROWS_MAX), count: table.count + count };
}
