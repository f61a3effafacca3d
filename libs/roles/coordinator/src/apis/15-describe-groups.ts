/**
 * DescribeGroups, versions 0–6. A group that does not exist is "Dead", since v6 with GROUP_ID_NOT_FOUND (KIP-1043). v3 adds authorized
 * operations (KIP-430). On request the response includes the last rebalances, see `RebalanceSummary`. A group that occurs several times in
 * the request is described once.
 */
import { mapInTurns } from "@moldau/host";
import { KafkaError } from "@moldau/base";
import type { DescribedGroup } from "@moldau/groups";
import {
  readDescribeGroupsRequest,
  receiveCall,
  responseTag,
  type TaggedField,
  writeDescribeGroupsResponse,
} from "@moldau/protocol";
import {
  type ApiHandler,
  decode,
  DESCRIBE,
  GROUP_AUTHORIZATION_FAILED,
  groupOperations,
  mayUseGroup,
  NONE,
} from "./api";
import { encodeInTurns } from "./encode-in-turns";

export const describeGroups: ApiHandler = async (call, context, signal) => {
  const { shards, rebalances, clock } = context;
  const body = decode(call, readDescribeGroupsRequest);
  const tags = (groupId: string): TaggedField[] =>
    receiveCall("rebalances", body.unknownTags)?.request ? [responseTag("rebalances", rebalances.of(groupId))] : [];
  const groups = await mapInTurns(clock, new Set(body.groups), async (groupId): Promise<DescribedGroup> => {
    if (!mayUseGroup(call, context, DESCRIBE, groupId)) return { groupId, errorCode: GROUP_AUTHORIZATION_FAILED };
    const answer = await shards.ask(groupId, "describe", { groupId }, signal);
    if ("refused" in answer) return { groupId, errorCode: answer.refused };
    const authorizedOperations = groupOperations(call, context, groupId, body.includeAuthorizedOperations);
    if (answer.reply !== undefined) {
      return { ...answer.reply, authorizedOperations, unknownTags: tags(groupId) };
    }
    const dead = { groupId, groupState: "Dead" };
    if (call.apiVersion < 6) return { ...dead, authorizedOperations, errorCode: NONE };
    return { ...dead, errorCode: KafkaError.GROUP_ID_NOT_FOUND, errorMessage: `Group ${groupId} not found.` };
  });
  return encodeInTurns(call, clock, writeDescribeGroupsResponse, { groups }, ["groups", "members"]);
};
