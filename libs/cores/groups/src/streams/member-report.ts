// Stores what a valid heartbeat reports about its member. A field that is null has not changed.
import type { StreamsGroupHeartbeatRequest } from "@moldau/protocol";
import { JOIN_EPOCH } from "../consumer/consumer-member";
import { recordAndApply } from "../consumer/record-and-apply";
import type { GroupState } from "../group-state";
import type { Step } from "../step";
import type { ConfiguredTopology } from "./configure-topology";
import type { StreamsCalls } from "./streams-calls";
import type { StreamsGroup } from "./streams-group";
import { copyMetadata, type MemberMetadata, NEW_METADATA } from "./streams-member";
import { type TaskId, taskId } from "./tasks";

type Body = StreamsGroupHeartbeatRequest;

/** Returns the reason for a rebalance if the member is new, or if a change matters to the assignor. */
export function recordMetadata(
  state: GroupState,
  group: StreamsGroup,
  { body, caller }: StreamsCalls["streamsHeartbeat"]["ask"],
  step: Step,
): string | undefined {
  const { groupId, memberId } = body;
  const known = group.members.get(memberId)?.metadata;
  const before = known ?? NEW_METADATA;
  const value = copyMetadata({
    instanceId: body.instanceId ?? before.instanceId,
    rackId: body.rackId ?? before.rackId,
    clientId: caller.clientId,
    clientHost: caller.clientHost,
    rebalanceTimeoutMs: body.rebalanceTimeoutMs === -1 ? before.rebalanceTimeoutMs : body.rebalanceTimeoutMs,
    topologyEpoch: body.topology?.epoch ?? before.topologyEpoch,
    processId: body.processId ?? before.processId,
    userEndpoint: body.userEndpoint ?? (body.memberEpoch === JOIN_EPOCH ? null : before.userEndpoint),
    clientTags: body.clientTags ?? before.clientTags,
  });
  if (JSON.stringify(value) === JSON.stringify(known)) return undefined;
  recordAndApply(state, step, { kind: "streams member", groupId, memberId, value });
  if (known === undefined) return `member ${memberId} joins`;
  return placementOf(known) === placementOf(value) ? undefined : `member ${memberId} has another process, rack or tags`;
}

function placementOf({ processId, rackId, clientTags, topologyEpoch }: MemberMetadata): string {
  return JSON.stringify([processId, rackId, clientTags, topologyEpoch]);
}

/** Stores the task offsets that a member reports. Only the offsets of existing tasks are kept, which bounds their memory. */
export function recordTaskOffsets(group: StreamsGroup, body: Body, { taskCounts }: ConfiguredTopology): void {
  if (body.taskOffsets === null && body.taskEndOffsets === null) return;
  const byTask = (reported: Body["taskOffsets"], before: ReadonlyMap<TaskId, number> = new Map()) => {
    if (reported === null) return before;
    const offsets = new Map<TaskId, number>();
    for (const { subtopologyId, partition, offset } of reported) {
      const exists = partition >= 0 && partition < (taskCounts.get(subtopologyId) ?? 0);
      if (exists) offsets.set(taskId(subtopologyId, partition), offset);
    }
    return offsets;
  };
  const before = group.taskOffsets.get(body.memberId);
  group.taskOffsets.set(body.memberId, {
    offsets: byTask(body.taskOffsets, before?.offsets),
    endOffsets: byTask(body.taskEndOffsets, before?.endOffsets),
  });
}
