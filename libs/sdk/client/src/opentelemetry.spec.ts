import { context, createContextKey, ROOT_CONTEXT, trace, TraceFlags, type Context } from "@opentelemetry/api";
import { activeTraceparent } from "./opentelemetry";

afterEach(() => context.disable());

it("is that of OpenTelemetry's current span, if the program uses OpenTelemetry and records the trace", () => {
  expect(activeTraceparent()).toBeUndefined();
  let active: Context = ROOT_CONTEXT.setValue(createContextKey("something else"), 1);
  context.setGlobalContextManager({
    active: () => active,
    with: (_context, work, self, ...args) => work.apply(self as never, args),
    bind: (_context, target) => target,
    enable: () => undefined as never,
    disable: () => undefined as never,
  });
  expect(activeTraceparent()).toBeUndefined();
  const of = (traceFlags: TraceFlags) => ({
    traceId: "4bf92f3577b34da6a3ce929d0e0e4736",
    spanId: "00f067aa0ba902b7",
    traceFlags,
  });
  active = trace.setSpanContext(ROOT_CONTEXT, of(TraceFlags.SAMPLED));
  expect(activeTraceparent()).toBe("00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01");
  active = trace.setSpanContext(ROOT_CONTEXT, of(TraceFlags.NONE));
  expect(activeTraceparent()).toBeUndefined();
});
