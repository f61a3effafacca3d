import { type Draft, groupRecords, type GroupRecords } from "@moldau/protocol";
import { copyBytes } from "./classic/classic-member";
import { decodeConsumerRecord, encodeConsumerRecord } from "./consumer/consumer-log";
import { isConsumerRecord } from "./consumer/consumer-record";
import type { CommittedOffset, GroupRecord, TransactionMarkerRecord, TransactionRef } from "./group-record";
import { largeOffsetTag, offsetFields, readLargeOffset } from "./offsets/large-offsets";
import { movedFromTag, readMovedFrom, readRewindsSeen, rewindsSeenTag } from "./offsets/rewinds";
import { decodeShareRecord, encodeShareRecord } from "./share/share-record";
import { decodeStreamsRecord, encodeStreamsRecord } from "./streams/streams-log";
import { isStreamsRecord } from "./streams/streams-record";

/** OffsetCommitValue: Kafka 4.0 writes version 3. Version 1 is the last with an expiry time. */
const OFFSET_VALUE_VERSION = 3;
const OFFSET_VALUE_VERSION_WITH_EXPIRY = 1;
const OFFSET_VALUE_VERSION_WITH_TAGS = 4;
/** GroupMetadataValue: Kafka 4.0 writes version 3, which has instance ids. */
const GROUP_VALUE_VERSION = 3;

/** Key and value of a record of `__consumer_offsets`, readable by Kafka's tools. Markers are batches, not records. */
export function encodeGroupRecord(record: Exclude<GroupRecord, TransactionMarkerRecord>): {
  key: Uint8Array;
  value: Uint8Array | null;
} {
  if (record.kind === "share") return encodeShareRecord(record);
  if (record.kind === "offset") {
    const { groupId: group, topic, partition, value } = record;
    const key = { group, topic, partition };
    if (value === null) return groupRecords.write("OffsetCommit", key, null);
    const version = value.expireTimestampMs === -1 ? OFFSET_VALUE_VERSION : OFFSET_VALUE_VERSION_WITH_EXPIRY;
    const draft: Draft<GroupRecords["OffsetCommit"]["value"]> = {
      offset: value.offset,
      metadata: value.metadata,
      commitTimestamp: value.commitTimestampMs,
      ...(value.expireTimestampMs === -1
        ? { leaderEpoch: value.leaderEpoch }
        : { expireTimestamp: value.expireTimestampMs }),
    };
    // Kafka's schema has no place for these fields of `CommittedOffset`. They are stored as tagged fields, which Kafka
    // ignores. The version with tags has no expiry time, so the first two tags also carry that.
    const { largeOffset, rewindsSeenMs, movedFrom, expireTimestampMs } = value;
    if (largeOffset === undefined && rewindsSeenMs === undefined)
      return groupRecords.write("OffsetCommit", key, draft, version);
    const unknownTags = [
      ...(largeOffset === undefined ? [] : [largeOffsetTag(largeOffset, expireTimestampMs)]),
      ...(rewindsSeenMs === undefined ? [] : [rewindsSeenTag(rewindsSeenMs, expireTimestampMs)]),
      ...(movedFrom === undefined ? [] : [movedFromTag(movedFrom)]),
    ];
    return groupRecords.write("OffsetCommit", key, { ...draft, unknownTags }, OFFSET_VALUE_VERSION_WITH_TAGS);
  }
  if (isStreamsRecord(record)) return encodeStreamsRecord(record);
  if (isConsumerRecord(record)) return encodeConsumerRecord(record);
  const { groupId: group, value } = record;
  if (value === null) return groupRecords.write("GroupMetadata", { group }, null);
  return groupRecords.write(
    "GroupMetadata",
    { group },
    {
      protocolType: value.protocolType,
      generation: value.generation,
      protocol: value.protocol,
      leader: value.leader,
      currentStateTimestamp: value.currentStateTimestampMs,
      members: value.members.map((member) => ({
        memberId: member.memberId,
        groupInstanceId: member.groupInstanceId,
        clientId: member.clientId,
        clientHost: member.clientHost,
        rebalanceTimeout: member.rebalanceTimeoutMs,
        sessionTimeout: member.sessionTimeoutMs,
        subscription: member.subscription,
        assignment: member.assignment,
      })),
    },
    GROUP_VALUE_VERSION,
  );
}

/**
 * Decodes a record of the log; undefined for kinds that are not needed here (those of later releases). The result has copies of all
 * bytes. `transaction` is the producer of a transactional batch. Throws ProtocolError if the record is malformed.
 */
export function decodeGroupRecord(
  key: Uint8Array,
  value: Uint8Array | null,
  transaction?: TransactionRef,
): GroupRecord | undefined {
  const record = groupRecords.read(key, value);
  if (record === null) return undefined;
  if (record.name === "OffsetCommit" || record.name === "LegacyOffsetCommit") {
    const { group: groupId, topic, partition } = record.key;
    if (record.value === null) return { kind: "offset", groupId, topic, partition, value: null };
    const offset = { kind: "offset" as const, groupId, topic, partition, value: decodeCommittedOffset(record.value) };
    return transaction === undefined ? offset : { ...offset, transaction };
  }
  if (record.name !== "GroupMetadata")
    return decodeConsumerRecord(record) ?? decodeShareRecord(record) ?? decodeStreamsRecord(record);
  const groupId = record.key.group;
  if (record.value === null) return { kind: "group", groupId, value: null };
  const { protocolType, generation, protocol, leader, currentStateTimestamp, members } = record.value;
  return {
    kind: "group",
    groupId,
    value: {
      protocolType,
      generation,
      protocol,
      leader,
      currentStateTimestampMs: currentStateTimestamp,
      members: members.map((member) => ({
        memberId: member.memberId,
        groupInstanceId: member.groupInstanceId,
        clientId: member.clientId,
        clientHost: member.clientHost,
        // Version 0 has one timeout for both.
        rebalanceTimeoutMs: member.rebalanceTimeout === -1 ? member.sessionTimeout : member.rebalanceTimeout,
        sessionTimeoutMs: member.sessionTimeout,
        subscription: copyBytes(member.subscription),
        assignment: copyBytes(member.assignment),
      })),
    },
  };
}

type OffsetValue = NonNullable<GroupRecords["OffsetCommit"]["value"]>;
type LegacyOffsetValue = NonNullable<GroupRecords["LegacyOffsetCommit"]["value"]>;

function decodeCommittedOffset(value: OffsetValue | LegacyOffsetValue): CommittedOffset {
  return {
    leaderEpoch: "leaderEpoch" in value ? value.leaderEpoch : -1,
    metadata: value.metadata,
    commitTimestampMs: value.commitTimestamp,
    expireTimestampMs: "expireTimestamp" in value ? value.expireTimestamp : -1,
    ...offsetFields(value.offset),
    ...("unknownTags" in value && readLargeOffset(value.unknownTags)),
    ...("unknownTags" in value && readRewindsSeen(value.unknownTags)),
    ...("unknownTags" in value && readMovedFrom(value.unknownTags)),
  };
}
