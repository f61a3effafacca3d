import { type ScriptRequest, type TextRange, withPeriod } from "@moldau/console-api";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { events, problemOf, runScript } from "./api";
import { applied, idle, type ScriptState } from "./script-state";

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
    try {
      for await (const event of runScript({ script: text.slice(part.start, part.end), offsetReset }, signal)) {
        if (signal.aborted) break;
        setState((now = applied(now, event, part.start)));
      }
    } catch (error) {
      now = applied(now, { type: "error", text: withPeriod(problemOf(error).message) }, part.start);
    }
    // The list of sources may have changed.
    events.dispatchEvent(new Event("changed"));
    if (signal.aborted) return;
    setState({ ...now, tookMs: performance.now() - startMs });
  };
  const stop = () => {
    running.current?.abort();
    setState((now) => (now.phase === "running" ? { ...now, phase: "stopped" } : now));
  };
  return { state, start, stop };
}
