/** JoinGroup, versions 0–9: waits until the other members have joined or their rebalance timeout is over. */
import { KafkaError, randomUuid, type Uuid } from "@moldau/base";
import {
  type Draft,
  type JoinGroupRequest,
  type JoinGroupResponse,
  readJoinGroupRequest,
  writeJoinGroupResponse,
} from "@moldau/protocol";
import {
  type ApiHandler,
  callerOf,
  decode,
  encode,
  fitsRecord,
  GROUP_AUTHORIZATION_FAILED,
  mayUseGroup,
  READ,
} from "./api";

const nullNameSince = 7;

export const joinGroup: ApiHandler = async (call, context, signal) => {
  const { shards, random } = context;
  const body = decode(call, readJoinGroupRequest);
  if (!mayUseGroup(call, context, READ, body.groupId)) {
    const protocolName = noName(call.apiVersion);
    const refused = { errorCode: GROUP_AUTHORIZATION_FAILED, generationId: -1, protocolName };
    return encode(call, writeJoinGroupResponse, refused);
  }
  const caller = callerOf(call);
  const newMemberId = `${body.groupInstanceId ?? caller.clientId}-${hyphenated(randomUuid(random))}`;
  const answer = isWritable(body, newMemberId)
    ? await shards.ask(body.groupId, "join", { caller, body, newMemberId }, signal)
    : { refused: KafkaError.INVALID_REQUEST };
  const reply: Draft<JoinGroupResponse> =
    "refused" in answer
      ? { errorCode: answer.refused, generationId: -1, memberId: fitsRecord(body.memberId) ? body.memberId : "" }
      : answer.reply;
  return encode(call, writeJoinGroupResponse, {
    ...reply,
    protocolName: reply.protocolName ?? noName(call.apiVersion),
  });
};

/**
 * Whether these strings fit in the group's record. That record is written later, sometimes by a timer, when no request could be rejected
 * any more.
 */
function isWritable({ groupId, memberId, protocolType, protocols }: JoinGroupRequest, newMemberId: string): boolean {
  return (
    [groupId, memberId, newMemberId, protocolType].every(fitsRecord) && protocols.every(({ name }) => fitsRecord(name))
  );
}

/** An error response has no protocol name: null in versions that allow it. */
const noName = (version: number) => (version >= nullNameSince ? null : "");

/** The format of Java's UUID, as in Kafka's member ids. */
function hyphenated(id: Uuid): string {
  return Buffer.from(id, "base64url")
    .toString("hex")
    .replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
}
