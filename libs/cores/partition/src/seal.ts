/**
 * A seal is the control record that ends a mirror in a partition. It makes all replicas forget the source's producers,
 * whose ids local producers may have too. If transactions are open, the leader writes a seal, their abort markers, and
 * the seal again. A new leader therefore knows from its log whether the work is complete, and where the mirror ended.
 */
import type { ProducerSnapshotEntry } from "./producers";

/** A producer snapshot has no place for a seal, so it is stored as the entry of this producer id, which no producer has. */
const SEAL_ENTRY_ID = -3;

export interface Seal {
  readonly sealId: number;
  /** The offset of the first seal with this id, which is the end of the source's records. */
  readonly endOffset: number;
  /** The first offset of the transactions that were open there; `endOffset` if there were none. */
  readonly stableOffset: number;
  /** The offset of the seal after which no transaction was open; -1 until it is written. */
  readonly lastOffset: number;
}

/** The state after a seal record at `offset`. `firstOpenOffset` is that of the oldest transaction that is still open there. */
export function sealAfter(
  before: Seal | undefined,
  { sealId, offset, firstOpenOffset }: { sealId: number; offset: number; firstOpenOffset: number | undefined },
): Seal {
  const lastOffset = firstOpenOffset === undefined ? offset : -1;
  if (before?.sealId === sealId) return { ...before, lastOffset };
  return { sealId, endOffset: offset, stableOffset: firstOpenOffset ?? offset, lastOffset };
}

/**
 * Encodes a seal as an entry of a producer snapshot. Other readers of snapshots see a producer without an open transaction. The
 * fields are reused: `coordinatorEpoch` holds the seal's id, `timestamp` the stable offset, and `producerEpoch` is 1 if the
 * seal is complete. `lastOffset` minus `offsetDelta` gives its end offset.
 */
export function entryOfSeal({ sealId, endOffset, stableOffset, lastOffset }: Seal): ProducerSnapshotEntry {
  const isComplete = lastOffset >= 0;
  return {
    producerId: SEAL_ENTRY_ID,
    producerEpoch: isComplete ? 1 : 0,
    lastSequence: -1,
    lastOffset: isComplete ? lastOffset : endOffset,
    offsetDelta: isComplete ? lastOffset - endOffset : 0,
    timestamp: stableOffset,
    coordinatorEpoch: sealId,
    currentTxnFirstOffset: -1,
  };
}

export function sealOfEntries(entries: readonly ProducerSnapshotEntry[]): Seal | undefined {
  const entry = entries.find(({ producerId }) => producerId === SEAL_ENTRY_ID);
  if (entry === undefined) return undefined;
  const { coordinatorEpoch: sealId, lastOffset, offsetDelta, timestamp: stableOffset } = entry;
  return {
    sealId,
    endOffset: lastOffset - offsetDelta,
    stableOffset,
    lastOffset: entry.producerEpoch === 1 ? lastOffset : -1,
  };
}
