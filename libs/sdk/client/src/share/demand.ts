// How a worker divides its demand among brokers. A broker without a backlog gets a waiting fetch for the free slots only, so that
// a new job goes to a worker that can start it. Brokers that may have a backlog get fetches that do not wait. These share the demand,
// including the prefetch, and take turns if it is too small for all of them.

/** A broker that had no records may have a backlog after this time without a fetch. */
const RECHECK_MS = 100;
/** A slow broker keeps its part of the demand from the others for this long. */
const RESERVED_MS = 50;

export interface Demand {
  readonly records: number;
  /** Whether the fetch waits for records. */
  readonly waits: boolean;
}

export const NO_DEMAND: Demand = { records: 0, waits: false };

/** The session with one broker. */
export interface Supplier {
  /** Whether the last fetch has returned records. */
  readonly isProductive: boolean;
  /** When the last fetch has started or, if it is over, ended. */
  readonly fetchedAtMs: number;
  readonly fetching: Demand | undefined;
  /** Whether it could start a fetch now. */
  isReady(nowMs: number): boolean;
}

/**
 * Returns what the session `asking` should fetch now. `free` is the number of jobs that could start at once, and `total`
 * includes the prefetch.
 */
export function demandOf(
  asking: Supplier,
  all: Iterable<Supplier>,
  { free, total, nowMs }: { free: number; total: number; nowMs: number },
): Demand {
  const mayHaveBacklog = (each: Supplier) => each.isProductive || nowMs - each.fetchedAtMs >= RECHECK_MS;
  if (!mayHaveBacklog(asking)) return { records: Math.max(0, free), waits: true };
  let left = total;
  let sharers = 1;
  for (const other of all) {
    if (other === asking) continue;
    if (other.isProductive) sharers++;
    if (other.fetching?.waits === false && nowMs - other.fetchedAtMs < RESERVED_MS) {
      // The other session's fetch is in flight, and may return this many records.
      left -= other.fetching.records;
    } else if (other.isReady(nowMs) && mayHaveBacklog(other) && other.fetchedAtMs < asking.fetchedAtMs) {
      // The other session has waited longer, so one record is left for its turn.
      left--;
    }
  }
  return { records: Math.max(0, Math.min(left, Math.ceil(total / sharers))), waits: false };
}
