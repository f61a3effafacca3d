import { offAbort, onAbort } from "@moldau/base";
import type { SharePartitionRequest, ShareRequest, ShareResult } from "@moldau/contracts";
import type { CallContext } from "@moldau/rpc";
import type { AcquireRequest, Acquisition, Rejection, WorkerTerms } from "@moldau/share-partition";
import type { WheelTimer } from "../timer-wheel";
import { copyBatches } from "./copy-batches";
import type { StoredBatch } from "./read-page";
import type { ShareHost } from "./share-host";

/** How long a fetch that is due waits for loads and reads in progress: GRACE_MS if it has records, else EMPTY_GRACE_MS. */
const GRACE_MS = 20;
const EMPTY_GRACE_MS = 1_000;
/** How long a fetch waits for the partition whose turn it is, before it takes the records of others. */
const HEAD_START_MS = 250;
/** Workers get jobs in the order of their age until a partition is this far behind. Then partitions take turns, so that none starves. */
const BY_AGE_MS = 2_000;

/** A share-partition, as a fetch sees it. */
export interface RecordSource {
  /** A read or a write is in progress, after which records may follow at once. */
  readonly isBusy: boolean;
  /** No read or write is in progress. A partition whose coordinator is unavailable is therefore never at rest. */
  readonly isAtRest: boolean;
  /** The number of the fetch that got its records last. */
  servedFetch: number;
  /** The timestamp of the batch that was delivered last, which estimates the age of the next one without a read. */
  servedTimestampMs: number;
  hasRecordsFor(part: FetchPart): boolean;
  enqueue(part: FetchPart): void;
  dequeue(part: FetchPart): void;
  serve(): void;
}

/** One partition of a fetch. */
export interface FetchPart {
  readonly fetch: WaitingFetch;
  readonly source: RecordSource;
  readonly result: ShareResult;
  readonly worker: WorkerTerms | undefined;
  /** The offset after the last batch in `result`; Infinity if the fetch takes nothing more from the partition. */
  fromOffset: number;
}

/**
 * A share group's fetch, waiting in the queues of its share-partitions, which give it records in the order of arrival. It
 * ends when it is full. It also ends when it has `minBytes` or its time is up, and no partition is about to give it more. A
 * worker is a member that uses the extensions for job queues.
 */
export class WaitingFetch {
  readonly holder: string;
  readonly member: string;
  /** Unit: monotonic ms. */
  readonly arrivedMs: number;
  readonly #parts: FetchPart[] = [];
  readonly #maxBytes: number;
  #records = 0;
  #bytes = 0;
  #isFull = false;
  #isOverdue: boolean;
  #timer: WheelTimer | undefined;
  #graceMs = Infinity;
  #number = 0;
  /**
   * The partition whose turn it is, while it waits for a read of its log or for a write to the share coordinator. It has a
   * head start, during which no other part takes records. Otherwise the partition that was served last, which needs neither,
   * would fill every fetch of a slow member.
   */
  #favored: FetchPart | undefined;
  #headStart: WheelTimer | undefined;
  /** Set while the fetch waits. */
  #resolve: (() => void) | undefined;

  constructor(
    private readonly host: ShareHost,
    private readonly request: ShareRequest,
    private readonly call: CallContext,
  ) {
    this.holder = request.holder;
    this.member = request.memberId;
    this.arrivedMs = host.core.clock.monotonicMs();
    this.#maxBytes = Math.min(request.maxBytes, host.core.responseMemory.share());
    this.#isOverdue = request.maxWaitMs <= 0;
  }

  get isFull(): boolean {
    return this.#isFull;
  }

  addPartition(source: RecordSource, asked: SharePartitionRequest, result: ShareResult): void {
    const { isWorker, takesSuspect, extraLockMs } = this.request;
    const reclaim = asked.reclaims
      ? { member: this.member, offsets: asked.reclaimed.map(({ offset }) => offset).sort((a, b) => a - b) }
      : undefined;
    const worker = isWorker ? { takesSuspect, extraLockMs, reclaim } : undefined;
    this.#parts.push({ fetch: this, source, result, worker, fromOffset: 0 });
  }

  /** Resolves when the results are complete. `number` counts the broker's fetches. */
  run(number: number): Promise<void> | undefined {
    const parts = this.#parts;
    if (parts.length === 0 || this.call.signal?.aborted === true) return undefined;
    this.#number = number;
    this.#sortParts();
    for (let i = 0; i < parts.length && !this.#isFull; i++) {
      const part = parts[i]!;
      const mayBeFavored = i < parts.length - 1 && part.source.isAtRest;
      part.source.enqueue(part);
      part.source.serve();
      if (mayBeFavored && this.#records === 0 && part.source.isBusy) this.#favored ??= part;
    }
    if (this.#favored !== undefined)
      this.#headStart = this.host.core.timers.after(HEAD_START_MS, () => this.#endHeadStart());
    return new Promise((resolve) => {
      this.#resolve = resolve;
      this.check();
      if (this.#resolve === undefined) return;
      onAbort(this.call.signal, this.end);
      this.#timer ??= this.host.core.timers.after(this.request.maxWaitMs, () => {
        this.#isOverdue = true;
        this.check();
      });
    });
  }

  /**
   * Orders the partitions; see `BY_AGE_MS`. A producer fills one partition after another, so if partitions always took turns, new
   * jobs would overtake a short backlog.
   */
  #sortParts(): void {
    const parts = this.#parts;
    parts.sort((a, b) => a.source.servedFetch - b.source.servedFetch);
    if (!this.request.isWorker || parts.length === 1) return;
    const nowMs = this.host.core.clock.nowMs();
    const isCaughtUp = (part: FetchPart) =>
      Math.abs(nowMs - part.source.servedTimestampMs) < BY_AGE_MS || !part.source.hasRecordsFor(part);
    if (parts.every(isCaughtUp)) parts.sort((a, b) => a.source.servedTimestampMs - b.source.servedTimestampMs);
  }

  /** Returns false while another partition has a head start. The fetch calls `serve` when that has ended. */
  accepts(part: FetchPart): boolean {
    return this.#favored === undefined || this.#favored === part;
  }

  #endHeadStart(): void {
    if (this.#favored === undefined) return;
    this.#favored = undefined;
    for (const { source } of this.#parts) if (this.#resolve !== undefined) source.serve();
    this.#headStart?.cancel();
    this.#headStart = undefined;
    this.check();
  }

  /** What the fetch can still take from a partition. */
  wanted(
    { worker }: FetchPart,
    { fromOffset, readableOffset }: { fromOffset: number; readableOffset: number },
  ): AcquireRequest {
    const { holder, maxRecords, isRecordLimit, batchSize } = this.request;
    return {
      holder,
      member: this.member,
      worker,
      fromOffset,
      readableOffset,
      maxRecords: maxRecords - this.#records,
      isRecordLimit,
      maxBytes: this.#maxBytes - this.#bytes,
      atLeastOne: this.#records === 0,
      batchSize,
    };
  }

  /** Returns the size of the added records. Unit: bytes. */
  add(part: FetchPart, acquisition: Acquisition<StoredBatch>): number {
    const last = acquisition.parts.at(-1);
    if (acquisition.isComplete) part.fromOffset = Infinity;
    else if (last !== undefined) part.fromOffset = last.batch.lastOffset + 1;
    if (last === undefined) return 0;
    part.source.servedFetch = this.#number;
    part.source.servedTimestampMs = last.batch.maxTimestamp;
    const { buffers, core } = this.host;
    const bytes = copyBatches(acquisition.parts, buffers);
    core.responseMemory.lend(this.call, { sizeBytes: bytes.length, release: () => buffers.give(bytes) });
    part.result.records.push(bytes);
    for (const range of acquisition.ranges) part.result.acquired.push(range);
    this.#records += acquisition.records;
    this.#bytes += bytes.length;
    this.#isFull ||=
      this.#records >= this.request.maxRecords || this.#bytes >= this.#maxBytes || acquisition.hasSuspects;
    return bytes.length;
  }

  /** Ends a partition's part of the fetch with an error. Records that it has already added stay in the response. */
  fail(part: FetchPart, { error, message }: Rejection): void {
    part.fromOffset = Infinity;
    this.#isOverdue = true;
    if (part.result.acquired.length === 0) Object.assign(part.result, { errorCode: error, errorMessage: message });
    this.check();
  }

  /** Ends the fetch if it is complete. */
  check(): void {
    if (this.#resolve === undefined) return;
    if (this.#isFull) return this.end();
    if (this.#headStart !== undefined) {
      // The caller may be a partition's `serve`, which must not be entered again.
      if (this.#favored !== undefined && !mayGetMore(this.#favored)) queueMicrotask(() => this.#endHeadStart());
      return;
    }
    if (!this.#isOverdue && this.#bytes < Math.min(this.request.minBytes, this.#maxBytes)) return;
    if (!this.#parts.some(mayGetMore)) return this.end();
    const graceMs = this.#records > 0 ? GRACE_MS : EMPTY_GRACE_MS;
    if (graceMs >= this.#graceMs) return;
    this.#graceMs = graceMs;
    this.#timer?.cancel();
    this.#timer = this.host.core.timers.after(graceMs, this.end);
  }

  readonly end = (): void => {
    const resolve = this.#resolve;
    if (resolve === undefined) return;
    this.#resolve = undefined;
    this.#timer?.cancel();
    this.#headStart?.cancel();
    offAbort(this.call.signal, this.end);
    for (const part of this.#parts) part.source.dequeue(part);
    resolve();
  };
}

function mayGetMore({ source, fromOffset }: FetchPart): boolean {
  return source.isBusy && fromOffset !== Infinity;
}
