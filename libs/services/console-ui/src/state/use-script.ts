import {
  RESULT_ROWS_MAX,
  type ResultColumn,
  type ResultKind,
  type ResultRow,
  type ScriptEvent,
  type ScriptRequest,
  type TextRange,
} from "@moldau/console-api";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { ApiError, events, runScript } from "./api";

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

const idle: ScriptState = { phase: "idle", text: "", results: [], statementCount: 0 };

/** Runs a part of the editor's text. Starting another script, or leaving the page, stops the running one. */
export function useScript() {
  const [state, setState] = useState(idle);
  const running = useRef<AbortController | null>(null);
  useLayoutEffect(() => () => running.current?.abort(), []);
  const start = async (text: string, part: TextRange, offsetReset: ScriptRequest["offsetReset"]) => {
    running.current?.abort();
    const { signal } = (running.current = new AbortController());
    const startMs = performance.now();
    let now: ScriptState = { ...idle, phase: "running", text };
    setState(now);
    let problem = "The connection to the console was lost.";
    try {
      for await (const event of runScript({ script: text.slice(part.start, part.end), offsetReset }, signal)) {
        if (signal.aborted) break;
        setState((now = applied(now, event, part.start)));
      }
    } catch (error) {
      if (error instanceof ApiError) problem = error.message;
    }
    // The list of sources may have changed.
    events.dispatchEvent(new Event("changed"));
    if (signal.aborted) return;
    if (now.phase === "running") now = { ...now, phase: "failed", error: { text: problem } };
    setState({ ...now, tookMs: performance.now() - startMs });
  };
  const stop = () => {
    running.current?.abort();
    setState((now) => (now.phase === "running" ? { ...now, phase: "stopped" } : now));
  };
  return { state, start, stop };
}

/** Returns the state after an event of the server's response. `shift` is where the script begins in the editor. */
function applied(state: ScriptState, event: ScriptEvent, shift: number): ScriptState {
  const shifted = ({ start, end }: TextRange) => ({ start: start + shift, end: end + shift });
  const { results } = state;
  const parts = results.at(-1)?.parts ?? [];
  const withParts = (changed: ResultPart[]) => ({
    ...state,
    results: results.with(-1, { ...results.at(-1)!, parts: changed }),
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
      return withParts([...parts, { ...event, type: "table", rows: [], count: 0 }]);
    case "rows":
      return withParts(parts.with(-1, withRows(parts.at(-1) as ResultTable, event)));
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
