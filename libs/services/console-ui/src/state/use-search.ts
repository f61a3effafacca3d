import { type Position, type Range, RECORD_ROWS_MAX, type RecordRow, type SearchRequest } from "@moldau/console-api";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { type ApiError, problemOf, search } from "./api";

const ROWS_A_STEP = 50;

export interface Search {
  /** "paused": a step has found its rows, and `more` continues. "stopped": the user or an error has ended the search. */
  phase: "running" | "paused" | "stopped" | "done";
  rows: RecordRow[];
  found: number;
  passed: number;
  rest?: Range[];
  /** Where a tail continues. */
  ends?: Position[];
  offline: number[];
  error?: ApiError;
}

const fresh: Search = { phase: "running", rows: [], found: 0, passed: 0, offline: [] };

/** Restarts when the request or `round` changes. */
export function useSearch(
  request: Omit<SearchRequest, "limit" | "rest">,
  round: string,
): Search & { stop(): void; more(): void } {
  const [state, setState] = useState(fresh);
  const running = useRef<AbortController | null>(null);
  const run = async (from: Search) => {
    const { signal } = (running.current = new AbortController());
    let now = from;
    const update = (changes: Partial<Search>) => signal.aborted || setState((now = { ...now, ...changes }));
    const goal = from.found + ROWS_A_STEP;
    update({ phase: "running", error: undefined });
    try {
      // The server limits the duration of each response.
      while (now.found < goal && now.rest?.length !== 0) {
        for await (const { records, passed, rest, offline, ends } of search(
          { ...request, limit: goal - now.found, rest: now.rest },
          signal,
        )) {
          const rows = [...now.rows, ...records].slice(-RECORD_ROWS_MAX);
          update({
            rows,
            rest,
            ends: ends ?? now.ends,
            found: now.found + records.length,
            passed: now.passed + passed,
            ...(offline.length > 0 && { offline }),
          });
        }
      }
      update({ phase: now.rest?.length === 0 ? "done" : "paused" });
    } catch (error) {
      update({ phase: "stopped", error: problemOf(error) });
    }
  };
  useLayoutEffect(() => {
    void run(fresh);
    return () => running.current?.abort();
  }, [JSON.stringify(request), round]);
  return {
    ...state,
    more: () => void run(state),
    stop() {
      running.current?.abort();
      setState((now) => (now.phase === "running" ? { ...now, phase: "stopped" } : now));
    },
  };
}
