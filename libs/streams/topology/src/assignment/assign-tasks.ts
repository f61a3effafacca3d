// Assigns tasks to the members of a group. Sources: KIP-429 (cooperative rebalancing), KIP-441 (warm-up replicas).
//
// 1. A task stays with its owner. A task without one goes to a member whose state has caught up.
// 2. Tasks move from busy members to idle ones until no move improves the balance.
// 3. A move to a member whose state lags is only prepared, with a warm-up replica. That member starts a rebalance when it has caught up.
// 4. A task that leaves its owner is active nowhere for one generation. The owner commits, closes it, and starts a rebalance.
import {
  chooseVersions,
  type GroupTask,
  lagOf,
  type MemberState,
  type TaskKey,
  tasksOf,
  type TopologyOutline,
} from "./group-state";

export interface AssignmentRules {
  readonly standbyReplicas: number;
  /** State that lags by no more offsets than this counts as caught up. */
  readonly acceptableRecoveryLag: number;
  /** The limit for the whole group. */
  readonly warmupReplicasMax: number;
}

export interface MemberTasks {
  readonly active: TaskKey[];
  /** Includes the warm-up replicas. */
  readonly standby: TaskKey[];
  readonly warmup: TaskKey[];
}

export interface GroupAssignment {
  readonly members: ReadonlyMap<string, MemberTasks>;
  readonly topologies: ReadonlyMap<string, TopologyOutline>;
  /** The tasks that their owners must release before the next generation assigns them. */
  readonly inTransit: readonly TaskKey[];
}

/**
 * Computes the next generation's assignment. `placement` has the balanced target of each task. `hosts` has where the task
 * runs now, which is its target only if that member's state has caught up.
 */
export function assignTasks(unordered: readonly MemberState[], rules: AssignmentRules): GroupAssignment {
  const members = unordered.toSorted((a, b) => (a.memberId < b.memberId ? -1 : 1));
  const topologies = chooseVersions(members);
  const tasks = tasksOf(members, topologies.values());
  const excessLag: Lag = (task, member) =>
    member.caughtUp?.includes(task.key) ? 0 : Math.max(0, lagOf(task, member) - rules.acceptableRecoveryLag);
  const placement = placeTasks(members, tasks, excessLag);
  const hosts = new Map(placement.hosts);
  balance(members, placement, excessLag);

  const result = new Map<string, MemberTasks>(
    members.map(({ memberId }) => [memberId, { active: [], standby: [], warmup: [] }]),
  );
  const of = (member: MemberState): MemberTasks => result.get(member.memberId)!;
  const inTransit: TaskKey[] = [];
  const warmups: GroupTask[] = [];
  for (const task of tasks) {
    const target = placement.hosts.get(task)!;
    if (excessLag(task, target) === 0) hosts.set(task, target);
    else warmups.push(task);
    const host = hosts.get(task)!;
    if (task.owner === undefined || task.owner === host) of(host).active.push(task.key);
    else {
      inTransit.push(task.key);
      if (task.hasChangelog) of(host).standby.push(task.key);
    }
  }
  for (const task of tasks) {
    if (!task.hasChangelog) continue;
    const others = task.candidates.filter((member) => member !== hosts.get(task));
    for (const member of chooseStandbys(task, others, rules.standbyReplicas, (each) => of(each).standby.length)) {
      of(member).standby.push(task.key);
    }
  }
  // Warm-ups that have made the most progress keep their place within the limit.
  const lagAtTarget = (task: GroupTask): number => lagOf(task, placement.hosts.get(task)!);
  for (const task of warmups.sort((a, b) => lagAtTarget(a) - lagAtTarget(b)).slice(0, rules.warmupReplicasMax)) {
    const { standby, warmup } = of(placement.hosts.get(task)!);
    warmup.push(task.key);
    if (!standby.includes(task.key)) standby.push(task.key);
  }
  return { members: result, topologies, inTransit };
}

/** The part of a member's lag that exceeds the acceptable one. */
type Lag = (task: GroupTask, member: MemberState) => number;

class Placement {
  readonly hosts = new Map<GroupTask, MemberState>();
  private readonly byMember: Map<MemberState, { tasks: Set<GroupTask>; bySubtopology: Map<string, number> }>;

  constructor(members: readonly MemberState[]) {
    this.byMember = new Map(members.map((member) => [member, { tasks: new Set(), bySubtopology: new Map() }]));
  }

  put(task: GroupTask, member: MemberState): void {
    const before = this.hosts.get(task);
    if (before !== undefined) {
      this.tasksOf(before).delete(task);
      this.byMember.get(before)!.bySubtopology.set(task.subtopology, this.siblings(task, before) - 1);
    }
    this.hosts.set(task, member);
    this.tasksOf(member).add(task);
    this.byMember.get(member)!.bySubtopology.set(task.subtopology, this.siblings(task, member) + 1);
  }

  tasksOf(member: MemberState): Set<GroupTask> {
    return this.byMember.get(member)!.tasks;
  }

  load(member: MemberState): number {
    return this.tasksOf(member).size;
  }

  /** How many tasks of this task's subtopology the member has. Subtopologies differ in cost, so each should be spread. */
  siblings(task: GroupTask, member: MemberState): number {
    return this.byMember.get(member)!.bySubtopology.get(task.subtopology) ?? 0;
  }
}

/** Leaves each task with its owner, and gives the others to the least loaded member whose state has caught up. */
function placeTasks(members: readonly MemberState[], tasks: readonly GroupTask[], excessLag: Lag): Placement {
  const placement = new Placement(members);
  for (const task of tasks) if (task.owner !== undefined) placement.put(task, task.owner);
  const unowned = tasks
    .filter(({ owner }) => owner === undefined)
    .map((task) => ({ task, ready: task.candidates.filter((member) => excessLag(task, member) === 0) }))
    .sort((a, b) => a.ready.length - b.ready.length);
  for (const { task, ready } of unowned) {
    const rank = (member: MemberState): number[] => [
      placement.load(member),
      placement.siblings(task, member),
      lagOf(task, member),
    ];
    placement.put(task, lowest(ready, rank)!);
  }
  return placement;
}

/** Moves tasks from busy members to idle ones. The loop ends, because each move lowers the sum of the squared loads. */
function balance(members: readonly MemberState[], placement: Placement, excessLag: Lag): void {
  const moveOne = (): boolean => {
    const byLoad = members.toSorted((a, b) => placement.load(a) - placement.load(b));
    for (const to of byLoad) {
      for (const from of byLoad.toReversed()) {
        if (placement.load(from) - placement.load(to) < 2) break;
        const movable = [...placement.tasksOf(from)].filter(({ candidates }) => candidates.includes(to));
        const task = lowest(movable, (each) => [
          placement.siblings(each, from) > placement.siblings(each, to) + 1 ? 0 : 1,
          excessLag(each, to),
          each.owner === from ? 1 : 0,
        ]);
        if (task === undefined) continue;
        placement.put(task, to);
        return true;
      }
    }
    return false;
  };
  while (moveOne());
}

function chooseStandbys(
  task: GroupTask,
  others: readonly MemberState[],
  count: number,
  loadOf: (member: MemberState) => number,
): MemberState[] {
  if (count === 0) return [];
  const rank = (member: MemberState): number[] => [
    member === task.owner || member.standby.includes(task.key) ? 0 : 1,
    lagOf(task, member),
    loadOf(member),
  ];
  return others.toSorted((a, b) => compare(rank(a), rank(b))).slice(0, count);
}

/** The first item with the lowest rank. */
function lowest<T>(items: readonly T[], rankOf: (item: T) => number[]): T | undefined {
  let best: { item: T; rank: number[] } | undefined;
  for (const item of items) {
    const rank = rankOf(item);
    if (best === undefined || compare(rank, best.rank) < 0) best = { item, rank };
  }
  return best?.item;
}

function compare(a: readonly number[], b: readonly number[]): number {
  const at = a.findIndex((value, i) => value !== b[i]);
  return at < 0 ? 0 : a[at]! - b[at]!;
}
