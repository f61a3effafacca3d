/** The content of a W3C traceparent header. Source: https://www.w3.org/TR/trace-context/ (version 00). */
export interface TraceContext {
  /** 32 hexadecimal digits. */
  traceId: string;
  /** 16 hexadecimal digits. */
  spanId: string;
  sampled: boolean;
}

const NO_TRACE = "0".repeat(32);
const NO_SPAN = "0".repeat(16);
const PATTERN = /^[0-9a-f]{2}-([0-9a-f]{32})-([0-9a-f]{16})-([0-9a-f]{2})/;

/** Returns undefined if it is empty or malformed: then a new trace begins, as specified. */
export function parseTraceparent(traceparent: string): TraceContext | undefined {
  if (traceparent === "") return undefined;
  const match = PATTERN.exec(traceparent);
  if (!match || traceparent.startsWith("ff") || match[1] === NO_TRACE || match[2] === NO_SPAN) return undefined;
  return { traceId: match[1]!, spanId: match[2]!, sampled: (parseInt(match[3]!, 16) & 1) === 1 };
}

export function formatTraceparent({ traceId, spanId, sampled }: TraceContext): string {
  return `00-${traceId}-${spanId}-${sampled ? "01" : "00"}`;
}
