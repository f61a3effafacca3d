import { KafkaError } from "@moldau/base";
import type { KafkaCall } from "@moldau/contracts";
import type { TopicCreationResult } from "@moldau/extensions";
import type { InternalTopic } from "@moldau/groups";
import {
  ApiKey,
  type CreateTopicsRequest,
  readCreateTopicsResponse,
  Reader,
  writeCreateTopicsRequest,
  Writer,
} from "@moldau/protocol";
import { type Peers, type PeersOf, PeerUnavailable } from "@moldau/rpc";

const CREATE_TOPICS_VERSION = 7;
/** The member's heartbeat waits for the controller; its next heartbeat tries again. */
const TIMEOUT_MS = 5_000;

export function creatableTopicOf({
  name,
  partitions,
  replicationFactor,
  topicConfigs,
}: InternalTopic): CreateTopicsRequest["topics"][number] {
  return {
    name,
    numPartitions: partitions,
    replicationFactor: replicationFactor === 0 ? -1 : replicationFactor,
    assignments: [],
    configs: topicConfigs.map(({ key, value }) => ({ name: key, value })),
  };
}

/**
 * Creates the internal topics of a streams group for a gateway of an earlier release, which leaves that to the coordinator.
 * This is the only call outside the access table. Such a gateway depends on it in a cluster without node certificates; with
 * them, the controller rejects it, because a coordinator must not act on behalf of a user.
 */
export async function createTopicsForEarlierGateway(
  call: KafkaCall,
  { peers, nodeId }: { peers: PeersOf<"coordinator">; nodeId: number },
  topics: CreateTopicsRequest["topics"],
): Promise<readonly TopicCreationResult[]> {
  const writer = new Writer();
  writeCreateTopicsRequest(writer, { topics, timeoutMs: TIMEOUT_MS }, CREATE_TOPICS_VERSION);
  const request = { ...call, apiKey: ApiKey.CreateTopics, apiVersion: CREATE_TOPICS_VERSION, body: writer.toBytes() };
  const withoutController = topics.map(({ name }) => ({ name, errorCode: KafkaError.NOT_CONTROLLER }));
  try {
    const context = { traceparent: "", deadlineMs: TIMEOUT_MS, callerNodeId: nodeId };
    const reply = await (peers as Peers).controller().handle(request, context);
    if (reply.errorCode) return withoutController;
    return readCreateTopicsResponse(new Reader(reply.body), CREATE_TOPICS_VERSION).topics;
  } catch (error) {
    if (error instanceof PeerUnavailable) return withoutController;
    throw error;
  }
}
