import { createContext } from "preact";
import { useEffect, useLayoutEffect, useState } from "preact/hooks";
import { events, queryText, read } from "./api";
const REFRESH_MS = 5_000;
export const AllowsWrites = createContext(false);
export const RunRights = createContext({
    whyCannotRun: null,
    mayQuery: true,
});
/** Loads immediately, after each change, and every few seconds while the page is visible. */
export function useRead(name, params, { refreshes = true } = {}) {
    const key = name + queryText(params);
    const [state, setState] = useState({});
    const [changes, setChanges] = useState(0);
    useEvent(events, "changed", () => setChanges((count) => count + 1));
    useLayoutEffect(() => {
        const ending = new AbortController();
        let timer;
        const later = () => {
            timer = setTimeout(() => (document.hidden ? later() : void load()), REFRESH_MS);
        };
        const load = async () => {
            const outcome = await read(name, params, ending.signal).then((data) => ({ data, error: undefined }), (error) => ({ error }));
            if (ending.signal.aborted)
                return;
            const isRejected = outcome.error !== undefined && outcome.error.status >= 400 && outcome.error.status < 500;
            setState((before) => ({ data: isRejected || before.key !== key ? undefined : before.data, key, ...outcome }));
            if (refreshes && !isRejected)
                later();
        };
        void load();
        return () => {
            ending.abort();
            clearTimeout(timer);
        };
    }, [key, changes]);
    return { ...state, isBusy: state.key !== key };
}
export function useEvent(target, type, listener) {
    useLayoutEffect(() => {
        target.addEventListener(type, listener);
        return () => target.removeEventListener(type, listener);
    });
}
/** State that lasts until the browser's tab is closed, or the session ends. */
export function useStored(key, initial) {
    const [value, setValue] = useState(() => JSON.parse(sessionStorage.getItem(key) ?? "null") ?? initial);
    const store = (changed) => {
        setValue(changed);
        try {
            sessionStorage.setItem(key, JSON.stringify(changed));
        }
        catch {
            // The storage is full, so the value lasts only as long as the page.
        }
    };
    return [value, store];
}
const TYPING_MS = 150;
/** A text once the typing has paused. */
export function useSettled(text) {
    const [settled, setSettled] = useState(text);
    useEffect(() => {
        const timer = setTimeout(() => setSettled(text), TYPING_MS);
        return () => clearTimeout(timer);
    }, [text]);
    return settled;
}
//# sourceMappingURL=hooks.js.map