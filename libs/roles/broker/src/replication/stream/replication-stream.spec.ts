import { KafkaError, type NodeId, type Uuid } from "@moldau/base";
import { eventually } from "@moldau/e2e-support";
import { buildBatch, Layout } from "@moldau/record-batch";
import { PartitionLog } from "@moldau/segment-store";
import { appendOf, noContext, readOf, TestCluster } from "../../testing/test-cluster";

const batch = (sizeBytes = 10) =>
  buildBatch({ records: [{ key: null, value: Buffer.alloc(sizeBytes, 7), timestamp: Date.now() }] });

let cluster: TestCluster;
let topics = 0;
beforeEach(async () => {
  topics = 0;
  const config = {
    "replica.fetch.backoff.ms": "10",
    "replica.fetch.wait.max.ms": "10",
    "moldau.replication.stream.window.bytes": "100000",
  };
  cluster = new TestCluster(config, (nodeId) => ({ "moldau.replication.stream.enable": String(nodeId !== 3) }));
  await Promise.all([1, 2, 3].map((nodeId) => cluster.startBroker(nodeId)));
});
afterEach(() => cluster.stop());

/** The sum of the series of a broker that begin with `series`. */
async function metric(nodeId: NodeId, series: string): Promise<number> {
  const text = await cluster.nodes.get(nodeId)!.telemetry.metrics.render();
  const lines = text.split("\n").filter((line) => line.startsWith(series));
  return lines.reduce((sum, line) => sum + Number(line.split(" ").at(-1)), 0);
}
const streamed = (nodeId: NodeId) => metric(nodeId, "moldau_replication_streamed_partitions");
const fallbacks = (reason: string) => metric(2, `moldau_replication_stream_fallbacks_total{reason="${reason}"}`);

/** A new partition that broker 1 leads and broker 2 streams. */
async function streamedTopic(): Promise<Uuid> {
  const topic = cluster.createTopic(`streamed-${++topics}`, 1, [1, 2]);
  await allStream();
  return topic;
}
const allStream = () => eventually(async () => expect(await streamed(2)).toBe(topics));

async function produce(topic: Uuid, options: { acks?: number; sizeBytes?: number; leader?: NodeId } = {}) {
  const { acks = -1, sizeBytes, leader = 1 } = options;
  const { partitions } = await cluster.broker(leader).append(appendOf(topic, batch(sizeBytes), { acks }), noContext);
  expect(partitions[0]!.errorCode).toBe(KafkaError.NONE);
}

/** What a consumer in the follower's rack gets. */
const atFollower = async (topic: Uuid, fetchOffset = 0) =>
  (await cluster.broker(2).read(readOf(topic, { rackId: "a", fetchOffset }), noContext)).partitions[0]!;
const committedAtFollower = (topic: Uuid, offset: number) =>
  eventually(async () => expect((await atFollower(topic)).highWatermark).toBe(offset));

it("replicates without fetches, and sends the last high watermark on its own", async () => {
  const topic = await streamedTopic();
  const fetches = () => metric(1, "kafka_server_brokertopicmetrics_totalfetchrequests_total");
  const before = await fetches();
  for (let i = 0; i < 5; i++) await produce(topic);
  await committedAtFollower(topic, 5);
  expect(await fetches()).toBe(before);
});

it("sends the appends of one event-loop iteration in one push", async () => {
  const topic = await streamedTopic();
  await produce(topic);
  await committedAtFollower(topic, 1);
  cluster.holdsStream = ({ from }) => from === 2;
  const pushes = () => metric(1, "moldau_replication_stream_pushes_total");
  const before = await pushes();
  await Promise.all(Array.from({ length: 20 }, () => produce(topic, { acks: 1 })));
  expect((await pushes()) - before).toBeLessThanOrEqual(2);
  cluster.releaseStreams();
});

it.each([0, 1])("with acks=%d, the producer's memory is not freed before it is pushed", async (acks) => {
  const topic = await streamedTopic();
  const before = await fallbacks("gap");
  const records = batch();
  const call = { ...noContext, requestIsFree: () => void records.fill(0) };
  await cluster.nodes.get(1)!.service.append(appendOf(topic, records, { acks }), call);
  await committedAtFollower(topic, 1);
  expect(await fallbacks("gap")).toBe(before);
});

it("pushes the batches that were appended between the last fetch and the join", async () => {
  cluster.holdsStream = ({ from }) => from === 2;
  const topic = await streamedTopic();
  const before = await metric(2, "moldau_replication_stream_fallbacks_total");
  for (let i = 0; i < 3; i++) await produce(topic, { acks: 1 });
  cluster.releaseStreams();
  await committedAtFollower(topic, 3);
  expect(await metric(2, "moldau_replication_stream_fallbacks_total")).toBe(before);
});

it("stops pushing to a slow follower when the window is full; the follower fetches, and rejoins", async () => {
  const topic = await streamedTopic();
  const sent = () => metric(1, "kafka_server_brokertopicmetrics_replicationbytesout_total");
  const before = await sent();
  cluster.holdsStream = ({ to }) => to === 2;
  for (let i = 0; i < 10; i++) await produce(topic, { acks: 1, sizeBytes: 30_000 });
  expect(Math.floor(((await sent()) - before) / 30_000)).toBe(3);
  cluster.releaseStreams();
  await committedAtFollower(topic, 10);
  expect(await fallbacks("window-full")).toBe(1);
  await allStream();
});

it("reads one backlog at a time, and keeps half of the window for live partitions", async () => {
  const live = await streamedTopic();
  cluster.holdsStream = ({ from }) => from === 2;
  const lagging = [await streamedTopic(), await streamedTopic(), await streamedTopic()];
  for (const topic of [...lagging, ...lagging]) await produce(topic, { acks: 1, sizeBytes: 30_000 });
  const sent = () => metric(1, "kafka_server_brokertopicmetrics_replicationbytesout_total");
  const before = await sent();
  const batchesSent = async () => Math.floor(((await sent()) - before) / 30_000);
  const read = jest.spyOn(PartitionLog.prototype, "read");
  cluster.releaseStreams();
  cluster.holdsStream = ({ to }) => to === 2;
  const readsAtOnce = read.mock.calls.length;
  read.mockRestore();
  expect(readsAtOnce).toBe(1);
  await eventually(async () => expect(await batchesSent()).toBe(1));
  await produce(live, { acks: 1, sizeBytes: 30_000 });
  expect(await batchesSent()).toBe(2);
  cluster.releaseStreams();
  for (const topic of lagging) await committedAtFollower(topic, 2);
  await allStream();
});

it.each([
  ["its records", (size: number) => size - 1],
  ["its header", () => Layout.magic],
])("fetches a batch that arrives with a wrong byte in %s", async (_, positionIn) => {
  const topic = await streamedTopic();
  const before = await fallbacks("gap");
  const size = batch().length;
  cluster.holdsStream = ({ to }, message) => {
    if (to === 2 && message.length > size) message[message.length - size + positionIn(size)]! ^= 0x55;
    return false;
  };
  await produce(topic);
  cluster.releaseStreams();
  expect(await fallbacks("gap")).toBe(before + 1);
  await allStream();
});

it("tells the follower of an idle partition about a new log start offset", async () => {
  const topic = await streamedTopic();
  for (let i = 0; i < 3; i++) await produce(topic);
  const request = { timeoutMs: 30_000, partitions: [{ topicId: topic, partition: 0, offset: 2 }] };
  const { partitions } = await cluster.broker(1).deleteRecords(request, noContext);
  expect(partitions).toMatchObject([{ errorCode: KafkaError.NONE, lowWatermark: 2 }]);
  expect((await atFollower(topic, 2)).logStartOffset).toBe(2);
});

it("fetches when the connection breaks, and opens a new one", async () => {
  const topic = await streamedTopic();
  // The new stream may open before the record is fetched, and must not be held.
  const opened = cluster.streams.length;
  cluster.holdsStream = ({ to }) => to === 2 && cluster.streams.length === opened;
  const produced = produce(topic);
  for (const stream of cluster.streams) stream.close("reset");
  await produced;
  cluster.holdsStream = () => false;
  await allStream();
  expect(await fallbacks("disconnected")).toBe(topics);
  await produce(topic);
});

it("streams in the other direction after the leader has moved", async () => {
  const topic = cluster.createTopic("moving", 1, [2, 1]);
  await eventually(async () => expect(await streamed(1)).toBe(1));
  await produce(topic, { leader: 2 });
  cluster.elect(topic, 0, 1);
  topics++;
  await allStream();
  expect(await streamed(1)).toBe(0);
  await produce(topic);
  await committedAtFollower(topic, 2);
});

it("a broker without streams fetches, and is fetched from", async () => {
  const topic = cluster.createTopic("mixed", 2, [1, 3]);
  for (const [partition, leader] of [1, 3].entries()) {
    const request = appendOf(topic, batch(), { partition });
    for (let i = 0; i < 3; i++) {
      expect((await cluster.broker(leader).append(request, noContext)).partitions[0]!.errorCode).toBe(KafkaError.NONE);
    }
  }
  expect([await streamed(1), await streamed(3)]).toEqual([0, 0]);
});

it("does not make a follower truncate records that the leader is still writing", async () => {
  const topic = cluster.createTopic("unwritten", 1, [1]);
  await produce(topic);
  let finishWrite: (() => void) | undefined;
  const slowAppend = jest.spyOn(PartitionLog.prototype, "append").mockImplementation(async function (
    this: PartitionLog,
    parts,
  ) {
    slowAppend.mockRestore();
    await new Promise<void>((resolve) => (finishWrite = resolve));
    return this.append(parts);
  });
  const producing = produce(topic);
  await eventually(() => expect(finishWrite).toBeDefined());
  const { partitions } = await cluster.broker(1).read(readOf(topic, { replicaId: 2, fetchOffset: 2 }), noContext);
  finishWrite!();
  await producing;
  expect(partitions[0]!.errorCode).toBe(KafkaError.OFFSET_NOT_AVAILABLE);
});
