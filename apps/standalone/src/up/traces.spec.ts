import { type ChildProcess, execFile, spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { until } from "@moldau/e2e-support";
import { Kafka, logLevel } from "kafkajs";
import { type ExportedSpan as Span, readExportedSpans } from "./testing/read-exported-spans";

// A cluster of real processes that sends its spans to a collector, and clients that know nothing of the project.

const moldau = join(__dirname, "../../../cli/bin/moldau.cjs");
const spans: Span[] = [];
let collector: Server;
let collectorUrl: string;
let dir: string;
let cluster: ChildProcess;
let bootstrap: string[];
let admin: string;

beforeAll(async () => {
  collector = createServer((request, response) => {
    const body: Buffer[] = [];
    request.on("data", (data: Buffer) => body.push(data));
    request.on("end", () => {
      if (request.url === "/v1/traces") spans.push(...readExportedSpans(Buffer.concat(body)));
      response.writeHead(200).end();
    });
  });
  await new Promise<void>((resolve) => collector.listen(0, "127.0.0.1", resolve));
  collectorUrl = `http://127.0.0.1:${(collector.address() as AddressInfo).port}`;
  dir = mkdtempSync(join(tmpdir(), "moldau-traces-"));
  const settings = [
    `moldau.otlp.endpoint=${collectorUrl}`,
    "moldau.trace.sample.ratio=1",
    "default.replication.factor=2",
  ];
  const shape = ["--split", "--brokers", "2", "--gateways", "1", "--port", "0", "--admin-port", "0"];
  cluster = spawn(
    process.execPath,
    [moldau, "up", ...shape, "--data", join(dir, "data"), ...settings.flatMap((setting) => ["-o", setting])],
    {
      stdio: ["ignore", "pipe", "pipe"],
      env: { ...process.env, OTEL_BSP_SCHEDULE_DELAY: "100", OTEL_EXPORTER_OTLP_PROTOCOL: "http/protobuf" },
    },
  );
  let said = "";
  for (const stream of [cluster.stdout!, cluster.stderr!]) stream.on("data", (data) => (said += String(data)));
  const ready = await until("the cluster is ready", () => /ready: bootstrap=(\S+) admin=(\S+)/.exec(said) ?? undefined);
  bootstrap = ready[1]!.split(",");
  admin = ready[2]!;
}, 60_000);

afterAll(async () => {
  const ended = new Promise((resolve) => cluster.once("close", resolve));
  cluster.kill("SIGTERM");
  await ended;
  collector.closeAllConnections();
  collector.close();
  rmSync(dir, { recursive: true, force: true });
}, 30_000);

it("one trace leads from a producer's own span through gateway, broker and follower to the consumer", async () => {
  const kafka = new Kafka({ brokers: bootstrap, logLevel: logLevel.NOTHING });
  const operator = kafka.admin();
  await operator.connect();
  await operator.createTopics({ topics: [{ topic: "orders", numPartitions: 1, replicationFactor: 2 }] });
  await operator.disconnect();
  const program = join(__dirname, "testing/instrumented-kafkajs.cjs");
  const env = { ...process.env, OTEL_EXPORTER_OTLP_ENDPOINT: collectorUrl };
  const { stdout } = await promisify(execFile)(process.execPath, [program, bootstrap.join(",")], { env });
  expect(stdout).toBe("tea\n");

  const { traceId, spanId: producerSpanId } = spans.find(({ name }) => name === "send orders")!;
  const inTrace = (name: string) => spans.find((span) => span.traceId === traceId && span.name === name);
  const deliver = await until("the delivery", () => inTrace("deliver"));
  const write = await until("the follower's write", () => inTrace("follower write"));
  await until("the request", () => inTrace("kafka.Produce"));
  const above = (span: Span) => spans.find(({ spanId }) => spanId === span.parentSpanId);
  const path: Span[] = [write];
  while (above(path[0]!)) path.unshift(above(path[0]!)!);
  expect(path.map(({ service, name }) => `${service}: ${name}`)).toEqual([
    "shop: send orders",
    "moldau-gateway: kafka.Produce",
    "moldau-broker: replicate to follower",
    "moldau-broker: follower write",
  ]);
  const append = inTrace("broker append")!;
  expect([above(append)!.name, append.service, above(inTrace("write")!)]).toEqual([
    "broker call",
    "moldau-broker",
    append,
  ]);
  expect(inTrace("process orders")).toMatchObject({ service: "shop", parentSpanId: producerSpanId });
  expect(deliver.parentSpanId).toBe(producerSpanId);
  expect(deliver.attributes).toMatchObject({ "messaging.destination.name": "orders", "messaging.client.id": "shop" });
  expect(deliver.attributes).toHaveProperty(["messaging.consumer.group.name"]);
  expect(inTrace("wait in orders")).toMatchObject({ parentSpanId: producerSpanId });
  // The consumer's own request has a trace of its own, which names the producer's.
  const fetch = await until("the fetch", () =>
    spans.find(({ name, links }) => name === "kafka.Fetch" && links?.some((link) => link.traceId === traceId)),
  );
  expect(fetch.traceId).not.toBe(traceId);
  expect(fetch.links).toMatchObject([{ traceId, spanId: producerSpanId }]);
  // Followers ask for records all the time.
  const roots = spans.filter(({ parentSpanId }) => parentSpanId === undefined || parentSpanId === "");
  expect([...new Set(roots.map(({ service }) => service))].sort()).toEqual(["moldau-gateway", "shop"]);
}, 60_000);

it("a standalone gateway follows the producer's decision when the ratio samples nothing", async () => {
  const setRatio = (ratio: number) =>
    promisify(execFile)(process.execPath, [
      ...[moldau, "config", "set", "broker", "all", `moldau.trace.sample.ratio=${ratio}`],
      ...["--bootstrap", bootstrap.join(",")],
    ]);
  const [unsampled, sampled] = ["a".repeat(32), "b".repeat(32)];
  const messages = [`00-${unsampled}-00f067aa0ba902b7-00`, `00-${sampled}-00f067aa0ba902b7-01`].map((traceparent) => ({
    value: "tea",
    headers: { traceparent },
  }));
  const producer = new Kafka({ brokers: bootstrap, logLevel: logLevel.NOTHING }).producer();
  await setRatio(0);
  try {
    await producer.connect();
    await producer.send({ topic: "orders", messages });
    await until("the broker's span", () =>
      spans.find((each) => each.traceId === sampled && each.name === "broker append"),
    );
    expect(spans.filter(({ traceId }) => traceId === unsampled)).toEqual([]);
  } finally {
    await producer.disconnect();
    await setRatio(1);
  }
}, 60_000);

it("a group's requests show what they waited for at the coordinator", async () => {
  const partOf = (request: string, part: string) =>
    until(`${part} of ${request}`, () => {
      const root = spans.filter(({ name }) => name === request).map(({ traceId }) => traceId);
      const handled = spans.filter(({ name, traceId }) => name === "coordinator.handle" && root.includes(traceId));
      return spans.find(({ name, parentSpanId }) => name === part && handled.some((h) => h.spanId === parentSpanId));
    });
  await partOf("kafka.JoinGroup", "rebalance wait");
  const append = await partOf("kafka.SyncGroup", "append");
  await until("the broker's part", () =>
    spans.find(({ name, parentSpanId }) => name === "broker append" && parentSpanId === append.spanId),
  );
}, 60_000);

it("moldau trace draws the way of a record without a collector", async () => {
  const where = ["--bootstrap", bootstrap.join(","), "--admin", admin];
  const run = await promisify(execFile)(process.execPath, [moldau, "trace", "orders", "--write", ...where]);
  for (const part of ["send orders", "kafka.Produce", "follower write", "deliver", "poll orders", "kafka.Fetch", "◀"]) {
    expect(run.stdout).toContain(part);
  }
  // Only on terminals.
  expect(run.stdout).not.toContain("\u001b");
  const json = await promisify(execFile)(process.execPath, [moldau, "trace", "--last", "--json", ...where]);
  expect(JSON.parse(json.stdout)).toMatchObject([{ slowest: { selfMs: expect.any(Number) as number } }]);
}, 60_000);

it("moldau trace shows a request of its own for a quiet topic", async () => {
  const run = (...args: string[]) =>
    promisify(execFile)(process.execPath, [moldau, ...args, "--bootstrap", bootstrap.join()]);
  await run("topic", "create", "quiet");
  const { stdout } = await run("trace", "quiet", "--seconds", "1", "--admin", admin);
  expect(stdout).toMatch(/list offsets quiet.*kafka\.ListOffsets/s);
}, 60_000);
