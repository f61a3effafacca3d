/**
 * Initialize-, Read-, Write- and DeleteShareGroupState (83 to 86) and ReadShareGroupStateSummary (87), from KIP-932.
 * Moldau's nodes call the owners of the state directly; these handlers are for tools, and need ClusterAction. The
 * partitions go to the owners of their shards, and the results are joined in the order of the request.
 */
import { KafkaError, type Uuid } from "@moldau/base";
import { byShareStateOwner } from "@moldau/metadata";
import { ApiKey, apis, Reader, Writer } from "@moldau/protocol";
import { AclOperation } from "@moldau/security";
import type { Gateway, Handler } from "../gateway";
import { CLUSTER_DENIED, GROUP, mayUseCluster, TOPIC } from "../requests/authorization";
import { type Call, decode, encodeResponse } from "../requests/call";
import { askCoordinator, kafkaCall } from "../routing/forward";

/** What the five requests have in common. */
interface StateRequest {
  groupId: string;
  topics: { topicId: Uuid; partitions: { partition: number; leaderEpoch?: number; pageOffset?: number }[] }[];
}

interface StateResponse {
  results: { topicId: Uuid; partitions: { partition: number; errorCode: number }[] }[];
}

export const shareGroupState: Handler = async (call, gateway) => {
  const api = apis.get(call.apiKey)!;
  const request = decode(call, api.readRequest) as StateRequest;
  const { groupId, topics } = request;
  const isAllowed =
    isReadOfConsumer(call, gateway, request) || mayUseCluster(call, gateway, AclOperation.CLUSTER_ACTION);
  const errorCode: number = isAllowed ? KafkaError.COORDINATOR_NOT_AVAILABLE : CLUSTER_DENIED;
  // Each partition begins with an error as its result, which the response of its owner replaces.
  const slots = topics.map(({ topicId, partitions }) =>
    partitions.map((asked) => {
      const { partition } = asked;
      return { topicId, partition, asked, result: { partition, errorCode } };
    }),
  );
  const byOwner = isAllowed ? [...byShareStateOwner(gateway.image, groupId, slots.flat())] : [];
  await Promise.all(
    byOwner.map(async ([ownerId, owned]) => {
      if (ownerId < 0) return;
      const writer = new Writer();
      const ofOwner = owned.map(({ topicId, asked }) => ({ topicId, partitions: [asked] }));
      api.writeRequest(writer, { ...request, topics: ofOwner }, call.version);
      const reply = await askCoordinator(call, gateway, ownerId, kafkaCall(call, writer.toBytes()));
      if (reply.error !== undefined) return owned.forEach(({ result }) => (result.errorCode = reply.error));
      const { results } = api.readResponse(new Reader(reply.body), call.version) as StateResponse;
      owned.forEach((slot, i) => (slot.result = results[i]!.partitions[0]!));
    }),
  );
  const results = topics.map(({ topicId }, i) => ({ topicId, partitions: slots[i]!.map(({ result }) => result) }));
  return encodeResponse(call, api.writeResponse, { results });
};

/**
 * Whether this is a mirror's read of the state, which needs no ClusterAction. A mirror reads pages without a leader epoch,
 * and so fences no leader. The state can quote records, so it needs Read on their topics, and Describe on the group.
 */
function isReadOfConsumer(
  { apiKey, requester }: Call,
  { access, image }: Gateway,
  { groupId, topics }: StateRequest,
): boolean {
  if (apiKey !== ApiKey.ReadShareGroupState) return false;
  const mayRead = ({ topicId, partitions }: StateRequest["topics"][number]) =>
    partitions.every(({ leaderEpoch, pageOffset = -1 }) => leaderEpoch === -1 && pageOffset >= 0) &&
    access.allows(requester, AclOperation.READ, TOPIC, image.topicsById.get(topicId)?.name ?? "", { quiet: true });
  return topics.every(mayRead) && access.allows(requester, AclOperation.DESCRIBE, GROUP, groupId, { quiet: true });
}
