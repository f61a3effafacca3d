/** DeleteGroups, versions 0–3 (KIP-229). v3 adds an error message for each group. */
import type { KafkaErrorCode } from "@moldau/base";
import { readDeleteGroupsRequest, writeDeleteGroupsResponse } from "@moldau/protocol";
import { type ApiHandler, decode, DELETE, encode, GROUP_AUTHORIZATION_FAILED, mayUseGroup, NONE } from "./api";

export const deleteGroups: ApiHandler = async (call, context, signal) => {
  const { shards } = context;
  const { groupsNames } = decode(call, readDeleteGroupsRequest);
  const deleteGroup = async (groupId: string): Promise<KafkaErrorCode> => {
    if (!mayUseGroup(call, context, DELETE, groupId)) return GROUP_AUTHORIZATION_FAILED;
    const ofShareGroup = await context.share.groups.deleteGroup(groupId);
    if (ofShareGroup !== undefined) return ofShareGroup.errorCode as KafkaErrorCode;
    for (let more = true; more;) {
      const answer = await shards.ask(groupId, "deleteGroupOffsets", { groupId }, signal);
      if ("refused" in answer) return answer.refused;
      if (answer.reply.errorCode !== NONE) return answer.reply.errorCode;
      ({ more } = answer.reply);
    }
    const answer = await shards.ask(groupId, "deleteGroup", { groupId }, signal);
    return "refused" in answer ? answer.refused : answer.reply;
  };
  const results = await Promise.all(
    groupsNames.map(async (groupId) => ({ groupId, errorCode: await deleteGroup(groupId) })),
  );
  return encode(call, writeDeleteGroupsResponse, { results });
};
