import type { OutgoingRecord } from "@moldau/client";
import type { Exchange } from "@moldau/services-kit";

/** W3C Trace Context lets a service drop a longer state, which would be copied into each record. */
const TRACESTATE_LENGTH_MAX = 512;

/** Adds the request's trace context to a record, unless the record has its own. */
export function withTraceContext(record: OutgoingRecord, { trace, request }: Exchange): OutgoingRecord {
  const traceparent = trace?.traceparent;
  if (traceparent === undefined || record.headers?.some(({ name }) => name === "traceparent")) return record;
  const headers = [...(record.headers ?? []), { name: "traceparent", value: Buffer.from(traceparent) }];
  const state = String(request.headers.tracestate ?? "");
  if (state !== "" && state.length <= TRACESTATE_LENGTH_MAX)
    headers.push({ name: "tracestate", value: Buffer.from(state) });
  return { ...record, headers };
}
