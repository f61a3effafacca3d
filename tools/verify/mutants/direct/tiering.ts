import { emptied } from "@moldau/tiering";
import type { ObjectStore } from "@moldau/object-store";
import { Semaphore } from "@moldau/timers";
import { appendOne, createLog, openStore } from "../../../../libs/drivers/segment-store/src/testing/harness";
import { beginDownload, hasInterruptedDownload } from "../../../../libs/roles/broker/src/tiering/download-marker";
import { ManifestWriter } from "../../../../libs/roles/broker/src/tiering/manifest-writer";
import { PartitionObjects } from "../../../../libs/roles/broker/src/tiering/partition-objects";
import type { SharedTiering } from "../../../../libs/roles/broker/src/tiering/shared";
import { Store } from "../../../../libs/roles/broker/src/tiering/store";
import { expect, type Scenario } from "./scenario";

/** A store with one manifest, and writers for it. */
function bucket() {
  const state = {
    stored: undefined as { bytes: Buffer; version: string } | undefined,
    writes: 0,
    losesResponse: false,
  };
  const objects: Partial<ObjectStore> = {
    async *list() {},
    getVersioned: async () => state.stored,
    async swap(_key, bytes, { expected }) {
      if ((state.stored?.version ?? null) !== expected) return undefined;
      state.stored = { bytes: Buffer.from(bytes), version: String(++state.writes) };
      if (state.losesResponse) throw new Error("no response");
      return state.stored.version;
    },
  };
  const { signal } = new AbortController();
  const store = new Store(
    async () => ({ objects: objects as ObjectStore, enforcesConditions: async () => true }),
    60_000,
  );
  const shared = {
    store,
    signal,
    chores: new Semaphore(1),
    requireOwnBucket: async () => {},
    requireCurrentDisks: async () => {},
  } as SharedTiering;
  const facts = { topic: "t", partition: 0, generation: 0, metadataOffset: 0, logStartOffset: 0, nowMs: 0 };
  const writerOf = (leaderEpoch: number) =>
    new ManifestWriter(shared, new PartitionObjects(store, { topicKey: "t", partition: 0 }, signal), {
      claimant: () => ({ mode: "tiered", leaderEpoch, ...facts }),
      mayLackSuccessors: () => false,
    });
  return { state, writerOf };
}

const raise = (writer: ManifestWriter) => writer.commit((manifest) => emptied(manifest, 10)).catch(() => undefined);

export const scenarios: Readonly<Record<string, Scenario>> = {
  "a deposed leader does not write the manifest": async () => {
    const { state, writerOf } = bucket();
    const former = writerOf(1);
    await former.claim();
    await writerOf(2).claim();
    // The first attempt uses the old claim, and the second tries a new one.
    await raise(former);
    await raise(former);
    expect(state.writes === 2, "only the two claims are written");
  },

  "a leader learns of a write whose response was lost": async () => {
    const { state, writerOf } = bucket();
    const writer = writerOf(1);
    await writer.claim();
    state.losesResponse = true;
    await raise(writer);
    state.losesResponse = false;
    expect((await writer.claim()).endOffset === 10, "the leader continues from the manifest in the store");
  },

  "only a marked log counts as an interrupted download": async () => {
    const { store, disk } = await openStore();
    const log = await createLog(store);
    await appendOne(log);
    expect(!(await hasInterruptedDownload(disk, log)), "a log without a checkpointed high watermark is complete");
    await beginDownload(disk, log);
    expect(await hasInterruptedDownload(disk, log), "a log with the marker may be a part of a copy");
  },
};
