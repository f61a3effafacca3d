import { compareText } from "@moldau/base";
/** `0_3`: the task that processes partition 3 of each input topic of subtopology 0. */
export type TaskId = string;

export const taskRoles = ["active", "standby", "warmup"] as const;
export type TaskRole = (typeof taskRoles)[number];

/** The tasks of one member. */
export type Tasks = Readonly<Record<TaskRole, ReadonlySet<TaskId>>>;

/** Tasks of one subtopology, as in requests and records. */
export interface TaskIds {
  subtopologyId: string;
  partitions: number[];
}

export type TaskLists = Record<`${TaskRole}Tasks`, TaskIds[]>;

export const NO_TASKS: Tasks = tasksBy(() => []);

export function taskId(subtopologyId: string, partition: number): TaskId {
  return `${subtopologyId}_${partition}`;
}

export function parseTaskId(task: TaskId): { subtopologyId: string; partition: number } {
  const separator = task.lastIndexOf("_");
  return { subtopologyId: task.slice(0, separator), partition: Number(task.slice(separator + 1)) };
}

export function tasksBy(tasksIn: (role: TaskRole) => Iterable<TaskId>): Tasks {
  return {
    active: new Set(tasksIn("active")),
    standby: new Set(tasksIn("standby")),
    warmup: new Set(tasksIn("warmup")),
  };
}

export function filterTasks(tasks: Tasks, keeps: (task: TaskId, role: TaskRole) => boolean): Tasks {
  return tasksBy((role) => [...tasks[role]].filter((task) => keeps(task, role)));
}

export function someTask(tasks: Tasks, matches: (task: TaskId, role: TaskRole) => boolean): boolean {
  return taskRoles.some((role) => [...tasks[role]].some((task) => matches(task, role)));
}

export function countTasks({ active, standby, warmup }: Tasks): number {
  return active.size + standby.size + warmup.size;
}

export function hasTask({ active, standby, warmup }: Tasks, task: TaskId): boolean {
  return active.has(task) || standby.has(task) || warmup.has(task);
}

/** Whether `all` has each task of `some` in the same role. */
export function containsTasks(all: Tasks, some: Tasks): boolean {
  return !someTask(some, (task, role) => !all[role].has(task));
}

export function sameTasks(a: Tasks, b: Tasks): boolean {
  return a === b || (countTasks(a) === countTasks(b) && containsTasks(a, b));
}

export function tasksOf(lists: TaskLists): Tasks {
  return tasksBy((role) =>
    lists[`${role}Tasks`].flatMap(({ subtopologyId, partitions }) =>
      partitions.map((partition) => taskId(subtopologyId, partition)),
    ),
  );
}

export function taskListsOf({ active, standby, warmup }: Tasks): TaskLists {
  return { activeTasks: taskIdsOf(active), standbyTasks: taskIdsOf(standby), warmupTasks: taskIdsOf(warmup) };
}

/** Groups tasks by subtopology, in ascending order. */
export function taskIdsOf(tasks: Iterable<TaskId>): TaskIds[] {
  const bySubtopology = new Map<string, number[]>();
  for (const task of tasks) {
    const { subtopologyId, partition } = parseTaskId(task);
    const partitions = bySubtopology.get(subtopologyId);
    if (partitions === undefined) bySubtopology.set(subtopologyId, [partition]);
    else partitions.push(partition);
  }
  return [...bySubtopology]
    .map(([subtopologyId, partitions]) => ({ subtopologyId, partitions: partitions.sort((a, b) => a - b) }))
    .sort(bySubtopologyId);
}

/** Kafka Streams numbers its subtopologies, so shorter ids come first. */
export function bySubtopologyId(
  { subtopologyId: a }: { subtopologyId: string },
  { subtopologyId: b }: { subtopologyId: string },
): number {
  return a.length - b.length || compareText(a, b);
}
