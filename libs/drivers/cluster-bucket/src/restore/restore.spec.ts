import { bucketClaimOf, isRestoring, record } from "@moldau/metadata";
import { type ObjectStore, ObjectStoreError } from "@moldau/object-store";
import { groupRecords } from "@moldau/protocol";
import { type BatchDraft, buildBatch } from "@moldau/record-batch";
import { bucketPartitionOf, emptied, encodeManifest, fencingOf, manifestKey, objectKey } from "@moldau/tiering";
import type { BucketSettings } from "../settings";
import { uploadState } from "../state/upload-state";
import {
  CLAIM,
  emptyBucket,
  formerImage,
  newCluster,
  OFFSETS,
  ORDERS,
  SETTINGS,
  topic,
  uploadPartition,
  user,
} from "../testing/former-cluster";
import { committedRecords } from "./committed-records";
import { reportText } from "./report";
import { previewRestore, restore } from "./restore";
import { StoredPartition } from "./stored-partition";
import { writeMetadata } from "./write-metadata";

const image = formerImage();
const inTransaction = (producerId: number) => ({ producerId, producerEpoch: 0, transactional: true });

function commit(baseOffset: number, group: string, offset: number, draft: Partial<BatchDraft> = {}): Uint8Array {
  const records = [
    groupRecords.write("OffsetCommit", { group, topic: "orders", partition: 0 }, { offset, leaderEpoch: 6 }),
  ];
  return buildBatch({ baseOffset, partitionLeaderEpoch: 6, records, ...draft });
}

/** orders-0 ends at 3. The markers of the transactions are not uploaded; that of producer 6 is an abort. */
async function formerBucket(encryptionKey?: string): Promise<ObjectStore> {
  const store = emptyBucket();
  await uploadState(store, { image, claim: CLAIM, encryptionKey, nowMs: 1000 });
  const records = [1, 2, 3].map((second) => ({ value: Buffer.from("tea"), timestamp: 1000 * second }));
  await uploadPartition(store, {
    topicId: ORDERS,
    mode: "tiered",
    batches: [buildBatch({ records, baseSequence: 0, ...inTransaction(5000) })],
  });
  await uploadPartition(store, {
    topicId: OFFSETS,
    mode: "copy",
    batches: [
      commit(0, "behind", 2),
      commit(1, "ahead", 9),
      commit(2, "committing", 8, inTransaction(5)),
      commit(3, "behind", 7, inTransaction(6)),
    ],
    aborted: [{ producerId: 6, firstOffset: 3, lastOffset: 5, lastStableOffset: 6 }],
  });
  return store;
}

const optionsOf = (store: ObjectStore, change: Partial<BucketSettings> = {}) => ({
  store,
  settings: { ...SETTINGS, ...change },
  nowMs: () => 5000,
});
const partitionIn = async (store: ObjectStore, topicId: string, partition = 0) =>
  (await StoredPartition.read({ store, topic: image.topicsById.get(topicId)!, partition }))!;

async function offsetsIn(store: ObjectStore): Promise<Record<string, number>> {
  const offsets: Record<string, number> = {};
  for await (const records of committedRecords((await partitionIn(store, OFFSETS)).chunks())) {
    for (const { key, value } of records) {
      const decoded = groupRecords.read(key, value);
      if (decoded?.name === "OffsetCommit") offsets[decoded.key.group] = Number(decoded.value!.offset);
    }
  }
  return offsets;
}

it("restores the metadata with raised epochs and producer ids, and reports the ends", async () => {
  const store = await formerBucket(SETTINGS.encryptionKey);
  const cluster = newCluster("new", [user("alice", "new", 2)]);
  const report = await restore(cluster, optionsOf(store, { brokers: [1, 2] }));
  const restored = cluster.image();
  expect(restored.topicsByName.get("orders")!.partitions).toMatchObject([
    { replicas: [1, 2], isr: [1], leader: -1, leaderEpoch: 1006, leaderRecoveryState: 1 },
    { replicas: [2, 1], isr: [2], leader: -1, leaderEpoch: 1004, leaderRecoveryState: 0 },
  ]);
  expect(restored.shardOwner(OFFSETS, 0)).toEqual({ ownerId: -1, ownerEpoch: 1007 });
  expect(restored.producerIds.nextProducerId).toBe(1_000_005_001);
  expect(restored.configs(2, "orders").get("remote.storage.enable")).toBe("true");
  expect([...restored.scramCredentials.get("alice")!.keys()]).toEqual([2]);
  expect(await offsetsIn(store)).toEqual({ behind: 2, ahead: 3, committing: 3 });
  expect(reportText(report)).toBe(`\
Restored           1970-01-01T00:00:05Z, as cluster cmVzdG9yZWQtY2x1c3RlcQ (generation 1)
Former cluster     Zm9ybWVyLWNsdXN0ZXItMQ
Metadata uploaded  1970-01-01T00:00:01Z
Brokers            1, 2
Topics             1
Groups             3
Users              1
ACLs               0
Markers added      1 commit, 0 abort
Group offsets cut  2
Note               Replicas were placed without regard to racks; see moldau rebalance.
Note               The replication factor was reduced to 2, the number of brokers.
Note               The last transactions may be restored in only some partitions of orders.
Note               The user alice has the password of the new cluster.

TOPIC   PARTITION  SOURCE  FIRST OFFSET  END OFFSET  LAST RECORD
orders  0          tiered  0             3           1970-01-01T00:00:03Z
orders  1          none    0             0           -

GROUP       TOPIC   PARTITION  COMMITTED  CUT TO
ahead       orders  0          9          3
committing  orders  0          8          3
`);
});

it("fences the former controller, and the former leaders of partitions with and without a manifest", async () => {
  const store = await formerBucket();
  await restore(newCluster("new"), optionsOf(store));
  const late = { image: formerImage(500), claim: CLAIM, encryptionKey: undefined, nowMs: 0 };
  expect(await uploadState(store, late)).toMatchObject({ kind: "fenced" });
  for (const partition of [0, 1]) {
    const { manifest } = await partitionIn(store, ORDERS, partition);
    const leader = { topic: "orders", partition, mode: "tiered", metadataOffset: 5, logStartOffset: 0 } as const;
    expect(fencingOf(manifest, { ...leader, generation: 0, leaderEpoch: 5000 })).toMatch(/restored/);
    expect(fencingOf(manifest, { ...leader, generation: 1, leaderEpoch: 1005 })).toBeUndefined();
  }
});

it.each([
  [undefined, "compact"],
  ["delete", "compact"],
  ["compact,delete", "compact,delete"],
])("keeps a copied topic compacted if its uploaded cleanup.policy is %s", async (value, expected) => {
  const store = emptyBucket();
  const key = { resourceType: 2, resourceName: "orders", name: "cleanup.policy" };
  const former = value === undefined ? image : formerImage(10, record("ConfigRecord", { ...key, value }));
  await uploadState(store, { image: former, claim: CLAIM, encryptionKey: undefined, nowMs: 1000 });
  await uploadPartition(store, { topicId: ORDERS, mode: "copy", batches: [commit(0, "any", 0)] });
  const cluster = newCluster("new");
  const { notes } = await restore(cluster, optionsOf(store));
  expect(cluster.image().configs(2, "orders").get("cleanup.policy")).toBe(expected);
  expect(notes.some((note) => note.includes("cleanup.policy"))).toBe(value !== expected);
});

it.each([
  [-1, undefined, "-1"],
  [2_592_000_000, undefined, "2592000000"],
  [604_800_000, undefined, undefined],
  [-1, "1000", "1000"],
])(
  "keeps the history of a topic with a retention of %i, if its own setting is %s",
  async (retentionMs, value, expected) => {
    const store = emptyBucket();
    const key = { resourceType: 2, resourceName: "orders", name: "retention.ms" };
    const former = value === undefined ? image : formerImage(10, record("ConfigRecord", { ...key, value }));
    await uploadState(store, { image: former, claim: CLAIM, encryptionKey: undefined, nowMs: 1000 });
    await uploadPartition(store, { topicId: ORDERS, mode: "tiered", batches: [commit(0, "any", 0)], retentionMs });
    const cluster = newCluster("new");
    const { notes } = await restore(cluster, optionsOf(store));
    expect(cluster.image().configs(2, "orders").get("retention.ms")).toBe(expected);
    expect(notes.some((note) => note.includes("retention.ms"))).toBe(value !== expected);
  },
);

it.each([
  ["retention.ms", "86400000", "604800000"],
  ["retention.ms", "-1", undefined],
  ["retention.bytes", "10", "-1"],
  ["retention.bytes", "1000000", undefined],
  ["cleanup.policy", "compact", "delete"],
])("protects the history if the new cluster's default is %s=%s", async (key, value, expected) => {
  const cluster = newCluster("new");
  const { notes } = await restore(cluster, optionsOf(await formerBucket(), { topicDefaults: new Map([[key, value]]) }));
  expect(cluster.image().configs(2, "orders").get(key)).toBe(expected);
  expect(notes.some((note) => note.includes(key))).toBe(expected !== undefined);
});

it("keeps the records that have expired since the loss for another day", async () => {
  const cluster = newCluster("new");
  const { notes } = await restore(cluster, { ...optionsOf(await formerBucket()), nowMs: () => 700_000_000 });
  expect(Number(cluster.image().configs(2, "orders").get("retention.ms")) / 1e6).toBeCloseTo(700 + 86.4, 0);
  expect(notes).toContainEqual(expect.stringContaining("Records of orders are older than its retention.ms"));
});

it("changes nothing in a preview, or with a wrong key", async () => {
  const store = await formerBucket(SETTINGS.encryptionKey);
  const forbidden = () => Promise.reject(new Error("a write"));
  const readOnly = { ...store, put: forbidden, swap: forbidden };
  expect((await previewRestore(optionsOf(readOnly))).cutOffsets).toHaveLength(2);
  await expect(restore(newCluster("new"), optionsOf(readOnly, { encryptionKey: "a wrong key" }))).rejects.toThrow(
    /does not decrypt/,
  );
});

it("has the same result after an interruption at any write", async () => {
  for (let failing = 1, isFinished = false; !isFinished; failing++) {
    const store = await formerBucket();
    let writes = 0;
    const thenFail = <T>(result: T): T => {
      if (++writes >= failing) throw new ObjectStoreError("unavailable", "the response was lost");
      return result;
    };
    const failingStore: ObjectStore = {
      ...store,
      put: (...call) => store.put(...call).then(thenFail),
      swap: (...call) => store.swap(...call).then(thenFail),
    };
    isFinished = await restore(newCluster("first"), optionsOf(failingStore)).then(
      () => true,
      () => false,
    );
    const cluster = newCluster("second");
    await restore(cluster, optionsOf(store));
    expect(await offsetsIn(store)).toEqual({ behind: 2, ahead: 3, committing: 3 });
    expect((await partitionIn(store, OFFSETS)).manifest.endOffset).toBe(8);
    expect(bucketClaimOf(cluster.image())).toEqual({ generation: 2, id: "second" });
    expect(isFinished).toBe(failing > 8);
  }
});

it("continues large metadata that a failed controller has written in part", async () => {
  const large = (name: string) =>
    record("ConfigRecord", { resourceType: 2, resourceName: "orders", name, value: "x".repeat(30_000) });
  const records = [...topic("orders", ORDERS, [1]), ...Array.from({ length: 40 }, (_, index) => large(`key${index}`))];
  const cluster = newCluster("new");
  const content = { clusterId: cluster.clusterId, claim: CLAIM, records };
  const write: typeof cluster.write = (entry) =>
    cluster.image().offset < 0 ? cluster.write(entry) : Promise.reject(new Error("not active"));
  await expect(writeMetadata({ ...cluster, write }, content)).rejects.toThrow("not active");
  expect(isRestoring(cluster.image())).toBe(true);
  await writeMetadata(cluster, content);
  expect([isRestoring(cluster.image()), cluster.image().configs(2, "orders").size]).toEqual([false, 40]);
});

it.each(["corrupt", "missing"])("rebuilds a %s manifest from the segments of an earlier release", async (defect) => {
  const store = await formerBucket();
  const { partitions, cutOffsets } = await previewRestore(optionsOf(store));
  for (const topicId of [ORDERS, OFFSETS]) {
    const key = manifestKey(bucketPartitionOf({ topicId, partition: 0 }));
    await (defect === "corrupt" ? store.put(key, Buffer.from("not a manifest")) : store.delete(key));
  }
  expect(await previewRestore(optionsOf(store))).toMatchObject({ partitions, cutOffsets });
  expect(await restore(newCluster("new"), optionsOf(store))).toMatchObject({ partitions, cutOffsets });
});

it("restores the other partitions if one cannot be rebuilt, and keeps the offsets of its groups", async () => {
  const store = await formerBucket();
  // Only this index has the outcome of the open transaction.
  const { name } = (await partitionIn(store, ORDERS)).manifest.segments[0]!;
  const key = objectKey(bucketPartitionOf({ topicId: ORDERS, partition: 0 }), name, "index");
  await store.delete(key);
  const { notes, partitions, cutOffsets } = await restore(newCluster("new"), optionsOf(store));
  expect(notes).toContainEqual(
    expect.stringContaining(`orders-0 cannot be restored, because /bucket/${key} is missing`),
  );
  expect(partitions.map(({ source }) => source)).toEqual(["copy", "damaged", "none"]);
  expect(cutOffsets).toEqual([]);
});

describe("a segment that the bucket has lost", () => {
  async function logKeyOf(store: ObjectStore, topicId: string): Promise<string> {
    const { manifest } = await partitionIn(store, topicId);
    return objectKey(bucketPartitionOf({ topicId, partition: 0 }), manifest.segments[0]!.name, "log");
  }

  it.each([
    ["tiered", "tiered", "lacks records"],
    ["copy", "damaged", "cannot be restored"],
  ] as const)(
    "is reported for a partition in the mode %s, by a preview and a restore",
    async (mode, source, effect) => {
      const store = await formerBucket();
      const batches = [buildBatch({ records: [{ value: Buffer.from("tea") }] })];
      await uploadPartition(store, { topicId: ORDERS, mode, batches });
      const key = await logKeyOf(store, ORDERS);
      await store.delete(key);
      for (const report of [
        await previewRestore(optionsOf(store)),
        await restore(newCluster("new"), optionsOf(store)),
      ]) {
        expect(report.partitions[1]).toMatchObject({ topic: "orders", source, endOffset: 1 });
        expect(report.notes).toContain(`orders-0 ${effect}, because /bucket/${key} is missing (offsets 0 to 0).`);
      }
    },
  );

  it("is not reported if a running leader has deleted it during the preview", async () => {
    const store = await formerBucket();
    const key = await logKeyOf(store, ORDERS);
    const manifestAt = manifestKey(bucketPartitionOf({ topicId: ORDERS, partition: 0 }));
    const expired = encodeManifest(emptied((await partitionIn(store, ORDERS)).manifest, 3));
    const getVersioned: ObjectStore["getVersioned"] = async (wanted) => {
      const found = await store.getVersioned(wanted);
      if (wanted === manifestAt) await store.put(manifestAt, expired).then(() => store.delete(key));
      return found;
    };
    const { partitions } = await previewRestore(optionsOf({ ...store, getVersioned }));
    expect(partitions[1]).toMatchObject({ source: "tiered", startOffset: 3 });
    expect(partitions.flatMap(({ problem }) => problem ?? [])).toEqual([]);
  });
});
