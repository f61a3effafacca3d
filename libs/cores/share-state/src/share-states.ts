import { type Timeline, TimelineMap } from "@moldau/timeline";
import { BatchList } from "./batch-list";
import type { SharePartitionKey, ShareSnapshot, ShareStateRecord, ShareUpdate } from "./share-state-record";

/** The last snapshot of a share-partition, with the updates after it applied. */
export interface StoredState {
  readonly key: SharePartitionKey;
  readonly snapshot: Omit<ShareSnapshot, "stateBatches" | "isPartial">;
  readonly batches: BatchList;
  /** Updates since the last snapshot record. */
  readonly updateCount: number;
}

/** The states of all share-partitions in one partition of `__share_group_state`, built by replaying its records. */
export class ShareStates {
  private readonly states: TimelineMap<string, StoredState>;
  /** The snapshot with the highest state epoch so far. Its share-partition may have been deleted. */
  private highest: StoredState | undefined;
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
  get deletedHighest(): StoredState | undefined {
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
      const { stateBatches, isPartial, ...snapshot } = value;
      const empty = { key, snapshot, batches: BatchList.empty, updateCount: 0 };
      if (value.stateEpoch >= this.nextStateEpoch) this.highest = empty;
      // A partial snapshot has only the first page of a large state, so it is applied on top of the known ranges. A whole one
      // replaces them.
      const { batches } = isPartial === true ? (this.states.get(id) ?? empty) : empty;
      this.states.set(id, { ...empty, batches: batches.with(stateBatches, value.startOffset) });
    } else {
      // An update without a snapshot is left over from pruning. A later snapshot or tombstone replaces it.
      const stored = this.states.get(id);
      if (stored === undefined) return;
      this.states.set(id, applyUpdate(stored, value));
    }
  }
}

/** Returns the state after an update record. The value -1 leaves a field unchanged. Source: ShareCoordinatorShard.merge. */
export function applyUpdate({ key, snapshot, batches, updateCount }: StoredState, update: ShareUpdate): StoredState {
  const startOffset = update.startOffset === -1 ? snapshot.startOffset : update.startOffset;
  const updated = {
    snapshotEpoch: snapshot.snapshotEpoch,
    stateEpoch: snapshot.stateEpoch,
    leaderEpoch: update.leaderEpoch === -1 ? snapshot.leaderEpoch : update.leaderEpoch,
    startOffset,
    deliveryCompleteCount: update.deliveryCompleteCount,
    createTimestamp: snapshot.createTimestamp,
    writeTimestamp: snapshot.writeTimestamp,
  };
  return {
    key,
    snapshot: updated,
    batches: batches.with(update.stateBatches, startOffset),
    updateCount: updateCount + 1,
  };
}

function idOf({ groupId, topicId, partition }: SharePartitionKey): string {
  return `${partition}:${topicId}:${groupId}`;
}
