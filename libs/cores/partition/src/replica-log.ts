import { assert, KafkaError, type KafkaErrorCode } from "@moldau/base";
import { lastOffset, type BatchHeader } from "@moldau/record-batch";
import { AppendWaits } from "./append-waits";
import type { EffectCollector } from "./effects";
import type { ProducerState } from "./producer-state";
import type { PartitionStart, ReadBounds, ReaderKind } from "./steps";
import { UncommittedBytes } from "./uncommitted-bytes";

/** Stands for an unknown number of bytes. It exceeds any `min_bytes`, which is an int32. */
const UNKNOWN_BYTES = 2 ** 31;

/**
 * The offsets of a replica's log, and the appends that wait for them. This class does not know the replica's role, which decides
 * when the high watermark moves. Only its own methods change the offsets.
 *
 * Offsets, smallest first:
 * - logStartOffset
 * - highWatermark: all of the maximal ISR have everything below. It never moves back while the replica keeps its epoch.
 * - synced end: known to be on the disk. It limits the high watermark only while a leader `isAlone`.
 * - written end: in the page cache, or on disk with durability=fsync. It counts as this replica's own.
 * - readable end: other replicas may read it.
 * - assigned end: decided and being written; the next append goes here.
 *
 * A batch passes these offsets from the last to the first. An append with acks=1 succeeds when the written end has
 * passed it, and one with acks=all when the high watermark has. Nothing else ends a wait with success, so a truncation
 * or a change of the role can only make a client send its batch again. The last stable offset never exceeds the high
 * watermark.
 */
export class ReplicaLog {
  logStartOffset: number;
  highWatermark: number;
  lastStableOffset: number;
  syncedEnd: number;
  writtenEnd: number;
  readableEnd: number;
  assignedEnd: number;
  readonly #producerState: ProducerState;
  readonly #effects: EffectCollector;
  /**
   * The sizes of the batches above the high watermark and above the last stable offset. Waiting fetches need them to count
   * `min_bytes`.
   */
  readonly #uncommitted = new UncommittedBytes();
  readonly #unstable = new UncommittedBytes();
  /** The appends with acks=1 wait in the first queue, and those with acks=all in the second. */
  readonly #writtenWaits = new AppendWaits();
  readonly #committedWaits = new AppendWaits();
  #lastWaitId = 0;

  constructor(start: PartitionStart, producerState: ProducerState, effects: EffectCollector) {
    this.logStartOffset = start.logStartOffset;
    this.assignedEnd = start.logEndOffset;
    this.syncedEnd = Math.min(start.syncedEnd ?? Infinity, start.logEndOffset);
    this.writtenEnd = start.logEndOffset;
    this.readableEnd = start.logEndOffset;
    this.highWatermark = clamp(start.highWatermark, start.logStartOffset, start.logEndOffset);
    this.lastStableOffset = this.highWatermark;
    this.#producerState = producerState;
    this.#effects = effects;
  }

  get bounds(): ReadBounds {
    return {
      logStartOffset: this.logStartOffset,
      highWatermark: this.highWatermark,
      lastStableOffset: this.lastStableOffset,
      logEndOffset: this.readableEnd,
    };
  }

  /** The end (exclusive) of what such a reader may read. */
  readable(reader: ReaderKind): number {
    if (reader === "log-end") return this.readableEnd;
    return reader === "committed" ? this.lastStableOffset : this.highWatermark;
  }

  // ---- records -------------------------------------------------------------------------------------------------------

  /** Notes that a batch has got its offsets and is being written. */
  assign(header: BatchHeader): void {
    assert(header.baseOffset >= this.assignedEnd, "a batch must not overlap the log");
    this.assignedEnd = lastOffset(header) + 1;
    this.#uncommitted.add(header.baseOffset, header.sizeBytes);
    this.#unstable.add(header.baseOffset, header.sizeBytes);
  }

  /** See PartitionReplica.onReadable. */
  onReadable(upTo: number, bytes: number): void {
    if (upTo <= this.readableEnd) return;
    assert(upTo <= this.assignedEnd, "records become readable before they have offsets");
    this.readableEnd = upTo;
    this.#effects.current.writtenBytes += bytes;
  }

  onWritten(upTo: number, bytes: number): void {
    assert(upTo >= this.writtenEnd, "the written end moves back without a truncation");
    this.onReadable(upTo, bytes);
    this.writtenEnd = upTo;
    this.#complete(this.#writtenWaits, upTo);
  }

  raiseHighWatermark(to: number): void {
    if (to <= this.highWatermark) return;
    assert(to <= this.writtenEnd, "the high watermark must not pass the written records");
    this.highWatermark = to;
    const effects = this.#effects.current;
    effects.highWatermarkMoved = true;
    const bytes = this.#uncommitted.takeBelow(to);
    effects.committedBytes += bytes;
    this.#producerState.onHighWatermark(to);
    this.#moveLastStableOffset();
    assert(this.lastStableOffset <= to, "the last stable offset is above the high watermark");
    this.#complete(this.#committedWaits, to);
  }

  #moveLastStableOffset(): void {
    const stable = Math.min(this.#producerState.firstUnstableOffset(), this.highWatermark);
    if (stable <= this.lastStableOffset) return;
    const effects = this.#effects.current;
    if (!this.#unstable.hasSizesFrom(this.lastStableOffset)) effects.stableBytes += UNKNOWN_BYTES;
    effects.stableBytes += this.#unstable.takeBelow(stable);
    effects.stableMoved = true;
    this.lastStableOffset = stable;
  }

  /** The producers' state was loaded: the last stable offset follows from it, and may be lower than before. */
  onProducersLoaded(): void {
    this.lastStableOffset = Math.min(this.#producerState.firstUnstableOffset(), this.highWatermark);
  }

  /** The log was truncated to `logEndOffset`, or begins again there. */
  truncate(logEndOffset: number): void {
    this.assignedEnd = logEndOffset;
    this.syncedEnd = Math.min(this.syncedEnd, logEndOffset);
    this.writtenEnd = logEndOffset;
    this.readableEnd = logEndOffset;
    if (this.logStartOffset > logEndOffset) this.logStartOffset = logEndOffset;
    if (this.highWatermark > logEndOffset) {
      this.highWatermark = logEndOffset;
      this.#effects.current.wakeReaders = true;
    }
    this.#uncommitted.clear();
    this.#unstable.clear();
    this.#fail(this.#writtenWaits, KafkaError.NOT_LEADER_OR_FOLLOWER);
    this.lastStableOffset = Math.min(this.lastStableOffset, this.highWatermark);
  }

  /** See PartitionReplica.onLogStartOffset. */
  moveStart(logStartOffset: number): void {
    if (logStartOffset <= this.logStartOffset) return;
    this.logStartOffset = logStartOffset;
    this.raiseHighWatermark(Math.min(logStartOffset, this.writtenEnd));
    this.#moveLastStableOffset();
    this.#effects.current.wakeReaders = true;
  }

  // ---- waiting appends -----------------------------------------------------------------------------------------------

  /** An append with these acks waits for `requiredOffset`. Returns its id, or 0 if it need not wait. */
  wait(acks: number, requiredOffset: number): number {
    const reachedOffset = acks === 1 ? this.writtenEnd : this.highWatermark;
    if (acks === 0 || reachedOffset >= requiredOffset) return 0;
    const waitId = ++this.#lastWaitId;
    (acks === 1 ? this.#writtenWaits : this.#committedWaits).add(waitId, requiredOffset);
    return waitId;
  }

  cancelWait(waitId: number): void {
    if (!this.#committedWaits.cancel(waitId)) this.#writtenWaits.cancel(waitId);
  }

  /** Appends that wait for other replicas end with `error`. */
  failCommits(error: KafkaErrorCode): void {
    this.#fail(this.#committedWaits, error);
  }

  /** Appends that wait for this replica's own writes end with `error`. */
  failWrites(error: KafkaErrorCode): void {
    this.#fail(this.#writtenWaits, error);
  }

  #complete(waits: AppendWaits, offset: number): void {
    for (let waitId = waits.next(offset); waitId !== undefined; waitId = waits.next(offset)) {
      this.#effects.current.completed.push({ waitId, error: KafkaError.NONE });
    }
  }

  #fail(waits: AppendWaits, error: KafkaErrorCode): void {
    assert(error !== KafkaError.NONE, "an append succeeds before it has reached its offset");
    for (let waitId = waits.next(Infinity); waitId !== undefined; waitId = waits.next(Infinity)) {
      this.#effects.current.completed.push({ waitId, error });
    }
  }
}

function clamp(value: number, low: number, high: number): number {
  if (value < low) return low;
  return value > high ? high : value;
}
