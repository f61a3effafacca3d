// Generated from the table in libs/wire/protocol/schema by tools/generate/protocol/generate.ts. Do not edit.
import { type Uuid, ZERO_UUID } from "@moldau/base";
import { type Draft, notInVersion, nullIn, versionError } from "../message";
import type { Reader, TaggedField } from "../reader";
import type { Writer } from "../writer";

export interface ShareFetchRequest {
  groupId: string | null;
  memberId: string | null;
  shareSessionEpoch: number;
  maxWaitMs: number;
  minBytes: number;
  maxBytes: number;
  maxRecords: number;
  batchSize: number;
  shareAcquireMode: number;
  isRenewAck: boolean;
  topics: ShareFetchRequestFetchTopic[];
  forgottenTopicsData: ShareFetchRequestForgottenTopic[];
  wantsExtensions: boolean;
  isWorker: boolean;
  takesSuspect: boolean;
  extraLockMs: number;
  unknownTags?: TaggedField[];
}

export interface ShareFetchRequestFetchTopic {
  topicId: Uuid;
  partitions: ShareFetchRequestFetchPartition[];
  unknownTags?: TaggedField[];
}

export interface ShareFetchRequestFetchPartition {
  partitionIndex: number;
  acknowledgementBatches: ShareFetchRequestAcknowledgementBatch[];
  reclaimedOffsets: number[];
  reclaims: boolean;
  keptOffsets: number[];
  unknownTags?: TaggedField[];
}

export interface ShareFetchRequestAcknowledgementBatch {
  firstOffset: number;
  lastOffset: number;
  acknowledgeTypes: number[];
  keepsAttempt: boolean;
  delayMs: number;
  failure: string;
  runsAlone: boolean;
  unknownTags?: TaggedField[];
}

export interface ShareFetchRequestForgottenTopic {
  topicId: Uuid;
  partitions: number[];
  unknownTags?: TaggedField[];
}

export function readShareFetchRequest(reader: Reader, version: number): ShareFetchRequest {
  reader.what = "ShareFetchRequest";
  if (version < 1 || version > 2) throw versionError("ShareFetchRequest", version);
  const groupId: string | null = reader.compactNullableString();
  const memberId: string | null = reader.compactNullableString();
  const shareSessionEpoch: number = reader.int32();
  const maxWaitMs: number = reader.int32();
  const minBytes: number = reader.int32();
  const maxBytes: number = reader.int32();
  const maxRecords: number = reader.int32();
  const batchSize: number = reader.int32();
  const shareAcquireMode: number = version >= 2 ? reader.int8() : 0;
  const isRenewAck: boolean = version >= 2 ? reader.bool() : false;
  let topics: ShareFetchRequestFetchTopic[];
  const topicsLength = reader.compactArrayLength(18, 128);
  if (topicsLength < 0) throw reader.nullError("topics");
  {
    const list: ShareFetchRequestFetchTopic[] = [];
    for (let i = 0; i < topicsLength; i++) list.push(readShareFetchRequestFetchTopic(reader, version));
    topics = list;
  }
  let forgottenTopicsData: ShareFetchRequestForgottenTopic[];
  const forgottenTopicsDataLength = reader.compactArrayLength(18, 128);
  if (forgottenTopicsDataLength < 0) throw reader.nullError("forgottenTopicsData");
  {
    const list: ShareFetchRequestForgottenTopic[] = [];
    for (let i = 0; i < forgottenTopicsDataLength; i++) list.push(readShareFetchRequestForgottenTopic(reader, version));
    forgottenTopicsData = list;
  }
  let wantsExtensions: boolean = false;
  let isWorker: boolean = false;
  let takesSuspect: boolean = false;
  let extraLockMs: number = 0;
  let unknownTags: TaggedField[] | null = null;
  const tagCount = reader.uvarint();
  if (tagCount > 0) reader.checkTags(tagCount);
  let tag = -1;
  for (let i = 0; i < tagCount; i++) {
    tag = reader.tag(tag);
    if (tag === 10000) {
      const tagEnd = reader.beginTag();
      wantsExtensions = reader.bool();
      reader.endTag(tagEnd, "wantsExtensions");
    }
    else if (tag === 10001) {
      const tagEnd = reader.beginTag();
      isWorker = reader.bool();
      reader.endTag(tagEnd, "isWorker");
    }
    else if (tag === 10002) {
      const tagEnd = reader.beginTag();
      takesSuspect = reader.bool();
      reader.endTag(tagEnd, "takesSuspect");
    }
    else if (tag === 10003) {
      const tagEnd = reader.beginTag();
      extraLockMs = reader.int32();
      reader.endTag(tagEnd, "extraLockMs");
    }
    else (unknownTags ??= []).push(reader.unknownTag(tag));
  }
  const message: ShareFetchRequest = {
    groupId,
    memberId,
    shareSessionEpoch,
    maxWaitMs,
    minBytes,
    maxBytes,
    maxRecords,
    batchSize,
    shareAcquireMode,
    isRenewAck,
    topics,
    forgottenTopicsData,
    wantsExtensions,
    isWorker,
    takesSuspect,
    extraLockMs,
  };
  if (unknownTags !== null) message.unknownTags = unknownTags;
  return message;
}

export function writeShareFetchRequest(writer: Writer, message: Draft<ShareFetchRequest>, version: number): void {
  if (version < 1 || version > 2) throw versionError("ShareFetchRequest", version);
  const groupId = message.groupId;
  writer.compactNullableString(groupId ?? null);
  const memberId = message.memberId;
  writer.compactNullableString(memberId === undefined ? "" : memberId);
  const shareSessionEpoch = message.shareSessionEpoch;
  writer.int32(shareSessionEpoch ?? 0);
  const maxWaitMs = message.maxWaitMs;
  writer.int32(maxWaitMs ?? 0);
  const minBytes = message.minBytes;
  writer.int32(minBytes ?? 0);
  const maxBytes = message.maxBytes;
  writer.int32(maxBytes ?? 2147483647);
  const maxRecords = message.maxRecords;
  writer.int32(maxRecords ?? 0);
  const batchSize = message.batchSize;
  writer.int32(batchSize ?? 0);
  const shareAcquireMode = message.shareAcquireMode;
  if (version >= 2) {
    writer.int8(shareAcquireMode ?? 0);
  }
  const isRenewAck = message.isRenewAck;
  if (version >= 2) {
    writer.bool(isRenewAck ?? false);
  }
  if (!(version >= 2) && isRenewAck !== undefined && isRenewAck !== false) throw notInVersion("ShareFetchRequest.isRenewAck", version);
  const topics = message.topics;
  if (topics === undefined) {
    writer.compactLength(0);
  }
  else {
    writer.compactLength(topics.length);
    for (const item of topics) writeShareFetchRequestFetchTopic(writer, item, version);
  }
  const forgottenTopicsData = message.forgottenTopicsData;
  if (forgottenTopicsData === undefined) {
    writer.compactLength(0);
  }
  else {
    writer.compactLength(forgottenTopicsData.length);
    for (const item of forgottenTopicsData) writeShareFetchRequestForgottenTopic(writer, item, version);
  }
  const wantsExtensions = message.wantsExtensions;
  const isWorker = message.isWorker;
  const takesSuspect = message.takesSuspect;
  const extraLockMs = message.extraLockMs;
  const kept = message.unknownTags;
  let tagCount = kept === undefined ? 0 : kept.length;
  const hasWantsExtensions = wantsExtensions !== undefined && wantsExtensions !== false;
  if (hasWantsExtensions) tagCount++;
  const hasIsWorker = isWorker !== undefined && isWorker !== false;
  if (hasIsWorker) tagCount++;
  const hasTakesSuspect = takesSuspect !== undefined && takesSuspect !== false;
  if (hasTakesSuspect) tagCount++;
  const hasExtraLockMs = extraLockMs !== undefined && extraLockMs !== 0;
  if (hasExtraLockMs) tagCount++;
  writer.uvarint(tagCount);
  let keptAt = 0;
  if (hasWantsExtensions) {
    if (kept !== undefined) keptAt = writer.unknownTagsBelow(kept, keptAt, 10000);
    const mark = writer.beginTag(10000);
    writer.bool(wantsExtensions ?? false);
    writer.endTag(mark);
  }
  if (hasIsWorker) {
    if (kept !== undefined) keptAt = writer.unknownTagsBelow(kept, keptAt, 10001);
    const mark = writer.beginTag(10001);
    writer.bool(isWorker ?? false);
    writer.endTag(mark);
  }
  if (hasTakesSuspect) {
    if (kept !== undefined) keptAt = writer.unknownTagsBelow(kept, keptAt, 10002);
    const mark = writer.beginTag(10002);
    writer.bool(takesSuspect ?? false);
    writer.endTag(mark);
  }
  if (hasExtraLockMs) {
    if (kept !== undefined) keptAt = writer.unknownTagsBelow(kept, keptAt, 10003);
    const mark = writer.beginTag(10003);
    writer.int32(extraLockMs ?? 0);
    writer.endTag(mark);
  }
  if (kept !== undefined) writer.unknownTagsBelow(kept, keptAt, Infinity);
}

function readShareFetchRequestFetchTopic(reader: Reader, version: number): ShareFetchRequestFetchTopic {
  const topicId: Uuid = reader.uuid();
  let partitions: ShareFetchRequestFetchPartition[];
  const partitionsLength = reader.compactArrayLength(6, 176);
  if (partitionsLength < 0) throw reader.nullError("partitions");
  {
    const list: ShareFetchRequestFetchPartition[] = [];
    for (let i = 0; i < partitionsLength; i++) list.push(readShareFetchRequestFetchPartition(reader, version));
    partitions = list;
  }
  let unknownTags: TaggedField[] | null = null;
  unknownTags = reader.unknownTags();
  const message: ShareFetchRequestFetchTopic = {
    topicId,
    partitions,
  };
  if (unknownTags !== null) message.unknownTags = unknownTags;
  return message;
}

function writeShareFetchRequestFetchTopic(writer: Writer, message: Draft<ShareFetchRequestFetchTopic>, version: number): void {
  const topicId = message.topicId;
  writer.uuid(topicId ?? ZERO_UUID);
  const partitions = message.partitions;
  if (partitions === undefined) {
    writer.compactLength(0);
  }
  else {
    writer.compactLength(partitions.length);
    for (const item of partitions) writeShareFetchRequestFetchPartition(writer, item, version);
  }
  writer.unknownTags(message.unknownTags);
}

function readShareFetchRequestFetchPartition(reader: Reader, version: number): ShareFetchRequestFetchPartition {
  const partitionIndex: number = reader.int32();
  let acknowledgementBatches: ShareFetchRequestAcknowledgementBatch[];
  const acknowledgementBatchesLength = reader.compactArrayLength(18, 192);
  if (acknowledgementBatchesLength < 0) throw reader.nullError("acknowledgementBatches");
  {
    const list: ShareFetchRequestAcknowledgementBatch[] = [];
    for (let i = 0; i < acknowledgementBatchesLength; i++) list.push(readShareFetchRequestAcknowledgementBatch(reader, version));
    acknowledgementBatches = list;
  }
  let reclaimedOffsets: number[] = [];
  let reclaims: boolean = false;
  let keptOffsets: number[] = [];
  let unknownTags: TaggedField[] | null = null;
  const tagCount = reader.uvarint();
  if (tagCount > 0) reader.checkTags(tagCount);
  let tag = -1;
  for (let i = 0; i < tagCount; i++) {
    tag = reader.tag(tag);
    if (tag === 10000) {
      const tagEnd = reader.beginTag();
      const reclaimedOffsetsLength = reader.compactArrayLength(8, 32);
      if (reclaimedOffsetsLength < 0) throw reader.nullError("reclaimedOffsets");
      {
        const list: number[] = [];
        for (let i = 0; i < reclaimedOffsetsLength; i++) list.push(reader.clampedInt64());
        reclaimedOffsets = list;
      }
      reader.endTag(tagEnd, "reclaimedOffsets");
    }
    else if (tag === 10001) {
      const tagEnd = reader.beginTag();
      reclaims = reader.bool();
      reader.endTag(tagEnd, "reclaims");
    }
    else if (tag === 10002) {
      const tagEnd = reader.beginTag();
      const keptOffsetsLength = reader.compactArrayLength(8, 32);
      if (keptOffsetsLength < 0) throw reader.nullError("keptOffsets");
      {
        const list: number[] = [];
        for (let i = 0; i < keptOffsetsLength; i++) list.push(reader.clampedInt64());
        keptOffsets = list;
      }
      reader.endTag(tagEnd, "keptOffsets");
    }
    else (unknownTags ??= []).push(reader.unknownTag(tag));
  }
  const message: ShareFetchRequestFetchPartition = {
    partitionIndex,
    acknowledgementBatches,
    reclaimedOffsets,
    reclaims,
    keptOffsets,
  };
  if (unknownTags !== null) message.unknownTags = unknownTags;
  return message;
}

function writeShareFetchRequestFetchPartition(writer: Writer, message: Draft<ShareFetchRequestFetchPartition>, version: number): void {
  const partitionIndex = message.partitionIndex;
  writer.int32(partitionIndex ?? 0);
  const acknowledgementBatches = message.acknowledgementBatches;
  if (acknowledgementBatches === undefined) {
    writer.compactLength(0);
  }
  else {
    writer.compactLength(acknowledgementBatches.length);
    for (const item of acknowledgementBatches) writeShareFetchRequestAcknowledgementBatch(writer, item, version);
  }
  const reclaimedOffsets = message.reclaimedOffsets;
  const reclaims = message.reclaims;
  const keptOffsets = message.keptOffsets;
  const kept = message.unknownTags;
  let tagCount = kept === undefined ? 0 : kept.length;
  const hasReclaimedOffsets = reclaimedOffsets !== undefined && reclaimedOffsets.length > 0;
  if (hasReclaimedOffsets) tagCount++;
  const hasReclaims = reclaims !== undefined && reclaims !== false;
  if (hasReclaims) tagCount++;
  const hasKeptOffsets = keptOffsets !== undefined && keptOffsets.length > 0;
  if (hasKeptOffsets) tagCount++;
  writer.uvarint(tagCount);
  let keptAt = 0;
  if (hasReclaimedOffsets) {
    if (kept !== undefined) keptAt = writer.unknownTagsBelow(kept, keptAt, 10000);
    const mark = writer.beginTag(10000);
    if (reclaimedOffsets === undefined) {
      writer.compactLength(0);
    }
    else {
      writer.compactLength(reclaimedOffsets.length);
      for (const item of reclaimedOffsets) writer.int64(item);
    }
    writer.endTag(mark);
  }
  if (hasReclaims) {
    if (kept !== undefined) keptAt = writer.unknownTagsBelow(kept, keptAt, 10001);
    const mark = writer.beginTag(10001);
    writer.bool(reclaims ?? false);
    writer.endTag(mark);
  }
  if (hasKeptOffsets) {
    if (kept !== undefined) keptAt = writer.unknownTagsBelow(kept, keptAt, 10002);
    const mark = writer.beginTag(10002);
    if (keptOffsets === undefined) {
      writer.compactLength(0);
    }
    else {
      writer.compactLength(keptOffsets.length);
      for (const item of keptOffsets) writer.int64(item);
    }
    writer.endTag(mark);
  }
  if (kept !== undefined) writer.unknownTagsBelow(kept, keptAt, Infinity);
}

function readShareFetchRequestAcknowledgementBatch(reader: Reader, _version: number): ShareFetchRequestAcknowledgementBatch {
  const firstOffset: number = reader.clampedInt64();
  const lastOffset: number = reader.clampedInt64();
  let acknowledgeTypes: number[];
  const acknowledgeTypesLength = reader.compactArrayLength(1, 16);
  if (acknowledgeTypesLength < 0) throw reader.nullError("acknowledgeTypes");
  {
    const list: number[] = [];
    for (let i = 0; i < acknowledgeTypesLength; i++) list.push(reader.int8());
    acknowledgeTypes = list;
  }
  let keepsAttempt: boolean = false;
  let delayMs: number = 0;
  let failure: string = "";
  let runsAlone: boolean = false;
  let unknownTags: TaggedField[] | null = null;
  const tagCount = reader.uvarint();
  if (tagCount > 0) reader.checkTags(tagCount);
  let tag = -1;
  for (let i = 0; i < tagCount; i++) {
    tag = reader.tag(tag);
    if (tag === 10000) {
      const tagEnd = reader.beginTag();
      keepsAttempt = reader.bool();
      reader.endTag(tagEnd, "keepsAttempt");
    }
    else if (tag === 10001) {
      const tagEnd = reader.beginTag();
      delayMs = reader.int32();
      reader.endTag(tagEnd, "delayMs");
    }
    else if (tag === 10002) {
      const tagEnd = reader.beginTag();
      failure = reader.compactString();
      reader.endTag(tagEnd, "failure");
    }
    else if (tag === 10003) {
      const tagEnd = reader.beginTag();
      runsAlone = reader.bool();
      reader.endTag(tagEnd, "runsAlone");
    }
    else (unknownTags ??= []).push(reader.unknownTag(tag));
  }
  const message: ShareFetchRequestAcknowledgementBatch = {
    firstOffset,
    lastOffset,
    acknowledgeTypes,
    keepsAttempt,
    delayMs,
    failure,
    runsAlone,
  };
  if (unknownTags !== null) message.unknownTags = unknownTags;
  return message;
}

function writeShareFetchRequestAcknowledgementBatch(writer: Writer, message: Draft<ShareFetchRequestAcknowledgementBatch>, _version: number): void {
  const firstOffset = message.firstOffset;
  writer.int64(firstOffset ?? 0);
  const lastOffset = message.lastOffset;
  writer.int64(lastOffset ?? 0);
  const acknowledgeTypes = message.acknowledgeTypes;
  if (acknowledgeTypes === undefined) {
    writer.compactLength(0);
  }
  else {
    writer.compactLength(acknowledgeTypes.length);
    for (const item of acknowledgeTypes) writer.int8(item);
  }
  const keepsAttempt = message.keepsAttempt;
  const delayMs = message.delayMs;
  const failure = message.failure;
  const runsAlone = message.runsAlone;
  const kept = message.unknownTags;
  let tagCount = kept === undefined ? 0 : kept.length;
  const hasKeepsAttempt = keepsAttempt !== undefined && keepsAttempt !== false;
  if (hasKeepsAttempt) tagCount++;
  const hasDelayMs = delayMs !== undefined && delayMs !== 0;
  if (hasDelayMs) tagCount++;
  const hasFailure = failure !== undefined && failure !== "";
  if (hasFailure) tagCount++;
  const hasRunsAlone = runsAlone !== undefined && runsAlone !== false;
  if (hasRunsAlone) tagCount++;
  writer.uvarint(tagCount);
  let keptAt = 0;
  if (hasKeepsAttempt) {
    if (kept !== undefined) keptAt = writer.unknownTagsBelow(kept, keptAt, 10000);
    const mark = writer.beginTag(10000);
    writer.bool(keepsAttempt ?? false);
    writer.endTag(mark);
  }
  if (hasDelayMs) {
    if (kept !== undefined) keptAt = writer.unknownTagsBelow(kept, keptAt, 10001);
    const mark = writer.beginTag(10001);
    writer.int32(delayMs ?? 0);
    writer.endTag(mark);
  }
  if (hasFailure) {
    if (kept !== undefined) keptAt = writer.unknownTagsBelow(kept, keptAt, 10002);
    const mark = writer.beginTag(10002);
    writer.compactString(failure ?? "");
    writer.endTag(mark);
  }
  if (hasRunsAlone) {
    if (kept !== undefined) keptAt = writer.unknownTagsBelow(kept, keptAt, 10003);
    const mark = writer.beginTag(10003);
    writer.bool(runsAlone ?? false);
    writer.endTag(mark);
  }
  if (kept !== undefined) writer.unknownTagsBelow(kept, keptAt, Infinity);
}

function readShareFetchRequestForgottenTopic(reader: Reader, _version: number): ShareFetchRequestForgottenTopic {
  const topicId: Uuid = reader.uuid();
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
  const message: ShareFetchRequestForgottenTopic = {
    topicId,
    partitions,
  };
  if (unknownTags !== null) message.unknownTags = unknownTags;
  return message;
}

function writeShareFetchRequestForgottenTopic(writer: Writer, message: Draft<ShareFetchRequestForgottenTopic>, _version: number): void {
  const topicId = message.topicId;
  writer.uuid(topicId ?? ZERO_UUID);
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

export interface ShareFetchResponse {
  throttleTimeMs: number;
  errorCode: number;
  errorMessage: string | null;
  acquisitionLockTimeoutMs: number;
  responses: ShareFetchResponseShareFetchableTopicResponse[];
  nodeEndpoints: ShareFetchResponseNodeEndpoint[];
  hasExtensions: boolean;
  ordersByKey: boolean;
  unknownTags?: TaggedField[];
}

export interface ShareFetchResponseShareFetchableTopicResponse {
  topicId: Uuid;
  partitions: ShareFetchResponsePartitionData[];
  unknownTags?: TaggedField[];
}

export interface ShareFetchResponsePartitionData {
  partitionIndex: number;
  errorCode: number;
  errorMessage: string | null;
  acknowledgeErrorCode: number;
  acknowledgeErrorMessage: string | null;
  currentLeader: ShareFetchResponseLeaderIdAndEpoch;
  records: Uint8Array | null;
  acquiredRecords: ShareFetchResponseAcquiredRecords[];
  deletedRecords: number;
  unknownTags?: TaggedField[];
}

export interface ShareFetchResponseLeaderIdAndEpoch {
  leaderId: number;
  leaderEpoch: number;
  unknownTags?: TaggedField[];
}

export interface ShareFetchResponseAcquiredRecords {
  firstOffset: number;
  lastOffset: number;
  deliveryCount: number;
  interruptions: number;
  unknownTags?: TaggedField[];
}

export interface ShareFetchResponseNodeEndpoint {
  nodeId: number;
  host: string;
  port: number;
  rack: string | null;
  unknownTags?: TaggedField[];
}

export function readShareFetchResponse(reader: Reader, version: number): ShareFetchResponse {
  reader.what = "ShareFetchResponse";
  if (version < 1 || version > 2) throw versionError("ShareFetchResponse", version);
  const throttleTimeMs: number = reader.int32();
  const errorCode: number = reader.errorCode();
  const errorMessage: string | null = reader.compactNullableString();
  const acquisitionLockTimeoutMs: number = reader.int32();
  let responses: ShareFetchResponseShareFetchableTopicResponse[];
  const responsesLength = reader.compactArrayLength(18, 128);
  if (responsesLength < 0) throw reader.nullError("responses");
  {
    const list: ShareFetchResponseShareFetchableTopicResponse[] = [];
    for (let i = 0; i < responsesLength; i++) list.push(readShareFetchResponseShareFetchableTopicResponse(reader, version));
    responses = list;
  }
  let nodeEndpoints: ShareFetchResponseNodeEndpoint[];
  const nodeEndpointsLength = reader.compactArrayLength(11, 136);
  if (nodeEndpointsLength < 0) throw reader.nullError("nodeEndpoints");
  {
    const list: ShareFetchResponseNodeEndpoint[] = [];
    for (let i = 0; i < nodeEndpointsLength; i++) list.push(readShareFetchResponseNodeEndpoint(reader, version));
    nodeEndpoints = list;
  }
  let hasExtensions: boolean = false;
  let ordersByKey: boolean = false;
  let unknownTags: TaggedField[] | null = null;
  const tagCount = reader.uvarint();
  if (tagCount > 0) reader.checkTags(tagCount);
  let tag = -1;
  for (let i = 0; i < tagCount; i++) {
    tag = reader.tag(tag);
    if (tag === 10000) {
      const tagEnd = reader.beginTag();
      hasExtensions = reader.bool();
      reader.endTag(tagEnd, "hasExtensions");
    }
    else if (tag === 10001) {
      const tagEnd = reader.beginTag();
      ordersByKey = reader.bool();
      reader.endTag(tagEnd, "ordersByKey");
    }
    else (unknownTags ??= []).push(reader.unknownTag(tag));
  }
  const message: ShareFetchResponse = {
    throttleTimeMs,
    errorCode,
    errorMessage,
    acquisitionLockTimeoutMs,
    responses,
    nodeEndpoints,
    hasExtensions,
    ordersByKey,
  };
  if (unknownTags !== null) message.unknownTags = unknownTags;
  return message;
}

export function writeShareFetchResponse(writer: Writer, message: Draft<ShareFetchResponse>, version: number): void {
  if (version < 1 || version > 2) throw versionError("ShareFetchResponse", version);
  const throttleTimeMs = message.throttleTimeMs;
  writer.int32(throttleTimeMs ?? 0);
  const errorCode = message.errorCode;
  writer.errorCode(errorCode ?? 0);
  const errorMessage = message.errorMessage;
  writer.compactNullableString(errorMessage ?? null);
  const acquisitionLockTimeoutMs = message.acquisitionLockTimeoutMs;
  writer.int32(acquisitionLockTimeoutMs ?? 0);
  const responses = message.responses;
  if (responses === undefined) {
    writer.compactLength(0);
  }
  else {
    writer.compactLength(responses.length);
    for (const item of responses) writeShareFetchResponseShareFetchableTopicResponse(writer, item, version);
  }
  const nodeEndpoints = message.nodeEndpoints;
  if (nodeEndpoints === undefined) {
    writer.compactLength(0);
  }
  else {
    writer.compactLength(nodeEndpoints.length);
    for (const item of nodeEndpoints) writeShareFetchResponseNodeEndpoint(writer, item, version);
  }
  const hasExtensions = message.hasExtensions;
  const ordersByKey = message.ordersByKey;
  const kept = message.unknownTags;
  let tagCount = kept === undefined ? 0 : kept.length;
  const hasHasExtensions = hasExtensions !== undefined && hasExtensions !== false;
  if (hasHasExtensions) tagCount++;
  const hasOrdersByKey = ordersByKey !== undefined && ordersByKey !== false;
  if (hasOrdersByKey) tagCount++;
  writer.uvarint(tagCount);
  let keptAt = 0;
  if (hasHasExtensions) {
    if (kept !== undefined) keptAt = writer.unknownTagsBelow(kept, keptAt, 10000);
    const mark = writer.beginTag(10000);
    writer.bool(hasExtensions ?? false);
    writer.endTag(mark);
  }
  if (hasOrdersByKey) {
    if (kept !== undefined) keptAt = writer.unknownTagsBelow(kept, keptAt, 10001);
    const mark = writer.beginTag(10001);
    writer.bool(ordersByKey ?? false);
    writer.endTag(mark);
  }
  if (kept !== undefined) writer.unknownTagsBelow(kept, keptAt, Infinity);
}

function readShareFetchResponseShareFetchableTopicResponse(reader: Reader, version: number): ShareFetchResponseShareFetchableTopicResponse {
  const topicId: Uuid = reader.uuid();
  let partitions: ShareFetchResponsePartitionData[];
  const partitionsLength = reader.compactArrayLength(22, 376);
  if (partitionsLength < 0) throw reader.nullError("partitions");
  {
    const list: ShareFetchResponsePartitionData[] = [];
    for (let i = 0; i < partitionsLength; i++) list.push(readShareFetchResponsePartitionData(reader, version));
    partitions = list;
  }
  let unknownTags: TaggedField[] | null = null;
  unknownTags = reader.unknownTags();
  const message: ShareFetchResponseShareFetchableTopicResponse = {
    topicId,
    partitions,
  };
  if (unknownTags !== null) message.unknownTags = unknownTags;
  return message;
}

function writeShareFetchResponseShareFetchableTopicResponse(writer: Writer, message: Draft<ShareFetchResponseShareFetchableTopicResponse>, version: number): void {
  const topicId = message.topicId;
  writer.uuid(topicId ?? ZERO_UUID);
  const partitions = message.partitions;
  if (partitions === undefined) {
    writer.compactLength(0);
  }
  else {
    writer.compactLength(partitions.length);
    for (const item of partitions) writeShareFetchResponsePartitionData(writer, item, version);
  }
  writer.unknownTags(message.unknownTags);
}

function readShareFetchResponsePartitionData(reader: Reader, version: number): ShareFetchResponsePartitionData {
  const partitionIndex: number = reader.int32();
  const errorCode: number = reader.errorCode();
  const errorMessage: string | null = reader.compactNullableString();
  const acknowledgeErrorCode: number = reader.int16();
  const acknowledgeErrorMessage: string | null = reader.compactNullableString();
  const currentLeader: ShareFetchResponseLeaderIdAndEpoch = readShareFetchResponseLeaderIdAndEpoch(reader, version);
  const records: Uint8Array | null = reader.compactBytes();
  let acquiredRecords: ShareFetchResponseAcquiredRecords[];
  const acquiredRecordsLength = reader.compactArrayLength(19, 104);
  if (acquiredRecordsLength < 0) throw reader.nullError("acquiredRecords");
  {
    const list: ShareFetchResponseAcquiredRecords[] = [];
    for (let i = 0; i < acquiredRecordsLength; i++) list.push(readShareFetchResponseAcquiredRecords(reader, version));
    acquiredRecords = list;
  }
  let deletedRecords: number = 0;
  let unknownTags: TaggedField[] | null = null;
  const tagCount = reader.uvarint();
  if (tagCount > 0) reader.checkTags(tagCount);
  let tag = -1;
  for (let i = 0; i < tagCount; i++) {
    tag = reader.tag(tag);
    if (tag === 10000) {
      const tagEnd = reader.beginTag();
      deletedRecords = reader.int64();
      reader.endTag(tagEnd, "deletedRecords");
    }
    else (unknownTags ??= []).push(reader.unknownTag(tag));
  }
  const message: ShareFetchResponsePartitionData = {
    partitionIndex,
    errorCode,
    errorMessage,
    acknowledgeErrorCode,
    acknowledgeErrorMessage,
    currentLeader,
    records,
    acquiredRecords,
    deletedRecords,
  };
  if (unknownTags !== null) message.unknownTags = unknownTags;
  return message;
}

function writeShareFetchResponsePartitionData(writer: Writer, message: Draft<ShareFetchResponsePartitionData>, version: number): void {
  const partitionIndex = message.partitionIndex;
  writer.int32(partitionIndex ?? 0);
  const errorCode = message.errorCode;
  writer.errorCode(errorCode ?? 0);
  const errorMessage = message.errorMessage;
  writer.compactNullableString(errorMessage ?? null);
  const acknowledgeErrorCode = message.acknowledgeErrorCode;
  writer.int16(acknowledgeErrorCode ?? 0);
  const acknowledgeErrorMessage = message.acknowledgeErrorMessage;
  writer.compactNullableString(acknowledgeErrorMessage ?? null);
  const currentLeader = message.currentLeader;
  writeShareFetchResponseLeaderIdAndEpoch(writer, currentLeader ?? {}, version);
  const records = message.records;
  if (records === undefined || records === null) throw nullIn("ShareFetchResponsePartitionData.records", version);
  writer.compactNullableBytes(records ?? null);
  const acquiredRecords = message.acquiredRecords;
  if (acquiredRecords === undefined) {
    writer.compactLength(0);
  }
  else {
    writer.compactLength(acquiredRecords.length);
    for (const item of acquiredRecords) writeShareFetchResponseAcquiredRecords(writer, item, version);
  }
  const deletedRecords = message.deletedRecords;
  const kept = message.unknownTags;
  let tagCount = kept === undefined ? 0 : kept.length;
  const hasDeletedRecords = deletedRecords !== undefined && deletedRecords !== 0;
  if (hasDeletedRecords) tagCount++;
  writer.uvarint(tagCount);
  let keptAt = 0;
  if (hasDeletedRecords) {
    if (kept !== undefined) keptAt = writer.unknownTagsBelow(kept, keptAt, 10000);
    const mark = writer.beginTag(10000);
    writer.int64(deletedRecords ?? 0);
    writer.endTag(mark);
  }
  if (kept !== undefined) writer.unknownTagsBelow(kept, keptAt, Infinity);
}

function readShareFetchResponseLeaderIdAndEpoch(reader: Reader, _version: number): ShareFetchResponseLeaderIdAndEpoch {
  const leaderId: number = reader.int32();
  const leaderEpoch: number = reader.int32();
  let unknownTags: TaggedField[] | null = null;
  unknownTags = reader.unknownTags();
  const message: ShareFetchResponseLeaderIdAndEpoch = {
    leaderId,
    leaderEpoch,
  };
  if (unknownTags !== null) message.unknownTags = unknownTags;
  return message;
}

function writeShareFetchResponseLeaderIdAndEpoch(writer: Writer, message: Draft<ShareFetchResponseLeaderIdAndEpoch>, _version: number): void {
  const leaderId = message.leaderId;
  writer.int32(leaderId ?? 0);
  const leaderEpoch = message.leaderEpoch;
  writer.int32(leaderEpoch ?? 0);
  writer.unknownTags(message.unknownTags);
}

function readShareFetchResponseAcquiredRecords(reader: Reader, _version: number): ShareFetchResponseAcquiredRecords {
  const firstOffset: number = reader.int64();
  const lastOffset: number = reader.int64();
  const deliveryCount: number = reader.int16();
  let interruptions: number = 0;
  let unknownTags: TaggedField[] | null = null;
  const tagCount = reader.uvarint();
  if (tagCount > 0) reader.checkTags(tagCount);
  let tag = -1;
  for (let i = 0; i < tagCount; i++) {
    tag = reader.tag(tag);
    if (tag === 10000) {
      const tagEnd = reader.beginTag();
      interruptions = reader.int8();
      reader.endTag(tagEnd, "interruptions");
    }
    else (unknownTags ??= []).push(reader.unknownTag(tag));
  }
  const message: ShareFetchResponseAcquiredRecords = {
    firstOffset,
    lastOffset,
    deliveryCount,
    interruptions,
  };
  if (unknownTags !== null) message.unknownTags = unknownTags;
  return message;
}

function writeShareFetchResponseAcquiredRecords(writer: Writer, message: Draft<ShareFetchResponseAcquiredRecords>, _version: number): void {
  const firstOffset = message.firstOffset;
  writer.int64(firstOffset ?? 0);
  const lastOffset = message.lastOffset;
  writer.int64(lastOffset ?? 0);
  const deliveryCount = message.deliveryCount;
  writer.int16(deliveryCount ?? 0);
  const interruptions = message.interruptions;
  const kept = message.unknownTags;
  let tagCount = kept === undefined ? 0 : kept.length;
  const hasInterruptions = interruptions !== undefined && interruptions !== 0;
  if (hasInterruptions) tagCount++;
  writer.uvarint(tagCount);
  let keptAt = 0;
  if (hasInterruptions) {
    if (kept !== undefined) keptAt = writer.unknownTagsBelow(kept, keptAt, 10000);
    const mark = writer.beginTag(10000);
    writer.int8(interruptions ?? 0);
    writer.endTag(mark);
  }
  if (kept !== undefined) writer.unknownTagsBelow(kept, keptAt, Infinity);
}

function readShareFetchResponseNodeEndpoint(reader: Reader, _version: number): ShareFetchResponseNodeEndpoint {
  const nodeId: number = reader.int32();
  const host: string = reader.compactString();
  const port: number = reader.int32();
  const rack: string | null = reader.compactNullableString();
  let unknownTags: TaggedField[] | null = null;
  unknownTags = reader.unknownTags();
  const message: ShareFetchResponseNodeEndpoint = {
    nodeId,
    host,
    port,
    rack,
  };
  if (unknownTags !== null) message.unknownTags = unknownTags;
  return message;
}

function writeShareFetchResponseNodeEndpoint(writer: Writer, message: Draft<ShareFetchResponseNodeEndpoint>, _version: number): void {
  const nodeId = message.nodeId;
  writer.int32(nodeId ?? 0);
  const host = message.host;
  writer.compactString(host ?? "");
  const port = message.port;
  writer.int32(port ?? 0);
  const rack = message.rack;
  writer.compactNullableString(rack ?? null);
  writer.unknownTags(message.unknownTags);
}

