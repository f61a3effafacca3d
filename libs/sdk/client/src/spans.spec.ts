import { story } from "@moldau/e2e-support";
import { context, SpanKind, trace } from "@opentelemetry/api";
import { AsyncLocalStorageContextManager } from "@opentelemetry/context-async-hooks";
import { InMemorySpanExporter, SimpleSpanProcessor, TracerProvider } from "@opentelemetry/sdk-trace";
import type { IncomingRecord } from "./api";
import { inTraceOf, SendSpan, tracePoll, withTrace } from "./spans";

const record = (headers: IncomingRecord["headers"]): IncomingRecord => {
  return { topic: "orders", partition: 1, offset: 7, timestampMs: 0, key: null, value: null, headers };
};

const step = story("spans before and after an SDK is registered");

step("without an SDK nothing happens", () => {
  expect(SendSpan.open("orders")).toBeUndefined();
  const run = jest.fn();
  inTraceOf(record([]), run);
  expect(run).toHaveBeenCalled();
});

step("without an SDK no record is examined", () => {
  const headers = jest.fn(() => []);
  const watched = Object.defineProperty(record([]), "headers", { get: headers });
  tracePoll([watched], 0);
  inTraceOf(watched, () => undefined);
  expect(headers).not.toHaveBeenCalled();
});

step("sending and handling a record are spans of one trace, with the conventions' names", async () => {
  const exporter = new InMemorySpanExporter();
  context.setGlobalContextManager(new AsyncLocalStorageContextManager());
  trace.setGlobalTracerProvider(new TracerProvider({ spanProcessors: [new SimpleSpanProcessor({ exporter })] }));

  const sending = SendSpan.open("orders")!;
  const headers = withTrace(undefined, sending.traceparent!).map(({ key, value }) => ({ name: key, value }));
  sending.sent({ partition: 1, offset: 7 });
  let current: string | undefined;
  const handled = inTraceOf(record(headers), async () => {
    current = trace.getActiveSpan()?.spanContext().spanId;
    throw new Error("no stock");
  });
  await expect(handled).rejects.toThrow("no stock");

  const [sent, processed] = exporter.getFinishedSpans();
  expect([sent!.name, processed!.name]).toEqual(["send orders", "process orders"]);
  expect([sent!.kind, processed!.kind]).toEqual([SpanKind.PRODUCER, SpanKind.CONSUMER]);
  expect(processed!.spanContext().traceId).toBe(sent!.spanContext().traceId);
  expect(processed!.parentSpanContext?.spanId).toBe(sent!.spanContext().spanId);
  expect(current).toBe(processed!.spanContext().spanId);
  expect(processed!.status.message).toBe("no stock");
  expect(sent!.attributes).toMatchObject({
    "messaging.system": "kafka",
    "messaging.destination.name": "orders",
    "messaging.destination.partition.id": "1",
    "messaging.kafka.offset": 7,
  });
});

it("a trace that the program has put into the headers stays", () => {
  const own = [{ key: "traceparent", value: Buffer.from("00-1-2-01") }];
  expect(withTrace(own, "00-3-4-01")).toEqual(own);
});
