import type { MirrorOptions } from "@moldau/extensions";
import {
  emptyImage,
  firstOwnProducerIdRecord,
  isOwnProducerId,
  type Mirror,
  mirrorRecord,
  mirrorsOf,
  mirrorSourceOf,
  mirrorSourceRecords,
  record,
} from "@moldau/metadata";
import { buildBatch } from "@moldau/record-batch";
import type { BucketSettings } from "../settings";
import { uploadState } from "../state/upload-state";
import {
  CLAIM,
  emptyBucket,
  formerImage,
  newCluster,
  ORDERS,
  SETTINGS,
  uploadPartition,
} from "../testing/former-cluster";
import { restore } from "./restore";

const FIRST_ID = 2 ** 41;
const source = { bootstrap: ["old:9092"], properties: { "sasl.password": "mirror's secret".repeat(1000) } };
const mirror: Mirror = {
  name: "old",
  connectionId: ORDERS,
  bootstrap: source.bootstrap,
  sourceClusterId: "source",
  options: {} as MirrorOptions,
  phase: "draining",
  isPaused: false,
  isFailback: false,
  createdMs: 0,
  promotion: { id: "1", state: "draining", reasons: [], quietMs: 0, isForced: false, from: "forwarding" },
};
const image = formerImage(
  10,
  mirrorRecord("old", mirror),
  ...mirrorSourceRecords(emptyImage(), "old", source),
  firstOwnProducerIdRecord(FIRST_ID),
  record("ProducerIdsRecord", { brokerId: -1, brokerEpoch: -1, nextProducerId: FIRST_ID + 1000 }),
);

async function restored(change: Partial<BucketSettings>) {
  const settings = { ...SETTINGS, ...change };
  const store = emptyBucket();
  await uploadState(store, { image, claim: CLAIM, encryptionKey: settings.encryptionKey, nowMs: 1000 });
  const ofSource = { producerId: 2 ** 50, producerEpoch: 0, baseSequence: 0 };
  const batches = [buildBatch({ records: [{ value: Buffer.from("tea"), timestamp: 1000 }], ...ofSource })];
  await uploadPartition(store, { topicId: ORDERS, mode: "tiered", batches });
  let stored = "";
  for await (const { key } of store.list("cluster/state/")) {
    const { records } = JSON.parse(String(await store.get(key))) as { records: string };
    stored += Buffer.from(records, "base64").toString();
  }
  const cluster = newCluster("new");
  const { notes } = await restore(cluster, { store, settings, nowMs: () => 5000 });
  return { image: cluster.image(), stored, note: notes.find((note) => note.includes("mirror old")) };
}

it("encrypts the source's settings, and restores the mirror paused, in its range of producer ids", async () => {
  const { image, stored, note } = await restored({});
  expect([stored.includes("old:9092"), stored.includes("mirror's secret")]).toEqual([true, false]);
  expect(mirrorSourceOf(image, "old")).toEqual(source);
  expect(mirrorsOf(image).get("old")).toEqual({ ...mirror, phase: "mirroring", isPaused: true, promotion: undefined });
  expect(isOwnProducerId(image, image.producerIds.nextProducerId)).toBe(true);
  expect(note).toContain("To continue it, run `moldau mirror resume old`");
});

it("gives a rehearsal no way to the source", async () => {
  const { image, note } = await restored({ hasOverlay: true });
  expect(mirrorSourceOf(image, "old")).toEqual({ bootstrap: [] });
  expect(mirrorsOf(image).get("old")).toMatchObject({ phase: "mirroring", isPaused: true });
  expect(note).not.toContain("resume");
});

it("omits the source's settings without an encryption key", async () => {
  const { image, stored, note } = await restored({ encryptionKey: undefined });
  expect(stored).not.toContain("mirror's secret");
  expect(mirrorSourceOf(image, "old")).toEqual({ bootstrap: [] });
  expect(note).toContain("moldau mirror update old");
});
