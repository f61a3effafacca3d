import { KafkaError } from "@moldau/base";
import { buildBatch } from "@moldau/record-batch";
import { appendTo } from "../cache/writers";
import type { VirtualTime } from "../time/virtual-time";
import { World } from "../world";
import { BROKER, clusterOf, type ComparisonPlan, describeReader } from "./comparison-plan";
import { compareExperiences } from "./model";
import { Reader, TOPIC } from "./reader";

const RUN_MS = 120_000;

/**
 * Runs the same consumers on a cluster with the cache and on one without, and compares what each consumer has experienced. Returns
 * the first cluster, with the violations of both.
 */
export async function runComparison(
  plan: ComparisonPlan,
  time: VirtualTime,
  options: { keepLines: boolean },
): Promise<{ world: World; acked: number; polled: number }> {
  let running = 0;
  function start(hasCache: boolean) {
    const world = new World(clusterOf(plan, { hasCache }), time, options);
    const readers = plan.readers.map((own) => new Reader(world, plan, own));
    running++;
    world.startNodes();
    world.admin.client.run(async () => {
      await play(world, plan, readers).catch((error: Error) => world.violation("escaped-error", error.stack!));
      running--;
    });
    return { world, readers };
  }
  const [cached, plain] = [start(true), start(false)];
  await time.run(RUN_MS, () => running === 0);
  const { world } = cached;
  world.violations.push(...plain.world.violations);
  plan.readers.forEach((own, i) => {
    const experiences = { cached: cached.readers[i]!.experience, plain: plain.readers[i]!.experience };
    world.note(`${describeReader(own)}: ${JSON.stringify(experiences)}`);
    const found = compareExperiences(experiences, own.limits.minBytes > 1 ? own.limits.maxWaitMs : 0);
    if (found) world.violation(found.invariant, `consumer ${i}, a ${describeReader(own)}: ${found.message}`);
  });
  if (running > 0) world.violation("fewer-bytes", "a consumer has not received all batches");
  const acked = plan.partitions * plan.history.batches + plan.live.batches;
  return { world, acked, polled: cached.readers.reduce((sum, { batches }) => sum + batches, 0) };
}

async function play(world: World, plan: ComparisonPlan, readers: readonly Reader[]): Promise<void> {
  const { partitions, history, live } = plan;
  const { client } = world.admin;
  async function write(i: number, sizeBytes: number): Promise<void> {
    const batch = buildBatch({ records: [{ key: null, value: Buffer.alloc(sizeBytes), timestamp: Date.now() }] });
    const place = { topicId: client.imageOf({ topic: TOPIC, partition: 0 })!.topicId, partition: i % partitions };
    const append = () => appendTo(client, client.peers.broker(BROKER), place, batch);
    while ((await append()).partitions[0]!.errorCode !== KafkaError.NONE) await client.sleep(50);
  }
  while (!world.isReady) await client.sleep(50);
  const configs = [["internal.segment.bytes", String(plan.segmentBytes)]] as const;
  await world.admin.createTopics([{ name: TOPIC, partitions, replicationFactor: 1, configs }]);
  while (client.imageOf({ topic: TOPIC, partition: 0 }) === undefined) await client.sleep(50);
  for (let i = 0; i < partitions * history.batches; i++) await write(i, history.batchBytes);
  const reading = Promise.all(readers.map((reader) => reader.run()));
  for (let i = 0; i < live.batches; i++) await Promise.all([write(i, live.batchBytes), client.sleep(live.pauseMs)]);
  await reading;
}
