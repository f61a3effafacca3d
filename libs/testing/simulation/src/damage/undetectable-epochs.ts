// No CRC covers the leader epoch of a batch. Without another copy, only the epoch file and the order of the epochs can refute it.
import type { MemoryDisk } from "@moldau/memory-disk";
import { Layout } from "@moldau/record-batch";
import { directoryOf, filesIn, headerOf, intactBatches } from "./files";

/**
 * The batches with an altered epoch that a leader could have written: the epoch lies between those of the neighboring batches, and the
 * log has no well-formed epoch file.
 */
export async function undetectableBatches(
  snapshot: MemoryDisk,
  topic: string,
  wrongHeaders: ReadonlySet<string>,
): Promise<Buffer[]> {
  const contentsOf = async (pattern: RegExp) =>
    (await filesIn(snapshot, directoryOf(topic), pattern)).map((path) => snapshot.contentOf(path));
  if ((await contentsOf(/^leader-epoch-checkpoint$/)).some(isWellFormed)) return [];
  const batches = (await contentsOf(/^\d+\.log$/)).flatMap((bytes) => [...intactBatches(bytes)]);
  return batches.filter((batch, at) => {
    const [previous, next] = [batches[at - 1], batches[at + 1]];
    if (!wrongHeaders.has(headerOf(batch)) || !previous || !next) return false;
    return epochOf(previous) <= epochOf(batch) && epochOf(batch) <= epochOf(next);
  });
}

function epochOf(batch: Buffer): number {
  return batch.readInt32BE(Layout.partitionLeaderEpoch);
}

/** The file has a version, the number of entries, and a line for each entry. Source: CheckpointFile. */
function isWellFormed(epochFile: Buffer): boolean {
  const [version, count, ...entries] = epochFile.toString("latin1").trimEnd().split("\n");
  return version === "0" && Number(count) === entries.length && entries.every((entry) => /^\d+ \d+$/.test(entry));
}
