import type { MemoryDisk } from "@moldau/memory-disk";
import { appendOne, createLog, openStore, smallSegments, TOPIC_ID } from "../testing/harness";

const SEGMENT = "00000000000000000000.log";
const lostOn = async (disk: MemoryDisk) =>
  (await openStore({ disk })).events.flatMap((event) => (event.type === "logsLost" ? event.logs : []));

async function committedLogs() {
  const opened = await openStore();
  for (const partition of [0, 1, 2, 3]) {
    const log = await createLog(opened.store, smallSegments, partition);
    await appendOne(log);
    log.highWatermark = 1;
  }
  await opened.store.writeCheckpoints();
  return opened;
}

it.each(["clean stop", "kill"])("reports removed and shortened logs after a %s", async (ending) => {
  const opened = await committedLogs();
  if (ending === "clean stop") await opened.store.close();
  const disk = opened.disk.crash("process");
  await disk.rename("/data/orders-0", "/elsewhere");
  await disk.unlink(`/data/orders-1/${SEGMENT}`);
  disk.setContent(`/data/orders-2/${SEGMENT}`, Buffer.alloc(0));
  expect(await lostOn(disk)).toEqual(["orders-0", "orders-1", "orders-2"]);
});

it("reports nothing after a kill between a deletion and its checkpoint", async () => {
  const { store, disk } = await committedLogs();
  disk.failing = (_, path) => (path.includes("checkpoint") ? "EIO" : undefined);
  await store.deleteLog(TOPIC_ID, 0);
  expect(await lostOn(disk.crash("process"))).toEqual([]);
});

it("keeps the end offset of a log whose records have all expired", async () => {
  const { store, disk } = await committedLogs();
  expect(await store.runRetention(Number.MAX_SAFE_INTEGER)).toBe(4);
  await store.writeCheckpoints();
  expect((await openStore({ disk: disk.crash("process") })).store.log(TOPIC_ID, 0)!.logEndOffset).toBe(1);
});
