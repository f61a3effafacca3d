// npm run bench -- replication: what three replicas with acks=all cost. Prints figures, asserts nothing.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { hasCommit, releases, releaseTree } from "../../../verify/releases/releases";
import { withPagesAtPace } from "../figures/pages";
import { batchOf } from "../generator/batches";
import { closeLanes, openLanes } from "../generator/lanes";
import { percentiles } from "../generator/latencies";
import { produceAtRate } from "../generator/open-loop";
import { machine } from "../machine";
import { amountsOf } from "../plan";
import { markdown } from "../report/table";
import { ApacheKafka, whyNoApacheKafka } from "../systems/apache-kafka";
import { kinds } from "../systems/catalog";
import { end, endChildrenOnExit } from "../systems/children";
import { Moldau } from "../systems/moldau";
import type { Place } from "../systems/system";
import { consume, FilledTopic } from "../workloads/consume";
import { base, begin, produce, produceInto } from "../workloads/produce";
import { benchTopic, withTopic } from "../workloads/topic";
import { distantKafka, DistantMoldau, kafkaPeerPorts, moldauPeerPorts, startRelay } from "./distant-brokers";
import { compared, inTurn, type Run, type TrialOptions, warmUp, withSystems } from "./trials";

const usage = `Measures replication with three brokers, a replication factor of 3 and acks=all. Takes about six minutes.

  --parts LIST       default: throughput,latency,idle,single
                       throughput  produce to Apache Kafka, and CPU time to one broker without replicas
                       latency     acknowledgements at half load with a delay between the brokers, to Apache Kafka
                       idle        CPU time for each batch beside many idle partitions, to none
                       single      one process, to the latest release
  --rounds N         default 5
  --round-trip-ms N  between two brokers, for the part latency (default 2)
  --partitions N     in all, for the part idle (default 10000)
  --warm-up-seconds N  the most for each system (default 30)
  --fetch            turns replication streams off, so that followers fetch
  --smoke            every part briefly, to test the benchmark itself
  --port N           first port; those up to 800 above, and 10,000 above these, are used as well (default 39092)`;

const { values } = parseArgs({
  options: {
    parts: { type: "string", default: "throughput,latency,idle,single" },
    rounds: { type: "string" },
    "round-trip-ms": { type: "string", default: "2" },
    partitions: { type: "string" },
    "warm-up-seconds": { type: "string", default: "30" },
    fetch: { type: "boolean", default: false },
    smoke: { type: "boolean", default: false },
    port: { type: "string", default: "39092" },
    help: { type: "boolean", short: "h" },
  },
});

const startedMs = performance.now();
const trial: TrialOptions = {
  amounts: values.smoke ? amountsOf.smoke : { ...amountsOf.table, durationMs: 1_000, bytesMax: 300e6 },
  rounds: Number(values.rounds ?? (values.smoke ? 1 : 5)),
  warmUpMsMax: values.smoke ? 0 : 1_000 * Number(values["warm-up-seconds"]),
  say: (line) =>
    process.stderr.write(`${((performance.now() - startedMs) / 1_000).toFixed(0).padStart(4)} s  ${line}\n`),
};
const overrides: Record<string, string> = values.fetch ? { "moldau.replication.stream.enable": "false" } : {};
const dir = mkdtempSync(join(tmpdir(), "moldau-bench-"));
const notes: string[] = [];
const smallBatches = { ...base, batchBytes: base.recordBytes };

function placeOf(name: string, slot: number): Place {
  const port = Number(values.port) + 10 * slot;
  return { isEncrypted: false, dir: join(dir, name), port, adminPort: port + 500 };
}

function threeBrokers(name: string, slot: number): Moldau {
  const options = Object.entries(overrides).flatMap(([key, value]) => ["-o", `${key}=${value}`]);
  return new Moldau(name, name, 3, [...kinds.self.args, ...options], placeOf(name, slot));
}

const oneProcess = (name: string, slot: number, program?: string) =>
  new Moldau(name, name, 1, [], placeOf(name, slot), undefined, program);

/** Returns the figures of each system's last run. */
async function warmUpAll(benches: Parameters<Run>[0][], run: Run, warmUpMsMax = trial.warmUpMsMax) {
  const lasts = [];
  for (const bench of benches) {
    // Compilers count calls, not bytes, so small batches warm the request path soonest.
    const amounts = { ...bench.amounts, durationMs: Math.max(100, warmUpMsMax / 3) };
    await withTopic(bench, base.partitions, (topic) => produceInto({ ...bench, amounts }, topic, smallBatches));
    const { last, isWarm } = await warmUp(bench, run, { ...trial, warmUpMsMax: (warmUpMsMax * 2) / 3 });
    if (!isWarm) notes.push(`${bench.system.name} was NOT WARM after ${warmUpMsMax / 1_000} s.`);
    lasts.push(last);
  }
  return lasts;
}

function throughput(): Promise<string[][]> {
  const kafka = new ApacheKafka("kafka-3", "kafka-3", 3, placeOf("kafka-3", 0));
  return withSystems([kafka, threeBrokers("self-3", 1), oneProcess("one", 2)], trial, async (benches) => {
    await warmUpAll(benches, produce(base));
    const [ofKafka, ours, single] = await inTurn(benches, produce(base), trial);
    return [
      compared("Produce, MB/s, to Apache Kafka", "mbPerSecond", { ours, theirs: ofKafka }, "≥ 2.0"),
      compared("Produce, CPU-s/GB, to one broker without replicas", "cpuSecondsPerGb", { ours, theirs: single }, "≤ 5"),
      compared("Produce, CPU-s/GB, to Apache Kafka", "cpuSecondsPerGb", { ours, theirs: ofKafka }),
    ];
  });
}

/** Acknowledgement latencies at a fixed rate. */
function acknowledgements(requestsPerSecond: number): Run {
  return (bench) =>
    withTopic(bench, base.partitions, async (topic) => {
      const plan = { requestsPerSecond, durationMs: bench.amounts.latencyMs, warmUpMs: 500 };
      const durationMs = plan.durationMs + plan.warmUpMs;
      const bytes = (requestsPerSecond * base.batchBytes * bench.replicationFactor * durationMs) / 1_000;
      await begin(topic, base);
      const lanes = await openLanes(topic, batchOf(base), base);
      const result = await withPagesAtPace(bench.system.dir, { bytes, durationMs }, () => produceAtRate(lanes, plan));
      closeLanes(lanes);
      return { figures: percentiles(result.acknowledged) };
    });
}

async function latency(): Promise<string[][]> {
  const places = { kafka: placeOf("distant-kafka", 3), moldau: placeOf("distant-moldau", 4) };
  const roundTripMs = Number(values["round-trip-ms"]);
  const ports = [...kafkaPeerPorts(places.kafka), ...moldauPeerPorts(places.moldau)];
  const { relay, measuredMs } = await startRelay({ ports, probePort: placeOf("probe", 5).port, roundTripMs });
  const kafka = distantKafka("distant-kafka", places.kafka);
  const moldau = new DistantMoldau("distant-moldau", places.moldau, overrides);
  try {
    return await withSystems([kafka, moldau], trial, async (benches) => {
      const peaks = await warmUpAll(benches, produce(base));
      const rate = Math.min(...peaks.map(({ requestsPerSecond }) => requestsPerSecond!)) / 2;
      notes.push(
        `Half load is half of the slower system's peak: ${rate.toFixed(0)} batches a second for both. ` +
          `A round trip through the idle relay took ${measuredMs.toFixed(2)} ms.`,
      );
      const [theirs, ours] = await inTurn(benches, acknowledgements(rate), trial);
      const where = `at half load with ${roundTripMs} ms between brokers, ms, to Apache Kafka`;
      return [
        compared(`Acknowledgement p50 ${where}`, "p50Ms", { ours, theirs }, "≤ 0.7"),
        compared(`Acknowledgement p99 ${where}`, "p99Ms", { ours, theirs }),
      ];
    });
  } finally {
    await end(relay);
  }
}

function idle(): Promise<string[][]> {
  const partitions = Number(values.partitions ?? (values.smoke ? 100 : 10_000));
  return withSystems([threeBrokers("many", 6), threeBrokers("few", 7)], trial, async (benches) => {
    trial.say(`creating ${partitions - base.partitions} idle partitions`);
    await benchTopic(benches[0], partitions - base.partitions);
    await warmUpAll(benches, produce(base), trial.warmUpMsMax / 2);
    const [ours, theirs] = await inTurn(benches, produce(base), trial);
    const title = `CPU µs per batch with ${partitions} partitions of which 12 are busy, to 12 partitions`;
    return [compared(title, "cpuUsPerRequest", { ours, theirs }, "≤ 1.2")];
  });
}

async function single(): Promise<string[][]> {
  const release = releases.at(-1)!;
  trial.say(`building ${release}`);
  const program = join(releaseTree(release, dir).directory, "apps/cli/bin/moldau.cjs");
  return withSystems([oneProcess("one", 8), oneProcess("released", 9, program)], trial, async (benches) => {
    const rows: string[][] = [];
    const runs = { Produce: produce(base), Consume: consume(new FilledTopic()) };
    for (const [name, run] of Object.entries(runs)) {
      await warmUpAll(benches, run, trial.warmUpMsMax / 8);
      const [ours, theirs] = await inTurn(benches, run, trial);
      rows.push(compared(`One process: ${name}, MB/s, to ${release}`, "mbPerSecond", { ours, theirs }, "≥ 1"));
      rows.push(compared(`One process: ${name}, CPU-s/GB, to ${release}`, "cpuSecondsPerGb", { ours, theirs }, "≤ 1"));
    }
    return rows;
  });
}

const parts: Record<string, { measure: () => Promise<string[][]>; whyNot?: () => string | undefined }> = {
  throughput: { measure: throughput, whyNot: whyNoApacheKafka },
  latency: { measure: latency, whyNot: whyNoApacheKafka },
  idle: { measure: idle },
  single: { measure: single, whyNot: () => (hasCommit(releases.at(-1)!) ? undefined : "this clone lacks the release") },
};

async function main(): Promise<void> {
  const rows = [["Measurement", "Moldau", "Reference", "Ratio", "Runs", "Goal"]];
  endChildrenOnExit(() => {
    rmSync(dir, { recursive: true, force: true, maxRetries: 10, retryDelay: 200 });
    if (rows.length > 1) console.log([...markdown(rows, 1), "", ...notes].join("\n"));
  });
  if (values.help) return console.log(usage);
  const names = values.parts.split(",");
  const unknown = names.find((name) => !Object.hasOwn(parts, name));
  if (unknown !== undefined) throw new Error(`--parts ${unknown}: choose from ${Object.keys(parts).join(", ")}`);
  for (const [name, value] of Object.entries(machine(dir))) console.log(`${name}: ${value}`);
  for (const name of names) {
    const why = parts[name]!.whyNot?.();
    if (why === undefined) rows.push(...(await parts[name]!.measure()));
    else console.log(`SKIPPED ${name}: ${why}`);
  }
  trial.say("done");
}

main().then(
  () => process.exit(),
  (error: unknown) => {
    console.error(error instanceof Error ? error.message : error);
    process.exit(2);
  },
);
