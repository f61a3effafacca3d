import type { MemoryDisk } from "@moldau/memory-disk";
import { epochChecksumName, epochChecksumsIn, writeEpochFile } from "../files/epoch-checksum";
import { appendOne, createLog, openStore, readAll, TOPIC_ID } from "../testing/harness";

const DIRECTORY = "/data/orders-0";
const FILE = `${DIRECTORY}/leader-epoch-checkpoint`;
const SEGMENT = `${DIRECTORY}/00000000000000000000.log`;
const TEXT = "0\n3\n1 0\n3 2\n5 4\n";

/** Each epoch has one batch, as in a partition with little traffic, so no batch confirms another. */
async function quietLog(stop: string): Promise<MemoryDisk> {
  const { store, disk } = await openStore();
  const log = await createLog(store);
  for (const epoch of [1, 3, 5]) {
    await appendOne(log, { epoch, records: 2 });
    await log.flush();
  }
  if (stop === "a crash") return disk.crash("process");
  await store.close();
  return disk;
}

async function checked(disk: MemoryDisk) {
  const log = (await openStore({ disk })).store.log(TOPIC_ID, 0)!;
  await log.check();
  return log;
}

async function expectOriginalFiles(disk: MemoryDisk): Promise<void> {
  expect(disk.contentOf(FILE).toString()).toBe(TEXT);
  expect(epochChecksumsIn(await disk.list(DIRECTORY))).toEqual([epochChecksumName(TEXT)]);
}

describe.each(["a clean stop", "a crash"])("the epoch file of a quiet log, after %s,", (stop) => {
  it.each([
    ["5 4", "5 9"],
    ["5 4", "5 6"],
    ["5 4", "4 4"],
    ["5 4", "7 4"],
    ["5 4", "4 9"],
    ["3 2", "3 3"],
    ["3 2", "3 1"],
    ["3 2", "2 3"],
    ["3 2", "3 -5"],
    ["3 2", "-1 2"],
    ["1 0", "0 0"],
    ["3 2\n5 4", "3 3\n5 5"],
    [TEXT, "0\n2\n1 0\n3 2\n"],
  ])("is restored if %j has become %j", async (from, to) => {
    const disk = await quietLog(stop);
    disk.setContent(FILE, Buffer.from(TEXT.replace(from, to)));
    const log = await checked(disk);
    expect(log.damagedRanges).toEqual([]);
    expect(log.endOffsetForEpoch(5)).toEqual({ epoch: 5, endOffset: 6 });
    expect((await readAll(log)).baseOffsets).toEqual([0, 2, 4]);
    await expectOriginalFiles(disk);
  });

  it.each(["5 4", "5 9"])("refutes the corrupt epoch of the first batch if its last line is %j", async (line) => {
    const disk = await quietLog(stop);
    disk.setContent(FILE, Buffer.from(TEXT.replace("5 4", line)));
    const bytes = Buffer.from(disk.contentOf(SEGMENT));
    bytes.writeInt32BE(2, 12);
    disk.setContent(SEGMENT, bytes);
    expect((await checked(disk)).damagedRanges).toEqual([{ from: 0, to: 2 }]);
    await expectOriginalFiles(disk);
  });

  it("gets a checksum if an older release has written it", async () => {
    const disk = await quietLog(stop);
    await disk.unlink(`${DIRECTORY}/${epochChecksumName(TEXT)}`);
    await checked(disk);
    await expectOriginalFiles(disk);
  });

  it("gets a new checksum without a warning if an older release has extended it", async () => {
    const disk = await quietLog(stop);
    await disk.rename(`${DIRECTORY}/${epochChecksumName(TEXT)}`, `${DIRECTORY}/${epochChecksumName("0\n1\n1 0\n")}`);
    const { events } = await openStore({ disk });
    expect(events.filter(({ type }) => type === "indexRebuilt" || type === "logDamaged")).toEqual([]);
    await expectOriginalFiles(disk);
  });
});

it("leaves no outdated checksum if a write is interrupted after it has replaced the epoch file", async () => {
  const disk = await quietLog("a clean stop");
  const text = "0\n1\n5 4\n";
  jest.spyOn(disk, "syncDirectory").mockRejectedValueOnce(new Error("interrupted"));
  await expect(writeEpochFile(disk, DIRECTORY, text)).rejects.toThrow("interrupted");
  expect(disk.contentOf(FILE).toString()).toBe(text);
  expect(epochChecksumsIn(await disk.list(DIRECTORY))).toEqual([]);
});
