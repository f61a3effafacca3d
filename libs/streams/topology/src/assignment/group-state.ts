// What the members of a group report to their leader, and what the leader derives from it.

/** `TOPOLOGY/SUBTOPOLOGY_PARTITION`, such as `orders/1_4`. */
export type TaskKey = string;

export function taskKey(topology: string, taskId: string): TaskKey {
  return `${topology}/${taskId}`;
}

export interface TopologyOutline {
  readonly name: string;
  /** Equal for two members only if each task id means the same input partitions to both. */
  readonly version: string;
  readonly subtopologies: readonly { readonly id: number; readonly tasks: number; readonly hasChangelog: boolean }[];
}

export interface MemberState {
  readonly memberId: string;
  /** The topologies that the member can run. */
  readonly topologies: readonly TopologyOutline[];
  /** The tasks that the member continues to run during the rebalance. */
  readonly active: readonly TaskKey[];
  readonly standby: readonly TaskKey[];
  /**
   * The standby tasks that are within the acceptable lag of their changelogs. Offset sums cannot show this for a busy task, because the
   * members join at different times, and the owner continues to write meanwhile.
   */
  readonly caughtUp?: readonly TaskKey[];
  /** The sum of the changelog offsets of each task with local state. */
  readonly offsetSums: Readonly<Record<TaskKey, number>>;
}

export interface GroupTask {
  readonly key: TaskKey;
  readonly subtopology: string;
  readonly hasChangelog: boolean;
  /** The members that can run it. */
  readonly candidates: readonly MemberState[];
  readonly owner: MemberState | undefined;
  /** The most advanced known state. The owner's is the end of the changelog, so the leader needs no request to compute lags. */
  readonly offsetSum: number;
}

/**
 * Chooses one version of each topology, because tasks of two versions could read the same partition. During a rolling upgrade the
 * version that is running continues until its last member has left.
 */
export function chooseVersions(members: readonly MemberState[]): Map<string, TopologyOutline> {
  const best = new Map<string, { outline: TopologyOutline; isRunning: boolean }>();
  for (const member of members) {
    const running = new Set(member.active.map((key) => key.slice(0, key.lastIndexOf("/"))));
    for (const outline of member.topologies) {
      const isRunning = running.has(outline.name);
      const other = best.get(outline.name);
      if (other === undefined || (isRunning && !other.isRunning)) best.set(outline.name, { outline, isRunning });
    }
  }
  return new Map([...best].map(([name, { outline }]) => [name, outline]));
}

export function tasksOf(members: readonly MemberState[], topologies: Iterable<TopologyOutline>): GroupTask[] {
  const owners = new Map(members.flatMap((member) => member.active.map((key) => [key, member] as const)));
  const tasks: GroupTask[] = [];
  for (const { name, version, subtopologies } of topologies) {
    const candidates = members.filter((member) =>
      member.topologies.some((other) => other.name === name && other.version === version),
    );
    for (const { id, tasks: count, hasChangelog } of subtopologies) {
      for (let partition = 0; partition < count; partition++) {
        const key = taskKey(name, `${id}_${partition}`);
        const owner = owners.get(key);
        const sums = (owner === undefined ? candidates : [owner]).map(({ offsetSums }) => offsetSums[key] ?? 0);
        const offsetSum = hasChangelog ? Math.max(...sums) : 0;
        tasks.push({ key, subtopology: `${name}/${id}`, hasChangelog, candidates, owner, offsetSum });
      }
    }
  }
  return tasks;
}

/** How many changelog offsets the member would have to restore. */
export function lagOf(task: GroupTask, member: MemberState): number {
  return Math.max(0, task.offsetSum - (member.offsetSums[task.key] ?? 0));
}
