/**
 * ListOffsets, versions 0–11. Each partition's leader responds. Version 0 may request many offsets, but gets at most one. Needs
 * Describe on each topic.
 * KIPs: 79, 207 (OFFSET_NOT_AVAILABLE from v5), 734 (max timestamp, v7), 405 (v8), 1005 (v9), 1023 (v11).
 */
import { KafkaError } from "@moldau/base";
import type { OffsetsResult } from "@moldau/contracts";
import { LoopTurn } from "@moldau/host";
import {
  type Draft,
  type ListOffsetsResponse,
  readListOffsetsRequest,
  writeListOffsetsResponse,
} from "@moldau/protocol";
import { AclOperation } from "@moldau/security";
import { type ResponseFrame, encodeResponse, type Call, decode } from "../requests/call";
import type { Gateway } from "../gateway";
import { mayUse, TOPIC_DENIED } from "../requests/authorization";
import { perLeader } from "../routing/per-leader";

const leaderEpochVersion = 4;
const defaultTimeoutMs = 30_000;
/** Special timestamps (max timestamp, earliest local, and so on), with the first version that allows them. */
const specialTimestampSince = new Map([
  [-1, 0], // latest
  [-2, 0], // earliest
  [-3, 7], // max timestamp
  [-4, 8], // earliest local
  [-5, 9], // latest tiered
  [-6, 11], // earliest pending upload
]);

interface Item {
  topic: string;
  partition: number;
  currentLeaderEpoch: number;
  timestamp: number;
  /** The error code, if the partition is not looked up. */
  refusal: number | undefined;
  result: OffsetsResult | undefined;
}

function isServed(version: number, timestamp: number): boolean {
  return timestamp >= 0 || version >= (specialTimestampSince.get(timestamp) ?? Infinity);
}

export async function listOffsets(call: Call, gateway: Gateway): Promise<ResponseFrame> {
  const request = decode(call, readListOffsetsRequest);
  const timeoutMs = request.timeoutMs > 0 ? request.timeoutMs : defaultTimeoutMs;
  const turn = new LoopTurn(gateway.clock);
  const known = new Map<string, Map<number, Item>>();
  const items: Item[] = [];
  const topics: { name: string; items: Item[] }[] = [];
  for (const { name, partitions } of request.topics) {
    let ofTopic = known.get(name);
    if (!ofTopic) {
      ofTopic = new Map();
      known.set(name, ofTopic);
    }
    const asked: Item[] = [];
    const isDenied = !mayUse(call, gateway, AclOperation.DESCRIBE, name);
    for (const { partitionIndex: partition, currentLeaderEpoch, timestamp } of partitions) {
      if (turn.isOver()) await turn.next();
      const before = ofTopic.get(partition);
      if (before) {
        // A partition that is named twice is rejected, with one result.
        if (!isDenied) before.refusal = KafkaError.INVALID_REQUEST;
        continue;
      }
      const versionError = isServed(call.version, timestamp) ? undefined : KafkaError.UNSUPPORTED_VERSION;
      const refusal = isDenied ? TOPIC_DENIED : versionError;
      const item = { topic: name, partition, currentLeaderEpoch, timestamp, refusal, result: undefined };
      ofTopic.set(partition, item);
      asked.push(item);
      items.push(item);
    }
    if (asked.length > 0) topics.push({ name, items: asked });
  }
  const lookedUp = items.filter(({ refusal }) => refusal === undefined);
  const results = await perLeader(call, gateway, timeoutMs, {
    items: lookedUp,
    ask: (broker, asked, context) => {
      const { replicaId, isolationLevel } = request;
      const partitions = asked.map(({ topicId, partition, currentLeaderEpoch, timestamp }) => ({
        topicId,
        partition,
        currentLeaderEpoch,
        timestamp,
      }));
      return broker.listOffsets({ replicaId, isolationLevel, timeoutMs, partitions }, context);
    },
    failed: ({ partition }, errorCode) => ({
      topicId: "",
      partition,
      errorCode,
      timestamp: -1,
      offset: -1,
      leaderEpoch: -1,
    }),
  });
  for (const [i, item] of lookedUp.entries()) item.result = results[i];
  const answered: Draft<ListOffsetsResponse["topics"][number]>[] = [];
  const answering = new LoopTurn(gateway.clock);
  for (const { name, items } of topics) {
    const partitions = [];
    for (const item of items) {
      if (answering.isOver()) await answering.next();
      partitions.push(partitionResponse(call.version, item));
    }
    answered.push({ name, partitions });
  }
  return encodeResponse(call, writeListOffsetsResponse, { throttleTimeMs: 0, topics: answered });
}

function partitionResponse(version: number, { partition: partitionIndex, refusal, result }: Item) {
  if (result === undefined) return { partitionIndex, errorCode: refusal };
  return {
    partitionIndex,
    errorCode: result.errorCode,
    timestamp: version >= 1 ? result.timestamp : -1,
    offset: version >= 1 ? result.offset : -1,
    leaderEpoch: version >= leaderEpochVersion ? result.leaderEpoch : -1,
    oldStyleOffsets: version === 0 && result.offset >= 0 ? [result.offset] : [],
  };
}
