// A job is a deliverable record of a queue. The window has the delivery states of the unfinished records up to the highest
// offset that the group has seen. A page is a stretch of the log that the driver has read.

import { JOB_STATES } from "@moldau/extensions";
import { alikeRecords } from "./alike-records";
import { DeliveryState } from "./durable-state";
import { indexFrom, type LogPage } from "./log-page";
import { sizeOf, WAITING_STATES } from "./range";
import type { Now } from "./settings";
import type { JobsOwner, SingleJobs } from "./single-jobs";
import type { Transitions } from "./transitions";
import { UnseenJobs } from "./unseen-jobs";
import type { Window } from "./window";

/** The census looks no further beyond the window than this many offsets. */
const OFFSETS_AHEAD_MAX = 10_000_000;

/** Bounds the work of one count. */
const CORRECTED_RANGES_MAX = 256;

export interface JobCounts {
  readonly waiting: number;
  readonly delayed: number;
  /** The first waiting job in the window, and the first beyond it, as far as they exist. */
  readonly firstWaitingOffsets: readonly number[];
}

/**
 * Counts jobs rather than offsets. Only the log shows whether an offset is a job and when it is due, and a fetch reads the log only as
 * far as it needs. The census reads the rest, each page once:
 *
 * - In the window, a restored state or a change of a later job leaves available offsets that no fetch has examined. The census does what
 *   a fetch would do: it finishes those that are no jobs, and schedules those with a delay header.
 * - Beyond the window it changes nothing, and only remembers the jobs.
 *
 * Offsets that it has not read count as waiting jobs.
 */
export class JobCensus {
  #unseen = new UnseenJobs();
  /** The waiting records of the window below this offset are jobs that are due. */
  #examinedOffset = 0;
  /** `#unseen` has the jobs between these offsets, except those below `#examinedOffset`. */
  #readFromOffset = 0;
  #readOffset = 0;

  constructor(
    private readonly window: Window,
    private readonly transitions: Transitions,
    private readonly jobs: SingleJobs,
    private readonly owner: JobsOwner,
  ) {}

  /** Restarts the census, because the group's isolation level or delivery delay may have changed. */
  reset(): void {
    this.#unseen = new UnseenJobs();
    this.#examinedOffset = 0;
    this.#readFromOffset = 0;
    this.#readOffset = 0;
  }

  /** The offset whose page `read` needs next; Infinity if the census has reached its limits. */
  nextOffset(): number {
    const { endOffset } = this.window;
    this.#examinedOffset = this.#firstWaiting(this.#examinedOffset) ?? endOffset;
    if (this.#examinedOffset < endOffset) return this.#examinedOffset;
    this.#unseen.forgetBelow(endOffset);
    const offset = Math.max(this.#readOffset, endOffset);
    const isFull = this.#unseen.runCount >= this.owner.settings().unfinishedMax;
    return isFull || offset - endOffset >= OFFSETS_AHEAD_MAX ? Infinity : offset;
  }

  /** Ignores a page that the census does not need any more, or not yet. */
  read(page: LogPage, now: Now): void {
    const hasPage = (offset: number) => offset >= page.firstOffset && offset < page.endOffset;
    let offset = this.nextOffset();
    for (; offset < this.window.endOffset && hasPage(offset); offset = this.nextOffset())
      this.#examine(offset, page, now);
    if (hasPage(offset)) {
      const { ranges } = this.jobs.list({ ...page, firstOffset: offset }, { states: JOB_STATES, max: Infinity }, now);
      this.#unseen.add(ranges);
      if (offset > this.#readOffset) this.#readFromOffset = offset;
      this.#readOffset = page.endOffset;
    }
    this.owner.packIdleBlocks();
  }

  counts(readableOffset: number, { wallMs }: Now): JobCounts {
    const { counts, endOffset } = this.window;
    const unseen = this.#unseen.tally({ firstOffset: endOffset, lastOffset: Infinity }, wallMs);
    const unexamined = this.#correction(wallMs);
    const unreadOffset = Math.max(this.#readOffset, endOffset);
    const unread = Math.max(0, readableOffset - unreadOffset);
    // The group's delivery delay holds back all records after the first one that it holds.
    const heldBack = this.owner.isDelaying() ? unread : 0;
    const firstBeyond = Math.min(unseen.firstWaitingOffset, unread > heldBack ? unreadOffset : Infinity);
    return {
      waiting:
        counts.available + counts.suspect + counts.blocked + unexamined.waiting + unseen.waiting + unread - heldBack,
      delayed: counts.delayed + unexamined.delayed + unseen.delayed + heldBack,
      firstWaitingOffsets: [this.#firstWaiting(0) ?? Infinity, firstBeyond].filter(Number.isFinite),
    };
  }

  /** How long the page's first job has been due. `timestampMs` is that of its batch. Unit: ms. */
  waitedMs(page: LogPage, timestampMs: number, now: Now): number {
    const offset = page.firstOffset;
    const range = this.window.at(offset);
    const delay = page.delays?.[indexFrom(page.delays, offset)];
    const sinceEach = [
      now.wallMs - timestampMs - this.owner.settings().deliveryDelayMs,
      delay !== undefined && delay.firstOffset <= offset && !range?.isScheduled
        ? now.wallMs - delay.notBeforeMs
        : Infinity,
      range?.isScheduled ? now.monotonicMs - range.dueMs : Infinity,
    ];
    return Math.max(0, Math.min(...sinceEach));
  }

  /**
   * When an operator changes a job beyond the window, all offsets before it enter the window as available, whether they are
   * jobs or not. Until they are examined, this returns the difference between those offsets and the jobs that the census had
   * found there.
   */
  #correction(wallMs: number): { waiting: number; delayed: number } {
    const correction = { waiting: 0, delayed: 0 };
    const fromOffset = Math.max(this.#examinedOffset, this.#readFromOffset);
    let ranges = 0;
    for (const range of this.window.inState("available", fromOffset)) {
      if (range.firstOffset >= this.#readOffset || ranges++ === CORRECTED_RANGES_MAX) break;
      if (range.deliveryCount > 0 || range.isScheduled) continue;
      const span = {
        firstOffset: Math.max(range.firstOffset, fromOffset),
        lastOffset: Math.min(range.lastOffset, this.#readOffset - 1),
      };
      if (sizeOf(span) <= 0) continue;
      const { waiting, delayed } = this.#unseen.tally(span, wallMs);
      correction.waiting += waiting - sizeOf(span);
      correction.delayed += delayed;
    }
    this.owner.packIdleBlocks();
    return correction;
  }

  #firstWaiting(fromOffset: number): number | undefined {
    const offset = Math.min(...WAITING_STATES.map((state) => this.window.find(fromOffset, state) ?? Infinity));
    return offset === Infinity ? undefined : offset;
  }

  #examine(offset: number, page: LogPage, now: Now): void {
    const { window, transitions } = this;
    const batch = page.batches[indexFrom(page.batches, offset)];
    const isInBatch = batch !== undefined && batch.baseOffset <= offset;
    if (isInBatch && batch.isDeliverable) {
      const { lastOffset, notBeforeMs } = alikeRecords(window, offset, batch, page);
      if (notBeforeMs > now.wallMs)
        transitions.schedule(window.rangeOf(offset, lastOffset), notBeforeMs - now.wallMs, now);
      this.#examinedOffset = lastOffset + 1;
      return;
    }
    const jobOffset = isInBatch ? batch.lastOffset + 1 : (batch?.baseOffset ?? Infinity);
    this.#examinedOffset = Math.min(jobOffset, page.endOffset, window.at(offset)!.lastOffset + 1);
    transitions.finish(window.rangeOf(offset, this.#examinedOffset - 1), DeliveryState.archived);
  }
}
