// The local stores of one task, and their restoration from changelogs. They stay open when the task changes between active
// and standby. A task calls `open`, `lookUpRanges` and `follow`, which discards stale stores and starts a `Follower` for
// each changelog. An active task then calls `activate`, and `prepareCommit` and `commit` for each commit. A backfill writes
// a store's entries to a changelog that lacks them, because logging was turned on later or the changelog was truncated.

import { createHash } from "node:crypto";
import { assert, readCleanupPolicy } from "@moldau/base";
import type { IncomingRecord } from "@moldau/client";
import type { ChangelogOffsets, TaskState } from "@moldau/state-store";
import type { ByteStore, OutputRecord, StorePlan } from "@moldau/topology";
import { RestartNeeded } from "../errors";
import { type LogRange, nameOf } from "../reading/offset-lookup";
import type { CommitFacts } from "../topics/store-manifest";
import { ChangelogTail, TAIL_NUMBERS } from "./changelog-tail";
import { type Changelog, Follower } from "./follower";
import { whyStale } from "./start-offsets";
import type { TaskContext } from "./task-context";

export const GLOBAL = "global";

/** What the last commit of the task has recorded about its stores. */
export type StoreFacts = Omit<CommitFacts, "input" | "sources">;

export interface ChangelogRange extends LogRange {
  /** The offset up to which the store is restored before it is used. */
  readonly target: number;
  /** The records that the store lacks were written after this time. */
  readonly currentAtMs: number;
}

/** Takes note of what an active task writes to a changelog. */
export interface ChangelogWrites {
  readonly tail: ChangelogTail;
  /** A record was acknowledged. */
  onLogged(offset: number): void;
}

type Log = Changelog & ChangelogRange & { readonly committedEnd: number | undefined };

// Negative partitions in a store's offsets hold numbers that must be written atomically with the store.
/** The slot for a hash of the changelog's topic id, or NO_CHANGELOG. */
const TOPIC_ID = -1;
const NO_CHANGELOG = 0;
/** The slot that holds 1 while the store has entries that its changelog lacks. */
const IS_BACKFILLING = -2;
/** The slot for the time at which the store last had all records of a partition. */
const currentAtOf = (partition: number): number => -3 - partition;
/** The slots for the offsets and hashes of the last records that the store has of a partition. */
const tailOf = (partition: number, index: number): number => -(2 ** 30) - partition * TAIL_NUMBERS - index;

/**
 * The time at `currentAtOf` is saved only this often within the lifetime of a tombstone, so that an idle store is rarely
 * written.
 */
const SAVES_PER_TOMBSTONE = 100;
const RESTORED_BYTES_PER_COMMIT = 1024 * 1024;

export function offsetSumOf(offsets: ChangelogOffsets): number {
  let sum = 0;
  for (const partitions of offsets.values()) {
    for (const [partition, offset] of partitions) if (partition >= 0) sum += offset;
  }
  return sum;
}

export class TaskStores {
  followers: readonly Follower[] = [];
  private state: TaskState | undefined;
  private opening: Promise<void> | undefined;
  private pending = new Map<string, Map<number, number>>();
  /** Stores that must be rebuilt, with the reason. */
  private readonly outdated = new Map<string, string>();
  /** The changelog tails, by partition name. */
  private readonly tails = new Map<string, ChangelogTail>();
  /** The changelogs that have had records since the last commit. */
  private readonly grown = new Set<Changelog>();
  /**
   * The acknowledged end of each changelog. `writesTo` keeps each entry in a closure, so a record costs no lookup. The next
   * commit reads the entries.
   */
  private readonly written = new Map<Changelog, { end: number; hasGrown: boolean }>();
  /** Stores with entries from a time without a changelog. The entries are kept if the changelog turns out to be empty. */
  private readonly unlogged = new Set<string>();
  /** The offset of each store's changelog from which it has no committed record. */
  private readonly ends = new Map<string, number>();
  /** A hash of the id of the process that has last processed a record, if the task has stores without a changelog. */
  private writer: number | undefined;

  constructor(
    readonly taskId: string,
    readonly plans: readonly StorePlan[],
    readonly changelogs: readonly Changelog[],
    private readonly context: TaskContext,
  ) {}

  get uncommittedBytes(): number {
    return this.state?.uncommittedBytes ?? 0;
  }

  get failure(): Error | undefined {
    return this.state?.failure;
  }

  /** The offsets between the followers and the ends of the changelogs. */
  get lag(): number {
    return this.followers.reduce((sum, { lag }) => sum + lag, 0);
  }

  store(name: string): ByteStore {
    return this.state!.store(name);
  }

  snapshot(name: string): ReturnType<TaskState["snapshot"]> {
    return this.state!.snapshot(name);
  }

  async open(): Promise<void> {
    if (this.plans.length === 0) return;
    await (this.opening ??= this.context.directory!.openTask(this.taskId, this.plans).then((state) => {
      this.state = state;
      if (state.discarded === undefined) return;
      this.context.warn(
        "STATE_REBUILT",
        `The state of task ${this.taskId} is restored from the start: ${state.discarded}`,
      );
    }));
  }

  /**
   * Looks up how far each changelog must be read. An open transaction in a changelog may be the last commit of the previous
   * owner. One in a global table's topic is unrelated.
   */
  lookUpRanges(): Promise<ChangelogRange[]> {
    const { offsets, topics } = this.context;
    return Promise.all(
      this.changelogs.map(async (changelog) => {
        const { topic } = changelog;
        const range = await offsets.range(changelog);
        const target = this.taskId === GLOBAL ? await offsets.lastStable(changelog) : range.end;
        await offsets.confirmTopic(changelog, topics.get(topic)!.topicId);
        return { ...range, target, currentAtMs: await this.currentAtMs(changelog) };
      }),
    );
  }

  /**
   * Returns when the store last had all records, or 0 if that is unknown. A state directory of release 0.3 lacks that time. There, a
   * recent timestamp at or before the store's offset shows that all later records are recent too.
   */
  private async currentAtMs(changelog: Changelog): Promise<number> {
    const offset = this.state && this.offsetOf(changelog);
    if (offset === undefined) return 0;
    const savedMs = this.saved(changelog.store, currentAtOf(changelog.partition));
    const sinceMs = Math.ceil(Date.now() - this.context.tombstoneMs.get(changelog.topic)! / 2);
    if (savedMs !== undefined || sinceMs <= 0) return savedMs ?? 0;
    const first = await this.context.offsets.firstSince(changelog, sinceMs);
    return first >= 0 && first <= offset ? sinceMs : 0;
  }

  /** Discards the stores that cannot be continued, and starts to apply the changelogs to all. */
  follow(ranges: readonly ChangelogRange[], facts: StoreFacts | undefined, onError: (error: Error) => void): void {
    assert(this.followers.length === 0 && this.uncommittedBytes === 0, "a task restores over uncommitted state");
    const { changelogs, topics } = this.context;
    this.writer = facts?.writer;
    this.unlogged.clear();
    if (this.taskId !== GLOBAL) for (const store of this.plans) this.checkUnlogged(store);
    const logs = this.changelogs.map((changelog, i) => {
      const { topicId } = topics.get(changelog.topic)!;
      const entry = facts?.stores.find((each) => each.store === changelog.store.name && each.topicId === topicId);
      return { ...changelog, ...ranges[i]!, committedEnd: entry?.end };
    });
    for (const log of logs) this.discardIfStale(log);
    this.followers = logs.map((log) => this.followerOf(log, onError));
    for (const follower of this.followers) changelogs.add(follower, topics.get(follower.topic)!.topicId);
  }

  /** Whether the followers have reached the targets that `follow` was given. */
  get hasCaughtUp(): boolean {
    return this.followers.every(({ hasCaughtUp }) => hasCaughtUp);
  }

  unfollow(): void {
    for (const follower of this.followers) {
      follower.stop();
      this.context.changelogs.remove(follower);
    }
    this.followers = [];
  }

  /** Ends the restoration of an active task. Returns the records that the changelogs lack, which must be sent before any other. */
  activate(): Iterator<OutputRecord> | undefined {
    assert(this.hasCaughtUp, "a task runs before its stores are restored");
    for (const { changelog, position } of this.followers) {
      if (!this.unlogged.delete(changelog.store.name)) continue;
      this.setPosition(changelog, position);
      this.setOffset(changelog.store.name, IS_BACKFILLING, 1);
    }
    this.unfollow();
    this.commit();
    return this.missingRecords();
  }

  /** The entries of the stores whose changelogs are incomplete. */
  missingRecords(): Iterator<OutputRecord> | undefined {
    const incomplete = this.changelogs.filter(({ store }) => this.saved(store, IS_BACKFILLING) === 1);
    return incomplete.length === 0 ? undefined : this.backfill(incomplete);
  }

  /** Returns the writes of an active task, which has one partition of each changelog. */
  writesTo(topic: string): ChangelogWrites {
    const changelog = this.changelogs.find((each) => each.topic === topic)!;
    const tail = this.tails.get(nameOf(changelog))!;
    const written = { end: this.ends.get(changelog.store.name)!, hasGrown: false };
    this.written.set(changelog, written);
    const onLogged = (offset: number): void => {
      tail.onLogged(offset);
      written.hasGrown = true;
      if (offset < 0) return;
      if (offset < written.end) this.onTruncated(changelog, offset);
      written.end = offset + 1;
    };
    return { tail, onLogged };
  }

  /** Returns the facts for the commit in progress, whose changelog records have all been acknowledged. */
  prepareCommit(hasProcessed: boolean): StoreFacts {
    const { topics, directory } = this.context;
    if (hasProcessed)
      this.writer = this.plans.length > this.changelogs.length ? hashOf(directory!.processId) : undefined;
    for (const changelog of this.changelogs) this.setCurrentAt(changelog, Date.now());
    for (const [changelog, written] of this.written) {
      if (!written.hasGrown) continue;
      written.hasGrown = false;
      this.grown.add(changelog);
      this.ends.set(changelog.store.name, written.end);
      this.setOffset(changelog.store.name, changelog.partition, written.end);
    }
    const stores = this.changelogs.map(({ store: { name, layout }, topic }) => {
      return { store: name, layout, topicId: topics.get(topic)!.topicId, end: this.ends.get(name) };
    });
    return { writer: this.writer, stores };
  }

  commit(): void {
    for (const log of this.grown) {
      const numbers = this.tails.get(nameOf(log))!.toNumbers();
      numbers.forEach((value, index) => this.setOffset(log.store.name, tailOf(log.partition, index), value));
    }
    this.grown.clear();
    this.state?.commit(this.pending);
    if (this.pending.size > 0) this.pending = new Map();
  }

  rollback(): void {
    this.state?.rollback();
    this.written.clear();
    this.grown.clear();
    this.pending = new Map();
  }

  /** `open` may follow. */
  async close(): Promise<void> {
    await this.opening?.catch(() => undefined);
    const { state } = this;
    this.state = undefined;
    this.opening = undefined;
    await state?.close();
  }

  /**
   * Schedules a backfill of a truncated changelog. The store still agrees with the committed offsets, so its entries are valid.
   */
  private onTruncated({ store, topic, partition }: Changelog, offset: number): void {
    this.setOffset(store.name, IS_BACKFILLING, 1);
    this.context.warn(
      "STATE_LOST",
      `The changelog ${topic}-${partition} was truncated to offset ${offset}. ` +
        `The entries of store ${store.name} are written to it again, but keys whose deletion it has lost return when the store is restored.`,
    );
  }

  /**
   * Checks the entries that a store has from a time without a changelog. They are cleared if another instance has run the task
   * since.
   */
  private checkUnlogged(store: StorePlan): void {
    const { name, changelog } = store;
    if (changelog === undefined) this.setOffset(name, TOPIC_ID, NO_CHANGELOG);
    else if (this.wasLogged(store)) return;
    const [first] = this.store(name).range({});
    if (first === undefined) return;
    if (this.writer !== undefined && this.writer !== hashOf(this.context.directory!.processId)) {
      const message = `Store ${name} of task ${this.taskId} starts empty, because another instance has run the task since, without a changelog.`;
      this.context.warn("STATE_LOST", message);
      this.state!.clear(name);
    } else if (changelog !== undefined) this.unlogged.add(name);
  }

  private discardIfStale(log: Log): void {
    const { store, topic, partition } = log;
    const offset = this.offsetOf(log);
    if (offset === undefined) return;
    const isSameTopic = this.saved(store, TOPIC_ID) === this.topicHash(topic);
    const why = whyStale({ offset, isSameTopic, isComplete: this.isComplete(log, offset) }, log);
    const reason = this.outdated.get(store.name) ?? (why && `${topic}-${partition} ${why}`);
    this.outdated.delete(store.name);
    if (reason !== undefined) this.rebuild(store, reason);
  }

  /**
   * Whether the store has all committed records. If the commit names no end, one remaining offset can only be the marker of the
   * transaction that wrote the store.
   */
  private isComplete({ end, committedEnd }: Log, offset: number): boolean {
    const hasMarker = this.taskId !== GLOBAL && !this.context.output.holdsState;
    return offset >= (committedEnd ?? end - Number(hasMarker));
  }

  private followerOf(log: Log, onError: (error: Error) => void): Follower {
    const { store, topic, partition, start, end, target, committedEnd } = log;
    const { warn, wake, tombstoneMs } = this.context;
    const offset = this.offsetOf(log);
    const loss = lossIn(log, offset !== undefined);
    const damagedPartition = `${topic}-${partition}`;
    if (loss !== undefined) warn("STATE_LOST", `The changelog ${damagedPartition} ${loss}.`, { damagedPartition });
    const position = Math.max(offset ?? 0, start);
    if (!this.unlogged.has(store.name)) this.setPosition(log, position);
    if (offset === undefined) this.setCurrentAt(log, Date.now());
    this.ends.set(store.name, Math.min(end, committedEnd ?? end));
    const isCurrent = offset === undefined || this.isComplete(log, offset);
    const currentAtMs = isCurrent ? Infinity : log.currentAtMs;
    const length = offset === undefined ? 0 : TAIL_NUMBERS;
    const tail = new ChangelogTail(Array.from({ length }, (_, index) => this.saved(store, tailOf(partition, index))));
    this.tails.set(nameOf(log), tail);
    return new Follower(
      log,
      { position, logStart: start, tail, target, currentAtMs, tombstoneMs: tombstoneMs.get(topic)! },
      {
        warn,
        wake,
        onError,
        restore: (records, next) => this.restore(log, records, next),
        onCurrent: (timeMs) => this.setCurrentAt(log, timeMs),
        onOutdated: (reason) => {
          this.outdated.set(store.name, reason);
          onError(new RestartNeeded(`Store ${store.name} is outdated`));
        },
      },
    );
  }

  private restore(changelog: Changelog, records: readonly IncomingRecord[], position: number): void {
    const { store, topic, partition } = changelog;
    const last = records.at(-1);
    if (last !== undefined) {
      if (this.unlogged.delete(store.name)) {
        this.rebuild(store, `another instance has begun to write ${topic}-${partition}`);
        this.setPosition(changelog, position);
      }
      store.restore(this.store(store.name), records);
      this.tails.get(nameOf(changelog))!.onRestored(records);
      this.grown.add(changelog);
      this.context.counters.restored += records.length;
      this.ends.set(store.name, Math.max(this.ends.get(store.name)!, last.offset + 1));
    }
    this.setOffset(store.name, partition, position);
    if (this.uncommittedBytes >= RESTORED_BYTES_PER_COMMIT) this.commit();
  }

  private *backfill(changelogs: readonly Changelog[]): Iterator<OutputRecord> {
    for (const { store, topic, partition } of changelogs) {
      for (const entry of store.dump(this.store(store.name))) yield { topic, partition, ...entry };
      this.setOffset(store.name, IS_BACKFILLING, 0);
    }
  }

  private rebuild({ name }: StorePlan, reason: string): void {
    this.context.warn("STATE_REBUILT", `Store ${name} is restored from the start, because ${reason}.`);
    this.state!.clear(name);
  }

  private saved({ name }: StorePlan, partition: number): number | undefined {
    return this.state!.offsets().get(name)?.get(partition);
  }

  private wasLogged(store: StorePlan): boolean {
    return (this.saved(store, TOPIC_ID) ?? NO_CHANGELOG) !== NO_CHANGELOG;
  }

  private offsetOf({ store, partition }: Changelog): number | undefined {
    return this.wasLogged(store) ? this.saved(store, partition) : undefined;
  }

  private setPosition({ store, topic, partition }: Changelog, position: number): void {
    this.setOffset(store.name, TOPIC_ID, this.topicHash(topic));
    this.setOffset(store.name, partition, position);
  }

  private setCurrentAt({ store, topic, partition }: Changelog, timeMs: number): void {
    const ageMs = Math.abs(timeMs - (this.saved(store, currentAtOf(partition)) ?? 0));
    if (ageMs > this.context.tombstoneMs.get(topic)! / SAVES_PER_TOMBSTONE)
      this.setOffset(store.name, currentAtOf(partition), timeMs);
  }

  /** The offset that the next commit records. */
  private setOffset(store: string, partition: number, offset: number): void {
    const partitions = this.pending.get(store);
    if (partitions === undefined) this.pending.set(store, new Map([[partition, offset]]));
    else partitions.set(partition, offset);
  }

  private topicHash(topic: string): number {
    return hashOf(this.context.topics.get(topic)!.topicId);
  }
}

function hashOf(id: string): number {
  return createHash("sha256").update(id).digest().readUIntBE(0, 6);
}

/** Describes the records that a changelog has lost, or returns undefined if none are known to be lost. */
function lossIn({ store, start, end, committedEnd = 0 }: Log, hasLocalState: boolean): string | undefined {
  if (committedEnd > end)
    return `ends at offset ${end} instead of ${committedEnd}, so store ${store.name} lacks its last updates`;
  const neverExpires = readCleanupPolicy(store.changelog?.configs["cleanup.policy"]).onlyCompacts;
  const hasLostKeys = neverExpires ? start > 0 : committedEnd > 0 && start >= committedEnd;
  return hasLostKeys && !hasLocalState
    ? `starts at offset ${start}, so store ${store.name} may lack earlier keys`
    : undefined;
}
