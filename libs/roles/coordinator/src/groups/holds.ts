/**
 * A *hold* keeps a group from running in this cluster, for one of two reasons. A restore from tiered storage has stopped it, or it is a
 * mirrored group that still runs in the mirror's source cluster. Gateways check holds too, but their metadata may be stale, so the
 * coordinator decides, in the same event-loop iteration in which the shard gets the call. The coordinator's own metadata may be stale as
 * well, so it also applies a hold that the gateway has found in newer metadata.
 */
import { KafkaError } from "@moldau/base";
import { STOPPED_BY_RESTORE } from "@moldau/extensions";
import type { KafkaCall } from "@moldau/contracts";
import type { GroupCalls } from "@moldau/groups";
import {
  activeMirroredGroupOf,
  belongsToSource,
  GROUP_COPY_CLIENT_PREFIX,
  groupCopyClientId,
  isGroupHeld,
  type MetadataImage,
} from "@moldau/metadata";
import { NODE_PRINCIPAL } from "@moldau/security";
import type { Refusal } from "../shards/owned-shard";
import type { RequestTiming } from "../shards/request-timing";
import type { GroupShards } from "./group-kind";
import type { GroupRejection } from "../limits/new-groups";

/** How a call uses its group. A `newcomer` asks to join, or sets offsets without being a member. */
type Use = "member" | "newcomer" | "leaving" | "deletion";

function byEpoch({ body }: { body: { memberEpoch: number } }): Use {
  if (body.memberEpoch < 0) return "leaving";
  return body.memberEpoch === 0 ? "newcomer" : "member";
}

/** The calls that a hold applies to. */
const USES: { [K in keyof GroupCalls]?: (ask: GroupCalls[K]["ask"]) => Use } = {
  // Clients join again after a member's error. After an error of the coordinator, kafkajs and moldau/client give up early.
  join: () => "member",
  sync: () => "member",
  heartbeat: () => "member",
  consumerHeartbeat: byEpoch,
  shareHeartbeat: byEpoch,
  streamsHeartbeat: byEpoch,
  commitOffsets: ({ body }) => (body.generationIdOrMemberEpoch < 0 ? "newcomer" : "member"),
  commitTransactionalOffsets: ({ body }) => (body.generationId < 0 ? "newcomer" : "member"),
  deleteOffsets: () => "deletion",
  shareBeginReset: () => "newcomer",
  shareBeginDelete: () => "deletion",
};

/**
 * Returns a view of `shards` for one request, whose `ask` rejects calls for groups that are held. `overLimit` checks the other
 * calls against the limits.
 */
export function withHolds(
  shards: GroupShards,
  call: KafkaCall,
  image: () => MetadataImage,
  overLimit: GroupRejection,
  timing: RequestTiming,
): GroupShards {
  const view = shards.timedBy(timing);
  const ask: GroupShards["ask"] = (groupId, name, asked, signal) => {
    const use = USES[name]?.(asked);
    const hold =
      (name === "join" || name === "streamsHeartbeat" ? restoreHold(image(), groupId) : undefined) ??
      (use && mirrorHold(image(), call, { groupId, use })) ??
      overLimit(groupId, name, asked);
    return hold ? Promise.resolve(hold) : shards.ask.call(view, groupId, name, asked, signal);
  };
  return Object.assign(view, { ask });
}

/**
 * Rejects a group that a restore has stopped. Java applications do not look for the marker topic, but stop after
 * GROUP_AUTHORIZATION_FAILED.
 */
function restoreHold(image: MetadataImage, groupId: string): Refusal | undefined {
  const marker = groupId + STOPPED_BY_RESTORE;
  if (!image.topicsByName.has(marker)) return undefined;
  const message =
    `A restore has stopped ${groupId}, because its offsets and state may disagree with the restored topics. ` +
    `Reset the application, or run "moldau topic delete ${marker}" to accept its state.`;
  return { refused: KafkaError.GROUP_AUTHORIZATION_FAILED, message };
}

/**
 * Rejects clients while the group belongs to a mirror's source. The mirror itself, which copies the offsets, is accepted
 * only then.
 */
function mirrorHold(
  image: MetadataImage,
  { principal, clientId, groupHeldAtOffset }: KafkaCall,
  { groupId, use }: { groupId: string; use: Use },
): Refusal | undefined {
  if (principal === NODE_PRINCIPAL && clientId.startsWith(GROUP_COPY_CLIENT_PREFIX)) {
    // A mirror's request that was made for another state of the group must not undo later commits.
    const isCurrent = activeMirroredGroupOf(image, groupId).some(
      (group) => belongsToSource(group) && groupCopyClientId(group) === clientId,
    );
    return isCurrent ? undefined : { refused: KafkaError.FENCED_STATE_EPOCH };
  }
  if (use === "leaving" || use === "deletion") return undefined;
  const isHeldInNewerMetadata = groupHeldAtOffset !== undefined && groupHeldAtOffset > image.offset;
  if (!isHeldInNewerMetadata && !isGroupHeld(image, groupId)) return undefined;
  return { refused: use === "member" ? KafkaError.UNKNOWN_MEMBER_ID : KafkaError.COORDINATOR_LOAD_IN_PROGRESS };
}
