// The checks of a StreamsGroupHeartbeat. None of them changes the state.
import { KafkaError, type KafkaErrorCode } from "@moldau/base";
import type { StreamsGroupHeartbeatRequest } from "@moldau/protocol";
import { JOIN_EPOCH, STATIC_LEAVE_EPOCH } from "../consumer/consumer-member";
import type { ConfiguredTopology } from "./configure-topology";
import type { StreamsGroup } from "./streams-group";
import type { CurrentAssignment, StreamsMember } from "./streams-member";
import { countTasks, parseTaskId, someTask, type TaskIds, type Tasks, taskRoles } from "./tasks";
import { SUBTOPOLOGY_ID_MAX, TASKS_MAX, topologyProblem } from "./topology";

type Body = StreamsGroupHeartbeatRequest;

/** An error and its message for the client. */
export interface Rejection {
  readonly errorCode: KafkaErrorCode;
  readonly errorMessage: string;
}

/** The length is limited because the group stores the process id again for each running task. Kafka Streams sends a UUID. */
const PROCESS_ID_MAX = 255;

export const invalidRequest = (errorMessage: string): Rejection => ({
  errorCode: KafkaError.INVALID_REQUEST,
  errorMessage,
});

/** Checks the fields of the request, independent of the group. */
export function checkBody(body: Body): Rejection | undefined {
  const { memberEpoch, topology } = body;
  const taskLists = [body.activeTasks, body.standbyTasks, body.warmupTasks];
  if (topology?.subtopologies.some(({ sourceTopicRegex }) => sourceTopicRegex.length > 0)) {
    return invalidRequest("Regular expressions for source topics are not supported; use group.protocol=classic.");
  }
  if (body.memberId === "") return invalidRequest("The member id must not be empty.");
  if (body.groupId === "") return invalidRequest("The group id must not be empty.");
  if (body.instanceId === "") return invalidRequest("The instance id must not be empty.");
  if (body.rackId === "") return invalidRequest("The rack id must not be empty.");
  if ((body.processId?.length ?? 0) > PROCESS_ID_MAX) {
    return invalidRequest(`The process id is longer than ${PROCESS_ID_MAX} characters.`);
  }
  if (memberEpoch < STATIC_LEAVE_EPOCH) return invalidRequest(`The member epoch ${memberEpoch} is invalid.`);
  if (memberEpoch === STATIC_LEAVE_EPOCH && body.instanceId === null) {
    return invalidRequest("Epoch -2 is for static members only; the instance id is missing.");
  }
  if (memberEpoch !== JOIN_EPOCH) {
    if (taskLists.includes(null) && taskLists.some((list) => list !== null)) {
      return invalidRequest("A member must report its active, standby and warm-up tasks together.");
    }
    if (topology !== null) return invalidRequest("Only a member that joins may send a topology.");
    return checkReportSize(taskLists.flatMap((list) => list ?? []));
  }
  if (body.rebalanceTimeoutMs === -1) return invalidRequest("A member that joins must have a rebalance timeout.");
  if (taskLists.some((list) => list?.length !== 0)) return invalidRequest("A member that joins must not have tasks.");
  if (topology === null) return invalidRequest("A member that joins must send its topology.");
  const errorMessage = topologyProblem(topology);
  return errorMessage === undefined ? undefined : { errorCode: KafkaError.STREAMS_INVALID_TOPOLOGY, errorMessage };
}

/**
 * Limits the reported tasks. A task takes only four bytes in the request, but its id in memory repeats the id of its
 * subtopology.
 */
function checkReportSize(report: readonly TaskIds[]): Rejection | undefined {
  if (report.some(({ subtopologyId }) => subtopologyId.length > SUBTOPOLOGY_ID_MAX)) {
    return invalidRequest(`A subtopology id is longer than ${SUBTOPOLOGY_ID_MAX} characters.`);
  }
  const count = report.reduce((sum, { partitions }) => sum + partitions.length, 0);
  return count > TASKS_MAX
    ? invalidRequest(`The member reports ${count} tasks; the maximum is ${TASKS_MAX}.`)
    : undefined;
}

/** Finds the member that sent a request other than a join. */
export function findMember(group: StreamsGroup, { groupId, memberId, instanceId }: Body): StreamsMember | Rejection {
  const member = instanceId === null ? group.members.get(memberId) : group.staticMember(instanceId);
  if (member === undefined) {
    const who = instanceId === null ? `member ${memberId}` : `static member ${instanceId}`;
    return { errorCode: KafkaError.UNKNOWN_MEMBER_ID, errorMessage: `Group ${groupId} has no ${who}.` };
  }
  if (member.memberId === memberId) return member;
  const errorMessage = `Instance ${instanceId} belongs to member ${member.memberId}.`;
  return { errorCode: KafkaError.FENCED_INSTANCE_ID, errorMessage };
}

/** Checks whether a member may join. It may replace a static member only after that member has left. */
export function checkJoin(group: StreamsGroup, { memberId, instanceId }: Body, maxSize: number): Rejection | undefined {
  const former = instanceId === null ? undefined : group.staticMember(instanceId);
  if (former === undefined) {
    if (group.members.has(memberId) || group.members.size < maxSize) return undefined;
    const errorMessage = `The group already has the maximum of ${maxSize} members.`;
    return { errorCode: KafkaError.GROUP_MAX_SIZE_REACHED, errorMessage };
  }
  if (former.memberId === memberId) return undefined;
  if (group.members.has(memberId)) return invalidRequest(`Member ${memberId} cannot change its instance id.`);
  if (former.current.memberEpoch === STATIC_LEAVE_EPOCH) return undefined;
  const errorMessage = `Instance ${instanceId} is in use by member ${former.memberId}, which has not left.`;
  return { errorCode: KafkaError.UNRELEASED_INSTANCE_ID, errorMessage };
}

/**
 * Accepts the member's current epoch. The previous epoch is accepted if the member owns only tasks that are assigned to
 * it, or standbys that have become active, because the response with the current epoch may have been lost.
 */
export function checkEpoch(
  { memberId, current }: StreamsMember,
  epoch: number,
  owned: Tasks | null,
): Rejection | undefined {
  const isPrevious = epoch < current.memberEpoch && epoch === current.previousMemberEpoch;
  const isAccepted = epoch === current.memberEpoch || (isPrevious && ownsOnlyAssigned(owned, current));
  // A state that this release does not know was written by a later one. Such a member must first close all its tasks.
  const mustCloseTasks = current.state === "Unknown" && (owned === null || countTasks(owned) !== 0);
  if (isAccepted && !mustCloseTasks) return undefined;
  return {
    errorCode: KafkaError.FENCED_MEMBER_EPOCH,
    errorMessage: `Member ${memberId} is at epoch ${current.memberEpoch}, not ${epoch}. It must close its tasks and join again.`,
  };
}

function ownsOnlyAssigned(owned: Tasks | null, { assigned }: CurrentAssignment): boolean {
  return owned !== null && !someTask(owned, (task, role) => !assigned[role].has(task) && !assigned.active.has(task));
}

/**
 * Rejects a reported task that does not exist in the topology. A task that the member was given stays valid, even if its
 * topic was recreated with fewer partitions.
 */
export function checkOwnedTasks(
  owned: Tasks,
  { assigned, pendingRevocation }: CurrentAssignment,
  { problem, taskCounts }: ConfiguredTopology,
): Rejection | undefined {
  if (problem !== undefined) return undefined;
  for (const role of taskRoles) {
    for (const task of owned[role]) {
      if (assigned[role].has(task) || pendingRevocation[role].has(task)) continue;
      const { subtopologyId, partition } = parseTaskId(task);
      if (partition >= 0 && partition < (taskCounts.get(subtopologyId) ?? 0)) continue;
      return invalidRequest(`Task ${task} does not exist in the topology.`);
    }
  }
  return undefined;
}
