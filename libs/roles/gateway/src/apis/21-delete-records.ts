/**
 * DeleteRecords, versions 0–2: moves the log start of partitions; each leader responds for its own. A node deletes only where it
 * leads, as in Kafka: a client with old metadata may mean a partition that was recreated. KIP-107.
 */
import { KafkaError } from "@moldau/base";
import { readDeleteRecordsRequest, writeDeleteRecordsResponse } from "@moldau/protocol";
import { AclOperation } from "@moldau/security";
import { type ResponseFrame, encodeResponse, type Call, decode } from "../requests/call";
import type { Gateway } from "../gateway";
import { perLeader } from "../routing/per-leader";

export async function deleteRecords(call: Call, gateway: Gateway): Promise<ResponseFrame> {
  const request = decode(call, readDeleteRecordsRequest);
  const addressed = gateway.addressedNode(call);
  const results = await perLeader(call, gateway, request.timeoutMs, {
    items: request.topics.flatMap((topic) =>
      topic.partitions.map(({ partitionIndex, offset }) => ({ topic: topic.name, partition: partitionIndex, offset })),
    ),
    needs: AclOperation.DELETE,
    ask: (broker, items, context) =>
      broker.deleteRecords(
        {
          timeoutMs: request.timeoutMs,
          partitions: items.map(({ topicId, partition, offset }) => ({ topicId, partition, offset })),
        },
        context,
      ),
    refusal: (_item, leaderId) =>
      addressed === undefined || addressed === leaderId ? undefined : KafkaError.NOT_LEADER_OR_FOLLOWER,
    failed: (_item, errorCode) => ({ topicId: "", partition: -1, errorCode, lowWatermark: -1 }),
  });
  let next = 0;
  return encodeResponse(call, writeDeleteRecordsResponse, {
    topics: request.topics.map((topic) => ({
      name: topic.name,
      partitions: topic.partitions.map(({ partitionIndex }) => {
        const { errorCode, lowWatermark } = results[next++]!;
        return { partitionIndex, lowWatermark, errorCode };
      }),
    })),
  });
}
