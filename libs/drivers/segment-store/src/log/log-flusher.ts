import { assert } from "@moldau/base";
import type { LogInventory } from "../damage/log-inventory";
import { Coalesced } from "../coalesced";
import type { Environment, LogHome } from "../environment";
import type { Segment } from "../segment/segment";
import type { SegmentList } from "../segment/segment-list";
import type { EpochFile } from "./epoch-file";
import type { LogIo } from "./log-io";
import type { LogBounds } from "./log-reads";
import type { LogWriter } from "./log-writer";

/** What the flusher needs of its log. */
export interface FlushedLog {
  readonly path: string;
  readonly bounds: Readonly<LogBounds>;
  readonly segments: SegmentList;
  readonly epochFile: EpochFile;
  readonly writer: LogWriter;
  readonly inventory: LogInventory;
}

/**
 * Syncs a log to the disk, and keeps the recovery point. Callers during a flush share the next one.
 *
 * A flush has these steps, and only one runs at a time:
 * 1. It notes the written offset.
 * 2. It stores the leader epochs, and syncs the segments and then the directories that have new names.
 * 3. It raises the recovery point to the noted offset, or to the log's end if that is lower by now.
 *
 * Batches that are written during a flush may miss its sync, so they never count for it, and their callers wait for the
 * next one.
 */
export class LogFlusher {
  /** All lower offsets are synced to the disk. */
  recoveryPoint: number;
  lastFlushMs: number;
  /** Files were created since the last flush. */
  directoryDirty: boolean;
  /** The log's directory is new, and its name not synced yet. */
  #isNew: boolean;
  #truncations = 0;
  readonly #environment: Environment;
  readonly #home: LogHome;
  readonly #io: LogIo;
  readonly #log: FlushedLog;
  readonly #flush: Coalesced;

  constructor(
    environment: Environment,
    home: LogHome,
    io: LogIo,
    log: FlushedLog,
    start: { recoveryPoint: number; isNew: boolean; wasRecovered: boolean },
  ) {
    this.#environment = environment;
    this.#home = home;
    this.#io = io;
    this.#log = log;
    this.recoveryPoint = start.recoveryPoint;
    this.#isNew = start.isNew;
    this.directoryDirty = start.wasRecovered;
    this.lastFlushMs = environment.clock.nowMs();
    this.#flush = new Coalesced(() => this.#flushWritten());
  }

  /** Whether something below `offset` may not be on the disk. */
  isDue(offset: number): boolean {
    return this.#isNew || this.recoveryPoint < Math.min(offset, this.#log.writer.writtenOffset);
  }

  /** Resolves when everything below `offset` is on the disk. Concurrent callers share a flush. */
  async flushUpTo(offset: number): Promise<void> {
    this.#io.throwIfRefused();
    await this.#log.writer.whenWritten(Math.min(offset, this.#log.bounds.logEndOffset));
    const truncations = this.#truncations;
    const promisedOffset = Math.min(offset, this.#log.writer.writtenOffset);
    if (this.isDue(offset) || this.#log.inventory.isDue) await this.run();
    assert(
      this.recoveryPoint >= promisedOffset || this.#truncations !== truncations,
      "a flush has ended before its records were synced",
    );
  }

  /** Resolves when everything that was written before this call is on the disk. */
  run(): Promise<void> {
    return this.#flush.run();
  }

  idle(): Promise<void> {
    return this.#flush.idle();
  }

  /** Lowers the recovery point after a truncation. */
  onTruncated(endOffset: number): void {
    this.#truncations++;
    this.recoveryPoint = Math.min(this.recoveryPoint, endOffset);
  }

  /** Syncs the name of a new log's directory. */
  async syncName(): Promise<void> {
    if (!this.#isNew) return;
    this.directoryDirty = false;
    await this.#environment.disk.syncDirectory(this.#log.path);
    await this.#home.syncNames();
    this.#isNew = false;
  }

  async #flushWritten(): Promise<void> {
    const target = this.#log.writer.writtenOffset;
    await this.#io.run("Flushing", this.#log.path, async () => {
      const { disk } = this.#environment;
      // Epochs first: recovery does not read the batches below the recovery point, and would not find them there.
      await this.#log.epochFile.saveIfDue(this.#log.bounds.logEndOffset);
      if (this.#home.offline) throw this.#home.offline;
      for (const segment of this.#log.segments.all) await this.#syncSegment(segment);
      if (this.directoryDirty && !this.#isNew) {
        this.directoryDirty = false;
        await disk.syncDirectory(this.#log.path);
      }
      await this.syncName();
    });
    this.recoveryPoint = Math.max(this.recoveryPoint, Math.min(target, this.#log.writer.writtenOffset));
    this.lastFlushMs = this.#environment.clock.nowMs();
    // The inventory file lists a closed segment once it is synced, so that its loss would be noticed.
    if (this.#log.inventory.isDue) await this.#log.inventory.save();
  }

  async #syncSegment(segment: Segment): Promise<void> {
    const { disk, files } = this.#environment;
    const bytes = segment.writtenBytes;
    if (segment.isNew || bytes === segment.syncedBytes) return;
    try {
      const file = await files.acquire(segment.logPath);
      try {
        await disk.sync(file.descriptor);
        segment.syncedBytes = Math.max(segment.syncedBytes, bytes);
      } finally {
        files.release(file);
      }
    } catch (error) {
      // Retention deleted the segment meanwhile, so it need not be synced.
      if (!segment.removed) throw error;
    }
  }
}
