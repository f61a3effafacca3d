import type { Uuid } from "@moldau/base";
import { type EncodedRecord, shareRecords } from "@moldau/protocol";
import { sizeOfBatch, type StateBatch } from "./state-batches";

/** One partition as one share group consumes it. */
export interface SharePartitionKey {
  readonly groupId: string;
  readonly topicId: Uuid;
  readonly partition: number;
}

/** What a write changes. Source: ShareUpdateValue.json. */
export interface ShareUpdate {
  readonly snapshotEpoch: number;
  readonly leaderEpoch: number;
  /** -1 until the partition's leader has applied `share.auto.offset.reset`. */
  readonly startOffset: number;
  /** Finished records from the start offset on; -1 if unknown (KIP-1226). */
  readonly deliveryCompleteCount: number;
  readonly stateBatches: readonly StateBatch[];
}

/** The whole state of a share-partition. Source: ShareSnapshotValue.json. */
export interface ShareSnapshot extends ShareUpdate {
  readonly stateEpoch: number;
  readonly createTimestamp: number;
  readonly writeTimestamp: number;
  /**
   * The ranges do not fit into one record, so this snapshot adds to the earlier ranges instead of replacing them. Before the log
   * is pruned, updates repeat them all.
   */
  readonly isPartial?: boolean;
}

/** A record of `__share_group_state`. A snapshot of `null` deletes the state. */
export type ShareStateRecord =
  | { readonly kind: "snapshot"; readonly key: SharePartitionKey; readonly value: ShareSnapshot | null }
  | { readonly kind: "update"; readonly key: SharePartitionKey; readonly value: ShareUpdate };

/** Key and value in Kafka's format. */
export function encodeShareStateRecord(record: ShareStateRecord): EncodedRecord {
  return record.kind === "snapshot"
    ? shareRecords.write("ShareSnapshot", record.key, record.value)
    : shareRecords.write("ShareUpdate", record.key, record.value);
}

/** Returns undefined for a type of a later release. Throws ProtocolError if the record is malformed. */
export function decodeShareStateRecord(key: Uint8Array, value: Uint8Array | null): ShareStateRecord | undefined {
  const record = shareRecords.read(key, value);
  if (record?.name === "ShareSnapshot") return { kind: "snapshot", key: record.key, value: record.value };
  return record?.value ? { kind: "update", key: record.key, value: record.value } : undefined;
}

/** Approximate bytes in the log. */
export function sizeOfShareStateRecord({ key, value }: ShareStateRecord): number {
  return (value?.stateBatches ?? []).reduce((sum, batch) => sum + sizeOfBatch(batch), 90 + key.groupId.length);
}
