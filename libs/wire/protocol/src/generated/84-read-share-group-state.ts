// Generated from the table in libs/wire/protocol/schema by tools/generate/protocol/generate.ts. Do not edit.
import { type Uuid, ZERO_UUID } from "@moldau/base";
import { type Draft, versionError } from "../message";
import type { Reader, TaggedField } from "../reader";
import type { Writer } from "../writer";

export interface ReadShareGroupStateRequest {
  groupId: string;
  topics: ReadShareGroupStateRequestReadStateData[];
  unknownTags?: TaggedField[];
}

export interface ReadShareGroupStateRequestReadStateData {
  topicId: Uuid;
  partitions: ReadShareGroupStateRequestPartitionData[];
  unknownTags?: TaggedField[];
}

export interface ReadShareGroupStateRequestPartitionData {
  partition: number;
  leaderEpoch: number;
  pageOffset: number;
  rewinds: ReadShareGroupStateRequestPartitionRewind[];
  unknownTags?: TaggedField[];
}

export interface ReadShareGroupStateRequestPartitionRewind {
  leaderEpoch: number;
  atMs: number;
  offset: number;
  unknownTags?: TaggedField[];
}

export function readReadShareGroupStateRequest(reader: Reader, version: number): ReadShareGroupStateRequest {
  reader.what = "ReadShareGroupStateRequest";
  if (version !== 0) throw versionError("ReadShareGroupStateRequest", version);
  const groupId: string = reader.compactString();
  let topics: ReadShareGroupStateRequestReadStateData[];
  const topicsLength = reader.compactArrayLength(18, 128);
  if (topicsLength < 0) throw reader.nullError("topics");
  {
    const list: ReadShareGroupStateRequestReadStateData[] = [];
    for (let i = 0; i < topicsLength; i++) list.push(readReadShareGroupStateRequestReadStateData(reader, version));
    topics = list;
  }
  let unknownTags: TaggedField[] | null = null;
  unknownTags = reader.unknownTags();
  const message: ReadShareGroupStateRequest = {
    groupId,
    topics,
  };
  if (unknownTags !== null) message.unknownTags = unknownTags;
  return message;
}

export function writeReadShareGroupStateRequest(writer: Writer, message: Draft<ReadShareGroupStateRequest>, version: number): void {
  if (version !== 0) throw versionError("ReadShareGroupStateRequest", version);
  const groupId = message.groupId;
  writer.compactString(groupId ?? "");
  const topics = message.topics;
  if (topics === undefined) {
    writer.compactLength(0);
  }
  else {
    writer.compactLength(topics.length);
    for (const item of topics) writeReadShareGroupStateRequestReadStateData(writer, item, version);
  }
  writer.unknownTags(message.unknownTags);
}

function readReadShareGroupStateRequestReadStateData(reader: Reader, version: number): ReadShareGroupStateRequestReadStateData {
  const topicId: Uuid = reader.uuid();
  let partitions: ReadShareGroupStateRequestPartitionData[];
  const partitionsLength = reader.compactArrayLength(9, 120);
  if (partitionsLength < 0) throw reader.nullError("partitions");
  {
    const list: ReadShareGroupStateRequestPartitionData[] = [];
    for (let i = 0; i < partitionsLength; i++) list.push(readReadShareGroupStateRequestPartitionData(reader, version));
    partitions = list;
  }
  let unknownTags: TaggedField[] | null = null;
  unknownTags = reader.unknownTags();
  const message: ReadShareGroupStateRequestReadStateData = {
    topicId,
    partitions,
  };
  if (unknownTags !== null) message.unknownTags = unknownTags;
  return message;
}

function writeReadShareGroupStateRequestReadStateData(writer: Writer, message: Draft<ReadShareGroupStateRequestReadStateData>, version: number): void {
  const topicId = message.topicId;
  writer.uuid(topicId ?? ZERO_UUID);
  const partitions = message.partitions;
  if (partitions === undefined) {
    writer.compactLength(0);
  }
  else {
    writer.compactLength(partitions.length);
    for (const item of partitions) writeReadShareGroupStateRequestPartitionData(writer, item, version);
  }
  writer.unknownTags(message.unknownTags);
}

function readReadShareGroupStateRequestPartitionData(reader: Reader, version: number): ReadShareGroupStateRequestPartitionData {
  const partition: number = reader.int32();
  const leaderEpoch: number = reader.int32();
  let pageOffset: number = -1;
  let rewinds: ReadShareGroupStateRequestPartitionRewind[] = [];
  let unknownTags: TaggedField[] | null = null;
  const tagCount = reader.uvarint();
  if (tagCount > 0) reader.checkTags(tagCount);
  let tag = -1;
  for (let i = 0; i < tagCount; i++) {
    tag = reader.tag(tag);
    if (tag === 10000) {
      const tagEnd = reader.beginTag();
      pageOffset = reader.clampedInt64();
      reader.endTag(tagEnd, "pageOffset");
    }
    else if (tag === 10001) {
      const tagEnd = reader.beginTag();
      const rewindsLength = reader.compactArrayLength(21, 96);
      if (rewindsLength < 0) throw reader.nullError("rewinds");
      {
        const list: ReadShareGroupStateRequestPartitionRewind[] = [];
        for (let i = 0; i < rewindsLength; i++) list.push(readReadShareGroupStateRequestPartitionRewind(reader, version));
        rewinds = list;
      }
      reader.endTag(tagEnd, "rewinds");
    }
    else (unknownTags ??= []).push(reader.unknownTag(tag));
  }
  const message: ReadShareGroupStateRequestPartitionData = {
    partition,
    leaderEpoch,
    pageOffset,
    rewinds,
  };
  if (unknownTags !== null) message.unknownTags = unknownTags;
  return message;
}

function writeReadShareGroupStateRequestPartitionData(writer: Writer, message: Draft<ReadShareGroupStateRequestPartitionData>, version: number): void {
  const partition = message.partition;
  writer.int32(partition ?? 0);
  const leaderEpoch = message.leaderEpoch;
  writer.int32(leaderEpoch ?? 0);
  const pageOffset = message.pageOffset;
  const rewinds = message.rewinds;
  const kept = message.unknownTags;
  let tagCount = kept === undefined ? 0 : kept.length;
  const hasPageOffset = pageOffset !== undefined && pageOffset !== -1;
  if (hasPageOffset) tagCount++;
  const hasRewinds = rewinds !== undefined && rewinds.length > 0;
  if (hasRewinds) tagCount++;
  writer.uvarint(tagCount);
  let keptAt = 0;
  if (hasPageOffset) {
    if (kept !== undefined) keptAt = writer.unknownTagsBelow(kept, keptAt, 10000);
    const mark = writer.beginTag(10000);
    writer.int64(pageOffset ?? -1);
    writer.endTag(mark);
  }
  if (hasRewinds) {
    if (kept !== undefined) keptAt = writer.unknownTagsBelow(kept, keptAt, 10001);
    const mark = writer.beginTag(10001);
    if (rewinds === undefined) {
      writer.compactLength(0);
    }
    else {
      writer.compactLength(rewinds.length);
      for (const item of rewinds) writeReadShareGroupStateRequestPartitionRewind(writer, item, version);
    }
    writer.endTag(mark);
  }
  if (kept !== undefined) writer.unknownTagsBelow(kept, keptAt, Infinity);
}

function readReadShareGroupStateRequestPartitionRewind(reader: Reader, _version: number): ReadShareGroupStateRequestPartitionRewind {
  const leaderEpoch: number = reader.int32();
  const atMs: number = reader.clampedInt64();
  const offset: number = reader.clampedInt64();
  let unknownTags: TaggedField[] | null = null;
  unknownTags = reader.unknownTags();
  const message: ReadShareGroupStateRequestPartitionRewind = {
    leaderEpoch,
    atMs,
    offset,
  };
  if (unknownTags !== null) message.unknownTags = unknownTags;
  return message;
}

function writeReadShareGroupStateRequestPartitionRewind(writer: Writer, message: Draft<ReadShareGroupStateRequestPartitionRewind>, _version: number): void {
  const leaderEpoch = message.leaderEpoch;
  writer.int32(leaderEpoch ?? 0);
  const atMs = message.atMs;
  writer.int64(atMs ?? 0);
  const offset = message.offset;
  writer.int64(offset ?? 0);
  writer.unknownTags(message.unknownTags);
}

export interface ReadShareGroupStateResponse {
  results: ReadShareGroupStateResponseReadStateResult[];
  unknownTags?: TaggedField[];
}

export interface ReadShareGroupStateResponseReadStateResult {
  topicId: Uuid;
  partitions: ReadShareGroupStateResponsePartitionResult[];
  unknownTags?: TaggedField[];
}

export interface ReadShareGroupStateResponsePartitionResult {
  partition: number;
  errorCode: number;
  errorMessage: string | null;
  stateEpoch: number;
  startOffset: number;
  stateBatches: ReadShareGroupStateResponseStateBatch[];
  isPage: boolean;
  hasMore: boolean;
  unknownTags?: TaggedField[];
}

export interface ReadShareGroupStateResponseStateBatch {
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

export function readReadShareGroupStateResponse(reader: Reader, version: number): ReadShareGroupStateResponse {
  reader.what = "ReadShareGroupStateResponse";
  if (version !== 0) throw versionError("ReadShareGroupStateResponse", version);
  let results: ReadShareGroupStateResponseReadStateResult[];
  const resultsLength = reader.compactArrayLength(18, 128);
  if (resultsLength < 0) throw reader.nullError("results");
  {
    const list: ReadShareGroupStateResponseReadStateResult[] = [];
    for (let i = 0; i < resultsLength; i++) list.push(readReadShareGroupStateResponseReadStateResult(reader, version));
    results = list;
  }
  let unknownTags: TaggedField[] | null = null;
  unknownTags = reader.unknownTags();
  const message: ReadShareGroupStateResponse = {
    results,
  };
  if (unknownTags !== null) message.unknownTags = unknownTags;
  return message;
}

export function writeReadShareGroupStateResponse(writer: Writer, message: Draft<ReadShareGroupStateResponse>, version: number): void {
  if (version !== 0) throw versionError("ReadShareGroupStateResponse", version);
  const results = message.results;
  if (results === undefined) {
    writer.compactLength(0);
  }
  else {
    writer.compactLength(results.length);
    for (const item of results) writeReadShareGroupStateResponseReadStateResult(writer, item, version);
  }
  writer.unknownTags(message.unknownTags);
}

function readReadShareGroupStateResponseReadStateResult(reader: Reader, version: number): ReadShareGroupStateResponseReadStateResult {
  const topicId: Uuid = reader.uuid();
  let partitions: ReadShareGroupStateResponsePartitionResult[];
  const partitionsLength = reader.compactArrayLength(21, 184);
  if (partitionsLength < 0) throw reader.nullError("partitions");
  {
    const list: ReadShareGroupStateResponsePartitionResult[] = [];
    for (let i = 0; i < partitionsLength; i++) list.push(readReadShareGroupStateResponsePartitionResult(reader, version));
    partitions = list;
  }
  let unknownTags: TaggedField[] | null = null;
  unknownTags = reader.unknownTags();
  const message: ReadShareGroupStateResponseReadStateResult = {
    topicId,
    partitions,
  };
  if (unknownTags !== null) message.unknownTags = unknownTags;
  return message;
}

function writeReadShareGroupStateResponseReadStateResult(writer: Writer, message: Draft<ReadShareGroupStateResponseReadStateResult>, version: number): void {
  const topicId = message.topicId;
  writer.uuid(topicId ?? ZERO_UUID);
  const partitions = message.partitions;
  if (partitions === undefined) {
    writer.compactLength(0);
  }
  else {
    writer.compactLength(partitions.length);
    for (const item of partitions) writeReadShareGroupStateResponsePartitionResult(writer, item, version);
  }
  writer.unknownTags(message.unknownTags);
}

function readReadShareGroupStateResponsePartitionResult(reader: Reader, version: number): ReadShareGroupStateResponsePartitionResult {
  const partition: number = reader.int32();
  const errorCode: number = reader.errorCode();
  const errorMessage: string | null = reader.compactNullableString();
  const stateEpoch: number = reader.int32();
  const startOffset: number = reader.int64();
  let stateBatches: ReadShareGroupStateResponseStateBatch[];
  const stateBatchesLength = reader.compactArrayLength(20, 232);
  if (stateBatchesLength < 0) throw reader.nullError("stateBatches");
  {
    const list: ReadShareGroupStateResponseStateBatch[] = [];
    for (let i = 0; i < stateBatchesLength; i++) list.push(readReadShareGroupStateResponseStateBatch(reader, version));
    stateBatches = list;
  }
  let isPage: boolean = false;
  let hasMore: boolean = false;
  let unknownTags: TaggedField[] | null = null;
  const tagCount = reader.uvarint();
  if (tagCount > 0) reader.checkTags(tagCount);
  let tag = -1;
  for (let i = 0; i < tagCount; i++) {
    tag = reader.tag(tag);
    if (tag === 10000) {
      const tagEnd = reader.beginTag();
      isPage = reader.bool();
      reader.endTag(tagEnd, "isPage");
    }
    else if (tag === 10001) {
      const tagEnd = reader.beginTag();
      hasMore = reader.bool();
      reader.endTag(tagEnd, "hasMore");
    }
    else (unknownTags ??= []).push(reader.unknownTag(tag));
  }
  const message: ReadShareGroupStateResponsePartitionResult = {
    partition,
    errorCode,
    errorMessage,
    stateEpoch,
    startOffset,
    stateBatches,
    isPage,
    hasMore,
  };
  if (unknownTags !== null) message.unknownTags = unknownTags;
  return message;
}

function writeReadShareGroupStateResponsePartitionResult(writer: Writer, message: Draft<ReadShareGroupStateResponsePartitionResult>, version: number): void {
  const partition = message.partition;
  writer.int32(partition ?? 0);
  const errorCode = message.errorCode;
  writer.errorCode(errorCode ?? 0);
  const errorMessage = message.errorMessage;
  writer.compactNullableString(errorMessage ?? null);
  const stateEpoch = message.stateEpoch;
  writer.int32(stateEpoch ?? 0);
  const startOffset = message.startOffset;
  writer.int64(startOffset ?? 0);
  const stateBatches = message.stateBatches;
  if (stateBatches === undefined) {
    writer.compactLength(0);
  }
  else {
    writer.compactLength(stateBatches.length);
    for (const item of stateBatches) writeReadShareGroupStateResponseStateBatch(writer, item, version);
  }
  const isPage = message.isPage;
  const hasMore = message.hasMore;
  const kept = message.unknownTags;
  let tagCount = kept === undefined ? 0 : kept.length;
  const hasIsPage = isPage !== undefined && isPage !== false;
  if (hasIsPage) tagCount++;
  const hasHasMore = hasMore !== undefined && hasMore !== false;
  if (hasHasMore) tagCount++;
  writer.uvarint(tagCount);
  let keptAt = 0;
  if (hasIsPage) {
    if (kept !== undefined) keptAt = writer.unknownTagsBelow(kept, keptAt, 10000);
    const mark = writer.beginTag(10000);
    writer.bool(isPage ?? false);
    writer.endTag(mark);
  }
  if (hasHasMore) {
    if (kept !== undefined) keptAt = writer.unknownTagsBelow(kept, keptAt, 10001);
    const mark = writer.beginTag(10001);
    writer.bool(hasMore ?? false);
    writer.endTag(mark);
  }
  if (kept !== undefined) writer.unknownTagsBelow(kept, keptAt, Infinity);
}

function readReadShareGroupStateResponseStateBatch(reader: Reader, _version: number): ReadShareGroupStateResponseStateBatch {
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
  const message: ReadShareGroupStateResponseStateBatch = {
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

function writeReadShareGroupStateResponseStateBatch(writer: Writer, message: Draft<ReadShareGroupStateResponseStateBatch>, _version: number): void {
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

