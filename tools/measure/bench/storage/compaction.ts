// npm run bench -- compaction: the CPU time of compaction, and how it affects other clients of the same broker. Prints figures,
// asserts nothing.
import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { parseArgs } from "node:util";
import { createAdmin } from "@moldau/client";
import { buildBatch } from "@moldau/record-batch";
import type { codecs } from "../generator/batches";
import { makeTopic } from "../generator/topics";
import { wholeNumber } from "../options";
import { type Part, runParts } from "../parts";
import { whyNoApacheKafka } from "../systems/apache-kafka";
import type { System } from "../systems/system";
import { dropTopic, foldersOf } from "../workloads/topic";
import { javaBatches, produceBatches } from "./java-batches";
import { sideOptions, Sides, sideUsage } from "./sides";
import { steadyCalls } from "./steady-calls";

const usage = `Usage: npm run bench -- compaction [options]

Compacts a log of the Java client's batches of 16 KB on one broker, beside Apache Kafka.

  --parts LIST       default: none,lz4,zstd,snappy,gzip,latency
                       a codec   the CPU time for each MB before compression
                       latency   produce and fetch on another topic, without and during the compaction of uncompressed batches
  --scale N          the size of the log before compression, in units of 100 MB (default 1)
  --updates N        the average number of records for a key (default 4)
${sideUsage}

Examples:
  npm run bench -- compaction
  npm run bench -- compaction --parts zstd,latency --scale 10 --updates 100`;

const { values } = parseArgs({
  options: {
    ...sideOptions,
    parts: { type: "string", default: "none,lz4,zstd,snappy,gzip,latency" },
    updates: { type: "string", default: "4" },
  },
});

const BATCH_BYTES = 16 * 1024;
const RECORD_BYTES = 250;
const REST_MS = 5_000;
const sides = new Sides(values);
const megabytes = () => 100 * wholeNumber("--scale", values.scale, 1);
let topics = 0;

function batchesOf(codec: keyof typeof codecs): Uint8Array[] {
  const bytes = megabytes() * 1e6;
  const keys = Math.ceil(bytes / RECORD_BYTES / wholeNumber("--updates", values.updates, 1));
  const seed = wholeNumber("--seed", values.seed, 0);
  return javaBatches({ codec, batchBytes: BATCH_BYTES, count: Math.ceil(bytes / BATCH_BYTES), keys, seed });
}

/** Writes the batches into one closed segment, and gives `work` a function that has it compacted. */
async function withLog<T>(
  system: System,
  batches: readonly Uint8Array[],
  work: (compact: () => Promise<void>) => Promise<T>,
): Promise<T> {
  const name = `compacted-${topics++}`;
  const topic = await makeTopic(system.bootstrap, { name, partitions: 1, replicationFactor: 1 });
  await produceBatches(topic, batches);
  const admin = createAdmin({ bootstrap: [system.bootstrap] });
  const folder = foldersOf(system, name)[0]!;
  await admin.alterConfigs({ type: "topic", name }, { "segment.ms": "1" });
  // A segment's age is judged by the timestamps of its batches.
  const last = buildBatch({ records: [{ key: Buffer.from("last"), value: null, timestamp: Date.now() }] });
  while (readdirSync(folder).filter((file) => file.endsWith(".log")).length < 2) {
    await delay(100);
    await produceBatches(topic, [last]);
  }
  const first = join(folder, `${"0".repeat(20)}.log`);
  const { ino } = statSync(first);
  const result = await work(async () => {
    await admin.alterConfigs({ type: "topic", name }, { "cleanup.policy": "compact" });
    while ((statSync(first, { throwIfNoEntry: false })?.ino ?? ino) === ino) await delay(50);
  });
  await admin.close();
  await dropTopic(system, name);
  return result;
}

function cpuPart(codec: keyof typeof codecs): Part {
  return {
    whyNot: whyNoApacheKafka,
    measure() {
      const batches = batchesOf(codec);
      return sides.compare(
        `${codec}, ${megabytes()} MB`,
        async (system, cpuUs) => ({ "CPU µs per MB": (await withLog(system, batches, cpuUs)) / megabytes() }),
        "0.7",
      );
    },
  };
}

function measureLatency(): Promise<string[][]> {
  const batches = batchesOf("none");
  return sides.compare("p99 in ms", (system) =>
    withLog(system, batches, async (compact) => {
      const topic = await makeTopic(system.bootstrap, {
        name: `calls-${topics++}`,
        partitions: 1,
        replicationFactor: 1,
      });
      const rest = await steadyCalls(topic, delay(REST_MS));
      const busy = await steadyCalls(topic, compact());
      await dropTopic(system, topic.name);
      return {
        "produce at rest": rest.produceMs,
        "produce during compaction": busy.produceMs,
        "fetch at rest": rest.fetchMs,
        "fetch during compaction": busy.fetchMs,
      };
    }),
  );
}

runParts(
  {
    none: cpuPart("none"),
    lz4: cpuPart("lz4"),
    zstd: cpuPart("zstd"),
    snappy: cpuPart("snappy"),
    gzip: cpuPart("gzip"),
    latency: { measure: measureLatency, whyNot: whyNoApacheKafka },
  },
  { usage, values, trials: { verdicts: [] } },
);
