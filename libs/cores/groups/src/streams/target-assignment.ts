import { recordAndApply } from "../consumer/record-and-apply";
import type { GroupState } from "../group-state";
import type { Step } from "../step";
import { assignSticky } from "./sticky-assignor";
import type { StreamsGroup } from "./streams-group";
import type { GroupEpoch } from "./streams-record";
import { assignmentConfigsOf, type StreamsSettings } from "./streams-settings";
import { sameTasks } from "./tasks";

export const ASSIGNOR_NAME = "sticky";

/** Raises the group's epoch if `memberChange` names a change, or if the topics or the settings have changed. */
export function refreshEpoch(
  state: GroupState,
  group: StreamsGroup,
  { memberChange, settings }: { memberChange: string | undefined; settings: StreamsSettings },
  step: Step,
): void {
  const { metadataHash, problem } = group.configured(state.cluster);
  const validatedTopologyEpoch = problem === undefined ? group.topology.epoch : -1;
  const assignmentConfigs = assignmentConfigsOf(settings);
  const known = group.groupEpoch;
  let reason = memberChange;
  if (metadataHash !== known.metadataHash || validatedTopologyEpoch !== known.validatedTopologyEpoch) {
    reason ??= problem?.statusDetail ?? "the topics of the topology have changed";
  }
  if (JSON.stringify(assignmentConfigs) !== JSON.stringify(known.assignmentConfigs)) {
    reason ??= "the settings for standby tasks have changed";
  }
  if (reason === undefined) return;
  raiseEpoch(state, group, { reason, metadataHash, validatedTopologyEpoch, assignmentConfigs }, step);
}

export function raiseEpoch(
  state: GroupState,
  group: StreamsGroup,
  { reason, ...changes }: { reason: string } & Partial<GroupEpoch>,
  step: Step,
): void {
  const { groupId, soft } = group;
  const { epoch } = group.groupEpoch;
  const value = { ...group.groupEpoch, ...changes, epoch: epoch + 1 };
  recordAndApply(state, step, { kind: "streams group", groupId, value });
  if (group.members.size === 0) return step.report({ event: "group is empty", groupId, generation: epoch + 1 });
  step.report({ event: "rebalance started", groupId, generation: epoch, reason });
  if (soft.value.rebalance === null) soft.value = { ...soft.value, rebalance: { reason, startedAtMs: step.nowMs } };
}

/** Computes the target assignment for the group's epoch, and records what changed. It is empty unless the topology is ready. */
export function updateTargetAssignment(
  state: GroupState,
  group: StreamsGroup,
  { numStandbyReplicas, rackAwareAssignmentTags }: StreamsSettings,
  step: Step,
): void {
  const { groupId } = group;
  const { taskCounts } = group.configured(state.cluster);
  const targets = assignSticky({
    members: [...group.members.values()].map(({ memberId, metadata: { processId, clientTags } }) => ({
      memberId,
      processId,
      clientTags,
      previous: group.targetOf(memberId),
      taskOffsets: group.taskOffsets.get(memberId)?.offsets ?? new Map<string, number>(),
    })),
    subtopologies: group.topology.subtopologies.map(({ subtopologyId, stateChangelogTopics }) => ({
      subtopologyId,
      taskCount: taskCounts.get(subtopologyId) ?? 0,
      isStateful: stateChangelogTopics.length > 0,
    })),
    numStandbyReplicas,
    rackAwareAssignmentTags,
  });
  for (const [memberId, value] of targets) {
    const before = group.target.get(memberId);
    if (before !== undefined && sameTasks(before, value)) continue;
    recordAndApply(state, step, { kind: "streams target", groupId, memberId, value });
  }
  const value = { epoch: group.groupEpoch.epoch, timestampMs: step.nowMs };
  recordAndApply(state, step, { kind: "streams target epoch", groupId, value });
}

/** Reports the end of a rebalance once all members have reached their targets. */
export function reportIfStable(group: StreamsGroup, step: Step): void {
  const { rebalance } = group.soft.value;
  if (rebalance === null || group.state !== "Stable") return;
  group.soft.value = { ...group.soft.value, rebalance: null };
  step.report({
    event: "rebalance completed",
    groupId: group.groupId,
    generation: group.targetEpoch,
    memberCount: group.members.size,
    reason: rebalance.reason,
    tookMs: step.nowMs - rebalance.startedAtMs,
    protocol: ASSIGNOR_NAME,
  });
}
