import type * as Api from "@opentelemetry/api";

export type OpenTelemetry = typeof Api;

let loaded: OpenTelemetry | null | undefined;

/** The application's `@opentelemetry/api`; null if it has none. Loaded on first use. */
function openTelemetry(): OpenTelemetry | null {
  // eslint-disable-next-line @typescript-eslint/no-require-imports -- synchronous, late, and visible to bundlers
  if (loaded === undefined) loaded = require("../opentelemetry-peer.cjs") as OpenTelemetry | null;
  return loaded;
}

export const TRACER_NAME = "moldau-client";

/** Returns null unless the application has registered a tracer provider. Many have the package only as a dependency of another. */
export function registeredOpenTelemetry(): OpenTelemetry | null {
  const api = openTelemetry();
  // The API returns a proxy until there is a provider.
  return api === null || api.trace.getTracer(TRACER_NAME) instanceof api.ProxyTracer ? null : api;
}

/** Whether the application has registered an OpenTelemetry tracer provider. */
export function isTracingEnabled(): boolean {
  return registeredOpenTelemetry() !== null;
}

const SAMPLED = 1;

/** A span's W3C traceparent; undefined if its trace is not sampled. */
export function traceparentOf({ traceId, spanId, traceFlags }: Api.SpanContext): string | undefined {
  return (traceFlags & SAMPLED) === 0 ? undefined : `00-${traceId}-${spanId}-01`;
}

/** The traceparent of the calling code, if the application uses OpenTelemetry and samples the trace. */
export function activeTraceparent(): string | undefined {
  const api = openTelemetry();
  const active = api?.trace.getSpanContext(api.context.active());
  return active && traceparentOf(active);
}
