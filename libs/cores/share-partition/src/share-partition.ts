// The window has the delivery states of the unfinished records, as ranges of offsets with the same state. A page is a stretch
// of the log that the driver has read for a step. A holder is a share session that has acquired records. A worker is a member
// that runs records as the jobs of a queue, and a suspect is a job during which workers were lost repeatedly. With order by
// key, a record is blocked while an earlier one with its key is unfinished.

import { assert, KafkaError } from "@moldau/base";
import {
  type Acknowledgement,
  checkAcknowledgements,
  checkHolder,
  forEachRun,
  hasRenewal,
  type Rejection,
} from "./acknowledgements";
import { type AcquireRequest, Acquisition, type WorkerTerms } from "./acquisition";
import { type AlikeRecords, alikeRecords } from "./alike-records";
import { DeliveryDelay } from "./delivery-delay";
import {
  DeliveryState,
  restoreBatches,
  type StateBatch,
  StateChanges,
  type StateWrite,
  type StoredState,
} from "./durable-state";
import { JobCensus } from "./job-census";
import { indexFrom, type LogBatch, type LogPage } from "./log-page";
import { ABSENT, type Loss, NO_KEY, type Range, sizeOf, type StateCounts, WAITING_STATES } from "./range";
import { type Now, retryRecordsMax, type ShareSettings } from "./settings";
import { type JobsOwner, SingleJobs } from "./single-jobs";
import { Transitions } from "./transitions";
import { Window } from "./window";

/** A fetch may exceed the lock limit to reach the end of a batch, but not by more records than this. */
const OVERSHOOT_MAX = 5_000;
/** Nothing is acquired while this many changes wait for the share coordinator. */
const BACKLOG_MAX = 10_000;

/** A failed record whose dead letter is due. */
export interface DeadLetter {
  readonly offset: number;
  readonly deliveryCount: number;
  /** A member has rejected it; otherwise its attempts are used up. */
  readonly isRejected: boolean;
  /** The error of the last attempt; empty if it is unknown. */
  readonly failure: string;
}

/** The records that retention is about to delete. */
export interface Expired {
  readonly fromOffset: number;
  readonly endOffset: number;
  /** A delayed record is kept for this long after it was due. */
  readonly retentionMs: number;
}

/**
 * The records of one partition for one share group (KIP-932): which are acquired, by whom and for how long, and which are finished.
 * A step changes the state at once and is never reverted. The driver writes the changes afterwards (`takeWrite`), and confirms an
 * acknowledgement to the client when `confirmedWrite` has reached `latestWrite`.
 */
export class SharePartition {
  readonly jobs: SingleJobs;
  readonly census: JobCensus;
  #settings: ShareSettings;
  readonly #window: Window;
  readonly #changes = new StateChanges();
  readonly #delay = new DeliveryDelay();
  readonly #transitions: Transitions;
  /** The offset after the highest one that was acquired or restored. */
  #freshOffset = 0;
  /** While records whose pause has ended are available, they take turns with new records. */
  #turn: "in order" | "resumed" | "new" = "in order";

  constructor(state: StoredState, settings: ShareSettings, now: Now) {
    this.#window = new Window(state.startOffset);
    this.#settings = settings;
    this.#transitions = new Transitions(this.#window, this.#changes, settings);
    const owner: JobsOwner = {
      settings: () => this.#settings,
      isDelaying: () => this.#delay.isHolding,
      onExtended: () => this.#delay.reset(),
      packIdleBlocks: () => this.#packIdleBlocks(),
    };
    this.jobs = new SingleJobs(this.#window, this.#transitions, owner);
    this.census = new JobCensus(this.#window, this.#transitions, this.jobs, owner);
    this.restore(state.batches, now);
  }

  /** Adds a further page of the stored state. Call it before any other step. */
  restore(batches: readonly StateBatch[], now: Now): void {
    restoreBatches(this.#window, batches, this.#settings, now);
    this.#transitions.configure(this.#settings);
    this.#freshOffset = this.endOffset;
    this.#packIdleBlocks();
  }

  get startOffset(): number {
    return this.#window.startOffset;
  }
  /** The first offset that the group has not seen. */
  get endOffset(): number {
    return this.#window.endOffset;
  }
  get counts(): Readonly<StateCounts> {
    return this.#window.counts;
  }
  /** The unfinished records. This unpacks all of them, so it is for tests. */
  get ranges(): readonly Readonly<Range>[] {
    return this.#window.isolate(this.startOffset, this.endOffset - 1);
  }
  get rangeCount(): number {
    return this.#window.rangeCount;
  }
  /** No new record is delivered, because `unfinishedMax` is reached. */
  get isFull(): boolean {
    return this.#window.unfinished >= this.#settings.unfinishedMax;
  }
  /** When `expire` has to be called; Infinity for never. Unit: monotonic ms. */
  get dueMs(): number {
    return Math.min(this.#window.dueMs, this.#delay.dueMs);
  }
  /** The number of the write that makes the present state durable. */
  get latestWrite(): number {
    return this.#changes.latestNumber;
  }
  get confirmedWrite(): number {
    return this.#changes.confirmedNumber;
  }

  heldBy(holder: string): number {
    return this.#window.heldBy(holder);
  }

  configure(settings: ShareSettings): void {
    this.#settings = settings;
    this.#delay.reset();
    this.census.reset();
    this.#transitions.configure(settings);
  }

  /** Lets the window compress the parts that are not in use, to save memory. */
  #packIdleBlocks(): void {
    this.#window.packIdleBlocks(this.#changes.nextNumber);
  }

  // ---- acquiring -----------------------------------------------------------------------------------------------------

  /**
   * The `fromOffset` for a fetch that has no records of this partition yet. Lower offsets normally come first, but then enough records
   * that pause again and again would keep new records waiting forever.
   */
  firstOffset(readableOffset: number, worker?: WorkerTerms): number {
    if (this.counts.available === 0) this.#turn = "in order";
    if (this.#turn !== "new" || worker?.reclaim !== undefined) return 0;
    return (this.nextOffset(this.#freshOffset, worker) ?? Infinity) < readableOffset ? this.#freshOffset : 0;
  }

  /** The offset, at least `fromOffset`, whose page `acquire` needs next; undefined if nothing can be acquired. */
  nextOffset(fromOffset: number, worker?: WorkerTerms): number | undefined {
    const window = this.#window;
    if (this.#changes.backlog >= BACKLOG_MAX || this.#freeLocks + OVERSHOOT_MAX <= 0) return undefined;
    // Below this offset, the records' states and keys are known. `wanted` is the first one to deliver. If it lies beyond, the
    // result is the next record whose key must be read, or the first new record.
    const knownOffset = this.#transitions.order?.knownOffset ?? window.endOffset;
    let wanted: number | undefined;
    if (worker?.reclaim !== undefined) {
      const { offsets, member } = worker.reclaim;
      wanted = offsets.find((offset) => offset >= fromOffset && this.#isReclaimable(offset, member));
    } else if (!this.#settings.isPaused) {
      const suspect = worker?.takesSuspect === false ? undefined : window.find(fromOffset, "suspect");
      wanted = Math.min(window.find(fromOffset, "available") ?? Infinity, suspect ?? Infinity);
    }
    if (wanted === undefined || wanted < knownOffset) return wanted;
    const hasRoom = this.#freeLocks > 0 && !this.isFull && !this.#delay.isHolding;
    const next = window.find(knownOffset) ?? (hasRoom ? window.endOffset : undefined);
    return next !== undefined && next >= fromOffset ? next : undefined;
  }

  get #freeLocks(): number {
    return this.#settings.maxRecordLocks - this.counts.acquired - this.counts.archiving;
  }

  #isReclaimable(offset: number, member: string): boolean {
    const { order } = this.#transitions;
    if (order === undefined) return false;
    if (offset >= order.knownOffset) return true;
    const range = this.#window.at(offset);
    return range?.state === "available" || range?.state === "suspect" || range?.member === member;
  }

  /**
   * Acquires records of the page, and finishes the offsets on the way that have no deliverable record. With order by key, the driver
   * delivers them only when `latestWrite` is confirmed, so that the next leader knows their locks.
   */
  acquire<Batch extends LogBatch>(request: AcquireRequest, page: LogPage<Batch>, now: Now): Acquisition<Batch> {
    const acquisition = new Acquisition<Batch>(request);
    const { order } = this.#transitions;
    let offset = this.nextOffset(request.fromOffset, request.worker);
    while (offset !== undefined && offset >= page.firstOffset && offset < page.endOffset && !acquisition.isComplete) {
      const batch = page.batches[indexFrom(page.batches, offset)];
      if (batch === undefined || batch.baseOffset > offset) {
        this.#skip(offset, Math.min(batch?.baseOffset ?? Infinity, page.endOffset) - 1);
      } else if (!batch.isDeliverable) this.#skip(offset, batch.lastOffset);
      else if (offset === this.endOffset && this.#isDelayed(batch, request, now)) break;
      else if (order !== undefined && offset >= order.knownOffset) this.#learnKeys(offset, batch, page);
      else {
        this.#takeOrDelay(offset, batch, page, acquisition, now);
        // A reclaimed record stays reclaimable by its member.
        if (request.worker?.reclaim !== undefined) offset++;
      }
      offset = this.nextOffset(offset, request.worker);
    }
    if (acquisition.records > 0 && this.#turn !== "in order") this.#turn = this.#turn === "new" ? "resumed" : "new";
    this.#packIdleBlocks();
    return acquisition;
  }

  #isDelayed({ maxTimestamp }: LogBatch, { readableOffset }: AcquireRequest, now: Now): boolean {
    const { deliveryDelayMs } = this.#settings;
    if (deliveryDelayMs === 0) return false;
    const batch = { offset: this.endOffset, timestampMs: maxTimestamp, readableOffset };
    return this.#delay.holds(batch, deliveryDelayMs, now);
  }

  #takeOrDelay<Batch extends LogBatch>(
    offset: number,
    batch: Batch,
    page: LogPage,
    acquisition: Acquisition<Batch>,
    now: Now,
  ): void {
    const alike = alikeRecords(this.#window, offset, batch, page);
    if (alike.notBeforeMs > now.wallMs) {
      this.#transitions.schedule(this.#window.rangeOf(offset, alike.lastOffset), alike.notBeforeMs - now.wallMs, now);
    } else this.#take(alike, batch, acquisition, now);
  }

  /** Acquires as many of these records as the limits of the fetch and the free locks allow. */
  #take<Batch extends LogBatch>(
    { offset, lastOffset, known }: AlikeRecords,
    batch: Batch,
    acquisition: Acquisition<Batch>,
    now: Now,
  ): void {
    const window = this.#window;
    const { holder, member, maxRecords, isRecordLimit, worker } = acquisition.request;
    const retryMax = known === undefined ? Infinity : this.#retryMax(known, worker);
    const suspectDeliveryCount = retryMax === Infinity ? 0 : Math.max(1, known!.deliveryCount);
    if (!acquisition.admits(batch, suspectDeliveryCount) || retryMax <= acquisition.records) {
      acquisition.isComplete = true;
      return;
    }
    const room = this.#freeLocks + (isRecordLimit && known === undefined ? 0 : OVERSHOOT_MAX);
    const wanted = Math.min(retryMax, isRecordLimit ? maxRecords : Infinity) - acquisition.records;
    const range = this.#window.rangeOf(offset, Math.min(lastOffset, offset + Math.min(room, wanted) - 1));
    if (range.state !== "acquired") range.deliveryCount++;
    window.set(range, "acquired", holder);
    range.loss = "expired";
    range.holding = worker === undefined ? "consumer" : "worker";
    range.extraLockMs = this.#settings.allowsRenewal ? (worker?.extraLockMs ?? 0) : 0;
    this.#transitions.lock(range, now);
    if (this.#settings.ordersByKey && range.key !== NO_KEY) {
      range.member = member;
      this.#changes.noteUnfinished(range);
    }
    this.#freshOffset = Math.max(this.#freshOffset, range.lastOffset + 1);
    const isFirstAttempt = range.deliveryCount === 1 && range.interruptions === 0;
    if (acquisition.add(batch, range, suspectDeliveryCount) && isFirstAttempt && !this.#settings.ordersByKey) {
      const previous = window.at(offset - 1)!;
      if (previous.isScheduled === range.isScheduled) window.join(previous, range);
    }
    if (acquisition.records >= retryMax) acquisition.isComplete = true;
  }

  /**
   * How many records a fetch may have together with this retry; Infinity for no limit. Records that have failed repeatedly go
   * in small groups, to isolate the one at fault. A worker finds that one itself, so only its suspects are delivered alone.
   */
  #retryMax(range: Range, worker: WorkerTerms | undefined): number {
    if (worker === undefined) return retryRecordsMax(this.#settings, range);
    return range.state === "suspect" && worker.reclaim === undefined ? 1 : Infinity;
  }

  /** Gives each record of the batch a range of its own, and blocks it if its key has an earlier unfinished record. */
  #learnKeys(offset: number, batch: LogBatch, page: LogPage): void {
    const window = this.#window;
    const order = this.#transitions.order!;
    assert(page.keys !== undefined, "order by key needs a page with keys");
    const roomEnd = window.endOffset + this.#freeLocks;
    const isNew = offset === window.endOffset;
    const lastOffset = Math.min(batch.lastOffset + 1, page.endOffset, isNew ? roomEnd : window.endOffset) - 1;
    for (let each = offset; each <= lastOffset; each++) {
      const range = isNew ? window.extend(each) : window.isolate(each, each)[0];
      const key = page.keys[each - page.firstOffset]!;
      if (range === undefined || Number.isNaN(key)) continue;
      // The hash is shifted by one, so that it differs from NO_KEY.
      range.key = 1 + (key >>> 0);
      order.add(range);
      if (range.state === "available" || range.state === "suspect") this.#transitions.makeAvailable(range);
    }
    order.knownOffset = lastOffset + 1;
  }

  /**
   * Skips an interval in which the log has no deliverable record. Acquired records stay with their holder, and dead letters
   * stay due.
   */
  #skip(firstOffset: number, lastOffset: number): void {
    const window = this.#window;
    const { order } = this.#transitions;
    const rangesMax = BACKLOG_MAX + this.counts.acquired + this.counts.archiving;
    const ranges = window.isolate(firstOffset, lastOffset, rangesMax);
    for (const range of ranges) {
      if (range.state !== "acquired" && range.state !== "archiving")
        this.#transitions.finish(range, DeliveryState.archived);
    }
    // A later call continues.
    if (ranges.length === rangesMax) return;
    if (lastOffset >= window.endOffset) {
      const skipped = { firstOffset: window.endOffset, lastOffset, deliveryCount: 0 };
      this.#changes.noteFinished(skipped, DeliveryState.archived);
      window.endOffset = lastOffset + 1;
      this.#delay.reset();
    }
    if (order !== undefined) order.knownOffset = Math.max(order.knownOffset, lastOffset + 1);
  }

  /** Finishes the markers and aborted batches that come next, so that they do not count as jobs while no member fetches. */
  skipUndeliverable({ firstOffset, batches }: LogPage): void {
    for (const { isDeliverable, lastOffset } of batches) {
      if (isDeliverable || this.#window.unfinished > 0 || firstOffset > this.endOffset) return;
      if (lastOffset >= this.endOffset) this.#skip(this.endOffset, lastOffset);
    }
  }

  /**
   * Retention or DeleteRecords has removed the records below the offset. Call it before `nextOffset`. Returns the number
   * of offsets that the group has lost unfinished.
   */
  onLogStartOffset(logStartOffset: number): number {
    const window = this.#window;
    if (logStartOffset <= window.startOffset || this.#changes.backlog >= BACKLOG_MAX) return 0;
    const finishedBefore = window.endOffset - window.unfinished;
    this.#skip(window.startOffset, logStartOffset - 1);
    return window.endOffset - window.unfinished - finishedBefore;
  }

  // ---- retention -----------------------------------------------------------------------------------------------------

  /** The first offset from `fromOffset` on that may wait for a member, rather than for a time or for its dead letter. */
  nextWaiting(fromOffset: number): number {
    const window = this.#window;
    const withoutKey = window.find(Math.max(fromOffset, this.#transitions.order?.knownOffset ?? Infinity));
    return Math.min(
      withoutKey ?? window.endOffset,
      ...WAITING_STATES.map((state) => window.find(fromOffset, state) ?? Infinity),
    );
  }

  /**
   * Turns the waiting records of the page into dead letters, except those that a delay has kept from running. Returns the offset at
   * which to continue. It stops early when half of the free locks are taken, so that members can still acquire records.
   */
  failExpired({ fromOffset, endOffset, retentionMs }: Expired, page: LogPage, now: Now): number {
    const { order } = this.#transitions;
    const { deliveryDelayMs } = this.#settings;
    const stopOffset = Math.min(endOffset, page.endOffset);
    let offset = this.nextWaiting(fromOffset);
    while (offset >= page.firstOffset && offset < stopOffset && this.#changes.backlog < BACKLOG_MAX) {
      const room = Math.ceil((this.#freeLocks - this.counts.archiving) / 2);
      if (room <= 0 || (offset === this.endOffset && this.isFull)) break;
      const batch = page.batches[indexFrom(page.batches, offset)];
      if (batch === undefined || batch.baseOffset > offset) {
        this.#skip(offset, Math.min(batch?.baseOffset ?? Infinity, page.endOffset) - 1);
      } else if (!batch.isDeliverable) this.#skip(offset, batch.lastOffset);
      else if (deliveryDelayMs > 0 && batch.maxTimestamp + deliveryDelayMs + retentionMs > now.wallMs) return endOffset;
      else if (order !== undefined && offset >= order.knownOffset) this.#learnKeys(offset, batch, page);
      else {
        const { lastOffset, notBeforeMs } = alikeRecords(this.#window, offset, batch, page);
        const range = this.#window.rangeOf(offset, Math.min(lastOffset, stopOffset - 1, offset + room - 1));
        this.#transitions.onRetentionEnded(range, { notBeforeMs, retentionMs }, now);
        offset = range.lastOffset + 1;
      }
      offset = this.nextWaiting(offset);
    }
    this.#packIdleBlocks();
    return offset;
  }

  // ---- acknowledging -------------------------------------------------------------------------------------------------

  /** Applies all of the acknowledgements, or none. `count` is called for each applied run of records. */
  acknowledge(
    holder: string,
    acknowledgements: readonly Acknowledgement[],
    now: Now,
    count?: (type: number, records: number) => void,
  ): Rejection | undefined {
    let rejection = checkAcknowledgements(acknowledgements);
    for (const each of acknowledgements) rejection ??= checkHolder(this.#window, holder, each);
    if (rejection !== undefined) return rejection;
    if (!this.#settings.allowsRenewal && acknowledgements.some(hasRenewal)) {
      const message = "The group does not allow renewing locks (share.renew.acknowledge.enable).";
      return { error: KafkaError.INVALID_RECORD_STATE, message };
    }
    for (const acknowledgement of acknowledgements) {
      forEachRun(acknowledgement, (firstOffset, lastOffset, type) => {
        for (const range of this.#window.isolate(firstOffset, lastOffset)) {
          count?.(type, sizeOf(range));
          this.#transitions.acknowledge(range, type, acknowledgement, now);
        }
      });
    }
    return undefined;
  }

  /** Releases all records of the holders whose sessions have ended. */
  release(hasEnded: (holder: string) => boolean, loss: Loss, now: Now): void {
    for (const range of this.#window.inState("acquired")) {
      if (range.holder !== ABSENT && hasEnded(range.holder)) this.#transitions.lose(range, loss, now);
    }
  }

  /** A worker that has lost locks has named the offsets that it still has. Releases its other stored locks, without an attempt. */
  releaseForgotten({ holder, member }: { holder: string; member: string }, kept: ReadonlySet<number>, now: Now): void {
    for (const held of [...this.#window.inState("acquired")]) {
      // A late request of an earlier session must not release the records of the present one.
      if (held.member !== member || (held.holder !== ABSENT && held.holder !== holder)) continue;
      for (let { firstOffset: offset, lastOffset } = held; offset <= lastOffset; offset++) {
        if (!kept.has(offset)) this.#transitions.undoDelivery(this.#window.rangeOf(offset, offset), 0, now);
      }
    }
  }

  /** Ends the locks, backoffs and delays that are due. Returns the number of records whose lock has expired. */
  expire(now: Now): number {
    if (this.#delay.dueMs <= now.monotonicMs) this.#delay.reset();
    let expired = 0;
    this.#window.expire(now.monotonicMs, (range) => {
      if (range.state === "acquired") {
        if (range.loss === "expired") expired += sizeOf(range);
        this.#transitions.lose(range, range.loss, now);
      } else {
        this.#transitions.makeAvailable(range);
        if (this.#turn === "in order") this.#turn = "resumed";
      }
    });
    this.#packIdleBlocks();
    return expired;
  }

  // ---- dead letters and writes ---------------------------------------------------------------------------------------

  /** Returns up to `max` failed records from `fromOffset` on. A record is listed once its failure is durable (KIP-1191). */
  deadLetters(max: number, fromOffset = 0): DeadLetter[] {
    const letters: DeadLetter[] = [];
    for (const range of this.#window.inState("archiving", fromOffset)) {
      const { firstOffset, lastOffset, deliveryCount, isRejected, failure, writeNumber } = range;
      if (letters.length === max) break;
      if (writeNumber > this.confirmedWrite) continue;
      for (let offset = Math.max(firstOffset, fromOffset); offset <= lastOffset && letters.length < max; offset++) {
        letters.push({ offset, deliveryCount, isRejected, failure });
      }
    }
    return letters;
  }

  /** The number of records that have failed without a dead-letter topic since the previous call. */
  takeDropped(): number {
    const dropped = this.#transitions.dropped;
    this.#transitions.dropped = 0;
    return dropped;
  }

  /** Archives a record once the dead-letter topic has it. */
  onDeadLetterWritten(offset: number): void {
    const [range] = this.#window.isolate(offset, offset);
    if (range?.state === "archiving") this.#transitions.finish(range, DeliveryState.archived);
  }

  /** Makes `takeWrite` return a write even if nothing has changed. */
  requestWrite(): void {
    this.#changes.requestWrite();
  }

  /** The next write for the share coordinator. The driver repeats it until it can call `onWritten`. */
  takeWrite(now: Now): StateWrite | undefined {
    return this.#changes.take(this.#window, now);
  }

  onWritten({ number }: StateWrite): void {
    this.#changes.confirmedNumber = number;
    this.#transitions.onWritten(number);
    this.#packIdleBlocks();
  }
}
