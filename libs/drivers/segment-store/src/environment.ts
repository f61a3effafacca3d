import type { BufferPool, TimeSource, Random, SizedCache } from "@moldau/base";
import type { FoundRecord, RecordCursor, RecordSearch } from "@moldau/record-batch";
import type { RetentionReason, RollReason } from "@moldau/segments";
import type { DescriptorCache } from "./caches/descriptor-cache";
import type { Disk, DiskReserve, ResilientDisk } from "@moldau/disk";
import type { Semaphore } from "@moldau/timers";
import type { OffsetRange } from "./damage/damaged-part";
import type { IndexCache } from "./caches/index-cache";
import type { StorageError } from "./storage-error";
import type { TailCache } from "./caches/tail-cache";
import type { TransactionIndex } from "./files/transaction-index";

/** Events for the owner, which logs them or acts on them. The store itself logs nothing. */
export type StoreEvent =
  /** From now on, all calls to the logs in this directory fail with KAFKA_STORAGE_ERROR. */
  | { type: "directoryOffline"; directory: string; error: StorageError }
  /** The free space fell below the reserve, or rose above it again. */
  | { type: "directoryFull" | "directoryWritable"; directory: string; usableBytes: number; reserveBytes: number }
  /** While the store opens: the number of logs to load, and then one event for each loaded log. */
  | { type: "logsFound"; total: number }
  | { type: "logLoaded"; path: string; loaded: number; total: number; elapsedMs: number }
  /** Periodic progress while a large segment is checked after an unclean stop. */
  | { type: "recovering"; path: string; checkedBytes: number; sizeBytes: number }
  /** A segment was checked after an unclean stop. The last `truncatedBytes` were incomplete or damaged, and were removed. */
  | {
      type: "segmentRecovered";
      path: string;
      keptBytes: number;
      truncatedBytes: number;
      nextOffset: number;
      defect: string | undefined;
    }
  /** The segments after a damaged or incomplete one were removed. */
  | {
      type: "segmentsDropped";
      path: string;
      baseOffsets: number[];
      reason: "behindCorruption" | "behindGap" | "belowLogStart";
    }
  /**
   * While the store opens: logs, as `topic-partition`, that are missing or shorter than their checkpoints, and in `emptied` those
   * that have no records left.
   */
  | {
      type: "logsLost";
      directory: string;
      logs: string[];
      emptied: string[];
      committedEnds: { log: string; offset: number }[];
    }
  /** A segment of the log at `path` needs `PartitionLog.repair`. Without `ranges`, it has lost no records. */
  | { type: "logDamaged"; path: string; file: string; ranges: OffsetRange[] }
  /** Recovery has copied the intact batches that follow a lost write from `segment` to the file at `path`. */
  | { type: "keptBehindGap"; segment: string; path: string; from: number; to: number }
  /** A checkpoint, an inventory or a transaction index was missing or corrupt at the start, and is rebuilt. */
  | { type: "sideFileDamaged"; path: string }
  | { type: "indexRebuilt"; path: string; defect: string }
  /** A directory was left as it is. */
  | { type: "directoryIgnored"; path: string; reason: "stray" | "notAPartition" }
  | { type: "segmentRolled"; path: string; baseOffset: number; reason: RollReason | "retention" | "forced" }
  | { type: "segmentsExpired"; path: string; baseOffsets: number[]; reason: RetentionReason; sizeBytes: number }
  /** Segments were compacted and replaced by one with the base offset of the first. */
  | { type: "segmentsCleaned"; path: string; baseOffsets: number[]; sizeBytesBefore: number; sizeBytes: number }
  | { type: "filesDeleted"; path: string; sizeBytes: number }
  | { type: "deletionFailed"; path: string; error: StorageError };

/**
 * How the store reads records inside batches: synchronously, or in a worker thread for large batches, since clients choose their size.
 * Each throws, or rejects, if the batch cannot be read.
 */
export interface BatchCodecs {
  /** `findRecord` of `record-batch`, for searches by timestamp. */
  findInBatch(search: RecordSearch): FoundRecord | undefined | Promise<FoundRecord | undefined>;
  /** Decompresses a batch, up to `maxBytes`, for compaction. The records are valid until `read` has ended. */
  withUnpacked<T>(
    packed: { codec: number; bytes: Uint8Array; maxBytes: number },
    read: (records: Uint8Array) => T | Promise<T>,
  ): T | Promise<T>;
  /** `rewriteBatch` of `record-batch`: a batch with the records that compaction keeps. */
  rewrite(
    records: RecordCursor,
    stays: Uint8Array,
    deleteHorizonMs: number | undefined,
  ): Uint8Array | Promise<Uint8Array>;
}

/** Shared by all logs of a store. */
export interface Environment {
  disk: Disk;
  files: DescriptorCache;
  indexes: IndexCache;
  /** Recently used transaction indexes of closed segments, by the segment's SegmentTransactions. */
  transactions: SizedCache<object, TransactionIndex>;
  buffers: BufferPool;
  tails: TailCache;
  /** Limits how many large segments are checked at a time, because the check is CPU-bound. */
  recoveries: Semaphore;
  clock: TimeSource;
  random: Random;
  batches: BatchCodecs;
  /** How many bytes may wait to be written in each log. */
  writeQueueBytes: number;
  emit(event: StoreEvent): void;
}

/** What a log needs from its log directory. */
export interface LogHome {
  readonly path: string;
  readonly offline: StorageError | undefined;
  readonly reserve: Pick<DiskReserve, "hasSpaceFor">;
  /** Takes the directory offline after an I/O error, and returns the error for later calls to its logs. */
  fail(doing: string, path: string, error: unknown): StorageError;
  /** Syncs the names of the logs in this directory. Concurrent calls share a sync. */
  syncNames(): Promise<void>;
  /** Writes the checkpoints. Concurrent calls share a write. */
  checkpoint(): Promise<void>;
  /** Writes `cleaner-offset-checkpoint`. Concurrent calls share a write. */
  checkpointCleaner(): Promise<void>;
  /** Deletes files and directories after the delay. */
  deleteLater(paths: readonly string[], delayMs: number): void;
}

export interface StoreEnvironment extends Environment {
  disk: ResilientDisk;
}
