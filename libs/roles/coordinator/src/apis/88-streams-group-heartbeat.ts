/**
 * StreamsGroupHeartbeat, versions 0–1 (KIP-1071). A member that joins must be allowed to describe all topics of its
 * topology. Missing internal topics are returned to the gateway, which creates them.
 */
import { KafkaError, type KafkaErrorCode, topicNameProblem } from "@moldau/base";
import { type InternalTopic, shortenText, topicsOfTopology } from "@moldau/groups";
import { isInternalTopic } from "@moldau/metadata";
import {
  type CreateTopicsRequest,
  readStreamsGroupHeartbeatRequest,
  responseTag,
  writeStreamsGroupHeartbeatResponse,
} from "@moldau/protocol";
import {
  type ApiHandler,
  callerOf,
  decode,
  DESCRIBE,
  encode,
  GROUP_AUTHORIZATION_FAILED,
  mayUseGroup,
  READ,
  TOPIC_AUTHORIZATION_FAILED,
  topicRights,
} from "./api";

/** The longest valid topic name has 249 characters. */
const NAME_SHOWN_MAX = 300;

export const streamsGroupHeartbeat: ApiHandler = async (call, context, signal) => {
  const body = decode(call, readStreamsGroupHeartbeatRequest);
  const reject = (errorCode: KafkaErrorCode, errorMessage: string | null = null) =>
    encode(call, writeStreamsGroupHeartbeatResponse, {
      errorCode,
      errorMessage: errorMessage && shortenText(errorMessage),
      status: [],
    });
  const disabled = context.whyNoStreamsGroups();
  if (disabled !== undefined) return reject(KafkaError.UNSUPPORTED_VERSION, disabled);
  if (!mayUseGroup(call, context, READ, body.groupId)) return reject(GROUP_AUTHORIZATION_FAILED);
  const topics = topicsOfTopology(body.topology?.subtopologies ?? []);
  const problem = topicsProblem(topics);
  if (problem !== undefined) return reject(KafkaError.STREAMS_INVALID_TOPOLOGY, problem);
  if (!topics.every(topicRights(call, context, DESCRIBE))) return reject(TOPIC_AUTHORIZATION_FAILED);

  const answer = await context.shards.ask(body.groupId, "streamsHeartbeat", { caller: callerOf(call), body }, signal);
  if ("refused" in answer) return reject(answer.refused, answer.message);
  const { missingTopics = [], ...response } = answer.reply;
  const unknownTags =
    missingTopics.length === 0 ? [] : [responseTag("missingTopics", missingTopics.map(creatableTopicOf))];
  return encode(call, writeStreamsGroupHeartbeatResponse, { unknownTags, ...response });
};

function creatableTopicOf({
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

function topicsProblem(topics: readonly string[]): string | undefined {
  const internal = topics.filter(isInternalTopic);
  if (internal.length > 0) {
    return `Use of Kafka internal topics ${internal.join(",")} in a Kafka Streams topology is prohibited.`;
  }
  const invalid = topics.find((name) => topicNameProblem(name) !== undefined);
  return invalid === undefined ? undefined : `"${invalid.slice(0, NAME_SHOWN_MAX)}" is not a valid topic name.`;
}
