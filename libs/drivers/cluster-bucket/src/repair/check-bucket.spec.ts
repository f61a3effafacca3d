// The simulation's profile `recovery` covers damage in general. These are the cases that it does not produce.
import { bucketLocationRecord } from "@moldau/metadata";
import type { ObjectStore } from "@moldau/object-store";
import { buildBatch, crc32c } from "@moldau/record-batch";
import { previewRestore } from "../restore/restore";
import { uploadState } from "../state/upload-state";
import { CLAIM, emptyBucket, formerImage, ORDERS, SETTINGS, uploadPartition } from "../testing/former-cluster";
import { type BucketCheck, checkBucket } from "./check-bucket";

let store: ObjectStore;

const upload = (offset: number) =>
  uploadState(store, {
    image: formerImage(offset, bucketLocationRecord("/bucket")),
    claim: CLAIM,
    encryptionKey: undefined,
    acceptsEmpty: true,
    nowMs: 0,
  });
const outcomesOf = async (action: BucketCheck["action"]) =>
  (await checkBucket({ store, action, readsRecords: true, nowMs: 0 })).findings.map(({ outcome }) => outcome);
const preview = async () =>
  (await previewRestore({ store, settings: SETTINGS, nowMs: () => 0 })).partitions.find(
    ({ endOffset }) => endOffset > 0,
  );

async function keysLike(pattern: RegExp): Promise<string[]> {
  const keys = [];
  for await (const { key } of store.list("")) if (pattern.test(key)) keys.push(key);
  return keys;
}

beforeEach(async () => {
  store = emptyBucket();
  await upload(100);
  const open = { producerId: 7, producerEpoch: 0, baseSequence: 0, transactional: true };
  await uploadPartition(store, {
    topicId: ORDERS,
    mode: "tiered",
    batches: [buildBatch({ records: [{ value: Buffer.from("tea") }], ...open })],
  });
});

it("aborts a transaction with a lost outcome only if the operator accepts the loss", async () => {
  await store.deleteMany(await keysLike(/\.index$/));
  expect([await outcomesOf("repair"), await outcomesOf("accept-loss"), await outcomesOf("verify")]).toEqual([
    ["lost"],
    ["abandoned"],
    [],
  ]);
  expect(await preview()).toMatchObject({ source: "tiered", abortedTransactions: 1 });
});

it("rebuilds the topics from the manifests if every object of the cluster is lost", async () => {
  await store.deleteMany(await keysLike(/^cluster/));
  await expect(preview()).rejects.toThrow("moldau bucket repair");
  expect([await outcomesOf("repair"), await outcomesOf("accept-loss"), await outcomesOf("verify")]).toEqual([
    ["lost"],
    ["abandoned"],
    [],
  ]);
  expect(await preview()).toMatchObject({ source: "tiered", endOffset: 1 });
});

it("lets a controller replace all objects of the cluster, unless a manifest has newer metadata", async () => {
  await store.deleteMany(await keysLike(/^cluster/));
  expect(await upload(98)).toEqual({ kind: "behind" });
  expect(await upload(99)).toMatchObject({ kind: "uploaded", repaired: "cluster/owner" });
});

it("never replaces a manifest of a later release", async () => {
  const [key] = await keysLike(/^manifests/);
  const json = '{"format":2}';
  const bytes = Buffer.from(`${json}\n${crc32c(Buffer.from(json))}\n`);
  await store.put(key!, bytes);
  expect(await outcomesOf("accept-loss")).toEqual(["lost"]);
  expect(await store.get(key!)).toEqual(bytes);
});
