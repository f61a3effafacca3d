/**
 * ConsumerGroupDescribe, versions 0–1 (KIP-848). v1 adds member types (KIP-1099). On request the response includes the last rebalances, see
 * `RebalanceSummary`. A client that may not describe every topic of a group sees nothing of it.
 */
import { mapInTurns } from "@moldau/host";
import { KafkaError } from "@moldau/base";
import type { DescribedConsumerGroup } from "@moldau/groups";
import {
  readConsumerGroupDescribeRequest,
  receiveCall,
  responseTag,
  writeConsumerGroupDescribeResponse,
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

export const consumerGroupDescribe: ApiHandler = async (call, context, signal) => {
  const { shards, rebalances, servesConsumerGroups, clock, access } = context;
  const body = decode(call, readConsumerGroupDescribeRequest);
  const mayDescribe = topicRights(call, context, DESCRIBE);
  const groups = await mapInTurns(clock, new Set(body.groupIds), async (groupId): Promise<DescribedConsumerGroup> => {
    if (!servesConsumerGroups()) return { groupId, errorCode: KafkaError.UNSUPPORTED_VERSION };
    if (!mayUseGroup(call, context, DESCRIBE, groupId)) return { groupId, errorCode: GROUP_AUTHORIZATION_FAILED };
    const answer = await shards.ask(groupId, "consumerDescribe", { groupId }, signal);
    if ("refused" in answer) return { groupId, errorCode: answer.refused };
    if (answer.reply === undefined) {
      const errorMessage = `Group ${groupId} not found.`;
      return { groupId, errorCode: KafkaError.GROUP_ID_NOT_FOUND, errorMessage };
    }
    if (access.isOn && !topicsOf(answer.reply).every((topic) => mayDescribe(topic))) {
      const errorMessage = "The group has described topic(s) that the client is not authorized to describe.";
      return { groupId, errorCode: TOPIC_AUTHORIZATION_FAILED, errorMessage };
    }
    const authorizedOperations = groupOperations(call, context, groupId, body.includeAuthorizedOperations);
    const unknownTags = receiveCall("rebalances", body.unknownTags)?.request
      ? [responseTag("rebalances", rebalances.of(groupId))]
      : [];
    return { ...answer.reply, authorizedOperations, unknownTags };
  });
  return encodeInTurns(call, clock, writeConsumerGroupDescribeResponse, { groups }, ["groups", "members"]);
};

/** The topics whose partitions the members have or are to get. */
function topicsOf({ members = [] }: DescribedConsumerGroup): string[] {
  const topics = new Set<string>();
  for (const { assignment, targetAssignment } of members) {
    for (const { topicPartitions = [] } of [assignment ?? {}, targetAssignment ?? {}]) {
      for (const { topicName } of topicPartitions) if (topicName !== undefined) topics.add(topicName);
    }
  }
  return [...topics];
}
