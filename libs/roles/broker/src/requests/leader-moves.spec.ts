import { KafkaError, type Uuid } from "@moldau/base";
import { simulateDelay, useStallFreeTime } from "@moldau/e2e-support";
import { buildBatch } from "@moldau/record-batch";
import { appendOf, noContext, readOf, TestCluster } from "../testing/test-cluster";

useStallFreeTime();

let cluster: TestCluster;
let topicId: Uuid;

/** Broker 1 leads partition 0, broker 2 partition 1. */
beforeEach(async () => {
  // A follower that stayed in its long poll would outlast the appends.
  cluster = new TestCluster({ "replica.fetch.wait.max.ms": "20000" });
  await Promise.all([cluster.startBroker(1), cluster.startBroker(2)]);
  topicId = cluster.createTopic("t", 2, [1, 2]);
  cluster.elect(topicId, 0, 1);
  cluster.elect(topicId, 1, 2);
  await Promise.all([append(1, [0]), append(2, [1])]);
});
afterEach(() => cluster.stop());

/** Appends a record to each partition, for a caller that has the newest metadata. */
function append(nodeId: number, partitions: number[], timeoutMs?: number) {
  const records = () => buildBatch({ records: [{ key: null, value: Buffer.from("v"), timestamp: Date.now() }] });
  const requests = partitions.map((partition) => appendOf(topicId, records(), { partition, timeoutMs }));
  const all = { partitions: requests.flatMap((each) => each.partitions), metadataOffset: cluster.image.offset };
  return cluster.broker(nodeId).append({ ...requests[0]!, ...all }, noContext);
}

it("accepts appends that reach a new leader before its metadata do, and keeps their order in every partition", async () => {
  const release = cluster.holdMetadata(2);
  cluster.elect(topicId, 0, 2);
  const replies = [append(2, [0, 1]), append(2, [1]), append(2, [0])];
  await new Promise(setImmediate);
  release();
  const offsets = (await Promise.all(replies)).map(({ partitions }) => partitions.map(({ baseOffset }) => baseOffset));
  expect(offsets).toEqual([[1, 1], [2], [2]]);
});

it.each([
  ["beside a partition that it follows already", 0],
  ["and has nothing else to fetch", 1],
])("is followed at once by a broker that has heard of the move first, %s", async (_how, moved) => {
  if (moved === 1) cluster.elect(topicId, 1, 1);
  const release = cluster.holdMetadata(2);
  cluster.elect(topicId, moved, 2);
  await simulateDelay(20);
  release();
  expect((await append(2, [moved])).partitions[0]!.errorCode).toBe(KafkaError.NONE);
});

it("is followed at once by a broker that has to truncate its log, beside another partition", async () => {
  // Broker 2 leads before broker 1 knows, so it does not fetch what that one writes meanwhile.
  const release = cluster.holdMetadata(1);
  cluster.elect(topicId, 0, 2);
  const lost = append(1, [0]);
  await simulateDelay(20);
  release();
  expect((await lost).partitions[0]!.errorCode).toBe(KafkaError.NOT_LEADER_OR_FOLLOWER);
  expect((await append(2, [0])).partitions[0]).toMatchObject({ errorCode: KafkaError.NONE, baseOffset: 1 });
});

it("refuses appends if the metadata stay away", async () => {
  cluster.holdMetadata(2);
  cluster.elect(topicId, 0, 2);
  expect((await append(2, [0])).partitions[0]!.errorCode).toBe(KafkaError.NOT_LEADER_OR_FOLLOWER);
});

it("does not write an append that has timed out while it waited for the metadata", async () => {
  const release = cluster.holdMetadata(2);
  cluster.elect(topicId, 0, 2);
  expect((await append(2, [0], 1)).partitions[0]!.errorCode).toBe(KafkaError.REQUEST_TIMED_OUT);
  release();
  await new Promise(setImmediate);
  expect((await append(2, [0])).partitions[0]!.baseOffset).toBe(1);
});

it("tells by which metadata it is not the leader", async () => {
  cluster.elect(topicId, 0, 2);
  expect(await append(1, [0])).toMatchObject({
    partitions: [{ errorCode: KafkaError.NOT_LEADER_OR_FOLLOWER, currentLeaderId: 2 }],
    metadataOffset: cluster.image.offset,
  });
});

describe("a consumer of a new leader", () => {
  const read = async (maxWaitMs: number) =>
    (await cluster.broker(2).read(readOf(topicId, { maxWaitMs }), noContext)).partitions[0]!;

  /** Broker 2 gets the lead with a record that broker 1, which stays in sync, does not confirm until it is released. */
  async function electUnconfirmed(): Promise<() => void> {
    const release = cluster.holdMetadata(1);
    // A follower learns the high watermark with the next push, so it is behind right after an acknowledgement.
    expect((await append(1, [0])).partitions[0]).toMatchObject({ errorCode: KafkaError.NONE, baseOffset: 1 });
    cluster.elect(topicId, 0, 2);
    return release;
  }

  it("gets an error instead of a high watermark below acknowledged records", async () => {
    await electUnconfirmed();
    expect((await read(0)).errorCode).toBe(KafkaError.NOT_LEADER_OR_FOLLOWER);
  });

  it("waits until the followers have confirmed the log", async () => {
    const release = await electUnconfirmed();
    const reading = read(600_000);
    await simulateDelay(20);
    release();
    expect(await reading).toMatchObject({ errorCode: KafkaError.NONE, highWatermark: 2 });
  });

  it("still reads the committed records if too few replicas are in sync to confirm the others", async () => {
    cluster.configure("t", "min.insync.replicas", "2");
    await electUnconfirmed();
    const reading = read(600_000);
    cluster.elect(topicId, 0, 2, [2]);
    expect(await reading).toMatchObject({ errorCode: KafkaError.NONE, highWatermark: 1 });
  });
});
