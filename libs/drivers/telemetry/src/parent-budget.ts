/** Records whose headers may be searched for each trace of the limit. Searching them takes about as long as recording a request. */
const RECORDS_PER_TRACE = 4_000;
/** Bounds the time that one request can spend on the search, whatever the limit. */
const RECORDS_AT_ONCE_MAX = 400_000;

/**
 * The rate limit for following the sampling decisions of producers, which would otherwise decide how much CPU time tracing takes. It
 * consists of two token buckets that hold one second's worth: recorded traces, and searched records.
 */
export class ParentBudget {
  #traces: number;
  #records: number;
  readonly #recordsMax: number;
  #refilledMs = -Infinity;

  /** `limited` counts the requests that may have lost a trace to the limit. */
  constructor(
    readonly tracesPerSecond: number,
    readonly limited: { value: number },
  ) {
    this.#traces = tracesPerSecond;
    this.#records = this.#recordsMax = Math.min(RECORDS_AT_ONCE_MAX, tracesPerSecond * RECORDS_PER_TRACE);
  }

  /** Call it once for each request. Unit: monotonic ms. */
  refill(nowMs: number): void {
    if (nowMs <= this.#refilledMs) return;
    const earned = ((nowMs - this.#refilledMs) / 1_000) * this.tracesPerSecond;
    this.#refilledMs = nowMs;
    this.#traces = Math.min(this.tracesPerSecond, this.#traces + earned);
    this.#records = Math.min(this.#recordsMax, this.#records + earned * RECORDS_PER_TRACE);
  }

  get hasTrace(): boolean {
    return this.#traces >= 1;
  }

  takeTrace(): boolean {
    if (!this.hasTrace) return false;
    this.#traces--;
    return true;
  }

  /** How many records may be searched now. Half of the bucket is reserved for batches that are known to carry trace contexts. */
  records(hasContexts: boolean): number {
    return hasContexts ? this.#records : this.#records - this.#recordsMax / 2;
  }

  spendRecords(count: number): void {
    this.#records -= count;
  }
}
