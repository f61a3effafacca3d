import { KafkaError } from "@moldau/base";
import { writeFile } from "@moldau/disk";
import { until } from "@moldau/e2e-support";
import type { MemoryDisk } from "@moldau/memory-disk";
import { appendOne, createLog, newDisk, openStore, readAll, smallSegments, TOPIC_ID } from "../testing/harness";

/** The reserve is 100 kB, of which 25 kB are in the reserve file. */
const DISK_BYTES = 1_000_000;
const config = { ...smallSegments, segmentBytes: 100_000 };

async function smallDisk() {
  const disk = newDisk();
  disk.totalBytes = DISK_BYTES;
  const opened = await openStore({ disk });
  await opened.store.checkSpace();
  return { ...opened, log: await createLog(opened.store, config) };
}

/** Another program uses all space but `leftBytes`. */
async function fill(disk: MemoryDisk, leftBytes = 0): Promise<void> {
  await disk.unlink("/filler").catch(() => undefined);
  await writeFile(disk, "/filler", new Uint8Array((await disk.space("/")).usableBytes - leftBytes), true);
}

describe("a disk that fills up", () => {
  it("is noticed between two checks, and retention frees it without the delay of deletions", async () => {
    const { store, disk, log, events, clock } = await smallDisk();
    while (log.hasSpaceFor("client")) await appendOne(log, { valueBytes: 10_000 });
    expect((await disk.space("/data")).usableBytes).toBeGreaterThan(20_000);
    expect(store.directories()).toMatchObject([{ isFull: true, offline: undefined }]);
    expect((await readAll(log, 0, 100_000)).baseOffsets).toHaveLength(log.logEndOffset);

    log.highWatermark = log.logEndOffset;
    log.config = { ...config, retentionBytes: 200_000 };
    await store.runRetention(clock.ms);
    await store.runDeletions(clock.ms);
    await store.checkSpace();
    expect(log.hasSpaceFor("client")).toBe(true);
    const changes = events.map(({ type }) => type).filter((type) => type.startsWith("directory"));
    expect(changes).toEqual(["directoryFull", "directoryWritable"]);
  });

  it.each([
    [120_000, ["client", "replica", "system"]],
    [90_000, ["replica", "system"]],
    [40_000, ["system"]],
    [5_000, []],
  ])("with %d bytes left has space for %j", async (leftBytes, kinds) => {
    const { store, disk, log } = await smallDisk();
    await fill(disk, leftBytes);
    await store.checkSpace();
    expect((["client", "replica", "system"] as const).filter((kind) => log.hasSpaceFor(kind))).toEqual(kinds);
  });

  it("recovers from a crash although no byte is free", async () => {
    const { disk, log } = await smallDisk();
    for (let i = 0; i < 30; i++) await appendOne(log, { valueBytes: 5_000 });
    // The closed segment is synced and listed in the background, which would change the free space.
    await log.flushUpTo(log.segmentOffsetOf(29));
    await fill(disk);
    const { store } = await openStore({ disk: disk.crash("process") });
    await store.writeCheckpoints();
    expect(store.directories()).toMatchObject([{ isFull: true, offline: undefined }]);
    expect((await readAll(store.log(TOPIC_ID, 0)!, 0, 100_000)).baseOffsets).toHaveLength(30);
  });

  describe("with a write that is larger than the reserve file", () => {
    async function blocked() {
      const opened = await smallDisk();
      await appendOne(opened.log);
      await fill(opened.disk);
      const appended = appendOne(opened.log, { valueBytes: 50_000 });
      appended.catch(() => undefined);
      await until(() => opened.store.directories()[0]!.isFull);
      return { ...opened, appended };
    }

    it("serves reads while the write waits, and completes it when there is space", async () => {
      const { store, disk, log, appended } = await blocked();
      expect((await readAll(log)).baseOffsets).toEqual([0]);
      await disk.unlink("/filler");
      await appended;
      expect((await readAll(log)).baseOffsets).toEqual([0, 1]);
      await until(() => !store.directories()[0]!.isFull);
    });

    it("can delete the log", async () => {
      const { store, appended } = await blocked();
      await store.deleteLog(TOPIC_ID, 0);
      await expect(appended).rejects.toMatchObject({ code: KafkaError.UNKNOWN_TOPIC_OR_PARTITION });
      expect(store.directories()).toMatchObject([{ logCount: 0, offline: undefined }]);
    });

    it("can be closed", async () => {
      const { store, appended } = await blocked();
      await store.close().catch(() => undefined);
      await expect(appended).rejects.toMatchObject({ errno: "ENOSPC" });
    });
  });
});
