import { KafkaError, kafkaErrorName } from "@moldau/base";
import type { KafkaCall } from "@moldau/contracts";
import type { InternalTopic } from "@moldau/groups";
import {
  ApiKey,
  type CreateTopicsRequest,
  readCreateTopicsResponse,
  Reader,
  writeCreateTopicsRequest,
  Writer,
} from "@moldau/protocol";
import { type Peers, PeerUnavailable } from "@moldau/rpc";

const CREATE_TOPICS_VERSION = 7;
/** The member's heartbeat waits for the controller; its next heartbeat tries again. */
const TIMEOUT_MS = 5_000;
const FAILURES_NAMED_MAX = 3;
const NO_CONTROLLER = "Creation failed: the controller is not available.";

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
 * Creates the internal topics of a streams group on behalf of the client that sent `call`, so that its ACLs and its
 * mutation quota apply. Returns the reason if a topic could not be created, as a sentence for the member's status.
 * Source: KafkaApis.handleStreamsGroupHeartbeat.
 */
export async function createStreamsTopics(
  call: KafkaCall,
  { peers, nodeId }: { peers: Peers; nodeId: number },
  topics: CreateTopicsRequest["topics"],
): Promise<string | undefined> {
  const writer = new Writer();
  writeCreateTopicsRequest(writer, { topics, timeoutMs: TIMEOUT_MS }, CREATE_TOPICS_VERSION);
  const request = { ...call, apiKey: ApiKey.CreateTopics, apiVersion: CREATE_TOPICS_VERSION, body: writer.toBytes() };
  try {
    const context = { traceparent: "", deadlineMs: TIMEOUT_MS, callerNodeId: nodeId };
    const reply = await peers.controller().handle(request, context);
    return reply.errorCode ? NO_CONTROLLER : failureOf(reply.body);
  } catch (error) {
    if (error instanceof PeerUnavailable) return NO_CONTROLLER;
    throw error;
  }
}

function failureOf(response: Uint8Array): string | undefined {
  const failed = readCreateTopicsResponse(new Reader(response), CREATE_TOPICS_VERSION).topics.filter(
    ({ errorCode }) => errorCode !== KafkaError.NONE && errorCode !== KafkaError.TOPIC_ALREADY_EXISTS,
  );
  if (failed.length === 0) return undefined;
  const denied = failed.filter(({ errorCode }) => errorCode === KafkaError.TOPIC_AUTHORIZATION_FAILED);
  if (denied.length > 0) return `Unauthorized to CREATE on topics ${denied.map(({ name }) => name).join(", ")}.`;
  const named = failed
    .slice(0, FAILURES_NAMED_MAX)
    .map(({ name, errorCode, errorMessage }) => `${name} (${errorMessage ?? kafkaErrorName(errorCode)})`);
  const more = failed.length > named.length ? ` and ${failed.length - named.length} more` : "";
  return `Creation failed: ${named.join(", ")}${more}.`;
}
