// Generated from the table in libs/wire/protocol/schema by tools/generate/protocol/generate.ts. Do not edit.
import { type Draft, notInVersion, nullIn, versionError } from "../message";
import type { Reader, TaggedField } from "../reader";
import type { Writer } from "../writer";

export interface DescribeLogDirsRequest {
  topics: DescribeLogDirsRequestDescribableLogDirTopic[] | null;
  uploadId: string | null;
  verifiesUploads: boolean;
  unknownTags?: TaggedField[];
}

export interface DescribeLogDirsRequestDescribableLogDirTopic {
  topic: string;
  partitions: number[];
  unknownTags?: TaggedField[];
}

export function readDescribeLogDirsRequest(reader: Reader, version: number): DescribeLogDirsRequest {
  reader.what = "DescribeLogDirsRequest";
  if (version < 0 || version > 5) throw versionError("DescribeLogDirsRequest", version);
  const flexible = version >= 2;
  let topics: DescribeLogDirsRequestDescribableLogDirTopic[] | null = null;
  const topicsLength = flexible ? reader.compactArrayLength(2, 120) : reader.arrayLength(2, 120);
  if (topicsLength < 0) {
    topics = null;
  }
  else {
    const list: DescribeLogDirsRequestDescribableLogDirTopic[] = [];
    for (let i = 0; i < topicsLength; i++) list.push(readDescribeLogDirsRequestDescribableLogDirTopic(reader, version));
    topics = list;
  }
  let uploadId: string | null = null;
  let verifiesUploads: boolean = false;
  let unknownTags: TaggedField[] | null = null;
  if (flexible) {
    const tagCount = reader.uvarint();
    if (tagCount > 0) reader.checkTags(tagCount);
    let tag = -1;
    for (let i = 0; i < tagCount; i++) {
      tag = reader.tag(tag);
      if (tag === 10000) {
        const tagEnd = reader.beginTag();
        uploadId = version >= 2 ? (flexible ? reader.compactNullableString() : reader.nullableString()) : (flexible ? reader.compactString() : reader.string());
        reader.endTag(tagEnd, "uploadId");
      }
      else if (tag === 10001) {
        const tagEnd = reader.beginTag();
        verifiesUploads = reader.bool();
        reader.endTag(tagEnd, "verifiesUploads");
      }
      else (unknownTags ??= []).push(reader.unknownTag(tag));
    }
  }
  const message: DescribeLogDirsRequest = {
    topics,
    uploadId,
    verifiesUploads,
  };
  if (unknownTags !== null) message.unknownTags = unknownTags;
  return message;
}

export function writeDescribeLogDirsRequest(writer: Writer, message: Draft<DescribeLogDirsRequest>, version: number): void {
  if (version < 0 || version > 5) throw versionError("DescribeLogDirsRequest", version);
  const flexible = version >= 2;
  const topics = message.topics;
  if (topics === null) {
    if (flexible) writer.compactLength(-1);
    else writer.arrayLength(-1);
  }
  else if (topics === undefined) {
    if (flexible) writer.compactLength(0);
    else writer.arrayLength(0);
  }
  else {
    if (flexible) writer.compactLength(topics.length);
    else writer.arrayLength(topics.length);
    for (const item of topics) writeDescribeLogDirsRequestDescribableLogDirTopic(writer, item, version);
  }
  const uploadId = message.uploadId;
  const verifiesUploads = message.verifiesUploads;
  if (flexible) {
    const kept = message.unknownTags;
    let tagCount = kept === undefined ? 0 : kept.length;
    const hasUploadId = uploadId !== undefined && uploadId !== null;
    if (hasUploadId) tagCount++;
    const hasVerifiesUploads = verifiesUploads !== undefined && verifiesUploads !== false;
    if (hasVerifiesUploads) tagCount++;
    writer.uvarint(tagCount);
    let keptAt = 0;
    if (hasUploadId) {
      if (kept !== undefined) keptAt = writer.unknownTagsBelow(kept, keptAt, 10000);
      const mark = writer.beginTag(10000);
      if (!(version >= 2) && (uploadId === undefined || uploadId === null)) throw nullIn("DescribeLogDirsRequest.uploadId", version);
      if (flexible) writer.compactNullableString(uploadId ?? null);
      else writer.nullableString(uploadId ?? null);
      writer.endTag(mark);
    }
    if (hasVerifiesUploads) {
      if (kept !== undefined) keptAt = writer.unknownTagsBelow(kept, keptAt, 10001);
      const mark = writer.beginTag(10001);
      writer.bool(verifiesUploads ?? false);
      writer.endTag(mark);
    }
    if (kept !== undefined) writer.unknownTagsBelow(kept, keptAt, Infinity);
  }
  else if (message.unknownTags !== undefined && message.unknownTags.length > 0) throw notInVersion("DescribeLogDirsRequest.unknownTags", version);
}

function readDescribeLogDirsRequestDescribableLogDirTopic(reader: Reader, version: number): DescribeLogDirsRequestDescribableLogDirTopic {
  const flexible = version >= 2;
  const topic: string = flexible ? reader.compactString() : reader.string();
  let partitions: number[];
  const partitionsLength = flexible ? reader.compactArrayLength(4, 16) : reader.arrayLength(4, 16);
  if (partitionsLength < 0) throw reader.nullError("partitions");
  {
    const list: number[] = [];
    for (let i = 0; i < partitionsLength; i++) list.push(reader.int32());
    partitions = list;
  }
  let unknownTags: TaggedField[] | null = null;
  if (flexible) {
    unknownTags = reader.unknownTags();
  }
  const message: DescribeLogDirsRequestDescribableLogDirTopic = {
    topic,
    partitions,
  };
  if (unknownTags !== null) message.unknownTags = unknownTags;
  return message;
}

function writeDescribeLogDirsRequestDescribableLogDirTopic(writer: Writer, message: Draft<DescribeLogDirsRequestDescribableLogDirTopic>, version: number): void {
  const flexible = version >= 2;
  const topic = message.topic;
  if (flexible) writer.compactString(topic ?? "");
  else writer.string(topic ?? "");
  const partitions = message.partitions;
  if (partitions === undefined) {
    if (flexible) writer.compactLength(0);
    else writer.arrayLength(0);
  }
  else {
    if (flexible) writer.compactLength(partitions.length);
    else writer.arrayLength(partitions.length);
    for (const item of partitions) writer.int32(item);
  }
  if (flexible) {
    writer.unknownTags(message.unknownTags);
  }
  else if (message.unknownTags !== undefined && message.unknownTags.length > 0) throw notInVersion("DescribeLogDirsRequestDescribableLogDirTopic.unknownTags", version);
}

export interface DescribeLogDirsResponse {
  throttleTimeMs: number;
  errorCode: number;
  results: DescribeLogDirsResponseDescribeLogDirsResult[];
  unknownTags?: TaggedField[];
}

export interface DescribeLogDirsResponseDescribeLogDirsResult {
  errorCode: number;
  logDir: string;
  topics: DescribeLogDirsResponseDescribeLogDirsTopic[];
  totalBytes: number;
  usableBytes: number;
  isCordoned: boolean;
  tieredGrowthBytesPerSecond: number;
  unknownTags?: TaggedField[];
}

export interface DescribeLogDirsResponseDescribeLogDirsTopic {
  name: string;
  partitions: DescribeLogDirsResponseDescribeLogDirsPartition[];
  unknownTags?: TaggedField[];
}

export interface DescribeLogDirsResponseDescribeLogDirsPartition {
  partitionIndex: number;
  partitionSize: number;
  offsetLag: number;
  isFutureKey: boolean;
  remoteSizeBytes: number;
  uploadLagBytes: number;
  uploadLagMs: number;
  remoteError: string | null;
  isUploading: boolean;
  missingOffsets: number;
  damageState: string | null;
  damagedFrom: number;
  damagedTo: number;
  unknownTags?: TaggedField[];
}

export function readDescribeLogDirsResponse(reader: Reader, version: number): DescribeLogDirsResponse {
  reader.what = "DescribeLogDirsResponse";
  if (version < 0 || version > 5) throw versionError("DescribeLogDirsResponse", version);
  const flexible = version >= 2;
  const throttleTimeMs: number = reader.int32();
  const errorCode: number = version >= 3 ? reader.errorCode() : 0;
  let results: DescribeLogDirsResponseDescribeLogDirsResult[];
  const resultsLength = flexible ? reader.compactArrayLength(4, 208) : reader.arrayLength(4, 208);
  if (resultsLength < 0) throw reader.nullError("results");
  {
    const list: DescribeLogDirsResponseDescribeLogDirsResult[] = [];
    for (let i = 0; i < resultsLength; i++) list.push(readDescribeLogDirsResponseDescribeLogDirsResult(reader, version));
    results = list;
  }
  let unknownTags: TaggedField[] | null = null;
  if (flexible) {
    unknownTags = reader.unknownTags();
  }
  const message: DescribeLogDirsResponse = {
    throttleTimeMs,
    errorCode,
    results,
  };
  if (unknownTags !== null) message.unknownTags = unknownTags;
  return message;
}

export function writeDescribeLogDirsResponse(writer: Writer, message: Draft<DescribeLogDirsResponse>, version: number): void {
  if (version < 0 || version > 5) throw versionError("DescribeLogDirsResponse", version);
  const flexible = version >= 2;
  const throttleTimeMs = message.throttleTimeMs;
  writer.int32(throttleTimeMs ?? 0);
  const errorCode = message.errorCode;
  if (version >= 3) {
    writer.errorCode(errorCode ?? 0);
  }
  const results = message.results;
  if (results === undefined) {
    if (flexible) writer.compactLength(0);
    else writer.arrayLength(0);
  }
  else {
    if (flexible) writer.compactLength(results.length);
    else writer.arrayLength(results.length);
    for (const item of results) writeDescribeLogDirsResponseDescribeLogDirsResult(writer, item, version);
  }
  if (flexible) {
    writer.unknownTags(message.unknownTags);
  }
  else if (message.unknownTags !== undefined && message.unknownTags.length > 0) throw notInVersion("DescribeLogDirsResponse.unknownTags", version);
}

function readDescribeLogDirsResponseDescribeLogDirsResult(reader: Reader, version: number): DescribeLogDirsResponseDescribeLogDirsResult {
  const flexible = version >= 2;
  const errorCode: number = reader.errorCode();
  const logDir: string = flexible ? reader.compactString() : reader.string();
  let topics: DescribeLogDirsResponseDescribeLogDirsTopic[];
  const topicsLength = flexible ? reader.compactArrayLength(2, 120) : reader.arrayLength(2, 120);
  if (topicsLength < 0) throw reader.nullError("topics");
  {
    const list: DescribeLogDirsResponseDescribeLogDirsTopic[] = [];
    for (let i = 0; i < topicsLength; i++) list.push(readDescribeLogDirsResponseDescribeLogDirsTopic(reader, version));
    topics = list;
  }
  const totalBytes: number = version >= 4 ? reader.int64() : -1;
  const usableBytes: number = version >= 4 ? reader.int64() : -1;
  const isCordoned: boolean = version >= 5 ? reader.bool() : false;
  let tieredGrowthBytesPerSecond: number = -1;
  let unknownTags: TaggedField[] | null = null;
  if (flexible) {
    const tagCount = reader.uvarint();
    if (tagCount > 0) reader.checkTags(tagCount);
    let tag = -1;
    for (let i = 0; i < tagCount; i++) {
      tag = reader.tag(tag);
      if (tag === 10000) {
        const tagEnd = reader.beginTag();
        tieredGrowthBytesPerSecond = reader.int64();
        reader.endTag(tagEnd, "tieredGrowthBytesPerSecond");
      }
      else (unknownTags ??= []).push(reader.unknownTag(tag));
    }
  }
  const message: DescribeLogDirsResponseDescribeLogDirsResult = {
    errorCode,
    logDir,
    topics,
    totalBytes,
    usableBytes,
    isCordoned,
    tieredGrowthBytesPerSecond,
  };
  if (unknownTags !== null) message.unknownTags = unknownTags;
  return message;
}

function writeDescribeLogDirsResponseDescribeLogDirsResult(writer: Writer, message: Draft<DescribeLogDirsResponseDescribeLogDirsResult>, version: number): void {
  const flexible = version >= 2;
  const errorCode = message.errorCode;
  writer.errorCode(errorCode ?? 0);
  const logDir = message.logDir;
  if (flexible) writer.compactString(logDir ?? "");
  else writer.string(logDir ?? "");
  const topics = message.topics;
  if (topics === undefined) {
    if (flexible) writer.compactLength(0);
    else writer.arrayLength(0);
  }
  else {
    if (flexible) writer.compactLength(topics.length);
    else writer.arrayLength(topics.length);
    for (const item of topics) writeDescribeLogDirsResponseDescribeLogDirsTopic(writer, item, version);
  }
  const totalBytes = message.totalBytes;
  if (version >= 4) {
    writer.int64(totalBytes ?? -1);
  }
  const usableBytes = message.usableBytes;
  if (version >= 4) {
    writer.int64(usableBytes ?? -1);
  }
  const isCordoned = message.isCordoned;
  if (version >= 5) {
    writer.bool(isCordoned ?? false);
  }
  const tieredGrowthBytesPerSecond = message.tieredGrowthBytesPerSecond;
  if (flexible) {
    const kept = message.unknownTags;
    let tagCount = kept === undefined ? 0 : kept.length;
    const hasTieredGrowthBytesPerSecond = tieredGrowthBytesPerSecond !== undefined && tieredGrowthBytesPerSecond !== -1;
    if (hasTieredGrowthBytesPerSecond) tagCount++;
    writer.uvarint(tagCount);
    let keptAt = 0;
    if (hasTieredGrowthBytesPerSecond) {
      if (kept !== undefined) keptAt = writer.unknownTagsBelow(kept, keptAt, 10000);
      const mark = writer.beginTag(10000);
      writer.int64(tieredGrowthBytesPerSecond ?? -1);
      writer.endTag(mark);
    }
    if (kept !== undefined) writer.unknownTagsBelow(kept, keptAt, Infinity);
  }
  else if (message.unknownTags !== undefined && message.unknownTags.length > 0) throw notInVersion("DescribeLogDirsResponseDescribeLogDirsResult.unknownTags", version);
}

function readDescribeLogDirsResponseDescribeLogDirsTopic(reader: Reader, version: number): DescribeLogDirsResponseDescribeLogDirsTopic {
  const flexible = version >= 2;
  const name: string = flexible ? reader.compactString() : reader.string();
  let partitions: DescribeLogDirsResponseDescribeLogDirsPartition[];
  const partitionsLength = flexible ? reader.compactArrayLength(21, 336) : reader.arrayLength(21, 336);
  if (partitionsLength < 0) throw reader.nullError("partitions");
  {
    const list: DescribeLogDirsResponseDescribeLogDirsPartition[] = [];
    for (let i = 0; i < partitionsLength; i++) list.push(readDescribeLogDirsResponseDescribeLogDirsPartition(reader, version));
    partitions = list;
  }
  let unknownTags: TaggedField[] | null = null;
  if (flexible) {
    unknownTags = reader.unknownTags();
  }
  const message: DescribeLogDirsResponseDescribeLogDirsTopic = {
    name,
    partitions,
  };
  if (unknownTags !== null) message.unknownTags = unknownTags;
  return message;
}

function writeDescribeLogDirsResponseDescribeLogDirsTopic(writer: Writer, message: Draft<DescribeLogDirsResponseDescribeLogDirsTopic>, version: number): void {
  const flexible = version >= 2;
  const name = message.name;
  if (flexible) writer.compactString(name ?? "");
  else writer.string(name ?? "");
  const partitions = message.partitions;
  if (partitions === undefined) {
    if (flexible) writer.compactLength(0);
    else writer.arrayLength(0);
  }
  else {
    if (flexible) writer.compactLength(partitions.length);
    else writer.arrayLength(partitions.length);
    for (const item of partitions) writeDescribeLogDirsResponseDescribeLogDirsPartition(writer, item, version);
  }
  if (flexible) {
    writer.unknownTags(message.unknownTags);
  }
  else if (message.unknownTags !== undefined && message.unknownTags.length > 0) throw notInVersion("DescribeLogDirsResponseDescribeLogDirsTopic.unknownTags", version);
}

function readDescribeLogDirsResponseDescribeLogDirsPartition(reader: Reader, version: number): DescribeLogDirsResponseDescribeLogDirsPartition {
  const flexible = version >= 2;
  const partitionIndex: number = reader.int32();
  const partitionSize: number = reader.int64();
  const offsetLag: number = reader.int64();
  const isFutureKey: boolean = reader.bool();
  let remoteSizeBytes: number = -1;
  let uploadLagBytes: number = -1;
  let uploadLagMs: number = -1;
  let remoteError: string | null = null;
  let isUploading: boolean = false;
  let missingOffsets: number = -1;
  let damageState: string | null = null;
  let damagedFrom: number = -1;
  let damagedTo: number = -1;
  let unknownTags: TaggedField[] | null = null;
  if (flexible) {
    const tagCount = reader.uvarint();
    if (tagCount > 0) reader.checkTags(tagCount);
    let tag = -1;
    for (let i = 0; i < tagCount; i++) {
      tag = reader.tag(tag);
      if (tag === 10000) {
        const tagEnd = reader.beginTag();
        remoteSizeBytes = reader.int64();
        reader.endTag(tagEnd, "remoteSizeBytes");
      }
      else if (tag === 10001) {
        const tagEnd = reader.beginTag();
        uploadLagBytes = reader.int64();
        reader.endTag(tagEnd, "uploadLagBytes");
      }
      else if (tag === 10002) {
        const tagEnd = reader.beginTag();
        uploadLagMs = reader.int64();
        reader.endTag(tagEnd, "uploadLagMs");
      }
      else if (tag === 10003) {
        const tagEnd = reader.beginTag();
        remoteError = version >= 2 ? (flexible ? reader.compactNullableString() : reader.nullableString()) : (flexible ? reader.compactString() : reader.string());
        reader.endTag(tagEnd, "remoteError");
      }
      else if (tag === 10004) {
        const tagEnd = reader.beginTag();
        isUploading = reader.bool();
        reader.endTag(tagEnd, "isUploading");
      }
      else if (tag === 10005) {
        const tagEnd = reader.beginTag();
        missingOffsets = reader.int64();
        reader.endTag(tagEnd, "missingOffsets");
      }
      else if (tag === 10050) {
        const tagEnd = reader.beginTag();
        damageState = version >= 2 ? (flexible ? reader.compactNullableString() : reader.nullableString()) : (flexible ? reader.compactString() : reader.string());
        reader.endTag(tagEnd, "damageState");
      }
      else if (tag === 10051) {
        const tagEnd = reader.beginTag();
        damagedFrom = reader.int64();
        reader.endTag(tagEnd, "damagedFrom");
      }
      else if (tag === 10052) {
        const tagEnd = reader.beginTag();
        damagedTo = reader.int64();
        reader.endTag(tagEnd, "damagedTo");
      }
      else (unknownTags ??= []).push(reader.unknownTag(tag));
    }
  }
  const message: DescribeLogDirsResponseDescribeLogDirsPartition = {
    partitionIndex,
    partitionSize,
    offsetLag,
    isFutureKey,
    remoteSizeBytes,
    uploadLagBytes,
    uploadLagMs,
    remoteError,
    isUploading,
    missingOffsets,
    damageState,
    damagedFrom,
    damagedTo,
  };
  if (unknownTags !== null) message.unknownTags = unknownTags;
  return message;
}

function writeDescribeLogDirsResponseDescribeLogDirsPartition(writer: Writer, message: Draft<DescribeLogDirsResponseDescribeLogDirsPartition>, version: number): void {
  const flexible = version >= 2;
  const partitionIndex = message.partitionIndex;
  writer.int32(partitionIndex ?? 0);
  const partitionSize = message.partitionSize;
  writer.int64(partitionSize ?? 0);
  const offsetLag = message.offsetLag;
  writer.int64(offsetLag ?? 0);
  const isFutureKey = message.isFutureKey;
  writer.bool(isFutureKey ?? false);
  const remoteSizeBytes = message.remoteSizeBytes;
  const uploadLagBytes = message.uploadLagBytes;
  const uploadLagMs = message.uploadLagMs;
  const remoteError = message.remoteError;
  const isUploading = message.isUploading;
  const missingOffsets = message.missingOffsets;
  const damageState = message.damageState;
  const damagedFrom = message.damagedFrom;
  const damagedTo = message.damagedTo;
  if (flexible) {
    const kept = message.unknownTags;
    let tagCount = kept === undefined ? 0 : kept.length;
    const hasRemoteSizeBytes = remoteSizeBytes !== undefined && remoteSizeBytes !== -1;
    if (hasRemoteSizeBytes) tagCount++;
    const hasUploadLagBytes = uploadLagBytes !== undefined && uploadLagBytes !== -1;
    if (hasUploadLagBytes) tagCount++;
    const hasUploadLagMs = uploadLagMs !== undefined && uploadLagMs !== -1;
    if (hasUploadLagMs) tagCount++;
    const hasRemoteError = remoteError !== undefined && remoteError !== null;
    if (hasRemoteError) tagCount++;
    const hasIsUploading = isUploading !== undefined && isUploading !== false;
    if (hasIsUploading) tagCount++;
    const hasMissingOffsets = missingOffsets !== undefined && missingOffsets !== -1;
    if (hasMissingOffsets) tagCount++;
    const hasDamageState = damageState !== undefined && damageState !== null;
    if (hasDamageState) tagCount++;
    const hasDamagedFrom = damagedFrom !== undefined && damagedFrom !== -1;
    if (hasDamagedFrom) tagCount++;
    const hasDamagedTo = damagedTo !== undefined && damagedTo !== -1;
    if (hasDamagedTo) tagCount++;
    writer.uvarint(tagCount);
    let keptAt = 0;
    if (hasRemoteSizeBytes) {
      if (kept !== undefined) keptAt = writer.unknownTagsBelow(kept, keptAt, 10000);
      const mark = writer.beginTag(10000);
      writer.int64(remoteSizeBytes ?? -1);
      writer.endTag(mark);
    }
    if (hasUploadLagBytes) {
      if (kept !== undefined) keptAt = writer.unknownTagsBelow(kept, keptAt, 10001);
      const mark = writer.beginTag(10001);
      writer.int64(uploadLagBytes ?? -1);
      writer.endTag(mark);
    }
    if (hasUploadLagMs) {
      if (kept !== undefined) keptAt = writer.unknownTagsBelow(kept, keptAt, 10002);
      const mark = writer.beginTag(10002);
      writer.int64(uploadLagMs ?? -1);
      writer.endTag(mark);
    }
    if (hasRemoteError) {
      if (kept !== undefined) keptAt = writer.unknownTagsBelow(kept, keptAt, 10003);
      const mark = writer.beginTag(10003);
      if (!(version >= 2) && (remoteError === undefined || remoteError === null)) throw nullIn("DescribeLogDirsResponseDescribeLogDirsPartition.remoteError", version);
      if (flexible) writer.compactNullableString(remoteError ?? null);
      else writer.nullableString(remoteError ?? null);
      writer.endTag(mark);
    }
    if (hasIsUploading) {
      if (kept !== undefined) keptAt = writer.unknownTagsBelow(kept, keptAt, 10004);
      const mark = writer.beginTag(10004);
      writer.bool(isUploading ?? false);
      writer.endTag(mark);
    }
    if (hasMissingOffsets) {
      if (kept !== undefined) keptAt = writer.unknownTagsBelow(kept, keptAt, 10005);
      const mark = writer.beginTag(10005);
      writer.int64(missingOffsets ?? -1);
      writer.endTag(mark);
    }
    if (hasDamageState) {
      if (kept !== undefined) keptAt = writer.unknownTagsBelow(kept, keptAt, 10050);
      const mark = writer.beginTag(10050);
      if (!(version >= 2) && (damageState === undefined || damageState === null)) throw nullIn("DescribeLogDirsResponseDescribeLogDirsPartition.damageState", version);
      if (flexible) writer.compactNullableString(damageState ?? null);
      else writer.nullableString(damageState ?? null);
      writer.endTag(mark);
    }
    if (hasDamagedFrom) {
      if (kept !== undefined) keptAt = writer.unknownTagsBelow(kept, keptAt, 10051);
      const mark = writer.beginTag(10051);
      writer.int64(damagedFrom ?? -1);
      writer.endTag(mark);
    }
    if (hasDamagedTo) {
      if (kept !== undefined) keptAt = writer.unknownTagsBelow(kept, keptAt, 10052);
      const mark = writer.beginTag(10052);
      writer.int64(damagedTo ?? -1);
      writer.endTag(mark);
    }
    if (kept !== undefined) writer.unknownTagsBelow(kept, keptAt, Infinity);
  }
  else if (message.unknownTags !== undefined && message.unknownTags.length > 0) throw notInVersion("DescribeLogDirsResponseDescribeLogDirsPartition.unknownTags", version);
}

