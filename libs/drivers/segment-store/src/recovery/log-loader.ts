// Opens a log from its directory, in these steps:
// 1. Complete or undo an interrupted compaction or deletion.
// 2. Read the inventory, the file that lists the log's segments, to find those that are lost or shortened.
// 3. Verify the batches that may not have been synced, and truncate an unfinished write. Other damage is kept for a repair.
// 4. Load or rebuild the transaction indexes.
// 5. Check the leader epochs against the batches, and save the epochs and the inventory if they have changed.
import { join } from "node:path";
import { readPartitionMetadata, writeEpochs } from "../files/checkpoint-files";
import { rangesOf, spanOf } from "../damage/damaged-part";
import { type InventorySummary, NO_INVENTORY } from "../damage/inventory-file";
import type { Environment, LogHome } from "../environment";
import {
  FileSuffix,
  LEADER_EPOCH_FILE,
  PARTITION_METADATA_FILE,
  parseSegmentFileName,
  segmentFileName,
  type SegmentFileKind,
} from "../files/file-names";
import { type DirectoryEntry, readText } from "@moldau/disk";
import { loadIndexes } from "../caches/index-cache";
import { writeEpochFile } from "../files/epoch-checksum";
import { LeaderEpochs } from "../files/leader-epochs";
import type { LogConfig } from "../log/log-config";
import { OFFSET_INDEX_ENTRY_BYTES } from "../files/offset-index";
import type { LoadedLog } from "../log/open-log";
import { RecoveryCollector, scanBatches, type RecoveredSegment } from "../segment/scan";
import { createdNow, Segment } from "../segment/segment";
import { detachSegment, markDeleted } from "../segment/segment-removal";
import { SnapshotFiles } from "../files/snapshot-files";
import { isMissing } from "../storage-error";
import { TIME_INDEX_ENTRY_BYTES } from "../files/time-index";
import { keepBehindGap } from "./behind-gap";
import { endMatchesEpochs, readBatchEpochs } from "./epoch-recovery";
import { loadEpochs } from "./stored-epochs";
import { type FoundFile, loadInventory, restoreMissingFiles, updateInventory } from "./inventory-recovery";
import { type Evidence, knownDamage, readDamage, recoverTail } from "./recover-segments";
import { loadTransactions } from "./transaction-recovery";

export interface LoadRequest {
  topic: string;
  partition: number;
  topicId: string | undefined;
  path: string;
  config: LogConfig;
  /** The last stop was clean, so the files need no recovery. */
  cleanStop: boolean;
  /** No program that ignores inventories has used the directory since they were written. */
  hasInventories: boolean;
  summary?: InventorySummary | undefined;
  /** The recovery point from the directory's checkpoints; 0 if they have no entry. */
  recoveryPoint: number;
  logStartOffset: number;
  highWatermark: number;
  /** The end of the last compaction round. */
  cleanOffset?: number | undefined;
}

/** Loads the log in a directory: completes or undoes interrupted operations, recovers segments, and finds the end. Source: LogLoader. */
export async function loadLog(environment: Environment, home: LogHome, request: LoadRequest): Promise<LoadedLog> {
  const { disk } = environment;
  const entries = await disk.list(request.path);
  const files = await completeInterrupted(environment, home, request.path, segmentFilesOf(entries));
  const stored = await loadInventory(environment, request, entries, files);
  files.push(...(await restoreMissingFiles(disk, request, stored, files)));
  const segments = await openSegments(environment, request, files);
  const epochs = await loadEpochs(environment, request.path, entries, segments);
  const savedEpochCount = epochs.found.entries.length;
  const listed = new Map(stored.segments.map((segment) => [segment.from, segment]));
  const syncedOffset = request.cleanStop ? Infinity : Math.max(request.recoveryPoint, stored.segments.at(-1)?.to ?? 0);
  const recovered = await recover(environment, home, request, segments, {
    listed,
    damaged: stored.damaged,
    syncedOffset,
    recoveryPoint: request.recoveryPoint,
    highWatermark: request.highWatermark,
    cleanOffset: request.cleanOffset ?? 0,
    epochs: epochs.found,
    indexIntervalBytes: request.config.indexIntervalBytes,
  });
  let { unindexed } = stored;

  // Recovery takes the epochs from the batches alone. That is enough unless a corrupt file can still refute one of them.
  const hasAllEpochs =
    epochs.wasReadable ||
    (epochs.intactRanges.length === 0 && segments.every((segment) => recovered.read.has(segment)));
  let { logEndOffset } = recovered;
  if (segments.length > 0 && logEndOffset < request.logStartOffset) {
    await dropSegments(environment, home, request.path, segments.splice(0), "belowLogStart");
    epochs.found.clear();
  }
  if (segments.length === 0) logEndOffset = request.logStartOffset;
  const basesOf = (kind: SegmentFileKind) => files.filter((file) => file.kind === kind).map((file) => file.baseOffset);
  const snapshots = new SnapshotFiles(disk, request.path, basesOf("snapshot"));
  await snapshots.deleteAbove(logEndOffset);
  if (segments.length === 0) {
    segments.push(Segment.fresh(request.path, logEndOffset, createdNow(environment, request.config)));
  } else {
    for (const segment of recovered.read.keys()) {
      // The active segment keeps its indexes in memory, and is read again after each crash.
      const maySkipWrite = segment === segments.at(-1) && !(await hasWrongIndexEntries(environment, segment, files));
      if (!maySkipWrite) await segment.writeIndexes(environment, { sync: true });
    }
    const indexed = new Set(basesOf("txnIndex"));
    const found = { segments, logEndOffset, read: recovered.read, indexed, snapshots, listed, stored };
    unindexed = spanOf(unindexed, await loadTransactions(environment, found));
    for (const closed of segments.slice(0, -1)) {
      if (closed.indexes) environment.indexes.put(closed, closed.indexes);
      closed.indexes = undefined;
    }
    await activate(environment, segments.at(-1)!);
  }
  const logStartOffset = Math.max(request.logStartOffset, segments[0]!.baseOffset);
  epochs.found.truncateFromEnd(logEndOffset);
  const log = { segments, logStartOffset, logEndOffset, epochs: epochs.found };
  let wasRebuilt = false;
  if (!hasAllEpochs || epochs.isDisordered || epochs.failsChecksum || !(await endMatchesEpochs(environment, log))) {
    const { found, refutesKnown } = await readBatchEpochs(environment, log, epochs);
    // An epoch that recovery has taken from the last batch of a segment is no evidence against the next batch.
    const unconfirmed = epochs.found.entries.slice(savedEpochCount).at(-1)?.epoch ?? -1;
    wasRebuilt = refutesKnown || !hasAllEpochs || unconfirmed > (found.latest()?.epoch ?? Infinity);
    if (wasRebuilt) epochs.found = found;
    if (wasRebuilt && epochs.text !== undefined) {
      const path = join(request.path, LEADER_EPOCH_FILE);
      environment.emit({ type: "indexRebuilt", path, defect: "the leader epochs differ from those of the batches" });
    }
  }
  epochs.found.truncateFromStart(logStartOffset);
  const text = writeEpochs(epochs.found.entries);
  const isUnsaved = text !== epochs.text && (epochs.text !== undefined || epochs.found.entries.length > 0);
  // After a clean stop, only epochs without batches were removed. Otherwise the file may lack only epochs that the next recovery would
  // find again. Writing either change for a thousand logs at each start would take too long.
  const onlyLacksEpochs =
    epochs.text === undefined || epochs.text === writeEpochs(epochs.found.entries.slice(0, savedEpochCount));
  // The epochs of a closed segment cannot wait, because its repair needs them when its batches are lost.
  const firstUnsavedOffset = epochs.found.entries[savedEpochCount]?.startOffset ?? Infinity;
  const onlyLacksActive = onlyLacksEpochs && firstUnsavedOffset >= segments.at(-1)!.baseOffset;
  const mayStayUnsaved = !wasRebuilt && (request.cleanStop ? epochs.wasReadable : onlyLacksActive);
  const savesEpochs = epochs.failsChecksum || (isUnsaved && !mayStayUnsaved);
  if (savesEpochs) await writeEpochFile(disk, request.path, text);
  const recoveryPoint = Math.min(syncedOffset, logEndOffset);
  const inventory = await updateInventory(disk, stored, { segments, recoveryPoint, unindexed });
  for (const { damage, logPath: file } of segments) {
    if (damage.length > 0)
      environment.emit({ type: "logDamaged", path: request.path, file, ranges: rangesOf(damage, logStartOffset) });
  }
  return {
    topic: request.topic,
    partition: request.partition,
    topicId: request.topicId,
    path: request.path,
    config: request.config,
    segments,
    epochs: epochs.found,
    epochsUnsaved: isUnsaved && !savesEpochs,
    snapshots,
    logStartOffset,
    logEndOffset,
    recoveryPoint,
    inventory,
    firstLostWrite: recovered.firstLostWrite,
    highWatermark: Math.max(logStartOffset, Math.min(request.highWatermark, logEndOffset)),
    // An older copy of the log is less compacted than the checkpoint says.
    cleanOffset:
      logEndOffset < Math.max(request.recoveryPoint, request.cleanOffset ?? 0) ? undefined : request.cleanOffset,
    isNew: false,
    wasRecovered: !request.cleanStop || recovered.read.size > 0,
  };
}

/**
 * A new log in an existing directory. It has no files but `partition.metadata` until the first batch, so that thousands of partitions are
 * created faster, and a clean stop has nothing to write for them.
 */
export function emptyLog(
  environment: Environment,
  log: { topic: string; partition: number; topicId: string; path: string; config: LogConfig },
): LoadedLog {
  return {
    topic: log.topic,
    partition: log.partition,
    topicId: log.topicId,
    path: log.path,
    config: log.config,
    segments: [Segment.fresh(log.path, 0, createdNow(environment, log.config))],
    epochs: new LeaderEpochs(),
    epochsUnsaved: false,
    snapshots: new SnapshotFiles(environment.disk, log.path, []),
    logStartOffset: 0,
    logEndOffset: 0,
    recoveryPoint: 0,
    highWatermark: 0,
    cleanOffset: undefined,
    inventory: NO_INVENTORY,
    isNew: true,
    wasRecovered: false,
  };
}

/**
 * Completes or undoes interrupted operations: deletes `.deleted` files, and `.cleaned` files of an unfinished compaction together with the
 * `.swap` files that may belong to it. Complete `.swap` files replace the segments that they were made from. Returns the remaining files.
 */
async function completeInterrupted(
  environment: Environment,
  home: LogHome,
  path: string,
  files: FoundFile[],
): Promise<FoundFile[]> {
  const { disk } = environment;
  const marked = files.filter((file) => file.temporary !== undefined);
  if (marked.length === 0) return files;

  const remove = (some: readonly FoundFile[]): Promise<void[]> =>
    Promise.all(some.map((file) => disk.unlink(join(path, file.name))));
  const cleaned = files.filter((file) => file.temporary === "cleaned");
  const firstCleaned = Math.min(Infinity, ...cleaned.map((file) => file.baseOffset));
  const swaps = files.filter((file) => file.temporary === "swap");
  await remove(swaps.filter((file) => file.baseOffset >= firstCleaned));
  await remove(cleaned);
  const valid = swaps.filter((file) => file.baseOffset < firstCleaned);
  let replacedFrom = Infinity;
  let replacedTo = -Infinity;
  for (const swap of valid.filter((file) => file.kind === "log")) {
    let nextOffset = swap.baseOffset;
    const { sizeBytes } = await disk.facts(join(path, swap.name));
    await scanBatches(environment, join(path, swap.name), { from: 0, to: sizeBytes, verify: false }, ({ header }) => {
      nextOffset = header.baseOffset + header.lastOffsetDelta + 1;
      return true;
    });
    environment.files.forget(join(path, swap.name));
    replacedFrom = Math.min(replacedFrom, swap.baseOffset);
    replacedTo = Math.max(replacedTo, nextOffset);
  }
  const isReplaced = (file: FoundFile): boolean =>
    file.temporary === undefined && file.baseOffset >= replacedFrom && file.baseOffset < replacedTo;
  await remove(files.filter((file) => isReplaced(file) && file.kind !== "snapshot"));
  for (const swap of valid) {
    await disk.rename(join(path, swap.name), join(path, swap.name.slice(0, -FileSuffix.swap.length)));
  }
  const deleted = files.filter((file) => file.temporary === "deleted").map((file) => join(path, file.name));
  if (deleted.length > 0) home.deleteLater(deleted, 0);
  await disk.syncDirectory(path);
  return segmentFilesOf(await disk.list(path)).filter((file) => file.temporary === undefined);
}

function segmentFilesOf(entries: readonly DirectoryEntry[]): FoundFile[] {
  return entries.flatMap(({ name, isDirectory }) => {
    const parsed = isDirectory ? undefined : parseSegmentFileName(name);
    return parsed ? [{ name, ...parsed }] : [];
  });
}

/** Whether an index file of a recovered segment has anything but the first entries of the rebuilt index. */
async function hasWrongIndexEntries(
  { disk }: Environment,
  segment: Segment,
  files: readonly FoundFile[],
): Promise<boolean> {
  for (const { baseOffset, kind, name } of files) {
    if (baseOffset !== segment.baseOffset || (kind !== "index" && kind !== "timeIndex")) continue;
    const stored = await disk.readFile(join(segment.directory, name));
    const rebuilt = segment.indexes![kind === "index" ? "offset" : "time"].bytes();
    if (Buffer.compare(stored, rebuilt.subarray(0, stored.length)) !== 0) return true;
  }
  return false;
}

/** The segments by their `.log` files, in order. Deletes index files without a `.log` file. */
async function openSegments(environment: Environment, request: LoadRequest, files: FoundFile[]): Promise<Segment[]> {
  const { disk } = environment;
  const bases = files
    .filter((file) => file.kind === "log")
    .map((file) => file.baseOffset)
    .sort((a, b) => a - b);
  const known = new Set(bases);
  for (const file of files) {
    if (file.kind === "snapshot" || known.has(file.baseOffset)) continue;
    await disk.unlink(join(request.path, file.name));
  }
  return Promise.all(
    bases.map(async (baseOffset) => {
      const segment = new Segment(request.path, baseOffset, createdNow(environment, request.config));
      const facts = await disk.facts(segment.logPath);
      segment.sizeBytes = facts.sizeBytes;
      segment.writtenBytes = facts.sizeBytes;
      segment.modifiedMs = facts.modifiedMs;
      return segment;
    }),
  );
}

/** Returns undefined if the file is missing, since older brokers wrote none, or unreadable. */
export async function loadTopicId(environment: Environment, path: string): Promise<string | undefined> {
  const text = await readText(environment.disk, join(path, PARTITION_METADATA_FILE)).catch((error: unknown) => {
    if (isMissing(error)) return "";
    throw error;
  });
  return readPartitionMetadata(text);
}

/**
 * After an unclean stop, reads every segment from the recovery point on, and ends the log at the first unfinished write. Other segments
 * are read only if they contradict the inventory, or if their indexes are missing or damaged.
 */
async function recover(
  environment: Environment,
  home: LogHome,
  request: LoadRequest,
  segments: Segment[],
  evidence: Evidence,
): Promise<{
  logEndOffset: number;
  read: ReadonlyMap<Segment, RecoveredSegment>;
  firstLostWrite?: number | undefined;
}> {
  const read = new Map<Segment, RecoveredSegment>();
  const placed = (i: number) => ({ segment: segments[i]!, endOffset: segments[i + 1]?.baseOffset ?? Infinity });
  const recoveryPointIndex = segments.findLastIndex((segment) => segment.baseOffset <= request.recoveryPoint);
  let wasClosed = true;
  let firstUnflushed = request.cleanStop ? segments.length : Math.max(0, recoveryPointIndex);
  await Promise.all(
    segments.slice(0, firstUnflushed).map(async (segment, i) => {
      segment.syncedBytes = segment.writtenBytes;
      const next = segments[i + 1];
      const known = knownDamage(evidence, placed(i));
      if (next && known.length > 0) {
        segment.damage = await readDamage(environment, evidence, placed(i), known);
        // The age of the empty file that replaces a missing one must not delay retention.
        segment.modifiedMs = Math.min(segment.modifiedMs, next.modifiedMs);
      }
      const defect = await indexDefect(environment, segment);
      if (defect && !next) wasClosed = false;
      if (defect) await rebuildIndexes(environment, request, segment, defect);
    }),
  );
  if (request.cleanStop && segments.length > 0) {
    const last = placed(segments.length - 1);
    const end =
      knownDamage(evidence, last).length > 0 ? undefined : await endOfIntactSegment(environment, last.segment);
    // A recovery point of 0 means that the checkpoint has no entry to compare with.
    const matchesCheckpoint = end === (request.recoveryPoint || end);
    if (end !== undefined && wasClosed && matchesCheckpoint) return { logEndOffset: end, read };
    // The file was damaged after a clean stop, or replaced by a copy of an open log, whose indexes and epochs may be incomplete.
    firstUnflushed--;
  }
  let logEndOffset = request.logStartOffset;
  let firstLostWrite: number | undefined;
  const keep = (segment: Segment, position: number) =>
    keepBehindGap(environment, { home, ...request }, segment, position);
  for (let i = firstUnflushed; i < segments.length; i++) {
    const {
      found,
      ending,
      firstLostWrite: lost,
    } = await recoverTail(environment, evidence, placed(i), (at) => keep(segments[i]!, at));
    read.set(segments[i]!, found);
    logEndOffset = found.nextOffset;
    firstLostWrite ??= lost;
    if (!ending || i + 1 === segments.length) continue;
    for (const later of segments.slice(i + 1)) await keep(later, 0);
    await dropSegments(environment, home, request.path, segments.splice(i + 1), ending);
  }
  return { logEndOffset, read, firstLostWrite };
}

async function indexDefect(environment: Environment, segment: Segment): Promise<string | undefined> {
  for (const [kind, entryBytes] of [
    ["index", OFFSET_INDEX_ENTRY_BYTES],
    ["timeIndex", TIME_INDEX_ENTRY_BYTES],
  ] as const) {
    const path = join(segment.directory, segmentFileName(segment.baseOffset, kind));
    const facts = await environment.disk.facts(path).catch((error: unknown) => {
      if (isMissing(error)) return undefined;
      throw error;
    });
    if (!facts) return `${path} is missing`;
    if (facts.sizeBytes % entryBytes !== 0)
      return `${path} has ${facts.sizeBytes} bytes, which is not a multiple of ${entryBytes}`;
  }
  return undefined;
}

/** Rebuilds the indexes of a segment below the recovery point, and does not truncate it, even if the scan finds an invalid batch. */
async function rebuildIndexes(
  environment: Environment,
  request: LoadRequest,
  segment: Segment,
  defect: string,
): Promise<void> {
  const collector = new RecoveryCollector(segment.baseOffset, request.config.indexIntervalBytes);
  const range = { from: 0, to: segment.sizeBytes, verify: false, damage: segment.damage };
  await scanBatches(environment, segment.logPath, range, ({ header, filePosition }) =>
    collector.add(header, filePosition),
  );
  const found = collector.finish(undefined);
  segment.largest = found.largest;
  segment.indexes = found.indexes;
  segment.forgetWrittenIndexes();
  await segment.writeIndexes(environment, { sync: true });
  segment.indexes = undefined;
  environment.emit({ type: "indexRebuilt", path: segment.logPath, defect });
}

/** The end offset, from the last index entry and the batches after it; undefined if those or the indexes are damaged. */
async function endOfIntactSegment(environment: Environment, segment: Segment): Promise<number | undefined> {
  const indexes = await loadIndexes(environment.disk, segment.directory, segment.baseOffset);
  if (indexes.offset.defect(indexes.offset.sizeBytes, segment.sizeBytes)) return undefined;
  if (indexes.time.defect(indexes.time.sizeBytes)) return undefined;
  const largest = indexes.time.last();
  let nextOffset = segment.baseOffset;
  const range = { from: indexes.offset.last()?.position ?? 0, to: segment.sizeBytes, verify: true };
  const end = await scanBatches(environment, segment.logPath, range, ({ header, filePosition }) => {
    if (header.baseOffset < nextOffset || header.maxTimestamp > largest.timestamp) return false;
    if (filePosition === 0) segment.firstBatchTimestamp = header.maxTimestamp;
    nextOffset = header.baseOffset + header.lastOffsetDelta + 1;
    return true;
  });
  segment.indexes = indexes;
  segment.largest = largest;
  segment.noteWrittenIndexes();
  if (indexes.time.count > 0 && largest.offset >= nextOffset) return undefined;
  return end.defect === undefined && !end.isStopped ? nextOffset : undefined;
}

/** Makes the last segment ready for appends. */
async function activate(environment: Environment, active: Segment): Promise<void> {
  if (active.transactions.count > 0) await active.transactions.hold(environment);
  if (!active.indexes) {
    active.indexes = await loadIndexes(environment.disk, active.directory, active.baseOffset);
    active.noteWrittenIndexes();
  }
  active.largest ??= active.indexes.time.last();
  await active.firstTimestamp(environment);
}

async function dropSegments(
  environment: Environment,
  home: LogHome,
  path: string,
  segments: readonly Segment[],
  reason: "behindCorruption" | "behindGap" | "belowLogStart",
): Promise<void> {
  for (const segment of segments) detachSegment(environment, segment);
  const deleted = await markDeleted(environment, path, [...segments].reverse());
  home.deleteLater(deleted, 0);
  environment.emit({ type: "segmentsDropped", path, baseOffsets: segments.map((one) => one.baseOffset), reason });
}
