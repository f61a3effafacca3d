import { JOB_FAILURE_LENGTH_MAX, JobInterruptions } from "@moldau/extensions";
import { type Acknowledgement, AcknowledgeType } from "./acknowledgements";
import { DeliveryState, type StateChanges } from "./durable-state";
import { type KeyedRecord, KeyOrder } from "./key-order";
import { ABSENT, type Loss, type Range, sizeOf } from "./range";
import { backoffMs, type Now, type ShareSettings } from "./settings";
import type { Window } from "./window";

const CRASHED = "The worker crashed or lost its connection while it ran only this job.";
const FROZE =
  "The worker stopped renewing its lock while it ran only this job. If the job computes, raise jobTimeoutMs.";
const EXPIRED = "The job was still waiting when the retention of its topic ended.";

/**
 * Decides what becomes of a range of records when its delivery ends, and which endings use up an attempt. `window` has the
 * ranges, and `changes` collects what must be written to the share coordinator. `range.member` is set only if the lock protects
 * the order of a key, in which case the lock is stored too. The holder `ABSENT` keeps such a lock while its session is gone.
 */
export class Transitions {
  /** Set with order by key. */
  order: KeyOrder | undefined;
  /** Counts the records that have failed without a dead-letter topic. */
  dropped = 0;
  /** Finished records keep their key until a write has made them durable; otherwise the next leader could deliver them again. */
  #finishedKeys: (KeyedRecord & { writeNumber: number })[] = [];

  constructor(
    private readonly window: Window,
    private readonly changes: StateChanges,
    private settings: ShareSettings,
  ) {}

  configure(settings: ShareSettings): void {
    const { window } = this;
    this.settings = settings;
    if (settings.ordersByKey) this.order ??= new KeyOrder(window.startOffset);
    else {
      this.order = undefined;
      this.#finishedKeys = [];
      for (const range of window.inState("blocked")) {
        this.makeAvailable(range);
        window.packIdleBlocks(this.changes.nextNumber);
      }
    }
    if (!settings.hasDeadLetters) for (const range of window.inState("archiving")) this.#drop(range);
  }

  lock(range: Range, now: Now): void {
    this.window.setDue(range, now.monotonicMs + this.settings.lockDurationMs + range.extraLockMs);
  }

  acknowledge(range: Range, type: number, details: Acknowledgement, now: Now): void {
    const { keepsAttempt = false, delayMs = 0, failure = "", runsAlone = false } = details;
    switch (type) {
      case AcknowledgeType.accept:
        return this.finish(range, DeliveryState.acknowledged);
      case AcknowledgeType.release:
        // A handler that has run to its end has not crashed the worker.
        if (!keepsAttempt || delayMs > 0) range.interruptions = 0;
        if (keepsAttempt) return this.undoDelivery(range, delayMs, now);
        return this.#endAttempt(range, { backsOff: true, failure }, now);
      case AcknowledgeType.reject:
        range.isRejected = true;
        return this.#giveUp(range, failure);
      case AcknowledgeType.renew:
        if (runsAlone) range.holding = "alone";
        if (this.settings.allowsRenewal) this.lock(range, now);
        // A former leader must not confirm a lock that outlasts the one which its successor has restored.
        if (range.member !== "") this.changes.requestWrite();
        return;
      default:
        return this.finish(range, DeliveryState.archived);
    }
  }

  /**
   * Handles a holder's loss of a range. A consumer's attempt stays counted, as in Kafka. A worker's attempt counts only if no
   * other job can have caused the loss. A worker without a connection may still run its jobs, so a lock that protects a key lasts
   * until it expires or the worker returns.
   */
  lose(range: Range, loss: Loss, now: Now): void {
    if (loss === "leader gone") return this.undoDelivery(range, 0, now);
    if (range.holding === "consumer") return this.#endAttempt(range, { backsOff: loss !== "closed", failure: "" }, now);
    const isDisconnected = loss === "lost" || loss === "gateway gone";
    if (range.member !== "" && range.holder !== ABSENT && isDisconnected) {
      range.loss = loss;
      return this.window.set(range, "acquired", ABSENT);
    }
    if (loss === "closed" || loss === "gateway gone") return this.undoDelivery(range, 0, now);
    if (range.holding === "alone") {
      return this.#endAttempt(range, { backsOff: true, failure: loss === "lost" ? CRASHED : FROZE }, now);
    }
    if (range.interruptions < JobInterruptions.alone) range.interruptions++;
    this.changes.noteUnfinished(range);
    this.undoDelivery(range, 0, now);
  }

  /** Pauses the range for a time that is not a backoff. */
  schedule(range: Range, delayMs: number, now: Now): void {
    range.isScheduled = true;
    this.#pause(range, delayMs, now);
  }

  /**
   * Handles the end of the retention of a waiting range. The retention of a delayed record counts from when it is due.
   * `notBeforeMs` is from its header.
   */
  onRetentionEnded(
    range: Range,
    { notBeforeMs, retentionMs }: Record<"notBeforeMs" | "retentionMs", number>,
    now: Now,
  ): void {
    const waitedMs = Math.min(now.wallMs - notBeforeMs, range.isScheduled ? now.monotonicMs - range.dueMs : Infinity);
    if (notBeforeMs > now.wallMs) this.schedule(range, notBeforeMs - now.wallMs, now);
    else if (waitedMs >= retentionMs) this.#giveUp(range, EXPIRED);
  }

  makeAvailable(range: Range): void {
    if (this.order?.isBlocked(range) === true) this.window.set(range, "blocked");
    else this.window.set(range, range.interruptions >= JobInterruptions.suspect ? "suspect" : "available");
  }

  finish(range: Range, deliveryState: number): void {
    const { key, firstOffset } = range;
    this.window.remove(range);
    this.changes.noteFinished(range, deliveryState);
    if (this.order !== undefined) this.#finishedKeys.push({ key, firstOffset, writeNumber: this.changes.nextNumber });
  }

  /** Unblocks the successors of the records that are now durably finished. */
  onWritten(number: number): void {
    if (this.order === undefined) return;
    for (const finished of this.#finishedKeys) {
      const next = finished.writeNumber <= number ? this.order.remove(finished) : undefined;
      const range = next === undefined ? undefined : this.window.at(next);
      if (range?.state === "blocked") this.makeAvailable(range);
    }
    this.#finishedKeys = this.#finishedKeys.filter(({ writeNumber }) => writeNumber > number);
  }

  /**
   * Takes back a delivery attempt. An attempt is stored only when it has ended, so taking it back needs no write unless the
   * lock is stored.
   */
  undoDelivery(range: Range, delayMs: number, now: Now): void {
    if (range.member !== "") this.changes.noteUnfinished(range);
    range.deliveryCount--;
    if (delayMs > 0) this.schedule(range, delayMs, now);
    else this.makeAvailable(range);
  }

  #endAttempt(range: Range, { backsOff, failure }: { backsOff: boolean; failure: string }, now: Now): void {
    if (range.deliveryCount >= this.settings.deliveryCountLimit) return this.#giveUp(range, failure);
    range.isScheduled = false;
    this.#pause(range, backsOff ? backoffMs(this.settings, range.deliveryCount) : 0, now);
  }

  #pause(range: Range, pauseMs: number, now: Now): void {
    this.changes.noteUnfinished(range);
    if (pauseMs === 0) return this.makeAvailable(range);
    this.window.set(range, "delayed");
    this.window.setDue(range, now.monotonicMs + pauseMs);
  }

  #giveUp(range: Range, failure: string): void {
    if (!this.settings.hasDeadLetters) return this.#drop(range);
    range.failure = failure.slice(0, JOB_FAILURE_LENGTH_MAX);
    this.window.set(range, "archiving");
    this.changes.noteUnfinished(range);
  }

  #drop(range: Range): void {
    this.dropped += sizeOf(range);
    this.finish(range, DeliveryState.archived);
  }
}
