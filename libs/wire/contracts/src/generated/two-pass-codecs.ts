// Generated from proto/ by tools/generate/contracts/generate.ts. Do not edit.
import type { EmbeddedSizes, TwoPasses } from "../codec";
import type { AbortedTransaction, AppendPartition, AppendReply, AppendRequest, AppendResult, FollowedPartition, NewRecords, PartitionUpdate, ReadPartition, ReadReply, ReadRequest, ReadResult, RecordError, RecordsSummary, ServedRecords, SubscribeReply, SubscribeRequest, SubscribedPartition, UnsubscribedPartition } from "./moldau/v1/broker";
import type { Confinement, Frame, KafkaAnswer, KafkaCall, Kernel, Parcel, Phases, SampledRecord, SampledRecords, Verification } from "./moldau/v1/common";
import type { FollowerReport, JoinedPartition, LeaderPush, PartitionProgress, PushedPartition } from "./moldau/v1/replication";
import type { AcquiredRange, ReclaimedJob, ShareAcknowledgement, SharePartitionRequest, ShareReply, ShareRequest, ShareResult } from "./moldau/v1/share";
import { WireReader, bytesFieldSize, delimitedSize, numberFieldSize, optionalFieldSize, stringFieldSize, writeBytesField, writeDelimited, writeNumberField, writeOptionalField, writeStringField, writeVarint } from "../wire";

const NO_BYTES = new Uint8Array(0);

export const appendRequest: TwoPasses<AppendRequest> = {
  size: sizeAppendRequest,
  write: writeAppendRequest,
  decode: (bytes) => readAppendRequest(new WireReader(bytes)),
};

function sizeAppendRequest(message: AppendRequest, sizes: EmbeddedSizes): number {
  let size = numberFieldSize(message.acks) +
    numberFieldSize(message.timeoutMs) +
    stringFieldSize(message.transactionalId) +
    numberFieldSize(message.produceVersion) +
    numberFieldSize(message.internal ? 1 : 0) +
    optionalFieldSize(message.metadataOffset) +
    optionalFieldSize(message.fetchMark);
  for (const item of message.partitions) size += delimitedSize(sizes.set(sizes.reserve(), sizeAppendPartition(item, sizes)));
  return size;
}

function writeAppendRequest(message: AppendRequest, target: Buffer, position: number, sizes: EmbeddedSizes): number {
  position = writeNumberField(target, position, 0x08, message.acks);
  position = writeNumberField(target, position, 0x10, message.timeoutMs);
  position = writeStringField(target, position, 0x1a, message.transactionalId);
  for (const item of message.partitions) {
    target[position] = 0x22;
    position = writeVarint(target, position + 1, sizes.next());
    position = writeAppendPartition(item, target, position, sizes);
  }
  position = writeNumberField(target, position, 0x28, message.produceVersion);
  position = writeNumberField(target, position, 0x30, message.internal ? 1 : 0);
  position = writeOptionalField(target, position, 0x38, message.metadataOffset);
  position = writeOptionalField(target, position, 0x40, message.fetchMark);
  return position;
}

function readAppendRequest(reader: WireReader): AppendRequest {
  const message: AppendRequest = {
    acks: 0,
    timeoutMs: 0,
    transactionalId: "",
    partitions: [],
    produceVersion: 0,
    internal: false,
    metadataOffset: undefined,
    fetchMark: undefined,
  };
  for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
    if (tag === 0x08) message.acks = reader.int32();
    else if (tag === 0x10) message.timeoutMs = reader.int32();
    else if (tag === 0x1a) message.transactionalId = reader.string();
    else if (tag === 0x22) {
      const outer = reader.enter();
      message.partitions.push(readAppendPartition(reader));
      reader.leave(outer);
    }
    else if (tag === 0x28) message.produceVersion = reader.int32();
    else if (tag === 0x30) message.internal = reader.bool();
    else if (tag === 0x38) message.metadataOffset = reader.int64();
    else if (tag === 0x40) message.fetchMark = reader.int64();
    else reader.skip(tag);
  }
  return message;
}

function sizeAppendPartition(message: AppendPartition, sizes: EmbeddedSizes): number {
  let size = stringFieldSize(message.topicId) +
    numberFieldSize(message.partition) +
    numberFieldSize(message.leaderEpoch) +
    numberFieldSize(message.ownerEpoch) +
    bytesFieldSize(message.records) +
    numberFieldSize(message.claimOffset) +
    optionalFieldSize(message.expectedEndOffset);
  if (message.summary !== undefined) size += delimitedSize(sizes.set(sizes.reserve(), sizeRecordsSummary(message.summary)));
  if (message.sampled !== undefined) size += delimitedSize(sizes.set(sizes.reserve(), sizeSampledRecords(message.sampled, sizes)));
  return size;
}

function writeAppendPartition(message: AppendPartition, target: Buffer, position: number, sizes: EmbeddedSizes): number {
  position = writeStringField(target, position, 0x0a, message.topicId);
  position = writeNumberField(target, position, 0x10, message.partition);
  position = writeNumberField(target, position, 0x18, message.leaderEpoch);
  position = writeNumberField(target, position, 0x20, message.ownerEpoch);
  position = writeBytesField(target, position, 0x2a, message.records);
  position = writeNumberField(target, position, 0x30, message.claimOffset);
  position = writeOptionalField(target, position, 0x38, message.expectedEndOffset);
  if (message.summary !== undefined) {
    position = writeVarint(target, position, 0x42);
    position = writeVarint(target, position, sizes.next());
    position = writeRecordsSummary(message.summary, target, position);
  }
  if (message.sampled !== undefined) {
    position = writeVarint(target, position, 0x7a);
    position = writeVarint(target, position, sizes.next());
    position = writeSampledRecords(message.sampled, target, position, sizes);
  }
  return position;
}

function readAppendPartition(reader: WireReader): AppendPartition {
  const message: AppendPartition = {
    topicId: "",
    partition: 0,
    leaderEpoch: 0,
    ownerEpoch: 0,
    records: NO_BYTES,
    claimOffset: 0,
    expectedEndOffset: undefined,
    summary: undefined,
    sampled: undefined,
  };
  for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
    if (tag === 0x0a) message.topicId = reader.string();
    else if (tag === 0x10) message.partition = reader.int32();
    else if (tag === 0x18) message.leaderEpoch = reader.int32();
    else if (tag === 0x20) message.ownerEpoch = reader.int32();
    else if (tag === 0x2a) message.records = reader.view();
    else if (tag === 0x30) message.claimOffset = reader.int64();
    else if (tag === 0x38) message.expectedEndOffset = reader.int64();
    else if (tag === 0x42) {
      const outer = reader.enter();
      message.summary = readRecordsSummary(reader);
      reader.leave(outer);
    }
    else if (tag === 0x7a) {
      const outer = reader.enter();
      message.sampled = readSampledRecords(reader);
      reader.leave(outer);
    }
    else reader.skip(tag);
  }
  return message;
}

function sizeRecordsSummary(message: RecordsSummary): number {
  return numberFieldSize(message.sizeBytes) +
    numberFieldSize(message.leastTimestampDelta) +
    numberFieldSize(message.mostTimestampDelta) +
    numberFieldSize(message.hasAllKeys ? 1 : 0);
}

function writeRecordsSummary(message: RecordsSummary, target: Buffer, position: number): number {
  position = writeNumberField(target, position, 0x08, message.sizeBytes);
  position = writeNumberField(target, position, 0x10, message.leastTimestampDelta);
  position = writeNumberField(target, position, 0x18, message.mostTimestampDelta);
  position = writeNumberField(target, position, 0x20, message.hasAllKeys ? 1 : 0);
  return position;
}

function readRecordsSummary(reader: WireReader): RecordsSummary {
  const message: RecordsSummary = {
    sizeBytes: 0,
    leastTimestampDelta: 0,
    mostTimestampDelta: 0,
    hasAllKeys: false,
  };
  for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
    if (tag === 0x08) message.sizeBytes = reader.int32();
    else if (tag === 0x10) message.leastTimestampDelta = reader.int32();
    else if (tag === 0x18) message.mostTimestampDelta = reader.int32();
    else if (tag === 0x20) message.hasAllKeys = reader.bool();
    else reader.skip(tag);
  }
  return message;
}

function sizeSampledRecords(message: SampledRecords, sizes: EmbeddedSizes): number {
  let size = 0;
  for (const item of message.records) size += delimitedSize(sizes.set(sizes.reserve(), sizeSampledRecord(item)));
  return size;
}

function writeSampledRecords(message: SampledRecords, target: Buffer, position: number, sizes: EmbeddedSizes): number {
  for (const item of message.records) {
    target[position] = 0x0a;
    position = writeVarint(target, position + 1, sizes.next());
    position = writeSampledRecord(item, target, position);
  }
  return position;
}

function readSampledRecords(reader: WireReader): SampledRecords {
  const message: SampledRecords = {
    records: [],
  };
  for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
    if (tag === 0x0a) {
      const outer = reader.enter();
      message.records.push(readSampledRecord(reader));
      reader.leave(outer);
    }
    else reader.skip(tag);
  }
  return message;
}

function sizeSampledRecord(message: SampledRecord): number {
  return numberFieldSize(message.offset) +
    stringFieldSize(message.traceparent) +
    stringFieldSize(message.appendParent) +
    numberFieldSize(message.ageUs);
}

function writeSampledRecord(message: SampledRecord, target: Buffer, position: number): number {
  position = writeNumberField(target, position, 0x08, message.offset);
  position = writeStringField(target, position, 0x12, message.traceparent);
  position = writeStringField(target, position, 0x1a, message.appendParent);
  position = writeNumberField(target, position, 0x20, message.ageUs);
  return position;
}

function readSampledRecord(reader: WireReader): SampledRecord {
  const message: SampledRecord = {
    offset: 0,
    traceparent: "",
    appendParent: "",
    ageUs: 0,
  };
  for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
    if (tag === 0x08) message.offset = reader.int64();
    else if (tag === 0x12) message.traceparent = reader.string();
    else if (tag === 0x1a) message.appendParent = reader.string();
    else if (tag === 0x20) message.ageUs = reader.int64();
    else reader.skip(tag);
  }
  return message;
}

export const appendReply: TwoPasses<AppendReply> = {
  size: sizeAppendReply,
  write: writeAppendReply,
  decode: (bytes) => readAppendReply(new WireReader(bytes)),
};

function sizeAppendReply(message: AppendReply, sizes: EmbeddedSizes): number {
  let size = optionalFieldSize(message.metadataOffset);
  for (const item of message.partitions) size += delimitedSize(sizes.set(sizes.reserve(), sizeAppendResult(item, sizes)));
  if (message.phases !== undefined) size += delimitedSize(sizes.set(sizes.reserve(), sizePhases(message.phases, sizes)));
  return size;
}

function writeAppendReply(message: AppendReply, target: Buffer, position: number, sizes: EmbeddedSizes): number {
  for (const item of message.partitions) {
    target[position] = 0x0a;
    position = writeVarint(target, position + 1, sizes.next());
    position = writeAppendResult(item, target, position, sizes);
  }
  position = writeOptionalField(target, position, 0x10, message.metadataOffset);
  if (message.phases !== undefined) {
    position = writeVarint(target, position, 0x1a);
    position = writeVarint(target, position, sizes.next());
    position = writePhases(message.phases, target, position, sizes);
  }
  return position;
}

function readAppendReply(reader: WireReader): AppendReply {
  const message: AppendReply = {
    partitions: [],
    metadataOffset: undefined,
    phases: undefined,
  };
  for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
    if (tag === 0x0a) {
      const outer = reader.enter();
      message.partitions.push(readAppendResult(reader));
      reader.leave(outer);
    }
    else if (tag === 0x10) message.metadataOffset = reader.int64();
    else if (tag === 0x1a) {
      const outer = reader.enter();
      message.phases = readPhases(reader);
      reader.leave(outer);
    }
    else reader.skip(tag);
  }
  return message;
}

function sizeAppendResult(message: AppendResult, sizes: EmbeddedSizes): number {
  let size = stringFieldSize(message.topicId) +
    numberFieldSize(message.partition) +
    numberFieldSize(message.errorCode) +
    stringFieldSize(message.errorMessage) +
    numberFieldSize(message.baseOffset) +
    numberFieldSize(message.logAppendTimeMs) +
    numberFieldSize(message.logStartOffset) +
    numberFieldSize(message.currentLeaderId) +
    numberFieldSize(message.currentLeaderEpoch);
  for (const item of message.recordErrors) size += delimitedSize(sizes.set(sizes.reserve(), sizeRecordError(item)));
  return size;
}

function writeAppendResult(message: AppendResult, target: Buffer, position: number, sizes: EmbeddedSizes): number {
  position = writeStringField(target, position, 0x0a, message.topicId);
  position = writeNumberField(target, position, 0x10, message.partition);
  position = writeNumberField(target, position, 0x18, message.errorCode);
  position = writeStringField(target, position, 0x22, message.errorMessage);
  position = writeNumberField(target, position, 0x28, message.baseOffset);
  position = writeNumberField(target, position, 0x30, message.logAppendTimeMs);
  position = writeNumberField(target, position, 0x38, message.logStartOffset);
  for (const item of message.recordErrors) {
    target[position] = 0x42;
    position = writeVarint(target, position + 1, sizes.next());
    position = writeRecordError(item, target, position);
  }
  position = writeNumberField(target, position, 0x48, message.currentLeaderId);
  position = writeNumberField(target, position, 0x50, message.currentLeaderEpoch);
  return position;
}

function readAppendResult(reader: WireReader): AppendResult {
  const message: AppendResult = {
    topicId: "",
    partition: 0,
    errorCode: 0,
    errorMessage: "",
    baseOffset: 0,
    logAppendTimeMs: 0,
    logStartOffset: 0,
    recordErrors: [],
    currentLeaderId: 0,
    currentLeaderEpoch: 0,
  };
  for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
    if (tag === 0x0a) message.topicId = reader.string();
    else if (tag === 0x10) message.partition = reader.int32();
    else if (tag === 0x18) message.errorCode = reader.int32();
    else if (tag === 0x22) message.errorMessage = reader.string();
    else if (tag === 0x28) message.baseOffset = reader.int64();
    else if (tag === 0x30) message.logAppendTimeMs = reader.int64();
    else if (tag === 0x38) message.logStartOffset = reader.int64();
    else if (tag === 0x42) {
      const outer = reader.enter();
      message.recordErrors.push(readRecordError(reader));
      reader.leave(outer);
    }
    else if (tag === 0x48) message.currentLeaderId = reader.int32();
    else if (tag === 0x50) message.currentLeaderEpoch = reader.int32();
    else reader.skip(tag);
  }
  return message;
}

function sizeRecordError(message: RecordError): number {
  return numberFieldSize(message.batchIndex) +
    stringFieldSize(message.message);
}

function writeRecordError(message: RecordError, target: Buffer, position: number): number {
  position = writeNumberField(target, position, 0x08, message.batchIndex);
  position = writeStringField(target, position, 0x12, message.message);
  return position;
}

function readRecordError(reader: WireReader): RecordError {
  const message: RecordError = {
    batchIndex: 0,
    message: "",
  };
  for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
    if (tag === 0x08) message.batchIndex = reader.int32();
    else if (tag === 0x12) message.message = reader.string();
    else reader.skip(tag);
  }
  return message;
}

function sizePhases(message: Phases, sizes: EmbeddedSizes): number {
  let size = numberFieldSize(message.totalUs) +
    numberFieldSize(message.loadUs) +
    numberFieldSize(message.backlogUs) +
    numberFieldSize(message.queueUs) +
    numberFieldSize(message.validateUs) +
    numberFieldSize(message.diskUs) +
    numberFieldSize(message.idleUs) +
    numberFieldSize(message.downloadUs) +
    numberFieldSize(message.syncUs) +
    numberFieldSize(message.replicationUs) +
    numberFieldSize(message.appendUs) +
    numberFieldSize(message.peerId) +
    numberFieldSize(message.downloadAgeUs) +
    optionalFieldSize(message.quorumUs, 2);
  if (message.append !== undefined) size += delimitedSize(sizes.set(sizes.reserve(), sizePhases(message.append, sizes)));
  if (message.verification !== undefined) size += delimitedSize(sizes.set(sizes.reserve(), sizeVerification(message.verification, sizes)));
  return size;
}

function writePhases(message: Phases, target: Buffer, position: number, sizes: EmbeddedSizes): number {
  position = writeNumberField(target, position, 0x08, message.totalUs);
  position = writeNumberField(target, position, 0x10, message.loadUs);
  position = writeNumberField(target, position, 0x18, message.backlogUs);
  position = writeNumberField(target, position, 0x20, message.queueUs);
  position = writeNumberField(target, position, 0x28, message.validateUs);
  position = writeNumberField(target, position, 0x30, message.diskUs);
  position = writeNumberField(target, position, 0x38, message.idleUs);
  position = writeNumberField(target, position, 0x40, message.downloadUs);
  position = writeNumberField(target, position, 0x48, message.syncUs);
  position = writeNumberField(target, position, 0x50, message.replicationUs);
  position = writeNumberField(target, position, 0x58, message.appendUs);
  position = writeNumberField(target, position, 0x60, message.peerId);
  if (message.append !== undefined) {
    position = writeVarint(target, position, 0x6a);
    position = writeVarint(target, position, sizes.next());
    position = writePhases(message.append, target, position, sizes);
  }
  position = writeNumberField(target, position, 0x70, message.downloadAgeUs);
  if (message.verification !== undefined) {
    position = writeVarint(target, position, 0x7a);
    position = writeVarint(target, position, sizes.next());
    position = writeVerification(message.verification, target, position, sizes);
  }
  position = writeOptionalField(target, position, 0x80, message.quorumUs);
  return position;
}

function readPhases(reader: WireReader): Phases {
  const message: Phases = {
    totalUs: 0,
    loadUs: 0,
    backlogUs: 0,
    queueUs: 0,
    validateUs: 0,
    diskUs: 0,
    idleUs: 0,
    downloadUs: 0,
    syncUs: 0,
    replicationUs: 0,
    appendUs: 0,
    peerId: 0,
    append: undefined,
    downloadAgeUs: 0,
    verification: undefined,
    quorumUs: undefined,
  };
  for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
    if (tag === 0x08) message.totalUs = reader.int64();
    else if (tag === 0x10) message.loadUs = reader.int64();
    else if (tag === 0x18) message.backlogUs = reader.int64();
    else if (tag === 0x20) message.queueUs = reader.int64();
    else if (tag === 0x28) message.validateUs = reader.int64();
    else if (tag === 0x30) message.diskUs = reader.int64();
    else if (tag === 0x38) message.idleUs = reader.int64();
    else if (tag === 0x40) message.downloadUs = reader.int64();
    else if (tag === 0x48) message.syncUs = reader.int64();
    else if (tag === 0x50) message.replicationUs = reader.int64();
    else if (tag === 0x58) message.appendUs = reader.int64();
    else if (tag === 0x60) message.peerId = reader.int32();
    else if (tag === 0x6a) {
      const outer = reader.enter();
      message.append = readPhases(reader);
      reader.leave(outer);
    }
    else if (tag === 0x70) message.downloadAgeUs = reader.int64();
    else if (tag === 0x7a) {
      const outer = reader.enter();
      message.verification = readVerification(reader);
      reader.leave(outer);
    }
    else if (tag === 0x80) message.quorumUs = reader.int64();
    else reader.skip(tag);
  }
  return message;
}

function sizeVerification(message: Verification, sizes: EmbeddedSizes): number {
  let size = numberFieldSize(message.totalUs) +
    numberFieldSize(message.coordinatorId);
  if (message.phases !== undefined) size += delimitedSize(sizes.set(sizes.reserve(), sizePhases(message.phases, sizes)));
  return size;
}

function writeVerification(message: Verification, target: Buffer, position: number, sizes: EmbeddedSizes): number {
  position = writeNumberField(target, position, 0x08, message.totalUs);
  position = writeNumberField(target, position, 0x10, message.coordinatorId);
  if (message.phases !== undefined) {
    position = writeVarint(target, position, 0x1a);
    position = writeVarint(target, position, sizes.next());
    position = writePhases(message.phases, target, position, sizes);
  }
  return position;
}

function readVerification(reader: WireReader): Verification {
  const message: Verification = {
    totalUs: 0,
    coordinatorId: 0,
    phases: undefined,
  };
  for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
    if (tag === 0x08) message.totalUs = reader.int64();
    else if (tag === 0x10) message.coordinatorId = reader.int32();
    else if (tag === 0x1a) {
      const outer = reader.enter();
      message.phases = readPhases(reader);
      reader.leave(outer);
    }
    else reader.skip(tag);
  }
  return message;
}

export const readRequest: TwoPasses<ReadRequest> = {
  size: sizeReadRequest,
  write: writeReadRequest,
  decode: (bytes) => readReadRequest(new WireReader(bytes)),
};

function sizeReadRequest(message: ReadRequest, sizes: EmbeddedSizes): number {
  let size = numberFieldSize(message.replicaId) +
    numberFieldSize(message.replicaEpoch) +
    numberFieldSize(message.maxWaitMs) +
    numberFieldSize(message.minBytes) +
    numberFieldSize(message.maxBytes) +
    numberFieldSize(message.isolationLevel) +
    stringFieldSize(message.rackId) +
    optionalFieldSize(message.omitsSeals === undefined ? undefined : Number(message.omitsSeals)) +
    optionalFieldSize(message.isForCache === undefined ? undefined : Number(message.isForCache), 2);
  for (const item of message.partitions) size += delimitedSize(sizes.set(sizes.reserve(), sizeReadPartition(item)));
  if (message.kernel !== undefined) size += 1 + delimitedSize(sizes.set(sizes.reserve(), sizeKernel(message.kernel)));
  return size;
}

function writeReadRequest(message: ReadRequest, target: Buffer, position: number, sizes: EmbeddedSizes): number {
  position = writeNumberField(target, position, 0x08, message.replicaId);
  position = writeNumberField(target, position, 0x10, message.replicaEpoch);
  position = writeNumberField(target, position, 0x18, message.maxWaitMs);
  position = writeNumberField(target, position, 0x20, message.minBytes);
  position = writeNumberField(target, position, 0x28, message.maxBytes);
  position = writeNumberField(target, position, 0x30, message.isolationLevel);
  for (const item of message.partitions) {
    target[position] = 0x3a;
    position = writeVarint(target, position + 1, sizes.next());
    position = writeReadPartition(item, target, position);
  }
  position = writeStringField(target, position, 0x42, message.rackId);
  position = writeOptionalField(target, position, 0x78, message.omitsSeals === undefined ? undefined : Number(message.omitsSeals));
  position = writeOptionalField(target, position, 0x80, message.isForCache === undefined ? undefined : Number(message.isForCache));
  if (message.kernel !== undefined) {
    position = writeVarint(target, position, 0x8a);
    position = writeVarint(target, position, sizes.next());
    position = writeKernel(message.kernel, target, position);
  }
  return position;
}

function readReadRequest(reader: WireReader): ReadRequest {
  const message: ReadRequest = {
    replicaId: 0,
    replicaEpoch: 0,
    maxWaitMs: 0,
    minBytes: 0,
    maxBytes: 0,
    isolationLevel: 0,
    partitions: [],
    rackId: "",
    omitsSeals: undefined,
    isForCache: undefined,
    kernel: undefined,
  };
  for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
    if (tag === 0x08) message.replicaId = reader.int32();
    else if (tag === 0x10) message.replicaEpoch = reader.int64();
    else if (tag === 0x18) message.maxWaitMs = reader.int32();
    else if (tag === 0x20) message.minBytes = reader.int32();
    else if (tag === 0x28) message.maxBytes = reader.int32();
    else if (tag === 0x30) message.isolationLevel = reader.int32();
    else if (tag === 0x3a) {
      const outer = reader.enter();
      message.partitions.push(readReadPartition(reader));
      reader.leave(outer);
    }
    else if (tag === 0x42) message.rackId = reader.string();
    else if (tag === 0x78) message.omitsSeals = reader.bool();
    else if (tag === 0x80) message.isForCache = reader.bool();
    else if (tag === 0x8a) {
      const outer = reader.enter();
      message.kernel = readKernel(reader);
      reader.leave(outer);
    }
    else reader.skip(tag);
  }
  return message;
}

function sizeReadPartition(message: ReadPartition): number {
  return stringFieldSize(message.topicId) +
    numberFieldSize(message.partition) +
    numberFieldSize(message.currentLeaderEpoch) +
    numberFieldSize(message.fetchOffset) +
    numberFieldSize(message.lastFetchedEpoch) +
    numberFieldSize(message.logStartOffset) +
    numberFieldSize(message.maxBytes) +
    numberFieldSize(message.highWatermark) +
    optionalFieldSize(message.endOffset);
}

function writeReadPartition(message: ReadPartition, target: Buffer, position: number): number {
  position = writeStringField(target, position, 0x0a, message.topicId);
  position = writeNumberField(target, position, 0x10, message.partition);
  position = writeNumberField(target, position, 0x18, message.currentLeaderEpoch);
  position = writeNumberField(target, position, 0x20, message.fetchOffset);
  position = writeNumberField(target, position, 0x28, message.lastFetchedEpoch);
  position = writeNumberField(target, position, 0x30, message.logStartOffset);
  position = writeNumberField(target, position, 0x38, message.maxBytes);
  position = writeNumberField(target, position, 0x40, message.highWatermark);
  position = writeOptionalField(target, position, 0x48, message.endOffset);
  return position;
}

function readReadPartition(reader: WireReader): ReadPartition {
  const message: ReadPartition = {
    topicId: "",
    partition: 0,
    currentLeaderEpoch: 0,
    fetchOffset: 0,
    lastFetchedEpoch: 0,
    logStartOffset: 0,
    maxBytes: 0,
    highWatermark: 0,
    endOffset: undefined,
  };
  for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
    if (tag === 0x0a) message.topicId = reader.string();
    else if (tag === 0x10) message.partition = reader.int32();
    else if (tag === 0x18) message.currentLeaderEpoch = reader.int32();
    else if (tag === 0x20) message.fetchOffset = reader.int64();
    else if (tag === 0x28) message.lastFetchedEpoch = reader.int32();
    else if (tag === 0x30) message.logStartOffset = reader.int64();
    else if (tag === 0x38) message.maxBytes = reader.int32();
    else if (tag === 0x40) message.highWatermark = reader.int64();
    else if (tag === 0x48) message.endOffset = reader.int64();
    else reader.skip(tag);
  }
  return message;
}

function sizeKernel(message: Kernel): number {
  return stringFieldSize(message.bootId);
}

function writeKernel(message: Kernel, target: Buffer, position: number): number {
  position = writeStringField(target, position, 0x0a, message.bootId);
  return position;
}

function readKernel(reader: WireReader): Kernel {
  const message: Kernel = {
    bootId: "",
  };
  for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
    if (tag === 0x0a) message.bootId = reader.string();
    else reader.skip(tag);
  }
  return message;
}

export const readReply: TwoPasses<ReadReply> = {
  size: sizeReadReply,
  write: writeReadReply,
  decode: (bytes) => readReadReply(new WireReader(bytes)),
};

function sizeReadReply(message: ReadReply, sizes: EmbeddedSizes): number {
  let size = optionalFieldSize(message.streamVersion);
  for (const item of message.partitions) size += delimitedSize(sizes.set(sizes.reserve(), sizeReadResult(item, sizes)));
  if (message.phases !== undefined) size += delimitedSize(sizes.set(sizes.reserve(), sizePhases(message.phases, sizes)));
  return size;
}

function writeReadReply(message: ReadReply, target: Buffer, position: number, sizes: EmbeddedSizes): number {
  for (const item of message.partitions) {
    target[position] = 0x0a;
    position = writeVarint(target, position + 1, sizes.next());
    position = writeReadResult(item, target, position, sizes);
  }
  position = writeOptionalField(target, position, 0x10, message.streamVersion);
  if (message.phases !== undefined) {
    position = writeVarint(target, position, 0x1a);
    position = writeVarint(target, position, sizes.next());
    position = writePhases(message.phases, target, position, sizes);
  }
  return position;
}

function readReadReply(reader: WireReader): ReadReply {
  const message: ReadReply = {
    partitions: [],
    streamVersion: undefined,
    phases: undefined,
  };
  for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
    if (tag === 0x0a) {
      const outer = reader.enter();
      message.partitions.push(readReadResult(reader));
      reader.leave(outer);
    }
    else if (tag === 0x10) message.streamVersion = reader.int32();
    else if (tag === 0x1a) {
      const outer = reader.enter();
      message.phases = readPhases(reader);
      reader.leave(outer);
    }
    else reader.skip(tag);
  }
  return message;
}

function sizeReadResult(message: ReadResult, sizes: EmbeddedSizes): number {
  let size = stringFieldSize(message.topicId) +
    numberFieldSize(message.partition) +
    numberFieldSize(message.errorCode) +
    numberFieldSize(message.highWatermark) +
    numberFieldSize(message.lastStableOffset) +
    numberFieldSize(message.logStartOffset) +
    numberFieldSize(message.divergingEpoch) +
    numberFieldSize(message.divergingEndOffset) +
    numberFieldSize(message.currentLeaderId) +
    numberFieldSize(message.currentLeaderEpoch) +
    numberFieldSize(message.preferredReadReplica) +
    stringFieldSize(message.traceparent) +
    optionalFieldSize(message.purgedOffset) +
    optionalFieldSize(message.isAtEnd === undefined ? undefined : Number(message.isAtEnd), 2);
  for (const item of message.aborted) size += delimitedSize(sizes.set(sizes.reserve(), sizeAbortedTransaction(item)));
  for (const item of message.records) size += delimitedSize(item.length);
  if (message.sampled !== undefined) size += 1 + delimitedSize(sizes.set(sizes.reserve(), sizeSampledRecords(message.sampled, sizes)));
  return size;
}

function writeReadResult(message: ReadResult, target: Buffer, position: number, sizes: EmbeddedSizes): number {
  position = writeStringField(target, position, 0x0a, message.topicId);
  position = writeNumberField(target, position, 0x10, message.partition);
  position = writeNumberField(target, position, 0x18, message.errorCode);
  position = writeNumberField(target, position, 0x20, message.highWatermark);
  position = writeNumberField(target, position, 0x28, message.lastStableOffset);
  position = writeNumberField(target, position, 0x30, message.logStartOffset);
  position = writeNumberField(target, position, 0x38, message.divergingEpoch);
  position = writeNumberField(target, position, 0x40, message.divergingEndOffset);
  position = writeNumberField(target, position, 0x48, message.currentLeaderId);
  position = writeNumberField(target, position, 0x50, message.currentLeaderEpoch);
  for (const item of message.aborted) {
    target[position] = 0x5a;
    position = writeVarint(target, position + 1, sizes.next());
    position = writeAbortedTransaction(item, target, position);
  }
  position = writeNumberField(target, position, 0x60, message.preferredReadReplica);
  for (const item of message.records) position = writeDelimited(target, position, 0x6a, item);
  position = writeStringField(target, position, 0x72, message.traceparent);
  position = writeOptionalField(target, position, 0x78, message.purgedOffset);
  if (message.sampled !== undefined) {
    position = writeVarint(target, position, 0xa2);
    position = writeVarint(target, position, sizes.next());
    position = writeSampledRecords(message.sampled, target, position, sizes);
  }
  position = writeOptionalField(target, position, 0xa8, message.isAtEnd === undefined ? undefined : Number(message.isAtEnd));
  return position;
}

function readReadResult(reader: WireReader): ReadResult {
  const message: ReadResult = {
    topicId: "",
    partition: 0,
    errorCode: 0,
    highWatermark: 0,
    lastStableOffset: 0,
    logStartOffset: 0,
    divergingEpoch: 0,
    divergingEndOffset: 0,
    currentLeaderId: 0,
    currentLeaderEpoch: 0,
    aborted: [],
    preferredReadReplica: 0,
    records: [],
    traceparent: "",
    purgedOffset: undefined,
    sampled: undefined,
    isAtEnd: undefined,
  };
  for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
    if (tag === 0x0a) message.topicId = reader.string();
    else if (tag === 0x10) message.partition = reader.int32();
    else if (tag === 0x18) message.errorCode = reader.int32();
    else if (tag === 0x20) message.highWatermark = reader.int64();
    else if (tag === 0x28) message.lastStableOffset = reader.int64();
    else if (tag === 0x30) message.logStartOffset = reader.int64();
    else if (tag === 0x38) message.divergingEpoch = reader.int32();
    else if (tag === 0x40) message.divergingEndOffset = reader.int64();
    else if (tag === 0x48) message.currentLeaderId = reader.int32();
    else if (tag === 0x50) message.currentLeaderEpoch = reader.int32();
    else if (tag === 0x5a) {
      const outer = reader.enter();
      message.aborted.push(readAbortedTransaction(reader));
      reader.leave(outer);
    }
    else if (tag === 0x60) message.preferredReadReplica = reader.int32();
    else if (tag === 0x6a) message.records.push(reader.view());
    else if (tag === 0x72) message.traceparent = reader.string();
    else if (tag === 0x78) message.purgedOffset = reader.int64();
    else if (tag === 0xa2) {
      const outer = reader.enter();
      message.sampled = readSampledRecords(reader);
      reader.leave(outer);
    }
    else if (tag === 0xa8) message.isAtEnd = reader.bool();
    else reader.skip(tag);
  }
  return message;
}

function sizeAbortedTransaction(message: AbortedTransaction): number {
  return numberFieldSize(message.producerId) +
    numberFieldSize(message.firstOffset);
}

function writeAbortedTransaction(message: AbortedTransaction, target: Buffer, position: number): number {
  position = writeNumberField(target, position, 0x08, message.producerId);
  position = writeNumberField(target, position, 0x10, message.firstOffset);
  return position;
}

function readAbortedTransaction(reader: WireReader): AbortedTransaction {
  const message: AbortedTransaction = {
    producerId: 0,
    firstOffset: 0,
  };
  for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
    if (tag === 0x08) message.producerId = reader.int64();
    else if (tag === 0x10) message.firstOffset = reader.int64();
    else reader.skip(tag);
  }
  return message;
}

export const subscribeRequest: TwoPasses<SubscribeRequest> = {
  size: sizeSubscribeRequest,
  write: writeSubscribeRequest,
  decode: (bytes) => readSubscribeRequest(new WireReader(bytes)),
};

function sizeSubscribeRequest(message: SubscribeRequest, sizes: EmbeddedSizes): number {
  let size = numberFieldSize(message.subscriptionId) +
    numberFieldSize(message.sequence) +
    stringFieldSize(message.rackId) +
    numberFieldSize(message.ends ? 1 : 0) +
    optionalFieldSize(message.fetchMark) +
    optionalFieldSize(message.confirms === undefined ? undefined : Number(message.confirms)) +
    optionalFieldSize(message.sharesReads === undefined ? undefined : Number(message.sharesReads));
  for (const item of message.added) size += delimitedSize(sizes.set(sizes.reserve(), sizeSubscribedPartition(item)));
  for (const item of message.removed) size += delimitedSize(sizes.set(sizes.reserve(), sizeUnsubscribedPartition(item)));
  for (const item of message.served) size += delimitedSize(sizes.set(sizes.reserve(), sizeServedRecords(item)));
  for (const item of message.followed) size += delimitedSize(sizes.set(sizes.reserve(), sizeFollowedPartition(item)));
  return size;
}

function writeSubscribeRequest(message: SubscribeRequest, target: Buffer, position: number, sizes: EmbeddedSizes): number {
  position = writeNumberField(target, position, 0x08, message.subscriptionId);
  position = writeNumberField(target, position, 0x10, message.sequence);
  position = writeStringField(target, position, 0x22, message.rackId);
  for (const item of message.added) {
    target[position] = 0x2a;
    position = writeVarint(target, position + 1, sizes.next());
    position = writeSubscribedPartition(item, target, position);
  }
  for (const item of message.removed) {
    target[position] = 0x32;
    position = writeVarint(target, position + 1, sizes.next());
    position = writeUnsubscribedPartition(item, target, position);
  }
  for (const item of message.served) {
    target[position] = 0x3a;
    position = writeVarint(target, position + 1, sizes.next());
    position = writeServedRecords(item, target, position);
  }
  position = writeNumberField(target, position, 0x40, message.ends ? 1 : 0);
  position = writeOptionalField(target, position, 0x48, message.fetchMark);
  position = writeOptionalField(target, position, 0x50, message.confirms === undefined ? undefined : Number(message.confirms));
  position = writeOptionalField(target, position, 0x58, message.sharesReads === undefined ? undefined : Number(message.sharesReads));
  for (const item of message.followed) {
    target[position] = 0x62;
    position = writeVarint(target, position + 1, sizes.next());
    position = writeFollowedPartition(item, target, position);
  }
  return position;
}

function readSubscribeRequest(reader: WireReader): SubscribeRequest {
  const message: SubscribeRequest = {
    subscriptionId: 0,
    sequence: 0,
    rackId: "",
    added: [],
    removed: [],
    served: [],
    ends: false,
    fetchMark: undefined,
    confirms: undefined,
    sharesReads: undefined,
    followed: [],
  };
  for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
    if (tag === 0x08) message.subscriptionId = reader.int64();
    else if (tag === 0x10) message.sequence = reader.int64();
    else if (tag === 0x22) message.rackId = reader.string();
    else if (tag === 0x2a) {
      const outer = reader.enter();
      message.added.push(readSubscribedPartition(reader));
      reader.leave(outer);
    }
    else if (tag === 0x32) {
      const outer = reader.enter();
      message.removed.push(readUnsubscribedPartition(reader));
      reader.leave(outer);
    }
    else if (tag === 0x3a) {
      const outer = reader.enter();
      message.served.push(readServedRecords(reader));
      reader.leave(outer);
    }
    else if (tag === 0x40) message.ends = reader.bool();
    else if (tag === 0x48) message.fetchMark = reader.int64();
    else if (tag === 0x50) message.confirms = reader.bool();
    else if (tag === 0x58) message.sharesReads = reader.bool();
    else if (tag === 0x62) {
      const outer = reader.enter();
      message.followed.push(readFollowedPartition(reader));
      reader.leave(outer);
    }
    else reader.skip(tag);
  }
  return message;
}

function sizeSubscribedPartition(message: SubscribedPartition): number {
  return numberFieldSize(message.handle) +
    stringFieldSize(message.topicId) +
    numberFieldSize(message.partition) +
    numberFieldSize(message.leaderEpoch) +
    numberFieldSize(message.fetchOffset);
}

function writeSubscribedPartition(message: SubscribedPartition, target: Buffer, position: number): number {
  position = writeNumberField(target, position, 0x08, message.handle);
  position = writeStringField(target, position, 0x12, message.topicId);
  position = writeNumberField(target, position, 0x18, message.partition);
  position = writeNumberField(target, position, 0x20, message.leaderEpoch);
  position = writeNumberField(target, position, 0x28, message.fetchOffset);
  return position;
}

function readSubscribedPartition(reader: WireReader): SubscribedPartition {
  const message: SubscribedPartition = {
    handle: 0,
    topicId: "",
    partition: 0,
    leaderEpoch: 0,
    fetchOffset: 0,
  };
  for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
    if (tag === 0x08) message.handle = reader.int64();
    else if (tag === 0x12) message.topicId = reader.string();
    else if (tag === 0x18) message.partition = reader.int32();
    else if (tag === 0x20) message.leaderEpoch = reader.int32();
    else if (tag === 0x28) message.fetchOffset = reader.int64();
    else reader.skip(tag);
  }
  return message;
}

function sizeUnsubscribedPartition(message: UnsubscribedPartition): number {
  return numberFieldSize(message.handle);
}

function writeUnsubscribedPartition(message: UnsubscribedPartition, target: Buffer, position: number): number {
  position = writeNumberField(target, position, 0x08, message.handle);
  return position;
}

function readUnsubscribedPartition(reader: WireReader): UnsubscribedPartition {
  const message: UnsubscribedPartition = {
    handle: 0,
  };
  for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
    if (tag === 0x08) message.handle = reader.int64();
    else reader.skip(tag);
  }
  return message;
}

function sizeServedRecords(message: ServedRecords): number {
  return stringFieldSize(message.topicId) +
    numberFieldSize(message.partition) +
    numberFieldSize(message.fetches) +
    numberFieldSize(message.sizeBytes);
}

function writeServedRecords(message: ServedRecords, target: Buffer, position: number): number {
  position = writeStringField(target, position, 0x0a, message.topicId);
  position = writeNumberField(target, position, 0x10, message.partition);
  position = writeNumberField(target, position, 0x18, message.fetches);
  position = writeNumberField(target, position, 0x20, message.sizeBytes);
  return position;
}

function readServedRecords(reader: WireReader): ServedRecords {
  const message: ServedRecords = {
    topicId: "",
    partition: 0,
    fetches: 0,
    sizeBytes: 0,
  };
  for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
    if (tag === 0x0a) message.topicId = reader.string();
    else if (tag === 0x10) message.partition = reader.int32();
    else if (tag === 0x18) message.fetches = reader.int64();
    else if (tag === 0x20) message.sizeBytes = reader.int64();
    else reader.skip(tag);
  }
  return message;
}

function sizeFollowedPartition(message: FollowedPartition): number {
  return numberFieldSize(message.handle) +
    numberFieldSize(message.uncommitted ? 1 : 0) +
    numberFieldSize(message.committed ? 1 : 0);
}

function writeFollowedPartition(message: FollowedPartition, target: Buffer, position: number): number {
  position = writeNumberField(target, position, 0x08, message.handle);
  position = writeNumberField(target, position, 0x10, message.uncommitted ? 1 : 0);
  position = writeNumberField(target, position, 0x18, message.committed ? 1 : 0);
  return position;
}

function readFollowedPartition(reader: WireReader): FollowedPartition {
  const message: FollowedPartition = {
    handle: 0,
    uncommitted: false,
    committed: false,
  };
  for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
    if (tag === 0x08) message.handle = reader.int64();
    else if (tag === 0x10) message.uncommitted = reader.bool();
    else if (tag === 0x18) message.committed = reader.bool();
    else reader.skip(tag);
  }
  return message;
}

export const subscribeReply: TwoPasses<SubscribeReply> = {
  size: sizeSubscribeReply,
  write: writeSubscribeReply,
  decode: (bytes) => readSubscribeReply(new WireReader(bytes)),
};

function sizeSubscribeReply(message: SubscribeReply, sizes: EmbeddedSizes): number {
  let size = numberFieldSize(message.hasEnded ? 1 : 0) +
    optionalFieldSize(message.fetchMark) +
    optionalFieldSize(message.sharesReads === undefined ? undefined : Number(message.sharesReads));
  for (const item of message.updates) size += delimitedSize(sizes.set(sizes.reserve(), sizePartitionUpdate(item, sizes)));
  return size;
}

function writeSubscribeReply(message: SubscribeReply, target: Buffer, position: number, sizes: EmbeddedSizes): number {
  for (const item of message.updates) {
    target[position] = 0x0a;
    position = writeVarint(target, position + 1, sizes.next());
    position = writePartitionUpdate(item, target, position, sizes);
  }
  position = writeNumberField(target, position, 0x10, message.hasEnded ? 1 : 0);
  position = writeOptionalField(target, position, 0x18, message.fetchMark);
  position = writeOptionalField(target, position, 0x20, message.sharesReads === undefined ? undefined : Number(message.sharesReads));
  return position;
}

function readSubscribeReply(reader: WireReader): SubscribeReply {
  const message: SubscribeReply = {
    updates: [],
    hasEnded: false,
    fetchMark: undefined,
    sharesReads: undefined,
  };
  for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
    if (tag === 0x0a) {
      const outer = reader.enter();
      message.updates.push(readPartitionUpdate(reader));
      reader.leave(outer);
    }
    else if (tag === 0x10) message.hasEnded = reader.bool();
    else if (tag === 0x18) message.fetchMark = reader.int64();
    else if (tag === 0x20) message.sharesReads = reader.bool();
    else reader.skip(tag);
  }
  return message;
}

function sizePartitionUpdate(message: PartitionUpdate, sizes: EmbeddedSizes): number {
  let size = numberFieldSize(message.handle);
  if (message.result !== undefined) size += delimitedSize(sizes.set(sizes.reserve(), sizeNewRecords(message.result, sizes)));
  return size;
}

function writePartitionUpdate(message: PartitionUpdate, target: Buffer, position: number, sizes: EmbeddedSizes): number {
  position = writeNumberField(target, position, 0x08, message.handle);
  if (message.result !== undefined) {
    position = writeVarint(target, position, 0x12);
    position = writeVarint(target, position, sizes.next());
    position = writeNewRecords(message.result, target, position, sizes);
  }
  return position;
}

function readPartitionUpdate(reader: WireReader): PartitionUpdate {
  const message: PartitionUpdate = {
    handle: 0,
    result: undefined,
  };
  for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
    if (tag === 0x08) message.handle = reader.int64();
    else if (tag === 0x12) {
      const outer = reader.enter();
      message.result = readNewRecords(reader);
      reader.leave(outer);
    }
    else reader.skip(tag);
  }
  return message;
}

function sizeNewRecords(message: NewRecords, sizes: EmbeddedSizes): number {
  let size = numberFieldSize(message.highWatermark) +
    numberFieldSize(message.lastStableOffset) +
    numberFieldSize(message.logStartOffset) +
    optionalFieldSize(message.isStable === undefined ? undefined : Number(message.isStable));
  for (const item of message.aborted) size += delimitedSize(sizes.set(sizes.reserve(), sizeAbortedTransaction(item)));
  for (const item of message.records) size += delimitedSize(item.length);
  if (message.sampled !== undefined) size += delimitedSize(sizes.set(sizes.reserve(), sizeSampledRecords(message.sampled, sizes)));
  return size;
}

function writeNewRecords(message: NewRecords, target: Buffer, position: number, sizes: EmbeddedSizes): number {
  position = writeNumberField(target, position, 0x08, message.highWatermark);
  position = writeNumberField(target, position, 0x10, message.lastStableOffset);
  position = writeNumberField(target, position, 0x18, message.logStartOffset);
  for (const item of message.aborted) {
    target[position] = 0x22;
    position = writeVarint(target, position + 1, sizes.next());
    position = writeAbortedTransaction(item, target, position);
  }
  for (const item of message.records) position = writeDelimited(target, position, 0x2a, item);
  if (message.sampled !== undefined) {
    position = writeVarint(target, position, 0x32);
    position = writeVarint(target, position, sizes.next());
    position = writeSampledRecords(message.sampled, target, position, sizes);
  }
  position = writeOptionalField(target, position, 0x38, message.isStable === undefined ? undefined : Number(message.isStable));
  return position;
}

function readNewRecords(reader: WireReader): NewRecords {
  const message: NewRecords = {
    highWatermark: 0,
    lastStableOffset: 0,
    logStartOffset: 0,
    aborted: [],
    records: [],
    sampled: undefined,
    isStable: undefined,
  };
  for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
    if (tag === 0x08) message.highWatermark = reader.int64();
    else if (tag === 0x10) message.lastStableOffset = reader.int64();
    else if (tag === 0x18) message.logStartOffset = reader.int64();
    else if (tag === 0x22) {
      const outer = reader.enter();
      message.aborted.push(readAbortedTransaction(reader));
      reader.leave(outer);
    }
    else if (tag === 0x2a) message.records.push(reader.view());
    else if (tag === 0x32) {
      const outer = reader.enter();
      message.sampled = readSampledRecords(reader);
      reader.leave(outer);
    }
    else if (tag === 0x38) message.isStable = reader.bool();
    else reader.skip(tag);
  }
  return message;
}

export const kafkaCall: TwoPasses<KafkaCall> = {
  size: sizeKafkaCall,
  write: writeKafkaCall,
  decode: (bytes) => readKafkaCall(new WireReader(bytes)),
};

function sizeKafkaCall(message: KafkaCall, sizes: EmbeddedSizes): number {
  let size = numberFieldSize(message.apiKey) +
    numberFieldSize(message.apiVersion) +
    stringFieldSize(message.clientId) +
    stringFieldSize(message.principal) +
    stringFieldSize(message.clientHost) +
    stringFieldSize(message.listener) +
    bytesFieldSize(message.body) +
    numberFieldSize(message.targetNodeId) +
    numberFieldSize(message.byDelegationToken ? 1 : 0) +
    optionalFieldSize(message.groupHeldAtOffset) +
    optionalFieldSize(message.requestId);
  if (message.confinement !== undefined) size += delimitedSize(sizes.set(sizes.reserve(), sizeConfinement(message.confinement)));
  return size;
}

function writeKafkaCall(message: KafkaCall, target: Buffer, position: number, sizes: EmbeddedSizes): number {
  position = writeNumberField(target, position, 0x08, message.apiKey);
  position = writeNumberField(target, position, 0x10, message.apiVersion);
  position = writeStringField(target, position, 0x1a, message.clientId);
  position = writeStringField(target, position, 0x22, message.principal);
  position = writeStringField(target, position, 0x2a, message.clientHost);
  position = writeStringField(target, position, 0x32, message.listener);
  position = writeBytesField(target, position, 0x3a, message.body);
  position = writeNumberField(target, position, 0x40, message.targetNodeId);
  position = writeNumberField(target, position, 0x48, message.byDelegationToken ? 1 : 0);
  if (message.confinement !== undefined) {
    position = writeVarint(target, position, 0x52);
    position = writeVarint(target, position, sizes.next());
    position = writeConfinement(message.confinement, target, position);
  }
  position = writeOptionalField(target, position, 0x58, message.groupHeldAtOffset);
  position = writeOptionalField(target, position, 0x60, message.requestId);
  return position;
}

function readKafkaCall(reader: WireReader): KafkaCall {
  const message: KafkaCall = {
    apiKey: 0,
    apiVersion: 0,
    clientId: "",
    principal: "",
    clientHost: "",
    listener: "",
    body: NO_BYTES,
    targetNodeId: 0,
    byDelegationToken: false,
    confinement: undefined,
    groupHeldAtOffset: undefined,
    requestId: undefined,
  };
  for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
    if (tag === 0x08) message.apiKey = reader.int32();
    else if (tag === 0x10) message.apiVersion = reader.int32();
    else if (tag === 0x1a) message.clientId = reader.string();
    else if (tag === 0x22) message.principal = reader.string();
    else if (tag === 0x2a) message.clientHost = reader.string();
    else if (tag === 0x32) message.listener = reader.string();
    else if (tag === 0x3a) message.body = reader.view();
    else if (tag === 0x40) message.targetNodeId = reader.int32();
    else if (tag === 0x48) message.byDelegationToken = reader.bool();
    else if (tag === 0x52) {
      const outer = reader.enter();
      message.confinement = readConfinement(reader);
      reader.leave(outer);
    }
    else if (tag === 0x58) message.groupHeldAtOffset = reader.int64();
    else if (tag === 0x60) message.requestId = reader.int64();
    else reader.skip(tag);
  }
  return message;
}

function sizeConfinement(message: Confinement): number {
  return stringFieldSize(message.tenant);
}

function writeConfinement(message: Confinement, target: Buffer, position: number): number {
  position = writeStringField(target, position, 0x0a, message.tenant);
  return position;
}

function readConfinement(reader: WireReader): Confinement {
  const message: Confinement = {
    tenant: "",
  };
  for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
    if (tag === 0x0a) message.tenant = reader.string();
    else reader.skip(tag);
  }
  return message;
}

export const kafkaAnswer: TwoPasses<KafkaAnswer> = {
  size: sizeKafkaAnswer,
  write: writeKafkaAnswer,
  decode: (bytes) => readKafkaAnswer(new WireReader(bytes)),
};

function sizeKafkaAnswer(message: KafkaAnswer, sizes: EmbeddedSizes): number {
  let size = bytesFieldSize(message.body) +
    optionalFieldSize(message.errorCode) +
    optionalFieldSize(message.leaderId) +
    optionalFieldSize(message.metadataOffset);
  if (message.phases !== undefined) size += delimitedSize(sizes.set(sizes.reserve(), sizePhases(message.phases, sizes)));
  return size;
}

function writeKafkaAnswer(message: KafkaAnswer, target: Buffer, position: number, sizes: EmbeddedSizes): number {
  position = writeBytesField(target, position, 0x0a, message.body);
  position = writeOptionalField(target, position, 0x10, message.errorCode);
  position = writeOptionalField(target, position, 0x18, message.leaderId);
  position = writeOptionalField(target, position, 0x20, message.metadataOffset);
  if (message.phases !== undefined) {
    position = writeVarint(target, position, 0x2a);
    position = writeVarint(target, position, sizes.next());
    position = writePhases(message.phases, target, position, sizes);
  }
  return position;
}

function readKafkaAnswer(reader: WireReader): KafkaAnswer {
  const message: KafkaAnswer = {
    body: NO_BYTES,
    errorCode: undefined,
    leaderId: undefined,
    metadataOffset: undefined,
    phases: undefined,
  };
  for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
    if (tag === 0x0a) message.body = reader.view();
    else if (tag === 0x10) message.errorCode = reader.int32();
    else if (tag === 0x18) message.leaderId = reader.int32();
    else if (tag === 0x20) message.metadataOffset = reader.int64();
    else if (tag === 0x2a) {
      const outer = reader.enter();
      message.phases = readPhases(reader);
      reader.leave(outer);
    }
    else reader.skip(tag);
  }
  return message;
}

export const frame: TwoPasses<Frame> = {
  size: sizeFrame,
  write: writeFrame,
  decode: (bytes) => readFrame(new WireReader(bytes)),
};

function sizeFrame(message: Frame, sizes: EmbeddedSizes): number {
  let size = numberFieldSize(message.correlationId) +
    numberFieldSize(message.kind) +
    stringFieldSize(message.method) +
    numberFieldSize(message.deadlineMs) +
    stringFieldSize(message.traceparent) +
    numberFieldSize(message.creditBytes) +
    stringFieldSize(message.error) +
    bytesFieldSize(message.payload) +
    numberFieldSize(message.bulkLane) +
    numberFieldSize(message.passesOn ? 1 : 0);
  for (const item of message.parcels) size += delimitedSize(sizes.set(sizes.reserve(), sizeParcel(item)));
  for (const item of message.frames) size += delimitedSize(item.length);
  return size;
}

function writeFrame(message: Frame, target: Buffer, position: number, sizes: EmbeddedSizes): number {
  position = writeNumberField(target, position, 0x08, message.correlationId);
  position = writeNumberField(target, position, 0x10, message.kind);
  position = writeStringField(target, position, 0x1a, message.method);
  position = writeNumberField(target, position, 0x20, message.deadlineMs);
  position = writeStringField(target, position, 0x2a, message.traceparent);
  position = writeNumberField(target, position, 0x30, message.creditBytes);
  position = writeStringField(target, position, 0x3a, message.error);
  position = writeBytesField(target, position, 0x42, message.payload);
  position = writeNumberField(target, position, 0x48, message.bulkLane);
  for (const item of message.parcels) {
    target[position] = 0x52;
    position = writeVarint(target, position + 1, sizes.next());
    position = writeParcel(item, target, position);
  }
  position = writeNumberField(target, position, 0x58, message.passesOn ? 1 : 0);
  for (const item of message.frames) position = writeDelimited(target, position, 0x62, item);
  return position;
}

function readFrame(reader: WireReader): Frame {
  const message: Frame = {
    correlationId: 0,
    kind: 0,
    method: "",
    deadlineMs: 0,
    traceparent: "",
    creditBytes: 0,
    error: "",
    payload: NO_BYTES,
    bulkLane: 0,
    parcels: [],
    passesOn: false,
    frames: [],
  };
  for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
    if (tag === 0x08) message.correlationId = reader.uint32();
    else if (tag === 0x10) message.kind = reader.int32();
    else if (tag === 0x1a) message.method = reader.string();
    else if (tag === 0x20) message.deadlineMs = reader.uint32();
    else if (tag === 0x2a) message.traceparent = reader.string();
    else if (tag === 0x30) message.creditBytes = reader.uint32();
    else if (tag === 0x3a) message.error = reader.string();
    else if (tag === 0x42) message.payload = reader.view();
    else if (tag === 0x48) message.bulkLane = reader.uint32();
    else if (tag === 0x52) {
      const outer = reader.enter();
      message.parcels.push(readParcel(reader));
      reader.leave(outer);
    }
    else if (tag === 0x58) message.passesOn = reader.bool();
    else if (tag === 0x62) message.frames.push(reader.view());
    else reader.skip(tag);
  }
  return message;
}

export type FrameHead = Omit<Frame, "payload">;

export function sizeFrameHead(message: FrameHead, sizes: EmbeddedSizes): number {
  let size = numberFieldSize(message.correlationId) +
    numberFieldSize(message.kind) +
    stringFieldSize(message.method) +
    numberFieldSize(message.deadlineMs) +
    stringFieldSize(message.traceparent) +
    numberFieldSize(message.creditBytes) +
    stringFieldSize(message.error) +
    numberFieldSize(message.bulkLane) +
    numberFieldSize(message.passesOn ? 1 : 0);
  for (const item of message.parcels) size += delimitedSize(sizes.set(sizes.reserve(), sizeParcel(item)));
  for (const item of message.frames) size += delimitedSize(item.length);
  return size;
}

export function writeFrameHead(message: FrameHead, target: Buffer, position: number, sizes: EmbeddedSizes): number {
  position = writeNumberField(target, position, 0x08, message.correlationId);
  position = writeNumberField(target, position, 0x10, message.kind);
  position = writeStringField(target, position, 0x1a, message.method);
  position = writeNumberField(target, position, 0x20, message.deadlineMs);
  position = writeStringField(target, position, 0x2a, message.traceparent);
  position = writeNumberField(target, position, 0x30, message.creditBytes);
  position = writeStringField(target, position, 0x3a, message.error);
  position = writeNumberField(target, position, 0x48, message.bulkLane);
  for (const item of message.parcels) {
    target[position] = 0x52;
    position = writeVarint(target, position + 1, sizes.next());
    position = writeParcel(item, target, position);
  }
  position = writeNumberField(target, position, 0x58, message.passesOn ? 1 : 0);
  for (const item of message.frames) position = writeDelimited(target, position, 0x62, item);
  return position;
}

function sizeParcel(message: Parcel): number {
  return numberFieldSize(message.index) +
    numberFieldSize(message.length);
}

function writeParcel(message: Parcel, target: Buffer, position: number): number {
  position = writeNumberField(target, position, 0x08, message.index);
  position = writeNumberField(target, position, 0x10, message.length);
  return position;
}

function readParcel(reader: WireReader): Parcel {
  const message: Parcel = {
    index: 0,
    length: 0,
  };
  for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
    if (tag === 0x08) message.index = reader.uint32();
    else if (tag === 0x10) message.length = reader.uint32();
    else reader.skip(tag);
  }
  return message;
}

export const leaderPush: TwoPasses<LeaderPush> = {
  size: sizeLeaderPush,
  write: writeLeaderPush,
  decode: (bytes) => readLeaderPush(new WireReader(bytes)),
};

function sizeLeaderPush(message: LeaderPush, sizes: EmbeddedSizes): number {
  let size = numberFieldSize(message.windowBytes) +
    bytesFieldSize(message.records);
  for (const item of message.partitions) size += delimitedSize(sizes.set(sizes.reserve(), sizePushedPartition(item, sizes)));
  return size;
}

function writeLeaderPush(message: LeaderPush, target: Buffer, position: number, sizes: EmbeddedSizes): number {
  for (const item of message.partitions) {
    target[position] = 0x0a;
    position = writeVarint(target, position + 1, sizes.next());
    position = writePushedPartition(item, target, position, sizes);
  }
  position = writeNumberField(target, position, 0x10, message.windowBytes);
  position = writeBytesField(target, position, 0x1a, message.records);
  return position;
}

function readLeaderPush(reader: WireReader): LeaderPush {
  const message: LeaderPush = {
    partitions: [],
    windowBytes: 0,
    records: NO_BYTES,
  };
  for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
    if (tag === 0x0a) {
      const outer = reader.enter();
      message.partitions.push(readPushedPartition(reader));
      reader.leave(outer);
    }
    else if (tag === 0x10) message.windowBytes = reader.int64();
    else if (tag === 0x1a) message.records = reader.view();
    else reader.skip(tag);
  }
  return message;
}

function sizePushedPartition(message: PushedPartition, sizes: EmbeddedSizes): number {
  let size = numberFieldSize(message.handle) +
    numberFieldSize(message.fromOffset) +
    numberFieldSize(message.endOffset) +
    numberFieldSize(message.sizeBytes) +
    numberFieldSize(message.highWatermark) +
    numberFieldSize(message.logStartOffset) +
    stringFieldSize(message.traceparent) +
    stringFieldSize(message.endReason);
  if (message.sampled !== undefined) size += delimitedSize(sizes.set(sizes.reserve(), sizeSampledRecords(message.sampled, sizes)));
  return size;
}

function writePushedPartition(message: PushedPartition, target: Buffer, position: number, sizes: EmbeddedSizes): number {
  position = writeNumberField(target, position, 0x08, message.handle);
  position = writeNumberField(target, position, 0x10, message.fromOffset);
  position = writeNumberField(target, position, 0x18, message.endOffset);
  position = writeNumberField(target, position, 0x20, message.sizeBytes);
  position = writeNumberField(target, position, 0x28, message.highWatermark);
  position = writeNumberField(target, position, 0x30, message.logStartOffset);
  position = writeStringField(target, position, 0x3a, message.traceparent);
  position = writeStringField(target, position, 0x42, message.endReason);
  if (message.sampled !== undefined) {
    position = writeVarint(target, position, 0x7a);
    position = writeVarint(target, position, sizes.next());
    position = writeSampledRecords(message.sampled, target, position, sizes);
  }
  return position;
}

function readPushedPartition(reader: WireReader): PushedPartition {
  const message: PushedPartition = {
    handle: 0,
    fromOffset: 0,
    endOffset: 0,
    sizeBytes: 0,
    highWatermark: 0,
    logStartOffset: 0,
    traceparent: "",
    endReason: "",
    sampled: undefined,
  };
  for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
    if (tag === 0x08) message.handle = reader.int64();
    else if (tag === 0x10) message.fromOffset = reader.int64();
    else if (tag === 0x18) message.endOffset = reader.int64();
    else if (tag === 0x20) message.sizeBytes = reader.int32();
    else if (tag === 0x28) message.highWatermark = reader.int64();
    else if (tag === 0x30) message.logStartOffset = reader.int64();
    else if (tag === 0x3a) message.traceparent = reader.string();
    else if (tag === 0x42) message.endReason = reader.string();
    else if (tag === 0x7a) {
      const outer = reader.enter();
      message.sampled = readSampledRecords(reader);
      reader.leave(outer);
    }
    else reader.skip(tag);
  }
  return message;
}

export const followerReport: TwoPasses<FollowerReport> = {
  size: sizeFollowerReport,
  write: writeFollowerReport,
  decode: (bytes) => readFollowerReport(new WireReader(bytes)),
};

function sizeFollowerReport(message: FollowerReport, sizes: EmbeddedSizes): number {
  let size = numberFieldSize(message.replicaEpoch) +
    numberFieldSize(message.releasedBytes);
  for (const item of message.joined) size += delimitedSize(sizes.set(sizes.reserve(), sizeJoinedPartition(item)));
  for (const item of message.progress) size += delimitedSize(sizes.set(sizes.reserve(), sizePartitionProgress(item)));
  if (message.kernel !== undefined) size += delimitedSize(sizes.set(sizes.reserve(), sizeKernel(message.kernel)));
  return size;
}

function writeFollowerReport(message: FollowerReport, target: Buffer, position: number, sizes: EmbeddedSizes): number {
  position = writeNumberField(target, position, 0x08, message.replicaEpoch);
  position = writeNumberField(target, position, 0x10, message.releasedBytes);
  for (const item of message.joined) {
    target[position] = 0x1a;
    position = writeVarint(target, position + 1, sizes.next());
    position = writeJoinedPartition(item, target, position);
  }
  for (const item of message.progress) {
    target[position] = 0x22;
    position = writeVarint(target, position + 1, sizes.next());
    position = writePartitionProgress(item, target, position);
  }
  if (message.kernel !== undefined) {
    position = writeVarint(target, position, 0x2a);
    position = writeVarint(target, position, sizes.next());
    position = writeKernel(message.kernel, target, position);
  }
  return position;
}

function readFollowerReport(reader: WireReader): FollowerReport {
  const message: FollowerReport = {
    replicaEpoch: 0,
    releasedBytes: 0,
    joined: [],
    progress: [],
    kernel: undefined,
  };
  for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
    if (tag === 0x08) message.replicaEpoch = reader.int64();
    else if (tag === 0x10) message.releasedBytes = reader.int64();
    else if (tag === 0x1a) {
      const outer = reader.enter();
      message.joined.push(readJoinedPartition(reader));
      reader.leave(outer);
    }
    else if (tag === 0x22) {
      const outer = reader.enter();
      message.progress.push(readPartitionProgress(reader));
      reader.leave(outer);
    }
    else if (tag === 0x2a) {
      const outer = reader.enter();
      message.kernel = readKernel(reader);
      reader.leave(outer);
    }
    else reader.skip(tag);
  }
  return message;
}

function sizeJoinedPartition(message: JoinedPartition): number {
  return numberFieldSize(message.handle) +
    stringFieldSize(message.topicId) +
    numberFieldSize(message.partition) +
    numberFieldSize(message.leaderEpoch) +
    numberFieldSize(message.logEndOffset) +
    numberFieldSize(message.lastFetchedEpoch) +
    numberFieldSize(message.logStartOffset);
}

function writeJoinedPartition(message: JoinedPartition, target: Buffer, position: number): number {
  position = writeNumberField(target, position, 0x08, message.handle);
  position = writeStringField(target, position, 0x12, message.topicId);
  position = writeNumberField(target, position, 0x18, message.partition);
  position = writeNumberField(target, position, 0x20, message.leaderEpoch);
  position = writeNumberField(target, position, 0x28, message.logEndOffset);
  position = writeNumberField(target, position, 0x30, message.lastFetchedEpoch);
  position = writeNumberField(target, position, 0x38, message.logStartOffset);
  return position;
}

function readJoinedPartition(reader: WireReader): JoinedPartition {
  const message: JoinedPartition = {
    handle: 0,
    topicId: "",
    partition: 0,
    leaderEpoch: 0,
    logEndOffset: 0,
    lastFetchedEpoch: 0,
    logStartOffset: 0,
  };
  for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
    if (tag === 0x08) message.handle = reader.int64();
    else if (tag === 0x12) message.topicId = reader.string();
    else if (tag === 0x18) message.partition = reader.int32();
    else if (tag === 0x20) message.leaderEpoch = reader.int32();
    else if (tag === 0x28) message.logEndOffset = reader.int64();
    else if (tag === 0x30) message.lastFetchedEpoch = reader.int32();
    else if (tag === 0x38) message.logStartOffset = reader.int64();
    else reader.skip(tag);
  }
  return message;
}

function sizePartitionProgress(message: PartitionProgress): number {
  return numberFieldSize(message.handle) +
    numberFieldSize(message.logEndOffset) +
    numberFieldSize(message.logStartOffset) +
    numberFieldSize(message.hasLeft ? 1 : 0);
}

function writePartitionProgress(message: PartitionProgress, target: Buffer, position: number): number {
  position = writeNumberField(target, position, 0x08, message.handle);
  position = writeNumberField(target, position, 0x10, message.logEndOffset);
  position = writeNumberField(target, position, 0x18, message.logStartOffset);
  position = writeNumberField(target, position, 0x20, message.hasLeft ? 1 : 0);
  return position;
}

function readPartitionProgress(reader: WireReader): PartitionProgress {
  const message: PartitionProgress = {
    handle: 0,
    logEndOffset: 0,
    logStartOffset: 0,
    hasLeft: false,
  };
  for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
    if (tag === 0x08) message.handle = reader.int64();
    else if (tag === 0x10) message.logEndOffset = reader.int64();
    else if (tag === 0x18) message.logStartOffset = reader.int64();
    else if (tag === 0x20) message.hasLeft = reader.bool();
    else reader.skip(tag);
  }
  return message;
}

export const shareRequest: TwoPasses<ShareRequest> = {
  size: sizeShareRequest,
  write: writeShareRequest,
  decode: (bytes) => readShareRequest(new WireReader(bytes)),
};

function sizeShareRequest(message: ShareRequest, sizes: EmbeddedSizes): number {
  let size = stringFieldSize(message.groupId) +
    stringFieldSize(message.holder) +
    numberFieldSize(message.end) +
    numberFieldSize(message.maxRecords) +
    numberFieldSize(message.maxBytes) +
    numberFieldSize(message.minBytes) +
    numberFieldSize(message.maxWaitMs) +
    numberFieldSize(message.batchSize) +
    numberFieldSize(message.isRecordLimit ? 1 : 0) +
    numberFieldSize(message.isWorker ? 1 : 0) +
    numberFieldSize(message.takesSuspect ? 1 : 0) +
    numberFieldSize(message.extraLockMs) +
    numberFieldSize(message.isGatewayGone ? 1 : 0) +
    stringFieldSize(message.memberId);
  for (const item of message.partitions) size += delimitedSize(sizes.set(sizes.reserve(), sizeSharePartitionRequest(item, sizes)));
  return size;
}

function writeShareRequest(message: ShareRequest, target: Buffer, position: number, sizes: EmbeddedSizes): number {
  position = writeStringField(target, position, 0x0a, message.groupId);
  position = writeStringField(target, position, 0x12, message.holder);
  position = writeNumberField(target, position, 0x18, message.end);
  for (const item of message.partitions) {
    target[position] = 0x22;
    position = writeVarint(target, position + 1, sizes.next());
    position = writeSharePartitionRequest(item, target, position, sizes);
  }
  position = writeNumberField(target, position, 0x28, message.maxRecords);
  position = writeNumberField(target, position, 0x30, message.maxBytes);
  position = writeNumberField(target, position, 0x38, message.minBytes);
  position = writeNumberField(target, position, 0x40, message.maxWaitMs);
  position = writeNumberField(target, position, 0x48, message.batchSize);
  position = writeNumberField(target, position, 0x50, message.isRecordLimit ? 1 : 0);
  position = writeNumberField(target, position, 0x58, message.isWorker ? 1 : 0);
  position = writeNumberField(target, position, 0x60, message.takesSuspect ? 1 : 0);
  position = writeNumberField(target, position, 0x68, message.extraLockMs);
  position = writeNumberField(target, position, 0x70, message.isGatewayGone ? 1 : 0);
  position = writeStringField(target, position, 0x7a, message.memberId);
  return position;
}

function readShareRequest(reader: WireReader): ShareRequest {
  const message: ShareRequest = {
    groupId: "",
    holder: "",
    end: 0,
    partitions: [],
    maxRecords: 0,
    maxBytes: 0,
    minBytes: 0,
    maxWaitMs: 0,
    batchSize: 0,
    isRecordLimit: false,
    isWorker: false,
    takesSuspect: false,
    extraLockMs: 0,
    isGatewayGone: false,
    memberId: "",
  };
  for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
    if (tag === 0x0a) message.groupId = reader.string();
    else if (tag === 0x12) message.holder = reader.string();
    else if (tag === 0x18) message.end = reader.int32();
    else if (tag === 0x22) {
      const outer = reader.enter();
      message.partitions.push(readSharePartitionRequest(reader));
      reader.leave(outer);
    }
    else if (tag === 0x28) message.maxRecords = reader.int32();
    else if (tag === 0x30) message.maxBytes = reader.int32();
    else if (tag === 0x38) message.minBytes = reader.int32();
    else if (tag === 0x40) message.maxWaitMs = reader.int32();
    else if (tag === 0x48) message.batchSize = reader.int32();
    else if (tag === 0x50) message.isRecordLimit = reader.bool();
    else if (tag === 0x58) message.isWorker = reader.bool();
    else if (tag === 0x60) message.takesSuspect = reader.bool();
    else if (tag === 0x68) message.extraLockMs = reader.int32();
    else if (tag === 0x70) message.isGatewayGone = reader.bool();
    else if (tag === 0x7a) message.memberId = reader.string();
    else reader.skip(tag);
  }
  return message;
}

function sizeSharePartitionRequest(message: SharePartitionRequest, sizes: EmbeddedSizes): number {
  let size = stringFieldSize(message.topicId) +
    numberFieldSize(message.partition) +
    numberFieldSize(message.acquires ? 1 : 0) +
    numberFieldSize(message.isNew ? 1 : 0) +
    numberFieldSize(message.reclaims ? 1 : 0);
  for (const item of message.acknowledgements) size += delimitedSize(sizes.set(sizes.reserve(), sizeShareAcknowledgement(item)));
  for (const item of message.reclaimed) size += delimitedSize(sizes.set(sizes.reserve(), sizeReclaimedJob(item)));
  for (const item of message.kept) size += delimitedSize(sizes.set(sizes.reserve(), sizeReclaimedJob(item)));
  return size;
}

function writeSharePartitionRequest(message: SharePartitionRequest, target: Buffer, position: number, sizes: EmbeddedSizes): number {
  position = writeStringField(target, position, 0x0a, message.topicId);
  position = writeNumberField(target, position, 0x10, message.partition);
  for (const item of message.acknowledgements) {
    target[position] = 0x1a;
    position = writeVarint(target, position + 1, sizes.next());
    position = writeShareAcknowledgement(item, target, position);
  }
  position = writeNumberField(target, position, 0x20, message.acquires ? 1 : 0);
  position = writeNumberField(target, position, 0x28, message.isNew ? 1 : 0);
  for (const item of message.reclaimed) {
    target[position] = 0x32;
    position = writeVarint(target, position + 1, sizes.next());
    position = writeReclaimedJob(item, target, position);
  }
  position = writeNumberField(target, position, 0x38, message.reclaims ? 1 : 0);
  for (const item of message.kept) {
    target[position] = 0x42;
    position = writeVarint(target, position + 1, sizes.next());
    position = writeReclaimedJob(item, target, position);
  }
  return position;
}

function readSharePartitionRequest(reader: WireReader): SharePartitionRequest {
  const message: SharePartitionRequest = {
    topicId: "",
    partition: 0,
    acknowledgements: [],
    acquires: false,
    isNew: false,
    reclaimed: [],
    reclaims: false,
    kept: [],
  };
  for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
    if (tag === 0x0a) message.topicId = reader.string();
    else if (tag === 0x10) message.partition = reader.int32();
    else if (tag === 0x1a) {
      const outer = reader.enter();
      message.acknowledgements.push(readShareAcknowledgement(reader));
      reader.leave(outer);
    }
    else if (tag === 0x20) message.acquires = reader.bool();
    else if (tag === 0x28) message.isNew = reader.bool();
    else if (tag === 0x32) {
      const outer = reader.enter();
      message.reclaimed.push(readReclaimedJob(reader));
      reader.leave(outer);
    }
    else if (tag === 0x38) message.reclaims = reader.bool();
    else if (tag === 0x42) {
      const outer = reader.enter();
      message.kept.push(readReclaimedJob(reader));
      reader.leave(outer);
    }
    else reader.skip(tag);
  }
  return message;
}

function sizeShareAcknowledgement(message: ShareAcknowledgement): number {
  return numberFieldSize(message.firstOffset) +
    numberFieldSize(message.lastOffset) +
    bytesFieldSize(message.types) +
    numberFieldSize(message.keepsAttempt ? 1 : 0) +
    numberFieldSize(message.delayMs) +
    stringFieldSize(message.failure) +
    numberFieldSize(message.runsAlone ? 1 : 0);
}

function writeShareAcknowledgement(message: ShareAcknowledgement, target: Buffer, position: number): number {
  position = writeNumberField(target, position, 0x08, message.firstOffset);
  position = writeNumberField(target, position, 0x10, message.lastOffset);
  position = writeBytesField(target, position, 0x1a, message.types);
  position = writeNumberField(target, position, 0x20, message.keepsAttempt ? 1 : 0);
  position = writeNumberField(target, position, 0x28, message.delayMs);
  position = writeStringField(target, position, 0x32, message.failure);
  position = writeNumberField(target, position, 0x38, message.runsAlone ? 1 : 0);
  return position;
}

function readShareAcknowledgement(reader: WireReader): ShareAcknowledgement {
  const message: ShareAcknowledgement = {
    firstOffset: 0,
    lastOffset: 0,
    types: NO_BYTES,
    keepsAttempt: false,
    delayMs: 0,
    failure: "",
    runsAlone: false,
  };
  for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
    if (tag === 0x08) message.firstOffset = reader.int64();
    else if (tag === 0x10) message.lastOffset = reader.int64();
    else if (tag === 0x1a) message.types = reader.view();
    else if (tag === 0x20) message.keepsAttempt = reader.bool();
    else if (tag === 0x28) message.delayMs = reader.int32();
    else if (tag === 0x32) message.failure = reader.string();
    else if (tag === 0x38) message.runsAlone = reader.bool();
    else reader.skip(tag);
  }
  return message;
}

function sizeReclaimedJob(message: ReclaimedJob): number {
  return numberFieldSize(message.offset);
}

function writeReclaimedJob(message: ReclaimedJob, target: Buffer, position: number): number {
  position = writeNumberField(target, position, 0x08, message.offset);
  return position;
}

function readReclaimedJob(reader: WireReader): ReclaimedJob {
  const message: ReclaimedJob = {
    offset: 0,
  };
  for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
    if (tag === 0x08) message.offset = reader.int64();
    else reader.skip(tag);
  }
  return message;
}

export const shareReply: TwoPasses<ShareReply> = {
  size: sizeShareReply,
  write: writeShareReply,
  decode: (bytes) => readShareReply(new WireReader(bytes)),
};

function sizeShareReply(message: ShareReply, sizes: EmbeddedSizes): number {
  let size = numberFieldSize(message.hasExtensions ? 1 : 0);
  for (const item of message.partitions) size += delimitedSize(sizes.set(sizes.reserve(), sizeShareResult(item, sizes)));
  if (message.phases !== undefined) size += delimitedSize(sizes.set(sizes.reserve(), sizePhases(message.phases, sizes)));
  return size;
}

function writeShareReply(message: ShareReply, target: Buffer, position: number, sizes: EmbeddedSizes): number {
  for (const item of message.partitions) {
    target[position] = 0x0a;
    position = writeVarint(target, position + 1, sizes.next());
    position = writeShareResult(item, target, position, sizes);
  }
  position = writeNumberField(target, position, 0x10, message.hasExtensions ? 1 : 0);
  if (message.phases !== undefined) {
    position = writeVarint(target, position, 0x1a);
    position = writeVarint(target, position, sizes.next());
    position = writePhases(message.phases, target, position, sizes);
  }
  return position;
}

function readShareReply(reader: WireReader): ShareReply {
  const message: ShareReply = {
    partitions: [],
    hasExtensions: false,
    phases: undefined,
  };
  for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
    if (tag === 0x0a) {
      const outer = reader.enter();
      message.partitions.push(readShareResult(reader));
      reader.leave(outer);
    }
    else if (tag === 0x10) message.hasExtensions = reader.bool();
    else if (tag === 0x1a) {
      const outer = reader.enter();
      message.phases = readPhases(reader);
      reader.leave(outer);
    }
    else reader.skip(tag);
  }
  return message;
}

function sizeShareResult(message: ShareResult, sizes: EmbeddedSizes): number {
  let size = numberFieldSize(message.errorCode) +
    stringFieldSize(message.errorMessage) +
    numberFieldSize(message.acknowledgeErrorCode) +
    stringFieldSize(message.acknowledgeErrorMessage) +
    numberFieldSize(message.heldRecords) +
    optionalFieldSize(message.deletedRecords);
  for (const item of message.records) size += delimitedSize(item.length);
  for (const item of message.acquired) size += delimitedSize(sizes.set(sizes.reserve(), sizeAcquiredRange(item)));
  if (message.sampled !== undefined) size += delimitedSize(sizes.set(sizes.reserve(), sizeSampledRecords(message.sampled, sizes)));
  return size;
}

function writeShareResult(message: ShareResult, target: Buffer, position: number, sizes: EmbeddedSizes): number {
  position = writeNumberField(target, position, 0x08, message.errorCode);
  position = writeStringField(target, position, 0x12, message.errorMessage);
  position = writeNumberField(target, position, 0x18, message.acknowledgeErrorCode);
  position = writeStringField(target, position, 0x22, message.acknowledgeErrorMessage);
  for (const item of message.records) position = writeDelimited(target, position, 0x2a, item);
  for (const item of message.acquired) {
    target[position] = 0x32;
    position = writeVarint(target, position + 1, sizes.next());
    position = writeAcquiredRange(item, target, position);
  }
  position = writeNumberField(target, position, 0x38, message.heldRecords);
  position = writeOptionalField(target, position, 0x40, message.deletedRecords);
  if (message.sampled !== undefined) {
    position = writeVarint(target, position, 0x7a);
    position = writeVarint(target, position, sizes.next());
    position = writeSampledRecords(message.sampled, target, position, sizes);
  }
  return position;
}

function readShareResult(reader: WireReader): ShareResult {
  const message: ShareResult = {
    errorCode: 0,
    errorMessage: "",
    acknowledgeErrorCode: 0,
    acknowledgeErrorMessage: "",
    records: [],
    acquired: [],
    heldRecords: 0,
    deletedRecords: undefined,
    sampled: undefined,
  };
  for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
    if (tag === 0x08) message.errorCode = reader.int32();
    else if (tag === 0x12) message.errorMessage = reader.string();
    else if (tag === 0x18) message.acknowledgeErrorCode = reader.int32();
    else if (tag === 0x22) message.acknowledgeErrorMessage = reader.string();
    else if (tag === 0x2a) message.records.push(reader.view());
    else if (tag === 0x32) {
      const outer = reader.enter();
      message.acquired.push(readAcquiredRange(reader));
      reader.leave(outer);
    }
    else if (tag === 0x38) message.heldRecords = reader.int32();
    else if (tag === 0x40) message.deletedRecords = reader.int64();
    else if (tag === 0x7a) {
      const outer = reader.enter();
      message.sampled = readSampledRecords(reader);
      reader.leave(outer);
    }
    else reader.skip(tag);
  }
  return message;
}

function sizeAcquiredRange(message: AcquiredRange): number {
  return numberFieldSize(message.firstOffset) +
    numberFieldSize(message.lastOffset) +
    numberFieldSize(message.deliveryCount) +
    numberFieldSize(message.interruptions);
}

function writeAcquiredRange(message: AcquiredRange, target: Buffer, position: number): number {
  position = writeNumberField(target, position, 0x08, message.firstOffset);
  position = writeNumberField(target, position, 0x10, message.lastOffset);
  position = writeNumberField(target, position, 0x18, message.deliveryCount);
  position = writeNumberField(target, position, 0x20, message.interruptions);
  return position;
}

function readAcquiredRange(reader: WireReader): AcquiredRange {
  const message: AcquiredRange = {
    firstOffset: 0,
    lastOffset: 0,
    deliveryCount: 0,
    interruptions: 0,
  };
  for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
    if (tag === 0x08) message.firstOffset = reader.int64();
    else if (tag === 0x10) message.lastOffset = reader.int64();
    else if (tag === 0x18) message.deliveryCount = reader.int32();
    else if (tag === 0x20) message.interruptions = reader.int32();
    else reader.skip(tag);
  }
  return message;
}

