// Runs in a process of its own: OpenTelemetry's exporter loads its transport by a dynamic import, which jest does not support.
// Sends batches of two spans, each when the one before has an outcome. Prints the log's lines, then the counters.
import { until } from "@moldau/e2e-support";
import { createLogger, createMetrics, startTracing } from "../index";

async function main(url: string, batches: number): Promise<void> {
  const destination = { write: (line: string) => void process.stdout.write(line) };
  const log = createLogger({ service: "moldau-broker", nodeId: 7, level: "info", destination });
  const metrics = createMetrics();
  const tracing = startTracing({ service: "moldau-broker", nodeId: 7, url, log, metrics, sampleRatio: 1 });
  const outcomes = () => [...metrics.read("moldau_trace_spans_total")].map(([, count]) => count);
  for (let spans = 2; spans <= 2 * batches; spans += 2) {
    for (const name of ["kafka.Produce", "kafka.Fetch"]) tracing.start(name, "")!.end();
    await until("the batch is exported", () => outcomes().reduce((a, b) => a + b) >= spans);
  }
  await tracing.shutdown();
  const [sent, failed] = outcomes();
  process.stdout.write(`${JSON.stringify({ sent, failed })}\n`);
}

void main(process.argv[2]!, Number(process.argv[3]));
