import type { ShareRewind } from "./share-state-calls";
import type { StoredState } from "./share-states";

export interface RewoundState {
  readonly state: StoredState;
  /** The offsets that the group had reached, and that the partition uses again. */
  readonly lost: { readonly from: number; readonly to: number };
}

/**
 * The state without the offsets that the partition has used again since a leader last read it. Undefined if it has none. A state
 * that an administrator has reset since an election refers to the new records.
 */
export function rewoundState(
  stored: StoredState,
  { leaderEpoch, rewinds }: { leaderEpoch: number; rewinds: readonly ShareRewind[] },
): RewoundState | undefined {
  const { snapshot, batches } = stored;
  const missed = rewinds.filter(
    (each) =>
      snapshot.leaderEpoch < each.leaderEpoch &&
      each.leaderEpoch <= leaderEpoch &&
      snapshot.createTimestamp < each.atMs,
  );
  const from = Math.min(...missed.map(({ offset }) => offset));
  const to = Math.max(snapshot.startOffset, batches.endOffset);
  if (from >= to) return undefined;
  const kept = batches.below(from);
  const startOffset = Math.min(snapshot.startOffset, from);
  const deliveryCompleteCount = kept.length > 0 ? -1 : 0;
  const cut = { ...snapshot, leaderEpoch, startOffset, deliveryCompleteCount };
  return { state: { ...stored, snapshot: cut, batches: kept }, lost: { from, to } };
}
