/**
 * Requests of streams groups (KIP-1071). StreamsGroupHeartbeat (88) and StreamsGroupDescribe (89) go to the owners of
 * the groups' shards. StreamsGroupTopologyDescriptionUpdate (93, KIP-1331) is rejected, as by a Kafka broker without a
 * plugin for descriptions; clients send it only when a heartbeat response requests it.
 */
import { KafkaError } from "@moldau/base";
import { GROUP_METADATA_TOPIC } from "@moldau/metadata";
import {
  type Draft,
  readStreamsGroupDescribeRequest,
  readStreamsGroupDescribeResponse,
  readStreamsGroupHeartbeatRequest,
  readStreamsGroupTopologyDescriptionUpdateRequest,
  type StreamsGroupDescribeResponse,
  writeStreamsGroupDescribeRequest,
  writeStreamsGroupDescribeResponse,
  writeStreamsGroupHeartbeatResponse,
  writeStreamsGroupTopologyDescriptionUpdateResponse,
} from "@moldau/protocol";
import { AclOperation } from "@moldau/security";
import type { Handler } from "../gateway";
import { admitHeartbeat, ifAdmitted } from "../mirrors/mirrored-groups";
import { streamsHeartbeatInCutover } from "../mirrors/streams-topics";
import { GROUP } from "../requests/authorization";
import { decode, encodeResponse } from "../requests/call";
import { relayToOwner } from "../routing/forward";
import { perOwner } from "../routing/per-owner";
import { respondInSlices } from "../slices";

type DescribedGroup = Draft<StreamsGroupDescribeResponse["groups"][number]>;

export const streamsGroupHeartbeat: Handler = (call, gateway) => {
  const request = decode(call, readStreamsGroupHeartbeatRequest);
  const reject = (errorCode: number) =>
    encodeResponse(call, writeStreamsGroupHeartbeatResponse, { errorCode, status: [] });
  const relay = () =>
    gateway.mirrors.areForwarding
      ? streamsHeartbeatInCutover(call, gateway, request).then((response) =>
          encodeResponse(call, writeStreamsGroupHeartbeatResponse, response),
        )
      : relayToOwner(call, gateway, { shardTopic: GROUP_METADATA_TOPIC, id: request.groupId }, reject);
  return ifAdmitted(admitHeartbeat(call, gateway, request), relay, reject);
};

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
