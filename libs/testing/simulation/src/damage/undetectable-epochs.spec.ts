import { writeFile } from "@moldau/disk";
import { MemoryDisk } from "@moldau/memory-disk";
import { buildBatch } from "@moldau/record-batch";
import { directoryOf, headerOf } from "./files";
import { undetectableBatches } from "./undetectable-epochs";

/** The second batch is the altered one. */
async function isUndetectable(epochs: number[], epochFile: string | undefined): Promise<boolean> {
  const records = [{ timestamp: 0, key: null, value: null, headers: [] }];
  const batches = epochs.map((partitionLeaderEpoch, baseOffset) =>
    Buffer.from(buildBatch({ baseOffset, partitionLeaderEpoch, records })),
  );
  const disk = new MemoryDisk();
  const directory = directoryOf("events");
  await disk.makeDirectory(directory);
  await writeFile(disk, `${directory}/0.log`, Buffer.concat(batches), true);
  if (epochFile !== undefined)
    await writeFile(disk, `${directory}/leader-epoch-checkpoint`, Buffer.from(epochFile), true);
  return (await undetectableBatches(disk, "events", new Set([headerOf(batches[1]!)]))).length > 0;
}

it.each([
  ["missing", undefined],
  ["empty", ""],
  ["corrupt", "0\n2\n2 0\n5\x002\n"],
])("finds an epoch between those of its neighbors if the epoch file is %s", async (_, epochFile) => {
  expect(await isUndetectable([2, 3, 5], epochFile)).toBe(true);
});

it.each([
  ["the epoch file refutes", [2, 3, 5], "0\n2\n2 0\n5 2\n"],
  ["is below that of the preceding batch", [2, 0, 5, 5], undefined],
  ["is above that of the next batch", [2, 6, 5], undefined],
  ["ends the log", [2, 3], undefined],
])("omits an epoch that %s", async (_, epochs, epochFile) => {
  expect(await isUndetectable(epochs, epochFile)).toBe(false);
});
