// Generated from the table in libs/wire/protocol/schema by tools/generate/protocol/generate.ts. Do not edit.
import { type Draft, versionError } from "../message";
import type { Reader, TaggedField } from "../reader";
import type { Writer } from "../writer";

export interface StreamsGroupTopologyDescriptionUpdateRequest {
  groupId: string;
  memberId: string;
  topologyEpoch: number;
  topologyDescription: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescription;
  unknownTags?: TaggedField[];
}

export interface StreamsGroupTopologyDescriptionUpdateRequestTopologyDescription {
  subtopologies: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionSubtopology[];
  globalStores: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionGlobalStore[];
  unknownTags?: TaggedField[];
}

export interface StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionSubtopology {
  subtopologyId: string;
  nodes: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode[];
  unknownTags?: TaggedField[];
}

export interface StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionGlobalStore {
  source: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode;
  processor: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode;
  unknownTags?: TaggedField[];
}

export interface StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode {
  name: string;
  nodeType: number;
  sourceTopics: string[];
  sinkTopic: string | null;
  stores: string[];
  successors: string[];
  unknownTags?: TaggedField[];
}

export function readStreamsGroupTopologyDescriptionUpdateRequest(reader: Reader, version: number): StreamsGroupTopologyDescriptionUpdateRequest {
  reader.what = "StreamsGroupTopologyDescriptionUpdateRequest";
  if (version !== 0) throw versionError("StreamsGroupTopologyDescriptionUpdateRequest", version);
  const groupId: string = reader.compactString();
  const memberId: string = reader.compactString();
  const topologyEpoch: number = reader.int32();
  const topologyDescription: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescription = readStreamsGroupTopologyDescriptionUpdateRequestTopologyDescription(reader, version);
  let unknownTags: TaggedField[] | null = null;
  unknownTags = reader.unknownTags();
  const message: StreamsGroupTopologyDescriptionUpdateRequest = {
    groupId,
    memberId,
    topologyEpoch,
    topologyDescription,
  };
  if (unknownTags !== null) message.unknownTags = unknownTags;
  return message;
}

export function writeStreamsGroupTopologyDescriptionUpdateRequest(writer: Writer, message: Draft<StreamsGroupTopologyDescriptionUpdateRequest>, version: number): void {
  if (version !== 0) throw versionError("StreamsGroupTopologyDescriptionUpdateRequest", version);
  const groupId = message.groupId;
  writer.compactString(groupId ?? "");
  const memberId = message.memberId;
  writer.compactString(memberId ?? "");
  const topologyEpoch = message.topologyEpoch;
  writer.int32(topologyEpoch ?? 0);
  const topologyDescription = message.topologyDescription;
  writeStreamsGroupTopologyDescriptionUpdateRequestTopologyDescription(writer, topologyDescription ?? {}, version);
  writer.unknownTags(message.unknownTags);
}

function readStreamsGroupTopologyDescriptionUpdateRequestTopologyDescription(reader: Reader, version: number): StreamsGroupTopologyDescriptionUpdateRequestTopologyDescription {
  let subtopologies: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionSubtopology[];
  const subtopologiesLength = reader.compactArrayLength(3, 120);
  if (subtopologiesLength < 0) throw reader.nullError("subtopologies");
  {
    const list: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionSubtopology[] = [];
    for (let i = 0; i < subtopologiesLength; i++) list.push(readStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionSubtopology(reader, version));
    subtopologies = list;
  }
  let globalStores: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionGlobalStore[];
  const globalStoresLength = reader.compactArrayLength(15, 520);
  if (globalStoresLength < 0) throw reader.nullError("globalStores");
  {
    const list: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionGlobalStore[] = [];
    for (let i = 0; i < globalStoresLength; i++) list.push(readStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionGlobalStore(reader, version));
    globalStores = list;
  }
  let unknownTags: TaggedField[] | null = null;
  unknownTags = reader.unknownTags();
  const message: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescription = {
    subtopologies,
    globalStores,
  };
  if (unknownTags !== null) message.unknownTags = unknownTags;
  return message;
}

function writeStreamsGroupTopologyDescriptionUpdateRequestTopologyDescription(writer: Writer, message: Draft<StreamsGroupTopologyDescriptionUpdateRequestTopologyDescription>, version: number): void {
  const subtopologies = message.subtopologies;
  if (subtopologies === undefined) {
    writer.compactLength(0);
  }
  else {
    writer.compactLength(subtopologies.length);
    for (const item of subtopologies) writeStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionSubtopology(writer, item, version);
  }
  const globalStores = message.globalStores;
  if (globalStores === undefined) {
    writer.compactLength(0);
  }
  else {
    writer.compactLength(globalStores.length);
    for (const item of globalStores) writeStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionGlobalStore(writer, item, version);
  }
  writer.unknownTags(message.unknownTags);
}

function readStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionSubtopology(reader: Reader, version: number): StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionSubtopology {
  const subtopologyId: string = reader.compactString();
  let nodes: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode[];
  const nodesLength = reader.compactArrayLength(7, 248);
  if (nodesLength < 0) throw reader.nullError("nodes");
  {
    const list: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode[] = [];
    for (let i = 0; i < nodesLength; i++) list.push(readStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode(reader, version));
    nodes = list;
  }
  let unknownTags: TaggedField[] | null = null;
  unknownTags = reader.unknownTags();
  const message: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionSubtopology = {
    subtopologyId,
    nodes,
  };
  if (unknownTags !== null) message.unknownTags = unknownTags;
  return message;
}

function writeStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionSubtopology(writer: Writer, message: Draft<StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionSubtopology>, version: number): void {
  const subtopologyId = message.subtopologyId;
  writer.compactString(subtopologyId ?? "");
  const nodes = message.nodes;
  if (nodes === undefined) {
    writer.compactLength(0);
  }
  else {
    writer.compactLength(nodes.length);
    for (const item of nodes) writeStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode(writer, item, version);
  }
  writer.unknownTags(message.unknownTags);
}

function readStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionGlobalStore(reader: Reader, version: number): StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionGlobalStore {
  const source: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode = readStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode(reader, version);
  const processor: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode = readStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode(reader, version);
  let unknownTags: TaggedField[] | null = null;
  unknownTags = reader.unknownTags();
  const message: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionGlobalStore = {
    source,
    processor,
  };
  if (unknownTags !== null) message.unknownTags = unknownTags;
  return message;
}

function writeStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionGlobalStore(writer: Writer, message: Draft<StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionGlobalStore>, version: number): void {
  const source = message.source;
  writeStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode(writer, source ?? {}, version);
  const processor = message.processor;
  writeStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode(writer, processor ?? {}, version);
  writer.unknownTags(message.unknownTags);
}

function readStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode(reader: Reader, _version: number): StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode {
  const name: string = reader.compactString();
  const nodeType: number = reader.int8();
  let sourceTopics: string[];
  const sourceTopicsLength = reader.compactArrayLength(1, 48);
  if (sourceTopicsLength < 0) throw reader.nullError("sourceTopics");
  {
    const list: string[] = [];
    for (let i = 0; i < sourceTopicsLength; i++) list.push(reader.compactString());
    sourceTopics = list;
  }
  const sinkTopic: string | null = reader.compactNullableString();
  let stores: string[];
  const storesLength = reader.compactArrayLength(1, 48);
  if (storesLength < 0) throw reader.nullError("stores");
  {
    const list: string[] = [];
    for (let i = 0; i < storesLength; i++) list.push(reader.compactString());
    stores = list;
  }
  let successors: string[];
  const successorsLength = reader.compactArrayLength(1, 48);
  if (successorsLength < 0) throw reader.nullError("successors");
  {
    const list: string[] = [];
    for (let i = 0; i < successorsLength; i++) list.push(reader.compactString());
    successors = list;
  }
  let unknownTags: TaggedField[] | null = null;
  unknownTags = reader.unknownTags();
  const message: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode = {
    name,
    nodeType,
    sourceTopics,
    sinkTopic,
    stores,
    successors,
  };
  if (unknownTags !== null) message.unknownTags = unknownTags;
  return message;
}

function writeStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode(writer: Writer, message: Draft<StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode>, _version: number): void {
  const name = message.name;
  writer.compactString(name ?? "");
  const nodeType = message.nodeType;
  writer.int8(nodeType ?? 0);
  const sourceTopics = message.sourceTopics;
  if (sourceTopics === undefined) {
    writer.compactLength(0);
  }
  else {
    writer.compactLength(sourceTopics.length);
    for (const item of sourceTopics) {
      writer.compactString(item);
    }
  }
  const sinkTopic = message.sinkTopic;
  writer.compactNullableString(sinkTopic ?? null);
  const stores = message.stores;
  if (stores === undefined) {
    writer.compactLength(0);
  }
  else {
    writer.compactLength(stores.length);
    for (const item of stores) {
      writer.compactString(item);
    }
  }
  const successors = message.successors;
  if (successors === undefined) {
    writer.compactLength(0);
  }
  else {
    writer.compactLength(successors.length);
    for (const item of successors) {
      writer.compactString(item);
    }
  }
  writer.unknownTags(message.unknownTags);
}

export interface StreamsGroupTopologyDescriptionUpdateResponse {
  throttleTimeMs: number;
  errorCode: number;
  errorMessage: string | null;
  unknownTags?: TaggedField[];
}

export function readStreamsGroupTopologyDescriptionUpdateResponse(reader: Reader, version: number): StreamsGroupTopologyDescriptionUpdateResponse {
  reader.what = "StreamsGroupTopologyDescriptionUpdateResponse";
  if (version !== 0) throw versionError("StreamsGroupTopologyDescriptionUpdateResponse", version);
  const throttleTimeMs: number = reader.int32();
  const errorCode: number = reader.errorCode();
  const errorMessage: string | null = reader.compactNullableString();
  let unknownTags: TaggedField[] | null = null;
  unknownTags = reader.unknownTags();
  const message: StreamsGroupTopologyDescriptionUpdateResponse = {
    throttleTimeMs,
    errorCode,
    errorMessage,
  };
  if (unknownTags !== null) message.unknownTags = unknownTags;
  return message;
}

export function writeStreamsGroupTopologyDescriptionUpdateResponse(writer: Writer, message: Draft<StreamsGroupTopologyDescriptionUpdateResponse>, version: number): void {
  if (version !== 0) throw versionError("StreamsGroupTopologyDescriptionUpdateResponse", version);
  const throttleTimeMs = message.throttleTimeMs;
  writer.int32(throttleTimeMs ?? 0);
  const errorCode = message.errorCode;
  writer.errorCode(errorCode ?? 0);
  const errorMessage = message.errorMessage;
  writer.compactNullableString(errorMessage ?? null);
  writer.unknownTags(message.unknownTags);
}

