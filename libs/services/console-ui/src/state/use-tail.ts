import { type Position, RECORD_ROWS_MAX, type RecordRow, type Selection } from "@moldau/console-api";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { type ApiError, lookUp, problemOf } from "./api";

const POLL_MS = 500;
const RETRY_MS = 2_000;

export interface Tail {
  /** Newest first. */
  rows: RecordRow[];
  found: number;
  skipped: number;
  /** The next request is still sent, unless the user is not authorized. */
  error?: ApiError;
}

const EMPTY_TAIL: Tail = { rows: [], found: 0, skipped: 0 };

/**
 * Polls for the records after `start` while `isRunning` and the page is visible. It sends one request at a time, so a
 * slow browser receives fewer records instead of a backlog. Another `start` begins another tail.
 */
export function useTail(selection: Selection, start: Position[] | undefined, isRunning: boolean): Tail {
  const [state, setState] = useState({ start, tail: EMPTY_TAIL });
  // The positions survive a pause. Both values remember their `start`, so that those of an earlier tail are ignored.
  const reached = useRef({ start, positions: start });
  useLayoutEffect(() => {
    if (start === undefined || !isRunning) return;
    if (reached.current.start !== start) reached.current = { start, positions: start };
    const ending = new AbortController();
    const update = (change: (tail: Tail) => Tail) =>
      setState((now) => ({ start, tail: change(now.start === start ? now.tail : EMPTY_TAIL) }));
    let timer: number | undefined;
    const later = (delayMs: number) => {
      timer = setTimeout(() => (document.hidden ? later(POLL_MS) : void poll()), Math.min(RETRY_MS, delayMs));
    };
    let hasFailed = false;
    const poll = async () => {
      try {
        const request = { ...selection, positions: reached.current.positions! };
        const { records, skipped, positions } = await lookUp("tail", request, ending.signal);
        if (ending.signal.aborted) return;
        reached.current.positions = positions;
        if (records.length + skipped > 0 || hasFailed) {
          update((tail) => ({
            rows: [...records, ...tail.rows].slice(0, RECORD_ROWS_MAX),
            found: tail.found + records.length,
            skipped: tail.skipped + skipped,
          }));
        }
        hasFailed = false;
        later(POLL_MS);
      } catch (thrown) {
        if (ending.signal.aborted) return;
        hasFailed = true;
        const error = problemOf(thrown);
        update((tail) => ({ ...tail, error }));
        if (![401, 403].includes(error.status)) later(RETRY_MS);
      }
    };
    update((tail) => ({ ...tail, error: undefined }));
    later(0);
    return () => {
      ending.abort();
      clearTimeout(timer);
    };
  }, [start, isRunning]);
  return state.start === start ? state.tail : EMPTY_TAIL;
}
