// What a job queue promises, checked against what handlers and the dead-letter topic see. It shares no code with the queue.
import type { JobIdInvariant } from "./job-id-model";
import { type PlannedJob, type QueuePlan, RETRY_LATER_MS } from "./queue-plan";

export type QueueInvariant =
  | JobIdInvariant
  | "queue-attempt-without-failure"
  | "queue-idle-worker"
  | "queue-early-job"
  | "queue-key-order"
  | "queue-repeated-job"
  | "queue-lost-job"
  | "queue-invented-job"
  | "queue-false-alarm"
  | "queue-dead-letter"
  | "queue-job-list"
  | "queue-schedule"
  | "queue-redrive";

/** A ready job and a free worker may exist together for this long. */
const IDLE_MS_MAX = 1_500;
/** Without a fault, the outcome of a run is stored within this time. */
const ACKNOWLEDGE_MS = 1_000;

interface Place {
  readonly partition: number;
  readonly offset: number;
}

export interface DeadLetter extends Place {
  readonly error: string;
  /** The job in its value. The letter of a job at the size limit may have no value. */
  readonly id: number | undefined;
}

export interface JobHistory {
  readonly job: PlannedJob;
  /** Set when the producer has its response. */
  place?: Place;
  /** The job must not start earlier. */
  notBeforeMs: number;
  /** The job can start from then on, unless it waits for its key. */
  readyMs: number;
  runs: number;
  running: number;
  failures: number;
  lastStartMs: number;
  /** When it last succeeded, was rejected, or failed its last attempt. */
  endedMs?: number;
  /** Until then, a fault can lose the outcome of its last run. */
  unsettledUntilMs: number;
  /** A fault has met its last run before that time. */
  mayRepeat: boolean;
  hasSucceeded: boolean;
  redrivenRuns: number;
  /** The operator's changes that have no response yet. */
  changes: number;
  isCancelled: boolean;
}

export type Outcome = "succeeded" | "failed" | "rejected" | "postponed" | "interrupted";

export class QueueModel {
  readonly jobs = new Map<number, JobHistory>();
  /** By partition: retention may have deleted the jobs below this offset. */
  readonly deletedBelow = new Map<number, number>();
  /** Until then, acknowledgements can be lost. */
  #lossyUntilMs = -1;
  /** Until then, jobs may wait although workers are free. */
  #slowUntilMs = 0;

  constructor(
    private readonly plan: QueuePlan,
    readonly violation: (invariant: QueueInvariant, message: string) => void,
  ) {}

  excuseWaiting(forMs: number): void {
    this.#slowUntilMs = Math.max(this.#slowUntilMs, performance.now() + forMs);
    for (const history of this.#unsettled()) this.#awaitAcknowledgement(history);
  }

  /** A fault excuses one more run of the jobs in progress, and of those that start within `forMs`. */
  excuseRepeats(forMs: number): void {
    this.#lossyUntilMs = Math.max(this.#lossyUntilMs, performance.now() + forMs);
    for (const history of this.#unsettled()) history.mayRepeat = true;
  }

  /** The job that a handler has received, unless it was never sent to that place. */
  historyOf(id: number, place?: Place): JobHistory | undefined {
    const history = this.jobs.get(id);
    if (history && (!place || !history.place || isSamePlace(place, history.place))) return history;
    this.violation("queue-invented-job", `job ${id} at ${JSON.stringify(place)}`);
    return undefined;
  }

  onWarning(message: string): void {
    const hadFault = this.#slowUntilMs > 0 || this.#lossyUntilMs >= 0;
    if (!(message.includes("were deleted") ? this.deletedBelow.size > 0 : hadFault))
      this.violation("queue-false-alarm", message);
  }

  onSending(job: PlannedJob): JobHistory {
    const counts = { runs: 0, running: 0, failures: 0, redrivenRuns: 0, changes: 0 };
    const times = { notBeforeMs: performance.now() + job.delayMs, readyMs: Infinity, lastStartMs: Infinity };
    this.jobs.set(job.id, {
      job,
      hasSucceeded: false,
      isCancelled: false,
      mayRepeat: false,
      unsettledUntilMs: 0,
      ...counts,
      ...times,
    });
    return this.jobs.get(job.id)!;
  }

  onStarted(history: JobHistory, deliveryCount: number): void {
    const { job, failures } = history;
    const nowMs = performance.now();
    if (deliveryCount > failures + 1) {
      this.violation(
        "queue-attempt-without-failure",
        `job ${job.id}: attempt ${deliveryCount} after ${failures} failures`,
      );
    }
    if (!history.mayRepeat) {
      // Timestamps are whole milliseconds.
      if (nowMs < history.notBeforeMs - 2 && history.changes === 0)
        this.violation("queue-early-job", `job ${job.id} is due at ${history.notBeforeMs}`);
      if (history.endedMs !== undefined || history.running > 0) this.violation("queue-repeated-job", `job ${job.id}`);
    }
    for (const other of this.#ofSameKey(history)) {
      const isBefore = other.place!.offset < history.place!.offset;
      if (other.running > 0 || (isBefore ? other.endedMs === undefined : other !== history && other.runs > 0)) {
        this.violation("queue-key-order", `job ${job.id} starts out of turn with job ${other.job.id}`);
      }
    }
    history.mayRepeat = nowMs <= this.#lossyUntilMs;
    history.runs++;
    history.running++;
    history.lastStartMs = nowMs;
    history.readyMs = Infinity;
  }

  onEnded(history: JobHistory, outcome: Outcome, deliveryCount: number): void {
    const nowMs = performance.now();
    const { attempts, backoffMs } = this.plan;
    history.running--;
    this.#awaitAcknowledgement(history);
    if (outcome === "failed") history.failures++;
    history.hasSucceeded ||= outcome === "succeeded";
    const isLast = outcome === "failed" && deliveryCount >= attempts;
    if (outcome === "succeeded" || outcome === "rejected" || isLast) history.endedMs = nowMs;
    else if (outcome !== "interrupted" && !isPoison(history.job)) {
      const pauseMs = outcome === "failed" ? backoffMs * 2 ** (deliveryCount - 1) : RETRY_LATER_MS;
      history.readyMs = history.notBeforeMs = nowMs + pauseMs;
    }
  }

  /** Call it before jobs are listed, and its result with their ids. */
  onListing(): (ids: readonly number[]) => void {
    const before = [...this.jobs.values()].filter(({ place }) => place !== undefined);
    const cancelled = before.filter(({ isCancelled }) => isCancelled);
    return (ids) => {
      const isUntouched = (each: JobHistory) =>
        each.runs + each.changes === 0 && !each.isCancelled && !this.#isDeleted(each);
      const missing = before.filter((each) => isUntouched(each) && !ids.includes(each.job.id));
      const wrong = [...missing, ...cancelled.filter(({ job }) => ids.includes(job.id))].map(({ job }) => job.id);
      wrong.push(...ids.filter((id, index) => ids.indexOf(id) < index));
      if (wrong.length > 0)
        this.violation("queue-job-list", `the jobs ${wrong.join()} are missing, cancelled or repeated`);
    };
  }

  /** Call it before a job is changed, and its result with the outcome. */
  onChanging(history: JobHistory, action: "cancel" | "run"): (outcome: "done" | "running" | "finished") => void {
    const { job, runs } = history;
    const startedMs = performance.now();
    history.changes++;
    return (outcome) => {
      const nowMs = performance.now();
      // Only an earlier fault can have left the job with a worker that has no lock, or have lost the first response.
      const metFault = startedMs <= this.#lossyUntilMs;
      history.changes--;
      if (outcome === "running") return;
      const hasEnded = history.endedMs !== undefined || history.changes > 0 || this.#isDeleted(history);
      if (outcome === "finished" && !hasEnded && !metFault)
        this.violation("queue-lost-job", `job ${job.id} counts as finished`);
      if (action === "cancel" && (outcome === "done" || (metFault && history.endedMs === undefined))) {
        const mayRepeat = metFault && history.running === 0;
        Object.assign(history, { isCancelled: true, endedMs: nowMs, unsettledUntilMs: 0, mayRepeat });
      } else if (outcome === "done") {
        history.notBeforeMs = 0;
        if (history.runs === runs && history.readyMs < Infinity) history.readyMs = Math.min(history.readyMs, nowMs);
      }
    };
  }

  /** A schedule with an occurrence each second ran from `fromMs` to `untilMs`, and has sent these jobs. */
  checkSchedule(
    sent: readonly { timeMs: number; sentMs: number }[],
    { fromMs, untilMs }: Record<"fromMs" | "untilMs", number>,
  ): void {
    const firstMs = sent[0]?.timeMs ?? Infinity;
    const wrong = sent.find(
      ({ timeMs, sentMs }, index) => timeMs !== firstMs + 1_000 * index || timeMs % 1_000 !== 0 || sentMs < timeMs,
    );
    if (wrong !== undefined)
      this.violation("queue-schedule", `${JSON.stringify(wrong)} is early, repeated or follows a gap`);
    else if (firstMs > fromMs + 1_000 || sent.at(-1)!.timeMs <= untilMs - 1_000) {
      this.violation("queue-schedule", `${sent.length} jobs from ${firstMs} on do not cover ${fromMs} to ${untilMs}`);
    }
  }

  /** `freeSinceMs`: since when some worker has had a free slot without a break. */
  checkIdle(freeSinceMs: number): void {
    const limitMs = performance.now() - IDLE_MS_MAX;
    if (Math.max(freeSinceMs, this.#slowUntilMs) > limitMs) return;
    for (const history of this.jobs.values()) {
      if (history.readyMs > limitMs || history.endedMs !== undefined || this.#isDeleted(history)) continue;
      const blocks = ({ place, endedMs = Infinity, running, lastStartMs }: JobHistory) =>
        place!.offset < history.place!.offset && (endedMs > limitMs || running > 0 || lastStartMs > endedMs);
      if (this.#ofSameKey(history, { withDeleted: true }).some(blocks)) continue;
      this.violation("queue-idle-worker", `job ${history.job.id} has been ready since ${history.readyMs}`);
      history.readyMs = Infinity;
    }
  }

  checkEnds(letters: readonly DeadLetter[], reportedAsDeleted: number): void {
    for (const letter of letters) {
      const job = [...this.jobs.values()].find(({ place }) => isSamePlace(letter, place!))?.job;
      if (job && (letter.id === undefined ? job.isLarge : letter.id === job.id)) continue;
      this.violation("queue-dead-letter", `${JSON.stringify(letter)} is the dead letter of no job`);
    }
    let deleted = 0;
    for (const history of this.jobs.values()) {
      const { job, hasSucceeded, failures } = history;
      const [letter, ...more] = errorsOf(history, letters);
      if (history.isCancelled) {
        if (letter !== undefined) this.violation("queue-dead-letter", `the cancelled job ${job.id} has a dead letter`);
      } else if (letter === undefined) {
        if (!hasSucceeded && this.#isDeleted(history)) deleted++;
        else if (!hasSucceeded) this.violation("queue-lost-job", `job ${job.id} has not ended`);
      } else if (job.script !== "reject" && failures < this.plan.attempts) {
        this.violation("queue-attempt-without-failure", `job ${job.id} is a dead letter after ${failures} failures`);
      } else if (more.length > 0 || !letter.includes(isPoison(job) ? "only this job" : `error of job ${job.id}`)) {
        this.violation("queue-dead-letter", `job ${job.id} has the dead letters ${JSON.stringify([letter, ...more])}`);
      }
    }
    if (deleted > reportedAsDeleted) {
      this.violation("queue-lost-job", `retention deleted ${deleted} jobs, and ${reportedAsDeleted} are reported`);
    }
    if (reportedAsDeleted > 0 && this.deletedBelow.size === 0)
      this.violation("queue-false-alarm", `${reportedAsDeleted} jobs are reported as deleted`);
  }

  checkRedrive(letters: readonly DeadLetter[]): void {
    for (const history of this.jobs.values()) {
      const { job, redrivenRuns } = history;
      if (redrivenRuns === errorsOf(history, letters).length || (redrivenRuns === 0 && this.#isDeleted(history)))
        continue;
      this.violation("queue-redrive", `job ${job.id} ran ${redrivenRuns} times after the skip and the redrive`);
    }
  }

  #unsettled(): JobHistory[] {
    return [...this.jobs.values()].filter((each) => each.running > 0 || each.unsettledUntilMs > performance.now());
  }

  #awaitAcknowledgement(history: JobHistory): void {
    history.unsettledUntilMs = Math.max(performance.now(), this.#slowUntilMs) + ACKNOWLEDGE_MS;
  }

  #isDeleted({ place }: JobHistory): boolean {
    return place !== undefined && place.offset < (this.deletedBelow.get(place.partition) ?? 0);
  }

  #ofSameKey(history: JobHistory, { withDeleted = false } = {}): JobHistory[] {
    const { key } = history.job;
    const isExempt = (each: JobHistory) => this.#isDeleted(each) || each.isCancelled || each.changes > 0;
    if (!this.plan.orderByKey || key === null || isExempt(history)) return [];
    return [...this.jobs.values()].filter(
      (each) => each.job.key === key && each.place && (withDeleted || !isExempt(each)),
    );
  }
}

function isSamePlace(a: Place, b: Place): boolean {
  return a.partition === b.partition && a.offset === b.offset;
}

function errorsOf({ place }: JobHistory, letters: readonly DeadLetter[]): string[] {
  return letters.filter((letter) => isSamePlace(letter, place!)).map(({ error }) => error);
}

function isPoison({ script }: PlannedJob): boolean {
  return script === "crash" || script === "freeze";
}
