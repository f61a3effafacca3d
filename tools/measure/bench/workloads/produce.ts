import { batchOf, type BatchShape } from "../generator/batches";
import { type Load, produceAtPeak } from "../generator/closed-loop";
import type { Topic } from "../generator/topics";
import { type Metered, metered } from "../figures/meter";
import { withPages, type Writes } from "../figures/pages";
import { type Bench, GB, type Outcome } from "./step";
import { withTopic } from "./topic";

/** The parameters of a producer. */
export interface ProducePoint extends BatchShape {
  partitions: number;
  partitionsPerRequest: number;
  acks: number;
  connections: number;
  /** Requests in flight per connection; Java's default is 5. */
  inFlight: number;
}

/** The base point. */
export const base: ProducePoint = {
  recordBytes: 1_000,
  batchBytes: 64_000,
  codec: "none",
  partitions: 12,
  partitionsPerRequest: 1,
  acks: -1,
  connections: 3,
  inFlight: 5,
};

/** Writes to a topic at full speed. */
export function produceInto(
  bench: Bench,
  topic: Topic,
  point: ProducePoint,
  bytesMax?: number,
): Promise<Metered<Load>> {
  const { durationMs, bytesMax: most } = bench.amounts;
  // With a fixed amount, there is no time limit.
  const limits = { inFlight: point.inFlight, durationMs: bytesMax ? 120_000 : durationMs, bytesMax: bytesMax ?? most };
  return metered(bench.system, () => produceAtPeak(topic, batchOf(point), point, limits));
}

export function produceFigures({
  result,
  systemCpuSeconds,
  generatorCpuSeconds,
  compilerShare,
  memoryMb,
}: Metered<Load>) {
  return {
    mbPerSecond: result.payloadBytes / 1e6 / result.seconds,
    recordsPerSecond: result.records / result.seconds,
    requestsPerSecond: result.requests / result.seconds,
    cpuSecondsPerGb: systemCpuSeconds / (result.payloadBytes / GB),
    cpuUsPerRecord: (systemCpuSeconds * 1e6) / result.records,
    cpuUsPerRequest: (systemCpuSeconds * 1e6) / result.requests,
    generatorCpuSecondsPerGb: generatorCpuSeconds / (result.payloadBytes / GB),
    compilerShare,
    memoryMb,
  };
}

/** Writes at least one batch to each partition, so that creating its files is not measured. */
export async function begin(topic: Topic, point: ProducePoint): Promise<void> {
  // Connections are not equally fast; twice the number reaches all partitions.
  const bytesMax = 2 * point.partitions * batchOf(point).payloadBytes;
  await produceAtPeak(topic, batchOf(point), { ...point, acks: -1 }, { inFlight: 1, durationMs: 60_000, bytesMax });
}

/**
 * Writes a tenth of a run. While the other systems had their turns, this one may have released the memory that the load needs. With
 * replicas it writes more, however slow the system is: on a new topic, Kafka's JVMs may compile again for 100 MB or more.
 */
async function leadIn({ amounts, replicationFactor }: Bench, topic: Topic, point: ProducePoint): Promise<void> {
  const parts = replicationFactor === 1 ? { time: 0.1, bytes: 0.1 } : { time: 4, bytes: 0.4 };
  const limits = {
    inFlight: point.inFlight,
    durationMs: amounts.durationMs * parts.time,
    bytesMax: amounts.bytesMax * parts.bytes,
  };
  await produceAtPeak(topic, batchOf(point), point, limits);
}

/** More than the generator can send. */
const REQUESTS_PER_MS_MAX = 500;

/** The most that a run at full speed writes to all replicas. */
export function writesAtPeak({ amounts, replicationFactor }: Bench, point: ProducePoint): Writes {
  const inTime = amounts.durationMs * REQUESTS_PER_MS_MAX * point.partitionsPerRequest * point.batchBytes;
  return { bytes: Math.min(amounts.bytesMax, inTime) * replicationFactor, batchBytes: point.batchBytes };
}

/** A producer's peak throughput on a new topic. */
export function produce(point: ProducePoint): (bench: Bench) => Promise<Outcome> {
  return (bench) =>
    withTopic(bench, point.partitions, async (topic) => {
      await begin(topic, point);
      await leadIn(bench, topic, point);
      const load = await withPages(bench.system.dir, writesAtPeak(bench, point), () =>
        produceInto(bench, topic, point),
      );
      return { figures: produceFigures(load), processes: load.processes };
    });
}
