/**
 * StreamsGroupDescribe, versions 0–1 (KIP-1071). A client that may not describe every topic of a group's topology sees
 * nothing of the group. v1 adds the assignor's name (KIP-1357), and topology descriptions (KIP-1331), of which none is
 * stored.
 */
import { KafkaError } from "@moldau/base";
import { topicsOfTopology } from "@moldau/groups";
import { mapInTurns } from "@moldau/host";
import {
  type Draft,
  readStreamsGroupDescribeRequest,
  type StreamsGroupDescribeResponse,
  writeStreamsGroupDescribeResponse,
} from "@moldau/protocol";
import {
  type ApiHandler,
  decode,
  DESCRIBE,
  GROUP_AUTHORIZATION_FAILED,
  groupOperations,
  mayUseGroup,
  TOPIC_AUTHORIZATION_FAILED,
  topicRights,
} from "./api";
import { encodeInTurns } from "./encode-in-turns";

type DescribedGroup = Draft<StreamsGroupDescribeResponse["groups"][number]>;

const DESCRIPTION_NOT_REQUESTED = 0;
const DESCRIPTION_NOT_STORED = 1;

export const streamsGroupDescribe: ApiHandler = async (call, context, signal) => {
  const { shards, clock } = context;
  const body = decode(call, readStreamsGroupDescribeRequest);
  const disabled = context.whyNoStreamsGroups();
  const mayDescribe = topicRights(call, context, DESCRIBE);
  const groups = await mapInTurns(clock, new Set(body.groupIds), async (groupId): Promise<DescribedGroup> => {
    if (disabled !== undefined) return { groupId, errorCode: KafkaError.UNSUPPORTED_VERSION, errorMessage: disabled };
    if (!mayUseGroup(call, context, DESCRIBE, groupId)) return { groupId, errorCode: GROUP_AUTHORIZATION_FAILED };
    if (groupId === "") return { groupId, errorCode: KafkaError.INVALID_GROUP_ID };
    const answer = await shards.ask(groupId, "streamsDescribe", { groupId }, signal);
    if ("refused" in answer) return { groupId, errorCode: answer.refused };
    if (answer.reply === undefined) {
      const errorMessage = `Group ${groupId} does not exist, or is not a streams group.`;
      return { groupId, errorCode: KafkaError.GROUP_ID_NOT_FOUND, errorMessage };
    }
    if (!topicsOfTopology(answer.reply.topology?.subtopologies ?? []).every(mayDescribe)) {
      const errorMessage = "The described group uses topics that the client is not authorized to describe.";
      return { groupId, errorCode: TOPIC_AUTHORIZATION_FAILED, errorMessage };
    }
    return {
      ...answer.reply,
      authorizedOperations: groupOperations(call, context, groupId, body.includeAuthorizedOperations),
      topologyDescriptionStatus: body.includeTopologyDescription ? DESCRIPTION_NOT_STORED : DESCRIPTION_NOT_REQUESTED,
    };
  });
  return encodeInTurns(call, clock, writeStreamsGroupDescribeResponse, { groups }, ["groups", "members"]);
};
