// Calls a worker's handler for each job, and turns each way in which the call can end into an acknowledgement to the share group.
// A lease has `extensions` if its broker is Moldau, which can delay a job and release it without using up an attempt. With Apache Kafka,
// a delayed job is *parked* instead: it waits in one of the worker's slots.
import { setMaxListeners } from "node:events";
import { KafkaError, timerMs } from "@moldau/base";
import { JOB_DELAY_HEADER, OUTAGE_RETRY_MS, readJobDelayMs } from "@moldau/extensions";
import type { JobContext, JobHandler, Serdes, ShareRecord, WorkerOptions } from "../api";
import { KafkaClientError } from "../client-error";
import { inTraceOf } from "../spans";
import { partitionName } from "../topic-partition";
import { DeserializerUnavailableError, isThenable, withDeserializers } from "./deserialize-job";
import { failureText, isRejectedJob, isRetryLater, JobTimeoutError } from "./job-errors";
import { type LoopWatch, TICK_MS } from "./loop-watch";
import { giveBack } from "./quarantine";
import { HandlerContext, RunningJob } from "./running-job";
import type { ShareMember, TakenRecord } from "./share-member";

const WARNING_INTERVAL_MS = 60_000;
/** How often a job's timeout is extended because the event loop was blocked by an unknown cause, which may be the job itself. */
const EXTENSIONS_MAX = 3;
/**
 * A timeout is also extended by the time for which other jobs have blocked the event loop, up to this multiple of
 * `jobTimeoutMs`.
 */
const STRETCH_MAX = 100;
const NEEDS_MOLDAU = "requires Moldau, and this broker is Apache Kafka";

export interface RunnerHost {
  readonly member: ShareMember;
  readonly loop: LoopWatch;
  /** The job is acknowledged, and its slot is free. This may happen within `start`. */
  onEnded(job: RunningJob, isAccepted: boolean): void;
}

export class JobRunner {
  private handle: (record: ShareRecord, context: JobContext) => unknown = () => undefined;
  isTracing = false;
  /** The jobs that take a slot. A handler that returns no promise never does. */
  readonly running = new Set<RunningJob>();
  /** The running jobs that wait in their slots, because their broker cannot delay them. */
  private readonly parked = new Set<RunningJob>();
  private readonly stopping = new AbortController();
  private warnedAtMs = -Infinity;

  constructor(
    private readonly options: Pick<WorkerOptions, "jobTimeoutMs" | "onFailure" | "concurrency">,
    private readonly host: RunnerHost,
  ) {
    setMaxListeners(0, this.stopping.signal);
  }

  setHandler<K, V>(serdes: Serdes<K, V>, handle: JobHandler<K, V>): void {
    const { jobTimeoutMs } = this.options;
    // The time limit starts with the handler, because a deserializer may wait for the schema registry.
    this.handle = withDeserializers(serdes, (job, context) => {
      if (jobTimeoutMs !== undefined) this.armTimeout(HandlerContext.jobOf(context), jobTimeoutMs, EXTENSIONS_MAX);
      return handle(job, context);
    });
  }

  start(taken: TakenRecord, nowMs: number): void {
    const job = new RunningJob(taken, nowMs);
    const earlyMs = taken.lease.extensions === undefined ? timeUntilDueMs(taken.record) : 0;
    if (earlyMs <= 0) return this.call(job);
    this.warnRarely(`${JOB_DELAY_HEADER} ${NEEDS_MOLDAU}; each delayed job waits in a slot of this worker`);
    this.postpone(job, earlyMs);
  }

  announceStop(): void {
    this.stopping.abort(new Error("the worker is stopping"));
    for (const job of this.parked) this.abandon(job);
  }

  /** Aborts a job whose lock is lost. */
  abort(job: RunningJob, reason: Error): void {
    if (this.parked.has(job)) this.abandon(job);
    else job.abort(reason);
  }

  private call(job: RunningJob): void {
    const { record } = job.taken;
    const context = new HandlerContext(job, this.stopping.signal);
    let result: unknown;
    try {
      result = this.isTracing ? inTraceOf(record, () => this.handle(record, context)) : this.handle(record, context);
    } catch (error) {
      return this.handleError(job, error);
    }
    if (!isThenable(result)) return this.accept(job);
    this.running.add(job);
    // After a timeout, the job is no longer running.
    result.then(
      () => this.running.has(job) && this.accept(job),
      (error: unknown) => this.running.has(job) && this.handleError(job, error),
    );
  }

  /**
   * Fails the job after `leftMs`. Time in which the event loop was blocked is not the job's own, so the timer is set again
   * in two cases: other jobs are known to have blocked the loop, or it was blocked by an unknown cause and `extensions` are
   * left.
   */
  private armTimeout(job: RunningJob, leftMs: number, extensions: number): void {
    const { loop } = this.host;
    const { jobTimeoutMs, concurrency = 1 } = this.options;
    const blockedBeforeMs = loop.totalMs(performance.now());
    const ofOthersBeforeMs = loop.ofEndedJobsMs;
    const armedAtMs = performance.now();
    job.timer = setTimeout(() => {
      const ownMs = performance.now() - armedAtMs - (loop.ofEndedJobsMs - ofOthersBeforeMs);
      const mayStretch = performance.now() - job.startedMs < STRETCH_MAX * jobTimeoutMs!;
      if (ownMs < leftMs && mayStretch) return this.armTimeout(job, Math.ceil(leftMs - Math.max(0, ownMs)), extensions);
      const blockedMs = loop.totalMs(performance.now()) - blockedBeforeMs;
      const mayBeVictim = concurrency > 1 && blockedMs >= Math.max(TICK_MS, leftMs / 10) && extensions > 0;
      if (mayBeVictim) return this.armTimeout(job, Math.min(leftMs, blockedMs + TICK_MS), extensions - 1);
      const error = new JobTimeoutError(`the handler has not finished within jobTimeoutMs (${jobTimeoutMs})`);
      job.abort(error);
      this.fail(job, "release", error);
    }, timerMs(leftMs)).unref();
  }

  private accept(job: RunningJob): void {
    job.taken.lease.acknowledge(job.taken.record.offset, "accept");
    this.end(job, true);
  }

  private handleError(job: RunningJob, error: unknown): void {
    const { cause } = (error ?? {}) as Partial<Error>;
    const { signal } = this.stopping;
    if (isRejectedJob(error)) return this.fail(job, "reject", error);
    if (signal.aborted && (error === signal.reason || cause === signal.reason)) return this.abandon(job);
    if (error instanceof DeserializerUnavailableError) {
      this.warnRarely(`jobs wait until they can be deserialized: ${error.message}`);
      return this.postpone(job, OUTAGE_RETRY_MS);
    }
    if (!isRetryLater(error)) return this.fail(job, "release", error);
    if (job.taken.lease.extensions !== undefined) return this.postpone(job, error.delayMs);
    const what = `RetryLaterError ${NEEDS_MOLDAU}; the attempt counts as failed`;
    this.fail(job, "release", new KafkaClientError(what, KafkaError.UNSUPPORTED_VERSION));
  }

  /**
   * Runs a job again after a delay, without using up an attempt. The broker delays it if it can, and otherwise the job is
   * parked.
   */
  private postpone(job: RunningJob, delayMs: number): void {
    const { lease, record } = job.taken;
    if (lease.extensions !== undefined) {
      lease.acknowledge(record.offset, "release", { keepsAttempt: true, delayMs: Math.max(1, delayMs) });
      return this.end(job, false);
    }
    if (this.stopping.signal.aborted || lease.lostBy !== undefined) return this.abandon(job);
    this.running.add(job);
    this.parked.add(job);
    clearTimeout(job.timer);
    job.timer = setTimeout(() => {
      this.running.delete(job);
      this.parked.delete(job);
      this.start(job.taken, performance.now());
    }, timerMs(delayMs));
  }

  /** Returns a job to the queue without counting it as failed. */
  private abandon(job: RunningJob): void {
    this.parked.delete(job);
    giveBack(job.taken);
    this.end(job, false);
  }

  private fail(job: RunningJob, type: "release" | "reject", error: unknown): void {
    const { record, lease } = job.taken;
    const { onFailure } = this.options;
    if (onFailure !== undefined) this.host.member.guarded("onFailure", () => onFailure(record, error));
    else {
      const what = `job ${record.offset} of ${partitionName(record)} ${type === "reject" ? "was rejected" : "failed"}`;
      console.error(`${what} in attempt ${record.deliveryCount}:`, error);
    }
    lease.acknowledge(record.offset, type, lease.extensions && { failure: failureText(error) });
    this.end(job, false);
  }

  private end(job: RunningJob, isAccepted: boolean): void {
    if (job.timer !== undefined) clearTimeout(job.timer);
    this.running.delete(job);
    this.host.onEnded(job, isAccepted);
  }

  private warnRarely(message: string): void {
    if (performance.now() - this.warnedAtMs < WARNING_INTERVAL_MS) return;
    this.warnedAtMs = performance.now();
    this.host.member.warn(message);
  }
}

function timeUntilDueMs({ headers, timestampMs }: ShareRecord): number {
  const delayMs = readJobDelayMs(headers.findLast(({ name }) => name === JOB_DELAY_HEADER)?.value ?? null);
  return delayMs === undefined ? 0 : timestampMs + delayMs - Date.now();
}
