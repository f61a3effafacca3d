/**
 * OffsetFetch, versions 0–10. v2 all topics, v7 require_stable (KIP-447), v8 several groups (KIP-709), v9 members of consumer
 * groups (KIP-848), v10 topic ids.
 */
import { mapInTurns } from "@moldau/host";
import { KafkaError, ZERO_UUID } from "@moldau/base";
import { readOffsetFetchRequest, writeOffsetFetchResponse } from "@moldau/protocol";
import { type ApiHandler, decode, NONE } from "./api";
import { encodeInTurns } from "./encode-in-turns";
import { fetchGroup, withSameError } from "./fetch-group";

const GROUPS_SINCE_VERSION = 8;
const IDS_SINCE_VERSION = 10;
/** Older versions have error codes only per partition. */
const ERROR_SINCE_VERSION = 2;

export const offsetFetch: ApiHandler = async (call, context, signal) => {
  const body = decode(call, readOffsetFetchRequest);
  const { requireStable } = body;
  const { clock } = context;
  if (call.apiVersion >= GROUPS_SINCE_VERSION) {
    const byId = call.apiVersion >= IDS_SINCE_VERSION;
    // Clients identify results by the group, so a group that occurs several times gets one result, for its last occurrence.
    const wanted = new Map(body.groups.map((group) => [group.groupId, group]));
    const groups = await mapInTurns(clock, wanted.values(), ({ groupId, topics, memberId, memberEpoch }) =>
      fetchGroup(call, context, { groupId, topics, byId, requireStable, member: { memberId, memberEpoch } }, signal),
    );
    return encodeInTurns(call, clock, writeOffsetFetchResponse, { groups }, ["groups", "topics", "partitions"]);
  }
  const wanted = body.topics?.map((topic) => ({ ...topic, topicId: ZERO_UUID })) ?? null;
  const group = await fetchGroup(
    call,
    context,
    { groupId: body.groupId, topics: wanted, byId: false, requireStable },
    signal,
  );
  const { errorCode = KafkaError.NONE } = group;
  const topics =
    errorCode === NONE || call.apiVersion >= ERROR_SINCE_VERSION
      ? (group.topics ?? [])
      : await withSameError(clock, wanted ?? [], errorCode);
  const answered = { errorCode, topics: topics.map(({ name, partitions }) => ({ name, partitions })) };
  return encodeInTurns(call, clock, writeOffsetFetchResponse, answered, ["topics", "partitions"]);
};
