/**
 * OffsetCommit, versions 0–10. Topics and partitions that do not exist get their error here; the group's shard decides the others.
 * Since v10 topics are given by id (KIP-848).
 */
import { ZERO_UUID } from "@moldau/base";
import { type OffsetCommitRequest, readOffsetCommitRequest, writeOffsetCommitResponse } from "@moldau/protocol";
import {
  type ApiHandler,
  callerOf,
  decode,
  GROUP_AUTHORIZATION_FAILED,
  mayUseGroup,
  NONE,
  partitionExists,
  READ,
  TOPIC_AUTHORIZATION_FAILED,
  topicRights,
  UNKNOWN_TOPIC_ID,
  UNKNOWN_TOPIC_OR_PARTITION,
} from "./api";
import { decideInBatches } from "./decide-in-batches";
import { encodeInTurns } from "./encode-in-turns";

type Topic = OffsetCommitRequest["topics"][number];
type Partition = Topic["partitions"][number];

export const offsetCommit: ApiHandler = async (call, context, signal) => {
  const { shards, image, clock } = context;
  const body = decode(call, readOffsetCommitRequest);
  const metadata = image();
  const byId = call.apiVersion >= 10;
  const caller = callerOf(call);
  const named = byId
    ? body.topics.map((topic) => ({ ...topic, name: metadata.topicsById.get(topic.topicId)?.name ?? "" }))
    : body.topics;
  const refused = mayUseGroup(call, context, READ, body.groupId) ? NONE : GROUP_AUTHORIZATION_FAILED;
  const mayRead = topicRights(call, context, READ);
  const decided = await decideInBatches<Partition, Topic>(clock, named, {
    precheck(topic, partition) {
      if (refused !== NONE) return refused;
      if (byId && topic.name === "") return UNKNOWN_TOPIC_ID;
      if (!mayRead(topic.name)) return TOPIC_AUTHORIZATION_FAILED;
      return partitionExists(metadata, topic.name, partition) ? NONE : UNKNOWN_TOPIC_OR_PARTITION;
    },
    textBytesOf: ({ committedMetadata }) => Buffer.byteLength(committedMetadata ?? ""),
    async decide(topics) {
      const { groupId } = body;
      const ask = { caller, body: { ...body, topics } };
      const answer = await shards.ask(groupId, "commitOffsets", ask, signal);
      return "refused" in answer ? answer.refused : (answer.reply.topics ?? []);
    },
  });
  const topics = body.topics.map(({ name, topicId }, at) => ({
    name: byId ? "" : name,
    topicId: byId ? topicId : ZERO_UUID,
    partitions: decided[at]!,
  }));
  const answered = { topics: topics.filter(({ partitions }) => partitions.length > 0) };
  return encodeInTurns(call, clock, writeOffsetCommitResponse, answered, ["topics", "partitions"]);
};
