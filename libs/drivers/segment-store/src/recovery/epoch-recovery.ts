// No CRC covers the leader epoch of a batch, and the epoch file may lack its checksum, so each is checked against the other.
import { type BatchHeader, lastOffset } from "@moldau/record-batch";
import { loadIndexes } from "../caches/index-cache";
import type { Environment } from "../environment";
import type { EpochEntry } from "../files/checkpoint-files";
import { LeaderEpochs } from "../files/leader-epochs";
import { scanBatches } from "../segment/scan";
import type { Segment } from "../segment/segment";
import { floorSegment } from "../segment/segment-list";
import type { StoredEpochs } from "./stored-epochs";

interface FoundLog {
  segments: readonly Segment[];
  logStartOffset: number;
  logEndOffset: number;
  epochs: LeaderEpochs;
}

/**
 * Whether the epochs match the last batch, and the batches around the start of the latest epoch, on which elections and
 * truncations depend.
 */
export async function endMatchesEpochs(environment: Environment, log: FoundLog): Promise<boolean> {
  const { segments, logStartOffset, logEndOffset, epochs } = log;
  const start = epochs.latest()?.startOffset ?? logStartOffset;
  let matches = true;
  for (const offset of new Set([logEndOffset - 1, ...(start > logStartOffset ? [start, start - 1] : [])])) {
    if (offset < logStartOffset) continue;
    const { baseOffset, damage, directory, indexes, logPath, sizeBytes } = segments[floorSegment(segments, offset)]!;
    const index = (indexes ?? (await loadIndexes(environment.disk, directory, baseOffset))).offset;
    const range = { from: Math.max(0, index.lookup(offset).position), to: sizeBytes, verify: true, damage };
    await scanBatches(environment, logPath, range, ({ header }) => {
      if (lastOffset(header) < offset) return true;
      matches &&= !contradicts(header, epochs);
      return false;
    });
  }
  return matches;
}

function contradicts(header: BatchHeader, epochs: LeaderEpochs): boolean {
  return header.partitionLeaderEpoch >= 0 && header.partitionLeaderEpoch !== epochs.epochForOffset(lastOffset(header));
}

/**
 * Derives the leader epochs from all batches (`found`), and decides whether they refute the epoch file (`refutesKnown`).
 * They do if the file's epochs begin too late, or if two batches in a row agree with each other and not with the file. A
 * single batch is as likely to be corrupt itself, so it is enough only against a file that fails its checksum.
 */
export async function readBatchEpochs(
  environment: Environment,
  { segments, logStartOffset, logEndOffset, epochs }: FoundLog,
  { intactRanges, failsChecksum }: Pick<StoredEpochs, "intactRanges" | "failsChecksum">,
): Promise<{ found: LeaderEpochs; refutesKnown: boolean }> {
  // A run is a sequence of consecutive batches with the same epoch.
  const runs: (EpochEntry & { batches: number })[] = [];
  let refutesKnown = false;
  let didContradict = false;
  for (const { logPath, sizeBytes, damage } of segments) {
    await scanBatches(environment, logPath, { from: 0, to: sizeBytes, verify: false, damage }, ({ header }) => {
      const { partitionLeaderEpoch: epoch, baseOffset } = header;
      const last = lastOffset(header);
      if (epoch < 0 || last < logStartOffset || last >= logEndOffset) return true;
      if (runs.at(-1)?.epoch !== epoch) runs.push({ epoch, startOffset: baseOffset, batches: 0 });
      const run = runs.at(-1)!;
      run.batches++;
      const isRepeated = run.batches > 1;
      const doesContradict = contradicts(header, epochs);
      const contradictsTwice = isRepeated && didContradict && doesContradict;
      refutesKnown ||= contradictsTwice || epochs.epochForOffset(last) === undefined;
      refutesKnown ||= failsChecksum && (doesContradict || epoch !== (epochs.epochForOffset(baseOffset) ?? epoch));
      didContradict = doesContradict;
      return true;
    });
  }
  const found = new LeaderEpochs();
  for (const [i, { epoch, startOffset, batches }] of runs.entries()) {
    const previous = found.latest()?.epoch ?? -1;
    const next = runs[i + 1]?.epoch ?? Infinity;
    // The epoch of a single batch may be corrupt. The readable lines of a damaged epoch file override it, if their epoch fits
    // between those of its neighbors. Otherwise it is capped by the next epoch.
    let likely = epoch;
    if (batches === 1 && next >= previous) {
      const stated = intactRanges.find((range) => range.startOffset <= startOffset && startOffset < range.endOffset);
      likely = stated && previous <= stated.epoch && stated.epoch <= next ? stated.epoch : Math.min(epoch, next);
    }
    if (likely > previous) found.assign(likely, startOffset);
  }
  return { found, refutesKnown };
}
