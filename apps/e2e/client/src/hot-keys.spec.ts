import { partitionOfKey } from "@moldau/base";
import { type Admin, createAdmin, createProducer, type ProducerOptions, type RecordToSend } from "@moldau/client";
import { readHotKeys, readSkew } from "@moldau/inspect";
import { startCluster, type TestCluster } from "@moldau/testkit";

let cluster: TestCluster;
let admin: Admin;
beforeAll(async () => {
  cluster = await startCluster();
  admin = createAdmin({ bootstrap: cluster.bootstrap });
});
afterAll(async () => {
  await admin.close();
  await cluster.stop();
});

const PARTITIONS = 8;
const sinceMs = Date.now() - 60_000;

async function examine(topic: string, records: Partial<RecordToSend>[], compression?: ProducerOptions["compression"]) {
  await admin.createTopic({ name: topic, partitions: PARTITIONS });
  const producer = createProducer({ bootstrap: cluster.bootstrap, compression });
  await producer.sendAll(records.map((record) => ({ topic, value: "v", ...record }))).finally(() => producer.close());
  const skew = await readSkew(admin, (await admin.describeTopics([topic]))[0]!, sinceMs);
  const found = await readHotKeys(admin, { topic, ...skew.partitions[0]! });
  const keys = found.keys.map(({ record: { key }, ...counts }) => ({
    key: key && Buffer.from(key).toString(),
    ...counts,
  }));
  return { skew, ...found, keys };
}

const times = <T>(length: number, make: (index: number) => T): T[] => Array.from({ length }, (_, index) => make(index));
/** Key n has the frequency 1 / (n * (n + 1)). Multiples of the golden ratio spread the keys evenly over time. */
const zipfKeys = (count: number) => times(count, (i) => `k${Math.floor(1 / (((i + 1) * 0.6180339887) % 1))}`);

it.each([
  ["none", 45_000],
  ["gzip", 3_000],
  ["snappy", 3_000],
  ["lz4", 3_000],
  ["zstd", 3_000],
] as const)("agrees with exact counts, with compression %s and %d records", async (compression, count) => {
  const written = zipfKeys(count);
  const partitionOf = (key: string) => partitionOfKey(Buffer.from(key), PARTITIONS);
  const partition = partitionOf("k1");
  const there = written.filter((key) => partitionOf(key) === partition);
  const { skew, keys, sampled, summary } = await examine(
    compression,
    written.map((key) => ({ key })),
    compression,
  );
  expect(skew.partitions[0]).toMatchObject({ partition, records: there.length, isHot: true });
  expect(sampled).toBe(Math.min(20_000, there.length));
  expect(keys[0]!.key).toBe("k1");
  for (const { key, share } of keys) expect(share).toBeCloseTo(there.filter((k) => k === key).length / there.length, 2);
  expect(summary).toMatch(/^One key has/);
});

it("counts only the period, and blames the producer for records without keys", async () => {
  const old = times(2_000, (i) => ({ partition: i % 2, key: "old", timestampMs: sinceMs - 1 }));
  const { skew, keys, summary } = await examine("period", [...old, ...times(1_000, () => ({ partition: 1 }))]);
  expect(skew.summary).toBe("Partition 1 is hot. It has 100.0% of the records; an even share is 12.5%.");
  expect(keys).toEqual([{ key: null, records: 1_000, share: 1, byteShare: 1 }]);
  expect(summary).toMatch(/Check its partitioner/);
});

it("counts the whole log if all timestamps are older, and reports that", async () => {
  const { skew, summary } = await examine(
    "old",
    times(80, (i) => ({ key: `k${i}`, timestampMs: sinceMs - 1 })),
  );
  expect(skew).toMatchObject({ sinceMs: null, summary: expect.stringMatching(/too few.*whole log/) });
  expect(summary).toMatch(/^No single key/);
});

it("accepts an empty topic", async () => {
  expect(await examine("empty", [])).toMatchObject({ skew: { summary: "There are no records." }, keys: [] });
});

it("gives no advice on a single record", async () => {
  expect((await examine("single", [{ key: "k" }])).summary).toBe("There are too few records to judge.");
});
