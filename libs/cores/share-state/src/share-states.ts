import { type Timeline, TimelineMap } from "@moldau/timeline";
import type { SharePartitionKey, ShareSnapshot, ShareStateRecord, ShareUpdate } from "./share-state-record";
import { combineBatches } from "./state-batches";

/** The last snapshot of a share-partition, with the updates after it applied. */
export interface StoredState {
  readonly key: SharePartitionKey;
  readonly snapshot: ShareSnapshot;
  /** Updates since the last snapshot record. */
  readonly updateCount: number;
}

/** All share-partitions of one shard. */
export class ShareStates {
  private readonly states: TimelineMap<string, StoredState>;
  /** The snapshot with the highest state epoch so far. Its share-partition may have been deleted. */
  private highest: Omit<StoredState, "updateCount"> | undefined;
  /** Counts the replayed records, including those that were rolled back. */
  replayed = 0;

  constructor(timeline: Timeline) {
    this.states = new TimelineMap(timeline);
  }

  get size(): number {
    return this.states.size;
  }

  /** Higher than the epoch of any state in the log, even a deleted one, so that it fences a former group of that id. */
  get nextStateEpoch(): number {
    return (this.highest?.snapshot.stateEpoch ?? 0) + 1;
  }

  /** The deleted share-partition that had the highest state epoch. Pruning must keep that epoch in the log. */
  get deletedHighest(): Omit<StoredState, "updateCount"> | undefined {
    const { highest } = this;
    return highest !== undefined && this.get(highest.key) === undefined ? highest : undefined;
  }

  get(key: SharePartitionKey): StoredState | undefined {
    return this.states.get(idOf(key));
  }

  keys(): SharePartitionKey[] {
    return [...this.states.values()].map(({ key }) => key);
  }

  replay({ kind, key, value }: ShareStateRecord): void {
    this.replayed++;
    const id = idOf(key);
    if (value === null) this.states.delete(id);
    else if (kind === "snapshot") {
      if (value.stateEpoch >= this.nextStateEpoch) this.highest = { key, snapshot: { ...value, stateBatches: [] } };
      const stateBatches = combineBatches([], value.stateBatches, value.startOffset);
      this.states.set(id, { key, snapshot: { ...value, stateBatches }, updateCount: 0 });
    } else {
      // An update without a snapshot is left over from pruning. A later snapshot or tombstone replaces it.
      const stored = this.states.get(id);
      if (stored === undefined) return;
      this.states.set(id, { key, snapshot: applyUpdate(stored.snapshot, value), updateCount: stored.updateCount + 1 });
    }
  }
}

/** Source: ShareCoordinatorShard.merge. */
export function applyUpdate(snapshot: ShareSnapshot, update: ShareUpdate): ShareSnapshot {
  const startOffset = update.startOffset === -1 ? snapshot.startOffset : update.startOffset;
  return {
    snapshotEpoch: snapshot.snapshotEpoch,
    stateEpoch: snapshot.stateEpoch,
    leaderEpoch: update.leaderEpoch === -1 ? snapshot.leaderEpoch : update.leaderEpoch,
    startOffset,
    deliveryCompleteCount: update.deliveryCompleteCount,
    createTimestamp: snapshot.createTimestamp,
    writeTimestamp: snapshot.writeTimestamp,
    stateBatches: combineBatches(snapshot.stateBatches, update.stateBatches, startOffset),
  };
}

function idOf({ groupId, topicId, partition }: SharePartitionKey): string {
  return `${partition}:${topicId}:${groupId}`;
}
