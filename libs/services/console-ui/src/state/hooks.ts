import type { Reads } from "@moldau/console-api";
import { createContext } from "preact";
import { useEffect, useLayoutEffect, useState } from "preact/hooks";
import { type ApiError, events, queryText, read } from "./api";

const REFRESH_MS = 5_000;

export const AllowsWrites = createContext(false);

export interface Loaded<T> {
  /** Stays while the next answer is awaited, and while the cluster is away. */
  data?: T;
  error?: ApiError;
  /** There is no answer to the current parameters yet. */
  isBusy: boolean;
}

/** Asks now, after each change, and every few seconds while the page can be seen. */
export function useRead<Name extends keyof Reads>(
  name: Name,
  given: Reads[Name]["given"],
  { refreshes = true } = {},
): Loaded<Reads[Name]["answer"]> {
  const key = name + queryText(given);
  const [state, setState] = useState<{ key?: string; data?: Reads[Name]["answer"]; error?: ApiError }>({});
  const [changes, setChanges] = useState(0);
  useEvent(events, "changed", () => setChanges((count) => count + 1));
  useLayoutEffect(() => {
    const ending = new AbortController();
    let timer: number | undefined;
    const later = () => {
      timer = setTimeout(() => (document.hidden ? later() : void load()), REFRESH_MS);
    };
    const load = async () => {
      const answer = await read(name, given, ending.signal).then(
        (data) => ({ data, error: undefined }),
        (error: ApiError) => ({ error }),
      );
      if (ending.signal.aborted) return;
      const isRefused = answer.error !== undefined && answer.error.status >= 400 && answer.error.status < 500;
      setState((before) => ({ data: isRefused || before.key !== key ? undefined : before.data, key, ...answer }));
      if (refreshes && !isRefused) later();
    };
    void load();
    return () => {
      ending.abort();
      clearTimeout(timer);
    };
  }, [key, changes]);
  return { ...state, isBusy: state.key !== key };
}

export function useEvent<E extends Event>(target: EventTarget, type: string, listener: (event: E) => void): void {
  useLayoutEffect(() => {
    target.addEventListener(type, listener as EventListener);
    return () => target.removeEventListener(type, listener as EventListener);
  });
}

const TYPING_MS = 150;

/** A text once the typing has paused. */
export function useSettled(text: string): string {
  const [settled, setSettled] = useState(text);
  useEffect(() => {
    const timer = setTimeout(() => setSettled(text), TYPING_MS);
    return () => clearTimeout(timer);
  }, [text]);
  return settled;
}
