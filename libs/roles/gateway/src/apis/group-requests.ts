/**
 * Group requests that name one group: OffsetCommit (8), JoinGroup (11), Heartbeat (12), LeaveGroup (13), SyncGroup
 * (14), TxnOffsetCommit (28), OffsetDelete (47), ConsumerGroupHeartbeat (68). The gateway reads the group id, and the
 * coordinator that owns the group's shard responds in the client's version.
 */
import type { KafkaErrorCode } from "@moldau/base";
import { GROUP_METADATA_TOPIC } from "@moldau/metadata";
import {
  readConsumerGroupHeartbeatRequest,
  readHeartbeatRequest,
  readJoinGroupRequest,
  readLeaveGroupRequest,
  readOffsetCommitRequest,
  readOffsetDeleteRequest,
  readSyncGroupRequest,
  readTxnOffsetCommitRequest,
  writeConsumerGroupHeartbeatResponse,
  writeHeartbeatResponse,
  writeJoinGroupResponse,
  writeLeaveGroupResponse,
  writeOffsetCommitResponse,
  writeOffsetDeleteResponse,
  writeSyncGroupResponse,
  writeTxnOffsetCommitResponse,
} from "@moldau/protocol";
import { type ResponseFrame, encodeResponse, type Call, decode } from "../requests/call";
import { relayToOwner } from "../routing/forward";
import type { Gateway, Handler } from "../gateway";
import {
  admitCommit,
  admitHeartbeat,
  admitMember,
  after,
  ifAdmitted,
  writeOffsetsBack,
} from "../mirrors/mirrored-groups";

function toOwner(
  call: Call,
  gateway: Gateway,
  groupId: string,
  refuse: (error: KafkaErrorCode) => Uint8Array[],
): Promise<ResponseFrame> {
  return relayToOwner(call, gateway, { shardTopic: GROUP_METADATA_TOPIC, id: groupId }, refuse);
}

export const joinGroup: Handler = (call, gateway) => {
  const request = decode(call, readJoinGroupRequest);
  call.requestedWaitMs = Infinity;
  const reject = (errorCode: KafkaErrorCode) =>
    encodeResponse(call, writeJoinGroupResponse, { errorCode, generationId: -1 });
  return ifAdmitted(admitMember(call, gateway, request), () => toOwner(call, gateway, request.groupId, reject), reject);
};

export const syncGroup: Handler = (call, gateway) => {
  const { groupId } = decode(call, readSyncGroupRequest);
  call.requestedWaitMs = Infinity;
  return toOwner(call, gateway, groupId, (errorCode) => encodeResponse(call, writeSyncGroupResponse, { errorCode }));
};

export const heartbeat: Handler = (call, gateway) => {
  const { groupId } = decode(call, readHeartbeatRequest);
  return toOwner(call, gateway, groupId, (errorCode) => encodeResponse(call, writeHeartbeatResponse, { errorCode }));
};

export const consumerGroupHeartbeat: Handler = (call, gateway) => {
  const request = decode(call, readConsumerGroupHeartbeatRequest);
  const reject = (errorCode: KafkaErrorCode) =>
    encodeResponse(call, writeConsumerGroupHeartbeatResponse, { errorCode });
  const relay = () => toOwner(call, gateway, request.groupId, reject);
  return ifAdmitted(admitHeartbeat(call, gateway, request), relay, reject);
};

export const leaveGroup: Handler = (call, gateway) => {
  const { groupId } = decode(call, readLeaveGroupRequest);
  return toOwner(call, gateway, groupId, (errorCode) => encodeResponse(call, writeLeaveGroupResponse, { errorCode }));
};

export const offsetCommit: Handler = (call, gateway) => {
  const request = decode(call, readOffsetCommitRequest);
  const { groupId, generationIdOrMemberEpoch: generation } = request;
  const commit = () =>
    toOwner(call, gateway, groupId, (errorCode) =>
      encodeResponse(call, writeOffsetCommitResponse, {
        topics: request.topics.map((topic) => ({
          name: topic.name,
          topicId: topic.topicId,
          partitions: topic.partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode })),
        })),
      }),
    );
  if (!gateway.mirrors.areFollowing) return commit();
  return after(admitCommit(call, gateway, { groupId, generation }), async () => {
    const response = await commit();
    await writeOffsetsBack(call, gateway, groupId);
    return response;
  });
};

export const offsetDelete: Handler = (call, gateway) => {
  const { groupId } = decode(call, readOffsetDeleteRequest);
  return toOwner(call, gateway, groupId, (errorCode) => encodeResponse(call, writeOffsetDeleteResponse, { errorCode }));
};

export const txnOffsetCommit: Handler = (call, gateway) => {
  const request = decode(call, readTxnOffsetCommitRequest);
  const { groupId, generationId: generation } = request;
  const commit = () =>
    toOwner(call, gateway, groupId, (errorCode) =>
      encodeResponse(call, writeTxnOffsetCommitResponse, {
        topics: request.topics.map(({ name, topicId, partitions }) => ({
          name,
          topicId,
          partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode })),
        })),
      }),
    );
  return after(admitCommit(call, gateway, { groupId, generation }), commit);
};
