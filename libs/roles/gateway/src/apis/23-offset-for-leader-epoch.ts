/**
 * OffsetForLeaderEpoch, versions 0–4: where a leader epoch ended, so that a consumer sees that its log was truncated.
 * KIPs: 101, 279, 320.
 */
import { readOffsetForLeaderEpochRequest, writeOffsetForLeaderEpochResponse } from "@moldau/protocol";
import { AclOperation } from "@moldau/security";
import { type ResponseFrame, encodeResponse, type Call, decode } from "../requests/call";
import { mayUseCluster } from "../requests/authorization";
import type { Gateway } from "../gateway";
import { perLeader } from "../routing/per-leader";

const timeoutMs = 30_000;

export async function offsetForLeaderEpoch(call: Call, gateway: Gateway): Promise<ResponseFrame> {
  const request = decode(call, readOffsetForLeaderEpochRequest);
  const isReplica = gateway.access.isOn && mayUseCluster(call, gateway, AclOperation.CLUSTER_ACTION, { quiet: true });
  const results = await perLeader(call, gateway, timeoutMs, {
    items: request.topics.flatMap(({ topic, partitions }) => partitions.map((partition) => ({ topic, ...partition }))),
    ...(isReplica ? {} : { needs: AclOperation.DESCRIBE }),
    ask: (broker, partitions, context) => broker.epochEnds({ replicaId: -1, partitions }, context),
    failed: ({ partition }, errorCode) => ({ topicId: "", partition, errorCode, leaderEpoch: -1, endOffset: -1 }),
  });
  let next = 0;
  return encodeResponse(call, writeOffsetForLeaderEpochResponse, {
    throttleTimeMs: 0,
    topics: request.topics.map(({ topic, partitions }) => ({
      topic,
      partitions: partitions.map(({ partition }) => {
        const { errorCode, leaderEpoch, endOffset } = results[next++]!;
        return { errorCode, partition, leaderEpoch, endOffset };
      }),
    })),
  });
}
