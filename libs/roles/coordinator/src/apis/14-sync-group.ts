/**
 * SyncGroup, versions 0–5: waits until the leader's assignment is committed. Since v5 the protocol is required (KIP-559). While the shard
 * loads, the response is REBALANCE_IN_PROGRESS: the rebalance is lost, and the member has to join again.
 * Source: KafkaApis.handleSyncGroupRequest, GroupCoordinator.handleSyncGroup (for a loading shard).
 */
import { KafkaError } from "@moldau/base";
import { readSyncGroupRequest, writeSyncGroupResponse } from "@moldau/protocol";
import { type ApiHandler, decode, encode, GROUP_AUTHORIZATION_FAILED, mayUseGroup, READ } from "./api";

const NAMES_PROTOCOL_SINCE_VERSION = 5;

export const syncGroup: ApiHandler = async (call, context, signal) => {
  const { shards } = context;
  const body = decode(call, readSyncGroupRequest);
  if (call.apiVersion >= NAMES_PROTOCOL_SINCE_VERSION && (body.protocolType === null || body.protocolName === null)) {
    return encode(call, writeSyncGroupResponse, { errorCode: KafkaError.INCONSISTENT_GROUP_PROTOCOL });
  }
  if (!mayUseGroup(call, context, READ, body.groupId)) {
    return encode(call, writeSyncGroupResponse, { errorCode: GROUP_AUTHORIZATION_FAILED });
  }
  const answer = await shards.ask(body.groupId, "sync", { body }, signal);
  if (!("refused" in answer)) return encode(call, writeSyncGroupResponse, answer.reply);
  if (answer.refused === KafkaError.UNKNOWN_SERVER_ERROR) {
    const { groupId, generationId } = body;
    await shards.ask(groupId, "refuseAssignment", { groupId, generationId, errorCode: answer.refused }, signal);
  }
  const loading = answer.refused === KafkaError.COORDINATOR_LOAD_IN_PROGRESS;
  return encode(call, writeSyncGroupResponse, {
    errorCode: loading ? KafkaError.REBALANCE_IN_PROGRESS : answer.refused,
  });
};
