// Runs the schedules that one process declares for one topic. They share a reader of the log and a timer. The process that wrote a
// schedule last sends its next job first, which only avoids conflicts: a transaction is safe for any number of processes.
//
// The timer runs a *scan*, which queues the schedules that have something to do. A few workers serve that queue. Separately, a
// *round* every `ROUND_MS` reads the log, and publishes the claims of schedules that another process declares differently
// (`contest.ts`).
import { timerMs } from "@moldau/base";
import type { ProducerOptions } from "../api";
import type { Cluster } from "../cluster";
import { BufferedProducer } from "../producer/buffered-producer";
import { pause } from "../retry";
import { type Claim, ROUND_MS } from "./contest";
import { type Instance, LocalSchedule, reasonOf, type Surroundings } from "./local-schedule";
import type { ScheduleClock } from "./schedule-clock";
import { ScheduleLog } from "./schedule-log";
import { TRANSACTIONS_MAX, type TransactionSlots } from "./transaction-slots";

/** The other processes leave an occurrence to the last writer for one to three times this long. */
const TAKEOVER_MS = 1_000;
/** Each scan visits all schedules, so their retries are grouped. */
const SCAN_INTERVAL_MS_MIN = 50;

/** What the schedules of one process share, if they have the same client options. */
export interface Shared {
  readonly cluster: Cluster;
  readonly producerOptions: ProducerOptions;
  readonly clock: ScheduleClock;
  readonly writer: string;
  readonly transactions: TransactionSlots;
}

interface Entry {
  readonly schedule: LocalSchedule;
  /** The number of instances, including those that are starting. */
  users: number;
  /** The instances that have yet to store their declaration. */
  starts: readonly Start[];
  /** Whether it is queued or being served. The tasks of a schedule run in turn, because they use one transactional id. */
  isBusy: boolean;
}

interface Start {
  readonly instance: Instance;
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
}

const NO_STARTS: readonly Start[] = [];

export class TopicScheduler implements Surroundings {
  readonly log: ScheduleLog;
  readonly producerOptions: ProducerOptions;
  readonly clock: ScheduleClock;
  readonly writer: string;
  private readonly entries = new Map<string, Entry>();
  /**
   * The waiting entries, with the time at which each was queued, on the monotonic clock. A pending call for each would need far
   * more memory.
   */
  private readonly queue = new Map<Entry, number>();
  private workers = 0;
  private readonly closing = new AbortController();
  private readonly takeoverDelayMs = TAKEOVER_MS * (1 + 2 * Math.random());
  /** The last occurrence that another process has sent, of any schedule. */
  private sentByOther = { occurrenceMs: Infinity, sentMs: 0 };
  private claimProducer: BufferedProducer | undefined;
  private rounds: Promise<void> | undefined;
  private timer: { handle: NodeJS.Timeout; atMs: number } | undefined;
  /** The times of the last scan and of the last failed step, on the monotonic clock. */
  private scannedMs = -Infinity;
  private failedMs = -Infinity;

  constructor(
    private readonly shared: Shared,
    topic: string,
  ) {
    this.producerOptions = shared.producerOptions;
    this.clock = shared.clock;
    this.writer = shared.writer;
    this.log = new ScheduleLog(shared.cluster, topic, {
      onSchedule: (name, { offset, timestampMs }) => {
        const occurrenceMs = this.entries.get(name)?.schedule.onRecord(offset);
        if (occurrenceMs === undefined) return;
        this.sentByOther = { occurrenceMs, sentMs: Math.min(timestampMs, this.clock.read().nowMs) };
      },
      onClaim: (claim) => this.entries.get(claim.name)?.schedule.onClaim(claim),
      onReset: () => this.entries.forEach(({ schedule }) => schedule.onReset()),
    });
  }

  get isUnused(): boolean {
    return this.entries.size === 0;
  }

  /** Resolves when the declaration is stored. `stop` must follow, also after a rejection. */
  start(instance: Instance): Promise<void> {
    const entry = this.entryOf(instance.name);
    entry.users++;
    return new Promise((resolve, reject) => {
      this.log.create().then(() => {
        entry.starts = entry.starts.concat({ instance, resolve, reject });
        if (!entry.isBusy) this.enqueue(entry);
      }, reject);
    });
  }

  /** Takes effect at once, and resolves when the instance can send no further job. */
  async stop(instance: Instance): Promise<void> {
    const entry = this.entries.get(instance.name)!;
    entry.schedule.stop(instance);
    if (--entry.users === 0) this.entries.delete(instance.name);
    if (this.isUnused) {
      this.closing.abort();
      clearTimeout(this.timer?.handle);
      void this.claimProducer?.detach().catch(() => undefined);
    }
    await entry.schedule.writing;
  }

  /**
   * Returns when this process sends an occurrence that the last writer has not sent. A writer with many schedules for one
   * time needs longer, so the delay counts from its last job until it has passed that time.
   */
  takeoverMs(occurrenceMs: number): number {
    const { sentByOther } = this;
    const fromMs = sentByOther.occurrenceMs <= occurrenceMs ? Math.max(occurrenceMs, sentByOther.sentMs) : occurrenceMs;
    return fromMs + this.takeoverDelayMs;
  }

  private entryOf(name: string): Entry {
    const known = this.entries.get(name);
    if (known !== undefined) return known;
    const entry = { schedule: new LocalSchedule(name, this), users: 0, starts: NO_STARTS, isBusy: false };
    this.entries.set(name, entry);
    return entry;
  }

  private enqueue(entry: Entry): void {
    entry.isBusy = true;
    this.queue.set(entry, performance.now());
    if (this.workers < TRANSACTIONS_MAX) void this.work();
  }

  /** Serves the queue until it is empty. The iteration of a Map includes the entries that are added meanwhile. */
  private async work(): Promise<void> {
    this.workers++;
    for (const [entry, queuedAtMs] of this.queue) {
      this.queue.delete(entry);
      await this.shared.transactions.run(() => this.serve(entry, queuedAtMs));
      entry.isBusy = false;
      if (entry.starts.length > 0) this.enqueue(entry);
      else this.scanAfter(entry.schedule.waitMs(this.clock.read()));
    }
    this.workers--;
  }

  /** Stores the declaration of the next starting instance, or else runs a step of the schedule. Never rejects. */
  private async serve(entry: Entry, queuedAtMs: number): Promise<void> {
    const [start, ...later] = entry.starts;
    if (start === undefined) return this.step(entry.schedule, queuedAtMs);
    entry.starts = later.length > 0 ? later : NO_STARTS;
    try {
      await entry.schedule.start(start.instance);
      this.rounds ??= this.runRounds();
      start.resolve();
    } catch (error) {
      start.reject(error);
    }
  }

  /**
   * Sets the timer for the next scan, unless an earlier one is set. It waits at most one round, so that a change of the
   * clock is noticed.
   */
  private scanAfter(waitMs: number): void {
    const nowMs = performance.now();
    const atMs = Math.max(nowMs + Math.min(waitMs, ROUND_MS), this.scannedMs + SCAN_INTERVAL_MS_MIN);
    if (this.closing.signal.aborted || (this.timer !== undefined && this.timer.atMs <= atMs)) return;
    clearTimeout(this.timer?.handle);
    this.timer = { handle: setTimeout(() => this.scan(), timerMs(Math.max(0, Math.ceil(atMs - nowMs)))), atMs };
  }

  private scan(): void {
    const reading = this.clock.read();
    this.timer = undefined;
    this.scannedMs = reading.monotonicMs;
    let nextWaitMs = Infinity;
    for (const entry of this.entries.values()) {
      if (entry.isBusy) continue;
      const waitMs = entry.schedule.waitMs(reading);
      if (waitMs > 0) nextWaitMs = Math.min(nextWaitMs, waitMs);
      else this.enqueue(entry);
    }
    this.scanAfter(nextWaitMs);
  }

  private async step(schedule: LocalSchedule, queuedAtMs: number): Promise<void> {
    // Time in the queue makes no occurrence count as missed, unless a step has failed meanwhile, which indicates an outage.
    const queuedMs = this.failedMs >= queuedAtMs ? 0 : performance.now() - queuedAtMs;
    if (!(await schedule.step(queuedMs))) this.failedMs = performance.now();
  }

  private async runRounds(): Promise<void> {
    const { signal } = this.closing;
    let hasFailed = false;
    for (;;) {
      const startedMs = performance.now();
      await pause(ROUND_MS, signal);
      if (signal.aborted) return;
      try {
        if (hasFailed) await this.log.create();
        await this.log.readAll();
        await this.round({ isInterrupted: hasFailed || performance.now() - startedMs > 2 * ROUND_MS });
        hasFailed = false;
      } catch (error) {
        hasFailed = true;
        this.warnAll(`${reasonOf(error as Error)}; retrying`);
      }
    }
  }

  private async round({ isInterrupted }: { isInterrupted: boolean }): Promise<void> {
    const reading = this.clock.read();
    const claims: Claim[] = [];
    for (const { schedule } of this.entries.values()) {
      if (isInterrupted) schedule.onInterruption();
      const claim = schedule.onRound(reading);
      if (claim !== undefined) claims.push(claim);
    }
    this.scanAfter(0);
    if (claims.length === 0) return;
    // A repeated claim is harmless, and Kafka before 2.8 demands a further permission from an idempotent producer.
    const options = { bootstrap: [], idempotent: false, allowAutoTopicCreation: false };
    this.claimProducer ??= new BufferedProducer(this.shared.cluster, options);
    const timestampMs = this.clock.timestampMs();
    await this.claimProducer.send(this.log.recordsOf(claims, { writer: this.writer, timestampMs }));
  }

  /** A failure of the whole topic is reported once to each callback. */
  private warnAll(message: string): void {
    const warned = new Set<unknown>();
    for (const { schedule } of this.entries.values()) {
      const { instance } = schedule;
      if (instance === undefined || warned.has(instance.onWarning)) continue;
      warned.add(instance.onWarning);
      instance.warn(message);
    }
  }
}
