// Generated from the table in libs/wire/protocol/schema by tools/generate/protocol/generate.ts. Do not edit.
import { type Uuid, ZERO_UUID } from "@moldau/base";
import { type Draft, versionError } from "../message";
import type { Reader, TaggedField } from "../reader";
import type { Writer } from "../writer";

export interface DescribeShareGroupOffsetsRequest {
  groups: DescribeShareGroupOffsetsRequestGroup[];
  includeQueueFigures: boolean;
  includeConfigKeys: boolean;
  unknownTags?: TaggedField[];
}

export interface DescribeShareGroupOffsetsRequestGroup {
  groupId: string;
  topics: DescribeShareGroupOffsetsRequestTopic[] | null;
  unknownTags?: TaggedField[];
}

export interface DescribeShareGroupOffsetsRequestTopic {
  topicName: string;
  partitions: number[];
  unknownTags?: TaggedField[];
}

export function readDescribeShareGroupOffsetsRequest(reader: Reader, version: number): DescribeShareGroupOffsetsRequest {
  reader.what = "DescribeShareGroupOffsetsRequest";
  if (version < 0 || version > 1) throw versionError("DescribeShareGroupOffsetsRequest", version);
  let groups: DescribeShareGroupOffsetsRequestGroup[];
  const groupsLength = reader.compactArrayLength(3, 120);
  if (groupsLength < 0) throw reader.nullError("groups");
  {
    const list: DescribeShareGroupOffsetsRequestGroup[] = [];
    for (let i = 0; i < groupsLength; i++) list.push(readDescribeShareGroupOffsetsRequestGroup(reader, version));
    groups = list;
  }
  let includeQueueFigures: boolean = false;
  let includeConfigKeys: boolean = false;
  let unknownTags: TaggedField[] | null = null;
  const tagCount = reader.uvarint();
  if (tagCount > 0) reader.checkTags(tagCount);
  let tag = -1;
  for (let i = 0; i < tagCount; i++) {
    tag = reader.tag(tag);
    if (tag === 10000) {
      const tagEnd = reader.beginTag();
      includeQueueFigures = reader.bool();
      reader.endTag(tagEnd, "includeQueueFigures");
    }
    else if (tag === 10001) {
      const tagEnd = reader.beginTag();
      includeConfigKeys = reader.bool();
      reader.endTag(tagEnd, "includeConfigKeys");
    }
    else (unknownTags ??= []).push(reader.unknownTag(tag));
  }
  const message: DescribeShareGroupOffsetsRequest = {
    groups,
    includeQueueFigures,
    includeConfigKeys,
  };
  if (unknownTags !== null) message.unknownTags = unknownTags;
  return message;
}

export function writeDescribeShareGroupOffsetsRequest(writer: Writer, message: Draft<DescribeShareGroupOffsetsRequest>, version: number): void {
  if (version < 0 || version > 1) throw versionError("DescribeShareGroupOffsetsRequest", version);
  const groups = message.groups;
  if (groups === undefined) {
    writer.compactLength(0);
  }
  else {
    writer.compactLength(groups.length);
    for (const item of groups) writeDescribeShareGroupOffsetsRequestGroup(writer, item, version);
  }
  const includeQueueFigures = message.includeQueueFigures;
  const includeConfigKeys = message.includeConfigKeys;
  const kept = message.unknownTags;
  let tagCount = kept === undefined ? 0 : kept.length;
  const hasIncludeQueueFigures = includeQueueFigures !== undefined && includeQueueFigures !== false;
  if (hasIncludeQueueFigures) tagCount++;
  const hasIncludeConfigKeys = includeConfigKeys !== undefined && includeConfigKeys !== false;
  if (hasIncludeConfigKeys) tagCount++;
  writer.uvarint(tagCount);
  let keptAt = 0;
  if (hasIncludeQueueFigures) {
    if (kept !== undefined) keptAt = writer.unknownTagsBelow(kept, keptAt, 10000);
    const mark = writer.beginTag(10000);
    writer.bool(includeQueueFigures ?? false);
    writer.endTag(mark);
  }
  if (hasIncludeConfigKeys) {
    if (kept !== undefined) keptAt = writer.unknownTagsBelow(kept, keptAt, 10001);
    const mark = writer.beginTag(10001);
    writer.bool(includeConfigKeys ?? false);
    writer.endTag(mark);
  }
  if (kept !== undefined) writer.unknownTagsBelow(kept, keptAt, Infinity);
}

function readDescribeShareGroupOffsetsRequestGroup(reader: Reader, version: number): DescribeShareGroupOffsetsRequestGroup {
  const groupId: string = reader.compactString();
  let topics: DescribeShareGroupOffsetsRequestTopic[] | null = null;
  const topicsLength = reader.compactArrayLength(3, 120);
  if (topicsLength < 0) {
    topics = null;
  }
  else {
    const list: DescribeShareGroupOffsetsRequestTopic[] = [];
    for (let i = 0; i < topicsLength; i++) list.push(readDescribeShareGroupOffsetsRequestTopic(reader, version));
    topics = list;
  }
  let unknownTags: TaggedField[] | null = null;
  unknownTags = reader.unknownTags();
  const message: DescribeShareGroupOffsetsRequestGroup = {
    groupId,
    topics,
  };
  if (unknownTags !== null) message.unknownTags = unknownTags;
  return message;
}

function writeDescribeShareGroupOffsetsRequestGroup(writer: Writer, message: Draft<DescribeShareGroupOffsetsRequestGroup>, version: number): void {
  const groupId = message.groupId;
  writer.compactString(groupId ?? "");
  const topics = message.topics;
  if (topics === null) {
    writer.compactLength(-1);
  }
  else if (topics === undefined) {
    writer.compactLength(0);
  }
  else {
    writer.compactLength(topics.length);
    for (const item of topics) writeDescribeShareGroupOffsetsRequestTopic(writer, item, version);
  }
  writer.unknownTags(message.unknownTags);
}

function readDescribeShareGroupOffsetsRequestTopic(reader: Reader, _version: number): DescribeShareGroupOffsetsRequestTopic {
  const topicName: string = reader.compactString();
  let partitions: number[];
  const partitionsLength = reader.compactArrayLength(4, 16);
  if (partitionsLength < 0) throw reader.nullError("partitions");
  {
    const list: number[] = [];
    for (let i = 0; i < partitionsLength; i++) list.push(reader.int32());
    partitions = list;
  }
  let unknownTags: TaggedField[] | null = null;
  unknownTags = reader.unknownTags();
  const message: DescribeShareGroupOffsetsRequestTopic = {
    topicName,
    partitions,
  };
  if (unknownTags !== null) message.unknownTags = unknownTags;
  return message;
}

function writeDescribeShareGroupOffsetsRequestTopic(writer: Writer, message: Draft<DescribeShareGroupOffsetsRequestTopic>, _version: number): void {
  const topicName = message.topicName;
  writer.compactString(topicName ?? "");
  const partitions = message.partitions;
  if (partitions === undefined) {
    writer.compactLength(0);
  }
  else {
    writer.compactLength(partitions.length);
    for (const item of partitions) writer.int32(item);
  }
  writer.unknownTags(message.unknownTags);
}

export interface DescribeShareGroupOffsetsResponse {
  throttleTimeMs: number;
  groups: DescribeShareGroupOffsetsResponseGroup[];
  unknownTags?: TaggedField[];
}

export interface DescribeShareGroupOffsetsResponseGroup {
  groupId: string;
  topics: DescribeShareGroupOffsetsResponseTopic[];
  errorCode: number;
  errorMessage: string | null;
  listsConfigKeys: boolean;
  configKeys: string[];
  unknownTags?: TaggedField[];
}

export interface DescribeShareGroupOffsetsResponseTopic {
  topicName: string;
  topicId: Uuid;
  partitions: DescribeShareGroupOffsetsResponsePartition[];
  unknownTags?: TaggedField[];
}

export interface DescribeShareGroupOffsetsResponsePartition {
  partitionIndex: number;
  startOffset: number;
  leaderEpoch: number;
  lag: number;
  errorCode: number;
  errorMessage: string | null;
  waiting: number;
  running: number;
  delayed: number;
  deadLettersPending: number;
  oldestTimestampMs: number;
  deadLetterProblem: string;
  unknownTags?: TaggedField[];
}

export function readDescribeShareGroupOffsetsResponse(reader: Reader, version: number): DescribeShareGroupOffsetsResponse {
  reader.what = "DescribeShareGroupOffsetsResponse";
  if (version < 0 || version > 1) throw versionError("DescribeShareGroupOffsetsResponse", version);
  const throttleTimeMs: number = reader.int32();
  let groups: DescribeShareGroupOffsetsResponseGroup[];
  const groupsLength = reader.compactArrayLength(6, 216);
  if (groupsLength < 0) throw reader.nullError("groups");
  {
    const list: DescribeShareGroupOffsetsResponseGroup[] = [];
    for (let i = 0; i < groupsLength; i++) list.push(readDescribeShareGroupOffsetsResponseGroup(reader, version));
    groups = list;
  }
  let unknownTags: TaggedField[] | null = null;
  unknownTags = reader.unknownTags();
  const message: DescribeShareGroupOffsetsResponse = {
    throttleTimeMs,
    groups,
  };
  if (unknownTags !== null) message.unknownTags = unknownTags;
  return message;
}

export function writeDescribeShareGroupOffsetsResponse(writer: Writer, message: Draft<DescribeShareGroupOffsetsResponse>, version: number): void {
  if (version < 0 || version > 1) throw versionError("DescribeShareGroupOffsetsResponse", version);
  const throttleTimeMs = message.throttleTimeMs;
  writer.int32(throttleTimeMs ?? 0);
  const groups = message.groups;
  if (groups === undefined) {
    writer.compactLength(0);
  }
  else {
    writer.compactLength(groups.length);
    for (const item of groups) writeDescribeShareGroupOffsetsResponseGroup(writer, item, version);
  }
  writer.unknownTags(message.unknownTags);
}

function readDescribeShareGroupOffsetsResponseGroup(reader: Reader, version: number): DescribeShareGroupOffsetsResponseGroup {
  const groupId: string = reader.compactString();
  let topics: DescribeShareGroupOffsetsResponseTopic[];
  const topicsLength = reader.compactArrayLength(19, 168);
  if (topicsLength < 0) throw reader.nullError("topics");
  {
    const list: DescribeShareGroupOffsetsResponseTopic[] = [];
    for (let i = 0; i < topicsLength; i++) list.push(readDescribeShareGroupOffsetsResponseTopic(reader, version));
    topics = list;
  }
  const errorCode: number = reader.errorCode();
  const errorMessage: string | null = reader.compactNullableString();
  let listsConfigKeys: boolean = false;
  let configKeys: string[] = [];
  let unknownTags: TaggedField[] | null = null;
  const tagCount = reader.uvarint();
  if (tagCount > 0) reader.checkTags(tagCount);
  let tag = -1;
  for (let i = 0; i < tagCount; i++) {
    tag = reader.tag(tag);
    if (tag === 10000) {
      const tagEnd = reader.beginTag();
      listsConfigKeys = reader.bool();
      reader.endTag(tagEnd, "listsConfigKeys");
    }
    else if (tag === 10001) {
      const tagEnd = reader.beginTag();
      const configKeysLength = reader.compactArrayLength(1, 48);
      if (configKeysLength < 0) throw reader.nullError("configKeys");
      {
        const list: string[] = [];
        for (let i = 0; i < configKeysLength; i++) list.push(reader.compactString());
        configKeys = list;
      }
      reader.endTag(tagEnd, "configKeys");
    }
    else (unknownTags ??= []).push(reader.unknownTag(tag));
  }
  const message: DescribeShareGroupOffsetsResponseGroup = {
    groupId,
    topics,
    errorCode,
    errorMessage,
    listsConfigKeys,
    configKeys,
  };
  if (unknownTags !== null) message.unknownTags = unknownTags;
  return message;
}

function writeDescribeShareGroupOffsetsResponseGroup(writer: Writer, message: Draft<DescribeShareGroupOffsetsResponseGroup>, version: number): void {
  const groupId = message.groupId;
  writer.compactString(groupId ?? "");
  const topics = message.topics;
  if (topics === undefined) {
    writer.compactLength(0);
  }
  else {
    writer.compactLength(topics.length);
    for (const item of topics) writeDescribeShareGroupOffsetsResponseTopic(writer, item, version);
  }
  const errorCode = message.errorCode;
  writer.errorCode(errorCode ?? 0);
  const errorMessage = message.errorMessage;
  writer.compactNullableString(errorMessage ?? null);
  const listsConfigKeys = message.listsConfigKeys;
  const configKeys = message.configKeys;
  const kept = message.unknownTags;
  let tagCount = kept === undefined ? 0 : kept.length;
  const hasListsConfigKeys = listsConfigKeys !== undefined && listsConfigKeys !== false;
  if (hasListsConfigKeys) tagCount++;
  const hasConfigKeys = configKeys !== undefined && configKeys.length > 0;
  if (hasConfigKeys) tagCount++;
  writer.uvarint(tagCount);
  let keptAt = 0;
  if (hasListsConfigKeys) {
    if (kept !== undefined) keptAt = writer.unknownTagsBelow(kept, keptAt, 10000);
    const mark = writer.beginTag(10000);
    writer.bool(listsConfigKeys ?? false);
    writer.endTag(mark);
  }
  if (hasConfigKeys) {
    if (kept !== undefined) keptAt = writer.unknownTagsBelow(kept, keptAt, 10001);
    const mark = writer.beginTag(10001);
    if (configKeys === undefined) {
      writer.compactLength(0);
    }
    else {
      writer.compactLength(configKeys.length);
      for (const item of configKeys) {
        writer.compactString(item);
      }
    }
    writer.endTag(mark);
  }
  if (kept !== undefined) writer.unknownTagsBelow(kept, keptAt, Infinity);
}

function readDescribeShareGroupOffsetsResponseTopic(reader: Reader, version: number): DescribeShareGroupOffsetsResponseTopic {
  const topicName: string = reader.compactString();
  const topicId: Uuid = reader.uuid();
  let partitions: DescribeShareGroupOffsetsResponsePartition[];
  const partitionsLength = reader.compactArrayLength(20, 312);
  if (partitionsLength < 0) throw reader.nullError("partitions");
  {
    const list: DescribeShareGroupOffsetsResponsePartition[] = [];
    for (let i = 0; i < partitionsLength; i++) list.push(readDescribeShareGroupOffsetsResponsePartition(reader, version));
    partitions = list;
  }
  let unknownTags: TaggedField[] | null = null;
  unknownTags = reader.unknownTags();
  const message: DescribeShareGroupOffsetsResponseTopic = {
    topicName,
    topicId,
    partitions,
  };
  if (unknownTags !== null) message.unknownTags = unknownTags;
  return message;
}

function writeDescribeShareGroupOffsetsResponseTopic(writer: Writer, message: Draft<DescribeShareGroupOffsetsResponseTopic>, version: number): void {
  const topicName = message.topicName;
  writer.compactString(topicName ?? "");
  const topicId = message.topicId;
  writer.uuid(topicId ?? ZERO_UUID);
  const partitions = message.partitions;
  if (partitions === undefined) {
    writer.compactLength(0);
  }
  else {
    writer.compactLength(partitions.length);
    for (const item of partitions) writeDescribeShareGroupOffsetsResponsePartition(writer, item, version);
  }
  writer.unknownTags(message.unknownTags);
}

function readDescribeShareGroupOffsetsResponsePartition(reader: Reader, version: number): DescribeShareGroupOffsetsResponsePartition {
  const partitionIndex: number = reader.int32();
  const startOffset: number = reader.int64();
  const leaderEpoch: number = reader.int32();
  const lag: number = version >= 1 ? reader.int64() : -1;
  const errorCode: number = reader.errorCode();
  const errorMessage: string | null = reader.compactNullableString();
  let waiting: number = -1;
  let running: number = -1;
  let delayed: number = -1;
  let deadLettersPending: number = -1;
  let oldestTimestampMs: number = -1;
  let deadLetterProblem: string = "";
  let unknownTags: TaggedField[] | null = null;
  const tagCount = reader.uvarint();
  if (tagCount > 0) reader.checkTags(tagCount);
  let tag = -1;
  for (let i = 0; i < tagCount; i++) {
    tag = reader.tag(tag);
    if (tag === 10000) {
      const tagEnd = reader.beginTag();
      waiting = reader.int64();
      reader.endTag(tagEnd, "waiting");
    }
    else if (tag === 10001) {
      const tagEnd = reader.beginTag();
      running = reader.int64();
      reader.endTag(tagEnd, "running");
    }
    else if (tag === 10002) {
      const tagEnd = reader.beginTag();
      delayed = reader.int64();
      reader.endTag(tagEnd, "delayed");
    }
    else if (tag === 10003) {
      const tagEnd = reader.beginTag();
      deadLettersPending = reader.int64();
      reader.endTag(tagEnd, "deadLettersPending");
    }
    else if (tag === 10004) {
      const tagEnd = reader.beginTag();
      oldestTimestampMs = reader.int64();
      reader.endTag(tagEnd, "oldestTimestampMs");
    }
    else if (tag === 10005) {
      const tagEnd = reader.beginTag();
      deadLetterProblem = reader.compactString();
      reader.endTag(tagEnd, "deadLetterProblem");
    }
    else (unknownTags ??= []).push(reader.unknownTag(tag));
  }
  const message: DescribeShareGroupOffsetsResponsePartition = {
    partitionIndex,
    startOffset,
    leaderEpoch,
    lag,
    errorCode,
    errorMessage,
    waiting,
    running,
    delayed,
    deadLettersPending,
    oldestTimestampMs,
    deadLetterProblem,
  };
  if (unknownTags !== null) message.unknownTags = unknownTags;
  return message;
}

function writeDescribeShareGroupOffsetsResponsePartition(writer: Writer, message: Draft<DescribeShareGroupOffsetsResponsePartition>, version: number): void {
  const partitionIndex = message.partitionIndex;
  writer.int32(partitionIndex ?? 0);
  const startOffset = message.startOffset;
  writer.int64(startOffset ?? 0);
  const leaderEpoch = message.leaderEpoch;
  writer.int32(leaderEpoch ?? 0);
  const lag = message.lag;
  if (version >= 1) {
    writer.int64(lag ?? -1);
  }
  const errorCode = message.errorCode;
  writer.errorCode(errorCode ?? 0);
  const errorMessage = message.errorMessage;
  writer.compactNullableString(errorMessage ?? null);
  const waiting = message.waiting;
  const running = message.running;
  const delayed = message.delayed;
  const deadLettersPending = message.deadLettersPending;
  const oldestTimestampMs = message.oldestTimestampMs;
  const deadLetterProblem = message.deadLetterProblem;
  const kept = message.unknownTags;
  let tagCount = kept === undefined ? 0 : kept.length;
  const hasWaiting = waiting !== undefined && waiting !== -1;
  if (hasWaiting) tagCount++;
  const hasRunning = running !== undefined && running !== -1;
  if (hasRunning) tagCount++;
  const hasDelayed = delayed !== undefined && delayed !== -1;
  if (hasDelayed) tagCount++;
  const hasDeadLettersPending = deadLettersPending !== undefined && deadLettersPending !== -1;
  if (hasDeadLettersPending) tagCount++;
  const hasOldestTimestampMs = oldestTimestampMs !== undefined && oldestTimestampMs !== -1;
  if (hasOldestTimestampMs) tagCount++;
  const hasDeadLetterProblem = deadLetterProblem !== undefined && deadLetterProblem !== "";
  if (hasDeadLetterProblem) tagCount++;
  writer.uvarint(tagCount);
  let keptAt = 0;
  if (hasWaiting) {
    if (kept !== undefined) keptAt = writer.unknownTagsBelow(kept, keptAt, 10000);
    const mark = writer.beginTag(10000);
    writer.int64(waiting ?? -1);
    writer.endTag(mark);
  }
  if (hasRunning) {
    if (kept !== undefined) keptAt = writer.unknownTagsBelow(kept, keptAt, 10001);
    const mark = writer.beginTag(10001);
    writer.int64(running ?? -1);
    writer.endTag(mark);
  }
  if (hasDelayed) {
    if (kept !== undefined) keptAt = writer.unknownTagsBelow(kept, keptAt, 10002);
    const mark = writer.beginTag(10002);
    writer.int64(delayed ?? -1);
    writer.endTag(mark);
  }
  if (hasDeadLettersPending) {
    if (kept !== undefined) keptAt = writer.unknownTagsBelow(kept, keptAt, 10003);
    const mark = writer.beginTag(10003);
    writer.int64(deadLettersPending ?? -1);
    writer.endTag(mark);
  }
  if (hasOldestTimestampMs) {
    if (kept !== undefined) keptAt = writer.unknownTagsBelow(kept, keptAt, 10004);
    const mark = writer.beginTag(10004);
    writer.int64(oldestTimestampMs ?? -1);
    writer.endTag(mark);
  }
  if (hasDeadLetterProblem) {
    if (kept !== undefined) keptAt = writer.unknownTagsBelow(kept, keptAt, 10005);
    const mark = writer.beginTag(10005);
    writer.compactString(deadLetterProblem ?? "");
    writer.endTag(mark);
  }
  if (kept !== undefined) writer.unknownTagsBelow(kept, keptAt, Infinity);
}

