// Generated from the table in libs/wire/protocol/schema by tools/generate/protocol/generate.ts. Do not edit.
import { type Uuid, ZERO_UUID } from "@moldau/base";
import { type Draft, versionError } from "../message";
import type { Reader, TaggedField } from "../reader";
import type { Writer } from "../writer";

export interface WriteShareGroupStateRequest {
  groupId: string;
  topics: WriteShareGroupStateRequestWriteStateData[];
  unknownTags?: TaggedField[];
}

export interface WriteShareGroupStateRequestWriteStateData {
  topicId: Uuid;
  partitions: WriteShareGroupStateRequestPartitionData[];
  unknownTags?: TaggedField[];
}

export interface WriteShareGroupStateRequestPartitionData {
  partition: number;
  stateEpoch: number;
  leaderEpoch: number;
  startOffset: number;
  deliveryCompleteCount: number;
  stateBatches: WriteShareGroupStateRequestStateBatch[];
  unknownTags?: TaggedField[];
}

export interface WriteShareGroupStateRequestStateBatch {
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

export function readWriteShareGroupStateRequest(reader: Reader, version: number): WriteShareGroupStateRequest {
  reader.what = "WriteShareGroupStateRequest";
  if (version < 0 || version > 1) throw versionError("WriteShareGroupStateRequest", version);
  const groupId: string = reader.compactString();
  let topics: WriteShareGroupStateRequestWriteStateData[];
  const topicsLength = reader.compactArrayLength(18, 128);
  if (topicsLength < 0) throw reader.nullError("topics");
  {
    const list: WriteShareGroupStateRequestWriteStateData[] = [];
    for (let i = 0; i < topicsLength; i++) list.push(readWriteShareGroupStateRequestWriteStateData(reader, version));
    topics = list;
  }
  let unknownTags: TaggedField[] | null = null;
  unknownTags = reader.unknownTags();
  const message: WriteShareGroupStateRequest = {
    groupId,
    topics,
  };
  if (unknownTags !== null) message.unknownTags = unknownTags;
  return message;
}

export function writeWriteShareGroupStateRequest(writer: Writer, message: Draft<WriteShareGroupStateRequest>, version: number): void {
  if (version < 0 || version > 1) throw versionError("WriteShareGroupStateRequest", version);
  const groupId = message.groupId;
  writer.compactString(groupId ?? "");
  const topics = message.topics;
  if (topics === undefined) {
    writer.compactLength(0);
  }
  else {
    writer.compactLength(topics.length);
    for (const item of topics) writeWriteShareGroupStateRequestWriteStateData(writer, item, version);
  }
  writer.unknownTags(message.unknownTags);
}

function readWriteShareGroupStateRequestWriteStateData(reader: Reader, version: number): WriteShareGroupStateRequestWriteStateData {
  const topicId: Uuid = reader.uuid();
  let partitions: WriteShareGroupStateRequestPartitionData[];
  const partitionsLength = reader.compactArrayLength(22, 136);
  if (partitionsLength < 0) throw reader.nullError("partitions");
  {
    const list: WriteShareGroupStateRequestPartitionData[] = [];
    for (let i = 0; i < partitionsLength; i++) list.push(readWriteShareGroupStateRequestPartitionData(reader, version));
    partitions = list;
  }
  let unknownTags: TaggedField[] | null = null;
  unknownTags = reader.unknownTags();
  const message: WriteShareGroupStateRequestWriteStateData = {
    topicId,
    partitions,
  };
  if (unknownTags !== null) message.unknownTags = unknownTags;
  return message;
}

function writeWriteShareGroupStateRequestWriteStateData(writer: Writer, message: Draft<WriteShareGroupStateRequestWriteStateData>, version: number): void {
  const topicId = message.topicId;
  writer.uuid(topicId ?? ZERO_UUID);
  const partitions = message.partitions;
  if (partitions === undefined) {
    writer.compactLength(0);
  }
  else {
    writer.compactLength(partitions.length);
    for (const item of partitions) writeWriteShareGroupStateRequestPartitionData(writer, item, version);
  }
  writer.unknownTags(message.unknownTags);
}

function readWriteShareGroupStateRequestPartitionData(reader: Reader, version: number): WriteShareGroupStateRequestPartitionData {
  const partition: number = reader.int32();
  const stateEpoch: number = reader.int32();
  const leaderEpoch: number = reader.int32();
  const startOffset: number = reader.clampedInt64();
  const deliveryCompleteCount: number = version >= 1 ? reader.int32() : -1;
  let stateBatches: WriteShareGroupStateRequestStateBatch[];
  const stateBatchesLength = reader.compactArrayLength(20, 232);
  if (stateBatchesLength < 0) throw reader.nullError("stateBatches");
  {
    const list: WriteShareGroupStateRequestStateBatch[] = [];
    for (let i = 0; i < stateBatchesLength; i++) list.push(readWriteShareGroupStateRequestStateBatch(reader, version));
    stateBatches = list;
  }
  let unknownTags: TaggedField[] | null = null;
  unknownTags = reader.unknownTags();
  const message: WriteShareGroupStateRequestPartitionData = {
    partition,
    stateEpoch,
    leaderEpoch,
    startOffset,
    deliveryCompleteCount,
    stateBatches,
  };
  if (unknownTags !== null) message.unknownTags = unknownTags;
  return message;
}

function writeWriteShareGroupStateRequestPartitionData(writer: Writer, message: Draft<WriteShareGroupStateRequestPartitionData>, version: number): void {
  const partition = message.partition;
  writer.int32(partition ?? 0);
  const stateEpoch = message.stateEpoch;
  writer.int32(stateEpoch ?? 0);
  const leaderEpoch = message.leaderEpoch;
  writer.int32(leaderEpoch ?? 0);
  const startOffset = message.startOffset;
  writer.int64(startOffset ?? 0);
  const deliveryCompleteCount = message.deliveryCompleteCount;
  if (version >= 1) {
    writer.int32(deliveryCompleteCount ?? -1);
  }
  const stateBatches = message.stateBatches;
  if (stateBatches === undefined) {
    writer.compactLength(0);
  }
  else {
    writer.compactLength(stateBatches.length);
    for (const item of stateBatches) writeWriteShareGroupStateRequestStateBatch(writer, item, version);
  }
  writer.unknownTags(message.unknownTags);
}

function readWriteShareGroupStateRequestStateBatch(reader: Reader, _version: number): WriteShareGroupStateRequestStateBatch {
  const firstOffset: number = reader.clampedInt64();
  const lastOffset: number = reader.clampedInt64();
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
      notBeforeMs = reader.clampedInt64();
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
  const message: WriteShareGroupStateRequestStateBatch = {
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

function writeWriteShareGroupStateRequestStateBatch(writer: Writer, message: Draft<WriteShareGroupStateRequestStateBatch>, _version: number): void {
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

export interface WriteShareGroupStateResponse {
  results: WriteShareGroupStateResponseWriteStateResult[];
  unknownTags?: TaggedField[];
}

export interface WriteShareGroupStateResponseWriteStateResult {
  topicId: Uuid;
  partitions: WriteShareGroupStateResponsePartitionResult[];
  unknownTags?: TaggedField[];
}

export interface WriteShareGroupStateResponsePartitionResult {
  partition: number;
  errorCode: number;
  errorMessage: string | null;
  unknownTags?: TaggedField[];
}

export function readWriteShareGroupStateResponse(reader: Reader, version: number): WriteShareGroupStateResponse {
  reader.what = "WriteShareGroupStateResponse";
  if (version < 0 || version > 1) throw versionError("WriteShareGroupStateResponse", version);
  let results: WriteShareGroupStateResponseWriteStateResult[];
  const resultsLength = reader.compactArrayLength(18, 128);
  if (resultsLength < 0) throw reader.nullError("results");
  {
    const list: WriteShareGroupStateResponseWriteStateResult[] = [];
    for (let i = 0; i < resultsLength; i++) list.push(readWriteShareGroupStateResponseWriteStateResult(reader, version));
    results = list;
  }
  let unknownTags: TaggedField[] | null = null;
  unknownTags = reader.unknownTags();
  const message: WriteShareGroupStateResponse = {
    results,
  };
  if (unknownTags !== null) message.unknownTags = unknownTags;
  return message;
}

export function writeWriteShareGroupStateResponse(writer: Writer, message: Draft<WriteShareGroupStateResponse>, version: number): void {
  if (version < 0 || version > 1) throw versionError("WriteShareGroupStateResponse", version);
  const results = message.results;
  if (results === undefined) {
    writer.compactLength(0);
  }
  else {
    writer.compactLength(results.length);
    for (const item of results) writeWriteShareGroupStateResponseWriteStateResult(writer, item, version);
  }
  writer.unknownTags(message.unknownTags);
}

function readWriteShareGroupStateResponseWriteStateResult(reader: Reader, version: number): WriteShareGroupStateResponseWriteStateResult {
  const topicId: Uuid = reader.uuid();
  let partitions: WriteShareGroupStateResponsePartitionResult[];
  const partitionsLength = reader.compactArrayLength(8, 96);
  if (partitionsLength < 0) throw reader.nullError("partitions");
  {
    const list: WriteShareGroupStateResponsePartitionResult[] = [];
    for (let i = 0; i < partitionsLength; i++) list.push(readWriteShareGroupStateResponsePartitionResult(reader, version));
    partitions = list;
  }
  let unknownTags: TaggedField[] | null = null;
  unknownTags = reader.unknownTags();
  const message: WriteShareGroupStateResponseWriteStateResult = {
    topicId,
    partitions,
  };
  if (unknownTags !== null) message.unknownTags = unknownTags;
  return message;
}

function writeWriteShareGroupStateResponseWriteStateResult(writer: Writer, message: Draft<WriteShareGroupStateResponseWriteStateResult>, version: number): void {
  const topicId = message.topicId;
  writer.uuid(topicId ?? ZERO_UUID);
  const partitions = message.partitions;
  if (partitions === undefined) {
    writer.compactLength(0);
  }
  else {
    writer.compactLength(partitions.length);
    for (const item of partitions) writeWriteShareGroupStateResponsePartitionResult(writer, item, version);
  }
  writer.unknownTags(message.unknownTags);
}

function readWriteShareGroupStateResponsePartitionResult(reader: Reader, _version: number): WriteShareGroupStateResponsePartitionResult {
  const partition: number = reader.int32();
  const errorCode: number = reader.errorCode();
  const errorMessage: string | null = reader.compactNullableString();
  let unknownTags: TaggedField[] | null = null;
  unknownTags = reader.unknownTags();
  const message: WriteShareGroupStateResponsePartitionResult = {
    partition,
    errorCode,
    errorMessage,
  };
  if (unknownTags !== null) message.unknownTags = unknownTags;
  return message;
}

function writeWriteShareGroupStateResponsePartitionResult(writer: Writer, message: Draft<WriteShareGroupStateResponsePartitionResult>, _version: number): void {
  const partition = message.partition;
  writer.int32(partition ?? 0);
  const errorCode = message.errorCode;
  writer.errorCode(errorCode ?? 0);
  const errorMessage = message.errorMessage;
  writer.compactNullableString(errorMessage ?? null);
  writer.unknownTags(message.unknownTags);
}

