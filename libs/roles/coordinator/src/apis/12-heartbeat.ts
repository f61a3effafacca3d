/**
 * Heartbeat, versions 0–4. While the shard loads, heartbeats succeed: session timers do not run yet, and clients would take the real
 * error for a fatal one. Source: GroupCoordinatorService.heartbeat.
 */
import { KafkaError } from "@moldau/base";
import { readHeartbeatRequest, writeHeartbeatResponse } from "@moldau/protocol";
import { type ApiHandler, decode, encode, GROUP_AUTHORIZATION_FAILED, mayUseGroup, NONE, READ } from "./api";

export const heartbeat: ApiHandler = async (call, context, signal) => {
  const body = decode(call, readHeartbeatRequest);
  if (!mayUseGroup(call, context, READ, body.groupId)) {
    return encode(call, writeHeartbeatResponse, { errorCode: GROUP_AUTHORIZATION_FAILED });
  }
  const answer = await context.shards.ask(body.groupId, "heartbeat", { body }, signal);
  if (!("refused" in answer)) return encode(call, writeHeartbeatResponse, answer.reply);
  const loading = answer.refused === KafkaError.COORDINATOR_LOAD_IN_PROGRESS;
  return encode(call, writeHeartbeatResponse, { errorCode: loading ? NONE : answer.refused });
};
