import { setTimeout as delay } from "node:timers/promises";
import { timerMs } from "@moldau/base";
import type { FinishedSpan, Tracing } from "./telemetry";

/** Which of a process's last spans are wanted. */
export interface SpanQuery {
  /** Samples for this long, and returns only the spans of that time. With 0, the spans that are already stored are returned. */
  sampleMs: number;
  /** Only spans of this trace; empty for all. */
  traceId: string;
  /** Each process adds a span that names its own gateways and all that it knows, so that a reader notices the missing ones. */
  listsGateways?: boolean | undefined;
}

/** The additional wait for requests that began during the sampling, and end after it. */
const GRACE_MS = 250;
/** A sample must be answered before the connection is closed. */
const SAMPLE_MS_MAX = 25_000;

/** `ms` samples what runs now for so long; `trace` selects one trace; `gateways` sets `listsGateways`. */
export function spanQueryOf(given: URLSearchParams): SpanQuery {
  const sampleMs = Math.round(Math.min(SAMPLE_MS_MAX, Math.max(0, Number(given.get("ms")) || 0)));
  return { sampleMs, traceId: given.get("trace") ?? "", listsGateways: given.has("gateways") };
}

export async function querySpans(tracing: Tracing, query: SpanQuery): Promise<FinishedSpan[]> {
  const { sampleMs, traceId } = query;
  const sinceMs = sampleMs > 0 ? Date.now() : 0;
  if (sampleMs > 0) {
    tracing.watch(sampleMs);
    tracing.services?.watch(sampleMs);
    await delay(timerMs(sampleMs + GRACE_MS), undefined, { ref: false });
  }
  return tracing
    .recent()
    .filter((span) => (traceId === "" || span.traceId === traceId) && span.startMs + span.durationMs >= sinceMs);
}
