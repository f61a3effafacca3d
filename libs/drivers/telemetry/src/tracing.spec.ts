import { execFile } from "node:child_process";
import { createServer, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { promisify } from "node:util";
import { InMemorySpanExporter } from "@opentelemetry/sdk-trace";
import { createMetrics, createTestTelemetry, formatTraceparent, parseTraceparent } from "./index";
import { noTracing, startTracing, type RunningTracing } from "./tracing";

const traceId = "4bf92f3577b34da6a3ce929d0e0e4736";
const spanId = "00f067aa0ba902b7";

it("reads and writes W3C's traceparent", () => {
  const header = `00-${traceId}-${spanId}-01`;
  expect(parseTraceparent(header)).toEqual({ traceId, spanId, sampled: true });
  expect(formatTraceparent(parseTraceparent(header)!)).toBe(header);
  expect(parseTraceparent(`00-${traceId}-${spanId}-00`)!.sampled).toBe(false);
  // A later version may contain more.
  expect(parseTraceparent(`01-${traceId}-${spanId}-01-more`)).toBeDefined();
  for (const bad of [
    "",
    "x",
    `ff-${traceId}-${spanId}-01`,
    `00-${"0".repeat(32)}-${spanId}-01`,
    `00-${traceId}-1-01`,
  ]) {
    expect(parseTraceparent(bad)).toBeUndefined();
  }
});

describe("tracing", () => {
  let exporter: InMemorySpanExporter;
  let tracing: RunningTracing;
  let drawn: number;
  beforeEach(() => {
    exporter = new InMemorySpanExporter();
    const random = (): number => drawn;
    const { log } = createTestTelemetry();
    const common = { service: "test", nodeId: 1, url: "", log, metrics: createMetrics() };
    tracing = startTracing({ ...common, sampleRatio: 0.5, random, exporter });
    drawn = 0;
  });
  afterEach(() => tracing.shutdown());

  it("puts a request's spans into one trace", () => {
    const request = tracing.start("kafka.Produce", "", { "kafka.api_version": 9 })!;
    const append = tracing.start("broker.append", request.traceparent)!;
    append.setAttribute("bytes", 42);
    append.end();
    request.end("refused");
    const [inner, outer] = exporter.getFinishedSpans();
    expect(inner!.spanContext().traceId).toBe(outer!.spanContext().traceId);
    expect(inner!.parentSpanContext?.spanId).toBe(outer!.spanContext().spanId);
    expect(parseTraceparent(request.traceparent)!.spanId).toBe(outer!.spanContext().spanId);
    expect([inner!.name, inner!.attributes, inner!.status.code]).toEqual(["broker.append", { bytes: 42 }, 0]);
    expect([outer!.attributes, outer!.status]).toEqual([{ "kafka.api_version": 9 }, { code: 2, message: "refused" }]);
  });

  it("samples new traces by the ratio, and others like their parent", () => {
    drawn = 0.5;
    expect(tracing.start("kafka.Fetch", "")).toBeUndefined();
    expect(tracing.start("step", `00-${traceId}-${spanId}-00`)).toBeUndefined();
    const span = tracing.start("step", `00-${traceId}-${spanId}-01`)!;
    expect(parseTraceparent(span.traceparent)!.traceId).toBe(traceId);
    drawn = 0.49;
    expect(tracing.start("kafka.Fetch", "")).toBeDefined();
  });

  it("follows settings that change while it runs", () => {
    drawn = 0.1;
    tracing.adjust({ sampleRatio: 0.05, slowMs: 20 });
    expect([tracing.samples(""), tracing.slowMs]).toEqual([false, 20]);
    tracing.adjust({ sampleRatio: 0.2, slowMs: 0 });
    expect([tracing.samples(""), tracing.slowMs]).toEqual([true, Infinity]);
  });
});

describe("an OTLP collector", () => {
  /** The requests that it got, by path, while a process sent traces and a client's metrics. */
  const collect = async (
    spans: number,
    answer: (response: ServerResponse, key: unknown) => void,
    { variables = {}, shutdownSlowdown = 1 }: { variables?: Record<string, string>; shutdownSlowdown?: number } = {},
  ) => {
    const received: Record<string, string> = {};
    const receiver = createServer((request, response) => {
      let body = "";
      request.setEncoding("latin1");
      request.on("data", (data) => (body += String(data)));
      request.on("end", () => {
        received[request.url!] = `${request.headers["content-type"]} ${body}`;
        answer(response, request.headers["api-key"]);
      });
    });
    await new Promise<void>((resolve) => receiver.listen(0, "127.0.0.1", resolve));
    const endpoint = `http://127.0.0.1:${(receiver.address() as AddressInfo).port}`;
    const program = [
      ...["--require", "tsx/cjs", "--conditions", "@moldau/source"],
      join(__dirname, "testing/export-to-collector.ts"),
    ];
    const env = { ...process.env, OTEL_EXPORTER_OTLP_HEADERS: "api-key=secret", ...variables };
    const args = [endpoint, String(spans), String(shutdownSlowdown)];
    const run = await promisify(execFile)(process.execPath, [...program, ...args], { env });
    receiver.closeAllConnections();
    receiver.close();
    return { received, lines: run.stdout.trim().split("\n") };
  };

  it.each([
    ["json", {}],
    ["x-protobuf", { OTEL_EXPORTER_OTLP_PROTOCOL: "http/protobuf" }],
  ])("gets traces as %s and clients' metrics, with what OpenTelemetry's variables say", async (type, variables) => {
    const { received, lines } = await collect(
      2,
      (response, key) => response.writeHead(key === "secret" ? 200 : 401).end("{}"),
      { variables, shutdownSlowdown: 30 },
    );
    const [request, append] = lines.slice(-2).map(parseTraceparent);
    expect(append!.traceId).toBe(request!.traceId);
    const id = type === "json" ? request!.traceId : Buffer.from(request!.traceId, "hex").toString("latin1");
    for (const part of ["kafka.Produce", "broker.append", "disk is full", "moldau-broker", id]) {
      expect(received["/v1/traces"]).toContain(part);
    }
    expect(received["/v1/traces"]!.startsWith(`application/${type} `)).toBe(true);
    expect(received["/v1/metrics"]).toMatch(/^application\/x-protobuf .*billing/s);
    expect(lines).toContain('moldau_trace_spans_total{outcome="sent"} 2');
    expect(lines).toContain('moldau_client_metrics_reports_total{outcome="sent"} 1');
  });

  it("that never answers blocks nothing; log and counters show the losses", async () => {
    const { lines } = await collect(5_000, () => undefined);
    const told = lines.filter((line) => line.startsWith("{")).map((line) => (JSON.parse(line) as { msg: string }).msg);
    expect(told).toEqual([
      "traces are dropped: too many are waiting for the collector",
      "traces do not arrive at the collector",
    ]);
    const counted = lines.flatMap(
      (line) => /^moldau_trace_spans_total\{outcome="(\w+)"\} (\d+)/.exec(line)?.slice(1) ?? [],
    );
    expect(counted).toEqual(["sent", "0", "failed", "2560", "dropped", "2440"]);
  });
});

it("does nothing if it is off", () => {
  expect(noTracing.start("kafka.Fetch", `00-${traceId}-${spanId}-01`)).toBeUndefined();
});
