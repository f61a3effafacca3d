// A shard is one partition of an internal topic, together with the state that its log describes. Its owner is the one coordinator
// that may append to it. The owner claims the shard by having the leader write a marker that fences earlier owners, replays the
// log up to that marker, and then serves calls.
import { assert, KafkaError, type KafkaErrorCode } from "@moldau/base";
import { ProtocolError } from "@moldau/protocol";
import {
  type CallId,
  Shard,
  type ShardCalls,
  type ShardEffect,
  type ShardMachine,
  type ShardPhase,
} from "@moldau/shards";
import { type Logger, rateLimited } from "@moldau/telemetry";
import type { Timeline } from "@moldau/timeline";
import { LoadWait } from "./load-wait";
import type { ReadBounds, ShardEntries } from "./log-batches";
import { ReadAhead } from "./read-ahead";
import type { RequestTiming, ShardWaits, TimedAppend } from "./request-timing";
import type { AppendOutcome, ShardIdentity, ShardLog } from "./shard-log";

type RequestOf<C extends ShardCalls<C>> = { [K in keyof C]: { readonly call: K } & C[K]["ask"] }[keyof C];
type ReplyOf<C extends ShardCalls<C>> = C[keyof C]["reply"];

/** The rules of one shard, with its state for metrics. */
export interface StatefulMachine<C extends ShardCalls<C>, Entry, Event, State> extends ShardMachine<
  RequestOf<C>,
  ReplyOf<C>,
  Entry,
  Event
> {
  readonly state: State;
}

/** The differences between shards of groups, transactions and share state: the topic, the rules and the log format. */
export interface ShardKind<C extends ShardCalls<C>, Entry, Event, State> {
  /** The topic whose partitions are the shards. */
  readonly topic: string;
  machine(timeline: Timeline): StatefulMachine<C, Entry, Event, State>;
  sizeOf(entry: Entry): number;
  batchKeyOf?(entry: Entry): string | undefined;
  /** Encodes entries with the same batch key as one batch. */
  build(entries: readonly Entry[], nowMs: number): Uint8Array;
  /** Throws if a batch or record is malformed. */
  read(bytes: Uint8Array, bounds: ReadBounds): ShardEntries<Entry>;
  /** Numbers for the log line "shard is open". */
  contents(state: State): Record<string, number>;
}

export interface OwnedShardContext<Event> {
  readonly log: Logger;
  nowMs(): number;
  monotonicMs(): number;
  /** Bytes of the log that are read and replayed at once. */
  readonly loadBytes: number;
  /** Call `tick` at `atMs`. */
  wakeAt(atMs: number): void;
  onEvent(event: Event): void;
  /** The shard has been loaded, and serves requests. */
  onOpened(): void;
  /** The shard closed itself: another owner claimed it, or a bug caused `error`. */
  onClosed(error: Error | undefined): void;
}

/** The call was rejected before the state machine handled it; the client receives this error code. */
export interface Refusal {
  readonly refused: KafkaErrorCode;
  readonly message?: string;
}
export type Answer<T> = { readonly reply: T } | Refusal;

const BATCH_BYTES_MAX = 900_000;
/**
 * A larger batch is encoded in a separate event-loop iteration, because the step that decided it may have taken time,
 * too.
 */
const LARGE_BATCH_BYTES = 200_000;
const WAITING_BYTES_MAX = 32 * 1024 * 1024;
const REFUSED_PAUSE_MS = 500;
/** A record with at most this many characters has no string that takes more than 32,767 bytes. */
const WRITABLE_CHARACTERS = 10_922;
const PROGRESS_EVERY_MS = 1_000;
/** After a failed read, the shard pauses as long as the log would after this many attempts, which is its longest backoff. */
const RELOAD_BACKOFF_ATTEMPT = 5;

/**
 * One shard that this node owns: carries out the effects of its `Shard` (claim, read, append, reply) and reports the results to it.
 * Exists as long as the metadata assign the shard to this node, and a moment before if it is read ahead.
 */
export class OwnedShard<C extends ShardCalls<C>, Entry, Event, State> {
  private readonly shard: Shard<RequestOf<C>, ReplyOf<C>, Entry, Event>;
  private readonly calls = new Map<CallId, (answer: Answer<ReplyOf<C>>) => void>();
  private readonly loadWait = new LoadWait();
  /** This state exists from `readAhead` until the first claim. */
  private ahead: ReadAhead | undefined;
  private lastCall = 0;
  private machine: StatefulMachine<C, Entry, Event, State> | undefined;
  private loadStartedAtMs = 0;
  private openedAtMs = Infinity;
  private lastAppend: TimedAppend | undefined;
  private previousAppend: TimedAppend | undefined;
  private progressAtMs = 0;
  private loadedEntries = 0;

  constructor(
    readonly identity: ShardIdentity,
    private readonly kind: ShardKind<C, Entry, Event, State>,
    private readonly shardLog: ShardLog,
    private readonly context: OwnedShardContext<Event>,
    private readonly signal: AbortSignal,
  ) {
    this.shard = new Shard((timeline) => (this.machine = kind.machine(timeline)), {
      sizeOf: (entry) => kind.sizeOf(entry),
      batchKeyOf: (entry) => kind.batchKeyOf?.(entry),
      rejectionOf: (entries) => this.rejectionOf(entries),
      batchBytesMax: BATCH_BYTES_MAX,
      waitingBytesMax: WAITING_BYTES_MAX,
      refusedPauseMs: REFUSED_PAUSE_MS,
    });
  }

  get phase(): ShardPhase {
    return this.shard.phase;
  }

  get nextDeadlineMs(): number {
    return this.shard.nextDeadlineMs;
  }

  /** The log, for a kind of shard that prunes its own log. */
  get log(): Pick<ShardLog, "committedOffset" | "deleteBelow"> {
    return this.shardLog;
  }

  /** What is loaded, for metrics; undefined unless the shard is active. */
  get state(): State | undefined {
    return this.shard.phase === "active" ? this.machine?.state : undefined;
  }

  /** Loads what is committed so far, before `start`. If this rejects, the shard must not be started. */
  readAhead(): Promise<void> {
    this.ahead = new ReadAhead(this.shardLog);
    return this.ahead.run((bytes, bounds) => {
      const { entries, nextOffset } = this.kind.read(bytes, bounds);
      this.shard.replayAhead(entries, nextOffset);
      this.loadedEntries += entries.length;
    });
  }

  start(): void {
    this.ahead?.stop();
    this.beginLoad();
    this.run(() => this.shard.start());
  }

  private beginLoad(): void {
    this.loadStartedAtMs = this.context.monotonicMs();
    this.openedAtMs = Infinity;
    this.loadWait.begin();
  }

  /** Resolves when the response is committed. Rejects only if `signal` is aborted. */
  ask<K extends keyof C>(
    call: K,
    ask: C[K]["ask"],
    signal?: AbortSignal,
    timing?: RequestTiming,
  ): Promise<Answer<C[K]["reply"]>> {
    const askedAtMs = timing === undefined ? 0 : this.context.monotonicMs();
    const submit = () => this.submit(call, ask, askedAtMs, signal, timing);
    return this.loadWait.over?.then(submit) ?? submit();
  }

  private submit<K extends keyof C>(
    call: K,
    ask: C[K]["ask"],
    askedAtMs: number,
    signal?: AbortSignal,
    timing?: RequestTiming,
  ): Promise<Answer<C[K]["reply"]>> {
    if (signal?.aborted === true) return Promise.reject(signal.reason as Error);
    return new Promise((resolve, reject) => {
      const id = ++this.lastCall;
      const giveUp = (): void => {
        this.calls.delete(id);
        this.shard.abandon(id);
        reject(signal?.reason as Error);
      };
      signal?.addEventListener("abort", giveUp);
      this.calls.set(id, (answer) => {
        signal?.removeEventListener("abort", giveUp);
        timing?.add(this.waitsOf(call, askedAtMs));
        resolve(answer as Answer<C[K]["reply"]>);
      });
      this.run(() => this.shard.submit(id, { call, ...ask } as RequestOf<C>, this.context.nowMs()));
    });
  }

  private waitsOf(call: keyof C, askedMs: number): ShardWaits {
    return {
      askedMs,
      openedMs: this.openedAtMs,
      nowMs: this.context.monotonicMs(),
      append: this.lastAppend,
      previousAppend: this.previousAppend,
      awaitsMembers: call === "join" || call === "sync",
    };
  }

  tick(nowMs: number): void {
    if (this.shard.nextDeadlineMs <= nowMs) this.run(() => this.shard.tick(nowMs));
  }

  /** The shard moved to another node, or this node stops. */
  close(): void {
    this.ahead?.stop();
    this.loadWait.end();
    if (this.shard.phase !== "closed") this.run(() => this.shard.close(KafkaError.NOT_COORDINATOR));
  }

  /** All calls of the shard's methods go through here: an exception closes it, because its state may be inconsistent. */
  private run(step: () => ShardEffect<ReplyOf<C>, Entry, Event>[]): void {
    try {
      for (const effect of step()) this.perform(effect);
    } catch (error) {
      this.fail(error as Error);
      return;
    }
    this.context.wakeAt(this.shard.nextDeadlineMs);
  }

  private perform(effect: ShardEffect<ReplyOf<C>, Entry, Event>): void {
    switch (effect.do) {
      case "claim":
        this.background(this.claim());
        return;
      case "read":
        this.background(this.read(effect.offset, effect.endOffset));
        return;
      case "append":
        this.background(this.append(effect.entries));
        return;
      case "open":
        this.loadWait.end();
        this.reportOpen();
        this.context.onOpened();
        return;
      case "reply":
        return this.settle(effect.call, { reply: effect.reply });
      case "refuse":
        return this.settle(effect.call, { refused: effect.error });
      case "report":
        return this.context.onEvent(effect.event);
    }
  }

  private settle(call: CallId, answer: Answer<ReplyOf<C>>): void {
    const resolve = this.calls.get(call);
    this.calls.delete(call);
    resolve?.(answer);
  }

  private async claim(): Promise<void> {
    const outcome = await this.shardLog.claim();
    if (this.mustStop(outcome.is === "lost")) return;
    assert(outcome.is === "claimed", `claim ended as ${outcome.is}`);
    const { ahead } = this;
    this.ahead = undefined;
    if (ahead === undefined) this.loadedEntries = 0;
    else {
      const isValid = await ahead.isInLogOf(outcome.leaderEpoch);
      if (this.isClosed()) return;
      if (!isValid) return this.run(() => this.shard.restartLoad());
    }
    this.progressAtMs = this.context.monotonicMs() + PROGRESS_EVERY_MS;
    this.run(() => this.shard.onClaimed(outcome, this.context.nowMs()));
  }

  private async read(offset: number, endOffset: number): Promise<void> {
    const { log, monotonicMs, nowMs } = this.context;
    const outcome = await this.shardLog.read(offset, this.context.loadBytes);
    if (this.isClosed()) return;
    let why = outcome.is === "failed" ? outcome.why : "the leader returned no records below the claim";
    if (outcome.is === "records") {
      const { entries, nextOffset } = this.kind.read(outcome.bytes, { offset, endOffset });
      if (nextOffset > offset) {
        this.loadedEntries += entries.length;
        if (monotonicMs() >= this.progressAtMs) {
          log.info({ ...this.name(), offset: nextOffset, endOffset, entries: this.loadedEntries }, "loading shard");
          this.progressAtMs += PROGRESS_EVERY_MS;
        }
        return this.run(() => this.shard.onEntries(entries, nextOffset, nowMs()));
      }
    }
    why = `loading the shard failed at offset ${offset}: ${why}; claiming it again`;
    log.warn(this.name(), why);
    await this.shardLog.pause(RELOAD_BACKOFF_ATTEMPT);
    if (!this.isClosed()) this.run(() => this.shard.restartLoad());
  }

  private async append(entries: readonly Entry[]): Promise<void> {
    const { log, nowMs } = this.context;
    const timed = { startMs: this.context.monotonicMs(), endMs: Infinity, leaderId: undefined, phases: undefined };
    this.previousAppend = this.lastAppend;
    this.lastAppend = timed;
    const outcome = await this.write(entries, timed);
    timed.endMs = this.context.monotonicMs();
    if (this.mustStop(outcome.is === "lost")) return;
    switch (outcome.is) {
      case "committed":
        return this.run(() => this.shard.onAppended());
      case "refused": {
        log.warn(
          { ...this.name(), entries: entries.length },
          `an append to the shard's log was rejected: ${outcome.why}`,
        );
        const error = outcome.permanentError ?? KafkaError.COORDINATOR_NOT_AVAILABLE;
        return this.run(() => this.shard.onRefused(error, nowMs(), KafkaError.COORDINATOR_NOT_AVAILABLE));
      }
      case "unknown":
        log.warn(
          this.name(),
          `the outcome of an append to the shard's log is unknown: ${outcome.why}; reloading the shard`,
        );
        this.beginLoad();
        return this.run(() => this.shard.onUnknownOutcome(KafkaError.COORDINATOR_NOT_AVAILABLE));
      default:
        assert(false, `append ended as ${outcome.is}`);
    }
  }

  private async write(entries: readonly Entry[], timed: TimedAppend): Promise<AppendOutcome> {
    let bytes = 0;
    for (const entry of entries) bytes += this.kind.sizeOf(entry);
    if (bytes > LARGE_BATCH_BYTES) await new Promise((resolve) => setImmediate(resolve));
    let batch: Uint8Array;
    try {
      batch = this.kind.build(entries, this.context.nowMs());
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      return { is: "refused", why: error.message, permanentError: KafkaError.UNKNOWN_SERVER_ERROR };
    }
    return this.shardLog.append(batch, timed);
  }

  /**
   * Strings from clients can be too long for a record, because each byte that is not valid UTF-8 becomes a character of three bytes. Only
   * the request itself fails, not the other requests in its batch.
   */
  private rejectionOf(entries: readonly Entry[]): KafkaErrorCode | undefined {
    for (const entry of entries) {
      if (this.kind.sizeOf(entry) <= WRITABLE_CHARACTERS) continue;
      try {
        this.kind.build([entry], 0);
      } catch (error) {
        if (!(error instanceof ProtocolError)) throw error;
        rateLimited(this.context.log).warn(
          this.name(),
          `a request was rejected because its record cannot be written: ${error.message}`,
        );
        return KafkaError.UNKNOWN_SERVER_ERROR;
      }
    }
    return undefined;
  }

  private isClosed(): boolean {
    return this.signal.aborted || this.shard.phase === "closed";
  }

  /** Whether the caller must stop after an `await`: the shard was closed meanwhile, or another owner has claimed it (`lost`). */
  private mustStop(lost: boolean): boolean {
    if (this.isClosed()) return true;
    if (!lost) return false;
    this.context.log.info(this.name(), "another owner has claimed the shard");
    this.close();
    this.context.onClosed(undefined);
    return true;
  }

  private fail(error: Error): void {
    this.context.log.error({ ...this.name(), err: error }, "shard stopped by an error; it will be loaded again");
    this.loadWait.end();
    try {
      for (const effect of this.shard.close(KafkaError.COORDINATOR_NOT_AVAILABLE)) this.perform(effect);
    } finally {
      for (const call of [...this.calls.keys()]) this.settle(call, { refused: KafkaError.COORDINATOR_NOT_AVAILABLE });
      this.context.onClosed(error);
    }
  }

  private background(work: Promise<void>): void {
    work.catch((error: unknown) => {
      if (this.shard.phase !== "closed") this.fail(error as Error);
    });
  }

  private reportOpen(): void {
    this.openedAtMs = this.context.monotonicMs();
    const tookMs = Math.round(this.context.monotonicMs() - this.loadStartedAtMs);
    const contents = this.machine && this.kind.contents(this.machine.state);
    const level = this.loadedEntries > 0 ? "info" : "debug";
    this.context.log[level]({ ...this.name(), tookMs, entries: this.loadedEntries, ...contents }, "shard is open");
  }

  private name(): { topic: string; shard: number; ownerEpoch: number } {
    return { topic: this.kind.topic, shard: this.identity.partition, ownerEpoch: this.identity.ownerEpoch };
  }
}
