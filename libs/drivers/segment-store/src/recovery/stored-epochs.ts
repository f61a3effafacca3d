import { join } from "node:path";
import { type DirectoryEntry, readText } from "@moldau/disk";
import type { Environment } from "../environment";
import {
  type EpochEntry,
  type EpochRange,
  intactEpochRanges,
  readEpochs,
  writeEpochs,
} from "../files/checkpoint-files";
import { addEpochChecksum, epochChecksumName, epochChecksumsIn, writeEpochFile } from "../files/epoch-checksum";
import { LEADER_EPOCH_FILE } from "../files/file-names";
import { LeaderEpochs } from "../files/leader-epochs";
import { scanBatches } from "../segment/scan";
import type { Segment } from "../segment/segment";

export interface StoredEpochs {
  /** The epochs of the file; none if it is missing or unreadable. */
  found: LeaderEpochs;
  /** The content of the file; undefined if it is missing. */
  text: string | undefined;
  wasReadable: boolean;
  /** Whether entries of the file were dropped, because their epochs or offsets do not increase. */
  isDisordered: boolean;
  /** The file is corrupt, or a broker that keeps no checksum has rewritten it. */
  failsChecksum: boolean;
  /** Empty unless the file is unreadable as a whole. */
  intactRanges: EpochRange[];
}

/**
 * Reads a log's leader epoch file. Kafka's format has no checksum, so it is kept in the name of a separate file. This adds a
 * missing checksum, and restores a single altered entry from the batches.
 */
export async function loadEpochs(
  environment: Environment,
  directory: string,
  files: readonly DirectoryEntry[],
  segments: readonly Segment[],
): Promise<StoredEpochs> {
  const { disk } = environment;
  const path = join(directory, LEADER_EPOCH_FILE);
  const text = files.some(({ name }) => name === LEADER_EPOCH_FILE) ? await readText(disk, path) : undefined;
  const entries = text === undefined ? undefined : readEpochs(text);
  const stored = storedEpochsOf(text, entries);
  if (text === undefined || entries === undefined) return stored;

  const checksums = epochChecksumsIn(files);
  if (checksums.length === 0) {
    await addEpochChecksum(disk, directory, text);
    return stored;
  }
  if (checksums.includes(epochChecksumName(text))) return stored;

  const restored = restoreEntry(entries, await readEpochStarts(environment, segments), checksums);
  if (!restored) return { ...stored, failsChecksum: true };
  const restoredText = writeEpochs(restored);
  await writeEpochFile(disk, directory, restoredText);
  environment.emit({ type: "indexRebuilt", path, defect: "the leader epochs do not match their checksum" });
  return storedEpochsOf(restoredText, restored);
}

function storedEpochsOf(text: string | undefined, entries: EpochEntry[] | undefined): StoredEpochs {
  const found = new LeaderEpochs(entries);
  const isDisordered = found.entries.length < (entries?.length ?? 0);
  const intactRanges = entries ? [] : intactEpochRanges(text ?? "");
  return { found, text, isDisordered, wasReadable: entries !== undefined, failsChecksum: false, intactRanges };
}

async function readEpochStarts(environment: Environment, segments: readonly Segment[]): Promise<EpochEntry[]> {
  const starts: EpochEntry[] = [];
  for (const { logPath, sizeBytes } of segments) {
    await scanBatches(environment, logPath, { from: 0, to: sizeBytes, verify: true }, ({ header }) => {
      const { partitionLeaderEpoch: epoch, baseOffset: startOffset } = header;
      if (epoch !== starts.at(-1)?.epoch) starts.push({ epoch, startOffset });
      return true;
    });
  }
  return starts;
}

/**
 * Replaces one number by what the batches state, if the checksum then matches. Unlike a rebuild, this keeps the other entries, which
 * are the only evidence about batches that are corrupt or missing.
 */
function restoreEntry(
  entries: readonly EpochEntry[],
  starts: readonly EpochEntry[],
  checksums: readonly string[],
): EpochEntry[] | undefined {
  for (const [i, entry] of entries.entries()) {
    for (const start of starts) {
      const differsInOneNumber = (start.epoch === entry.epoch) !== (start.startOffset === entry.startOffset);
      if (!differsInOneNumber) continue;
      const candidate = entries.with(i, start);
      if (checksums.includes(epochChecksumName(writeEpochs(candidate)))) return candidate;
    }
  }
  return undefined;
}
