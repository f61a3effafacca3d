// Prints the spans that the client starts through the application's own, older copy of OpenTelemetry's API.
import { INVALID_SPAN_CONTEXT, trace } from "@opentelemetry/api";
import { inTraceOf } from "moldau/client";

const startSpan = (name) => {
  console.log(name);
  return trace.wrapSpanContext(INVALID_SPAN_CONTEXT);
};
trace.setGlobalTracerProvider({ getTracer: () => ({ startSpan }) });
inTraceOf({ topic: "orders", partition: 0, offset: 0, headers: [] }, () => undefined);
