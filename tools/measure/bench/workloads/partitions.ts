// The cost of a record with more partitions, at the same batch size.
import { execFileSync } from "node:child_process";
import type { Topic } from "../generator/topics";
import { batchOf } from "../generator/batches";
import { readBatches } from "../generator/consumer";
import { metered } from "../figures/meter";
import { withPages } from "../figures/pages";
import { partitionsPoint } from "../points";
import { base, produceFigures, produceInto, type ProducePoint } from "./produce";
import { type Bench, GB, type Outcome } from "./step";
import { benchTopic, dropTopic } from "./topic";

const pointOf = (partitions: number): ProducePoint => ({
  ...base,
  batchBytes: 16_000,
  partitionsPerRequest: 4,
  partitions,
});

/** Topics with these numbers of partitions, which all exist at the same time; each round measures all of them. */
export class PartitionGrowth {
  private readonly topics = new Map<string, Topic[]>();

  constructor(private readonly counts: readonly number[]) {}

  async before(bench: Bench): Promise<void> {
    const topics: Topic[] = [];
    this.topics.set(bench.system.name, topics);
    for (const partitions of this.counts) {
      const topic = await benchTopic(bench, partitions);
      topics.push(topic);
      // Write a first batch to each partition, so that creating its files is not measured.
      const point = pointOf(partitions);
      await produceInto(bench, topic, point, 2 * partitions * point.batchBytes);
    }
  }

  async run(bench: Bench): Promise<Outcome[]> {
    const outcomes: Outcome[] = [];
    for (const topic of this.topics.get(bench.system.name)!) {
      // Earlier topics still exist: write their dirty pages, which would slow down this one.
      execFileSync("sync");
      const bytes = bench.amounts.bytesMax * bench.replicationFactor;
      const point = pointOf(topic.partitions);
      const writes = { bytes, batchBytes: point.batchBytes };
      const load = await withPages(bench.system.dir, writes, () => produceInto(bench, topic, point));
      outcomes.push({
        point: partitionsPoint(topic.partitions),
        figures: produceFigures(load),
        processes: load.processes,
      });
    }
    return outcomes;
  }

  async after(bench: Bench): Promise<void> {
    for (const topic of this.topics.get(bench.system.name) ?? []) await dropTopic(bench.system, topic.name);
    this.topics.delete(bench.system.name);
  }
}

/** Reads the records just written to this many partitions. */
export function consumeFrom(partitions: number): (bench: Bench) => Promise<Outcome> {
  return async (bench) => {
    const topic = await benchTopic(bench, partitions);
    try {
      const point = pointOf(partitions);
      const written = await produceInto(bench, topic, point, bench.amounts.consumeBytes / 2);
      const batches = written.result.payloadBytes / batchOf(point).payloadBytes;
      const plan = { connections: base.connections };
      const read = await metered(bench.system, () => readBatches(topic, batches, plan));
      const { seconds, bytes, records } = read.result;
      const figures = {
        mbPerSecond: bytes / 1e6 / seconds,
        recordsPerSecond: records / seconds,
        cpuSecondsPerGb: read.systemCpuSeconds / (bytes / GB),
        cpuUsPerRecord: (read.systemCpuSeconds * 1e6) / records,
        memoryMb: read.memoryMb,
      };
      return { figures, processes: read.processes };
    } finally {
      await dropTopic(bench.system, topic.name);
    }
  };
}
