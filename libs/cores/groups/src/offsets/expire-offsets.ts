import type { CallId } from "@moldau/shards";
import type { GroupCalls, LogRange } from "../group-calls";
import { TOMBSTONES_PER_STEP } from "../group-config";
import type { CommittedOffset } from "../group-record";
import type { ExpiryRound, GroupState } from "../group-state";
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
 *
 * With `keepsRetainedOffsets`, an offset that is past its retention is only *overdue*. A round reports the partitions of such
 * offsets, and the driver responds with the ranges of their logs, which start another round. A group then keeps its offsets in
 * a topic if it can still continue in one of the partitions.
 * Source: OffsetMetadataManager.cleanupExpiredOffsets, ClassicGroup.offsetExpirationCondition.
 */
export function expireOffsets(state: GroupState, step: Step): void {
  state.guards.dropOld(step.nowMs);
  // With many groups, a round takes several steps. If a step is rolled back, the next round handles its groups.
  const round = (state.expiry ??= newRound(state));
  for (let checked = 0; checked < GROUPS_PER_STEP; checked++) {
    const groupId = round.groupIds.pop();
    if (groupId === undefined) {
      state.expiry = undefined;
      if (round.overdue.size > 0) step.report({ event: "offsets overdue", partitions: [...round.overdue.values()] });
      return step.scheduleIn(expireOffsetsKey, state.config.offsetsRetentionCheckIntervalMs);
    }
    const found = findGroup(state, groupId);
    if (found === undefined) continue;
    const before = step.recordCount;
    const { keepsRetainedOffsets } = state.config;
    const lacksRoom = keepsRetainedOffsets && state.cluster.isCrowded?.(groupId) === true;
    const outcome = expireOffsetsOf(state, found, keepsRetainedOffsets && !lacksRoom ? round : undefined, step);
    if (step.recordCount > before) {
      const event = lacksRoom ? "offsets expired to make room" : "offsets expired";
      step.report({ event, groupId, count: step.recordCount - before });
    }
    if (outcome === "full") round.groupIds.push(groupId);
    else if (outcome === "none left") forgetEmpty(found, step);
    if (step.recordCount >= TOMBSTONES_PER_STEP) break;
  }
  step.scheduleIn(expireOffsetsKey, 0);
}

/** Starts a round that knows the ranges of the partitions with overdue offsets. */
export function expireOverdueOffsets(
  state: GroupState,
  call: CallId,
  { ranges }: GroupCalls["expireOverdueOffsets"]["ask"],
  step: Step,
): void {
  state.expiry = newRound(state, ranges);
  step.scheduleIn(expireOffsetsKey, 0);
  step.answer("expireOverdueOffsets", call, null);
}

function newRound(state: GroupState, ranges?: readonly LogRange[]): ExpiryRound {
  return {
    groupIds: allGroupTypes.flatMap((type) => [...type.groupsIn(state).keys()]).reverse(),
    ranges: ranges && new Map(ranges.map((range) => [`${range.topic}-${range.partition}`, range])),
    overdue: new Map(),
  };
}

/** Whether the group could continue in the topic, or that is not known. */
function mayContinue(
  state: GroupState,
  { ranges, overdue }: ExpiryRound,
  topic: string,
  offsets: Iterable<readonly [number, CommittedOffset]>,
): boolean {
  const partitionCount = state.cluster.topic(topic)?.partitionCount ?? 0;
  let isPossible = false;
  for (const [partition, { offset }] of offsets) {
    if (partition >= partitionCount) continue;
    const name = `${topic}-${partition}`;
    if (ranges === undefined && !overdue.has(name)) overdue.set(name, { topic, partition });
    const range = ranges?.get(name);
    // Below the start, `auto.offset.reset` applies anyway. At the end, it could make the group repeat all records.
    isPossible ||= range === undefined || (range.start <= offset && range.start < range.end);
  }
  return isPossible;
}

/** Deletes a group that has neither members nor offsets. */
function forgetEmpty({ type, group }: TypedGroup, step: Step): void {
  if (type.mayExpire(group)) for (const record of type.tombstonesOf(group)) step.record(record);
}

/**
 * Deletes a group's expired offsets, and reports whether any are left. `full` means that the step has no room for more
 * tombstones. Without `round`, the time alone decides.
 */
function expireOffsetsOf(
  state: GroupState,
  { type, group }: TypedGroup,
  round: ExpiryRound | undefined,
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
    let isKept: boolean | undefined;
    for (const [partition, committed] of partitions) {
      const idleMs = step.nowMs - Math.max(retentionStartMsOf(committed), offsetsKeptSinceMs);
      const expired =
        committed.expireTimestampMs === -1
          ? idleMs >= state.config.offsetsRetentionMs &&
            !(isKept ??= round !== undefined && mayContinue(state, round, topic, partitions))
          : step.nowMs >= committed.expireTimestampMs;
      if (!expired || state.pending.has(groupId, topic, partition)) hasOffsetsLeft = true;
      else if (step.recordCount >= TOMBSTONES_PER_STEP) return "full";
      else step.record({ kind: "offset", groupId, topic, partition, value: null });
    }
  }
  return hasOffsetsLeft ? "some left" : "none left";
}
