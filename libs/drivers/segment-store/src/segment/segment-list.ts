import { assert } from "@moldau/base";
import type { LogInventory } from "../damage/log-inventory";
import { join } from "node:path";
import type { Environment, LogHome } from "../environment";
import { FileSuffix, segmentFileName, type SegmentFileKind } from "../files/file-names";
import type { LogIo } from "../log/log-io";
import type { LogWriter } from "../log/log-writer";
import type { Segment } from "./segment";
import { detachSegment, markDeleted } from "./segment-removal";

/**
 * A log's segments, oldest first; the last is the active one. The disk work for closed, removed and replaced segments is done in the
 * background, one task at a time.
 */
export class SegmentList {
  /** Every change makes a new array, so that readers can continue with the old one. */
  #all: readonly Segment[];
  /** Grows when compacted or repaired segments replace others. */
  replacements = 0;
  /** Called whenever `replacements` has grown. */
  onReplacement: (() => void) | undefined;
  /** The last of the background tasks. */
  #background: Promise<void> = Promise.resolve();
  readonly #environment: Environment;
  readonly #home: LogHome;
  readonly #io: LogIo;
  readonly #path: string;
  readonly #writer: LogWriter;
  readonly #inventory: LogInventory;
  readonly #fileDeleteDelayMs: () => number;

  constructor(options: {
    environment: Environment;
    home: LogHome;
    io: LogIo;
    path: string;
    segments: readonly Segment[];
    writer: LogWriter;
    inventory: LogInventory;
    fileDeleteDelayMs: () => number;
  }) {
    this.#environment = options.environment;
    this.#home = options.home;
    this.#io = options.io;
    this.#path = options.path;
    this.#all = options.segments;
    this.#writer = options.writer;
    this.#inventory = options.inventory;
    this.#fileDeleteDelayMs = options.fileDeleteDelayMs;
  }

  get all(): readonly Segment[] {
    return this.#all;
  }
  get first(): Segment {
    return this.#all[0]!;
  }
  get active(): Segment {
    return this.#all.at(-1)!;
  }

  /** Adds the new active segment. Call `seal` for the previous one. */
  add(segment: Segment): void {
    this.#all = [...this.#all, segment];
  }

  /** Writes and syncs the indexes of a closed segment in the background, and then calls `afterwards`. */
  seal(segment: Segment, endOffset: number, afterwards: () => Promise<void>): void {
    segment.sealTimeIndex();
    this.#background = this.#background.then(() => this.#seal(segment, endOffset, afterwards)).catch(() => undefined);
  }

  async #seal(segment: Segment, endOffset: number, afterwards: () => Promise<void>): Promise<void> {
    await this.#writer.whenWritten(endOffset);
    if (segment.removed || this.#home.offline) return;
    await this.#io.run("Writing the indexes", segment.logPath, () =>
      segment.writeIndexes(this.#environment, { sync: true }),
    );
    if (segment.removed) return;
    const indexes = segment.indexes;
    if (indexes && segment !== this.active) {
      segment.indexes = undefined;
      this.#environment.indexes.put(segment, indexes);
    }
    await afterwards();
  }

  /**
   * Syncs the transaction indexes of the segments before this one. This is done before its file is created, so that only the last segment
   * can lack entries after a crash, and recovery always reads that one. A missing entry would show aborted records to consumers. Kafka
   * writes an entry at each abort instead, which would need a place in the order of the log's writes.
   */
  async syncTransactions(before: Segment): Promise<void> {
    let wroteAny = false;
    for (const { transactions, removed } of this.#all.slice(0, this.#all.indexOf(before))) {
      if (removed || transactions.isDurable) continue;
      await transactions.writeOut(this.#environment, { sync: true });
      transactions.release(this.#environment);
      wroteAny = true;
    }
    if (wroteAny) await this.#environment.disk.syncDirectory(this.#path);
  }

  /** Creates the file of a new segment. Concurrent callers share that, since a second creation would truncate the first batch. */
  createFiles(segment: Segment): Promise<void> {
    return (segment.creation ??= this.#createFiles(segment));
  }

  async #createFiles(segment: Segment): Promise<void> {
    await this.syncTransactions(segment);
    await this.#inventory.recordFirstBefore(segment);
    await segment.createFiles(this.#environment);
  }

  /**
   * Gives a segment a durable file. Call it before all earlier segments are deleted, because only that file's name then
   * tells where the log continues.
   */
  anchor(segment: Segment): Promise<void> {
    return this.inTurn(() =>
      this.#io.run("Creating a segment", segment.logPath, async () => {
        if (segment.isNew) await this.createFiles(segment);
        await this.#environment.disk.syncDirectory(this.#path);
      }),
    );
  }

  /**
   * Removes segments from the log at once. Their files are renamed in the background, and deleted later. The inventory, the
   * file that lists the log's segments, drops them first, so that a restart does not report them as lost.
   */
  remove(removed: readonly Segment[], kept: readonly Segment[]): Promise<void> {
    this.#all = kept;
    for (const segment of removed) detachSegment(this.#environment, segment);
    const keptBases = new Set(kept.map((segment) => segment.baseOffset));
    return this.inTurn(() => this.#inventory.during({ removed }, () => this.#discard(removed, keptBases)));
  }

  /**
   * Replaces segments by a compacted one, whose files are on the disk with the suffix `.cleaned`. The steps are Kafka's: rename them to
   * `.swap`, sync, rename the old files to `.deleted`, remove `.swap`, sync. When they are `.swap`, a restart completes the replacement.
   * Renaming over the old files instead would free a gigabyte in one call. `mayGoOn` is called before the first rename; if it returns
   * false, nothing is changed and the result is false. `onReplaced` is called when readers begin to use the new segment. Source:
   * LocalLog.replaceSegments.
   */
  replace(
    cleaned: Segment,
    kinds: readonly SegmentFileKind[],
    sources: readonly Segment[],
    steps: { mayGoOn: () => boolean; onReplaced: () => void },
  ): Promise<boolean> {
    return this.inTurn(async () => {
      const change = { removed: sources, successor: cleaned };
      const isReplaced = await this.#inventory.during(change, () => this.#replace(cleaned, kinds, sources, steps));
      await this.#inventory.save();
      return isReplaced;
    });
  }

  async #replace(
    cleaned: Segment,
    kinds: readonly SegmentFileKind[],
    sources: readonly Segment[],
    steps: { mayGoOn: () => boolean; onReplaced: () => void },
  ): Promise<boolean> {
    if (!steps.mayGoOn()) return false;
    const { disk, files } = this.#environment;
    const paths = kinds.map((kind) => join(this.#path, segmentFileName(cleaned.baseOffset, kind)));
    const rename = async (from: string, to: string): Promise<void> => {
      for (const path of paths) await disk.rename(path + from, path + to);
    };
    return this.#io.run("Replacing segments by a compacted one", cleaned.logPath, async () => {
      await rename(FileSuffix.cleaned, FileSuffix.swap);
      await disk.syncDirectory(this.#path);
      // From here on readers use the new segment, and wait until its files have their final names.
      const { promise: swapping, resolve: swapped } = Promise.withResolvers<void>();
      cleaned.swapping = swapping;
      const first = this.#all.indexOf(sources[0]!);
      assert(
        sources.every((source, i) => this.#all[first + i] === source),
        `${this.#path}: segments were removed during their compaction`,
      );
      this.#all = [...this.#all.slice(0, first), cleaned, ...this.#all.slice(first + sources.length)];
      this.replacements += 1;
      steps.onReplaced();
      this.onReplacement?.();
      for (const source of sources) detachSegment(this.#environment, source);
      try {
        const deleted = await markDeleted(this.#environment, this.#path, sources);
        await rename(FileSuffix.swap, "");
        await disk.syncDirectory(this.#path);
        this.#home.deleteLater(deleted, this.#fileDeleteDelayMs());
      } finally {
        // A file that was opened by this name in the meantime may be the old one.
        files.forget(cleaned.logPath);
        cleaned.swapping = undefined;
        swapped();
      }
      return true;
    });
  }

  /** Runs work on the segments' files after the earlier background tasks. */
  inTurn<T>(work: () => Promise<T>): Promise<T> {
    const done = this.#background.then(work);
    this.#background = done.then(
      () => undefined,
      () => undefined,
    );
    return done;
  }

  /** Resolves when the background tasks are done. */
  idle(): Promise<void> {
    return this.#background;
  }

  async #discard(removed: readonly Segment[], keptBases: ReadonlySet<number>): Promise<void> {
    // If a new segment has the same base offset, the file names are its own now. It truncates the files that it finds, and expects no
    // `.txnindex`.
    const isReplaced = (segment: Segment) => keptBases.has(segment.baseOffset);
    const deleted = removed.filter((segment) => !segment.isNew && !isReplaced(segment));
    const paths = await this.#io.run("Renaming", this.#path, async () => {
      for (const { transactions } of removed.filter(isReplaced)) {
        if (transactions.hasFile) await this.#environment.disk.unlink(transactions.path);
      }
      return markDeleted(this.#environment, this.#path, deleted);
    });
    if (paths.length > 0) this.#home.deleteLater(paths, this.#fileDeleteDelayMs());
  }
}

/** The index of the segment that `offset` belongs to: the last that begins at or below it, or the first. */
export function floorSegment(segments: readonly Segment[], offset: number): number {
  let low = 0;
  let high = segments.length - 1;
  while (low < high) {
    const middle = (low + high + 1) >>> 1;
    if (segments[middle]!.baseOffset <= offset) low = middle;
    else high = middle - 1;
  }
  return low;
}
