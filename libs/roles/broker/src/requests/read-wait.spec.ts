// Each read may wait longer than its test, so only records can end it.
import type { Uuid } from "@moldau/base";
import { quietPeriod } from "@moldau/e2e-support";
import { PartitionLog } from "@moldau/segment-store";
import { TestCluster } from "../testing/test-cluster";
import { batch, requestsTo } from "../testing/text-records";
import { appendTo, endTransaction, transactionalBatch } from "../testing/transactional";

let cluster: TestCluster;
let topic: Uuid;
beforeEach(async () => {
  cluster = new TestCluster({ "transaction.partition.verification.enable": "false" });
  await cluster.startBroker(1);
  topic = cluster.createTopic("orders", 1, [1]);
});
afterEach(() => {
  jest.restoreAllMocks();
  return cluster.stop();
});
const { append, read } = requestsTo(() => cluster);

const LARGE = "x".repeat(1_000);
const readEnough = (isolationLevel: number) =>
  read(1, topic, { isolationLevel, minBytes: LARGE.length, maxWaitMs: 600_000 });
const isWaiting = (reading: Promise<unknown>) =>
  Promise.race([reading.then(() => false), quietPeriod(50).then(() => true)]);
const begin = (producerId: number, value: string) =>
  appendTo(cluster, 1, topic, transactionalBatch(value, { producerId, baseSequence: 0 }));
const commit = (producerId: number) => endTransaction(cluster, 1, topic, { producerId, commit: true });

describe.each([0, 1])("with isolation level %i", (isolationLevel) => {
  /** Starts a read, and appends the value before the log has returned its first result. */
  async function appendDuringRead(value: string) {
    await append(1, topic, batch(["a"]));
    jest.spyOn(PartitionLog.prototype, "read").mockImplementationOnce(async function (this: PartitionLog, request) {
      await append(1, topic, batch([value]));
      return this.read(request);
    });
    return { reading: readEnough(isolationLevel) };
  }

  it("waits for min_bytes", async () => {
    const reading = readEnough(isolationLevel);
    await append(1, topic, batch(["a"]));
    expect(await isWaiting(reading)).toBe(true);
    await append(1, topic, batch([LARGE]));
    expect(await reading).toEqual(["a", LARGE]);
  });

  it("waits if too few bytes arrive during its first look at the log", async () => {
    const { reading } = await appendDuringRead("b");
    expect(await isWaiting(reading)).toBe(true);
    await append(1, topic, batch([LARGE]));
    expect(await reading).toEqual(["a", "b", LARGE]);
  });

  it("does not wait if enough bytes arrive during that look", async () => {
    const { reading } = await appendDuringRead(LARGE);
    expect(await reading).toEqual(["a", LARGE]);
  });
});

it("counts the bytes of a transaction when it ends", async () => {
  await begin(7, "a");
  await begin(8, LARGE);
  const reading = readEnough(1);
  await commit(7);
  expect(await isWaiting(reading)).toBe(true);
  await commit(8);
  expect(await reading).toContain(LARGE);
});

it("responds at the end of a transaction from before a restart, whose size is unknown", async () => {
  await begin(7, LARGE);
  await cluster.stopBroker(1);
  await cluster.startBroker(1);
  const reading = readEnough(1);
  expect(await isWaiting(reading)).toBe(true);
  await commit(7);
  expect(await reading).toContain(LARGE);
});
