// Spans of HTTP requests. Source: W3C Trace Context, and OpenTelemetry's semantic conventions for HTTP.
import type { IncomingMessage } from "node:http";
import type { Span, Tracing } from "@moldau/telemetry";

/** Probes and scrapes would be most of the traces of a quiet service. */
const UNTRACED = new Set(["/livez", "/readyz", "/health", "/healthcheck", "/metrics"]);

/**
 * Starts the span of a sampled request, and puts it into the request's `traceparent` for the node to which the request may be
 * forwarded. The returned function ends the span, or records one for an unsampled request that has failed.
 */
export function traceRequest(
  tracing: Tracing,
  request: IncomingMessage,
  route: string,
): ((status: number) => void) | undefined {
  if (UNTRACED.has(route)) return undefined;
  const startMs = performance.now();
  const method = request.method!;
  const parent = String(request.headers.traceparent ?? "");
  const options = { kind: "server", startMs } as const;
  let span: Span | undefined;
  if (isSampled(tracing, parent, startMs)) {
    span = tracing.open(`${method} ${route}`, parent, options);
    request.headers.traceparent = span.traceparent;
  }
  return (status) => {
    if (status >= 500) span ??= tracing.openLate(`${method} ${route}`, options);
    if (span === undefined) return;
    span.setAttribute("http.request.method", method);
    span.setAttribute("http.route", route);
    span.setAttribute("http.response.status_code", status);
    span.end(status >= 500 ? `HTTP ${status}` : undefined);
  };
}

/** A caller's decision counts within a rate limit, so that callers do not decide what tracing costs. */
function isSampled(tracing: Tracing, parent: string, nowMs: number): boolean {
  const budget = tracing.parentBudget;
  if (parent === "" || budget === undefined) return tracing.samples("");
  budget.refill(nowMs);
  return tracing.samples(parent) && budget.takeTrace();
}
