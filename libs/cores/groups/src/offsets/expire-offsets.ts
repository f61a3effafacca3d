import { TOMBSTONES_PER_STEP } from "../group-config";
import type { GroupState } from "../group-state";
import { allGroupTypes, findGroup, type TypedGroup } from "../group-types";
import type { Step } from "../step";
import { expireOffsetsKey } from "../timer-key";

/** Groups that are checked per step. */
const GROUPS_PER_STEP = 500;

/**
 * Deletes offsets that were not used for `offsets.retention.minutes`, and then empty groups without offsets. The group's type
 * decides when the time begins; the offsets of topics with subscribers stay (KIP-496).
 * Offsets with a pending commit of an open transaction do not expire, nor do groups with an open
 * transaction.
 * Source: OffsetMetadataManager.cleanupExpiredOffsets, ClassicGroup.offsetExpirationCondition.
 */
export function expireOffsets(state: GroupState, step: Step): void {
  state.guards.dropOld(step.nowMs);
  // With many groups, a round takes several steps. If a step is rolled back, the next round handles its groups.
  state.toExpire ??= allGroupTypes.flatMap((type) => [...type.groupsIn(state).keys()]).reverse();
  for (let checked = 0; checked < GROUPS_PER_STEP; checked++) {
    const groupId = state.toExpire.pop();
    if (groupId === undefined) {
      state.toExpire = undefined;
      return step.scheduleIn(expireOffsetsKey, state.config.offsetsRetentionCheckIntervalMs);
    }
    const found = findGroup(state, groupId);
    if (found === undefined) continue;
    const before = step.recordCount;
    const outcome = expireOffsetsOf(state, found, step);
    if (step.recordCount > before) {
      step.report({ event: "offsets expired", groupId, count: step.recordCount - before });
    }
    if (outcome === "full") state.toExpire.push(groupId);
    else if (outcome === "none left") forgetEmpty(found, step);
    if (step.recordCount >= TOMBSTONES_PER_STEP) break;
  }
  step.scheduleIn(expireOffsetsKey, 0);
}

/** Deletes a group that has neither members nor offsets. */
function forgetEmpty({ type, group }: TypedGroup, step: Step): void {
  if (type.mayExpire(group)) for (const record of type.tombstonesOf(group)) step.record(record);
}

/**
 * Deletes a group's expired offsets, and reports whether any are left. `full` means that the step has no room for more
 * tombstones.
 */
function expireOffsetsOf(
  state: GroupState,
  { type, group }: TypedGroup,
  step: Step,
): "full" | "none left" | "some left" {
  const { groupId } = group;
  if (!state.hasOffsets(groupId)) return "none left";
  const retentionStartMsOf = type.retentionStartOf(group);
  if (retentionStartMsOf === undefined) return "some left";
  const isSubscribedTo = type.subscriptionOf(group);
  // If the cluster's metadata gives this time for the group, the retention of its offsets does not begin before it.
  const { offsetsKeptSinceMs = -Infinity } = state.cluster.overrides(groupId);
  let hasOffsetsLeft = state.pending.hasTransactions(groupId);
  for (const [topic, partitions] of state.offsetsOf(groupId)) {
    if (isSubscribedTo(topic)) {
      hasOffsetsLeft = true;
      continue;
    }
    for (const [partition, committed] of partitions) {
      const expired =
        committed.expireTimestampMs === -1
          ? step.nowMs - Math.max(retentionStartMsOf(committed), offsetsKeptSinceMs) >= state.config.offsetsRetentionMs
          : step.nowMs >= committed.expireTimestampMs;
      if (!expired || state.pending.has(groupId, topic, partition)) hasOffsetsLeft = true;
      else if (step.recordCount >= TOMBSTONES_PER_STEP) return "full";
      else step.record({ kind: "offset", groupId, topic, partition, value: null });
    }
  }
  return hasOffsetsLeft ? "some left" : "none left";
}
