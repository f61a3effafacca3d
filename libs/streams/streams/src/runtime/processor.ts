// Processes, commits and rolls back the tasks of all topologies. The engine calls one method at a time.
//
// All tasks share one transaction. If it is lost for any reason, every task that has done work in it starts again from the cluster's
// committed state. The same steps are correct if the commit has in fact succeeded: the task then restores the tail of its changelog.
import { addTo, assert, hasCode, KafkaError } from "@moldau/base";
import { type Admin, type GroupMember, KafkaClientError, LogTruncationError } from "@moldau/client";
import { StateStoreError } from "@moldau/state-store";
import { SchemaNotLoaded } from "@moldau/topology";
import { asError, findCause, isTransient, RestartNeeded } from "../errors";
import type { SharedReader } from "../reading/shared-reader";
import type { RuntimeSettings } from "../settings";
import { ActiveTask } from "../tasks/active-task";
import type { LocalTask } from "../tasks/local-task";
import type { Output } from "../tasks/output";
import { outlastOutage, type TaskContext } from "../tasks/task-context";
import { attributed, commit, TaskError, throwFailures } from "./commit";
import type { HostedTopology } from "./hosted-topology";
import { type Alarm, Pace, SLICE_MS } from "./scheduling";
import { flushUnlessStalled } from "./stalled-writes";
import type { Timeouts } from "./timeouts";

export interface ProcessorServices {
  readonly settings: RuntimeSettings;
  readonly admin: Admin;
  readonly timeouts: Timeouts;
  readonly output: Output;
  readonly sources: SharedReader;
  readonly changelogs: SharedReader;
  readonly alarm: Alarm;
  /** Aborted when the runtime begins to stop. */
  readonly signal: AbortSignal;
  readonly warn: TaskContext["warn"];
  member(): GroupMember;
  /** The tasks of this topology have stopped. */
  onFailed(topology: HostedTopology, error: Error): void;
}

/** With a backlog, tasks work this many times as long as the last commit took, up to `SPACED_MS_MAX`. */
const WORK_PER_COMMIT = 9;
const SPACED_MS_MAX = 2000;
/**
 * The highest rate, in records per second, at which a topology commits early. Early commits would defeat the caches of a busier
 * topology, and its records rarely wait, because most upstream tasks soon send another record.
 */
const EARLY_RATE_MAX = 200;
const IDLE_MS = 200;
/** The sleep while the producer's buffer is full. It is short, because responses free the buffer without waking the loop. */
const BUFFER_FULL_MS = 1;

export class Processor {
  private entries: { task: LocalTask; topology: HostedTopology }[] = [];
  private active: ActiveTask[] = [];
  private next = 0;
  /** The tasks that remain in the current round. */
  private unvisited = 0;
  private readonly earlyCommits = new Pace({ gapMs: 5, intervalMs: 100, burst: 8 });
  private lastCommit = { endedMs: -Infinity, tookMs: 0 };
  /** open → committing → open; from both → rolledBack → open. During shutdown, rolledBack is final. */
  private state: "open" | "committing" | "rolledBack" = "open";

  constructor(private readonly services: ProcessorServices) {}

  /** Updates the list of tasks after topologies or their tasks have changed, and divides the cache among them. */
  setTopologies(topologies: Iterable<HostedTopology>): void {
    this.setEntries(
      [...topologies].flatMap((topology) => topology.tasks?.all().map((task) => ({ task, topology })) ?? []),
    );
    const usesCache = ({ subtopology }: ActiveTask): boolean => subtopology.usesCache;
    const share = this.services.settings.cacheBytesMax / this.active.filter(usesCache).length;
    for (const { tasks, options } of new Set(this.entries.map(({ topology }) => topology))) {
      const caching = tasks!.active().filter(usesCache);
      const bytesMax = Math.floor(Math.min(share, (options.cacheBytesMax ?? Infinity) / caching.length));
      for (const task of caching) task.resizeCache(bytesMax);
    }
  }

  get hasUncommittedWork(): boolean {
    return this.state !== "rolledBack" && this.active.some(({ isDirty }) => isDirty);
  }

  /** Works for one time slice, and commits if that is due. Returns how long the loop may sleep. */
  async step({ mayProcess, mayCommit }: { mayProcess: boolean; mayCommit: boolean }): Promise<number> {
    try {
      const { settings, output } = this.services;
      output.refill();
      const isOverfull = (): boolean =>
        output.heldBytes >= settings.uncommittedBytesMax ||
        this.active.reduce((sum, { stores }) => sum + stores.uncommittedBytes, 0) >= settings.uncommittedBytesMax;
      // Only a commit frees the memory of uncommitted work.
      const hasRoom = (): boolean => mayCommit || !isOverfull();
      const mayWork = mayProcess && this.state === "open" && hasRoom();
      const isBusy = this.work(mayWork);
      let sleepMs = output.isFull ? BUFFER_FULL_MS : IDLE_MS;
      if (mayCommit && this.state === "open" && this.hasUncommittedWork) {
        const regularMs = this.lastCommit.endedMs + this.commitIntervalMs(isBusy);
        const leftMs = Math.min(regularMs, isBusy ? Infinity : this.earlyCommitMs()) - performance.now();
        if (leftMs <= 0 || isOverfull()) return await this.commit().then(() => 0);
        sleepMs = Math.min(sleepMs, leftMs);
      }
      if (isBusy) return 0;
      const nowMs = Date.now();
      for (const { task, topology } of mayWork ? this.entries : []) {
        if (isRunnable(topology)) sleepMs = Math.min(sleepMs, task.deadlineMs - nowMs);
      }
      return Math.max(1, sleepMs);
    } catch (error) {
      await this.recover(error);
      return 0;
    }
  }

  /** Afterwards no task has uncommitted work: it was committed or rolled back. */
  async settle(): Promise<void> {
    try {
      // A commit that has not ended has stopped the engine.
      while (this.state === "open" && this.hasUncommittedWork) await this.commit();
    } catch (error) {
      await this.recover(error);
    }
  }

  /** Call it before a rollback that a timeout may have caused. */
  extendTimeoutsIfBlocked(): void {
    const message = this.hasUncommittedWork ? this.services.timeouts.onWorkLost(performance.now()) : undefined;
    if (message !== undefined) this.services.warn("BLOCKED", message);
  }

  /** Discards all uncommitted work, and restarts the tasks that had any, and those in `also`. */
  async rollBack(also: readonly LocalTask[] = [], whileStopped?: () => Promise<void>): Promise<void> {
    const { output, signal, warn } = this.services;
    const dirty = this.active.filter(({ isDirty }) => isDirty);
    const stopped = new Set([...dirty, ...also]);
    for (const task of stopped) task.stop();
    await whileStopped?.();
    if (dirty.length > 0 || this.state === "committing") {
      this.state = "rolledBack";
      await output.replace();
      if (signal.aborted) return;
      await outlastOutage(() => output.open(), signal, warn).catch((error: unknown) => {
        if (!signal.aborted) throw error;
      });
      if (signal.aborted) return;
      this.state = "open";
    }
    for (const { task } of this.entries) if (stopped.has(task)) task.start();
  }

  /** Returns whether work may remain. A round delivers records once and then visits each task, in as many slices as it takes. */
  private work(mayProcess: boolean): boolean {
    const { sources, changelogs, output } = this.services;
    const { entries } = this;
    const endMs = performance.now() + SLICE_MS;
    for (;;) {
      // A round is interrupted only after a task has done work.
      let isBusy = this.unvisited > 0;
      if (!isBusy) {
        isBusy = changelogs.deliver(performance.now());
        if (sources.deliver(performance.now())) isBusy = true;
        this.unvisited = entries.length;
      }
      const nowMs = Date.now();
      while (this.unvisited > 0) {
        this.unvisited--;
        this.next = (this.next + 1) % entries.length;
        const { task, topology } = entries[this.next]!;
        if (task.failure !== undefined) throwFailures(entries.map((entry) => entry.task));
        const mayRun = mayProcess && isRunnable(topology) && !output.isFull;
        if (!attributed(task, () => task.step(nowMs, mayRun))) continue;
        isBusy = true;
        if (performance.now() >= endMs) return true;
      }
      if (!isBusy) return false;
      if (performance.now() >= endMs) return true;
    }
  }

  private async commit(): Promise<void> {
    const { settings, timeouts, output, admin, alarm, signal } = this.services;
    assert(this.state === "open", `a commit begins in the state ${this.state}`);
    this.state = "committing";
    const groups = new Map<string, ActiveTask[]>();
    const topologies = new Set<HostedTopology>();
    for (const { task, topology } of this.entries) {
      if (!(task instanceof ActiveTask) || !task.isDirty) continue;
      const { applicationId } = topology.plan;
      addTo(groups, applicationId, task);
      topologies.add(topology);
    }
    const isAwaited = this.active.some((task) => task.isAwaited);
    const startedMs = performance.now();
    const hasTaken = (share: number): boolean => performance.now() - startedMs > share * timeouts.transactionMs;
    await commit(groups, {
      output,
      admin,
      member: this.services.member(),
      beforeCommit: settings.beforeCommit,
      awaitFlush: (flushed) => flushUnlessStalled(flushed, admin, [...topologies]),
      sleepUntil: (timeMs) => alarm.sleep(Math.min(IDLE_MS, timeMs - Date.now())),
      isSlow: () => hasTaken(1 / 3),
      isOverdue: () => (settings.isExactlyOnce || signal.aborted) && hasTaken(1),
    });
    for (const { counters } of topologies) counters.commits++;
    const endedMs = performance.now();
    this.state = "open";
    timeouts.onCommitted(endedMs);
    if (isAwaited) this.earlyCommits.count(endedMs);
    for (const task of this.active) if (task.hasNewSources) task.requestCommit();
    this.lastCommit = { endedMs, tookMs: endedMs - startedMs };
  }

  /**
   * Returns the time of a commit before the regular one, or Infinity if none is needed. Downstream tasks learn only from a
   * commit that a task has no backlog, so each repartition would otherwise add up to one commit interval of latency.
   */
  private earlyCommitMs(): number {
    const isAwaited = ({ task, topology }: Processor["entries"][number]): boolean =>
      task instanceof ActiveTask && task.isAwaited && !task.hasBacklog && topology.rate <= EARLY_RATE_MAX;
    if (!this.services.settings.commitsEarly || !this.entries.some(isAwaited)) return Infinity;
    return Math.max(this.earlyCommits.nextMs, this.lastCommit.endedMs + this.lastCommit.tookMs);
  }

  /** Tasks stand still during a commit. With a backlog, slow commits are therefore spaced out, which lowers the latency as well. */
  private commitIntervalMs(isBusy: boolean): number {
    const { commitIntervalMs, transactionTimeoutMs } = this.services.settings;
    const spacedMs = Math.min(WORK_PER_COMMIT * this.lastCommit.tookMs, SPACED_MS_MAX, transactionTimeoutMs / 4);
    if (spacedMs <= commitIntervalMs) return commitIntervalMs;
    const hasBacklog =
      isBusy || this.services.output.isFull || this.active.some((task) => task.isDirty && task.hasBacklog);
    return hasBacklog ? spacedMs : commitIntervalMs;
  }

  /**
   * Rolls back after an error, and restarts or fails the affected tasks. Rejects if the error concerns all topologies and is
   * permanent.
   */
  private async recover(thrown: unknown): Promise<void> {
    const error = thrown instanceof TaskError ? thrown.cause : asError(thrown);
    const entry = this.entries.find(({ task }) => thrown instanceof TaskError && task === thrown.task);
    if (isTransient(error)) this.extendTimeoutsIfBlocked();
    if (entry === undefined || (error instanceof KafkaClientError && error.remedy !== undefined)) {
      if (!isTransient(error)) throw error;
      this.services.warn("ROLLED_BACK", `Uncommitted work is repeated: ${causeOf(error).message}`);
      return this.rollBack(entry === undefined ? [] : [entry.task]);
    }
    const { task, topology } = entry;
    // Active tasks keep references to the global stores, so they restart together with the global task.
    const affected = task.role === "global" ? topology.tasks!.all() : [task];
    if (findCause(error, StateStoreError)?.code === "DAMAGED")
      return this.rollBack(affected, () => task.stores.close());
    if (error instanceof LogTruncationError)
      topology.warn("ROLLED_BACK", `Uncommitted work is repeated: ${error.message}`);
    if (
      error instanceof RestartNeeded ||
      hasCode(error, KafkaError.OFFSET_OUT_OF_RANGE, KafkaError.INCONSISTENT_TOPIC_ID)
    ) {
      // The next start finds out what has happened, and reports it.
      return this.rollBack(affected);
    }
    task.missingSchema = findCause(error, SchemaNotLoaded);
    if (task.missingSchema || (isTransient(error) && !hasCode(error, KafkaError.CORRUPT_MESSAGE))) {
      topology.warn("ROLLED_BACK", `Uncommitted work is repeated: ${error.message}`);
      return this.rollBack(affected);
    }
    await this.rollBack(topology.tasks!.all(), () => {
      this.setEntries(this.entries.filter((other) => other.topology !== topology));
      return Promise.resolve(this.services.onFailed(topology, error));
    });
  }

  private setEntries(entries: Processor["entries"]): void {
    this.entries = entries;
    this.unvisited = 0;
    this.active = entries.map(({ task }) => task).filter((task) => task instanceof ActiveTask);
  }
}

function isRunnable({ isPaused, isLive, tasks }: HostedTopology): boolean {
  return !isPaused && isLive && tasks?.hasGlobalState === true;
}

/** Removes the advice that a transactional producer adds to its errors. That advice is meant for the runtime, not for the user. */
function causeOf(error: KafkaClientError): Error {
  return error.remedy !== undefined && error.cause instanceof Error ? error.cause : error;
}
