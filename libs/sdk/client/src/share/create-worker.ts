// A job worker on a share group. This file decides which jobs are fetched, started and given back.
// States: new → running → stopping → stopped. While it stops or is paused, it fetches nothing.
//
// A job is a record that the broker has locked for this worker, and a *lease* is the jobs of one partition from one fetch. The worker has
// `concurrency` *slots*, and prefetches further jobs only while its jobs finish quickly. It starts jobs in *slices* of time, and yields to
// the event loop between them. A *lost* job is one whose lock has ended while it runs. The worker tries to *reclaim* that lock, so that the
// job does not run twice. A job that may have crashed a worker is a *suspect*, and starts through the `Quarantine`.
import { JobInterruptions } from "@moldau/extensions";
import { sleep, withinOrThrow } from "@moldau/timers";
import type { JobHandler, Worker, WorkerOptions } from "../api";
import { Waker } from "../consumer/waker";
import { isTracingEnabled } from "../opentelemetry";
import { timedOut } from "../retry";
import { JobRunner } from "./job-runner";
import type { Lease } from "./lease";
import { LoopWatch, TICK_MS } from "./loop-watch";
import { LostJobs } from "./lost-jobs";
import { giveBack, Quarantine } from "./quarantine";
import { declareQueue } from "./queue-record";
import { invalid, readWorkerOptions } from "./read-share-options";
import { RecentCount } from "./recent-count";
import type { RunningJob } from "./running-job";
import { ShareMember, type TakenRecord } from "./share-member";

const DEFAULT_PREFETCH_MAX = 1_000;
/** Kubernetes kills a pod 30 s after SIGTERM. */
const DEFAULT_STOP_TIMEOUT_MS = 25_000;
const PREFETCH_PERIOD_MS = 100;
/** Prefetching hides the time of a fetch. Any further job would only wait here, while other workers start newer ones. */
const PREFETCH_ROUND_TRIPS = 4;
/** Prefetched jobs go back to the queue when all slots have been busy for `STALL_MS`, or after `PREFETCHED_MS`. */
const STALL_MS = 10;
const PREFETCHED_MS = 500;
/** In Apache Kafka, returning a prefetched job uses up an attempt, so surplus jobs are returned only after this time. */
const SURPLUS_MS = 5_000;
/** For the same reason, jobs of Apache Kafka that are already acquired may start for this long after a stop. */
const DRAIN_MS = 1_000;
/** Handlers that never wait for I/O would otherwise keep the event loop from renewing locks. */
const SLICE_MS = 20;
/**
 * A handler that blocks the event loop for this share of the lock duration is followed by a pause of at most the same
 * share. Without the pause, a session could send only one request for each such job, and its locks would expire.
 */
const BLOCKING_SHARE = 1 / 10;
/** A worker whose handlers have blocked it requests longer locks, up to this limit, or as `jobTimeoutMs` allows. */
const LEARNED_LOCK_MS_MAX = 600_000;
const INT32_MAX = 0x7fff_ffff;

/** Creates a worker that runs the records of topics as jobs, as a member of a share group. It connects in `run`. */
export function createWorker<K = Uint8Array | null, V = Uint8Array | null>(options: WorkerOptions<K, V>): Worker<K, V> {
  return new ShareWorker(readWorkerOptions(options));
}

class ShareWorker<K, V> implements Worker<K, V> {
  private readonly member: ShareMember;
  private readonly concurrency: number;
  private state: "new" | "running" | "stopping" | "stopped" = "new";
  private isPaused = false;
  private readonly runner: JobRunner;
  private readonly quarantine: Quarantine;
  private readonly lostJobs = new LostJobs();
  private readonly loop = new LoopWatch();
  /** Jobs that have waited for a lost job. They start first. */
  private readonly unblocked: TakenRecord[] = [];
  /** Jobs that were accepted, by their start time, so that slow jobs are no longer recent when they are counted. */
  private readonly quickJobs = new RecentCount(PREFETCH_PERIOD_MS);
  private lastStartMs = 0;
  private isStarting = false;
  private stallTimer: NodeJS.Timeout | undefined;
  private sliceEndMs = 0;
  private isYielding = false;
  private stoppedAtMs = Infinity;
  private fatalError: Error | undefined;
  private warnedOf: Error | undefined;
  private readonly waker = new Waker();
  private finished: Promise<void> = Promise.resolve();

  constructor(private readonly options: WorkerOptions<K, V>) {
    this.concurrency = options.concurrency ?? 1;
    this.member = new ShareMember(
      { ...options, renewLocks: true },
      {
        recordsWanted: () => (this.fetchesJobs ? this.freeSlots : 0),
        prefetchWanted: () => this.prefetchWanted(performance.now()),
        onFetched: () => {
          this.runner.isTracing = isTracingEnabled();
          this.beginSlice();
        },
        onFatal: (error) => this.stop(error),
        onAcknowledgementFailed: (error) => {
          if (error === this.warnedOf || this.state === "stopped") return;
          this.warnedOf = error;
          this.member.warn(`finished jobs may run again: ${error.message}`);
        },
      },
      {
        terms: () => ({ takesSuspect: this.quarantine.hasRoom(performance.now()), extraLockMs: this.extraLockMs }),
        onLocksLost: () => this.onLocksLost(),
        reclaimable: (at) => this.lostJobs.reclaimable(at),
        onReclaimed: (lease) => this.onReclaimed(lease),
      },
    );
    const { member, loop } = this;
    this.runner = new JobRunner(options, { member, loop, onEnded: (job, isAccepted) => this.onEnded(job, isAccepted) });
    this.quarantine = new Quarantine({
      runningCount: () => this.runner.running.size,
      takesJobs: () => this.takesJobs,
      settle: () => member.settle(),
      start: (taken) => this.runner.start(taken, performance.now()),
      onChanged: () => this.startJobs(),
    });
  }

  async run(handle: JobHandler<K, V>): Promise<void> {
    if (typeof handle !== "function")
      throw invalid(`run: expected a function that handles a job, not ${typeof handle}`);
    if (this.state !== "new") throw invalid("run: a worker runs only once; create another one");
    this.runner.setHandler(this.options, handle);
    this.state = "running";
    this.finished = this.work();
    await this.finished;
    if (this.fatalError !== undefined) throw this.fatalError;
  }

  pause(): void {
    this.isPaused = true;
    this.returnJobs();
  }

  resume(): void {
    this.isPaused = false;
    this.member.wake();
  }

  async close(): Promise<void> {
    if (this.state === "new") this.state = "stopped";
    this.stop();
    await this.finished;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /**
   * Subscribes and runs until the worker is stopped. It then waits for the running jobs, up to `stopTimeoutMs`, and leaves
   * the group.
   */
  private async work(): Promise<void> {
    const { signal, topics, stopTimeoutMs = DEFAULT_STOP_TIMEOUT_MS } = this.options;
    const workload = declareQueue(this.options);
    const stop = (): void => this.stop();
    const leaveQuarantine = this.quarantine.join();
    signal?.addEventListener("abort", stop);
    if (signal?.aborted) stop();
    else this.member.subscribe(topics).catch((error: Error) => this.stop(error));
    while (this.state === "running") {
      const keptPerBroker = this.isPaused ? 0 : this.concurrency;
      this.member.releaseSurplus({ beforeMs: performance.now() - SURPLUS_MS, keptPerBroker });
      await this.waker.sleep(TICK_MS);
      this.beginSlice();
    }
    signal?.removeEventListener("abort", stop);
    for (let leftMs; (leftMs = this.stoppedAtMs + stopTimeoutMs - performance.now()) > 0;) {
      const mayStartMore =
        performance.now() < this.stoppedAtMs + DRAIN_MS && (this.member.isFetchingForGood || this.isYielding);
      if (this.runner.running.size === 0 && !mayStartMore) break;
      await this.waker.sleep(Math.min(leftMs, TICK_MS));
      this.loop.noteAlive(performance.now());
      this.member.wake();
    }
    if (this.runner.running.size > 0) {
      this.member.warn(
        `jobs still running after stopTimeoutMs (${stopTimeoutMs}) are released: ${this.runner.running.size}`,
      );
    }
    // This ends the drain period, so that `startJobs` starts nothing more.
    this.stoppedAtMs = -Infinity;
    leaveQuarantine();
    await Promise.all([this.member.close(), workload.close({ isClean: this.fatalError === undefined })]);
    this.state = "stopped";
  }

  private stop(error?: Error): void {
    if (this.state !== "running") return;
    this.state = "stopping";
    this.fatalError = error;
    this.stoppedAtMs = performance.now();
    this.returnJobs();
    this.runner.announceStop();
    this.waker.wake();
  }

  private get takesJobs(): boolean {
    return this.state === "running" && !this.isPaused;
  }

  private get fetchesJobs(): boolean {
    return this.takesJobs && !this.quarantine.isExclusive;
  }

  private get freeSlots(): number {
    return this.concurrency - this.runner.running.size;
  }

  /**
   * How much longer than the group's setting the locks should last: twice the longest block of the event loop, or
   * `jobTimeoutMs`.
   */
  private get extraLockMs(): number {
    const learnedMs = Math.min(Math.ceil(2 * this.loop.longestMs), LEARNED_LOCK_MS_MAX);
    return Math.min(Math.max(learnedMs, this.options.jobTimeoutMs ?? 0), INT32_MAX);
  }

  /**
   * Returns how many jobs to fetch beyond the free slots: as many as this worker has recently finished in
   * `PREFETCH_ROUND_TRIPS` round trips.
   */
  private prefetchWanted(nowMs: number): number {
    if (!this.fetchesJobs || (this.freeSlots === 0 && nowMs - this.lastStartMs >= STALL_MS)) return 0;
    const share = Math.min(1, (PREFETCH_ROUND_TRIPS * this.member.roundTripMs) / PREFETCH_PERIOD_MS);
    return Math.min(Math.ceil(share * this.quickJobs.at(nowMs)), this.options.prefetchMax ?? DEFAULT_PREFETCH_MAX);
  }

  private beginSlice(): void {
    const nowMs = performance.now();
    this.loop.noteAlive(nowMs);
    this.sliceEndMs = nowMs + SLICE_MS;
    this.member.returnUnread(nowMs - PREFETCHED_MS);
    this.startJobs(nowMs);
  }

  /** Starts fetched jobs until the slots are full or the slice is over. */
  private startJobs(nowMs = performance.now()): void {
    if (this.isStarting) return;
    this.isStarting = true;
    this.quarantine.check(nowMs);
    if (!this.fetchesJobs) this.returnJobs();
    while (!this.isYielding && !this.isPaused && this.freeSlots > 0 && !this.quarantine.isExclusive) {
      if (nowMs >= this.stoppedAtMs + DRAIN_MS) break;
      if (nowMs >= this.sliceEndMs) {
        this.yieldUntil(new Promise((resolve) => setImmediate(resolve)));
        break;
      }
      const taken = this.unblocked.shift() ?? this.member.take(nowMs);
      if (taken === undefined) break;
      this.admit(taken, nowMs);
      nowMs = performance.now();
      this.keepLocks(taken.lease, nowMs);
    }
    this.isStarting = false;
    if (this.stallTimer === undefined) this.watchPrefetched(nowMs);
    if (this.state !== "running") this.waker.wake();
    else if (!this.isYielding) this.member.wake();
  }

  /** Starts a job, unless its lock is lost, or an earlier run of it in this worker is still going on or has succeeded. */
  private admit(taken: TakenRecord, nowMs: number): void {
    const { lease, record, interruptions } = taken;
    if (lease.lostBy !== undefined || this.lostJobs.holdsBack(taken)) return;
    if (this.lostJobs.takeSuccess(taken)) return lease.acknowledge(record.offset, "accept");
    // The lock may be old, and the handler may block the event loop, so a requested renewal is sent first.
    if (lease.renewal === "requested") this.member.renewAtOnce(nowMs);
    this.lastStartMs = nowMs;
    if (interruptions >= JobInterruptions.suspect) this.quarantine.admit(taken, nowMs);
    else this.runner.start(taken, nowMs);
  }

  private onEnded(job: RunningJob, isAccepted: boolean): void {
    const { taken } = job;
    const nowMs = performance.now();
    this.loop.noteJobEnded(nowMs);
    if (isAccepted) this.quickJobs.add(job.startedMs);
    if (taken.lease.lostBy !== undefined || taken.lease.isExpired(nowMs)) {
      if (isAccepted && !job.hasSeenAbort) this.lostJobs.noteSuccess(taken);
      for (const waiting of this.lostJobs.end(job)) {
        if (this.lostJobs.takeSuccess(waiting)) waiting.lease.acknowledge(waiting.record.offset, "accept");
        else this.unblocked.push(waiting);
      }
    }
    this.quarantine.onEnded(taken);
    this.keepLocks(taken.lease, nowMs);
    this.startJobs(nowMs);
  }

  /**
   * If handlers have blocked the event loop for long, renews the locks and pauses the start of jobs. Call it after a handler
   * has run.
   */
  private keepLocks({ lockMs }: Lease, nowMs: number): void {
    if (this.loop.blockedMs(nowMs) < lockMs * BLOCKING_SHARE) return;
    this.member.returnUnread();
    this.member.renewAtOnce(nowMs);
    if (this.isYielding) return;
    this.yieldUntil(this.secureLocks(nowMs + lockMs * BLOCKING_SHARE));
  }

  /** Following a change of leader takes several requests, which must not each wait for a blocking handler. */
  private async secureLocks(untilMs: number): Promise<void> {
    await withinOrThrow(untilMs - performance.now(), this.member.settle(), () => timedOut("acknowledge"));
    while (this.lostJobs.awaitsReclaim && performance.now() < untilMs) await sleep(STALL_MS);
  }

  private yieldUntil(end: Promise<unknown>): void {
    this.isYielding = true;
    const proceed = (): void => {
      this.isYielding = false;
      this.beginSlice();
    };
    end.then(proceed, proceed);
  }

  /** A worker that cannot start its acquired jobs soon leaves them to others. */
  private watchPrefetched(nowMs: number): void {
    this.stallTimer = undefined;
    if (!this.member.hasReturnable) return;
    const isBusy = this.freeSlots === 0 || !this.fetchesJobs;
    if (isBusy && this.prefetchWanted(nowMs) === 0) this.member.returnUnread();
    else this.stallTimer = setTimeout(() => this.watchPrefetched(performance.now()), STALL_MS / 2);
  }

  private returnJobs(): void {
    for (const taken of this.unblocked.splice(0)) giveBack(taken);
    this.member.returnUnread();
  }

  private onLocksLost(): void {
    for (const job of [...this.runner.running]) {
      const { lostBy } = job.taken.lease;
      if (lostBy === undefined) continue;
      this.lostJobs.add(job);
      this.runner.abort(job, lostBy);
    }
  }

  /** Handles the jobs of a reclaimed lease. A reclaimed job needs no slot of its own, because it waits for its first run. */
  private onReclaimed(lease: Lease): void {
    for (let record; (record = lease.take()) !== undefined;) {
      const taken = { record, lease, interruptions: lease.interruptions };
      if (this.lostJobs.takeSuccess(taken)) lease.acknowledge(record.offset, "accept");
      else if (!this.lostJobs.holdsBack(taken)) giveBack(taken);
    }
  }
}
