import { activeTraceparent, inTraceOf } from "@moldau/client";
import type { InputRecord } from "@moldau/topology";

/** Processes a record in a span. Its results inherit its headers, so they name that span as their parent. */
export function traceRecord(record: InputRecord, process: () => void): void {
  inTraceOf(record, () => {
    const traceparent = activeTraceparent();
    if (traceparent !== undefined) {
      const { headers } = record;
      const index = headers.findIndex(({ name }) => name === "traceparent");
      headers[index < 0 ? headers.length : index] = { name: "traceparent", value: Buffer.from(traceparent) };
    }
    process();
  });
}
