// A job worker on a share group.
// States: new → running → stopping → stopped. While it stops, it fetches nothing, and starts acquired jobs only briefly.
import type { JobContext, JobHandler, ShareRecord, Worker, WorkerOptions } from "../api";
import { Waker } from "../consumer/waker";
import { isTracingEnabled } from "../opentelemetry";
import { timedOut, within } from "../retry";
import { inTraceOf } from "../spans";
import { partitionName } from "../topic-partition";
import { isThenable, withDeserializers } from "./deserialize-job";
import type { Lease } from "./lease";
import { invalid, readWorkerOptions } from "./read-share-options";
import { RecentCount } from "./recent-count";
import { ShareMember, type TakenRecord } from "./share-member";

const DEFAULT_PREFETCH_MAX = 1_000;
/** Kubernetes kills a pod 30 s after SIGTERM. */
const DEFAULT_STOP_TIMEOUT_MS = 25_000;
const PREFETCH_PERIOD_MS = 100;
/** Jobs that were prefetched before the worker became slow are left to other workers after this time. */
const SURPLUS_MS = 5_000;
/** How long after a stop the jobs that are already acquired may start. */
const DRAIN_MS = 1_000;
/** Handlers that never wait for I/O would otherwise keep the event loop from renewing locks. */
const SLICE_MS = 20;
/**
 * A handler that blocks the event loop for this share of the lock duration is followed by a pause of at most the same
 * share. Without the pause, a session could send only one request for each such job, and its locks would expire.
 */
const BLOCKING_SHARE = 1 / 10;

/** Thrown by a handler to reject its job, which then gets no further attempt. */
export class RejectedJobError extends Error {
  override readonly name = "RejectedJobError";
}

/** Creates a worker that runs the records of topics as jobs, as a member of a share group. It connects in `run`. */
export function createWorker<K = Uint8Array | null, V = Uint8Array | null>(options: WorkerOptions<K, V>): Worker<K, V> {
  return new ShareWorker(readWorkerOptions(options));
}

class LeaseContext implements JobContext {
  readonly #lease: Lease;

  constructor(lease: Lease) {
    this.#lease = lease;
  }

  get signal(): AbortSignal {
    return this.#lease.signal;
  }
}

class ShareWorker<K, V> implements Worker<K, V> {
  private readonly member: ShareMember;
  private readonly concurrency: number;
  private state: "new" | "running" | "stopping" | "stopped" = "new";
  private handle: (record: ShareRecord, context: JobContext) => unknown = () => undefined;
  private runningCount = 0;
  /** Jobs that were accepted, by their start time, so that slow jobs are no longer recent when they are counted. */
  private readonly quickJobs = new RecentCount(PREFETCH_PERIOD_MS);
  private isTracing = false;
  private sliceEndMs = 0;
  private isYielding = false;
  private stoppedAtMs = Infinity;
  private fatalError: Error | undefined;
  private warnedOf: Error | undefined;
  private readonly waker = new Waker();
  private ended: Promise<void> = Promise.resolve();

  constructor(private readonly options: WorkerOptions<K, V>) {
    this.concurrency = options.concurrency ?? 1;
    this.member = new ShareMember(
      { ...options, renewLocks: true },
      {
        recordsWanted: () => this.recordsWanted(),
        onFetched: () => {
          this.isTracing = isTracingEnabled();
          this.sliceEndMs = performance.now() + SLICE_MS;
          this.startJobs();
        },
        onFatal: (error) => this.stop(error),
        onAcknowledgementFailed: (error) => {
          if (error === this.warnedOf || this.state === "stopped") return;
          this.warnedOf = error;
          this.member.warn(`finished jobs may run again: ${error.message}`);
        },
      },
    );
  }

  async run(handle: JobHandler<K, V>): Promise<void> {
    if (typeof handle !== "function")
      throw invalid(`run: expected a function that handles a job, not ${typeof handle}`);
    if (this.state !== "new") throw invalid("run: a worker runs only once; create another one");
    this.handle = withDeserializers(this.options, handle);
    this.state = "running";
    this.ended = this.work();
    await this.ended;
    if (this.fatalError !== undefined) throw this.fatalError;
  }

  async close(): Promise<void> {
    if (this.state === "new") this.state = "stopped";
    this.stop();
    await this.ended;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  private async work(): Promise<void> {
    const { signal, topics, stopTimeoutMs = DEFAULT_STOP_TIMEOUT_MS } = this.options;
    const stop = (): void => this.stop();
    signal?.addEventListener("abort", stop);
    if (signal?.aborted) stop();
    else this.member.subscribe(topics).catch((error: Error) => this.stop(error));
    while (this.state === "running") {
      this.member.releaseSurplus({ beforeMs: performance.now() - SURPLUS_MS, keptPerBroker: this.concurrency });
      await this.waker.sleep(SURPLUS_MS / 5);
    }
    signal?.removeEventListener("abort", stop);
    for (let leftMs; (leftMs = this.stoppedAtMs + stopTimeoutMs - performance.now()) > 0;) {
      const mayStartMore =
        performance.now() < this.stoppedAtMs + DRAIN_MS && (this.member.isFetching || this.isYielding);
      if (this.runningCount === 0 && !mayStartMore) break;
      await this.waker.sleep(Math.min(leftMs, DRAIN_MS));
    }
    if (this.runningCount > 0) {
      this.member.warn(`jobs still running after stopTimeoutMs (${stopTimeoutMs}) are released: ${this.runningCount}`);
    }
    this.stoppedAtMs = -Infinity;
    await this.member.close();
    this.state = "stopped";
  }

  private stop(error?: Error): void {
    if (this.state !== "running") return;
    this.state = "stopping";
    this.fatalError = error;
    this.stoppedAtMs = performance.now();
    this.waker.wake();
  }

  private recordsWanted(): number {
    if (this.state !== "running") return 0;
    const free = this.concurrency - this.runningCount;
    const prefetch = Math.min(this.quickJobs.at(performance.now()), this.options.prefetchMax ?? DEFAULT_PREFETCH_MAX);
    return free + prefetch;
  }

  private startJobs(): void {
    for (let nowMs = performance.now(); !this.isYielding && this.runningCount < this.concurrency;) {
      if (nowMs >= this.stoppedAtMs + DRAIN_MS) break;
      if (nowMs >= this.sliceEndMs) return this.yield();
      const taken = this.member.take(nowMs);
      if (taken === undefined) break;
      const startedMs = nowMs;
      this.start(taken, startedMs);
      nowMs = performance.now();
      const blockingMs = taken.lease.lockMs * BLOCKING_SHARE;
      if (nowMs - startedMs >= blockingMs) return this.catchUp(nowMs + blockingMs);
    }
    if (this.state === "running") this.member.wake();
    else this.waker.wake();
  }

  private yield(): void {
    this.isYielding = true;
    setImmediate(() => this.resume());
  }

  private catchUp(deadlineMs: number): void {
    this.isYielding = true;
    const resume = (): void => this.resume();
    within(deadlineMs, this.member.flush(), () => timedOut("acknowledge")).then(resume, resume);
  }

  private resume(): void {
    this.isYielding = false;
    this.sliceEndMs = performance.now() + SLICE_MS;
    this.startJobs();
  }

  private start(taken: TakenRecord, nowMs: number): void {
    const { record, lease } = taken;
    const context = new LeaseContext(lease);
    let result: unknown;
    try {
      result = this.isTracing ? inTraceOf(record, () => this.handle(record, context)) : this.handle(record, context);
    } catch (error) {
      return this.failed(taken, error);
    }
    if (!isThenable(result)) return this.accepted(taken, nowMs);
    this.runningCount++;
    result.then(
      () => {
        this.runningCount--;
        this.accepted(taken, nowMs);
        this.startJobs();
      },
      (error: unknown) => {
        this.runningCount--;
        this.failed(taken, error);
        this.startJobs();
      },
    );
  }

  private accepted({ record, lease }: TakenRecord, startedMs: number): void {
    this.quickJobs.add(startedMs);
    lease.acknowledge(record.offset, "accept");
  }

  private failed({ record, lease }: TakenRecord, error: unknown): void {
    // The name also identifies an error from another copy of this package.
    const type = (error as Error | undefined)?.name === "RejectedJobError" ? "reject" : "release";
    const { onFailure } = this.options;
    if (onFailure !== undefined) this.member.guarded("onFailure", () => onFailure(record, error));
    else {
      const job = `job ${record.offset} of ${partitionName(record)}`;
      console.error(
        `${job} ${type === "reject" ? "was rejected" : "failed"} in attempt ${record.deliveryCount}:`,
        error,
      );
    }
    lease.acknowledge(record.offset, type);
  }
}
