/** A span as processes hand it out at their admin port. */
export interface Span {
  traceId: string;
  spanId: string;
  /** Empty for the first span of a trace. */
  parentSpanId: string;
  name: string;
  kind: "internal" | "server" | "client" | "producer" | "consumer";
  /** Milliseconds since 1970, with fractions. */
  startMs: number;
  durationMs: number;
  attributes: Readonly<Record<string, string | number | boolean>>;
  error?: string;
  service: string;
  nodeId: number;
}

/** The service of the spans that `moldau trace` records itself. */
export const CLI = "cli";

/** The path and the query at which an HTTP service serves its spans. */
export function serviceTracesPath({ sampleMs = 0, traceId = "" }): string {
  return `/moldau/traces?ms=${sampleMs}&trace=${encodeURIComponent(traceId)}`;
}
