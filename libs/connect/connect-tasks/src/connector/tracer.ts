// A sampled record has a span at its source and one at each sink. The header `traceparent` connects them (W3C Trace Context).
import type { Header, IncomingRecord } from "@moldau/client";
import type { Logger, Span } from "@moldau/telemetry";
import type { Connector } from "./connector";

export type { Span };

export interface Tracer {
  /** Undefined unless the record is sampled. Its headers decide if they name a trace. */
  startSource(topic: string, headers: readonly Header[] | undefined): Span | undefined;
  /** Undefined unless the record's producer has sampled it. */
  startSink(record: IncomingRecord): Span | undefined;
}

const TRACEPARENT = "traceparent";
const SPANS_PER_SECOND_MAX = 200;

/** Undefined without a collector, in which case nothing is loaded. */
export async function createTracer({ name, scope }: Connector, taskId: number): Promise<Tracer | undefined> {
  const { config } = scope.worker;
  const endpoint = config["moldau.otlp.endpoint"] ?? process.env.OTEL_EXPORTER_OTLP_ENDPOINT ?? "";
  if (endpoint === "" && !process.env.OTEL_EXPORTER_OTLP_TRACES_ENDPOINT) return undefined;
  const { createMetrics, OtelVariables, startTracing } = await import("@moldau/telemetry");
  const warn = (...parts: unknown[]) => scope.log.warn(parts.filter((part) => typeof part === "string").join(" "));
  const variables = new OtelVariables(process.env, warn);
  const url = variables.exportUrl("traces", endpoint);
  if (url === "") return undefined;
  const tracing = startTracing({
    service: "moldau-connect",
    nodeId: taskId,
    url,
    variables,
    log: { warn, info: warn } as unknown as Logger,
    metrics: createMetrics(),
    sampleRatio: config["moldau.trace.sample.ratio"],
  });
  scope.own({ close: () => tracing.shutdown() });

  let [second, spans] = [0, 0];
  function start(operation: "send" | "process", topic: string, parent: string): Span | undefined {
    if (!tracing.samples(parent)) return undefined;
    const now = Math.floor(performance.now() / 1000);
    if (now !== second) [second, spans] = [now, 0];
    if (++spans > SPANS_PER_SECOND_MAX) return undefined;
    return tracing.open(`${operation} ${topic}`, parent, {
      kind: operation === "send" ? "producer" : "consumer",
      attributes: {
        "messaging.system": "kafka",
        "messaging.operation.type": operation,
        "messaging.destination.name": topic,
        "moldau.connect.connector": name,
        "moldau.connect.task": taskId,
      },
    });
  }

  return {
    startSource: (topic, headers) => start("send", topic, traceparentOf(headers)),
    startSink({ topic, partition, offset, headers }) {
      const parent = traceparentOf(headers);
      const span = parent === "" ? undefined : start("process", topic, parent);
      if (span) setPlace(span, { partition, offset });
      return span;
    },
  };
}

export function setPlace(span: Span, { partition, offset }: { partition: number; offset: number }): void {
  span.setAttribute("messaging.destination.partition.id", String(partition));
  span.setAttribute("messaging.kafka.offset", offset);
}

export function withTraceparent(headers: readonly Header[] = [], { traceparent }: Span): Header[] {
  return [
    ...headers.filter(({ name }) => name !== TRACEPARENT),
    { name: TRACEPARENT, value: Buffer.from(traceparent) },
  ];
}

function traceparentOf(headers: readonly Header[] | undefined): string {
  const value = headers?.find(({ name }) => name === TRACEPARENT)?.value;
  return value ? Buffer.from(value).toString() : "";
}
