import { makeDurableDirectory, writeFile } from "@moldau/disk";
import { MemoryDisk } from "@moldau/memory-disk";
import { forgetIncarnation, recordIncarnation, survivingIncarnations } from "./incarnation-file";
import { inspectDirectories } from "./log-directories";

const RAN = { brokerEpoch: 17, incarnationIds: ["QUFBQUFBQUFBQUFBQUFBQQ"] };
const NOBODY = { brokerEpoch: -1, incarnationIds: [] };

async function written(synced: boolean): Promise<MemoryDisk> {
  const disk = new MemoryDisk();
  await makeDurableDirectory(disk, "/data");
  await recordIncarnation(disk, ["/data"], { ...RAN, synced });
  return disk;
}

it("a killed broker has lost nothing, but may have after a power failure", async () => {
  expect(await survivingIncarnations((await written(false)).crash("process"), "/data")).toEqual(RAN);
  expect(await survivingIncarnations((await written(false)).crash("onlySynced"), "/data")).toEqual(NOBODY);
  // The file itself may survive.
  const kept = (await written(false)).crash({ random: () => 0, keep: 1 });
  expect((await kept.list("/data")).map(({ name }) => name)).toEqual([".moldau_incarnation"]);
  expect(await survivingIncarnations(kept, "/data")).toEqual(NOBODY);
});

it("with durability=fsync a power failure loses nothing either", async () => {
  expect(await survivingIncarnations((await written(true)).crash("onlySynced"), "/data")).toEqual(RAN);
});

it("a failed directory may lack records, and so may one whose file is missing or damaged", async () => {
  const disk = await written(false);
  await forgetIncarnation(disk, "/data");
  await forgetIncarnation(disk, "/data");
  expect(await survivingIncarnations(disk, "/data")).toEqual(NOBODY);
  await recordIncarnation(disk, ["/data"], { ...RAN, synced: false });
  for (const text of [
    "",
    "{",
    "null",
    '{"version":0,"brokerEpoch":"18","bootId":"boot 1","synced":false}',
    '{"version":0,"brokerEpoch":1,"bootId":"boot 1","synced":true}',
  ]) {
    disk.setContent("/data/.moldau_incarnation", Buffer.from(text));
    expect(await survivingIncarnations(disk, "/data")).toEqual(NOBODY);
  }
});

it("without a boot id only synced logs count as complete", async () => {
  const disk = await written(false);
  disk.bootId = () => Promise.resolve("");
  await recordIncarnation(disk, ["/data"], { ...RAN, synced: false });
  expect(await survivingIncarnations(disk, "/data")).toEqual(NOBODY);
});

it("a broker that stops before it has registered remembers its epoch and its lost logs, also after a reboot", async () => {
  const disk = await written(false);
  const lostLogs = { shortened: ["orders-0"], emptied: [], committedEnds: [] };
  await recordIncarnation(disk, ["/data"], { ...RAN, lostLogs, synced: false });
  await writeFile(disk, "/data/.kafka_cleanshutdown", Buffer.from('{"version":0,"brokerEpoch":-1}'), true);
  const rebooted = disk.crash({ random: () => 0, keep: 1 });
  expect(await inspectDirectories(rebooted, ["/data"])).toMatchObject({ previousNodeEpoch: 17, lostLogs });
});

it("an interrupted write leaves the former content", async () => {
  const disk = await written(false);
  jest.spyOn(disk, "write").mockRejectedValue(new Error("killed"));
  await expect(recordIncarnation(disk, ["/data"], { ...RAN, brokerEpoch: 18, synced: false })).rejects.toThrow(
    "killed",
  );
  expect(await survivingIncarnations(disk, "/data")).toEqual(RAN);
});
