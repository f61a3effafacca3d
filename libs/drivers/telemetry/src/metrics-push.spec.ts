import { once } from "node:events";
import { createServer } from "node:http";
import { createServer as createHttp2Server } from "node:http2";
import type { AddressInfo } from "node:net";
import { eventually } from "@moldau/e2e-support";
import { createLogger } from "./logging";
import { createMetrics } from "./metrics";
import { startMetricsPush } from "./metrics-push";
import { OtelVariables } from "./otel-variables";
import { scrapedPoints } from "./scraped-points";

it("converts each series of a scrape, whatever its labels contain", async () => {
  const metrics = createMetrics();
  const awkward = 'a"} 1\r\n\\n,b="\u2028';
  metrics.counter("requests_total", "Two\nlines", ["id"]).cell(awkward).value = 3;
  metrics.gauge("tokens", "Tokens", [], () => [[[], Infinity]]);
  const times = metrics.histogram("times", "Times", ["api"], [1, 10]);
  for (const ms of [0.5, 5, 6, 50]) times.of("Produce").observe(ms);
  times.of("Fetch").observe(2);
  const histogram = (count: number, sum: number, counts: number[]) => ({
    count,
    sum,
    buckets: { boundaries: [1, 10], counts },
  });
  expect([...scrapedPoints(await metrics.render())]).toMatchObject([
    { metric: { name: "requests_total", help: "Two\nlines", type: "counter" }, attributes: { id: awkward }, value: 3 },
    { metric: { type: "gauge" }, value: Infinity },
    { metric: { name: "times" }, attributes: { api: "Produce" }, value: histogram(4, 61.5, [1, 2, 1]) },
    { attributes: { api: "Fetch" }, value: histogram(1, 2, [0, 1, 0]) },
  ]);
});

it("counts the CPU time from the start of the process, not from the first scrape", async () => {
  const { user, system } = process.cpuUsage();
  const text = await createMetrics({ process: true }).render();
  const totals = [...scrapedPoints(text)].filter(({ metric }) => metric.name === "process_cpu_seconds_total");
  expect(totals.map(({ value }) => Number(value) >= (user + system) / 1e6)).toEqual([true]);
});

it.each([
  [{}, "http://collector:4318", ""],
  [{ OTEL_METRICS_EXPORTER: "prometheus" }, "http://collector:4318", ""],
  [{ OTEL_METRICS_EXPORTER: "otlp,prometheus" }, "http://collector:4318", "http://collector:4318/v1/metrics"],
  [{ OTEL_METRICS_EXPORTER: "otlp", OTEL_EXPORTER_OTLP_PROTOCOL: "grpc" }, "", "http://localhost:4317/"],
  [{ OTEL_METRICS_EXPORTER: "otlp", OTEL_SDK_DISABLED: "true" }, "", ""],
])("with %j and the endpoint %j, pushes to %j", (env, endpoint, url) => {
  const warn = jest.fn();
  expect([new OtelVariables(env, warn).pushUrl(endpoint), warn.mock.calls]).toEqual([url, []]);
});

it.each([
  [200, 3, { sent: 2_504, failed: 0 }],
  [404, 1, { sent: 0, failed: 1_000 }],
])("pushes in parts at its shutdown, to a receiver that responds with %d", async (status, requests, outcomes) => {
  const bodies: Buffer[] = [];
  await using server = createServer((request, response) => {
    void request.toArray().then((chunks) => {
      bodies.push(Buffer.concat(chunks));
      response.writeHead(status, { connection: "close" }).end();
    });
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const [metrics, ofService] = [createMetrics(), createMetrics()];
  metrics.gauge("lag", "Lag", ["partition"], () => Array.from({ length: 2_500 }, (_, i) => [[String(i)], i]));
  ofService.counter("subjects_total", "Subjects").cell();
  const push = startMetricsPush({
    service: "moldau-broker",
    nodeId: 1,
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/v1/metrics`,
    metrics,
    log: createLogger({ service: "test", nodeId: 1, level: "silent" }),
    variables: new OtelVariables({}, () => undefined),
  });
  push.add(ofService);
  await push.shutdown();
  const counted = () =>
    Object.fromEntries(
      Array.from(metrics.read("moldau_metric_points_pushed_total"), ([[outcome], n]) => [outcome!, n]),
    );
  await eventually(() => expect(counted()).toMatchObject(outcomes));
  expect(bodies.map((body) => body.includes("moldau-broker"))).toEqual(Array(requests).fill(true));
  expect(bodies.at(-1)!.includes("subjects_total")).toBe(status === 200);
});

it("pushes over gRPC", async () => {
  const calls: [path: string, hasMetric: boolean][] = [];
  await using server = createHttp2Server((request, response) => {
    void request.toArray().then((chunks) => {
      calls.push([request.url, Buffer.concat(chunks).includes("subjects_total")]);
      response.setHeader("content-type", "application/grpc");
      response.addTrailers({ "grpc-status": 0 });
      // An empty message has only gRPC's prefix.
      response.end(Buffer.alloc(5));
    });
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const metrics = createMetrics();
  metrics.counter("subjects_total", "Subjects").cell();
  const push = startMetricsPush({
    service: "moldau-broker",
    nodeId: 1,
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/`,
    metrics,
    log: createLogger({ service: "test", nodeId: 1, level: "silent" }),
    variables: new OtelVariables(
      { OTEL_EXPORTER_OTLP_PROTOCOL: "grpc", OTEL_METRIC_EXPORT_INTERVAL: "20" },
      () => undefined,
    ),
  });
  const sent = () => [...metrics.read("moldau_metric_points_pushed_total")].find(([[outcome]]) => outcome === "sent")!;
  await eventually(() => expect(sent()[1]).toBeGreaterThan(0));
  await push.shutdown();
  expect(calls[0]).toEqual(["/opentelemetry.proto.collector.metrics.v1.MetricsService/Export", true]);
});
