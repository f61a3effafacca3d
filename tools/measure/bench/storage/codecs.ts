// npm run bench -- codecs: the CPU time for validating and appending compressed batches. Prints figures, asserts nothing.
import { parseArgs } from "node:util";
import { type codecs } from "../generator/batches";
import { makeTopic } from "../generator/topics";
import { wholeNumber } from "../options";
import { type Part, runParts } from "../parts";
import { whyNoApacheKafka } from "../systems/apache-kafka";
import { dropTopic } from "../workloads/topic";
import { javaBatches, produceBatches } from "./java-batches";
import { sideOptions, Sides, sideUsage } from "./sides";

const usage = `Usage: npm run bench -- codecs [options]

Produces compressed batches of the Java client to one broker, beside Apache Kafka. Both validate every record.

  --parts LIST       default: lz4,zstd,snappy,gzip
  --scale LIST       sizes of batches before compression, in units of 16 KB (default 1,10)
${sideUsage}

Examples:
  npm run bench -- codecs
  npm run bench -- codecs --parts zstd --scale 100 --against main`;

const { values } = parseArgs({
  options: {
    ...sideOptions,
    parts: { type: "string", default: "lz4,zstd,snappy,gzip" },
    scale: { type: "string", default: "1,10" },
  },
});

const UNIT_KB = 16;
const sides = new Sides(values);
let topics = 0;

function measure(codec: keyof typeof codecs, scale: number): Promise<string[][]> {
  const seed = wholeNumber("--seed", values.seed, 0);
  const batches = javaBatches({ codec, batchBytes: scale * UNIT_KB * 1024, count: 32, keys: 1_000_000, seed });
  // A request costs about as much as two units, so rounds of all sizes take equally long.
  const count = Math.ceil(18_000 / (scale + 2));
  return sides.compare(
    `${codec}, ${scale * UNIT_KB} KB`,
    async (system, cpuUs) => {
      const plan = { name: `codecs-${topics++}`, partitions: 4, replicationFactor: 1 };
      const topic = await makeTopic(system.bootstrap, plan);
      await produceBatches(topic, batches);
      const us = await cpuUs(() => produceBatches(topic, batches, count));
      await dropTopic(system, topic.name);
      return { "CPU µs per batch": us / count };
    },
    "0.5",
  );
}

function part(codec: keyof typeof codecs): Part {
  return {
    whyNot: whyNoApacheKafka,
    async measure() {
      const rows: string[][] = [];
      for (const scale of values.scale.split(","))
        rows.push(...(await measure(codec, wholeNumber("--scale", scale, 1))));
      return rows;
    },
  };
}

runParts(
  { lz4: part("lz4"), zstd: part("zstd"), snappy: part("snappy"), gzip: part("gzip") },
  { usage, values, trials: { verdicts: [] } },
);
