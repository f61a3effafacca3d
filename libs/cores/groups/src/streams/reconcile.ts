import type { StreamsGroup } from "./streams-group";
import { type CurrentAssignment, isReconciledTo, type StreamsMember } from "./streams-member";
import { countTasks, filterTasks, NO_TASKS, sameTasks, someTask, type Tasks } from "./tasks";

/**
 * Takes a member one step towards its target, and returns `member.current` itself if it cannot move. `owned` has the
 * tasks that the member reports, or is null if they have not changed.
 *
 * - Stable → UnrevokedTasks, if the target lacks some of its tasks. The member keeps its epoch.
 * - UnrevokedTasks → any state, once the member reports that it has closed these tasks.
 * - Stable → UnreleasedTasks, if other members still run some tasks of its target. It gets the target's epoch.
 * - UnreleasedTasks → Stable, once they have revoked them.
 *
 * Source: CurrentAssignmentBuilder (KIP-1071). Unlike in Kafka, a member does not wait for itself: it gets an active
 * task in response to the heartbeat that reports the revocation of its standby task, not one interval later.
 */
export function reconcile(group: StreamsGroup, member: StreamsMember, owned: Tasks | null): CurrentAssignment {
  const { current } = member;
  if (isReconciledTo(current, group.targetEpoch)) return current;
  if (current.state === "UnrevokedTasks") {
    if (mayOwn(owned, current.pendingRevocation)) return current;
    return advance(group, member, current.memberEpoch + 1, owned);
  }
  const next = advance(group, member, current.memberEpoch, owned);
  const isStillWaiting =
    next.state === current.state &&
    next.memberEpoch === current.memberEpoch &&
    sameTasks(next.assigned, current.assigned);
  return isStillWaiting ? current : next;
}

function advance(group: StreamsGroup, member: StreamsMember, epoch: number, owned: Tasks | null): CurrentAssignment {
  const { current } = member;
  const target = group.targetOf(member.memberId);
  const previousMemberEpoch = current.memberEpoch;
  const revoked = filterTasks(current.assigned, (task, role) => !target[role].has(task));
  if (mayOwn(owned, revoked)) {
    return {
      memberEpoch: epoch,
      previousMemberEpoch,
      state: "UnrevokedTasks",
      assigned: filterTasks(current.assigned, (task, role) => target[role].has(task)),
      pendingRevocation: revoked,
      assignmentEpochs: new Map([...current.assignmentEpochs].filter(([task]) => current.assigned.active.has(task))),
    };
  }
  const assigned = filterTasks(
    target,
    (task, role) => current.assigned[role].has(task) || group.owners.isFreeFor(member, task, role),
  );
  const epochOf = (task: string) =>
    current.assigned.active.has(task) ? current.assignmentEpochs.get(task)! : group.targetEpoch;
  return {
    memberEpoch: group.targetEpoch,
    previousMemberEpoch,
    state: countTasks(assigned) < countTasks(target) ? "UnreleasedTasks" : "Stable",
    assigned,
    pendingRevocation: NO_TASKS,
    assignmentEpochs: new Map([...assigned.active].map((task) => [task, epochOf(task)])),
  };
}

/** A member that does not report its tasks may own any. */
function mayOwn(owned: Tasks | null, tasks: Tasks): boolean {
  return someTask(tasks, (task, role) => owned === null || owned[role].has(task));
}
