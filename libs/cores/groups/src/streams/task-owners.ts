import { type Timeline, TimelineMap } from "@moldau/timeline";
import type { StreamsMember } from "./streams-member";
import { hasTask, type TaskId, type TaskRole, taskRoles } from "./tasks";

/**
 * Counts the members that may be running each task, whether it is assigned to them or pending revocation. Counts can
 * exceed 1 while a compacted log is replayed.
 */
export class TaskOwners {
  private readonly active: TimelineMap<TaskId, number>;
  /** The number of owners, by process and task, in any role. */
  private readonly inProcess: TimelineMap<string, number>;

  constructor(timeline: Timeline) {
    this.active = new TimelineMap(timeline);
    this.inProcess = new TimelineMap(timeline);
  }

  add(member: StreamsMember): void {
    this.count(member, 1);
  }

  remove(member: StreamsMember): void {
    this.count(member, -1);
  }

  /**
   * Whether the member may run the task in this role. A task is active on at most one member, and runs at most once in a process.
   */
  isFreeFor({ metadata, current }: StreamsMember, task: TaskId, role: TaskRole): boolean {
    const own = [current.assigned, current.pendingRevocation];
    const ownCount = own.filter((tasks) => hasTask(tasks, task)).length;
    if ((this.inProcess.get(keyOf(metadata.processId, task)) ?? 0) > ownCount) return false;
    return role !== "active" || (this.active.get(task) ?? 0) === own.filter(({ active }) => active.has(task)).length;
  }

  private count({ metadata, current }: StreamsMember, change: number): void {
    for (const tasks of [current.assigned, current.pendingRevocation]) {
      for (const task of tasks.active) addTo(this.active, task, change);
      for (const role of taskRoles) {
        for (const task of tasks[role]) addTo(this.inProcess, keyOf(metadata.processId, task), change);
      }
    }
  }
}

function keyOf(processId: string, task: TaskId): string {
  return `${processId.length}:${processId}${task}`;
}

function addTo(counts: TimelineMap<string, number>, key: string, change: number): void {
  const count = (counts.get(key) ?? 0) + change;
  if (count === 0) counts.delete(key);
  else counts.set(key, count);
}
