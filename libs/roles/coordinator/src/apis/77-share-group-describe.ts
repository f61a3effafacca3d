/** ShareGroupDescribe, version 1 (KIP-932). A client that may not describe every assigned topic sees nothing of the group. */
import type { DescribedShareGroup } from "@moldau/groups";
import { mapInTurns } from "@moldau/host";
import { readShareGroupDescribeRequest, writeShareGroupDescribeResponse } from "@moldau/protocol";
import {
  type ApiHandler,
  decode,
  DESCRIBE,
  GROUP_AUTHORIZATION_FAILED,
  groupOperations,
  mayUseGroup,
  NONE,
  TOPIC_AUTHORIZATION_FAILED,
  topicRights,
} from "./api";
import { encodeInTurns } from "./encode-in-turns";

export const shareGroupDescribe: ApiHandler = async (call, context, signal) => {
  const { shards, clock } = context;
  const body = decode(call, readShareGroupDescribeRequest);
  const mayDescribe = topicRights(call, context, DESCRIBE);
  const groups = await mapInTurns(clock, new Set(body.groupIds), async (groupId): Promise<DescribedShareGroup> => {
    if (!mayUseGroup(call, context, DESCRIBE, groupId)) return { groupId, errorCode: GROUP_AUTHORIZATION_FAILED };
    const answer = await shards.ask(groupId, "shareDescribe", { groupId }, signal);
    if ("refused" in answer) return { groupId, errorCode: answer.refused };
    if (answer.reply.errorCode !== NONE) return answer.reply;
    const topics = answer.reply.members?.flatMap(({ assignment }) => assignment?.topicPartitions ?? []) ?? [];
    if (![...new Set(topics.map(({ topicName }) => topicName!))].every(mayDescribe)) {
      const errorMessage = "The group has described topic(s) that the client is not authorized to describe.";
      return { groupId, errorCode: TOPIC_AUTHORIZATION_FAILED, errorMessage };
    }
    const authorizedOperations = groupOperations(call, context, groupId, body.includeAuthorizedOperations);
    return { ...answer.reply, authorizedOperations };
  });
  return encodeInTurns(call, clock, writeShareGroupDescribeResponse, { groups }, ["groups", "members"]);
};
