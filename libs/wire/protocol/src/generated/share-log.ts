// Generated from the table in libs/wire/protocol/schema by tools/generate/protocol/generate.ts. Do not edit.
import { type Uuid, ZERO_UUID } from "@moldau/base";
import { type Draft, versionError } from "../message";
import type { Reader, TaggedField } from "../reader";
import type { Writer } from "../writer";

export interface ShareSnapshotKey {
  groupId: string;
  topicId: Uuid;
  partition: number;
}

export function readShareSnapshotKey(reader: Reader, version: number): ShareSnapshotKey {
  reader.what = "ShareSnapshotKey";
  if (version !== 0) throw versionError("ShareSnapshotKey", version);
  const groupId: string = reader.string();
  const topicId: Uuid = reader.uuid();
  const partition: number = reader.int32();
  const message: ShareSnapshotKey = {
    groupId,
    topicId,
    partition,
  };
  return message;
}

export function writeShareSnapshotKey(writer: Writer, message: Draft<ShareSnapshotKey>, version: number): void {
  if (version !== 0) throw versionError("ShareSnapshotKey", version);
  const groupId = message.groupId;
  writer.string(groupId ?? "");
  const topicId = message.topicId;
  writer.uuid(topicId ?? ZERO_UUID);
  const partition = message.partition;
  writer.int32(partition ?? 0);
}

export interface ShareSnapshotValue {
  snapshotEpoch: number;
  stateEpoch: number;
  leaderEpoch: number;
  startOffset: number;
  deliveryCompleteCount: number;
  createTimestamp: number;
  writeTimestamp: number;
  stateBatches: ShareSnapshotValueStateBatch[];
  isPartial: boolean;
  unknownTags?: TaggedField[];
}

export interface ShareSnapshotValueStateBatch {
  firstOffset: number;
  lastOffset: number;
  deliveryState: number;
  deliveryCount: number;
  notBeforeMs: number;
  isScheduled: boolean;
  interruptions: number;
  failure: string;
  member: string;
  extraLockMs: number;
  unknownTags?: TaggedField[];
}

export function readShareSnapshotValue(reader: Reader, version: number): ShareSnapshotValue {
  reader.what = "ShareSnapshotValue";
  if (version !== 0) throw versionError("ShareSnapshotValue", version);
  const snapshotEpoch: number = reader.int32();
  const stateEpoch: number = reader.int32();
  const leaderEpoch: number = reader.int32();
  const startOffset: number = reader.int64();
  let deliveryCompleteCount: number = -1;
  const createTimestamp: number = reader.int64();
  const writeTimestamp: number = reader.int64();
  let stateBatches: ShareSnapshotValueStateBatch[];
  const stateBatchesLength = reader.compactArrayLength(20, 232);
  if (stateBatchesLength < 0) throw reader.nullError("stateBatches");
  {
    const list: ShareSnapshotValueStateBatch[] = [];
    for (let i = 0; i < stateBatchesLength; i++) list.push(readShareSnapshotValueStateBatch(reader, version));
    stateBatches = list;
  }
  let isPartial: boolean = false;
  let unknownTags: TaggedField[] | null = null;
  const tagCount = reader.uvarint();
  if (tagCount > 0) reader.checkTags(tagCount);
  let tag = -1;
  for (let i = 0; i < tagCount; i++) {
    tag = reader.tag(tag);
    if (tag === 0) {
      const tagEnd = reader.beginTag();
      deliveryCompleteCount = reader.int32();
      reader.endTag(tagEnd, "deliveryCompleteCount");
    }
    else if (tag === 10000) {
      const tagEnd = reader.beginTag();
      isPartial = reader.bool();
      reader.endTag(tagEnd, "isPartial");
    }
    else (unknownTags ??= []).push(reader.unknownTag(tag));
  }
  const message: ShareSnapshotValue = {
    snapshotEpoch,
    stateEpoch,
    leaderEpoch,
    startOffset,
    deliveryCompleteCount,
    createTimestamp,
    writeTimestamp,
    stateBatches,
    isPartial,
  };
  if (unknownTags !== null) message.unknownTags = unknownTags;
  return message;
}

export function writeShareSnapshotValue(writer: Writer, message: Draft<ShareSnapshotValue>, version: number): void {
  if (version !== 0) throw versionError("ShareSnapshotValue", version);
  const snapshotEpoch = message.snapshotEpoch;
  writer.int32(snapshotEpoch ?? 0);
  const stateEpoch = message.stateEpoch;
  writer.int32(stateEpoch ?? 0);
  const leaderEpoch = message.leaderEpoch;
  writer.int32(leaderEpoch ?? 0);
  const startOffset = message.startOffset;
  writer.int64(startOffset ?? 0);
  const deliveryCompleteCount = message.deliveryCompleteCount;
  const createTimestamp = message.createTimestamp;
  writer.int64(createTimestamp ?? 0);
  const writeTimestamp = message.writeTimestamp;
  writer.int64(writeTimestamp ?? 0);
  const stateBatches = message.stateBatches;
  if (stateBatches === undefined) {
    writer.compactLength(0);
  }
  else {
    writer.compactLength(stateBatches.length);
    for (const item of stateBatches) writeShareSnapshotValueStateBatch(writer, item, version);
  }
  const isPartial = message.isPartial;
  const kept = message.unknownTags;
  let tagCount = kept === undefined ? 0 : kept.length;
  const hasDeliveryCompleteCount = deliveryCompleteCount !== undefined && deliveryCompleteCount !== -1;
  if (hasDeliveryCompleteCount) tagCount++;
  const hasIsPartial = isPartial !== undefined && isPartial !== false;
  if (hasIsPartial) tagCount++;
  writer.uvarint(tagCount);
  let keptAt = 0;
  if (hasDeliveryCompleteCount) {
    const mark = writer.beginTag(0);
    writer.int32(deliveryCompleteCount ?? -1);
    writer.endTag(mark);
  }
  if (hasIsPartial) {
    if (kept !== undefined) keptAt = writer.unknownTagsBelow(kept, keptAt, 10000);
    const mark = writer.beginTag(10000);
    writer.bool(isPartial ?? false);
    writer.endTag(mark);
  }
  if (kept !== undefined) writer.unknownTagsBelow(kept, keptAt, Infinity);
}

function readShareSnapshotValueStateBatch(reader: Reader, _version: number): ShareSnapshotValueStateBatch {
  const firstOffset: number = reader.int64();
  const lastOffset: number = reader.int64();
  const deliveryState: number = reader.int8();
  const deliveryCount: number = reader.int16();
  let notBeforeMs: number = 0;
  let isScheduled: boolean = false;
  let interruptions: number = 0;
  let failure: string = "";
  let member: string = "";
  let extraLockMs: number = 0;
  let unknownTags: TaggedField[] | null = null;
  const tagCount = reader.uvarint();
  if (tagCount > 0) reader.checkTags(tagCount);
  let tag = -1;
  for (let i = 0; i < tagCount; i++) {
    tag = reader.tag(tag);
    if (tag === 10000) {
      const tagEnd = reader.beginTag();
      notBeforeMs = reader.int64();
      reader.endTag(tagEnd, "notBeforeMs");
    }
    else if (tag === 10001) {
      const tagEnd = reader.beginTag();
      isScheduled = reader.bool();
      reader.endTag(tagEnd, "isScheduled");
    }
    else if (tag === 10002) {
      const tagEnd = reader.beginTag();
      interruptions = reader.int8();
      reader.endTag(tagEnd, "interruptions");
    }
    else if (tag === 10003) {
      const tagEnd = reader.beginTag();
      failure = reader.compactString();
      reader.endTag(tagEnd, "failure");
    }
    else if (tag === 10004) {
      const tagEnd = reader.beginTag();
      member = reader.compactString();
      reader.endTag(tagEnd, "member");
    }
    else if (tag === 10005) {
      const tagEnd = reader.beginTag();
      extraLockMs = reader.int32();
      reader.endTag(tagEnd, "extraLockMs");
    }
    else (unknownTags ??= []).push(reader.unknownTag(tag));
  }
  const message: ShareSnapshotValueStateBatch = {
    firstOffset,
    lastOffset,
    deliveryState,
    deliveryCount,
    notBeforeMs,
    isScheduled,
    interruptions,
    failure,
    member,
    extraLockMs,
  };
  if (unknownTags !== null) message.unknownTags = unknownTags;
  return message;
}

function writeShareSnapshotValueStateBatch(writer: Writer, message: Draft<ShareSnapshotValueStateBatch>, _version: number): void {
  const firstOffset = message.firstOffset;
  writer.int64(firstOffset ?? 0);
  const lastOffset = message.lastOffset;
  writer.int64(lastOffset ?? 0);
  const deliveryState = message.deliveryState;
  writer.int8(deliveryState ?? 0);
  const deliveryCount = message.deliveryCount;
  writer.int16(deliveryCount ?? 0);
  const notBeforeMs = message.notBeforeMs;
  const isScheduled = message.isScheduled;
  const interruptions = message.interruptions;
  const failure = message.failure;
  const member = message.member;
  const extraLockMs = message.extraLockMs;
  const kept = message.unknownTags;
  let tagCount = kept === undefined ? 0 : kept.length;
  const hasNotBeforeMs = notBeforeMs !== undefined && notBeforeMs !== 0;
  if (hasNotBeforeMs) tagCount++;
  const hasIsScheduled = isScheduled !== undefined && isScheduled !== false;
  if (hasIsScheduled) tagCount++;
  const hasInterruptions = interruptions !== undefined && interruptions !== 0;
  if (hasInterruptions) tagCount++;
  const hasFailure = failure !== undefined && failure !== "";
  if (hasFailure) tagCount++;
  const hasMember = member !== undefined && member !== "";
  if (hasMember) tagCount++;
  const hasExtraLockMs = extraLockMs !== undefined && extraLockMs !== 0;
  if (hasExtraLockMs) tagCount++;
  writer.uvarint(tagCount);
  let keptAt = 0;
  if (hasNotBeforeMs) {
    if (kept !== undefined) keptAt = writer.unknownTagsBelow(kept, keptAt, 10000);
    const mark = writer.beginTag(10000);
    writer.int64(notBeforeMs ?? 0);
    writer.endTag(mark);
  }
  if (hasIsScheduled) {
    if (kept !== undefined) keptAt = writer.unknownTagsBelow(kept, keptAt, 10001);
    const mark = writer.beginTag(10001);
    writer.bool(isScheduled ?? false);
    writer.endTag(mark);
  }
  if (hasInterruptions) {
    if (kept !== undefined) keptAt = writer.unknownTagsBelow(kept, keptAt, 10002);
    const mark = writer.beginTag(10002);
    writer.int8(interruptions ?? 0);
    writer.endTag(mark);
  }
  if (hasFailure) {
    if (kept !== undefined) keptAt = writer.unknownTagsBelow(kept, keptAt, 10003);
    const mark = writer.beginTag(10003);
    writer.compactString(failure ?? "");
    writer.endTag(mark);
  }
  if (hasMember) {
    if (kept !== undefined) keptAt = writer.unknownTagsBelow(kept, keptAt, 10004);
    const mark = writer.beginTag(10004);
    writer.compactString(member ?? "");
    writer.endTag(mark);
  }
  if (hasExtraLockMs) {
    if (kept !== undefined) keptAt = writer.unknownTagsBelow(kept, keptAt, 10005);
    const mark = writer.beginTag(10005);
    writer.int32(extraLockMs ?? 0);
    writer.endTag(mark);
  }
  if (kept !== undefined) writer.unknownTagsBelow(kept, keptAt, Infinity);
}

export interface ShareUpdateKey {
  groupId: string;
  topicId: Uuid;
  partition: number;
}

export function readShareUpdateKey(reader: Reader, version: number): ShareUpdateKey {
  reader.what = "ShareUpdateKey";
  if (version !== 0) throw versionError("ShareUpdateKey", version);
  const groupId: string = reader.string();
  const topicId: Uuid = reader.uuid();
  const partition: number = reader.int32();
  const message: ShareUpdateKey = {
    groupId,
    topicId,
    partition,
  };
  return message;
}

export function writeShareUpdateKey(writer: Writer, message: Draft<ShareUpdateKey>, version: number): void {
  if (version !== 0) throw versionError("ShareUpdateKey", version);
  const groupId = message.groupId;
  writer.string(groupId ?? "");
  const topicId = message.topicId;
  writer.uuid(topicId ?? ZERO_UUID);
  const partition = message.partition;
  writer.int32(partition ?? 0);
}

export interface ShareUpdateValue {
  snapshotEpoch: number;
  leaderEpoch: number;
  startOffset: number;
  deliveryCompleteCount: number;
  stateBatches: ShareUpdateValueStateBatch[];
  unknownTags?: TaggedField[];
}

export interface ShareUpdateValueStateBatch {
  firstOffset: number;
  lastOffset: number;
  deliveryState: number;
  deliveryCount: number;
  notBeforeMs: number;
  isScheduled: boolean;
  interruptions: number;
  failure: string;
  member: string;
  extraLockMs: number;
  unknownTags?: TaggedField[];
}

export function readShareUpdateValue(reader: Reader, version: number): ShareUpdateValue {
  reader.what = "ShareUpdateValue";
  if (version !== 0) throw versionError("ShareUpdateValue", version);
  const snapshotEpoch: number = reader.int32();
  const leaderEpoch: number = reader.int32();
  const startOffset: number = reader.int64();
  let deliveryCompleteCount: number = -1;
  let stateBatches: ShareUpdateValueStateBatch[];
  const stateBatchesLength = reader.compactArrayLength(20, 232);
  if (stateBatchesLength < 0) throw reader.nullError("stateBatches");
  {
    const list: ShareUpdateValueStateBatch[] = [];
    for (let i = 0; i < stateBatchesLength; i++) list.push(readShareUpdateValueStateBatch(reader, version));
    stateBatches = list;
  }
  let unknownTags: TaggedField[] | null = null;
  const tagCount = reader.uvarint();
  if (tagCount > 0) reader.checkTags(tagCount);
  let tag = -1;
  for (let i = 0; i < tagCount; i++) {
    tag = reader.tag(tag);
    if (tag === 0) {
      const tagEnd = reader.beginTag();
      deliveryCompleteCount = reader.int32();
      reader.endTag(tagEnd, "deliveryCompleteCount");
    }
    else (unknownTags ??= []).push(reader.unknownTag(tag));
  }
  const message: ShareUpdateValue = {
    snapshotEpoch,
    leaderEpoch,
    startOffset,
    deliveryCompleteCount,
    stateBatches,
  };
  if (unknownTags !== null) message.unknownTags = unknownTags;
  return message;
}

export function writeShareUpdateValue(writer: Writer, message: Draft<ShareUpdateValue>, version: number): void {
  if (version !== 0) throw versionError("ShareUpdateValue", version);
  const snapshotEpoch = message.snapshotEpoch;
  writer.int32(snapshotEpoch ?? 0);
  const leaderEpoch = message.leaderEpoch;
  writer.int32(leaderEpoch ?? 0);
  const startOffset = message.startOffset;
  writer.int64(startOffset ?? 0);
  const deliveryCompleteCount = message.deliveryCompleteCount;
  const stateBatches = message.stateBatches;
  if (stateBatches === undefined) {
    writer.compactLength(0);
  }
  else {
    writer.compactLength(stateBatches.length);
    for (const item of stateBatches) writeShareUpdateValueStateBatch(writer, item, version);
  }
  const kept = message.unknownTags;
  let tagCount = kept === undefined ? 0 : kept.length;
  const hasDeliveryCompleteCount = deliveryCompleteCount !== undefined && deliveryCompleteCount !== -1;
  if (hasDeliveryCompleteCount) tagCount++;
  writer.uvarint(tagCount);
  let keptAt = 0;
  if (hasDeliveryCompleteCount) {
    const mark = writer.beginTag(0);
    writer.int32(deliveryCompleteCount ?? -1);
    writer.endTag(mark);
  }
  if (kept !== undefined) writer.unknownTagsBelow(kept, keptAt, Infinity);
}

function readShareUpdateValueStateBatch(reader: Reader, _version: number): ShareUpdateValueStateBatch {
  const firstOffset: number = reader.int64();
  const lastOffset: number = reader.int64();
  const deliveryState: number = reader.int8();
  const deliveryCount: number = reader.int16();
  let notBeforeMs: number = 0;
  let isScheduled: boolean = false;
  let interruptions: number = 0;
  let failure: string = "";
  let member: string = "";
  let extraLockMs: number = 0;
  let unknownTags: TaggedField[] | null = null;
  const tagCount = reader.uvarint();
  if (tagCount > 0) reader.checkTags(tagCount);
  let tag = -1;
  for (let i = 0; i < tagCount; i++) {
    tag = reader.tag(tag);
    if (tag === 10000) {
      const tagEnd = reader.beginTag();
      notBeforeMs = reader.int64();
      reader.endTag(tagEnd, "notBeforeMs");
    }
    else if (tag === 10001) {
      const tagEnd = reader.beginTag();
      isScheduled = reader.bool();
      reader.endTag(tagEnd, "isScheduled");
    }
    else if (tag === 10002) {
      const tagEnd = reader.beginTag();
      interruptions = reader.int8();
      reader.endTag(tagEnd, "interruptions");
    }
    else if (tag === 10003) {
      const tagEnd = reader.beginTag();
      failure = reader.compactString();
      reader.endTag(tagEnd, "failure");
    }
    else if (tag === 10004) {
      const tagEnd = reader.beginTag();
      member = reader.compactString();
      reader.endTag(tagEnd, "member");
    }
    else if (tag === 10005) {
      const tagEnd = reader.beginTag();
      extraLockMs = reader.int32();
      reader.endTag(tagEnd, "extraLockMs");
    }
    else (unknownTags ??= []).push(reader.unknownTag(tag));
  }
  const message: ShareUpdateValueStateBatch = {
    firstOffset,
    lastOffset,
    deliveryState,
    deliveryCount,
    notBeforeMs,
    isScheduled,
    interruptions,
    failure,
    member,
    extraLockMs,
  };
  if (unknownTags !== null) message.unknownTags = unknownTags;
  return message;
}

function writeShareUpdateValueStateBatch(writer: Writer, message: Draft<ShareUpdateValueStateBatch>, _version: number): void {
  const firstOffset = message.firstOffset;
  writer.int64(firstOffset ?? 0);
  const lastOffset = message.lastOffset;
  writer.int64(lastOffset ?? 0);
  const deliveryState = message.deliveryState;
  writer.int8(deliveryState ?? 0);
  const deliveryCount = message.deliveryCount;
  writer.int16(deliveryCount ?? 0);
  const notBeforeMs = message.notBeforeMs;
  const isScheduled = message.isScheduled;
  const interruptions = message.interruptions;
  const failure = message.failure;
  const member = message.member;
  const extraLockMs = message.extraLockMs;
  const kept = message.unknownTags;
  let tagCount = kept === undefined ? 0 : kept.length;
  const hasNotBeforeMs = notBeforeMs !== undefined && notBeforeMs !== 0;
  if (hasNotBeforeMs) tagCount++;
  const hasIsScheduled = isScheduled !== undefined && isScheduled !== false;
  if (hasIsScheduled) tagCount++;
  const hasInterruptions = interruptions !== undefined && interruptions !== 0;
  if (hasInterruptions) tagCount++;
  const hasFailure = failure !== undefined && failure !== "";
  if (hasFailure) tagCount++;
  const hasMember = member !== undefined && member !== "";
  if (hasMember) tagCount++;
  const hasExtraLockMs = extraLockMs !== undefined && extraLockMs !== 0;
  if (hasExtraLockMs) tagCount++;
  writer.uvarint(tagCount);
  let keptAt = 0;
  if (hasNotBeforeMs) {
    if (kept !== undefined) keptAt = writer.unknownTagsBelow(kept, keptAt, 10000);
    const mark = writer.beginTag(10000);
    writer.int64(notBeforeMs ?? 0);
    writer.endTag(mark);
  }
  if (hasIsScheduled) {
    if (kept !== undefined) keptAt = writer.unknownTagsBelow(kept, keptAt, 10001);
    const mark = writer.beginTag(10001);
    writer.bool(isScheduled ?? false);
    writer.endTag(mark);
  }
  if (hasInterruptions) {
    if (kept !== undefined) keptAt = writer.unknownTagsBelow(kept, keptAt, 10002);
    const mark = writer.beginTag(10002);
    writer.int8(interruptions ?? 0);
    writer.endTag(mark);
  }
  if (hasFailure) {
    if (kept !== undefined) keptAt = writer.unknownTagsBelow(kept, keptAt, 10003);
    const mark = writer.beginTag(10003);
    writer.compactString(failure ?? "");
    writer.endTag(mark);
  }
  if (hasMember) {
    if (kept !== undefined) keptAt = writer.unknownTagsBelow(kept, keptAt, 10004);
    const mark = writer.beginTag(10004);
    writer.compactString(member ?? "");
    writer.endTag(mark);
  }
  if (hasExtraLockMs) {
    if (kept !== undefined) keptAt = writer.unknownTagsBelow(kept, keptAt, 10005);
    const mark = writer.beginTag(10005);
    writer.int32(extraLockMs ?? 0);
    writer.endTag(mark);
  }
  if (kept !== undefined) writer.unknownTagsBelow(kept, keptAt, Infinity);
}

