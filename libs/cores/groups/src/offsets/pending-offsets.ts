import { type Timeline, TimelineMap, TimelineSet } from "@moldau/timeline";
import type { TransactionRef } from "../group-record";
import { OffsetStore, type StoredOffset } from "./offset-store";

/** A transaction with offsets in this shard, but no marker yet. */
interface OpenTransaction {
  readonly producerEpoch: number;
  readonly offsets: OffsetStore;
  /** All groups for which it committed offsets, even if these were deleted since. */
  readonly groupIds: TimelineSet<string>;
}

/**
 * Offsets that wait for the end of their transaction. A transaction stays open until its marker, even if its offsets were deleted,
 * because its records are in the log.
 * Source: OffsetMetadataManager.pendingTransactionalOffsets, openTransactionsByGroup.
 */
export class PendingOffsets {
  private readonly transactions: TimelineMap<number, OpenTransaction>;
  private readonly producersByGroup: TimelineMap<string, TimelineSet<number>>;

  constructor(private readonly timeline: Timeline) {
    this.transactions = new TimelineMap(timeline);
    this.producersByGroup = new TimelineMap(timeline);
  }

  /** Epoch of the producer's open transaction in this shard, if any. */
  epochOf(producerId: number): number | undefined {
    return this.transactions.get(producerId)?.producerEpoch;
  }

  /** Whether the producer's open transaction has an offset that was committed after this time. */
  hasCommitAfter(producerId: number, timeMs: number): boolean {
    const open = this.transactions.get(producerId);
    if (open === undefined) return false;
    for (const groupId of open.groupIds) {
      for (const [, partitions] of open.offsets.ofGroup(groupId)) {
        for (const [, { commitTimestampMs }] of partitions) if (commitTimestampMs > timeMs) return true;
      }
    }
    return false;
  }

  put(transaction: TransactionRef, groupId: string, topic: string, partition: number, value: StoredOffset): void {
    const { producerId, producerEpoch } = transaction;
    let open = this.transactions.get(producerId);
    if (open === undefined || open.producerEpoch < producerEpoch) {
      open =
        open === undefined
          ? { producerEpoch, offsets: new OffsetStore(this.timeline), groupIds: new TimelineSet(this.timeline) }
          : { ...open, producerEpoch };
      this.transactions.set(producerId, open);
    }
    open.offsets.put(groupId, topic, partition, value);
    open.groupIds.add(groupId);
    let producers = this.producersByGroup.get(groupId);
    if (producers === undefined) {
      producers = new TimelineSet(this.timeline);
      this.producersByGroup.set(groupId, producers);
    }
    producers.add(producerId);
  }

  /** Ends a transaction and returns its offsets, if it is known here. */
  end(producerId: number): OffsetStore | undefined {
    const open = this.transactions.get(producerId);
    if (open === undefined) return undefined;
    this.transactions.delete(producerId);
    for (const groupId of open.groupIds) {
      const producers = this.producersByGroup.get(groupId);
      producers?.delete(producerId);
      if (producers?.size === 0) this.producersByGroup.delete(groupId);
    }
    return open.offsets;
  }

  /** Replays a tombstone, which deletes the pending offsets of all transactions for the partition. */
  remove(groupId: string, topic: string, partition: number): void {
    for (const offsets of this.storesOf(groupId)) offsets.remove(groupId, topic, partition);
  }

  has(groupId: string, topic: string, partition: number): boolean {
    for (const offsets of this.storesOf(groupId)) {
      if (offsets.get(groupId, topic, partition) !== undefined) return true;
    }
    return false;
  }

  /** Whether an open transaction committed offsets for the group. */
  hasTransactions(groupId: string): boolean {
    return this.producersByGroup.has(groupId);
  }

  groupIds(): Iterable<string> {
    return this.producersByGroup.keys();
  }

  /** Partitions with pending offsets; repeated if several transactions have offsets for a partition. */
  *partitionsOf(groupId: string): Generator<[topic: string, partition: number]> {
    for (const offsets of this.storesOf(groupId)) {
      for (const [topic, partitions] of offsets.ofGroup(groupId)) {
        for (const [partition] of partitions) yield [topic, partition];
      }
    }
  }

  private *storesOf(groupId: string): Generator<OffsetStore> {
    for (const producerId of this.producersByGroup.get(groupId) ?? []) {
      const open = this.transactions.get(producerId);
      if (open !== undefined) yield open.offsets;
    }
  }
}
