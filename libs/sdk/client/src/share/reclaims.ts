import type { Reclaim, SharePartition } from "./acknowledgements";
import type { Lease } from "./lease";

/** A session, as far as it has or may get records of a partition. */
export interface LockHolder {
  /** The partitions of the fetch in flight. */
  readonly fetchingFrom: ReadonlyMap<string, SharePartition> | undefined;
  leasesOf(at: SharePartition): Lease[];
}

/**
 * With order by key, a broker keeps a member's locks across a change of leader or a lost connection, because their jobs may still run.
 * After such an event, the worker reclaims the jobs that do, and thereby frees the keys of the others.
 */
export class Reclaims {
  /** Whether the group has order by key, according to the latest response. */
  isOrdered = false;
  readonly #inDoubt = new Set<string>();

  constructor(
    private readonly sessions: () => Iterable<LockHolder>,
    private readonly lostJobsOf: (at: SharePartition) => number[],
  ) {}

  /** Notes that the broker may have locks of the partition that this worker does not know, or no longer counts on. */
  doubt({ key }: SharePartition): void {
    if (this.isOrdered) this.#inDoubt.add(key);
  }

  /** The reclaims for the next request. Call `doubt` if it fails. */
  take(partitions: ReadonlyMap<string, SharePartition>): Reclaim[] {
    const reclaims: Reclaim[] = [];
    if (!this.isOrdered) return reclaims;
    for (const key of this.#inDoubt) {
      const at = partitions.get(key);
      const sessions = [...this.sessions()];
      // A late response of the previous leader would bring records that the request has released.
      if (at === undefined || sessions.some(({ fetchingFrom }) => fetchingFrom?.has(key))) continue;
      const keptOffsets = sessions.flatMap((session) => session.leasesOf(at)).flatMap(lockedOffsets);
      const reclaimedOffsets = this.lostJobsOf(at);
      reclaims.push({ at, reclaimedOffsets, keptOffsets });
      // A job may end before the broker has delivered it again, so only a request without lost jobs settles the matter.
      if (reclaimedOffsets.length === 0) this.#inDoubt.delete(key);
    }
    return reclaims;
  }
}

function lockedOffsets(lease: Lease): number[] {
  return lease
    .lockedRanges()
    .flatMap(({ firstOffset, lastOffset }) =>
      Array.from({ length: lastOffset - firstOffset + 1 }, (_, i) => firstOffset + i),
    );
}
