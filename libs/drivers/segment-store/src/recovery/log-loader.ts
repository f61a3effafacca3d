import { join } from "node:path";
import { HEADER_BYTES, readBatchHeader } from "@moldau/record-batch";
import { readEpochs, readPartitionMetadata, writeEpochs } from "../files/checkpoint-files";
import type { Environment, LogHome } from "../environment";
import {
  FileSuffix,
  LEADER_EPOCH_FILE,
  PARTITION_METADATA_FILE,
  parseSegmentFileName,
  segmentFileName,
  type SegmentFileKind,
  type SegmentFileName,
} from "../files/file-names";
import { type DirectoryEntry, readText, replaceFile } from "@moldau/disk";
import { loadIndexes } from "../caches/index-cache";
import { LeaderEpochs } from "../files/leader-epochs";
import type { LogConfig } from "../log/log-config";
import { OFFSET_INDEX_ENTRY_BYTES } from "../files/offset-index";
import type { LoadedLog } from "../log/open-log";
import { recoverSegment, RecoveryCollector, scanBatches, type RecoveredSegment } from "../segment/scan";
import { createdNow, Segment } from "../segment/segment";
import { detachSegment, markDeleted } from "../segment/segment-removal";
import { SnapshotFiles } from "../files/snapshot-files";
import { isMissing } from "../storage-error";
import { TIME_INDEX_ENTRY_BYTES } from "../files/time-index";
import { loadTransactions } from "./transaction-recovery";

/** The recovery of a smaller segment mostly waits for system calls. */
const SMALL_SEGMENT_BYTES = 64 * 1024;

export interface LoadRequest {
  topic: string;
  partition: number;
  topicId: string | undefined;
  path: string;
  config: LogConfig;
  /** The last stop was clean, so the files need no recovery. */
  cleanStop: boolean;
  /** From the directory's checkpoints; 0 if they have no entry. */
  recoveryPoint: number;
  logStartOffset: number;
  highWatermark: number;
  /** The end of the last compaction round. */
  cleanOffset?: number | undefined;
}

interface FoundFile extends SegmentFileName {
  name: string;
}

/** Loads the log in a directory: completes or undoes interrupted operations, recovers segments, and finds the end. Source: LogLoader. */
export async function loadLog(environment: Environment, home: LogHome, request: LoadRequest): Promise<LoadedLog> {
  const { disk } = environment;
  const entries = await disk.list(request.path);
  const files = await completeInterrupted(environment, home, request.path, segmentFilesOf(entries));
  const segments = await openSegments(environment, request, files);
  const epochs = await loadEpochs(environment, request.path, entries);
  const savedEpochCount = epochs.found.entries.length;
  const recovered = await recover(environment, home, request, segments, epochs.found);

  const hasAllEpochs = epochs.wasReadable || segments.every((segment) => recovered.read.has(segment));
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
      const mayWait = segment === segments.at(-1) && !(await hasWrongIndexEntries(environment, segment, files));
      if (!mayWait) await segment.writeIndexes(environment, { sync: true });
    }
    const indexed = new Set(basesOf("txnIndex"));
    await loadTransactions(environment, { segments, logEndOffset, read: recovered.read, indexed, snapshots });
    for (const closed of segments.slice(0, -1)) {
      if (closed.indexes) environment.indexes.put(closed, closed.indexes);
      closed.indexes = undefined;
    }
    await activate(environment, segments.at(-1)!);
    if (!hasAllEpochs) await epochsFromBatches(environment, segments, epochs.found);
  }
  const logStartOffset = Math.max(request.logStartOffset, segments[0]!.baseOffset);
  epochs.found.truncateFromEnd(logEndOffset);
  epochs.found.truncateFromStart(logStartOffset);
  const text = writeEpochs(epochs.found.entries);
  const isUnsaved = text !== epochs.text && (epochs.text !== undefined || epochs.found.entries.length > 0);
  // After a clean stop, only epochs without batches were removed. Otherwise the file may lack only epochs that the next recovery would
  // find again. Writing either change for a thousand logs at each start would take too long.
  const onlyLacksEpochs =
    epochs.text === undefined || epochs.text === writeEpochs(epochs.found.entries.slice(0, savedEpochCount));
  const epochsUnsaved = isUnsaved && (request.cleanStop ? epochs.wasReadable : hasAllEpochs && onlyLacksEpochs);
  if (isUnsaved && !epochsUnsaved) {
    await replaceFile(disk, join(request.path, LEADER_EPOCH_FILE), text);
  }
  return {
    topic: request.topic,
    partition: request.partition,
    topicId: request.topicId,
    path: request.path,
    config: request.config,
    segments,
    epochs: epochs.found,
    epochsUnsaved,
    snapshots,
    logStartOffset,
    logEndOffset,
    recoveryPoint: request.cleanStop ? logEndOffset : Math.min(request.recoveryPoint, logEndOffset),
    highWatermark: Math.max(logStartOffset, Math.min(request.highWatermark, logEndOffset)),
    cleanOffset: request.cleanOffset,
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

async function loadEpochs(
  environment: Environment,
  path: string,
  files: readonly DirectoryEntry[],
): Promise<{ found: LeaderEpochs; text: string | undefined; wasReadable: boolean }> {
  const exists = files.some(({ name }) => name === LEADER_EPOCH_FILE);
  const text = exists ? await readText(environment.disk, join(path, LEADER_EPOCH_FILE)) : undefined;
  const entries = text === undefined ? undefined : readEpochs(text);
  return { found: new LeaderEpochs(entries), text, wasReadable: entries !== undefined };
}

/** Undefined if the file is missing, since older brokers wrote none, or unreadable. */
export async function loadTopicId(environment: Environment, path: string): Promise<string | undefined> {
  const text = await readText(environment.disk, join(path, PARTITION_METADATA_FILE)).catch((error: unknown) => {
    if (isMissing(error)) return "";
    throw error;
  });
  return readPartitionMetadata(text);
}

/**
 * After an unclean stop, reads every segment from the recovery point on, truncates it at the first invalid batch, and removes the segments
 * after that. For other segments, only missing or damaged indexes are rebuilt.
 */
async function recover(
  environment: Environment,
  home: LogHome,
  request: LoadRequest,
  segments: Segment[],
  epochs: LeaderEpochs,
): Promise<{ logEndOffset: number; read: ReadonlyMap<Segment, RecoveredSegment> }> {
  const read = new Map<Segment, RecoveredSegment>();
  const holdsRecoveryPoint = segments.findLastIndex((segment) => segment.baseOffset <= request.recoveryPoint);
  const firstUnflushed = request.cleanStop ? segments.length : Math.max(0, holdsRecoveryPoint);
  await Promise.all(
    segments.slice(0, firstUnflushed).map(async (segment) => {
      segment.syncedBytes = segment.writtenBytes;
      const defect = await indexDefect(environment, segment);
      if (defect) await rebuildIndexes(environment, request, segment, defect);
    }),
  );
  let logEndOffset = request.logStartOffset;
  for (let i = firstUnflushed; i < segments.length; i++) {
    const segment = segments[i]!;
    const end = await recoverTail(environment, request, segment, epochs);
    read.set(segment, end.found);
    logEndOffset = end.nextOffset;
    const next = segments[i + 1];
    if (!next) break;
    // A power failure may lose the end of a segment and keep the next one. The log then ends at the loss, so that it has no gap; Kafka
    // keeps the later segment. Below the cleaner's checkpoint, gaps come from compaction.
    const isGap = next.baseOffset > Math.max(end.nextOffset, request.cleanOffset ?? 0);
    if (!end.truncated && !isGap) continue;
    const reason = end.truncated ? "behindCorruption" : "behindGap";
    await dropSegments(environment, home, request.path, segments.splice(i + 1), reason);
  }
  const last = segments.at(-1);
  if (last && firstUnflushed >= segments.length) {
    const end = await endOfIntactSegment(environment, last);
    if (end !== undefined) return { logEndOffset: end, read };
    // The file was damaged after a clean stop.
    const { nextOffset, found } = await recoverTail(environment, request, last, epochs);
    read.set(last, found);
    logEndOffset = nextOffset;
  }
  return { logEndOffset, read };
}

/** Checks a segment, truncates it at the first invalid batch, and rebuilds its indexes in memory. */
async function recoverTail(
  environment: Environment,
  request: LoadRequest,
  segment: Segment,
  epochs: LeaderEpochs,
): Promise<{ nextOffset: number; truncated: boolean; found: RecoveredSegment }> {
  const { baseOffset, sizeBytes } = segment;
  const { indexIntervalBytes } = request.config;
  const scan = () => recoverSegment(environment, segment.logPath, { baseOffset, sizeBytes, indexIntervalBytes });
  const found = await (sizeBytes > SMALL_SEGMENT_BYTES ? environment.recoveries.run(scan) : scan());
  const truncatedBytes = sizeBytes - found.validBytes;
  if (truncatedBytes > 0) {
    const file = await environment.files.acquire(segment.logPath);
    try {
      await environment.disk.truncate(file.descriptor, found.validBytes);
      await environment.disk.sync(file.descriptor);
    } finally {
      environment.files.release(file);
    }
  }
  segment.sizeBytes = found.validBytes;
  segment.writtenBytes = found.validBytes;
  segment.syncedBytes = 0;
  segment.largest = found.largest;
  segment.firstBatchTimestamp = found.firstBatchTimestamp;
  segment.indexes = found.indexes;
  segment.forgetWrittenIndexes();
  for (const { epoch, startOffset } of found.epochs) {
    if (epoch > (epochs.latest()?.epoch ?? -1)) epochs.assign(epoch, startOffset);
  }
  environment.emit({
    type: "segmentRecovered",
    path: segment.logPath,
    keptBytes: found.validBytes,
    truncatedBytes,
    nextOffset: found.nextOffset,
    defect: found.defect,
  });
  return { nextOffset: found.nextOffset, truncated: truncatedBytes > 0, found };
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

/** For segments below the recovery point: does not truncate them, even if the scan finds an invalid batch. */
async function rebuildIndexes(
  environment: Environment,
  request: LoadRequest,
  segment: Segment,
  defect: string,
): Promise<void> {
  const collector = new RecoveryCollector(segment.baseOffset, request.config.indexIntervalBytes);
  const range = { from: 0, to: segment.sizeBytes, verify: false };
  await scanBatches(environment, segment.logPath, range, ({ header }) => collector.add(header));
  const found = collector.finish(undefined);
  segment.largest = found.largest;
  segment.indexes = found.indexes;
  segment.forgetWrittenIndexes();
  await segment.writeIndexes(environment, { sync: true });
  segment.indexes = undefined;
  environment.emit({ type: "indexRebuilt", path: segment.logPath, defect });
}

/** The end offset, from the last index entry and the batches after it; undefined if those are damaged. */
async function endOfIntactSegment(environment: Environment, segment: Segment): Promise<number | undefined> {
  const indexes = await loadIndexes(environment.disk, segment.directory, segment.baseOffset);
  if (indexes.offset.defect(indexes.offset.sizeBytes, segment.sizeBytes)) return undefined;
  if (indexes.time.defect(indexes.time.sizeBytes)) return undefined;
  let nextOffset = segment.baseOffset;
  const range = { from: indexes.offset.last()?.position ?? 0, to: segment.sizeBytes, verify: false };
  const end = await scanBatches(environment, segment.logPath, range, ({ header, filePosition }) => {
    if (filePosition === 0) segment.firstBatchTimestamp = header.maxTimestamp;
    nextOffset = header.baseOffset + header.lastOffsetDelta + 1;
    return true;
  });
  segment.indexes = indexes;
  segment.largest = indexes.time.last();
  segment.noteWrittenIndexes();
  return end.defect === undefined ? nextOffset : undefined;
}

/** Makes the last segment ready for appends. */
async function activate(environment: Environment, active: Segment): Promise<void> {
  if (active.transactions.count > 0) await active.transactions.hold(environment);
  if (!active.indexes) {
    active.indexes = await loadIndexes(environment.disk, active.directory, active.baseOffset);
    active.noteWrittenIndexes();
  }
  active.largest ??= active.indexes.time.last();
  if (active.sizeBytes < HEADER_BYTES || active.firstBatchTimestamp !== undefined) return;
  const file = await environment.files.acquire(active.logPath);
  try {
    const head = environment.buffers.take(HEADER_BYTES);
    await environment.disk.read(file.descriptor, head.subarray(0, HEADER_BYTES), 0);
    active.firstBatchTimestamp = readBatchHeader(head, 0).maxTimestamp;
    environment.buffers.give(head);
  } finally {
    environment.files.release(file);
  }
}

/** Reads the epochs from the batches if the epoch file is missing or unreadable. */
async function epochsFromBatches(environment: Environment, segments: Segment[], epochs: LeaderEpochs): Promise<void> {
  for (const segment of segments) {
    const range = { from: 0, to: segment.sizeBytes, verify: false };
    await scanBatches(environment, segment.logPath, range, ({ header }) => {
      const { partitionLeaderEpoch, baseOffset } = header;
      if (partitionLeaderEpoch > (epochs.latest()?.epoch ?? -1)) epochs.assign(partitionLeaderEpoch, baseOffset);
      return true;
    });
  }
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
