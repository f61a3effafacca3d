import type { SharePartition } from "./acknowledgements";
import type { RunningJob } from "./running-job";
import type { TakenRecord } from "./share-member";

const REMEMBERED_MAX = 10_000;

/**
 * The jobs of a worker that have lost their locks while they ran. If one is delivered to this worker again, it waits for its first
 * run, and does not run again if that has succeeded. With order by key, the later jobs of its key wait too.
 */
export class LostJobs {
  /** The running jobs, with the deliveries that wait for each. */
  readonly #running = new Map<RunningJob, TakenRecord[]>();
  readonly #succeeded = new Set<string>();

  add(job: RunningJob): void {
    if (!this.#running.has(job)) this.#running.set(job, []);
  }

  /** Whether a job of a queue that orders by key still runs without a new lock. */
  get awaitsReclaim(): boolean {
    return [...this.#running].some(
      ([{ taken }, waiting]) => taken.lease.extensions?.ordersByKey && !waiting.some(hasLock),
    );
  }

  /** The offsets of the partition's running jobs that have no new lock yet. */
  reclaimable({ key }: SharePartition): number[] {
    return [...this.#running]
      .filter(([{ taken }, waiting]) => taken.lease.at.key === key && !waiting.some(hasLock))
      .map(([{ taken }]) => taken.record.offset);
  }

  /** Returns whether the delivery has to wait. If so, `end` returns it later. */
  holdsBack(taken: TakenRecord): boolean {
    if (this.#running.size === 0) return false;
    for (const [job, waiting] of this.#running) {
      if (!mustFollow(taken, job.taken)) continue;
      this.#running.set(job, [...waiting.filter(hasLock), taken]);
      return true;
    }
    return false;
  }

  /** Returns the deliveries that have waited for the job. */
  end(job: RunningJob): TakenRecord[] {
    const waiting = this.#running.get(job) ?? [];
    this.#running.delete(job);
    return waiting;
  }

  noteSuccess(taken: TakenRecord): void {
    if (this.#succeeded.size === REMEMBERED_MAX) this.#succeeded.clear();
    this.#succeeded.add(identityOf(taken));
  }

  /** Returns whether this job has already succeeded in a run that had lost its lock, and forgets that success. */
  takeSuccess(taken: TakenRecord): boolean {
    return this.#succeeded.size > 0 && this.#succeeded.delete(identityOf(taken));
  }
}

function hasLock({ lease }: TakenRecord): boolean {
  return lease.lostBy === undefined;
}

/** Whether a delivery has to wait for a running job: it is the same record, or has the same key in a queue that orders by key. */
function mustFollow({ lease, record }: TakenRecord, running: TakenRecord): boolean {
  if (lease.at.key !== running.lease.at.key) return false;
  const { offset, key } = running.record;
  if (record.offset === offset) return true;
  return (
    lease.extensions?.ordersByKey === true &&
    key !== null &&
    record.key !== null &&
    Buffer.compare(key, record.key) === 0
  );
}

/** After an unclean election, an offset can belong to another record, which then has another leader epoch. */
function identityOf({ lease, record }: TakenRecord): string {
  return `${lease.at.key}:${record.offset}:${record.leaderEpoch}`;
}
