import { RESULT_ROWS_MAX, } from "@moldau/console-api";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { ApiError, events, runScript } from "./api";
/** The results of earlier statements are dropped, so that a long script keeps the page small. */
const STATEMENTS_MAX = 50;
const idle = { phase: "idle", text: "", results: [], statementCount: 0 };
/** Runs a part of the editor's text. Starting another script, or leaving the page, stops the running one. */
export function useScript() {
    const [state, setState] = useState(idle);
    const running = useRef(null);
    useLayoutEffect(() => () => running.current?.abort(), []);
    const start = async (text, part, offsetReset) => {
        running.current?.abort();
        const { signal } = (running.current = new AbortController());
        const startMs = performance.now();
        let now = { ...idle, phase: "running", text };
        setState(now);
        let problem = "The connection to the console was lost.";
        try {
            for await (const event of runScript({ script: text.slice(part.start, part.end), offsetReset }, signal)) {
                if (signal.aborted)
                    break;
                setState((now = applied(now, event, part.start)));
            }
        }
        catch (error) {
            if (error instanceof ApiError)
                problem = error.message;
        }
        // The list of sources may have changed.
        events.dispatchEvent(new Event("changed"));
        if (signal.aborted)
            return;
        if (now.phase === "running")
            now = { ...now, phase: "failed", error: { text: problem } };
        setState({ ...now, tookMs: performance.now() - startMs });
    };
    const stop = () => {
        running.current?.abort();
        setState((now) => (now.phase === "running" ? { ...now, phase: "stopped" } : now));
    };
    return { state, start, stop };
}
/** `shift` is where the script begins in the editor. */
function applied(state, event, shift) {
    const shifted = ({ start, end }) => ({ start: start + shift, end: end + shift });
    const { results } = state;
    const parts = results.at(-1)?.parts ?? [];
    const withParts = (changed) => ({
        ...state,
        results: results.with(-1, { ...results.at(-1), parts: changed }),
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
            return withParts(parts.with(-1, withRows(parts.at(-1), event)));
        case "heartbeat":
            return state;
        case "error":
            return { ...state, phase: "failed", error: { text: event.text, at: event.at && shifted(event.at) } };
        case "end":
            return { ...state, phase: "done" };
    }
}
function withRows(table, { rows, count }) {
    const byId = new Map(table.rows.map((row) => [row.id, row]));
    rows.forEach((row, i) => {
        const order = byId.get(row.id)?.order ?? table.count + i;
        byId.delete(row.id);
        byId.set(row.id, { ...row, order });
    });
    return { ...table, rows: [...byId.values()].slice(-RESULT_ROWS_MAX), count: table.count + count };
}
//# sourceMappingURL=use-script.js.map