import type { MemoryDisk, Survival } from "@moldau/memory-disk";
import { clean, codecs, compacting, contentOf, put } from "../testing/compacting";
import {
  newDisk,
  batch,
  createLog,
  openStore,
  readAll,
  smallSegments,
  TOPIC_ID,
  type TestStore,
} from "../testing/harness";
import type { LogConfig } from "../log/log-config";
import { partsOf } from "../log/parts";
import type { PartitionLog } from "../log/partition-log";

/** What the log must have after acknowledged operations, whatever happens to the others. */
interface Promised {
  /** Newest acknowledged value of each key, with its offset. */
  newest: Map<string, { offset: number; value: string }>;
  logEndOffset: number;
}

const survivals: Survival[] = ["process", "onlySynced", { random: seeded(7), keep: 0.5 }];

function seeded(seed: number): () => number {
  let state = seed;
  return () => (state = (state * 16807) % 2147483647) / 2147483647;
}

/**
 * Runs `work`, and before each disk operation calls `check` with the disk as a crash at that moment would leave it.
 * Returns how many operations there were.
 */
async function atEachOperation(
  disk: MemoryDisk,
  work: () => Promise<unknown>,
  check: (left: MemoryDisk) => Promise<void>,
): Promise<number> {
  let operations = 0;
  const { latency } = disk;
  disk.latency = async (operation, path) => {
    operations++;
    // Copy all three at the same moment: the disk has to match what was acknowledged.
    await Promise.all(survivals.map((survival) => check(hasty(imageOf(disk, survival)))));
    return latency(operation, path);
  };
  await work();
  disk.latency = latency;
  return operations;
}

/** A copy of the disk as the next start would find it. */
function imageOf(disk: MemoryDisk, survival: Survival): MemoryDisk {
  const { failing } = disk;
  const image = disk.crash(survival);
  disk.failing = failing;
  return image;
}

/** Operations whose order does not matter here complete without a turn of the event loop. */
function hasty(disk = newDisk()): MemoryDisk {
  disk.latency = () => Promise.resolve();
  return disk;
}

async function checkKeyed(opened: TestStore, promised: Promised): Promise<void> {
  const log = opened.store.log(TOPIC_ID, 0)!;
  expect(opened.store.directories()[0]!.offline).toBeUndefined();
  expect(log.logEndOffset).toBe(promised.logEndOffset);
  const found = new Map<string, { offset: number; value: string }>();
  const offsets: number[] = [];
  for (const line of await contentOf(log)) {
    const [, offset, key, value] = /^(\d+) (.*)=(.*)$/.exec(line)!;
    offsets.push(Number(offset));
    found.set(key!, { offset: Number(offset), value: value! });
  }
  expect(offsets.every((offset, i) => i === 0 || offset > offsets[i - 1]!)).toBe(true);
  expect(found).toEqual(promised.newest);
  const names = (await opened.disk.list("/data/orders-0")).map(({ name }) => name);
  expect(names.filter((name) => /\.(cleaned|swap)$/.test(name))).toEqual([]);
}

/** A synced log of several small segments with many outdated records. */
async function dirtyLog(config: LogConfig): Promise<TestStore & { log: PartitionLog; promised: Promised }> {
  const disk = newDisk();
  const { latency } = disk;
  const opened = await openStore({ disk: hasty(disk), configOf: () => config, ...codecs });
  const log = await createLog(opened.store, config);
  const newest: Promised["newest"] = new Map();
  for (let i = 0; i < 40; i++) {
    const key = `k${(i * 5) % 12}`;
    const offset = await put(log, [{ key, value: `v${i}` }]);
    newest.set(key, { offset, value: `v${i}` });
  }
  log.roll();
  const offset = await put(log, [{ key: "end", value: "1" }]);
  newest.set("end", { offset, value: "1" });
  await log.flush();
  await opened.store.writeCheckpoints();
  disk.latency = latency;
  return { ...opened, log, promised: { newest, logEndOffset: log.logEndOffset } };
}

it("compaction: a crash at any disk operation keeps the newest value of each key, and duplicates nothing", async () => {
  const { log, disk, promised, clock } = await dirtyLog({ ...compacting, segmentBytes: 400 });
  const rounds = async (): Promise<void> => {
    await clean(log, { nowMs: clock.ms });
    await clean(log, { nowMs: clock.ms + 1, lastStableOffset: log.logEndOffset });
  };
  const operations = await atEachOperation(disk, rounds, async (left) => {
    const opened = await openStore({ disk: left, configOf: () => compacting, ...codecs });
    await checkKeyed(opened, promised);
    // The next round works on this log, and loses nothing either.
    await clean(opened.store.log(TOPIC_ID, 0)!, { nowMs: clock.ms });
    await checkKeyed(opened, promised);
    await opened.store.close();
  });
  expect(operations).toBeGreaterThan(60);
}, 120_000);

it("a start after an interrupted compaction may be interrupted at any disk operation too", async () => {
  const first = await dirtyLog({ ...compacting, segmentBytes: 400 });
  let swaps = 0;
  // Crashes when some files of the second group are renamed.
  const { latency } = first.disk;
  const stopped = new Promise<void>((resolve) => {
    first.disk.latency = (operation, path) => {
      if (operation !== "rename" || !path.endsWith(".swap") || ++swaps !== 5) return latency(operation, path);
      resolve();
      return new Promise(() => undefined);
    };
  });
  void clean(first.log, { nowMs: first.clock.ms });
  await stopped;
  const disk = first.disk.crash("process");
  const open = (from: MemoryDisk): Promise<TestStore> =>
    openStore({ disk: from, configOf: () => compacting, ...codecs });
  const operations = await atEachOperation(
    disk,
    () => open(disk),
    async (left) => {
      const opened = await open(left);
      await checkKeyed(opened, first.promised);
      await opened.store.close();
    },
  );
  expect(operations).toBeGreaterThan(20);
}, 120_000);

it("new segment: a crash at any disk operation keeps flushed records, and duplicates nothing", async () => {
  const { store, disk } = await openStore({ configOf: () => smallSegments });
  const log = await createLog(store, smallSegments);
  const batches: Uint8Array[] = [];
  let acknowledged = 0;
  const work = async (): Promise<void> => {
    for (let i = 0; i < 25; i++) {
      const bytes = batch({ baseOffset: i });
      batches.push(bytes);
      await log.append(partsOf(bytes));
      await log.flush();
      acknowledged = i + 1;
    }
  };
  const operations = await atEachOperation(disk, work, async (left) => {
    const promised = acknowledged;
    const opened = await openStore({ disk: left });
    const again = opened.store.log(TOPIC_ID, 0);
    if (promised > 0) expect(again).toBeDefined();
    if (again) {
      expect(again.logEndOffset).toBeGreaterThanOrEqual(promised);
      const { bytes } = await readAll(again);
      expect(bytes.equals(Buffer.concat(batches.slice(0, again.logEndOffset)))).toBe(true);
    }
    await opened.store.close();
  });
  expect(operations).toBeGreaterThan(50);
}, 120_000);

it("retention: a crash at any disk operation deletes only expired segments", async () => {
  const { store, disk, clock } = await openStore({ configOf: () => smallSegments });
  const config = { ...smallSegments, retentionBytes: 2_000, fileDeleteDelayMs: 0 };
  const log = await createLog(store, config);
  const batches: Uint8Array[] = [];
  const { latency } = disk;
  hasty(disk);
  for (let i = 0; i < 40; i++) {
    const bytes = batch({ baseOffset: i });
    batches.push(bytes);
    await log.append(partsOf(bytes));
  }
  await log.flush();
  await store.writeCheckpoints();
  disk.latency = latency;
  log.highWatermark = log.logEndOffset;
  const work = async (): Promise<void> => {
    await log.advanceLogStartOffset(9);
    await store.runRetention(clock.ms);
    await store.writeCheckpoints();
    await store.runDeletions(Infinity);
  };
  const operations = await atEachOperation(disk, work, async (left) => {
    const { logStartOffset } = log;
    const opened = await openStore({ disk: left });
    const again = opened.store.log(TOPIC_ID, 0)!;
    expect(again.logEndOffset).toBe(40);
    expect(again.logStartOffset).toBeLessThanOrEqual(Math.max(9, logStartOffset));
    const { bytes, baseOffsets } = await readAll(again);
    expect(baseOffsets).toEqual(Array.from({ length: 40 - again.logStartOffset }, (_, i) => again.logStartOffset + i));
    expect(bytes.equals(Buffer.concat(batches.slice(again.logStartOffset)))).toBe(true);
    await opened.store.close();
  });
  expect(operations).toBeGreaterThan(10);
}, 120_000);

it("without a readable recovery point, a start accepts the gaps of a compacted log", async () => {
  const config = { ...compacting, segmentBytes: 400 };
  const { log, disk, promised, clock } = await dirtyLog(config);
  await clean(log, { nowMs: clock.ms });
  const bases = (await log.segments()).map(({ baseOffset }) => baseOffset);
  expect(bases.length).toBeGreaterThan(3);
  const next = hasty(disk.crash("onlySynced"));
  next.setContent("/data/recovery-point-offset-checkpoint", Buffer.from("no checkpoint"));
  const opened = await openStore({ disk: next, configOf: () => config, ...codecs });
  await checkKeyed(opened, promised);
  expect(opened.events.filter(({ type }) => type === "segmentsDropped")).toEqual([]);
  expect(opened.events.filter(({ type }) => type === "segmentRecovered").length).toBe(bases.length);
  await opened.store.close();
});
