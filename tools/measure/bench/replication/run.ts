// npm run bench -- replication: what three replicas with acks=all cost. Prints figures, asserts nothing.
import type { ChildProcess } from "node:child_process";
import { parseArgs } from "node:util";
import { withPagesAtPace } from "../figures/pages";
import { batchOf } from "../generator/batches";
import { closeLanes, openLanes } from "../generator/lanes";
import { percentiles } from "../generator/latencies";
import { produceAtRate } from "../generator/open-loop";
import { placesFrom, runParts, say } from "../parts";
import { amountsOf } from "../plan";
import { whyNoApacheKafka } from "../systems/apache-kafka";
import { kinds } from "../systems/catalog";
import { Moldau } from "../systems/moldau";
import type { System } from "../systems/system";
import { base, begin, produce } from "../workloads/produce";
import { benchTopic, withTopic } from "../workloads/topic";
import {
  DistantMoldau,
  kafkaPeerPorts,
  moldauPeerPorts,
  relayedBytes,
  reroutableKafka,
  startRelay,
} from "./distant-brokers";
import { compared, type Run, Trials } from "../trials";

const usage = `Measures replication with three brokers, a replication factor of 3 and acks=all. Takes about 12 minutes.

  --parts LIST       default: throughput,latency,fetching,idle
                       throughput  produce to Apache Kafka, and CPU time to one broker without replicas
                       latency     acknowledgements at half load with a delay between the brokers, to Apache Kafka
                       fetching    produce, to followers that fetch
                       idle        CPU time for each batch beside many idle partitions, to none
  --rounds N         default 5
  --round-trip-ms N  between two brokers, for the part latency (default 2)
  --partitions N     in all, for the part idle (default 10000)
  --warm-up-seconds N
                     the most for three brokers of Moldau; Apache Kafka gets five times as long (default 20)
  --fetch            turns replication streams off, so that followers fetch
  --smoke            every part briefly, to test the benchmark itself
  --port N           first port; those up to 800 above, and 10,000 above these, are used as well (default 19092)`;

const { values } = parseArgs({
  options: {
    parts: { type: "string", default: "throughput,latency,fetching,idle" },
    rounds: { type: "string" },
    "round-trip-ms": { type: "string", default: "2" },
    partitions: { type: "string" },
    "warm-up-seconds": { type: "string", default: "20" },
    fetch: { type: "boolean", default: false },
    smoke: { type: "boolean", default: false },
    port: { type: "string", default: "19092" },
    help: { type: "boolean", short: "h" },
  },
});

const trials = new Trials({
  amounts: values.smoke ? amountsOf.smoke : amountsOf.table,
  rounds: Number(values.rounds ?? (values.smoke ? 1 : 5)),
  say,
});
const warmUpMs = values.smoke ? 0 : 1_000 * Number(values["warm-up-seconds"]);
const withoutStreams = { "moldau.replication.stream.enable": "false" };
const overrides: Record<string, string> = values.fetch ? withoutStreams : {};
const notes: string[] = [];
const placeOf = placesFrom(values.port);

function threeBrokers(name: string, slot: number, config = overrides): Moldau {
  const options = Object.entries(config).flatMap(([key, value]) => ["-o", `${key}=${value}`]);
  return new Moldau(name, name, 3, [...kinds.self.args, ...options], placeOf(name, slot));
}

const kafkaPlace = placeOf("kafka-3", 0);
const kafka = reroutableKafka("kafka-3", kafkaPlace);
const three = threeBrokers("self-3", 1);
const one = new Moldau("one", "one", 1, [], placeOf("one", 2));
/** Three JVMs compile far more code than three brokers of Moldau. */
const warmKafka = () => trials.warm(kafka.system, 5 * warmUpMs);
const warm = (system: System) => trials.warm(system, warmUpMs / (system.brokers === 1 ? 3 : 1));

async function throughput(): Promise<string[][]> {
  const benches = [await warmKafka(), await warm(three), await warm(one)] as const;
  await kafka.useRelay(false);
  const [ofKafka, ours, single] = await trials.inTurn(benches, produce(base));
  return [
    compared("Produce, MB/s, to Apache Kafka", "mbPerSecond", { ours, theirs: ofKafka }, "≥ 2.0"),
    compared("Produce, CPU-s/GB, to one broker without replicas", "cpuSecondsPerGb", { ours, theirs: single }, "≤ 5"),
    compared("Produce, CPU-s/GB, to Apache Kafka", "cpuSecondsPerGb", { ours, theirs: ofKafka }),
  ];
}

/** Acknowledgement latencies at a fixed rate. Fails if the brokers have bypassed the relay. */
function acknowledgements(requestsPerSecond: number, relay: ChildProcess): Run {
  return (bench) =>
    withTopic(bench, base.partitions, async (topic) => {
      const plan = { requestsPerSecond, durationMs: bench.amounts.latencyMs, warmUpMs: 500 };
      const durationMs = plan.durationMs + plan.warmUpMs;
      const bytes = (requestsPerSecond * base.batchBytes * bench.replicationFactor * durationMs) / 1_000;
      await begin(topic, base);
      const lanes = await openLanes(topic, batchOf(base), base);
      const before = relayedBytes(relay);
      const result = await withPagesAtPace(bench.system.dir, { bytes, durationMs }, () => produceAtRate(lanes, plan));
      closeLanes(lanes);
      // Both followers get each batch.
      const copies = (relayedBytes(relay) - before) / (result.requests * base.batchBytes);
      if (copies < 2) throw new Error(`${bench.system.name} did not replicate through the relay`);
      return { figures: percentiles(result.acknowledged) };
    });
}

async function latency(): Promise<string[][]> {
  const place = placeOf("distant-3", 3);
  const roundTripMs = Number(values["round-trip-ms"]);
  const ports = [...kafkaPeerPorts(kafkaPlace), ...moldauPeerPorts(place)];
  const { relay, measuredMs } = await startRelay({ ports, probePort: placeOf("probe", 4).port, roundTripMs });
  const moldau = new DistantMoldau("distant-3", place, overrides);
  const benches = [await warmKafka(), await warm(moldau)] as const;
  await kafka.useRelay(true);
  const peaks: number[] = [];
  for (const bench of benches) peaks.push((await produce(base)(bench)).figures.requestsPerSecond!);
  const rate = Math.min(...peaks) / 2;
  notes.push(
    `Half load is half of the slower system's peak with the delay: ${rate.toFixed(0)} batches a second for both. ` +
      `A round trip through the idle relay took ${measuredMs.toFixed(2)} ms.`,
  );
  const [theirs, ours] = await trials.inTurn(benches, acknowledgements(rate, relay));
  await moldau.stop();
  const where = `at half load with ${roundTripMs} ms between brokers, ms, to Apache Kafka`;
  return [
    compared(`Acknowledgement p50 ${where}`, "p50Ms", { ours, theirs }, "≤ 0.7"),
    compared(`Acknowledgement p99 ${where}`, "p99Ms", { ours, theirs }),
  ];
}

async function fetching(): Promise<string[][]> {
  const reference = threeBrokers("fetching-3", 7, withoutStreams);
  const [ours, theirs] = await trials.inTurn([await warm(three), await warm(reference)], produce(base));
  await reference.stop();
  return [
    compared("Produce, MB/s, to followers that fetch", "mbPerSecond", { ours, theirs }),
    compared("Produce, CPU-s/GB, to followers that fetch", "cpuSecondsPerGb", { ours, theirs }),
  ];
}

/** Comes last by default, so that the idle partitions cannot disturb another part. */
async function idle(): Promise<string[][]> {
  const partitions = Number(values.partitions ?? (values.smoke ? 100 : 10_000));
  const benches = [await warm(threeBrokers("many-3", 6)), await warm(three)] as const;
  say(`creating ${partitions - base.partitions} idle partitions`);
  await benchTopic(benches[0], partitions - base.partitions);
  // Meanwhile the followers of the idle partitions join their streams.
  for (const bench of [...benches, benches[0]]) await produce(base)(bench);
  const [ours, theirs] = await trials.inTurn(benches, produce(base));
  const title = `CPU µs per batch with ${partitions} partitions of which 12 are busy, to 12 partitions`;
  return [compared(title, "cpuUsPerRequest", { ours, theirs }, "≤ 1.2")];
}

const parts = {
  throughput: { measure: throughput, whyNot: whyNoApacheKafka },
  latency: { measure: latency, whyNot: whyNoApacheKafka },
  fetching: { measure: fetching },
  idle: { measure: idle },
};
runParts(parts, { usage, values, trials, notes });
