import { RECORD_ROWS_MAX } from "@moldau/console-api";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { search } from "./api";
const ROWS_A_STEP = 50;
const fresh = { phase: "running", rows: [], found: 0, passed: 0, offline: [] };
/** Restarts when the request or `round` changes. */
export function useSearch(request, round) {
    const [state, setState] = useState(fresh);
    const running = useRef(null);
    const run = async (from) => {
        const { signal } = (running.current = new AbortController());
        let now = from;
        const update = (changes) => signal.aborted || setState((now = { ...now, ...changes }));
        const goal = from.found + ROWS_A_STEP;
        update({ phase: "running", error: undefined });
        try {
            // The server limits the duration of each response.
            while (now.found < goal && now.rest?.length !== 0) {
                for await (const { records, passed, rest, offline, ends } of search({ ...request, limit: goal - now.found, rest: now.rest }, signal)) {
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
        }
        catch (error) {
            update({ phase: "stopped", error: error });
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
//# sourceMappingURL=use-search.js.map