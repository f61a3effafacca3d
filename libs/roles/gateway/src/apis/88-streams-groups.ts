/**
 * Requests of streams groups (KIP-1071). StreamsGroupHeartbeat (88) and StreamsGroupDescribe (89) go to the owners of
 * the groups' shards. The gateway creates the internal topics that a heartbeat finds missing, with the member's ACLs.
 * StreamsGroupTopologyDescriptionUpdate (93, KIP-1331) is rejected, as by a Kafka broker without a
 * plugin for descriptions; clients send it only when a heartbeat response requests it.
 */
import { KafkaError } from "@moldau/base";
import { withCreationFailures } from "@moldau/extensions";
import { LoopTurn } from "@moldau/host";
import { GROUP_METADATA_TOPIC } from "@moldau/metadata";
import {
  callTag,
  type CreateTopicsRequest,
  type Draft,
  Reader,
  readResponseTag,
  readStreamsGroupDescribeRequest,
  readStreamsGroupDescribeResponse,
  readStreamsGroupHeartbeatRequest,
  readStreamsGroupHeartbeatResponse,
  readStreamsGroupTopologyDescriptionUpdateRequest,
  type StreamsGroupDescribeResponse,
  type StreamsGroupHeartbeatRequest,
  type StreamsGroupHeartbeatResponse,
  Writer,
  writeStreamsGroupDescribeRequest,
  writeStreamsGroupDescribeResponse,
  writeStreamsGroupHeartbeatRequest,
  writeStreamsGroupHeartbeatResponse,
  writeStreamsGroupTopologyDescriptionUpdateResponse,
} from "@moldau/protocol";
import { AclOperation } from "@moldau/security";
import type { Gateway, Handler } from "../gateway";
import { createTopicsInCutover } from "../mirrors/create-topics";
import { admitHeartbeat, ifAdmitted } from "../mirrors/mirrored-groups";
import { GROUP } from "../requests/authorization";
import { type Call, decode, encodeResponse } from "../requests/call";
import { askToCreateTopics } from "../routing/ask-to-create-topics";
import { askCoordinator, groupCall } from "../routing/forward";
import { perOwner } from "../routing/per-owner";
import { routeToOwner } from "../routing/routes";
import { respondInSlices } from "../slices";

type DescribedGroup = Draft<StreamsGroupDescribeResponse["groups"][number]>;

/** The member's heartbeat waits for the controller; its next heartbeat tries again. */
const CREATE_TIMEOUT_MS = 5_000;

export const streamsGroupHeartbeat: Handler = (call, gateway) => {
  const turn = new LoopTurn(gateway.clock);
  const request = decode(call, readStreamsGroupHeartbeatRequest);
  const respond = (response: Draft<StreamsGroupHeartbeatResponse>) =>
    encodeResponse(call, writeStreamsGroupHeartbeatResponse, response);
  return ifAdmitted(
    admitHeartbeat(call, gateway, request),
    () => heartbeat(call, gateway, request, turn).then(respond),
    (errorCode) => respond({ errorCode, status: [] }),
  );
};

async function heartbeat(
  call: Call,
  gateway: Gateway,
  request: StreamsGroupHeartbeatRequest,
  turn: LoopTurn,
): Promise<Draft<StreamsGroupHeartbeatResponse>> {
  // A topology may have megabytes. It is decoded, encoded with the tag, and decoded again by a coordinator in this process.
  if (turn.isOver()) await turn.next();
  const writer = new Writer();
  const tagged = { ...request, unknownTags: [callTag("missingTopics", true)] };
  writeStreamsGroupHeartbeatRequest(writer, tagged, call.version);
  if (turn.isOver()) await turn.next();
  const route = routeToOwner(gateway.image, GROUP_METADATA_TOPIC, request.groupId);
  if (route.error !== undefined) return { errorCode: route.error, status: [] };
  const forwarded = groupCall(call, gateway, request.groupId, writer.toBytes());
  const reply = await askCoordinator(call, gateway, route.ownerId, forwarded);
  if (reply.error !== undefined) return { errorCode: reply.error, status: [] };
  const { unknownTags, ...response } = readStreamsGroupHeartbeatResponse(new Reader(reply.body), call.version);
  const topics = readResponseTag("missingTopics", unknownTags) as CreateTopicsRequest["topics"] | undefined;
  if (topics === undefined) return response;
  const creation = { topics, timeoutMs: CREATE_TIMEOUT_MS, validateOnly: false };
  const results = gateway.mirrors.areForwarding
    ? (await createTopicsInCutover(call, gateway, creation)).topics
    : await askToCreateTopics(call, gateway, creation);
  return { ...response, status: withCreationFailures(response.status ?? [], results ?? []) };
}

export const streamsGroupDescribe: Handler = async (call, gateway) => {
  const request = decode(call, readStreamsGroupDescribeRequest);
  const groups = await perOwner<string, DescribedGroup>(
    call,
    gateway,
    GROUP_METADATA_TOPIC,
    request.groupIds,
    (id) => id,
    {
      write: (writer, groupIds, version) => writeStreamsGroupDescribeRequest(writer, { ...request, groupIds }, version),
      read: (reader, version) => readStreamsGroupDescribeResponse(reader, version).groups,
      refused: (groupId, errorCode) => ({ groupId, errorCode }),
      keyOf: ({ groupId }) => groupId!,
    },
  );
  return respondInSlices(call, gateway.clock, writeStreamsGroupDescribeResponse, {
    items: groups,
    describe: (each) => each,
    messageWith: (groups) => ({ groups }),
  });
};

export const streamsGroupTopologyDescriptionUpdate: Handler = (call, gateway) => {
  const { groupId } = decode(call, readStreamsGroupTopologyDescriptionUpdateRequest);
  const response = gateway.access.allows(call.requester, AclOperation.READ, GROUP, groupId)
    ? { errorCode: KafkaError.UNSUPPORTED_VERSION, errorMessage: "This cluster does not store topology descriptions." }
    : { errorCode: KafkaError.GROUP_AUTHORIZATION_FAILED };
  return encodeResponse(call, writeStreamsGroupTopologyDescriptionUpdateResponse, response);
};
