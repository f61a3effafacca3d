/** DeleteShareGroupOffsets, version 0 (KIP-932): deletes an empty group's state for whole topics. */
import { KafkaError, ZERO_UUID } from "@moldau/base";
import { readDeleteShareGroupOffsetsRequest, writeDeleteShareGroupOffsetsResponse } from "@moldau/protocol";
import {
  type ApiHandler,
  decode,
  DELETE,
  encode,
  GROUP_AUTHORIZATION_FAILED,
  mayUseGroup,
  READ,
  TOPIC_AUTHORIZATION_FAILED,
  topicRights,
  UNKNOWN_TOPIC_OR_PARTITION,
} from "./api";

export const deleteShareGroupOffsets: ApiHandler = async (call, context) => {
  const { groupId, topics } = decode(call, readDeleteShareGroupOffsetsRequest);
  const reject = (errorCode: number) => encode(call, writeDeleteShareGroupOffsetsResponse, { errorCode });
  if (!mayUseGroup(call, context, DELETE, groupId)) return reject(GROUP_AUTHORIZATION_FAILED);
  if (groupId === "") return reject(KafkaError.INVALID_GROUP_ID);
  const mayRead = topicRights(call, context, READ);
  const asked = topics.map(({ topicName }) => {
    const isAllowed = mayRead(topicName);
    return { topicName, isAllowed, topicId: isAllowed ? context.image().topicsByName.get(topicName)?.id : undefined };
  });
  const topicIds = asked.flatMap(({ topicId }) => topicId ?? []);
  const outcomes = await context.share.groups.deleteOffsets(groupId, topicIds, context.shards);
  // A single outcome is an error of the whole group.
  if (!(outcomes instanceof Map)) return encode(call, writeDeleteShareGroupOffsetsResponse, outcomes);
  const responses = asked.map(({ topicName, isAllowed, topicId }) => {
    const outcome = outcomes.get(topicId ?? ZERO_UUID);
    if (outcome !== undefined) {
      return { topicName, topicId: topicId!, errorCode: outcome.errorCode, errorMessage: outcome.errorMessage ?? null };
    }
    if (!isAllowed) return { topicName, errorCode: TOPIC_AUTHORIZATION_FAILED };
    const errorMessage =
      topicId === undefined
        ? "This server does not host this topic-partition."
        : "There is no offset information to delete.";
    return { topicName, errorCode: UNKNOWN_TOPIC_OR_PARTITION, errorMessage };
  });
  return encode(call, writeDeleteShareGroupOffsetsResponse, { responses });
};
