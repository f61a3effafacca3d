// npm run bench -- replicas: the cost of creating a replica. Prints figures, asserts nothing.
import { parseArgs } from "node:util";
import { batchOf } from "../generator/batches";
import { createTopic, deleteTopic, makeTopic } from "../generator/topics";
import { wholeNumber } from "../options";
import { runParts } from "../parts";
import { whyNoApacheKafka } from "../systems/apache-kafka";
import { dropTopic } from "../workloads/topic";
import { produceBatches } from "./java-batches";
import { sideOptions, Sides, sideUsage } from "./sides";

const usage = `Usage: npm run bench -- replicas [options]

Creates topics on one broker, beside Apache Kafka. Each partition then gets a record, because a broker may create files late.

  --scale N          all partitions, in thousands (default 1)
  --partitions N     of each topic (default 10)
${sideUsage}

Examples:
  npm run bench -- replicas
  npm run bench -- replicas --scale 10 --partitions 1000 --against main`;

const { values } = parseArgs({ options: { ...sideOptions, partitions: { type: "string", default: "10" } } });
const sides = new Sides(values);
let topics = 0;

function measure(): Promise<string[][]> {
  const partitions = wholeNumber("--partitions", values.partitions, 1);
  const count = Math.ceil((1_000 * wholeNumber("--scale", values.scale, 1)) / partitions);
  const batch = batchOf({ recordBytes: 100, batchBytes: 100, codec: "none" }).bytes;
  return sides.compare(`${count} topics of ${partitions} partitions`, async (system, cpuUs) => {
    const { bootstrap } = system;
    const names = Array.from({ length: count }, () => `replicas-${topics++}`);
    const planOf = (name: string) => ({ name, partitions, replicationFactor: 1 });
    const createdUs = await cpuUs(async () => {
      for (const name of names.slice(0, -1)) await createTopic(bootstrap, planOf(name));
      // Brokers create replicas in the order of their topics.
      await makeTopic(bootstrap, planOf(names.at(-1)!));
    });
    const leaders = new Map([[bootstrap, []]]);
    const writtenUs = await cpuUs(async () => {
      for (const name of names) await produceBatches({ name, partitions, leaders }, [batch], partitions);
    });
    for (const name of names.slice(0, -1)) await deleteTopic(bootstrap, name);
    await dropTopic(system, names.at(-1)!);
    return {
      "CPU µs per replica": createdUs / count / partitions,
      "with its first record": (createdUs + writtenUs) / count / partitions,
    };
  });
}

runParts(
  { replicas: { measure, whyNot: whyNoApacheKafka } },
  { usage, values: { ...values, parts: "replicas" }, trials: { verdicts: [] } },
);
