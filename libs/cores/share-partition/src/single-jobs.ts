// A job is a deliverable record of a queue. The window has the delivery states of the unfinished records up to the highest
// offset that the group has seen. A page is a stretch of the log that the driver has read.

import type { JobAction, JobOutcome, JobRange, JobState } from "@moldau/extensions";
import { alikeRecords } from "./alike-records";
import { DeliveryState } from "./durable-state";
import { JobIdIndex } from "./job-id-index";
import { indexFrom, type LogBatch, type LogPage } from "./log-page";
import { type RecordState, WAITING_STATES } from "./range";
import type { Now, ShareSettings } from "./settings";
import type { Transitions } from "./transitions";
import type { Window } from "./window";

/** What `SingleJobs` and `JobCensus` need from their share-partition. */
export interface JobsOwner {
  settings(): ShareSettings;
  /** The records from the window's end on wait for the group's delivery delay. */
  isDelaying(): boolean;
  /** The window's end offset has moved. */
  onExtended(): void;
  packIdleBlocks(): void;
}

/**
 * The record states in which a job of each state can be. A record that no fetch has examined may turn out to have a delay header.
 */
const POSSIBLE_RECORD_STATES: Record<JobState, readonly RecordState[]> = {
  waiting: WAITING_STATES,
  delayed: ["available", "blocked", "delayed"],
  running: ["acquired"],
};

/**
 * Lists and changes the single records of a share-partition for an operator. A change beyond the window's end adds the records before
 * it as available ones, exactly as a restored state does, so it needs no new kind of stored state.
 */
export class SingleJobs {
  readonly ids: JobIdIndex;

  constructor(
    private readonly window: Window,
    private readonly transitions: Transitions,
    private readonly owner: JobsOwner,
  ) {
    this.ids = new JobIdIndex(window, () => owner.settings().unfinishedMax);
  }

  /** The first offset from `fromOffset` on that may be in one of the states; Infinity if there is none. */
  nextOffset(fromOffset: number, states: readonly JobState[]): number {
    const { window } = this;
    const known = states
      .flatMap((state) => POSSIBLE_RECORD_STATES[state])
      .map((state) => window.find(fromOffset, state) ?? Infinity);
    const unseen = states.some((state) => state !== "running") ? Math.max(fromOffset, window.endOffset) : Infinity;
    return Math.min(unseen, ...known);
  }

  /** Returns up to `max` ranges of the page, and the offset at which to continue. */
  list(
    page: LogPage,
    { states, max }: { states: readonly JobState[]; max: number },
    now: Now,
  ): { ranges: JobRange[]; nextOffset: number } {
    const ranges: JobRange[] = [];
    let offset = this.nextOffset(page.firstOffset, states);
    while (offset < page.endOffset && ranges.length < max) {
      const { lastOffset, jobs } = this.#jobsAt(offset, page, now);
      if (jobs !== undefined && states.includes(jobs.state)) ranges.push(jobs);
      offset = this.nextOffset(lastOffset + 1, states);
    }
    this.owner.packIdleBlocks();
    return { ranges, nextOffset: offset };
  }

  /** The job at an offset of the page; undefined if there is none, or if it is finished. */
  at(offset: number, page: LogPage, now: Now): JobRange | undefined {
    const { jobs } = this.#jobsAt(offset, page, now);
    this.owner.packIdleBlocks();
    return jobs && { ...jobs, lastOffset: offset };
  }

  /** Whether a change at this offset stays within `unfinishedMax`. */
  canReach(offset: number): boolean {
    const { endOffset, unfinished } = this.window;
    return offset < endOffset || unfinished + offset - endOffset < this.owner.settings().unfinishedMax;
  }

  /**
   * The offset whose page `scheduleUpTo` needs before a change at `offset`; undefined if it needs none. The group's delivery delay holds
   * back only new records, so the new records before the changed one must first be scheduled.
   */
  nextToSchedule(offset: number): number | undefined {
    const { endOffset } = this.window;
    return this.owner.settings().deliveryDelayMs > 0 && endOffset < offset ? endOffset : undefined;
  }

  /** Adds the page's new records below `untilOffset` to the window, each with its remaining delay. None is finished. */
  scheduleUpTo(page: LogPage, untilOffset: number, now: Now): void {
    const { window } = this;
    while (window.endOffset >= page.firstOffset && window.endOffset < Math.min(untilOffset, page.endOffset)) {
      const { lastOffset, jobs } = this.#jobsAt(window.endOffset, page, now);
      const range = window.extend(Math.min(lastOffset, untilOffset - 1));
      if (jobs?.state === "delayed") this.transitions.schedule(range, jobs.dueMs - now.wallMs, now);
    }
    this.owner.onExtended();
    this.owner.packIdleBlocks();
  }

  /** Cancels a record of the page, or ends its delay or backoff. An acquired record belongs to its holder, and is not changed. */
  change(action: JobAction, offset: number, page: LogPage, now: Now): JobOutcome {
    const { window, transitions } = this;
    const { jobs } = this.#jobsAt(offset, page, now);
    if (jobs === undefined) return "finished";
    if (jobs.state === "running") return "running";
    if (action === "run" && jobs.state === "waiting") return "done";
    if (offset > window.endOffset) window.extend(offset - 1);
    const range = window.rangeOf(offset, offset);
    if (action === "cancel") transitions.finish(range, DeliveryState.archived);
    else {
      // The job's retention counts from when it was due.
      range.dueMs = now.monotonicMs;
      transitions.schedule(range, 0, now);
    }
    this.owner.onExtended();
    this.owner.packIdleBlocks();
    return "done";
  }

  /** `jobs` is undefined if the offsets up to `lastOffset` are finished, have failed, or have no deliverable record. */
  #jobsAt(offset: number, page: LogPage, now: Now): { lastOffset: number; jobs?: JobRange } {
    const batch = page.batches[indexFrom(page.batches, offset)];
    if (batch === undefined || batch.baseOffset > offset) {
      return { lastOffset: Math.min(batch?.baseOffset ?? Infinity, page.endOffset) - 1 };
    }
    const { known, lastOffset, notBeforeMs } = alikeRecords(this.window, offset, batch, page);
    if (known === undefined && offset < this.window.endOffset) return { lastOffset: offset };
    if (!batch.isDeliverable || known?.state === "archiving") return { lastOffset };
    const dueMs =
      known?.state === "delayed"
        ? Math.ceil(now.wallMs + known.dueMs - now.monotonicMs)
        : Math.max(notBeforeMs, known === undefined ? this.#endOfGroupDelay(batch, now) : -Infinity);
    const idleState = dueMs > now.wallMs ? "delayed" : "waiting";
    const state = known?.state === "acquired" ? "running" : idleState;
    const deliveryCount = known?.deliveryCount ?? 0;
    return {
      lastOffset,
      jobs: { firstOffset: offset, lastOffset, state, deliveryCount, dueMs: state === "delayed" ? dueMs : -1 },
    };
  }

  /** As in `DeliveryDelay`, a timestamp in the future does not lengthen the delay. */
  #endOfGroupDelay({ maxTimestamp }: LogBatch, { wallMs }: Now): number {
    const { deliveryDelayMs } = this.owner.settings();
    return deliveryDelayMs === 0
      ? -Infinity
      : (maxTimestamp < 0 ? wallMs : Math.min(maxTimestamp, wallMs)) + deliveryDelayMs;
  }
}
