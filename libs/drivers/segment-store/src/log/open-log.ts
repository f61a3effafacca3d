import type { Uuid } from "@moldau/base";
import type { Inventory } from "../damage/inventory-file";
import { LogChecks } from "../damage/log-checks";
import { LogInventory } from "../damage/log-inventory";
import { TailOfLog } from "../caches/tail-cache";
import type { Environment, LogHome } from "../environment";
import type { LeaderEpochs } from "../files/leader-epochs";
import type { SnapshotFiles } from "../files/snapshot-files";
import type { Segment } from "../segment/segment";
import { floorSegment, SegmentList } from "../segment/segment-list";
import { EpochFile } from "./epoch-file";
import type { LogCompaction } from "./log-compaction";
import type { LogConfig } from "./log-config";
import { LogFlusher } from "./log-flusher";
import { StorageError } from "../storage-error";
import { LogIo } from "./log-io";
import { LogReads, type LogBounds } from "./log-reads";
import { LogWriter } from "./log-writer";

/** A log as the loader found it. */
export interface LoadedLog {
  topic: string;
  partition: number;
  topicId: Uuid | undefined;
  path: string;
  config: LogConfig;
  segments: Segment[];
  epochs: LeaderEpochs;
  /** The epoch file differs from `epochs`, but a recovery can still use it. */
  epochsUnsaved: boolean;
  snapshots: SnapshotFiles;
  logStartOffset: number;
  logEndOffset: number;
  recoveryPoint: number;
  highWatermark: number;
  cleanOffset: number | undefined;
  inventory: Inventory;
  /** See PartitionLog.firstLostWrite. */
  firstLostWrite?: number | undefined;
  /** The directory was created just now. */
  isNew: boolean;
  /** The log's end was recovered, so its indexes may be unwritten and the names of its files unsynced. */
  wasRecovered: boolean;
}

/** What the owner of an open log decides. */
export interface LogOwner {
  config: () => LogConfig;
  /** The log is being truncated or closed. */
  isBlocked: () => boolean;
}

/** The state of an open log, and the parts that write, flush and read it: what appends, truncation, retention and compaction work on. */
export interface OpenLog extends LogOwner {
  readonly environment: Environment;
  readonly home: LogHome;
  /** The partition's directory. */
  readonly path: string;
  readonly io: LogIo;
  readonly bounds: LogBounds;
  readonly segments: SegmentList;
  readonly epochs: LeaderEpochs;
  readonly epochFile: EpochFile;
  readonly snapshots: SnapshotFiles;
  readonly tail: TailOfLog;
  readonly writer: LogWriter;
  readonly flusher: LogFlusher;
  readonly reads: LogReads;
  readonly inventory: LogInventory;
  /** Created on first use. */
  readonly checks: () => LogChecks;
  /** Created on first use, to save memory: most logs are never compacted. */
  compaction: LogCompaction | undefined;
  /** The log never had a batch, or has not changed since a clean stop, so that closing it has nothing to write. */
  isUntouched: boolean;
}

export function openLog(environment: Environment, home: LogHome, loaded: LoadedLog, owner: LogOwner): OpenLog {
  const { path, epochs, snapshots, logStartOffset, logEndOffset, highWatermark } = loaded;
  const { config, isBlocked } = owner;
  const io = new LogIo(home, path);
  const bounds: LogBounds = { logStartOffset, logEndOffset, highWatermark };
  const tail = new TailOfLog(environment.tails);
  const epochFile = new EpochFile(environment, io, loaded, (): void => void (flusher.directoryDirty = true));
  const writer = new LogWriter(
    environment,
    {
      prepare: async (segment) => {
        await segments.createFiles(segment);
        flusher.directoryDirty = true;
      },
      // A write that waits for space ends when its log is deleted, which is no disk error.
      onFailure: (failed, error) =>
        io.isGone && error instanceof StorageError ? error : home.fail("Writing", failed, error),
    },
    logEndOffset,
  );
  const inventory = new LogInventory((): OpenLog => log, loaded.inventory);
  let logChecks: LogChecks | undefined;
  const checks = (): LogChecks => (logChecks ??= new LogChecks(log));
  const shared = { environment, home, io, path, writer, inventory };
  const segments = new SegmentList({
    ...shared,
    segments: loaded.segments,
    fileDeleteDelayMs: () => config().fileDeleteDelayMs,
  });
  const reads = new LogReads({ ...shared, bounds, segments, tail, config, epochs, checks });
  const flusher = new LogFlusher(
    environment,
    home,
    io,
    { path, bounds, segments, epochFile, writer, inventory },
    loaded,
  );
  snapshots.recoveryStart = () => segments.all[floorSegment(segments.all, flusher.recoveryPoint)]!.baseOffset;
  // Any segment of a tiered log may become its first one.
  snapshots.isIrreplaceable = (offset) =>
    config().tiered === true && segments.all[floorSegment(segments.all, offset)]!.baseOffset === offset;
  const log: OpenLog = {
    environment,
    home,
    path,
    config,
    isBlocked,
    io,
    bounds,
    segments,
    epochs,
    epochFile,
    snapshots,
    tail,
    writer,
    flusher,
    reads,
    inventory,
    checks,
    compaction: undefined,
    isUntouched: loaded.segments[0]!.isNew ? logEndOffset === 0 : !loaded.wasRecovered,
  };
  return log;
}
