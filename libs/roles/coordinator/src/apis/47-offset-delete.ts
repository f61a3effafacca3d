/** OffsetDelete, version 0 (KIP-496). Topics and partitions that do not exist get their error here. */
import type { KafkaErrorCode } from "@moldau/base";
import { readOffsetDeleteRequest, writeOffsetDeleteResponse } from "@moldau/protocol";
import {
  type ApiHandler,
  decode,
  DELETE,
  encode,
  GROUP_AUTHORIZATION_FAILED,
  mayUseGroup,
  NONE,
  partitionExists,
  READ,
  TOPIC_AUTHORIZATION_FAILED,
  topicRights,
  UNKNOWN_TOPIC_OR_PARTITION,
} from "./api";
import { decideInBatches } from "./decide-in-batches";
import { encodeInTurns } from "./encode-in-turns";

export const offsetDelete: ApiHandler = async (call, context, signal) => {
  const { shards, image, clock } = context;
  const body = decode(call, readOffsetDeleteRequest);
  if (!mayUseGroup(call, context, DELETE, body.groupId)) {
    return encode(call, writeOffsetDeleteResponse, { errorCode: GROUP_AUTHORIZATION_FAILED });
  }
  const mayRead = topicRights(call, context, READ);
  const metadata = image();
  const ask = async (topics: typeof body.topics) => {
    const answer = await shards.ask(body.groupId, "deleteOffsets", { body: { ...body, topics } }, signal);
    return "refused" in answer ? { errorCode: answer.refused } : answer.reply;
  };
  // A first call without topics checks whether the group allows deletions at all.
  let { errorCode = NONE } = await ask([]);
  if (errorCode !== NONE) return encode(call, writeOffsetDeleteResponse, { errorCode });
  const decided = await decideInBatches(clock, body.topics, {
    precheck({ name }, partition) {
      if (!mayRead(name)) return TOPIC_AUTHORIZATION_FAILED;
      return partitionExists(metadata, name, partition) ? NONE : UNKNOWN_TOPIC_OR_PARTITION;
    },
    textBytesOf: () => 0,
    async decide(topics) {
      const answer = await ask(topics);
      // An error of the whole group replaces the response below.
      errorCode = answer.errorCode ?? NONE;
      return errorCode === NONE && "topics" in answer ? (answer.topics ?? []) : (errorCode as KafkaErrorCode);
    },
  });
  if (errorCode !== NONE) return encode(call, writeOffsetDeleteResponse, { errorCode });
  const topics = body.topics.map(({ name }, at) => ({ name, partitions: decided[at]! }));
  return encodeInTurns(call, clock, writeOffsetDeleteResponse, { errorCode, topics }, ["topics", "partitions"]);
};
