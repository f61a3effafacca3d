import { type ConsumerRecord, isConsumerRecord, sizeOfConsumerRecord } from "./consumer/consumer-record";
import { type ShareRecord, sizeOfShareRecord } from "./share/share-record";
import { isStreamsRecord, sizeOfStreamsRecord, type StreamsRecord } from "./streams/streams-record";

/** A record of `__consumer_offsets`. `null` is a tombstone. */
export type GroupRecord =
  | {
      readonly kind: "offset";
      readonly groupId: string;
      readonly topic: string;
      readonly partition: number;
      readonly value: CommittedOffset | null;
      /** Set for transactional offsets, which count once this producer's transaction is committed. */
      readonly transaction?: TransactionRef;
    }
  | ShareRecord
  | StreamsRecord
  | TransactionMarkerRecord
  | ConsumerRecord
  | { readonly kind: "group"; readonly groupId: string; readonly value: GroupMetadata | null };

/** The producer of a transaction, as in the headers of its batches. */
export interface TransactionRef {
  readonly producerId: number;
  readonly producerEpoch: number;
}

/**
 * The end of a producer's transaction in this shard: its pending offsets become committed or are discarded. In the log it is a control
 * batch, as in any partition.
 */
export interface TransactionMarkerRecord extends TransactionRef {
  readonly kind: "marker";
  /** Epoch of the transaction coordinator. */
  readonly coordinatorEpoch: number;
  readonly commit: boolean;
}

/** Value of an offset commit. Source: OffsetCommitValue.json. */
export interface CommittedOffset {
  readonly offset: number;
  /** What the client committed, if that lies beyond the safe integers. `offset` is then the nearest of them. */
  readonly largeOffset?: bigint;
  /** Leader epoch of the last consumed record, -1 unknown (KIP-320). */
  readonly leaderEpoch: number;
  /** A string from the client, returned unchanged. */
  readonly metadata: string;
  readonly commitTimestampMs: number;
  /** The expiry time from a request of versions 2 to 4 with a retention time; otherwise -1. */
  readonly expireTimestampMs: number;
  /**
   * A rewind is a loss of records at the end of the partition's log (`rewinds.ts`). The offset takes account of the rewinds up
   * to this time. It is absent if the commit time already shows that.
   */
  readonly rewindsSeenMs?: number;
  /** What the client had committed, if that had a leader epoch and was moved back after a rewind. */
  readonly movedFrom?: { readonly offset: number; readonly leaderEpoch: number };
}

/** Value of a classic group's metadata. Source: GroupMetadataValue.json. */
export interface GroupMetadata {
  /** Empty if the group never had a member. */
  readonly protocolType: string;
  readonly generation: number;
  readonly protocol: string | null;
  readonly leader: string | null;
  /** When the group reached its state; -1 in records before version 2. */
  readonly currentStateTimestampMs: number;
  readonly members: readonly GroupMetadataMember[];
}

export interface GroupMetadataMember {
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  readonly rebalanceTimeoutMs: number;
  readonly sessionTimeoutMs: number;
  /** The member's metadata for the group's protocol; opaque. */
  readonly subscription: Uint8Array;
  readonly assignment: Uint8Array;
}

/**
 * Returns a key that decides which records may share a batch: those with equal keys, where ordinary records have none. The
 * transactional offsets of a producer need a batch of their own, and a marker is a control batch with one record. Two equal
 * markers in a row are written as one.
 */
export function batchKeyOf(record: GroupRecord): string | undefined {
  if (record.kind === "marker") {
    return `m${record.producerId}:${record.producerEpoch}:${record.coordinatorEpoch}:${record.commit}`;
  }
  if (record.kind !== "offset" || record.transaction === undefined) return undefined;
  return `p${record.transaction.producerId}:${record.transaction.producerEpoch}`;
}

/**
 * Estimates the bytes of a record in the log. Strings count one byte per character, except for the metadata of offsets. The
 * numbers are allowances for framing and for fields of fixed size.
 */
export function sizeOfGroupRecord(record: GroupRecord): number {
  const markerBatchBytes = 78;
  if (record.kind === "marker") return markerBatchBytes;
  if (record.kind === "share") return sizeOfShareRecord(record);
  if (isStreamsRecord(record)) return sizeOfStreamsRecord(record);
  if (isConsumerRecord(record)) return sizeOfConsumerRecord(record);
  const key = 24 + record.groupId.length;
  if (record.kind === "offset") return key + record.topic.length + utf8Length(record.value?.metadata ?? "") + 40;
  const { protocolType = "", protocol, leader } = record.value ?? {};
  let size = key + 64 + protocolType.length + (protocol?.length ?? 0) + (leader?.length ?? 0);
  for (const member of record.value?.members ?? []) {
    size += member.memberId.length + member.clientId.length + member.clientHost.length;
    size += (member.groupInstanceId?.length ?? 0) + member.subscription.length + member.assignment.length + 24;
  }
  return size;
}

/**
 * An upper bound; surrogate pairs count as six bytes. A batch has thousands of these strings from clients, and with a lower estimate it
 * could exceed the size limit.
 */
function utf8Length(text: string): number {
  let length = text.length;
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i);
    if (unit >= 0x80) length += unit < 0x800 ? 1 : 2;
  }
  return length;
}
