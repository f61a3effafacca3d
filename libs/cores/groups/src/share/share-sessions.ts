import { recordAndApply } from "../consumer/record-and-apply";
import type { GroupState } from "../group-state";
import type { Step } from "../step";
import { sessionKey } from "../timer-key";
import { raiseShareEpoch } from "./share-assignment";
import type { ShareGroup } from "./share-group";

/** Starts the member's session timeout again. */
export function keepShareSession(state: GroupState, { groupId }: ShareGroup, memberId: string, step: Step): void {
  const timeoutMs = state.cluster.overrides(groupId).shareSessionTimeoutMs ?? state.config.groupShareSessionTimeoutMs;
  step.scheduleIn(sessionKey(groupId, memberId), timeoutMs);
}

/**
 * Removes a member from a share group. The member's records are not released here: its share sessions and record locks
 * belong to the leaders.
 */
export function removeShareMember(
  state: GroupState,
  group: ShareGroup,
  { memberId, reason }: { memberId: string; reason: string },
  step: Step,
): void {
  const { groupId } = group;
  for (const record of group.memberTombstones(memberId)) recordAndApply(state, step, record);
  step.cancel(sessionKey(groupId, memberId));
  step.report({ event: "member removed", groupId, memberId, reason });
  raiseShareEpoch(state, group, `member ${memberId} ${reason}`, step);
}
