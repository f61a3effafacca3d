import { assert, KafkaError } from "@moldau/base";
import {
  type Acknowledgement,
  AcknowledgeType,
  checkAcknowledgements,
  checkHolder,
  forEachRun,
  hasRenewal,
  type Rejection,
} from "./acknowledgements";
import { type AcquireRequest, Acquisition } from "./acquisition";
import { DeliveryDelay } from "./delivery-delay";
import { DeliveryState, restoreWindow, StateChanges, type StateWrite, type StoredState } from "./durable-state";
import { KeyOrder } from "./key-order";
import { indexFrom, type LogBatch, type LogPage } from "./log-page";
import { backoffMs, type Now, retryRecordsMax, type ShareSettings } from "./settings";
import { type Range, type RecordState, sizeOf, type Window } from "./window";

/** A fetch may exceed the lock limit to reach the end of a batch, but not by more records than this. */
const OVERSHOOT_MAX = 5_000;
/** Nothing is acquired while this many finished ranges wait for the share coordinator. */
const BACKLOG_MAX = 10_000;

/** A failed record whose dead letter is due. */
export interface DeadLetter {
  readonly offset: number;
  readonly deliveryCount: number;
  /** A member has rejected it; otherwise its attempts are used up. */
  readonly isRejected: boolean;
}

/**
 * The records of one partition for one share group (KIP-932): which are acquired, by whom and for how long, and which are finished.
 * A step changes the state at once and is never reverted. The driver writes the changes afterwards (`takeWrite`), and confirms an
 * acknowledgement to the client when `confirmedWrite` has reached `latestWrite`.
 */
export class SharePartition {
  #settings: ShareSettings;
  readonly #window: Window;
  readonly #changes = new StateChanges();
  readonly #delay = new DeliveryDelay();
  #order: KeyOrder | undefined;
  /** Finished records keep their key until a write has made them durable; otherwise the next leader could deliver them again. */
  #finishedKeys: { offset: number; writeNumber: number }[] = [];
  /** No lock or backoff ends earlier. Unit: monotonic ms. */
  #dueMs = Infinity;
  #dropped = 0;

  constructor(state: StoredState, settings: ShareSettings, now: Now) {
    const { deliveryCountLimit, retryBackoffMaxMs } = settings;
    this.#window = restoreWindow(state, { deliveryCountLimit, backoffMaxMs: retryBackoffMaxMs }, now);
    this.#settings = settings;
    this.configure(settings);
    this.#findDue();
  }

  get startOffset(): number {
    return this.#window.startOffset;
  }
  /** The first offset that the group has not seen. */
  get endOffset(): number {
    return this.#window.endOffset;
  }
  get counts(): Readonly<Record<RecordState, number>> {
    return this.#window.counts;
  }
  /** The unfinished records. */
  get ranges(): readonly Readonly<Range>[] {
    return this.#window.ranges;
  }
  /** When `expire` has to be called; Infinity for never. Unit: monotonic ms. */
  get dueMs(): number {
    return Math.min(this.#dueMs, this.#delay.dueMs);
  }
  /** The records from `endOffset` on wait for the delivery delay. */
  get isDelaying(): boolean {
    return this.#delay.isHolding;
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
    const window = this.#window;
    this.#settings = settings;
    this.#delay.reset();
    if (settings.ordersByKey) this.#order ??= new KeyOrder(window.startOffset);
    else {
      this.#order = undefined;
      this.#finishedKeys = [];
      for (const range of this.#inState("blocked")) window.set(range, "available");
    }
    if (settings.hasDeadLetters) return;
    for (const range of this.#inState("archiving")) this.#drop(range);
  }

  // ---- acquiring -----------------------------------------------------------------------------------------------------

  /** The offset, at least `fromOffset`, whose page `acquire` needs next; undefined if nothing can be acquired. */
  nextOffset(fromOffset: number): number | undefined {
    const window = this.#window;
    if (this.#changes.backlog >= BACKLOG_MAX) return undefined;
    const knownOffset = this.#order?.knownOffset ?? Infinity;
    const available = window.find(fromOffset, "available");
    if (available !== undefined && available < knownOffset) return available;
    const hasRoom = window.unfinished < this.#settings.maxRecordLocks && !this.#delay.isHolding;
    const next = window.find(knownOffset) ?? (hasRoom ? window.endOffset : undefined);
    return next !== undefined && next >= fromOffset ? next : undefined;
  }

  /** Acquires records of the page, and finishes the offsets on the way that have no deliverable record. */
  acquire<Batch extends LogBatch>(request: AcquireRequest, page: LogPage<Batch>, now: Now): Acquisition<Batch> {
    const acquisition = new Acquisition<Batch>(request);
    let offset = this.nextOffset(request.fromOffset);
    while (offset !== undefined && offset >= page.firstOffset && offset < page.endOffset && !acquisition.isComplete) {
      const batch = page.batches[indexFrom(page.batches, offset)];
      if (batch === undefined || batch.baseOffset > offset) {
        this.#skip(offset, Math.min(batch?.baseOffset ?? Infinity, page.endOffset) - 1);
      } else if (!batch.isDeliverable) this.#skip(offset, batch.lastOffset);
      else if (offset === this.endOffset && this.#isDelayed(batch, request, now)) break;
      else if (this.#order !== undefined && offset >= this.#order.knownOffset) this.#learnKeys(offset, batch, page);
      else this.#take(offset, batch, acquisition, now);
      offset = this.nextOffset(offset);
    }
    return acquisition;
  }

  #isDelayed({ maxTimestamp }: LogBatch, { readableOffset }: AcquireRequest, now: Now): boolean {
    const { deliveryDelayMs } = this.#settings;
    if (deliveryDelayMs === 0) return false;
    const batch = { offset: this.endOffset, timestampMs: maxTimestamp, readableOffset };
    return this.#delay.holds(batch, deliveryDelayMs, now);
  }

  /** Acquires available or new records of one batch, from `offset` on. */
  #take<Batch extends LogBatch>(offset: number, batch: Batch, acquisition: Acquisition<Batch>, now: Now): void {
    const window = this.#window;
    const { holder, maxRecords, isRecordLimit } = acquisition.request;
    const known = window.at(offset);
    const retryMax = known === undefined ? Infinity : retryRecordsMax(this.#settings, known);
    const suspectCount = retryMax === Infinity ? 0 : known!.deliveryCount;
    if (!acquisition.admits(batch, suspectCount) || retryMax <= acquisition.records) {
      acquisition.isComplete = true;
      return;
    }
    const room = known === undefined ? this.#settings.maxRecordLocks - window.unfinished : sizeOf(known);
    const wanted = isRecordLimit ? Math.min(room, maxRecords - acquisition.records) : room + OVERSHOOT_MAX;
    const records = Math.min(wanted, retryMax - acquisition.records);
    const lastOffset = Math.min(offset + records - 1, batch.lastOffset, known?.lastOffset ?? Infinity);
    const range = known === undefined ? window.extend(lastOffset) : window.isolate(offset, lastOffset)[0]!;
    window.set(range, "acquired", holder);
    range.deliveryCount++;
    this.#setDue(range, now.monotonicMs + this.#settings.lockDurationMs);
    if (acquisition.add(batch, range, suspectCount) && range.deliveryCount === 1 && this.#order === undefined) {
      window.join(window.at(offset - 1)!, range);
    }
    if (acquisition.records >= retryMax) acquisition.isComplete = true;
  }

  /** Gives each record of the batch a range of its own, and blocks it if its key has an earlier unfinished record. */
  #learnKeys(offset: number, batch: LogBatch, page: LogPage): void {
    const window = this.#window;
    const order = this.#order!;
    assert(page.keys !== undefined, "order by key needs a page with keys");
    const roomEnd = window.endOffset + this.#settings.maxRecordLocks - window.unfinished;
    const isNew = offset === window.endOffset;
    const lastOffset = Math.min(batch.lastOffset + 1, page.endOffset, isNew ? roomEnd : window.endOffset) - 1;
    for (let each = offset; each <= lastOffset; each++) {
      const range = isNew ? window.extend(each) : window.isolate(each, each)[0];
      const key = page.keys[each - page.firstOffset]!;
      if (range === undefined || Number.isNaN(key)) continue;
      order.add(each, key);
      if (range.state === "available") this.#makeAvailable(range);
    }
    order.knownOffset = lastOffset + 1;
  }

  /** The log has no deliverable record in the interval. Acquired records stay with their holder, and dead letters stay due. */
  #skip(firstOffset: number, lastOffset: number): void {
    const window = this.#window;
    for (const range of window.isolate(firstOffset, lastOffset)) {
      if (range.state !== "acquired" && range.state !== "archiving") this.#finish(range, DeliveryState.archived);
    }
    if (lastOffset >= window.endOffset) {
      const skipped = { firstOffset: window.endOffset, lastOffset, deliveryCount: 0 };
      this.#changes.noteFinished(skipped, DeliveryState.archived);
      window.endOffset = lastOffset + 1;
      this.#delay.reset();
    }
    if (this.#order !== undefined) this.#order.knownOffset = Math.max(this.#order.knownOffset, lastOffset + 1);
  }

  /**
   * Retention or DeleteRecords has removed the records below the offset. Call it before `nextOffset`. Returns the number
   * of offsets that the group has lost unfinished.
   */
  onLogStartOffset(logStartOffset: number): number {
    const window = this.#window;
    if (logStartOffset <= window.startOffset) return 0;
    const finishedBefore = window.endOffset - window.unfinished;
    this.#skip(window.startOffset, logStartOffset - 1);
    return window.endOffset - window.unfinished - finishedBefore;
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
          this.#apply(range, type, now);
        }
      });
    }
    return undefined;
  }

  #apply(range: Range, type: number, now: Now): void {
    switch (type) {
      case AcknowledgeType.accept:
        return this.#finish(range, DeliveryState.acknowledged);
      case AcknowledgeType.release:
        return this.#endAttempt(range, { backsOff: true }, now);
      case AcknowledgeType.reject:
        range.isRejected = true;
        return this.#giveUp(range);
      case AcknowledgeType.renew:
        return this.#setDue(range, now.monotonicMs + this.#settings.lockDurationMs);
      default:
        return this.#finish(range, DeliveryState.archived);
    }
  }

  /** Releases all records of the holders whose sessions have ended. The attempt stays counted. */
  release(hasEnded: (holder: string) => boolean, options: { backsOff: boolean }, now: Now): void {
    for (const range of this.#inState("acquired")) if (hasEnded(range.holder)) this.#endAttempt(range, options, now);
  }

  /** Ends the locks, backoffs and delays that are due. Returns the number of records whose lock has expired. */
  expire(now: Now): number {
    if (this.#delay.dueMs <= now.monotonicMs) this.#delay.reset();
    if (this.#dueMs > now.monotonicMs) return 0;
    let expired = 0;
    for (const range of this.#window.ranges.filter(({ dueMs }) => dueMs <= now.monotonicMs)) {
      if (range.state === "delayed") this.#makeAvailable(range);
      else if (range.state === "acquired") {
        expired += sizeOf(range);
        this.#endAttempt(range, { backsOff: true }, now);
      }
    }
    this.#findDue();
    return expired;
  }

  #endAttempt(range: Range, { backsOff }: { backsOff: boolean }, now: Now): void {
    if (range.deliveryCount >= this.#settings.deliveryCountLimit) return this.#giveUp(range);
    this.#changes.noteUnfinished(range);
    const pauseMs = backsOff ? backoffMs(this.#settings, range.deliveryCount) : 0;
    if (pauseMs === 0) return this.#makeAvailable(range);
    this.#window.set(range, "delayed");
    this.#setDue(range, now.monotonicMs + pauseMs);
  }

  #giveUp(range: Range): void {
    if (!this.#settings.hasDeadLetters) return this.#drop(range);
    this.#window.set(range, "archiving");
    this.#changes.noteUnfinished(range);
  }

  #drop(range: Range): void {
    this.#dropped += sizeOf(range);
    this.#finish(range, DeliveryState.archived);
  }

  #makeAvailable(range: Range): void {
    this.#window.set(range, this.#order?.isBlocked(range.firstOffset) === true ? "blocked" : "available");
  }

  #finish(range: Range, deliveryState: number): void {
    this.#window.remove(range);
    this.#changes.noteFinished(range, deliveryState);
    if (this.#order === undefined) return;
    this.#finishedKeys.push({ offset: range.firstOffset, writeNumber: this.#changes.nextNumber });
  }

  #setDue(range: Range, dueMs: number): void {
    range.dueMs = dueMs;
    this.#dueMs = Math.min(this.#dueMs, dueMs);
  }

  #findDue(): void {
    this.#dueMs = Infinity;
    for (const { state, dueMs } of this.#window.ranges) {
      if (state === "acquired" || state === "delayed") this.#dueMs = Math.min(this.#dueMs, dueMs);
    }
  }

  #inState(state: RecordState): Range[] {
    return this.counts[state] === 0 ? [] : this.#window.ranges.filter((range) => range.state === state);
  }

  // ---- dead letters and writes ---------------------------------------------------------------------------------------

  /** Up to `max` failed records from `fromOffset` on. A record is listed once its failure is durable (KIP-1191). */
  deadLetters(max: number, fromOffset = 0): DeadLetter[] {
    const letters: DeadLetter[] = [];
    for (const { firstOffset, lastOffset, deliveryCount, isRejected, writeNumber } of this.#inState("archiving")) {
      if (writeNumber > this.confirmedWrite) continue;
      for (let offset = Math.max(firstOffset, fromOffset); offset <= lastOffset && letters.length < max; offset++) {
        letters.push({ offset, deliveryCount, isRejected });
      }
    }
    return letters;
  }

  /** The number of records that have failed without a dead-letter topic since the previous call. */
  takeDropped(): number {
    const dropped = this.#dropped;
    this.#dropped = 0;
    return dropped;
  }

  /** The dead-letter topic has the record. */
  onDeadLetterWritten(offset: number): void {
    const [range] = this.#window.isolate(offset, offset);
    if (range?.state === "archiving") this.#finish(range, DeliveryState.archived);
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
    if (this.#order === undefined) return;
    for (const { offset, writeNumber } of this.#finishedKeys) {
      const next = writeNumber <= number ? this.#order.remove(offset) : undefined;
      const range = next === undefined ? undefined : this.#window.at(next);
      if (range?.state === "blocked") this.#makeAvailable(range);
    }
    this.#finishedKeys = this.#finishedKeys.filter(({ writeNumber }) => writeNumber > number);
  }
}
