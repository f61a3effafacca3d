/**
 * Requests about share groups (KIP-932) that their group coordinator handles: ShareGroupHeartbeat (76),
 * ShareGroupDescribe (77), and Describe-, Alter- and DeleteShareGroupOffsets (90 to 92). The first request that needs
 * `__share_group_state` makes the controller create it.
 */
import { GROUP_METADATA_TOPIC, SHARE_FEATURE, SHARE_GROUP_STATE_TOPIC } from "@moldau/metadata";
import { KafkaError } from "@moldau/base";
import {
  type DescribeShareGroupOffsetsResponse,
  type Draft,
  readAlterShareGroupOffsetsRequest,
  readDeleteShareGroupOffsetsRequest,
  readDescribeShareGroupOffsetsRequest,
  readDescribeShareGroupOffsetsResponse,
  readShareGroupDescribeRequest,
  readShareGroupDescribeResponse,
  readShareGroupHeartbeatRequest,
  type ShareGroupDescribeResponse,
  writeAlterShareGroupOffsetsResponse,
  writeDeleteShareGroupOffsetsResponse,
  writeDescribeShareGroupOffsetsRequest,
  writeDescribeShareGroupOffsetsResponse,
  type Writer,
  writeShareGroupDescribeRequest,
  writeShareGroupDescribeResponse,
  writeShareGroupHeartbeatResponse,
} from "@moldau/protocol";
import { AclOperation } from "@moldau/security";
import type { Gateway, Handler } from "../gateway";
import { ensureShardTopic } from "../internal-topics";
import { admitCommit, admitHeartbeat, after, ifAdmitted } from "../mirrors/mirrored-groups";
import { GROUP } from "../requests/authorization";
import { type Call, decode, encodeResponse, type ResponseFrame } from "../requests/call";
import { relayToOwner } from "../routing/forward";
import { perOwner } from "../routing/per-owner";
import { respondInSlices } from "../slices";
import { waitForController } from "../requests/waits";

type WriteError = (writer: Writer, response: { errorCode: number; errorMessage?: string }, version: number) => void;

/** No coordinator may write the records of share groups before all nodes can read them. */
const disabled = {
  errorCode: KafkaError.UNSUPPORTED_VERSION,
  errorMessage: `Share groups need the feature ${SHARE_FEATURE}. After an upgrade, run moldau cluster finalize.`,
};

export const shareGroupHeartbeat: Handler = (call, gateway) => {
  const request = decode(call, readShareGroupHeartbeatRequest);
  return ifAdmitted(
    admitHeartbeat(call, gateway, request),
    () => toOwner(call, gateway, request.groupId, writeShareGroupHeartbeatResponse),
    (errorCode) => encodeResponse(call, writeShareGroupHeartbeatResponse, { errorCode }),
  );
};

export const alterShareGroupOffsets: Handler = (call, gateway) => {
  const { groupId } = decode(call, readAlterShareGroupOffsetsRequest);
  return after(admitCommit(call, gateway, { groupId }), () =>
    toOwner(call, gateway, groupId, writeAlterShareGroupOffsetsResponse),
  );
};

export const deleteShareGroupOffsets: Handler = (call, gateway) => {
  const { groupId } = decode(call, readDeleteShareGroupOffsetsRequest);
  return toOwner(call, gateway, groupId, writeDeleteShareGroupOffsetsResponse);
};

export const shareGroupDescribe: Handler = async (call, gateway) => {
  type Group = Draft<ShareGroupDescribeResponse["groups"][number]>;
  const request = decode(call, readShareGroupDescribeRequest);
  const groups: Group[] = !gateway.image.features.has(SHARE_FEATURE)
    ? request.groupIds.map((groupId) => ({ groupId, ...disabled }))
    : await perOwner<string, Group>(call, gateway, GROUP_METADATA_TOPIC, request.groupIds, (groupId) => groupId, {
        write: (writer, groupIds, version) => writeShareGroupDescribeRequest(writer, { ...request, groupIds }, version),
        read: (reader, version) => readShareGroupDescribeResponse(reader, version).groups,
        refused: (groupId, errorCode) => ({ groupId, errorCode }),
        keyOf: (result) => result.groupId!,
      });
  return respondInSlices(call, gateway.clock, writeShareGroupDescribeResponse, {
    items: groups,
    describe: (each) => each,
    messageWith: (groups) => ({ groups }),
  });
};

export const describeShareGroupOffsets: Handler = async (call, gateway) => {
  type Group = Draft<DescribeShareGroupOffsetsResponse["groups"][number]>;
  const request = decode(call, readDescribeShareGroupOffsetsRequest);
  const asked = request.groups;
  const naming = asked.find(({ topics }) => topics !== null);
  if (naming !== undefined) await ensureStateTopic(call, gateway, naming.groupId);
  const groups: Group[] = !gateway.image.features.has(SHARE_FEATURE)
    ? asked.map(({ groupId }) => ({ groupId, ...disabled }))
    : await perOwner<(typeof asked)[number], Group>(
        call,
        gateway,
        GROUP_METADATA_TOPIC,
        asked,
        (each) => each.groupId,
        {
          write: (writer, groups, version) =>
            writeDescribeShareGroupOffsetsRequest(writer, { ...request, groups }, version),
          read: (reader, version) => readDescribeShareGroupOffsetsResponse(reader, version).groups,
          refused: ({ groupId }, errorCode) => ({ groupId, errorCode }),
          keyOf: (result) => result.groupId!,
        },
      );
  return respondInSlices(call, gateway.clock, writeDescribeShareGroupOffsetsResponse, {
    items: groups,
    describe: (each) => each,
    messageWith: (groups) => ({ groups }),
  });
};

async function toOwner(call: Call, gateway: Gateway, groupId: string, write: WriteError): Promise<ResponseFrame> {
  if (!gateway.image.features.has(SHARE_FEATURE)) return encodeResponse(call, write, disabled);
  await ensureStateTopic(call, gateway, groupId);
  const shard = { shardTopic: GROUP_METADATA_TOPIC, id: groupId };
  return relayToOwner(call, gateway, shard, (errorCode) => encodeResponse(call, write, { errorCode }));
}

/** As with the offsets topic, a client that may describe a group may cause the creation. */
async function ensureStateTopic(call: Call, gateway: Gateway, groupId: string): Promise<void> {
  if (gateway.image.topicsByName.has(SHARE_GROUP_STATE_TOPIC)) return;
  if (!gateway.access.allows(call.requester, AclOperation.DESCRIBE, GROUP, groupId, { quiet: true })) return;
  await waitForController(call, gateway.context, ensureShardTopic(gateway, SHARE_GROUP_STATE_TOPIC));
}
