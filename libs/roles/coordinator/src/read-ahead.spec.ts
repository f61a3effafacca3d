import { KafkaError } from "@moldau/base";
import { FakeCluster } from "./testing/fake-cluster";
import { commit, fetched } from "./testing/group-client";

let cluster: FakeCluster;
beforeEach(() => void (cluster = new FakeCluster(1)));
afterEach(() => cluster.stop());

/** Node 1 owns the shard, whose log has a claim and the offsets 1 to 20, each in a batch that is read alone. */
async function withTwoNodes(shutdownTimeoutMs = 100_000) {
  const one = await cluster.startCoordinator(1, { "moldau.shutdown.timeout.ms": String(shutdownTimeoutMs) });
  const two = await cluster.startCoordinator(2);
  cluster.assignAll(1, 1);
  for (let offset = 1; offset <= 20; offset++) expect(await commit(one, "g", offset)).toBe(KafkaError.NONE);
  const log = cluster.shardOf("g");
  log.batchesPerRead = 1;
  /** Returns the committed offset at node 2, and how often it has read the log since the move. */
  const move = async (ownerEpoch = 2) => {
    log.reads = 0;
    cluster.assignAll(2, ownerEpoch);
    await two.ready();
    return { offset: await fetched(two, "g"), reads: log.reads };
  };
  return { one, two, log, move };
}

it("leaves only what was written since for the next owner to read", async () => {
  const { one, move } = await withTwoNodes();
  await one.role.drain();
  expect(await commit(one, "g", 21)).toBe(KafkaError.NONE);
  expect(await move()).toEqual({ offset: 21, reads: 1 });
});

it("begins at the start of a log whose first records are deleted", async () => {
  const { one, log, move } = await withTwoNodes();
  log.logStartOffset = 5;
  await one.role.drain();
  expect(await move()).toEqual({ offset: 20, reads: 0 });
});

it("reads only committed records ahead, and keeps them when the leader changes", async () => {
  const { one, log, move } = await withTwoNodes();
  log.batchesPerRead = 100;
  log.highWatermark = 11;
  await one.role.drain();
  log.batchesPerRead = 1;
  log.elect(13);
  // One read compares the logs.
  expect(await move()).toEqual({ offset: 12, reads: 3 });
});

it("loads everything again if an unclean election has replaced what it read", async () => {
  const { one, log, move } = await withTwoNodes();
  await one.role.drain();
  log.elect(11);
  for (let i = 0; i < 15; i++) log.append(log.batches[0]!);
  expect((await move()).offset).toBe(10);
});

it("loads everything if the shard had another owner in between", async () => {
  const { one, move } = await withTwoNodes();
  await one.role.drain();
  expect(await move(3)).toEqual({ offset: 20, reads: 21 });
});

it("does not read ahead on a node that stops too", async () => {
  const { one, two, log } = await withTwoNodes();
  await two.role.drain();
  log.reads = 0;
  await one.role.drain();
  expect(log.reads).toBe(0);
});

it("stops although the next owner cannot read the log", async () => {
  const { one, log, move } = await withTwoNodes();
  const read = jest.spyOn(log, "readFrom").mockReturnValue([new Uint8Array(100)]);
  await one.role.drain();
  read.mockRestore();
  expect(await move()).toEqual({ offset: 20, reads: 21 });
});

it("stops although the next owner never reaches the end of the log", async () => {
  const { one, log } = await withTwoNodes(2_000);
  log.highWatermark = Number.MAX_SAFE_INTEGER;
  jest.spyOn(log, "readFrom").mockImplementation(() => {
    log.append(log.batches[0]!);
    return log.batches.slice(-1);
  });
  await one.role.drain();
  expect(log.batches.length).toBeGreaterThan(21);
});

it("frees what it has read if the shard does not come in time", async () => {
  const { one, move } = await withTwoNodes();
  const timers = jest.spyOn(globalThis, "setTimeout");
  await one.role.drain();
  const [expire] = timers.mock.calls.find(([, delayMs]) => delayMs === 30_000)!;
  timers.mockRestore();
  expire();
  expect(await move()).toEqual({ offset: 20, reads: 21 });
});
