import { KafkaError } from "@moldau/base";
import { eventually, useStallFreeTime } from "@moldau/e2e-support";
import { buildBatch } from "@moldau/record-batch";
import { appendOf, noContext, readOf, TestCluster } from "../testing/test-cluster";

useStallFreeTime();

const MB = 1024 * 1024;
const batch = () =>
  buildBatch({ records: [{ key: Buffer.from("k"), value: Buffer.from("v"), timestamp: Date.now() }] });

let cluster: TestCluster;
afterEach(() => cluster.stop());

it("on a full disk, rejects producers and stops copying, but serves reads and coordinators, and resumes", async () => {
  cluster = new TestCluster({ "moldau.disk.reserve.bytes": String(100 * MB), "replica.fetch.backoff.ms": "20" });
  const [full, other] = [await cluster.startBroker(1), await cluster.startBroker(2)];
  const led = cluster.createTopic("led", 1, [1]);
  const followed = cluster.createTopic("followed", 1, [2, 1]);
  const offsets = cluster.createTopic("__consumer_offsets", 1, [1]);
  const errorOf = async (broker: typeof full, topicId: string, options = {}) =>
    (await broker.append(appendOf(topicId, batch(), options), noContext)).partitions[0]!.errorCode;
  const setUsable = (usableBytes: number) => {
    cluster.spaceOf = (path) => (path === cluster.directory("1") ? { totalBytes: 1000 * MB, usableBytes } : undefined);
  };
  expect(await errorOf(full, led)).toBe(KafkaError.NONE);
  expect(await errorOf(other, followed)).toBe(KafkaError.NONE);

  setUsable(10 * MB);
  await eventually(async () => {
    expect((await full.describeLogDirs({ topicIds: [] }, noContext)).dirs).toMatchObject([
      { errorCode: 0, usableBytes: 0 },
    ]);
  });
  expect(await errorOf(full, led)).toBe(KafkaError.KAFKA_STORAGE_ERROR);
  expect(await errorOf(other, followed, { timeoutMs: 200 })).toBe(KafkaError.REQUEST_TIMED_OUT);
  expect(await errorOf(full, offsets, { internal: true })).toBe(KafkaError.NONE);
  expect((await full.read(readOf(led), noContext)).partitions).toMatchObject([{ errorCode: 0, highWatermark: 1 }]);

  setUsable(500 * MB);
  expect(await errorOf(other, followed, { timeoutMs: 20_000 })).toBe(KafkaError.NONE);
  expect(await errorOf(full, led)).toBe(KafkaError.NONE);
});
