import { KafkaError } from "@moldau/base";
import type { MemoryDisk } from "@moldau/memory-disk";
import { buildBatch } from "@moldau/record-batch";
import { epochChecksumName } from "../files/epoch-checksum";
import { segmentFileName, type SegmentFileKind } from "../files/file-names";
import type { PartitionLog } from "../log/partition-log";
import { partsOf } from "../log/parts";
import { listSetAside } from "../log/set-aside-file";
import { appendOne, batch, createLog, openStore, readAll, TOPIC_ID } from "../testing/harness";
import { judge, partOf, type TransactionalBatch } from "../testing/transactional";
import type { RepairSource } from "./repair-segment";

/** Eleven batches fill a segment, so the segments begin at 0, 11, 22 and 33. */
const COUNT = 40;
const batches = Array.from({ length: COUNT }, (_, baseOffset) => batch({ baseOffset }));
const SIZE = batches[0]!.length;
const corrupt = { code: KafkaError.CORRUPT_MESSAGE };

const fileOf = (baseOffset: number, kind: SegmentFileKind = "log") =>
  `/data/orders-0/${segmentFileName(baseOffset, kind)}`;
const peer: RepairSource = ({ from }) => Promise.resolve({ to: from + 1, records: batches[from] });

async function written() {
  const { store, disk } = await openStore();
  const log = await createLog(store);
  for (let i = 0; i < COUNT; i++) await appendOne(log);
  await log.flush();
  log.highWatermark = COUNT;
  return { store, disk, log };
}

async function reopened(disk: MemoryDisk): Promise<PartitionLog> {
  return (await openStore({ disk })).store.log(TOPIC_ID, 0)!;
}

function flip(disk: MemoryDisk, path: string, position: number): void {
  const bytes = Buffer.from(disk.contentOf(path));
  bytes[position]! ^= 2;
  disk.setContent(path, bytes);
}

async function remove(disk: MemoryDisk, ...bases: number[]): Promise<void> {
  for (const base of bases)
    for (const kind of ["log", "index", "timeIndex"] as const) await disk.unlink(fileOf(base, kind));
}

async function expectWhole(log: PartitionLog): Promise<void> {
  expect(log.damagedRanges).toEqual([]);
  expect((await readAll(log)).bytes.equals(Buffer.concat(batches))).toBe(true);
}

const shorten = (bytes: number) => (disk: MemoryDisk) =>
  disk.setContent(fileOf(11), disk.contentOf(fileOf(11)).subarray(0, bytes));

describe.each(["a clean stop", "a kill", "no stop"])("after %s", (stop) => {
  it.each<[string, (disk: MemoryDisk) => unknown, number, number]>([
    ["a missing segment", (disk) => remove(disk, 11), 11, 22],
    ["missing first segments", (disk) => remove(disk, 0, 11), 0, 22],
    ["a segment that ends between batches", shorten(3 * SIZE), 14, 22],
    ["a segment that ends in a batch", shorten(3 * SIZE + 70), 14, 22],
    ["a corrupt closed segment", (disk) => flip(disk, fileOf(11), SIZE + 70), 12, 13],
    ["a corrupt active segment", (disk) => flip(disk, fileOf(33), 16), 33, 34],
  ])("finds and repairs %s", async (_, damage, from, to) => {
    const first = await written();
    if (stop === "a clean stop") await first.store.close();
    let disk = stop === "a kill" ? first.disk.crash("process") : first.disk;
    await damage(disk);
    let log = stop === "no stop" ? first.log : await reopened(disk);
    await log.check();
    await expect(readAll(log)).rejects.toMatchObject(corrupt);
    expect((await readAll(log, to)).baseOffsets).toHaveLength(COUNT - to);

    log = await reopened((disk = disk.crash("process")));
    expect(log).toMatchObject({ logStartOffset: 0, logEndOffset: COUNT, damagedRanges: [{ from, to }] });
    await log.repair(peer);
    await expectWhole(log);
    await expectWhole(await reopened(disk.crash("onlySynced")));
  });
});

describe("a kill at any moment of a log's first rolls", () => {
  /** The files before each disk operation of `work`. */
  async function statesDuring(disk: MemoryDisk, work: () => Promise<unknown>): Promise<MemoryDisk[]> {
    const states: MemoryDisk[] = [];
    const { latency } = disk;
    disk.latency = (operation, path) => {
      states.push(Object.assign(disk.copy("snapshot"), { latency }));
      return latency(operation, path);
    };
    await work();
    disk.latency = latency;
    return states;
  }

  it.each(["no start", "a start", "an upgrade"])("does not hide a lost first segment after %s", async (event) => {
    const { store, disk } = await openStore();
    const first = await createLog(store);
    const states = await statesDuring(disk, async () => {
      for (let i = 0; i < 13; i++) await appendOne(first);
      await first.flush();
    });
    let checked = 0;
    for (let state of states) {
      const paths = (await state.list("/data/orders-0")).map(({ name }) => `/data/orders-0/${name}`);
      if (!paths.includes(fileOf(11))) continue;
      // Release 0.5 writes these files only with the sync of the first segment.
      if (event === "an upgrade") for (const path of paths) if (/inventory|epoch/.test(path)) await state.unlink(path);
      if (event !== "no start") await reopened((state = state.crash("process")));
      state = state.crash("process");
      await state.unlink(fileOf(0));
      const log = await reopened(state);
      expect(log).toMatchObject({ logStartOffset: 0, damagedRanges: [{ from: 0, to: 11 }] });
      // Only the leader epochs show whether another replica has the same records.
      expect(log.epochForOffset(0)).toBe(0);
      await log.repair(peer);
      expect((await readAll(log)).bytes).toEqual(Buffer.concat(batches.slice(0, log.logEndOffset)));
      checked++;
    }
    expect(checked).toBeGreaterThan(5);
  });

  it.each<[string, (log: PartitionLog) => Promise<unknown>]>([
    ["retention", (log) => log.advanceLogStartOffset(22).then(() => log.retentionStep(0))],
    ["a restart of the log", (log) => log.truncateFullyAndStartAt(22)],
  ])("does not make %s look like damage", async (_, removeFirst) => {
    const { store, disk } = await openStore();
    const log = await createLog(store);
    const states = await statesDuring(disk, async () => {
      await Promise.all(batches.map((bytes) => log.append(partsOf(bytes))));
      log.highWatermark = COUNT;
      await removeFirst(log);
    });
    expect(log.firstSegmentOffset).toBe(22);
    for (const state of [...states, disk]) expect((await reopened(state.crash("process"))).damagedRanges).toEqual([]);
  });
});

it("a verifying read finds any wrong byte of a batch, and loses only that batch", async () => {
  const { disk, log } = await written();
  for (let at = 0; at < SIZE; at++) {
    flip(disk, fileOf(11), 4 * SIZE + at);
    const read = log.read({ fetchOffset: 15, maxBytes: 1e6, upToOffset: COUNT, atLeastOne: true, verify: true });
    await expect(read).rejects.toMatchObject(corrupt);
    expect({ at, ranges: log.damagedRanges }).toEqual({ at, ranges: [{ from: 15, to: 16 }] });
    await log.repair(peer);
  }
  await expectWhole(log);
});

it("keeps the rest of a range damaged after a partial repair, until its loss is accepted", async () => {
  const { store, disk } = await written();
  await store.close();
  await remove(disk, 11);
  const partial: RepairSource = (range) =>
    range.from === 14 ? Promise.resolve({ to: 17, records: undefined }) : peer(range);
  await (await reopened(disk)).repair(partial);
  const next = disk.crash("onlySynced");
  const log = await reopened(next);
  expect(log.damagedRanges).toEqual([{ from: 14, to: 17 }]);
  await log.repair(partial);
  expect(log.replacements).toBe(0);
  await log.repair(({ to }) => Promise.resolve({ to, records: new Uint8Array(0) }));
  expect((await readAll(await reopened(next.crash("onlySynced")))).baseOffsets).toHaveLength(COUNT - 3);
});

it("keeps committed batches after an unwritten one, and reports the lost write", async () => {
  const { store, disk, log } = await written();
  for (let i = 0; i < 3; i++) await appendOne(log);
  log.highWatermark = COUNT + 3;
  await store.writeCheckpoints();
  const next = disk.crash("process");
  next.setContent(fileOf(33), Buffer.from(next.contentOf(fileOf(33))).fill(0, 7 * SIZE, 8 * SIZE));
  const recovered = await reopened(next);
  expect(recovered).toMatchObject({ logEndOffset: COUNT + 3, firstLostWrite: COUNT });
  await recovered.truncateTo(COUNT);
  await expectWhole(recovered);
});

it("does not take the value of an unfinished batch for a batch", async () => {
  const { disk, log } = await written();
  const records = [{ value: Buffer.concat([batch({ baseOffset: COUNT + 1 }), Buffer.from("padding")]), timestamp: 1 }];
  await log.append(partsOf(buildBatch({ records, baseOffset: COUNT, partitionLeaderEpoch: 0 })));
  const next = disk.crash("process");
  next.setContent(fileOf(33), next.contentOf(fileOf(33)).subarray(0, -3));
  await expectWhole(await reopened(next));
});

it("does not extend the log by a last batch with a wrong base offset", async () => {
  const { store, disk } = await written();
  await store.close();
  flip(disk, fileOf(33), 6 * SIZE + 6);
  expect((await reopened(disk)).logEndOffset).toBe(COUNT - 1);
});

it("truncates just after a corrupt batch that was not known", async () => {
  const { disk, log } = await written();
  flip(disk, fileOf(33), 16);
  await log.truncateTo(34);
  while (log.logEndOffset < COUNT) await appendOne(log);
  expect(log.damagedRanges).toEqual([{ from: 33, to: 34 }]);
  await log.repair(peer);
  await expectWhole(log);
});

it("replaces an index that would skip batches", async () => {
  const { store, disk } = await written();
  await store.close();
  const entry = Buffer.alloc(8);
  entry.writeInt32BE(5 * SIZE, 4);
  disk.setContent(fileOf(11, "index"), entry);
  const log = await reopened(disk);
  await expectWhole(log);
  await log.repair(peer);
  expect(disk.contentOf(fileOf(11, "index")).length).toBeGreaterThan(entry.length);
});

it("trusts the deletions of a program that keeps no inventory, unless it left an index", async () => {
  const { store, disk } = await written();
  await store.close();
  disk.setContent("/data/log-start-offset-checkpoint", Buffer.from("0\n0\n"));
  await remove(disk, 0);
  await disk.unlink(fileOf(22));
  expect(await reopened(disk)).toMatchObject({ logStartOffset: 11, damagedRanges: [{ from: 22, to: 33 }] });
});

describe.each(["a clean stop", "a kill"])("side files after %s", (stop) => {
  const INVENTORIES = ["/data/orders-0/segment-inventory", "/data/orders-0/segment-inventory.copy"];

  async function stopped({ store, disk }: Pick<Awaited<ReturnType<typeof written>>, "store" | "disk">) {
    await (stop === "a kill" ? store.writeCheckpoints() : store.close());
    return disk.crash("process");
  }

  describe.each<[string, (disk: MemoryDisk, path: string, position: number) => unknown]>([
    ["missing", (disk, path) => disk.unlink(path)],
    ["empty", (disk, path) => disk.setContent(path, Buffer.alloc(0))],
    ["altered", flip],
  ])("that are %s", (_, damage) => {
    it.each([
      [[], []],
      [[0], [{ from: 0, to: 11 }]],
      [[11], [{ from: 11, to: 22 }]],
      [[0, 11, 22], [{ from: 0, to: 33 }]],
    ])("do not hide the missing segments %j", async (bases, damagedRanges) => {
      const disk = await stopped(await written());
      for (const path of INVENTORIES) await damage(disk, path, 20);
      await damage(disk, "/data/log-start-offset-checkpoint", 20);
      await remove(disk, ...bases);
      await reopened(disk);
      const log = await reopened(disk.crash("onlySynced"));
      expect(log).toMatchObject({ logStartOffset: 0, damagedRanges });
      await log.repair(peer);
      await log.rebuildTransactions();
      await expectWhole(log);
    });

    it("do not hide a gap in a compacted log, or what it has purged", async () => {
      const first = await written();
      first.log.cleanOffset = 33;
      await first.log.notePurged(30);
      let disk = await stopped(first);
      await remove(disk, 11);
      for (const path of INVENTORIES) {
        await damage(disk, path, 20);
        expect(await reopened(disk)).toMatchObject({ purgedOffset: 30, damagedRanges: [{ from: 11, to: 22 }] });
        disk = disk.crash("onlySynced");
      }
    });

    it("do not move the log start offset", async () => {
      const first = await written();
      await first.log.advanceLogStartOffset(15);
      const disk = await stopped(first);
      await damage(disk, "/data/log-start-offset-checkpoint", "0\n4\norders 0 ".length);
      await remove(disk, 22);
      expect(await reopened(disk)).toMatchObject({ logStartOffset: 15, damagedRanges: [{ from: 22, to: 33 }] });
    });

    it("raise no alarm for the gaps of compaction", async () => {
      const first = await written();
      await first.log.append(partsOf(batch({ baseOffset: 2 ** 32 })));
      await first.log.flush();
      const disk = await stopped(first);
      for (const path of INVENTORIES) await damage(disk, path, 20);
      expect((await reopened(disk)).needsRepair).toBe(false);
    });

    it.each([true, false])("do not hide aborted transactions (inventory intact: %s)", async (isIntact) => {
      const first = await openStore();
      const log = await createLog(first.store);
      const all: TransactionalBatch[] = [];
      for (const [baseOffset, kind] of (["data", "abort", "data", "abort"] as const).entries()) {
        if (baseOffset === 2) log.roll();
        await log.append([partOf({ producerId: 1, kind, baseOffset }, all)]);
        all.push({ producerId: 1, kind, baseOffset });
      }
      await log.flush();
      const disk = await stopped(first);
      for (const base of stop === "a kill" ? [0] : [0, 2]) await damage(disk, fileOf(base, "txnIndex"), 9);
      if (!isIntact) for (const path of INVENTORIES) await damage(disk, path, 20);
      expect(await (await reopened(disk)).abortedTransactions({ from: 0, to: 4 })).toEqual(judge(all).aborted);
    });
  });
});

it("raises no alarm if retention has deleted the inventory since the last checkpoint", async () => {
  const { store, disk, log } = await written();
  await store.writeCheckpoints();
  log.config = { ...log.config, retentionBytes: SIZE };
  await log.retentionStep(0);
  await store.runDeletions(Infinity);
  expect(await reopened(disk.crash("process"))).toMatchObject({ logStartOffset: 33, needsRepair: false });
});

describe("leader epochs", () => {
  const FILE = "/data/orders-0/leader-epoch-checkpoint";
  const TEXT = "0\n3\n1 0\n3 15\n5 30\n";
  const epochAt = (offset: number) => 1 + 2 * Math.floor(offset / 15);

  /** The file has no checksum, like those of Kafka and of older releases. */
  async function changed(from: string, to: string): Promise<MemoryDisk> {
    const { store, disk } = await openStore();
    const log = await createLog(store);
    for (let i = 0; i < COUNT; i++) await appendOne(log, { epoch: epochAt(i) });
    await store.close();
    await disk.unlink(`/data/orders-0/${epochChecksumName(TEXT)}`);
    disk.setContent(FILE, Buffer.from(TEXT.replace(from, to)));
    return disk;
  }

  it.each([
    ["5 30", "8 30"],
    ["5 30", "4 30"],
    ["5 30", "5 20"],
    ["5 30", "5 90"],
    ["3 15", "2 15"],
    ["1 0", "8 0"],
    [TEXT, "0\n0\n"],
  ])("are read from the batches if %j in their file has become %j", async (from, to) => {
    const disk = await changed(from, to);
    const log = await reopened(disk);
    await log.check();
    expect(log.damagedRanges).toEqual([]);
    expect(disk.contentOf(FILE).toString()).toBe(TEXT);
  });

  it.each(["3\u000015", "3 1x", "x 15"])("are rebuilt without damage if a line has become %j", async (line) => {
    const disk = await changed("3 15", line);
    const log = await reopened(disk);
    await log.check();
    expect(log.damagedRanges).toEqual([]);
    expect(disk.contentOf(FILE).toString()).toBe(TEXT);
  });

  it.each([
    ["its own line is unreadable", "1 0\nx 2\n5 3"],
    ["the lines are out of order", "1 0\n0 3\nx"],
    ["the stated epoch is below the preceding one", "x 0\n0 2\n5 3"],
    ["the stated epoch is above the next one", "x 0\n7 2\n8 3"],
  ])("in a corrupt file do not refute a single batch if %s", async (_, lines) => {
    const { store, disk } = await openStore();
    const first = await createLog(store);
    for (const epoch of [1, 1, 3, 5, 5]) await appendOne(first, { epoch });
    await store.close();
    disk.setContent(FILE, Buffer.from(`0\n3\n${lines}\n`));
    const log = await reopened(disk);
    await log.check();
    expect(log.damagedRanges).toEqual([]);
    expect(disk.contentOf(FILE).toString()).toBe("0\n3\n1 0\n3 2\n5 3\n");
  });

  describe.each(["a clean stop", "a crash"])("in the intact lines of a corrupt file, after %s,", (stop) => {
    it.each([
      { line: "5 30", offset: 14, epoch: 2 },
      { line: "1 0", offset: 15, epoch: 2 },
      { line: "1 0", offset: 29, epoch: 4 },
    ])("refute epoch $epoch in batch $offset", async ({ line, offset, epoch }) => {
      const disk = await changed(line, line.replace(" ", "\0"));
      if (stop === "a crash")
        for (const name of [".kafka_cleanshutdown", "recovery-point-offset-checkpoint"])
          await disk.unlink(`/data/${name}`);
      const file = fileOf(offset - (offset % 11));
      const bytes = Buffer.from(disk.contentOf(file));
      bytes.writeInt32BE(epoch, (offset % 11) * SIZE + 12);
      disk.setContent(file, bytes);
      const log = await reopened(disk);
      await log.check();
      expect(log.damagedRanges).toEqual([{ from: offset, to: offset + 1 }]);
      expect(disk.contentOf(FILE).toString()).toBe(TEXT);
    });
  });

  it.each(["3 5", "3 12", "3 19", "3 25"])(
    "are corrected by a check if several batches contradict %j",
    async (entry) => {
      const disk = await changed("3 15", entry);
      const log = await reopened(disk);
      await log.check();
      expect(log.damagedRanges).toEqual([]);
      expect(disk.contentOf(FILE).toString()).toBe(TEXT);
    },
  );

  it("are corrected by the read of a follower that has truncated its log at the wrong offset", async () => {
    const log = await reopened(await changed("3 15", "3 12"));
    await expect(readAll(log, 12)).rejects.toMatchObject({ code: KafkaError.NOT_LEADER_OR_FOLLOWER });
    expect(log.endOffsetForEpoch(1)).toEqual({ epoch: 1, endOffset: 15 });
    expect((await readAll(log, 12)).baseOffsets).toHaveLength(COUNT - 12);
  });

  it.each(["3 14", "3 16"])("are corrected by a repair if only one batch contradicts %j", async (entry) => {
    const disk = await changed("3 15", entry);
    const log = await reopened(disk);
    await log.check();
    await log.repair(({ from }) =>
      Promise.resolve({ to: from + 1, records: batch({ baseOffset: from, epoch: epochAt(from) }) }),
    );
    expect(disk.contentOf(FILE).toString()).toBe(TEXT);
  });

  it("are not raised by the last batch of an unflushed segment, if the next batch has the former one", async () => {
    const first = await written();
    for (let i = COUNT; i <= 44; i++) await appendOne(first.log);
    const disk = first.disk.crash("process");
    flip(disk, fileOf(33), 10 * SIZE + 15);
    const log = await reopened(disk);
    await log.check();
    expect(log.leaderEpochs.latest()?.epoch).toBe(0);
    expect(log.damagedRanges).toEqual([{ from: 43, to: 44 }]);
  });

  it.each([
    [1, 0, [{ from: COUNT, to: COUNT + 1 }]],
    [2, 85, []],
  ])("above the partition's, in %i batches, leave epoch %i as the latest", async (count, latest, damagedRanges) => {
    const first = await written();
    for (let i = 0; i < count; i++) await appendOne(first.log, { epoch: 85 });
    const log = await reopened(first.disk.crash("process"));
    await log.rejectEpochsAbove(3);
    expect(log.leaderEpochs.latest()?.epoch).toBe(latest);
    expect(log).toMatchObject({ damagedRanges, logEndOffset: COUNT + count });
  });
});

it("sets aside the unconfirmed batches after an unwritten one", async () => {
  const { disk, log } = await written();
  for (let i = 0; i < 3; i++) await appendOne(log);
  const next = disk.crash("process");
  const bytes = Buffer.from(next.contentOf(fileOf(33))).fill(0, 7 * SIZE, 8 * SIZE);
  next.setContent(fileOf(33), Buffer.from(bytes));
  await expectWhole(await reopened(next));
  const files = await listSetAside(next, "/data");
  expect(files).toMatchObject([{ from: COUNT + 1, to: COUNT + 3 }]);
  expect(next.contentOf(files[0]!.path).equals(bytes.subarray(8 * SIZE))).toBe(true);
});

describe("a time index", () => {
  const DAY_MS = 86_400_000;

  async function withLastEntry(base: number, alter: (entry: Buffer) => unknown): Promise<PartitionLog> {
    const { store, disk } = await openStore();
    const log = await createLog(store);
    for (let i = 0; i < COUNT; i++) await appendOne(log, { timestamp: DAY_MS + i });
    log.highWatermark = COUNT;
    await store.close();
    const bytes = Buffer.from(disk.contentOf(fileOf(base, "timeIndex")));
    alter(bytes.subarray(-12));
    disk.setContent(fileOf(base, "timeIndex"), bytes);
    const again = await reopened(disk);
    again.config = { ...again.config, retentionMs: 1_000 };
    return again;
  }

  it("with an early timestamp does not let records expire", async () => {
    const log = await withLastEntry(0, (entry) => entry.writeBigInt64BE(1n));
    for (let step = 0; step < 2; step++) expect(await log.retentionStep(DAY_MS)).toBe(0);
    expect(await log.retentionStep(DAY_MS + 1_011)).toBe(1);
  });

  it("with a late timestamp is rebuilt after a check", async () => {
    const log = await withLastEntry(0, (entry) => entry.writeBigInt64BE(2n ** 50n));
    await log.check();
    await log.repair(peer);
    expect(await log.retentionStep(DAY_MS + 1_011)).toBe(1);
  });

  it("with an offset beyond the end does not stop appends", async () => {
    const log = await withLastEntry(33, (entry) => entry.writeInt32BE(30_000, 8));
    for (let i = 0; i < 11; i++) await appendOne(log, { timestamp: 2 * DAY_MS + i });
    expect(log.logEndOffset).toBe(COUNT + 11);
  });
});
