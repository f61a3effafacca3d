// The assignor `sticky`. Its priorities are, in this order:
// 1. The members' numbers of active tasks differ by at most one.
// 2. An active task stays with its member, or else moves to a process that has its state.
// 3. The replicas of a task are in different processes, and differ in as many of the rack-aware tags as possible.
// 4. Standby tasks stay where their state is, as far as the members' total numbers of tasks stay balanced.
// Source: the goals of Kafka's StickyTaskAssignor (KIP-1071) and of KIP-708.
import type { KeyValue } from "./streams-member";
import { type TaskId, taskId, type Tasks } from "./tasks";

export interface AssignorMember {
  readonly memberId: string;
  readonly processId: string;
  readonly clientTags: readonly KeyValue[];
  /** The member's previous target. */
  readonly previous: Tasks;
  /** How much state of each task the member has reported on its disk. */
  readonly taskOffsets: ReadonlyMap<TaskId, number>;
}

export interface AssignorInput {
  readonly members: readonly AssignorMember[];
  readonly subtopologies: readonly { subtopologyId: string; taskCount: number; isStateful: boolean }[];
  readonly numStandbyReplicas: number;
  readonly rackAwareAssignmentTags: readonly string[];
}

interface Process {
  readonly members: Member[];
  /** The values of the rack-aware tags. */
  readonly tags: readonly (string | undefined)[];
  readonly tasks: Set<TaskId>;
}

interface Member {
  readonly input: AssignorMember;
  readonly process: Process;
  readonly active: Set<TaskId>;
  readonly standby: Set<TaskId>;
}

interface Task {
  readonly id: TaskId;
  readonly partition: number;
  readonly isStateful: boolean;
  /** Members that have its state, the most current first: active, standby, then by reported offset. */
  readonly holders: Member[];
  /** The processes that it is assigned to, the active one first. */
  readonly replicas: Process[];
}

/** Returns the target of each member, by member id. */
export function assignSticky(input: AssignorInput): Map<string, Tasks> {
  const { members, processes } = processesOf(input);
  if (members.length === 0) return new Map();
  const tasks = tasksOf(input, members);
  assignActive(tasks, { members, processes });
  const standbys = Math.min(input.numStandbyReplicas, processes.length - 1);
  const stateful = tasks.filter(({ isStateful }) => isStateful);
  const quota = Math.ceil((tasks.length + stateful.length * standbys) / members.length);
  if (standbys > 0) assignStandbys(stateful, processes, { replicas: 1 + standbys, quota });
  return new Map(members.map(({ input, active, standby }) => [input.memberId, { active, standby, warmup: new Set() }]));
}

/** Creates the assignor's mutable members, and groups them by process. A member is one thread of a Streams process. */
function processesOf({ members: inputs, rackAwareAssignmentTags }: AssignorInput) {
  const processes = new Map<string, Process>();
  const members = [...inputs]
    .sort((a, b) => (a.memberId < b.memberId ? -1 : 1))
    .map((each) => {
      const tags = rackAwareAssignmentTags.map((tag) => each.clientTags.find(({ key }) => key === tag)?.value);
      const process = processes.get(each.processId) ?? { members: [], tags, tasks: new Set<TaskId>() };
      processes.set(each.processId, process);
      const member: Member = { input: each, process, active: new Set(), standby: new Set() };
      process.members.push(member);
      return member;
    });
  return { members, processes: [...processes.values()] };
}

/** Returns the tasks in the order of the subtopologies. */
function tasksOf({ subtopologies }: AssignorInput, members: readonly Member[]): Task[] {
  const tasks = new Map<TaskId, Task>();
  for (const { subtopologyId, taskCount, isStateful } of subtopologies) {
    for (let partition = 0; partition < taskCount; partition++) {
      const id = taskId(subtopologyId, partition);
      tasks.set(id, { id, partition, isStateful, holders: [], replicas: [] });
    }
  }
  for (const member of members) {
    const { previous, taskOffsets } = member.input;
    for (const id of new Set([...previous.active, ...previous.standby, ...taskOffsets.keys()])) {
      tasks.get(id)?.holders.push(member);
    }
  }
  for (const { id, holders } of tasks.values()) {
    const rank = ({ input: { previous } }: Member) => {
      if (previous.active.has(id)) return 2;
      return previous.standby.has(id) ? 1 : 0;
    };
    const offset = ({ input }: Member) => input.taskOffsets.get(id) ?? 0;
    holders.sort((a, b) => rank(b) - rank(a) || offset(b) - offset(a));
  }
  return [...tasks.values()];
}

/**
 * Assigns each active task in three passes: to its previous member, to a process that has its state, or to the least loaded
 * process. The first passes go in the order of partitions, so that a member with too many tasks gives up some of each
 * subtopology. The last goes in the order of subtopologies, which spreads each subtopology over the processes.
 */
function assignActive(
  tasks: readonly Task[],
  { members, processes }: { members: readonly Member[]; processes: readonly Process[] },
): void {
  const quota = Math.floor(tasks.length / members.length);
  let extraTasks = tasks.length % members.length;
  const hasRoom = ({ active }: Member) => active.size < quota || (active.size === quota && extraTasks > 0);
  const place = (task: Task, member: Member | undefined) => {
    if (member === undefined) return;
    if (member.active.size === quota) extraTasks--;
    assign(task, member, "active");
  };
  const unassigned = (list: readonly Task[]) => list.filter(({ replicas }) => replicas.length === 0);
  const memberWithRoom = (process: Process) => leastBy(process.members.filter(hasRoom), loadOf);

  const byPartition = [...tasks].sort((a, b) => a.partition - b.partition);
  for (const task of byPartition) {
    const [previous] = task.holders;
    if (previous?.input.previous.active.has(task.id) && hasRoom(previous)) place(task, previous);
  }
  for (const task of unassigned(byPartition)) {
    // The threads of a process share its state directory.
    const holder = task.holders.find(({ process }) => process.members.some(hasRoom));
    if (holder !== undefined) place(task, hasRoom(holder) ? holder : memberWithRoom(holder.process));
  }
  for (const task of unassigned(tasks)) {
    const withRoom = processes.filter((process) => process.members.some(hasRoom));
    place(task, memberWithRoom(leastBy(withRoom, averageLoadOf)!));
  }
}

/**
 * Gives each task `replicas` replicas, counting the active one. First, members that have a task's state keep it as a standby,
 * as long as they have fewer than `quota` tasks. The remaining standbys go to the least loaded processes.
 */
function assignStandbys(
  tasks: readonly Task[],
  processes: readonly Process[],
  { replicas, quota }: { replicas: number; quota: number },
): void {
  for (const task of tasks) {
    while (task.replicas.length < replicas) {
      const allowed = mostDiverse(task, processes);
      const holder = task.holders.find((member) => loadOf(member) < quota && allowed.includes(member.process));
      if (holder === undefined) break;
      assign(task, holder, "standby");
    }
  }
  for (const task of tasks) {
    while (task.replicas.length < replicas) {
      const allowed = mostDiverse(task, processes);
      // Among equally loaded processes, the first one wins.
      const withState = task.holders.map(({ process }) => process).filter((process) => allowed.includes(process));
      const process = leastBy([...withState, ...allowed], averageLoadOf)!;
      assign(task, leastBy(process.members, loadOf)!, "standby");
    }
  }
}

/** The processes without the task whose tags have the most values that none of its replicas has. */
function mostDiverse({ id, replicas }: Task, processes: readonly Process[]): Process[] {
  const candidates = processes.filter(({ tasks }) => !tasks.has(id));
  const newValues = ({ tags }: Process) =>
    tags.filter((value, index) => value !== undefined && replicas.every((other) => other.tags[index] !== value)).length;
  const most = candidates.reduce((count, process) => Math.max(count, newValues(process)), 0);
  return most === 0 ? candidates : candidates.filter((process) => newValues(process) === most);
}

function assign(task: Task, member: Member, role: "active" | "standby"): void {
  member[role].add(task.id);
  member.process.tasks.add(task.id);
  task.replicas.push(member.process);
}

function loadOf({ active, standby }: Member): number {
  return active.size + standby.size;
}

function averageLoadOf({ tasks, members }: Process): number {
  return tasks.size / members.length;
}

function leastBy<T>(items: readonly T[], measure: (item: T) => number): T | undefined {
  let least = items[0];
  for (const item of items) if (measure(item) < measure(least!)) least = item;
  return least;
}
