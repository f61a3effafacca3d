// npm run bench -- tracing: what tracing costs a server. Prints figures, asserts nothing.
//
// One process serves the same load all the time, while the sampling ratio changes several times a second, so that every ratio meets the
// same moments of the machine and the same compiled code. What counts is the CPU time of the server for each request: on a busy
// server throughput is its inverse.
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { cpus, tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { parseArgs } from "node:util";
import { KafkaError } from "@moldau/base";
import { ApiKey, readIncrementalAlterConfigsResponse, writeIncrementalAlterConfigsRequest } from "@moldau/protocol";
import { Cluster } from "../../../verify/conformance/cluster.mjs";
import { median } from "../figures/statistics";
import { batchOf } from "../generator/batches";
import { produceAtPeak } from "../generator/closed-loop";
import { askOnce, makeTopic, type Topic } from "../generator/topics";

const { values: options } = parseArgs({
  options: {
    rounds: { type: "string", default: "60" },
    seconds: { type: "string", default: "0.25" },
    ratios: { type: "string", default: "0.01,1" },
    "batch-bytes": { type: "string", default: "1000" },
    port: { type: "string", default: "19092" },
    help: { type: "boolean", short: "h" },
  },
});
if (options.help) {
  console.log(`Measures the CPU time that tracing adds to a request, with a collector on the same machine.

  --rounds N        rounds; in each one every setting has its turn (default 60)
  --seconds N       length of a turn (default 0.25)
  --ratios LIST     sampling ratios to measure (default 0.01,1)
  --batch-bytes N   size of a request's records; small ones make tracing look most expensive (default 1000)
  --port N          bootstrap port; the ports 600 and 10,000 above are used as well (default 19092)`);
  process.exit(0);
}

/** What is recorded during a turn. */
interface Setting {
  title: string;
  ratio: number;
  slowMs: number;
}

const off: Setting = { title: "tracing off", ratio: 0, slowMs: 0 };
const settings: readonly Setting[] = [
  off,
  { title: "nothing sampled", ratio: 0, slowMs: 1_000 },
  ...options.ratios.split(",").map((text) => ({
    title: `${Number((100 * Number(text)).toPrecision(3))} % sampled`,
    ratio: Number(text),
    slowMs: 1_000,
  })),
];

/** Long enough for V8 to optimize each way through the code. */
const WARM_UP_SECONDS = 3;

async function apply(bootstrap: string, { ratio, slowMs }: Setting): Promise<void> {
  const configs = Object.entries({
    "moldau.trace.sample.ratio": ratio,
    "moldau.trace.slow.ms": slowMs,
    "moldau.trace.parent.max.per.second": slowMs === 0 ? 0 : 50,
  });
  const resource = {
    resourceType: 4,
    resourceName: "",
    configs: configs.map(([name, value]) => ({ name, configOperation: 0, value: String(value) })),
  };
  const { responses } = await askOnce(
    bootstrap,
    ApiKey.IncrementalAlterConfigs,
    1,
    (writer) => writeIncrementalAlterConfigsRequest(writer, { resources: [resource], validateOnly: false }, 1),
    (reader) => readIncrementalAlterConfigsResponse(reader, 1),
  );
  const { errorCode, errorMessage } = responses[0]!;
  if (errorCode !== KafkaError.NONE) throw new Error(`the ratio was not changed: ${errorMessage}`);
  // The server hears of it through the metadata.
  await delay(50);
}

async function scrape(admin: string, name: string): Promise<number> {
  const text = await (await fetch(`${admin}/metrics`)).text();
  const lines = text.split("\n").filter((line) => line.startsWith(name));
  return lines.reduce((sum, line) => sum + Number(line.slice(line.lastIndexOf(" "))), 0);
}

/** CPU time of the server for a request of this turn. Unit: microseconds. */
async function turn(cluster: Cluster, topic: Topic, seconds: number): Promise<number> {
  const batchBytes = Number(options["batch-bytes"]);
  const batch = batchOf({ recordBytes: Math.min(1_000, batchBytes), batchBytes, codec: "none" });
  const plan = { connections: 4, partitionsPerRequest: 1, acks: -1 };
  const before = await scrape(cluster.admin, "process_cpu_seconds_total");
  const limits = { inFlight: 5, durationMs: 1_000 * seconds, bytesMax: Infinity };
  const { requests } = await produceAtPeak(topic, batch, plan, limits);
  return (1e6 * ((await scrape(cluster.admin, "process_cpu_seconds_total")) - before)) / requests;
}

/** Accepts what it gets, as a collector would. */
async function startCollector(): Promise<{ url: string; close(): void }> {
  const server = createServer((request, response) => {
    request.resume();
    request.on("end", () => response.writeHead(200).end());
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, close: () => server.close() };
}

async function main(): Promise<void> {
  // What the manual recommends for many traces.
  process.env["OTEL_EXPORTER_OTLP_PROTOCOL"] ??= "http/protobuf";
  const dir = mkdtempSync(join(tmpdir(), "moldau-bench-"));
  const collector = await startCollector();
  const port = Number(options.port);
  const shape = { title: "one process", args: [], replicationFactor: 1 };
  const cluster = new Cluster(shape, {
    dir,
    port,
    adminPort: port + 500,
    options: ["-o", `moldau.otlp.endpoint=${collector.url}`],
  });
  try {
    await cluster.start();
    const topic = await makeTopic(cluster.bootstrap, { name: "traced", partitions: 4, replicationFactor: 1 });
    const seconds = Number(options.seconds);
    for (const setting of settings) {
      await apply(cluster.bootstrap, setting);
      await turn(cluster, topic, WARM_UP_SECONDS);
    }
    const rounds: Map<Setting, number>[] = [];
    for (let round = 0; round < Number(options.rounds); round++) {
      const costs = new Map<Setting, number>();
      for (let i = 0; i < settings.length; i++) {
        // Another one begins each round, since a turn may leave work to the next one.
        const setting = settings[(i + round) % settings.length]!;
        await apply(cluster.bootstrap, setting);
        costs.set(setting, await turn(cluster, topic, seconds));
      }
      rounds.push(costs);
      process.stderr.write(`round ${round + 1} of ${options.rounds}\r`);
    }
    const lost = await scrape(cluster.admin, 'moldau_trace_spans_total{outcome="dropped"}');
    console.log(`${cpus()[0]!.model}, ${cpus().length} cores; produce requests of ${options["batch-bytes"]} bytes\n`);
    console.log("                     CPU per request      more than off, median of the rounds (middle half)");
    for (const setting of settings) {
      const own = median(rounds.map((costs) => costs.get(setting)!));
      const more = rounds.map((costs) => 100 * (costs.get(setting)! / costs.get(off)! - 1)).sort((a, b) => a - b);
      const quarter = more.length >> 2;
      const compared =
        setting === off
          ? ""
          : `${median(more).toFixed(1)} % (${more[quarter]!.toFixed(1)} to ${more[more.length - 1 - quarter]!.toFixed(1)})`;
      console.log(`${setting.title.padEnd(20)} ${own.toFixed(1).padStart(6)} µs            ${compared}`);
    }
    const all = settings.find(({ ratio }) => ratio === 1);
    if (all !== undefined) {
      const extraUs = median(rounds.map((costs) => costs.get(all)! - costs.get(off)!));
      const share = (extraUs / median(rounds.map((costs) => costs.get(off)!))).toFixed(2);
      // The difference of 1 % is smaller than the noise of a busy machine; that of all requests is not.
      console.log(`\na recorded request takes ${extraUs.toFixed(0)} µs more, so 1 % of them take ${share} % more`);
    }
    if (lost > 0) console.log(`\n${lost} spans were dropped, since the collector was behind`);
  } finally {
    await cluster.stop();
    collector.close();
    rmSync(dir, { recursive: true, force: true });
  }
}

main().then(
  () => process.exit(),
  (error: unknown) => {
    console.error(error);
    process.exit(1);
  },
);
