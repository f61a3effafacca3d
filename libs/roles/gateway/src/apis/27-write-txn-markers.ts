/**
 * WriteTxnMarkers, versions 1–2: ends transactions by hand, as `kafka-transactions.sh abort` does with a hanging one. The
 * partition's leader writes the marker; for partitions of `__consumer_offsets`, the owner of the shard does. KIPs: 98, 664; v2
 * carries the transaction version.
 */
import { KafkaError, type KafkaErrorCode, type NodeId } from "@moldau/base";
import type { TransactionMarker } from "@moldau/contracts";
import { GROUP_METADATA_TOPIC, type MetadataImage } from "@moldau/metadata";
import { readWriteTxnMarkersRequest, writeWriteTxnMarkersResponse } from "@moldau/protocol";
import { AclOperation } from "@moldau/security";
import { type ResponseFrame, encodeResponse, type Call, decode, callContext } from "../requests/call";
import { CLUSTER_DENIED, mayUseCluster } from "../requests/authorization";
import { visibleError } from "../requests/visible-error";
import { deadlineFor, unavailabilityOf } from "../routing/forward";
import type { Gateway } from "../gateway";
import { groupByNode, routeToLeader } from "../routing/routes";
import { waitForRole } from "../requests/waits";

const timeoutMs = 30_000;

/** One marker for one partition, with the node that writes it and the result. */
interface MarkerWrite {
  readonly topic: string;
  readonly partition: number;
  readonly topicId: string;
  readonly marker: Omit<TransactionMarker, "partitions">;
  readonly nodeId: NodeId;
  errorCode: number;
}

export async function writeTxnMarkers(call: Call, gateway: Gateway): Promise<ResponseFrame> {
  const request = decode(call, readWriteTxnMarkersRequest);
  const isDenied =
    !mayUseCluster(call, gateway, AclOperation.ALTER, { quiet: true }) &&
    !mayUseCluster(call, gateway, AclOperation.CLUSTER_ACTION);
  const markerWrites = request.markers.map(({ topics, transactionResult, ...rest }) =>
    topics.flatMap(({ name: topic, partitionIndexes }) =>
      partitionIndexes.map((partition): MarkerWrite => {
        const marker = { ...rest, commit: transactionResult };
        const writer = isDenied
          ? { topicId: "", nodeId: -1, errorCode: CLUSTER_DENIED }
          : writerOf(gateway.image, topic, partition);
        return { topic, partition, marker, ...writer };
      }),
    ),
  );
  const routed = markerWrites.flat().filter(({ errorCode }) => errorCode === KafkaError.NONE);
  const forCoordinators = routed.filter(({ topic }) => topic === GROUP_METADATA_TOPIC);
  const forBrokers = routed.filter(({ topic }) => topic !== GROUP_METADATA_TOPIC);
  await Promise.all([
    ...[...groupByNode(forCoordinators, ({ nodeId }) => nodeId)].map(([nodeId, items]) =>
      write(call, gateway, items, "coordinator", nodeId),
    ),
    ...[...groupByNode(forBrokers, ({ nodeId }) => nodeId)].map(([nodeId, items]) =>
      write(call, gateway, items, "broker", nodeId),
    ),
  ]);
  return encodeResponse(call, writeWriteTxnMarkersResponse, {
    markers: request.markers.map(({ producerId, topics }, at) => {
      let next = 0;
      return {
        producerId,
        topics: topics.map(({ name, partitionIndexes }) => ({
          name,
          partitions: partitionIndexes.map((partitionIndex) => ({
            partitionIndex,
            errorCode: markerWrites[at]![next++]!.errorCode,
          })),
        })),
      };
    }),
  });
}

function writerOf(
  image: MetadataImage,
  topic: string,
  partition: number,
): { topicId: string; nodeId: NodeId; errorCode: KafkaErrorCode } {
  const route = routeToLeader(image, { name: topic }, partition);
  if (route.error !== undefined) return { topicId: "", nodeId: -1, errorCode: route.error };
  const { topicId, leaderId } = route;
  if (topic !== GROUP_METADATA_TOPIC) return { topicId, nodeId: leaderId, errorCode: KafkaError.NONE };
  const nodeId = image.shardOwner(topicId, partition)?.ownerId ?? -1;
  return { topicId, nodeId, errorCode: nodeId < 0 ? KafkaError.COORDINATOR_NOT_AVAILABLE : KafkaError.NONE };
}

/** Sends the markers of one node, and stores each result in its item's `errorCode`. */
async function write(
  call: Call,
  gateway: Gateway,
  items: readonly MarkerWrite[],
  kind: "broker" | "coordinator",
  nodeId: NodeId,
): Promise<void> {
  try {
    const replying = gateway.context.peers[kind](nodeId).writeMarkers(
      {
        timeoutMs,
        markers: items.map(({ marker, topicId, partition }) => ({ ...marker, partitions: [{ topicId, partition }] })),
      },
      callContext(call, gateway, deadlineFor(timeoutMs)),
    );
    const { markers } = await waitForRole(call, gateway.context, { kind, nodeId }, replying);
    items.forEach((item, at) => {
      item.errorCode = visibleError(call, markers[at]?.partitions[0]?.errorCode ?? KafkaError.UNKNOWN_SERVER_ERROR);
    });
  } catch (error) {
    const trouble = unavailabilityOf(call, gateway, error, `${kind} ${nodeId}`);
    for (const item of items) {
      item.errorCode = trouble ? KafkaError.NOT_LEADER_OR_FOLLOWER : KafkaError.UNKNOWN_SERVER_ERROR;
    }
  }
}
