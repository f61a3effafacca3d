// A shard is one partition of a coordinator's internal topic, such as `__consumer_offsets`. This file runs the state machine of
// a shard. A step handles one request or timer, and may produce entries, which are the records to append. Entries change the
// state at once, and the `Timeline` rolls them back if their append fails.

import { assert, KafkaError, type KafkaErrorCode } from "@moldau/base";
import { Timeline } from "@moldau/timeline";
import type { ShardEffect } from "./shard-effect";
import type { ShardOptions } from "./shard-options";
import type { CallId, Outcome, ShardMachine, ShardMachineFactory } from "./shard-machine";
import { Timers } from "./timers";

/** Pause before a timer fires again if its entries can never be written. */
const UNWRITABLE_PAUSE_MS = 60_000;

export type ShardPhase = "new" | "claiming" | "loading" | "active" | "closed";

/** Entries of one step that are not committed yet. */
interface PendingStep<Entry> {
  readonly epoch: number;
  readonly step: number;
  readonly entries: readonly Entry[];
  readonly bytes: number;
  readonly batchKey: string | undefined;
}

/** A reply or event that waits until the entries up to `epoch` are committed. */
type PendingOutput<Reply, Event> =
  | { readonly epoch: number; readonly call: CallId; readonly reply: Reply }
  | { readonly epoch: number; readonly event: Event };

/**
 * One coordinator shard, from the moment its node owns it. Its methods return effects for the driver to carry out.
 *
 * Transitions:
 * - new → new: `replayAhead` replays committed entries while another node still owns the shard.
 * - new → claiming: `start` asks for a claim, which fences older owners.
 * - claiming → loading: `onClaimed` begins to replay the log up to the claim's marker; → active if there is nothing.
 * - loading → loading: `onEntries` replays and asks for more; → active once the marker is reached. Requests that come
 *   before that are rejected with COORDINATOR_LOAD_IN_PROGRESS.
 * - active → active: a request or a timer is handled with the newest state. Its entries are replayed at once. They wait for
 *   the append in progress and are then appended as one batch with the other waiting entries. `onAppended` releases the replies
 *   and events that depend on them. `onRefused` (certainly nothing was written) rolls back everything since the last commit
 *   and rejects the calls made since then; calls that waited before keep waiting.
 * - active → claiming: `onUnknownOutcome` (the append may or may not be written) drops the state and rejects all calls. The
 *   shard is claimed and loaded again, because only the log can tell.
 * - any → closed: `close`, when the shard moves away or failed. All calls are rejected. A closed shard stays closed; a node
 *   that owns the shard again creates a new `Shard`.
 *
 * Reads see the newest state and are answered once that state is committed. So a client never sees changes that are rolled
 * back later, and a read after a write sees the write. A former owner cannot commit, because the partition's leader rejects the
 * appends of every claim but the latest.
 * Source: Kafka's `CoordinatorRuntime` (states, batching). There the coordinator is the partition's leader; here it claims the
 * partition.
 */
export class Shard<Request, Reply, Entry, Event> {
  private phaseNow: ShardPhase = "new";
  private timeline = new Timeline();
  private machine: ShardMachine<Request, Reply, Entry, Event>;
  private timers: Timers;
  private readEnd = 0;
  /** Where the entries of `replayAhead` end; undefined without any. */
  private aheadOffset: number | undefined;

  /** Counts the steps that wrote. The snapshot `epoch` is the state before the next such step. */
  private epoch = 1;
  /** Counts all steps. */
  private step = 0;
  /** The step in which each unanswered call arrived. */
  private readonly calls = new Map<CallId, number>();
  private appending: PendingStep<Entry>[] = [];
  private waiting: PendingStep<Entry>[] = [];
  private waitingBytes = 0;
  private held: PendingOutput<Reply, Event>[] = [];
  private effects: ShardEffect<Reply, Entry, Event>[] = [];

  constructor(
    private readonly factory: ShardMachineFactory<Request, Reply, Entry, Event>,
    private readonly options: ShardOptions<Entry>,
  ) {
    this.machine = factory(this.timeline);
    this.timers = new Timers(this.timeline);
  }

  get phase(): ShardPhase {
    return this.phaseNow;
  }

  /** Number of unanswered calls. */
  get openCalls(): number {
    return this.calls.size;
  }

  /** When to call `tick` next, in milliseconds since the epoch; Infinity without timers. */
  get nextDeadlineMs(): number {
    return this.phaseNow === "active" ? this.timers.nextDeadlineMs() : Infinity;
  }

  /** Committed entries from the beginning of the log up to `nextOffset` (exclusive), in order. Loading continues after them. */
  replayAhead(entries: Iterable<Entry>, nextOffset: number): void {
    assert(this.phaseNow === "new", `replayAhead in phase ${this.phaseNow}`);
    for (const entry of entries) this.machine.replay(entry);
    this.aheadOffset = nextOffset;
  }

  start(): ShardEffect<Reply, Entry, Event>[] {
    assert(this.phaseNow === "new", `start in phase ${this.phaseNow}`);
    this.phaseNow = "claiming";
    this.effects.push({ do: "claim" });
    return this.takeEffects();
  }

  /** The leader accepted the claim: the log from `logStartOffset` up to `markerOffset` (exclusive) is the state. */
  onClaimed(
    claim: { logStartOffset: number; markerOffset: number },
    nowMs: number,
  ): ShardEffect<Reply, Entry, Event>[] {
    assert(this.phaseNow === "claiming", `onClaimed in phase ${this.phaseNow}`);
    this.phaseNow = "loading";
    this.readEnd = claim.markerOffset;
    const { aheadOffset = claim.logStartOffset } = this;
    if (aheadOffset < claim.logStartOffset || aheadOffset > claim.markerOffset) this.forgetState();
    this.continueLoading(this.aheadOffset ?? claim.logStartOffset, nowMs);
    return this.takeEffects();
  }

  /** Entries of the log up to `nextOffset` (exclusive), in order. */
  onEntries(entries: Iterable<Entry>, nextOffset: number, nowMs: number): ShardEffect<Reply, Entry, Event>[] {
    assert(this.phaseNow === "loading", `onEntries in phase ${this.phaseNow}`);
    for (const entry of entries) this.machine.replay(entry);
    this.continueLoading(nextOffset, nowMs);
    return this.takeEffects();
  }

  /** Handles a request. Its response is an effect returned by this or a later method call. */
  submit(call: CallId, request: Request, nowMs: number): ShardEffect<Reply, Entry, Event>[] {
    const refusal = this.refusal();
    if (refusal !== undefined) {
      this.effects.push({ do: "refuse", call, error: refusal });
      return this.takeEffects();
    }
    this.beginStep();
    this.calls.set(call, this.step);
    const outcome = this.machine.handle(call, request, nowMs);
    const rejection = this.rejectionOf(outcome);
    if (rejection === undefined) this.endStep(outcome);
    else {
      this.timeline.revertTo(this.epoch);
      this.refuse(call, rejection);
    }
    return this.takeEffects();
  }

  /** The caller gave up waiting. The call is not answered, but its changes stay. */
  abandon(call: CallId): void {
    this.calls.delete(call);
  }

  /** Fires the timers that are due. */
  tick(nowMs: number): ShardEffect<Reply, Entry, Event>[] {
    if (this.phaseNow !== "active") return [];
    for (;;) {
      if (this.timers.nextDeadlineMs() > nowMs) return this.takeEffects();
      this.beginStep();
      const key = this.timers.takeDue(nowMs);
      if (key === undefined) return this.takeEffects();
      const outcome = this.machine.onTimer(key, nowMs);
      if (this.rejectionOf(outcome) === undefined) this.endStep(outcome);
      else {
        this.timeline.revertTo(this.epoch);
        this.timers.schedule(key, nowMs + UNWRITABLE_PAUSE_MS);
      }
    }
  }

  /** Handles the commit of the append in progress. */
  onAppended(): ShardEffect<Reply, Entry, Event>[] {
    const last = this.appending[this.appending.length - 1];
    assert(this.phaseNow === "active" && last !== undefined, `onAppended in phase ${this.phaseNow}`);
    this.appending = [];
    const firstUncommitted = this.waiting[0];
    this.timeline.forgetBefore(firstUncommitted?.epoch ?? this.epoch);
    let released = 0;
    for (const item of this.held) {
      if (item.epoch > last.epoch) break;
      released++;
      this.release(item);
    }
    this.held.splice(0, released);
    assert(this.waiting.length > 0 || this.held.length === 0, "a reply is held although everything is committed");
    this.appendNext();
    return this.takeEffects();
  }

  /**
   * The append in progress was rejected, and certainly nothing was written. Its calls fail with `error`; later calls, which only
   * depended on it, fail with `laterError`.
   */
  onRefused(error: KafkaErrorCode, nowMs: number, laterError = error): ShardEffect<Reply, Entry, Event>[] {
    const first = this.appending[0];
    const last = this.appending[this.appending.length - 1];
    assert(
      this.phaseNow === "active" && first !== undefined && last !== undefined,
      `onRefused in phase ${this.phaseNow}`,
    );
    const deadlines = this.timers.copyDeadlines();
    this.timeline.revertTo(first.epoch);
    this.timers.settleAfterRevert(deadlines, nowMs + this.options.refusedPauseMs);
    this.timeline.snapshot(first.epoch);
    this.epoch = first.epoch;
    this.dropUncommitted();
    for (const [call, step] of this.calls) {
      if (step >= first.step) this.refuse(call, step > last.step ? laterError : error);
    }
    return this.takeEffects();
  }

  /** Handles an append that may or may not be written. The shard claims the partition again and replays the log. */
  onUnknownOutcome(error: KafkaErrorCode): ShardEffect<Reply, Entry, Event>[] {
    assert(this.phaseNow === "active", `onUnknownOutcome in phase ${this.phaseNow}`);
    this.forgetState();
    for (const call of this.calls.keys()) this.refuse(call, error);
    this.phaseNow = "claiming";
    this.effects.push({ do: "claim" });
    return this.takeEffects();
  }

  /** Loading failed: starts again with a claim. */
  restartLoad(): ShardEffect<Reply, Entry, Event>[] {
    assert(this.phaseNow === "loading" || this.phaseNow === "claiming", `restartLoad in phase ${this.phaseNow}`);
    this.forgetState();
    this.phaseNow = "claiming";
    this.effects.push({ do: "claim" });
    return this.takeEffects();
  }

  /** The shard moved to another node, or failed. */
  close(error: KafkaErrorCode): ShardEffect<Reply, Entry, Event>[] {
    // A step that threw may have left effects behind.
    this.effects = [];
    this.forgetState();
    for (const call of this.calls.keys()) this.refuse(call, error);
    this.phaseNow = "closed";
    return this.takeEffects();
  }

  private refusal(): KafkaErrorCode | undefined {
    if (this.phaseNow === "closed") return KafkaError.NOT_COORDINATOR;
    if (this.phaseNow !== "active") return KafkaError.COORDINATOR_LOAD_IN_PROGRESS;
    if (this.waitingBytes > this.options.waitingBytesMax) return KafkaError.COORDINATOR_LOAD_IN_PROGRESS;
    return undefined;
  }

  private continueLoading(offset: number, nowMs: number): void {
    if (offset < this.readEnd) {
      this.effects.push({ do: "read", offset, endOffset: this.readEnd });
      return;
    }
    this.phaseNow = "active";
    this.effects.push({ do: "open" });
    this.beginStep();
    this.endStep(this.machine.onLoaded(nowMs));
  }

  private rejectionOf({ entries }: Outcome<Reply, Entry, Event>): KafkaErrorCode | undefined {
    return entries.length === 0 ? undefined : this.options.rejectionOf?.(entries);
  }

  private beginStep(): void {
    assert(this.phaseNow === "active", "a shard decides before it has replayed its log");
    this.step++;
    this.timeline.snapshot(this.epoch);
  }

  private endStep(outcome: Outcome<Reply, Entry, Event>): void {
    for (const timer of outcome.timers) {
      if (timer.atMs === null) this.timers.cancel(timer.key);
      else this.timers.schedule(timer.key, timer.atMs);
    }
    if (outcome.entries.length > 0) {
      let bytes = 0;
      for (const entry of outcome.entries) {
        this.machine.replay(entry);
        bytes += this.options.sizeOf(entry);
      }
      const { epoch, step } = this;
      this.waiting.push({ epoch, step, entries: outcome.entries, bytes, batchKey: this.batchKeyOf(outcome.entries) });
      this.waitingBytes += bytes;
      this.epoch++;
    }
    const uncommitted = this.appending.length > 0 || this.waiting.length > 0;
    const epoch = this.epoch - 1;
    for (const { call, reply } of outcome.replies) {
      if (uncommitted) this.held.push({ epoch, call, reply });
      else this.release({ epoch, call, reply });
    }
    for (const event of outcome.events) {
      if (uncommitted) this.held.push({ epoch, event });
      else this.release({ epoch, event });
    }
    this.appendNext();
  }

  private appendNext(): void {
    if (this.appending.length > 0 || this.waiting.length === 0) return;
    let bytes = 0;
    let count = 0;
    for (const part of this.waiting) {
      if (count > 0 && bytes + part.bytes > this.options.batchBytesMax) break;
      if (part.batchKey !== this.waiting[0]?.batchKey) break;
      bytes += part.bytes;
      count++;
    }
    this.appending = this.waiting.splice(0, count);
    this.waitingBytes -= bytes;
    const entries =
      this.appending.length === 1
        ? (this.appending[0] as PendingStep<Entry>).entries
        : this.appending.flatMap((part) => [...part.entries]);
    this.effects.push({ do: "append", entries });
  }

  private batchKeyOf(entries: readonly Entry[]): string | undefined {
    const { batchKeyOf } = this.options;
    if (batchKeyOf === undefined) return undefined;
    const key = batchKeyOf(entries[0] as Entry);
    assert(
      entries.every((entry) => batchKeyOf(entry) === key),
      "the entries of a step have different batch keys",
    );
    return key;
  }

  private release(item: PendingOutput<Reply, Event>): void {
    const firstUncommitted = this.appending[0] ?? this.waiting[0];
    assert(item.epoch < (firstUncommitted?.epoch ?? Infinity), "a reply depends on entries that are not committed");
    if ("event" in item) this.effects.push({ do: "report", event: item.event });
    else if (this.calls.delete(item.call)) this.effects.push({ do: "reply", call: item.call, reply: item.reply });
  }

  private refuse(call: CallId, error: KafkaErrorCode): void {
    this.calls.delete(call);
    this.effects.push({ do: "refuse", call, error });
  }

  private dropUncommitted(): void {
    this.appending = [];
    this.waiting = [];
    this.waitingBytes = 0;
    this.held = [];
  }

  private forgetState(): void {
    this.dropUncommitted();
    this.timeline = new Timeline();
    this.machine = this.factory(this.timeline);
    this.timers = new Timers(this.timeline);
    this.epoch = 1;
    this.aheadOffset = undefined;
  }

  private takeEffects(): ShardEffect<Reply, Entry, Event>[] {
    const effects = this.effects;
    this.effects = [];
    return effects;
  }
}
