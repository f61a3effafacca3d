// Applies one partition of a changelog, or of a global table's topic, to its store.
//
// Compaction removes a tombstone some time after it was written, and a store that is further behind would keep the deleted key
// (KAFKA-19943). Such a store is continued only for as long as no offset is missing.
import { assert } from "@moldau/base";
import type { IncomingRecord } from "@moldau/client";
import type { StorePlan } from "@moldau/topology";
import { asError } from "../errors";
import type { Cursor } from "../reading/shared-reader";
import type { ChangelogTail } from "./changelog-tail";
import { loadSchemas, type TaskContext } from "./task-context";

export interface Changelog {
  readonly store: StorePlan;
  readonly topic: string;
  readonly partition: number;
}

export interface FollowerStart {
  readonly position: number;
  /** The first offset of the partition. */
  readonly logStart: number;
  /** The records before `position`, which are compared with the partition. */
  readonly tail: ChangelogTail;
  /** The store is complete at this offset. */
  readonly target: number;
  /** When the store last had all records; Infinity if it is empty or known to be complete. */
  readonly currentAtMs: number;
  readonly tombstoneMs: number;
}

export interface FollowerListener extends Pick<TaskContext, "warn" | "wake"> {
  restore(records: readonly IncomingRecord[], position: number): void;
  /** The store has all records that were written before this time. */
  onCurrent(timeMs: number): void;
  /** The store must be rebuilt. */
  onOutdated(reason: string): void;
  onError(error: Error): void;
}

/** The ends are looked up only every few seconds, so a running follower cannot meet a shorter limit. */
const TRUSTED_MS_MIN = 10_000;

export class Follower implements Cursor {
  readonly topic: string;
  readonly partition: number;
  position: number;
  /**
   * The offset up to which the store is restored. It is behind `position` while records wait for their schemas, and ahead of it
   * while the tail is compared.
   */
  private applied: number;
  private end: number;
  private state: "reading" | "loading" | "stopped" = "reading";
  /** Until this time, compaction cannot have removed a tombstone that the store lacks. */
  private trustedUntilMs = -Infinity;
  /** An end offset that the partition had at `timeMs`, and that the store has not reached yet. */
  private goal: { readonly end: number; readonly timeMs: number } | undefined;
  private readonly stopping = new AbortController();

  constructor(
    readonly changelog: Changelog,
    private readonly start: FollowerStart,
    private readonly listener: FollowerListener,
  ) {
    this.topic = changelog.topic;
    this.partition = changelog.partition;
    this.applied = start.position;
    this.position = Math.min(start.position, Math.max(start.logStart, start.tail.start ?? Infinity));
    this.end = start.target;
    const nowMs = Date.now();
    if (nowMs <= start.currentAtMs + start.tombstoneMs) this.trust(start.currentAtMs);
    this.observeEnd(start.target, nowMs);
  }

  get lag(): number {
    return Math.max(0, this.end - this.applied);
  }

  get hasCaughtUp(): boolean {
    return this.applied >= this.start.target && this.position >= this.applied;
  }

  /** `end` was requested at `timeMs`. */
  observeEnd(end: number, timeMs: number): void {
    this.end = Math.max(this.end, end);
    this.goal ??= { end, timeMs };
    this.checkGoal();
  }

  demand(): "more" | "none" {
    return this.state === "reading" ? "more" : "none";
  }

  /**
   * Compares the records before the store's offset with the remembered tail, and restores the others once their schemas are
   * loaded.
   */
  receive(fetched: readonly IncomingRecord[], position: number, endOffset: number): void {
    this.end = Math.max(this.end, endOffset);
    if (position === this.position) return;
    const { listener, topic } = this;
    const from = Math.max(this.position, this.applied);
    const known = from === this.position ? [] : fetched.filter(({ offset }) => offset < from);
    const records = fetched.slice(known.length);
    const foreign = this.start.tail.findForeign(known);
    if (foreign !== undefined) {
      return this.giveUp(
        `${topic}-${this.partition} was truncated, and has another record at offset ${foreign.offset}`,
      );
    }
    // A gap in the offsets may be a tombstone that compaction has removed.
    if (records.length < position - from && Date.now() > this.trustedUntilMs) {
      return this.giveUp(`it is older than delete.retention.ms of ${topic}, and may have missed deletions`);
    }
    this.position = position;
    if (position <= from) return;
    const load = () => this.changelog.store.load(records);
    try {
      const loading = load();
      if (loading === undefined) return this.apply(records);
      this.state = "loading";
      Promise.allSettled([loading])
        .then(() => loadSchemas(load, this.stopping.signal, listener.warn))
        .then(() => {
          if (this.state === "stopped") return;
          this.state = "reading";
          this.apply(records);
          listener.wake();
        })
        .catch((error: unknown) => this.fail(asError(error)));
    } catch (error) {
      this.fail(asError(error));
    }
  }

  fail(error: Error): void {
    if (this.state === "stopped") return;
    this.stop();
    this.listener.onError(error);
  }

  stop(): void {
    this.state = "stopped";
    this.stopping.abort();
  }

  private giveUp(reason: string): void {
    this.stop();
    this.listener.onOutdated(reason);
  }

  private apply(records: readonly IncomingRecord[]): void {
    assert((records[0]?.offset ?? this.position) >= this.applied, "a changelog record is restored twice");
    this.listener.restore(records, this.position);
    this.applied = this.position;
    this.checkGoal();
  }

  private checkGoal(): void {
    const { goal } = this;
    if (goal === undefined || this.applied < goal.end) return;
    this.goal = undefined;
    this.trust(goal.timeMs);
    this.listener.onCurrent(goal.timeMs);
  }

  private trust(currentAtMs: number): void {
    this.trustedUntilMs = currentAtMs + Math.max(this.start.tombstoneMs, TRUSTED_MS_MIN);
  }
}
