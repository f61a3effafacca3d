import { RecordTracer, traceHeadersOf } from "./record-tracer";
import type { FinishedSpan } from "./telemetry";

const context = (trace: number, flags = "01") => `00-${String(trace).padStart(32, "a")}-${"b".repeat(16)}-${flags}`;
const header = (text: string, name = "traceparent") => ({ name, value: Buffer.from(text) });
const record = (text: string) => ({ topic: "orders", partition: 0, offset: 0, headers: [header(text)] });

function setUp(isWatched = false) {
  const now = jest.spyOn(performance, "now").mockReturnValue(5_000);
  const ended: FinishedSpan[] = [];
  return { now, ended, tracer: new RecordTracer({ isWatched, add: (span) => ended.push(span) }, "test", {}) };
}
afterEach(() => jest.restoreAllMocks());

it("follows only a valid context whose sampled flag is set", () => {
  const { tracer } = setUp();
  const followed = ["00", "01", "02", "03", "0a", "0b", "z1", ""].filter((flags) =>
    tracer.process(record(context(1, flags))),
  );
  expect(followed).toEqual(["01", "03", "0b"]);
  expect(tracer.send("orders", [header(context(1, "00"))], 1)).toBeUndefined();
});

it("limits the spans of one trace and of all, and counts the omitted records", () => {
  const { tracer, now, ended } = setUp();
  for (let i = 0; i < 1_000; i++) tracer.process(record(context(0)))?.span.end();
  expect(ended).toHaveLength(20);
  for (let i = 1; i <= 1_000; i++) tracer.process(record(context(i)))?.span.end();
  expect(ended).toHaveLength(200);
  now.mockReturnValue(6_000);
  tracer.process(record(context(0)))!.span.end();
  expect(ended.flatMap(({ attributes }) => attributes["moldau.trace.omitted_records"] ?? [])).toEqual([980, 820]);
});

it("does not change a record that is only watched", () => {
  const { tracer } = setUp(true);
  expect(tracer.send("orders", [], 0)!.headers).toEqual([]);
  expect(tracer.send("orders", [], 0)).toBeUndefined();
});

it("passes on no header that would fail an HTTP request", () => {
  expect(traceHeadersOf([header(`${context(1)}\n`)])).toBeUndefined();
  expect(traceHeadersOf([header(context(1)), header("a=\n", "tracestate")])).toEqual({ traceparent: context(1) });
});
