/** The checks of tiered storage at the end of a run, when everything has healed. They delete the topic. */
import { KafkaError } from "@moldau/base";
import { ApiKey, writeDeleteTopicsRequest, Writer } from "@moldau/protocol";
import { bucketPartitionOf, partitionOfKey, topicKeyOf } from "@moldau/tiering";
import { kafkaCall } from "../clients/admin";
import { nameOf, type TopicPartition } from "../clients/client";
import type { World } from "../world";
import { batchesOnDisk, type Bucket } from "./bucket";
import { calmStore } from "./simulated-store";
import { Twin } from "./twin";

const CHECK_MS = 60_000;
/** Reads and searches are compared at about this many offsets of a partition, and at each aborted transaction. */
const SAMPLES = 12;

export async function checkTiering(world: World, bucket: Bucket): Promise<void> {
  for (const partition of world.partitions) await asAdmin(world, () => checkPartition(world, bucket, partition));
  const isOrphan = (key: string) =>
    key.startsWith("segments/") && !bucket.referencedBy(partitionOfKey(key)!).includes(key);
  await expectNone(world, bucket, isOrphan);

  const { topic } = world.partitions[0]!;
  const topicKey = topicKeyOf(world.admin.client.imageOf(world.partitions[0]!)!.topicId);
  bucket.store.conditions = { latencyMaxMs: 20, failChance: 0.2 };
  await asAdmin(world, () => deleteTopic(world, topic));
  await world.time.run(world.time.nowMs + 300);
  bucket.store.conditions = calmStore;
  await expectNone(world, bucket, (key) => key.includes(topicKey));
}

async function asAdmin(world: World, work: () => Promise<void>): Promise<void> {
  let isDone = false;
  world.admin.client.run(() => work().finally(() => (isDone = true)));
  await world.time.run(world.time.nowMs + CHECK_MS, () => isDone);
  if (!isDone) world.violation("twin-reads", "the final requests to a tiered partition do not succeed");
}

async function expectNone({ time, violations }: World, { store }: Bucket, isOrphan: (key: string) => boolean) {
  const orphans = () => [...store.objects.keys()].filter(isOrphan);
  for (const endMs = time.nowMs + CHECK_MS / 3; time.nowMs < endMs && orphans().length > 0;) {
    await time.run(time.nowMs + 250);
  }
  if (orphans().length > 0)
    violations.push({ invariant: "bucket-orphan", message: `${orphans()[0]} is never deleted` });
}

async function checkPartition(world: World, bucket: Bucket, partition: TopicPartition): Promise<void> {
  const { client } = world.admin;
  const name = nameOf(partition);
  const { topicId, image } = client.imageOf(partition)!;
  const address = { topicId, partition: partition.partition };
  const leader = leaderOf(world, partition);
  const twin = await twinOf(world, bucket, partition);
  const differs = (what: string) => world.violation("twin-reads", `${name}: ${what}`);

  const samples = twin.batches.filter(
    ({ header }, i, all) => i % Math.ceil(all.length / SAMPLES) === 0 || twin.beginsAborted(header.baseOffset),
  );
  for (const { header } of samples) {
    const { records, aborted } = await leader.read(header.baseOffset);
    const expected = twin.read(header.baseOffset, records.length);
    if (!records.equals(expected.records)) differs(`other records at offset ${header.baseOffset}`);
    if (aborted.join() !== expected.aborted.join()) {
      differs(`aborted [${aborted.join()}] instead of [${expected.aborted.join()}] at offset ${header.baseOffset}`);
    }
    const [found, wanted] = [await leader.offsetFor(header.maxTimestamp), twin.offsetForTimestamp(header.maxTimestamp)];
    if (found !== wanted) differs(`offset ${found} instead of ${wanted} for timestamp ${header.maxTimestamp}`);
  }
  if ((await leader.offsetFor(-2)) !== 0) differs("the log does not start at 0");

  // A replica that has skipped the remote segments must still know their producers.
  for (const nodeId of image.isr) {
    const reply = await client.peers.broker(nodeId).describeProducers({ partitions: [address] }, client.call(3_000));
    const { errorCode, producers } = reply.partitions[0]!;
    const unknown = twin.producerIds().filter((id) => !producers.some(({ producerId }) => producerId === id));
    if (errorCode === KafkaError.NONE && unknown.length > 0)
      differs(`node ${nodeId} does not know producer ${unknown[0]}`);
  }

  const offset = samples[samples.length >> 1]?.header.baseOffset ?? 0;
  bucket.store.conditions = { latencyMaxMs: 20, failChance: 0.3 };
  await leader.deleteRecords(offset);
  bucket.store.conditions = calmStore;
  const starts = [await leader.offsetFor(-2), bucket.manifestOf(bucketPartitionOf(address))?.logStartOffset ?? 0];
  if (starts.some((start) => start !== offset))
    differs(`it starts at ${starts.join(" and ")} after DeleteRecords ${offset}`);
}

/** Also checks that each replica has all records that the bucket lacks, and that these are all acknowledged ones. */
async function twinOf(world: World, bucket: Bucket, partition: TopicPartition): Promise<Twin> {
  const name = nameOf(partition);
  const { topicId, image } = world.admin.client.imageOf(partition)!;
  const inBucket = bucketPartitionOf({ topicId, partition: partition.partition });
  // The disks are read first. What local retention deletes meanwhile is in the manifest.
  const everything = { baseOffset: 0, endOffset: Infinity };
  const disks: Twin[] = [];
  for (const nodeId of image.isr) disks.push(new Twin(await batchesOnDisk(world.nodes.get(nodeId)!, name, everything)));
  const manifest = bucket.manifestOf(inBucket);
  const remote = manifest ? bucket.segmentsOf(inBucket, manifest).map((each) => bucket.originals.get(each.name)!) : [];
  const twins = disks.map(({ batches }) => {
    const local = batches.filter(({ header }) => header.baseOffset >= (manifest?.endOffset ?? 0));
    return new Twin(Buffer.concat([...remote, ...local.map(({ bytes }) => bytes)]));
  });
  for (const [i, { batches }] of twins.entries()) {
    const has = (offset: number) =>
      batches.some(({ header }) => header.baseOffset <= offset && offset <= header.baseOffset + header.lastOffsetDelta);
    for (const event of world.history) {
      if (event.type !== "send" || event.partition !== name || event.outcome.kind !== "acked") continue;
      if (has(event.outcome.offset)) continue;
      world.violation(
        "lost-write",
        `${name}: offset ${event.outcome.offset} is neither in the bucket nor on node ${image.isr[i]}`,
      );
      break;
    }
  }
  return twins[image.isr.indexOf(image.leader)]!;
}

/** Requests to the partition's leader, each repeated until it succeeds. */
function leaderOf(world: World, partition: TopicPartition) {
  const { client } = world.admin;
  const address = { topicId: client.imageOf(partition)!.topicId, partition: partition.partition };
  const broker = () => client.peers.broker(client.imageOf(partition)!.image.leader);
  const consumer = { replicaId: -1, isolationLevel: 1 };
  async function succeeding<T extends { errorCode: number }>(
    ask: () => Promise<{ partitions: T[] }>,
    isComplete: (result: T) => boolean = () => true,
  ): Promise<T> {
    for (; ; await client.sleep(50)) {
      const result = await (async () => (await ask()).partitions[0])().catch(() => undefined);
      if (result?.errorCode === KafkaError.NONE && isComplete(result)) return result;
    }
  }
  return {
    async read(fetchOffset: number) {
      const unknown = { currentLeaderEpoch: -1, lastFetchedEpoch: -1, logStartOffset: -1, highWatermark: -1 };
      const partitions = [{ ...address, ...unknown, fetchOffset, maxBytes: 500 }];
      const request = {
        ...consumer,
        replicaEpoch: -1,
        maxWaitMs: 0,
        minBytes: 1,
        maxBytes: 500,
        rackId: "",
        partitions,
      };
      const { records, aborted } = await succeeding(
        () => broker().read(request, client.call(3_000)),
        (result) => result.records.length > 0,
      );
      const described = aborted.map(({ producerId, firstOffset }) => `${producerId}@${firstOffset}`);
      return { records: Buffer.concat(records), aborted: described };
    },
    async offsetFor(timestamp: number): Promise<number> {
      const partitions = [{ ...address, currentLeaderEpoch: -1, timestamp }];
      const request = { ...consumer, isolationLevel: 0, timeoutMs: 1_000, partitions };
      return (await succeeding(() => broker().listOffsets(request, client.call(3_000)))).offset;
    },
    async deleteRecords(offset: number): Promise<void> {
      const request = { timeoutMs: 1_000, partitions: [{ ...address, offset }] };
      await succeeding(() => broker().deleteRecords(request, client.call(3_000)));
    },
  };
}

async function deleteTopic({ admin }: World, topic: string): Promise<void> {
  const writer = new Writer();
  writeDeleteTopicsRequest(writer, { topicNames: [topic], timeoutMs: 3_000 }, 5);
  while (admin.client.observer.image.topicsByName.has(topic)) {
    await admin.ask(kafkaCall(ApiKey.DeleteTopics, 5, writer.toBytes()));
    await admin.client.sleep(50);
  }
}
