import type { StreamsGroup } from "./streams-group";
import { type CurrentAssignment, isReconciledTo, type StreamsMember } from "./streams-member";
import { containsTasks, filterTasks, hasTask, NO_TASKS, sameTasks, someTask, type Tasks, tasksBy } from "./tasks";

/**
 * Takes a member one step towards its target, and returns `member.current` itself if it cannot move. `owned` has the
 * tasks that the member reports, or is null if they have not changed.
 *
 * - Stable → UnrevokedTasks, if the target lacks some of its tasks. The member keeps its epoch.
 * - UnrevokedTasks → any state, once the member reports that it has closed these tasks.
 * - Stable → UnreleasedTasks, if other members still run some tasks of its target. It gets the target's epoch.
 * - UnreleasedTasks → Stable, once they have revoked them.
 *
 * A task changes between active and standby within one response, so that the client recycles its state stores instead
 * of closing them. An in-memory store would otherwise have to be restored from its changelog.
 * Source: CurrentAssignmentBuilder of Kafka 4.4 (KIP-1071).
 */
export function reconcile(group: StreamsGroup, member: StreamsMember, owned: Tasks | null): CurrentAssignment {
  const { current } = member;
  if (isReconciledTo(current, group.targetEpoch)) return current;
  if (current.state === "UnrevokedTasks") {
    if (mayStillRun(owned, current)) return current;
    return advance(group, member, current.memberEpoch + 1, owned);
  }
  const next = advance(group, member, current.memberEpoch, owned);
  const isStillWaiting =
    next.state === current.state &&
    next.memberEpoch === current.memberEpoch &&
    sameTasks(next.assigned, current.assigned);
  return isStillWaiting ? current : next;
}

/**
 * Compares the member's tasks with its target. If it must still revoke some, it gets `epoch` and no new tasks. Otherwise it
 * gets the target's epoch and the target's free tasks. `assignmentEpochs` has the epoch at which it got each active task.
 */
function advance(group: StreamsGroup, member: StreamsMember, epoch: number, owned: Tasks | null): CurrentAssignment {
  const { assigned: before, memberEpoch: previousMemberEpoch, assignmentEpochs } = member.current;
  const target = group.targetOf(member.memberId);
  // A standby that is to become active keeps running until then.
  const kept = filterTasks(before, (task, role) => target[role].has(task) || target.active.has(task));
  const demoted = [...before.active].filter((task) => target.standby.has(task));
  const revoking = {
    assigned: { ...kept, standby: new Set([...kept.standby, ...demoted]) },
    pendingRevocation: filterTasks(before, (task, role) => !kept[role].has(task)),
  };
  if (mayStillRun(owned, revoking)) {
    return {
      ...revoking,
      memberEpoch: epoch,
      previousMemberEpoch,
      state: "UnrevokedTasks",
      assignmentEpochs: new Map([...assignmentEpochs].filter(([task]) => before.active.has(task))),
    };
  }
  const granted = filterTasks(
    target,
    (task, role) => kept[role].has(task) || group.owners.isFreeFor(member, task, role),
  );
  const assigned = tasksBy((role) => [...granted[role], ...[...kept[role]].filter((task) => !hasTask(granted, task))]);
  const epochOf = (task: string) => (before.active.has(task) ? assignmentEpochs.get(task)! : group.targetEpoch);
  return {
    memberEpoch: group.targetEpoch,
    previousMemberEpoch,
    state: containsTasks(assigned, target) ? "Stable" : "UnreleasedTasks",
    assigned,
    pendingRevocation: NO_TASKS,
    assignmentEpochs: new Map([...assigned.active].map((task) => [task, epochOf(task)])),
  };
}

/**
 * Whether the member may still run a task that it has to revoke. A member that does not report its tasks may run any,
 * and one that has missed a response may run a task in its earlier role.
 */
function mayStillRun(
  owned: Tasks | null,
  { assigned, pendingRevocation }: Pick<CurrentAssignment, "assigned" | "pendingRevocation">,
): boolean {
  return someTask(pendingRevocation, (task, role) => {
    if (owned === null || owned[role].has(task)) return true;
    return hasTask(owned, task) && !hasTask(assigned, task);
  });
}
