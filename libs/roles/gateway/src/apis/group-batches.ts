/**
 * Group requests that name several groups: OffsetFetch from v8 (9), DescribeGroups (15), DeleteGroups (42),
 * ConsumerGroupDescribe (69). Each shard's
 * owner responds for its groups; the responses are joined in the order of the request.
 */
import { KafkaError, type KafkaErrorCode } from "@moldau/base";
import { GROUP_METADATA_TOPIC } from "@moldau/metadata";
import {
  type OffsetFetchRequest,
  readConsumerGroupDescribeRequest,
  readConsumerGroupDescribeResponse,
  readDeleteGroupsRequest,
  readDeleteGroupsResponse,
  readDescribeGroupsRequest,
  readDescribeGroupsResponse,
  readOffsetFetchRequest,
  readOffsetFetchResponse,
  writeConsumerGroupDescribeRequest,
  writeConsumerGroupDescribeResponse,
  writeDeleteGroupsRequest,
  writeDeleteGroupsResponse,
  writeDescribeGroupsRequest,
  writeDescribeGroupsResponse,
  writeOffsetFetchRequest,
  writeOffsetFetchResponse,
} from "@moldau/protocol";
import { type ResponseFrame, encodeResponse, type Call, decode, relay } from "../requests/call";
import { askCoordinator, kafkaCall } from "../routing/forward";
import type { Gateway } from "../gateway";
import { refreshOffsets } from "../mirrors/mirrored-groups";
import { perOwner } from "../routing/per-owner";
import { routeToOwner } from "../routing/routes";
import { respondInSlices } from "../slices";

const offsetFetchBatchVersion = 8;
/** Kafka's value for authorized operations that are not reported. */
const OPERATIONS_OMITTED = -2147483648;

export async function offsetFetch(call: Call, gateway: Gateway): Promise<ResponseFrame> {
  const request = decode(call, readOffsetFetchRequest);
  // A mirrored group's offsets are refreshed only if the request names one group, as consumers do. Tools that name several get
  // the offsets that the mirror copies periodically.
  const onlyGroup = call.version < offsetFetchBatchVersion ? request : request.groups.length === 1 && request.groups[0];
  const refresh = onlyGroup && refreshOffsets(call, gateway, onlyGroup.groupId);
  if (refresh) await refresh;
  if (call.version < offsetFetchBatchVersion) return offsetFetchOfOneGroup(call, gateway, request);
  type Group = OffsetFetchRequest["groups"][number];
  const groups = await perOwner(call, gateway, GROUP_METADATA_TOPIC, request.groups, (group: Group) => group.groupId, {
    write: (writer, wanted, version) =>
      writeOffsetFetchRequest(writer, { groups: wanted, requireStable: request.requireStable }, version),
    read: (reader, version) => readOffsetFetchResponse(reader, version).groups,
    refused: (group, error) => ({ groupId: group.groupId, topics: [], errorCode: offsetFetchErrorOf(error) }),
    keyOf: (result) => result.groupId,
  });
  return respondInSlices(call, gateway.clock, writeOffsetFetchResponse, {
    items: groups,
    describe: (each) => each,
    messageWith: (groups) => ({ groups }),
  });
}

/** Up to version 7, a request names one group. Before v2 an error can only be given for each partition. */
async function offsetFetchOfOneGroup(
  call: Call,
  gateway: Gateway,
  request: OffsetFetchRequest,
): Promise<ResponseFrame> {
  const route = routeToOwner(gateway.image, GROUP_METADATA_TOPIC, request.groupId);
  const reply = route.error !== undefined ? route : await askCoordinator(call, gateway, route.ownerId, kafkaCall(call));
  if (reply.error === undefined && "body" in reply) return relay(call, reply.body);
  const errorCode = offsetFetchErrorOf(reply.error!);
  return encodeResponse(call, writeOffsetFetchResponse, {
    errorCode,
    topics: (request.topics ?? []).map((topic) => ({
      name: topic.name,
      partitions: topic.partitionIndexes.map((partitionIndex) => ({
        partitionIndex,
        committedOffset: -1,
        committedLeaderEpoch: -1,
        metadata: "",
        errorCode,
      })),
    })),
  });
}

/**
 * To consumers before 3.9, COORDINATOR_NOT_AVAILABLE is fatal here; after NOT_COORDINATOR they look for the coordinator again.
 * Source: GroupCoordinatorService.handleOffsetFetchException.
 */
function offsetFetchErrorOf(error: KafkaErrorCode): KafkaErrorCode {
  return error === KafkaError.COORDINATOR_NOT_AVAILABLE ? KafkaError.NOT_COORDINATOR : error;
}

export async function describeGroups(call: Call, gateway: Gateway): Promise<ResponseFrame> {
  const request = decode(call, readDescribeGroupsRequest);
  const groups = await perOwner(call, gateway, GROUP_METADATA_TOPIC, request.groups, (group: string) => group, {
    write: (writer, wanted, version) => writeDescribeGroupsRequest(writer, { ...request, groups: wanted }, version),
    read: (reader, version) => readDescribeGroupsResponse(reader, version).groups,
    refused: (groupId, errorCode) => ({
      groupId,
      errorCode,
      errorMessage: null,
      groupState: "",
      protocolType: "",
      protocolData: "",
      members: [],
      authorizedOperations: OPERATIONS_OMITTED,
    }),
    keyOf: (result) => result.groupId,
  });
  return respondInSlices(call, gateway.clock, writeDescribeGroupsResponse, {
    items: groups,
    describe: (each) => each,
    messageWith: (groups) => ({ groups }),
  });
}

export async function consumerGroupDescribe(call: Call, gateway: Gateway): Promise<ResponseFrame> {
  const request = decode(call, readConsumerGroupDescribeRequest);
  const groups = await perOwner(call, gateway, GROUP_METADATA_TOPIC, request.groupIds, (group: string) => group, {
    write: (writer, groupIds, version) => writeConsumerGroupDescribeRequest(writer, { ...request, groupIds }, version),
    read: (reader, version) => readConsumerGroupDescribeResponse(reader, version).groups,
    refused: (groupId, errorCode) => ({
      groupId,
      errorCode,
      errorMessage: null,
      groupState: "",
      groupEpoch: 0,
      assignmentEpoch: 0,
      assignorName: "",
      members: [],
      authorizedOperations: OPERATIONS_OMITTED,
    }),
    keyOf: (result) => result.groupId,
  });
  return respondInSlices(call, gateway.clock, writeConsumerGroupDescribeResponse, {
    items: groups,
    describe: (each) => each,
    messageWith: (groups) => ({ groups }),
  });
}

export async function deleteGroups(call: Call, gateway: Gateway): Promise<ResponseFrame> {
  const request = decode(call, readDeleteGroupsRequest);
  const results = await perOwner(call, gateway, GROUP_METADATA_TOPIC, request.groupsNames, (group: string) => group, {
    write: (writer, wanted, version) => writeDeleteGroupsRequest(writer, { groupsNames: wanted }, version),
    read: (reader, version) => readDeleteGroupsResponse(reader, version).results,
    refused: (groupId, errorCode) => ({ groupId, errorCode, errorMessage: null }),
    keyOf: (result) => result.groupId,
  });
  return respondInSlices(call, gateway.clock, writeDeleteGroupsResponse, {
    items: results,
    describe: (each) => each,
    messageWith: (results) => ({ results }),
  });
}
