// Spans of HTTP requests. Source: W3C Trace Context, and OpenTelemetry's semantic conventions for HTTP.
import type { IncomingMessage } from "node:http";
import { parseTraceparent, type ServiceTracing, type Span } from "@moldau/telemetry";

export const TRACES_PATH = "/moldau/traces";

/** Probes and scrapes would be most of the traces of a quiet service. */
const UNTRACED = new Set(["/livez", "/readyz", "/health", "/healthcheck", "/metrics", TRACES_PATH]);

export interface RequestTrace {
  /** Undefined unless the request is sampled. */
  readonly span: Span | undefined;
  /** The trace context for the records that the request produces. A caller's context is passed on even if it is not sampled. */
  readonly traceparent: string | undefined;
  /** Ends the span, or records one for an unsampled request that has failed. */
  end(status: number): void;
}

/** Starts the span of a sampled request, and puts it into the request's `traceparent` for the node to which it may be forwarded. */
export function traceRequest(
  tracing: ServiceTracing | undefined,
  request: IncomingMessage,
  route: string,
): RequestTrace {
  const method = request.method!;
  const given = String(request.headers.traceparent ?? "");
  const parent = parseTraceparent(given) && given;
  const options = { kind: "server", startMs: performance.now() } as const;
  const recorder = UNTRACED.has(route) ? undefined : tracing;
  const reason = recorder?.reasonToSample(given, () => namesOf(request));
  const span = reason && recorder!.open(`${method} ${route}`, given, options);
  if (span) request.headers.traceparent = span.traceparent;
  return {
    span,
    // A span that only a diagnostic command has sampled ("watch") is not passed on, because that command must not change records.
    traceparent: span && reason !== "watch" ? span.traceparent : parent,
    end(status) {
      const ended = span ?? (status >= 500 ? recorder?.openLate(`${method} ${route}`, options) : undefined);
      if (ended === undefined) return;
      ended.setAttribute("http.request.method", method);
      ended.setAttribute("http.route", route);
      ended.setAttribute("http.response.status_code", status);
      ended.end(status >= 500 ? `HTTP ${status}` : undefined);
    },
  };
}

function namesOf({ socket, headers, url = "" }: IncomingMessage): string[] {
  return [socket.remoteAddress ?? "", headers["user-agent"] ?? "", url.split("?")[0]!];
}
