import type { BrokerLogDirs, ReplicaFacts } from "./health-facts";
import { partitionStorageOf, storageFindings, totalStorageOf } from "./tiered-storage";

const storageProblemsOf = (brokers: BrokerLogDirs[]) => storageFindings(brokers).map(({ message }) => message);

function broker(
  brokerId: number,
  growth: number,
  ...remotes: (Partial<ReplicaFacts["remote"]> | undefined)[]
): BrokerLogDirs {
  const replicas = remotes.map((remote, partition) => ({
    ...{ topic: "orders", partition, bytes: 10, offsetLag: 0, isFuture: false },
    remote: remote && { bytes: 500, uploadLagBytes: 5, uploadLagMs: 1000, error: null, ...remote },
  }));
  const dir = { path: "/data", error: null, totalBytes: 1e12, usableBytes: 36e9, replicas };
  return { brokerId, dirs: [{ ...dir, tieredGrowthBytesPerSecond: growth }] };
}

it("adds up the leaders' figures, and takes the longest wait", () => {
  const brokers = [broker(1, 0, {}, undefined), broker(2, 0, undefined, { uploadLagMs: 7000 })];
  expect(totalStorageOf(partitionStorageOf(brokers))).toEqual({
    localBytes: 20,
    remoteBytes: 1000,
    uploadLagBytes: 10,
    uploadLagMs: 7000,
  });
  expect(storageProblemsOf(brokers)).toEqual([]);
});

it("does not count an unknown remote size as 0", () => {
  const brokers = [broker(1, 0, { bytes: -1, error: "the store is down" }, {})];
  expect(totalStorageOf(partitionStorageOf(brokers)).remoteBytes).toBe(-1);
});

it("names the cause of a problem, and the time until the disk is full", () => {
  const error = "503 SlowDown";
  expect(
    storageProblemsOf([broker(1, 1e6, {}, { error }, { error }), broker(2, 3, { uploadLagMs: 1_200_000 })]),
  ).toEqual([
    "broker 1 cannot use the bucket for orders-1 and 1 more: 503 SlowDown; at the current rate of writes, its disk has room for 10 h",
    "broker 2 is 20 min behind with its uploads; at the current rate of writes, its disk has room for more than a year",
  ]);
});
