import type { Reads, Session } from "@moldau/console-api";
import { createContext } from "preact";
import { useEffect, useLayoutEffect, useState } from "preact/hooks";
import { type ApiError, events, queryText, read } from "./api";

const REFRESH_MS = 5_000;

export const AllowsWrites = createContext(false);
/** What the user may do with SQL and Connect: run queries, and (unless `whyCannotRun` is set) other statements and connectors. */
export const RunRights = createContext<Pick<Session, "whyCannotRun" | "mayQuery">>({
  whyCannotRun: null,
  mayQuery: true,
});

export interface Loaded<T> {
  /** Kept while the next response is pending, and while the cluster is unavailable. */
  data?: T;
  error?: ApiError;
  /** There is no response for the current parameters yet. */
  isBusy: boolean;
}

/** Loads immediately, after each change, and every few seconds while the page is visible. */
export function useRead<Name extends keyof Reads>(
  name: Name,
  params: Reads[Name]["request"],
  { refreshes = true } = {},
): Loaded<Reads[Name]["response"]> {
  const key = name + queryText(params);
  const [state, setState] = useState<{ key?: string; data?: Reads[Name]["response"]; error?: ApiError }>({});
  const [changes, setChanges] = useState(0);
  useEvent(events, "changed", () => setChanges((count) => count + 1));
  useLayoutEffect(() => {
    const ending = new AbortController();
    let timer: number | undefined;
    const later = () => {
      timer = setTimeout(() => (document.hidden ? later() : void load()), REFRESH_MS);
    };
    const load = async () => {
      const outcome = await read(name, params, ending.signal).then(
        (data) => ({ data, error: undefined }),
        (error: ApiError) => ({ error }),
      );
      if (ending.signal.aborted) return;
      const isRejected = outcome.error !== undefined && outcome.error.status >= 400 && outcome.error.status < 500;
      // The previous data stays during an outage, but not after a rejection, or if it belongs to other parameters.
      setState((before) => ({ data: isRejected || before.key !== key ? undefined : before.data, key, ...outcome }));
      // What does not exist may be created, or be missing only from the console's cache.
      if (refreshes && (!isRejected || outcome.error.status === 404)) later();
    };
    void load();
    return () => {
      ending.abort();
      clearTimeout(timer);
    };
  }, [key, changes]);
  return { ...state, isBusy: state.key !== key };
}

/** Loads once, for a preview that must not change while the user confirms it. */
export function usePreview<Name extends keyof Reads>(
  name: Name,
  params: Reads[Name]["request"],
): Loaded<Reads[Name]["response"]> {
  const [loaded, setLoaded] = useState<Loaded<Reads[Name]["response"]>>({ isBusy: true });
  useEffect(() => {
    const ending = new AbortController();
    read(name, params, ending.signal).then(
      (data) => setLoaded({ data, isBusy: false }),
      (error: ApiError) => setLoaded({ error, isBusy: false }),
    );
    return () => ending.abort();
  }, []);
  return loaded;
}

export function useEvent<E extends Event>(target: EventTarget, type: string, listener: (event: E) => void): void {
  useLayoutEffect(() => {
    target.addEventListener(type, listener as EventListener);
    return () => target.removeEventListener(type, listener as EventListener);
  });
}

/** State that lasts until the browser's tab is closed, or the session ends. */
export function useStored<T>(key: string, initial: T): [T, (value: T) => void] {
  const [value, setValue] = useState(() => (JSON.parse(sessionStorage.getItem(key) ?? "null") as T | null) ?? initial);
  const store = (changed: T) => {
    setValue(changed);
    try {
      sessionStorage.setItem(key, JSON.stringify(changed));
    } catch {
      // The storage is full, so the value lasts only as long as the page.
    }
  };
  return [value, store];
}

const TYPING_MS = 150;

/** Returns the text as it was at the last pause in typing. */
export function useSettled(text: string): string {
  const [settled, setSettled] = useState(text);
  useEffect(() => {
    const timer = setTimeout(() => setSettled(text), TYPING_MS);
    return () => clearTimeout(timer);
  }, [text]);
  return settled;
}
