import type { MetadataUpdate } from "@moldau/contracts";
import { entryChecksum } from "@moldau/host";
import { MetadataLog } from "./metadata-log";
import { startSnapshots } from "./snapshots";
import { FakeQuorum, feature, settle } from "../testing/fake-quorum";
import { watchMetadata } from "./watch-metadata";

let quorum: FakeQuorum;
let metadata: MetadataLog;
let stopping: AbortController;

beforeEach(() => {
  quorum = new FakeQuorum();
  metadata = new MetadataLog({ tailEntriesMax: 5 });
  metadata.follow(quorum);
  stopping = new AbortController();
});
afterEach(() => {
  stopping.abort();
  metadata.notify();
});

function watch(fromOffset: number, signal?: AbortSignal, heartbeatMs = 60_000) {
  const source = { metadata, quorum, stopping: stopping.signal, heartbeatMs, updateBytes: 40 };
  const stream = watchMetadata(source, { fromOffset }, signal);
  return async (): Promise<MetadataUpdate> => (await stream.next()).value as MetadataUpdate;
}

const kindOf = (update: MetadataUpdate): string => {
  if (update.snapshotBegin || update.snapshotEnd) return `snapshot to ${update.lastOffset}`;
  return update.records.length > 0 ? `entry ${update.lastOffset}` : `nothing new at ${update.lastOffset}`;
};

it("sends a new watcher a heartbeat while there is no metadata, then a snapshot, then entries", async () => {
  const next = watch(0);
  expect(await next()).toMatchObject({ lastOffset: -1, highWatermark: -1, leaderId: 201, records: [] });
  const first = next();
  quorum.commitOthers(feature("a"));
  expect(await first).toMatchObject({ snapshotBegin: true, snapshotEnd: true, lastOffset: 1, highWatermark: 1 });
  quorum.commitOthers(feature("b"));
  quorum.commitOthers(feature("c"));
  expect(await next()).toMatchObject({ lastOffset: 2, highWatermark: 3, snapshotBegin: false });
  expect(kindOf(await next())).toBe("entry 3");
});

it("continues after the watcher's offset, and reports immediately if the watcher is up to date", async () => {
  for (const name of ["a", "b", "c"]) quorum.commitOthers(feature(name));
  const next = watch(3);
  expect(kindOf(await next())).toBe("entry 3");
  const caughtUp = watch(4);
  expect(await caughtUp()).toMatchObject({ records: [], lastOffset: 3, highWatermark: 3 });
});

it("sends a snapshot in several updates", async () => {
  const names = ["a", "b", "c", "d", "e", "f"].map((name) => name.repeat(10));
  quorum.load(
    7,
    names.map((name) => feature(name)),
  );
  const next = watch(0);
  const updates: MetadataUpdate[] = [];
  do updates.push(await next());
  while (!updates.at(-1)!.snapshotEnd);
  expect(updates.length).toBeGreaterThan(1);
  expect(updates.map((each) => each.snapshotBegin)).toEqual(updates.map((_, i) => i === 0));
  expect(updates.flatMap((each) => each.records)).toHaveLength(names.length);
  expect(updates.every((each) => each.lastOffset === 7)).toBe(true);
});

it("sends a snapshot to a slow watcher whose next entries are no longer in memory", async () => {
  quorum.commitOthers(feature("a"));
  const next = watch(2);
  expect(kindOf(await next())).toBe("nothing new at 1");
  for (let i = 0; i < 4; i++) quorum.commitOthers(feature(`b${i}`));
  expect(kindOf(await next())).toBe("entry 2");
  for (let i = 0; i < 10; i++) quorum.commitOthers(feature("c", i + 1));
  const begun = await next();
  expect(begun.snapshotBegin).toBe(true);
  let last = begun;
  while (!last.snapshotEnd) last = await next();
  expect(last.lastOffset).toBe(15);
  quorum.commitOthers(feature("d"));
  expect(kindOf(await next())).toBe("entry 16");
});

it("waits if the watcher is ahead, but sends it a snapshot if this controller is active", async () => {
  quorum.isActive = false;
  quorum.commitOthers(feature("a"));
  const next = watch(3);
  expect(kindOf(await next())).toBe("nothing new at 2");
  const later = next();
  quorum.commitOthers(feature("b"));
  quorum.commitOthers(feature("c"));
  expect(kindOf(await later)).toBe("entry 3");
  quorum.isActive = true;
  expect(await watch(50)()).toMatchObject({ snapshotBegin: true, isRollback: true });
});

it("does not roll a watcher back if this controller has been replaced without knowing it", async () => {
  quorum.commitOthers(feature("a"));
  quorum.readBarrier = () => Promise.reject(new Error("no majority"));
  expect(kindOf(await watch(3)())).toBe("nothing new at 2");
});

it("rolls a watcher back that has another entry at its offset", async () => {
  for (const name of ["a", "b"]) quorum.commitOthers(feature(name));
  const source = { metadata, quorum, stopping: stopping.signal };
  const first = async (lastChecksum: number) =>
    (await watchMetadata(source, { fromOffset: 2, lastChecksum }).next()).value;
  expect(await first(entryChecksum(metadata.next(0)!))).toMatchObject({ snapshotBegin: false, lastOffset: 2 });
  expect(await first(entryChecksum(metadata.next(1)!))).toMatchObject({ snapshotBegin: true, isRollback: true });
});

it("sends a snapshot to a watcher whose last entry it cannot compare, although it has all later ones", async () => {
  const short = new MetadataLog({ tailEntriesMax: 1 });
  short.follow(quorum);
  for (const name of ["a", "b"]) quorum.commitOthers(feature(name));
  expect([short.hasEntriesAfter(1), short.next(0)?.offset]).toEqual([true, 2]);
  const source = { metadata: short, quorum, stopping: stopping.signal };
  const { value } = await watchMetadata(source, { fromOffset: 2, lastChecksum: 7 }).next();
  expect(value).toMatchObject({ snapshotBegin: true, lastOffset: 2 });
  expect(value).not.toHaveProperty("isRollback");
});

it("sends heartbeats, and an update when the leader changes", async () => {
  quorum.commitOthers(feature("a"));
  const often = watch(2, undefined, 1);
  for (let i = 0; i < 3; i++) expect(kindOf(await often())).toBe("nothing new at 1");
  const quiet = watch(2);
  await quiet();
  const next = quiet();
  quorum.leaderId = 202;
  metadata.notify();
  expect(await next).toMatchObject({ leaderId: 202, lastOffset: 1 });
});

it("ends its streams after some time without a leader", async () => {
  quorum.commitOthers(feature("a"));
  const next = watch(2, undefined, 1);
  await next();
  quorum.leaderId = -1;
  for (let i = 0; i < 2; i++) expect(await next()).toMatchObject({ leaderId: -1 });
  quorum.leaderId = 202;
  expect(await next()).toMatchObject({ leaderId: 202 });
  quorum.leaderId = -1;
  for (let i = 0; i < 6; i++) expect(await next()).toMatchObject({ leaderId: -1 });
  expect(await next()).toBeUndefined();
});

it("ends when the watcher disconnects, and when the controller stops", async () => {
  const aborter = new AbortController();
  const gone = watch(0, aborter.signal);
  const staying = watch(0);
  await gone();
  await staying();
  const ends = [gone(), staying()];
  aborter.abort();
  expect(await ends[0]).toBeUndefined();
  stopping.abort();
  metadata.notify();
  expect(await ends[1]).toBeUndefined();
});

it("saves a snapshot after a certain number of bytes", async () => {
  const errors: string[] = [];
  const log = { error: (_: unknown, message: string) => void errors.push(message) } as never;
  const snapshots = startSnapshots({
    metadata,
    quorum,
    clock: { monotonicMs: () => 0 },
    bytesBetween: 60,
    intervalMs: 0,
    log,
  });
  const commit = async () => {
    void quorum.propose(metadataEntry()).catch(() => undefined);
    quorum.commit();
    await new Promise((resolve) => setImmediate(resolve));
    await settle();
  };
  await commit();
  await commit();
  expect(quorum.saved).toEqual([]);
  for (let i = 0; i < 4 && quorum.saved.length === 0; i++) await commit();
  expect(quorum.saved).toEqual([metadata.image.offset]);
  snapshots.stop();
  expect(errors).toEqual([]);
});

/** An entry of about 30 bytes. */
function metadataEntry(): Uint8Array {
  const probe = new FakeQuorum();
  let payload = new Uint8Array();
  probe.onCommitted((entry) => void (payload = entry.payload.slice()));
  probe.commitOthers(feature("abcdefghijklmnopqr"));
  return payload;
}
