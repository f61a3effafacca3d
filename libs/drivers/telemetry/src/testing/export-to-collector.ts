// Runs in a process of its own: OpenTelemetry's exporter loads its transport by a dynamic import, which jest does not support.
// Prints the log's lines, then the metrics about the collector, then the traceparents of a trace.
import { createLogger, createMetrics, startClientMetricsReceiver } from "../index";
import { startTracing } from "../tracing";

/** Lengthens all later timers. A shutdown waits only a second for the collector, whose process may be paused for longer. */
function slowDownTimers(factor: number): void {
  const realSetTimeout = setTimeout;
  Object.assign(globalThis, {
    setTimeout: (work: (...args: unknown[]) => void, delayMs = 0, ...args: unknown[]) =>
      realSetTimeout(work, delayMs * factor, ...args),
  });
}

async function main(endpoint: string, spans: number, slowdown: number): Promise<void> {
  const destination = { write: (line: string) => void process.stdout.write(line) };
  const log = createLogger({ service: "moldau-broker", nodeId: 7, level: "info", destination });
  const metrics = createMetrics();
  const url = `${endpoint}/v1/traces`;
  const tracing = startTracing({ service: "moldau-broker", nodeId: 7, url, log, metrics, sampleRatio: 1 });
  const request = tracing.start("kafka.Produce", "")!;
  const append = tracing.start("broker.append", request.traceparent, { partitions: 2 })!;
  append.end("disk is full");
  request.end();
  for (let i = 2; i < spans; i++) tracing.start("kafka.Fetch", "")!.end();
  const clients = startClientMetricsReceiver({ url: `${endpoint}/v1/metrics`, log, metrics });
  clients.receive(Uint8Array.of(10, 0), { client_id: "billing" });
  slowDownTimers(slowdown);
  await Promise.all([tracing.shutdown(), clients.shutdown()]);
  const told = (await metrics.render()).split("\n").filter((line) => line.startsWith("moldau"));
  process.stdout.write(`${told.join("\n")}\n${request.traceparent}\n${append.traceparent}\n`);
  process.exit(0);
}

void main(process.argv[2]!, Number(process.argv[3]), Number(process.argv[4]));
