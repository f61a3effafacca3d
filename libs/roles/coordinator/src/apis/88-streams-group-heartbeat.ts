/**
 * StreamsGroupHeartbeat, versions 0–1 (KIP-1071). A member that joins must be allowed to describe all topics of its
 * topology. Missing internal topics are returned to the gateway, which creates them.
 */
import { KafkaError, type KafkaErrorCode, topicNameProblem } from "@moldau/base";
import { withCreationFailures } from "@moldau/extensions";
import { shortenText, topicsOfTopology } from "@moldau/groups";
import { isInternalTopic } from "@moldau/metadata";
import {
  readStreamsGroupHeartbeatRequest,
  receiveCall,
  responseTag,
  writeStreamsGroupHeartbeatResponse,
} from "@moldau/protocol";
import { creatableTopicOf, createTopicsForEarlierGateway } from "../groups/create-streams-topics";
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
  const wanted = missingTopics.map(creatableTopicOf);
  // A gateway that creates the missing topics itself says so with this tag. For a gateway of an earlier release, which does
  // not, the coordinator creates them.
  if (wanted.length > 0 && receiveCall("missingTopics", body.unknownTags)?.request)
    return encode(call, writeStreamsGroupHeartbeatResponse, {
      unknownTags: [responseTag("missingTopics", wanted)],
      ...response,
    });
  const results = wanted.length === 0 ? [] : await createTopicsForEarlierGateway(call, context, wanted);
  const status = withCreationFailures(response.status, results);
  return encode(call, writeStreamsGroupHeartbeatResponse, { ...response, status });
};

function topicsProblem(topics: readonly string[]): string | undefined {
  const internal = topics.filter(isInternalTopic);
  if (internal.length > 0) {
    return `Use of Kafka internal topics ${internal.join(",")} in a Kafka Streams topology is prohibited.`;
  }
  const invalid = topics.find((name) => topicNameProblem(name) !== undefined);
  return invalid === undefined ? undefined : `"${invalid.slice(0, NAME_SHOWN_MAX)}" is not a valid topic name.`;
}
