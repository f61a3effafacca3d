import { join } from "node:path";
import { CleaningAborted } from "../cleaner/cleaning-aborted";
import type { CleaningPace } from "../cleaner/cleaning-pace";
import type { Environment } from "../environment";
import { LEADER_EPOCH_FILE } from "../files/file-names";
import type { LeaderEpochs } from "../files/leader-epochs";
import type { LogIo } from "../log/log-io";
import type { Segment } from "../segment/segment";
import type { SegmentList } from "../segment/segment-list";
import { isMissing } from "../storage-error";
import { type DamagedPart, rangesOf } from "./damaged-part";
import { EpochWalk } from "./epoch-walk";
import { findDamage } from "./find-damage";
import { IndexWalk } from "./index-walk";
import type { LogInventory } from "./log-inventory";

/** A paced check reports its progress in steps of this size. */
const PACE_BYTES = 64 * 1024;

interface CheckedLog {
  readonly environment: Environment;
  readonly io: LogIo;
  readonly path: string;
  readonly segments: SegmentList;
  readonly epochs: LeaderEpochs;
  readonly epochFile: { save(): Promise<void> };
  readonly inventory: LogInventory;
  readonly writer: { readonly writtenOffset: number };
  readonly reads: { forgetPositions(): void };
  isBlocked(): boolean;
}

/**
 * Reads whole segments of an open log to find corrupt or missing batches. It stores the result in `segment.damage`, and in
 * the log's inventory file, so that a repair can follow. A background check has a `pace` that throttles it. A check for a
 * waiting reader has none.
 */
export class LogChecks {
  readonly #log: CheckedLog;
  /** The unpaced checks, which the readers of a segment share. */
  readonly #urgent = new Map<Segment, Promise<boolean>>();
  readonly #running = new Set<Promise<boolean>>();

  constructor(log: CheckedLog) {
    this.#log = log;
  }

  /** Whether the checks must end, because an exclusive operation waits or the log can no longer be used. */
  get isAborted(): boolean {
    return this.#log.isBlocked() || this.#log.io.refusal() !== undefined;
  }

  /** Returns false if the check was aborted, or the segment removed. */
  check(segment: Segment, pace?: CleaningPace): Promise<boolean> {
    const shared = this.#urgent.get(segment);
    if (shared) return shared;
    const checking = this.#log.io
      .run("Checking", segment.logPath, () => this.#check(segment, pace))
      .finally(() => {
        this.#running.delete(checking);
        if (!pace) this.#urgent.delete(segment);
      });
    this.#running.add(checking);
    if (!pace) this.#urgent.set(segment, checking);
    return checking;
  }

  async idle(): Promise<void> {
    await Promise.allSettled(this.#running);
  }

  async #check(segment: Segment, pace: CleaningPace | undefined): Promise<boolean> {
    if (this.isAborted || segment.removed) return false;
    if (segment.writtenBytes === 0) return true;
    const before = segment.damage;
    const epochs = new EpochWalk(this.#log.epochs);
    let found: DamagedPart[];
    try {
      await this.#restoreFile(segment);
      found = await this.#find(segment, epochs, pace);
    } catch (error) {
      if (error instanceof CleaningAborted) return false;
      throw error;
    }
    if (this.isAborted || segment.removed) return false;
    if (epochs.correctEpochs()) await this.#saveEpochs();
    // Nothing is recorded if another check has changed the damage meanwhile, or if it is already known.
    if (segment.damage !== before || JSON.stringify(found) === JSON.stringify(before)) return true;
    const { environment, inventory, path, reads } = this.#log;
    segment.damage = found;
    reads.forgetPositions();
    if (found.length > 0)
      environment.emit({ type: "logDamaged", path, file: segment.logPath, ranges: rangesOf(found, 0) });
    await inventory.save();
    return true;
  }

  #saveEpochs(): Promise<void> {
    const { environment, epochFile, path } = this.#log;
    const defect = "the leader epochs differ from those of the batches";
    environment.emit({ type: "indexRebuilt", path: join(path, LEADER_EPOCH_FILE), defect });
    return epochFile.save();
  }

  /** Replaces a missing file by an empty one, so that other code can treat it like a shortened segment. */
  async #restoreFile(segment: Segment): Promise<void> {
    const { disk, files } = this.#log.environment;
    await segment.swapping;
    const isGone = await disk.facts(segment.logPath).then(() => false, isMissing);
    if (!isGone) return;
    await this.#log.segments.inTurn(async () => {
      if (segment.removed) return;
      await disk.close(await disk.open(segment.logPath, { create: true }));
      files.forget(segment.logPath);
    });
  }

  async #find(segment: Segment, walk: EpochWalk, pace: CleaningPace | undefined): Promise<DamagedPart[]> {
    const { environment, epochs, path, segments, writer } = this.#log;
    const isClosed = segment.indexes === undefined && segment.writtenBytes === segment.sizeBytes;
    const indexes = await segment.indexesOf(environment);
    const file = segment.removed ? undefined : await segment.openToRead(environment);
    if (!file) throw new CleaningAborted(path);
    const { baseOffset, writtenBytes: sizeBytes, damage: damaged } = segment;
    const next = segments.all[segments.all.indexOf(segment) + 1];
    const endOffset = Math.min(next?.baseOffset ?? Infinity, writer.writtenOffset);
    const expected = { baseOffset, endOffset, sizeBytes, damaged, epochAt: (at: number) => epochs.epochForOffset(at) };
    const entries = new IndexWalk(indexes, { isClosed });
    let pacedBytes = 0;
    const found = await findDamage(environment, file, expected, (header, position) => {
      if (this.isAborted || segment.removed) throw new CleaningAborted(path);
      entries.add(header, position);
      walk.add(header);
      const end = position + header.sizeBytes;
      const bytes = end - pacedBytes;
      if (bytes < PACE_BYTES && end < sizeBytes) return undefined;
      pacedBytes = end;
      return pace?.onBytes(bytes);
    }).finally(() => environment.files.release(file));
    if (found.length > 0 || !entries.isWrong) return found;
    // Without entries, reads begin at the start of the file. The repair of this empty part writes new indexes.
    indexes.offset.truncateTo(0);
    segment.forgetWrittenIndexes();
    return [{ from: endOffset, to: endOffset, position: sizeBytes, endPosition: sizeBytes }];
  }
}
