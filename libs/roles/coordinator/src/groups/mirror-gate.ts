/**
 * Keeps a group that belongs to a mirror's source from running here. Gateways move groups, but their metadata may be
 * stale, so the coordinator decides. Call these functions in the same event-loop iteration as the shard.
 */
import { KafkaError, type KafkaErrorCode } from "@moldau/base";
import type { KafkaCall } from "@moldau/contracts";
import {
  activeMirroredGroupOf,
  belongsToSource,
  GROUP_COPY_CLIENT_PREFIX,
  groupCopyClientId,
  isGroupHeld,
  type MetadataImage,
} from "@moldau/metadata";
import { NODE_PRINCIPAL } from "@moldau/security";

interface Context {
  image(): MetadataImage;
}

const { NONE, COORDINATOR_LOAD_IN_PROGRESS, UNKNOWN_MEMBER_ID } = KafkaError;

export function isHeldByMirror(context: Context, groupId: string): boolean {
  return isGroupHeld(context.image(), groupId);
}

/** For heartbeats with member epochs. A member may leave, has to wait to join, and otherwise loses its assignment. */
export function mirrorErrorOfHeartbeat(
  context: Context,
  { groupId, memberEpoch }: { groupId: string; memberEpoch: number },
): KafkaErrorCode {
  if (memberEpoch < 0 || !isHeldByMirror(context, groupId)) return NONE;
  return memberEpoch === 0 ? COORDINATOR_LOAD_IN_PROGRESS : UNKNOWN_MEMBER_ID;
}

/** `generation` is negative unless a member commits. */
export function mirrorErrorOfCommit(
  call: KafkaCall,
  context: Context,
  { groupId, generation = -1 }: { groupId: string; generation?: number },
): KafkaErrorCode {
  if (isCopy(call)) return mirrorErrorOfCopy(call, context, groupId);
  if (!isHeldByMirror(context, groupId)) return NONE;
  return generation < 0 ? COORDINATOR_LOAD_IN_PROGRESS : UNKNOWN_MEMBER_ID;
}

/** Rejects a mirror's request that was made for another state of the group, so that it cannot undo later commits. */
export function mirrorErrorOfCopy(call: KafkaCall, context: Context, groupId: string): KafkaErrorCode {
  if (!isCopy(call)) return NONE;
  const isCurrent = activeMirroredGroupOf(context.image(), groupId).some(
    (group) => belongsToSource(group) && groupCopyClientId(group) === call.clientId,
  );
  return isCurrent ? NONE : KafkaError.FENCED_STATE_EPOCH;
}

function isCopy({ principal, clientId }: KafkaCall): boolean {
  return principal === NODE_PRINCIPAL && clientId.startsWith(GROUP_COPY_CLIENT_PREFIX);
}
