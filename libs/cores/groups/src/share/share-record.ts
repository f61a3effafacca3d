// Records 10 to 15 of `__consumer_offsets`. Their values are kept as the codecs read them. Source: KIP-932.
import { type EncodedRecord, type GroupRecord as LogRecord, type GroupRecords, groupRecords } from "@moldau/protocol";

type OfGroup = "ShareGroupMetadata" | "ShareGroupTargetAssignmentMetadata" | "ShareGroupStatePartitionMetadata";
type OfMember = "ShareGroupMemberMetadata" | "ShareGroupTargetAssignmentMember" | "ShareGroupCurrentMemberAssignment";

/** A record of a share group. `null` is a tombstone. */
export type ShareRecord = {
  [N in OfGroup | OfMember]: {
    readonly kind: "share";
    readonly name: N;
    readonly value: ShareValue<N> | null;
  } & Readonly<N extends OfMember ? { groupId: string; memberId: string } : { groupId: string }>;
}[OfGroup | OfMember];

export type ShareValue<N extends OfGroup | OfMember> = GroupRecords[N]["value"];

export function encodeShareRecord(record: ShareRecord): EncodedRecord {
  return groupRecords.write(record.name, record, record.value);
}

/** Returns undefined if the record belongs to another type of group. */
export function decodeShareRecord({ name, key, value }: LogRecord): ShareRecord | undefined {
  return name.startsWith("ShareGroup") ? ({ kind: "share", name, value, ...key } as ShareRecord) : undefined;
}

/** Approximate bytes in the log. */
export function sizeOfShareRecord(record: ShareRecord): number {
  return 24 + record.groupId.length + ("memberId" in record ? record.memberId.length : 0) + sizeOf(record.value);
}

function sizeOf(value: unknown): number {
  if (typeof value === "string") return 2 + value.length;
  if (typeof value !== "object" || value === null) return 4;
  let size = 2;
  for (const each of Array.isArray(value) ? value : Object.values(value)) size += sizeOf(each);
  return size;
}
