// Sticky, cooperative assignment (KIP-415). A task that must move is assigned to no worker in one round, and to its new
// worker in a later round, after the old one no longer claims it.
//
// A worker claims the tasks that it may be running. A task is held, and stays unassigned, while it may still run on a worker
// that has dropped out of the group.
import { assert } from "@moldau/base";
import { parseTaskId, type TaskId } from "../state/task-id";

export interface Claim {
  /** The worker's instance id. */
  readonly id: string;
  /** The tasks that may be running on the worker. */
  readonly tasks: readonly TaskId[];
}

export interface GroupView {
  readonly workers: readonly Claim[];
  readonly tasks: readonly TaskId[];
  /** The worker that last announced that it runs the task, and has not announced its stop. */
  holderOf(this: void, task: TaskId): string | undefined;
  /** `missingSinceMs` of the previous plan. */
  readonly missingSinceMs: ReadonlyMap<string, number>;
  /** How long a worker that dropped out of the group may need to stop its tasks. */
  readonly holdMs: number;
  readonly nowMs: number;
}

export interface Plan {
  /** The assigned tasks, by instance id. */
  readonly assigned: ReadonlyMap<string, readonly TaskId[]>;
  /** Tasks that wait, because they may still run on a worker that dropped out. */
  readonly held: readonly TaskId[];
  /** When each such worker was first missed. */
  readonly missingSinceMs: ReadonlyMap<string, number>;
  /** When the group needs another round; undefined if all tasks are assigned. */
  readonly nextRoundInMs: number | undefined;
}

/** One worker's tasks, with their number for each connector. */
class WorkerShare {
  readonly tasks: TaskId[] = [];
  quota = Infinity;
  private readonly counts = new Map<string, number>();

  constructor(readonly id: string) {}

  /** Returns how many tasks of the same connector this worker has. */
  siblingsOf(task: TaskId): number {
    return this.counts.get(parseTaskId(task).connector) ?? 0;
  }

  add(task: TaskId): void {
    this.tasks.push(task);
    this.counts.set(parseTaskId(task).connector, this.siblingsOf(task) + 1);
  }

  /** Removes a task of the connector that has the most tasks here. */
  removeOne(): void {
    const task = this.tasks.reduce((a, b) => (this.siblingsOf(b) >= this.siblingsOf(a) ? b : a));
    this.tasks.splice(this.tasks.indexOf(task), 1);
    this.counts.set(parseTaskId(task).connector, this.siblingsOf(task) - 1);
  }
}

/** Moves as few tasks as an even distribution allows, and spreads the new tasks of a connector over the workers. */
export function assignTasks(view: GroupView): Plan {
  const unclaimed = new Set(view.tasks);
  const shares = view.workers.map(({ id, tasks }) => {
    const share = new WorkerShare(id);
    for (const task of tasks) if (unclaimed.delete(task)) share.add(task);
    return share;
  });
  const { held, missingSinceMs, waitMs } = holdBack(unclaimed, view);
  for (const task of held) unclaimed.delete(task);

  // The workers that have the most tasks keep the remainder of the division.
  const total = view.tasks.length - held.length;
  shares.sort((a, b) => b.tasks.length - a.tasks.length || (a.id < b.id ? -1 : 1));
  shares.forEach((share, i) => (share.quota = Math.floor(total / shares.length) + Number(i < total % shares.length)));

  // The held tasks may restore the balance, so nothing moves until they are assigned.
  const overloaded = held.length > 0 ? [] : shares.filter(({ tasks, quota }) => tasks.length > quota);
  for (const share of overloaded) while (share.tasks.length > share.quota) share.removeOne();
  for (const task of unclaimed) {
    const open = shares.filter(({ tasks, quota }) => tasks.length < quota);
    open.sort((a, b) => a.siblingsOf(task) - b.siblingsOf(task) || a.tasks.length - b.tasks.length)[0]?.add(task);
  }
  const assigned = new Map(shares.map(({ id, tasks }) => [id, tasks]));
  const plan = { assigned, held, missingSinceMs, nextRoundInMs: overloaded.length > 0 ? 0 : waitMs };
  assertSafe(plan, view);
  return plan;
}

function assertSafe({ assigned, held, nextRoundInMs }: Plan, { workers, tasks }: GroupView): void {
  const given = [...assigned.values()].flat();
  const placed = new Set([...given, ...held]);
  assert(placed.size === given.length + held.length, "a task is assigned twice, or while it is held");
  const claimed = new Set(workers.flatMap((worker) => worker.tasks));
  for (const worker of workers) {
    const own = new Set(worker.tasks);
    const isSafe = assigned.get(worker.id)!.every((task) => own.has(task) || !claimed.has(task));
    assert(isSafe, "a task moves while its former worker may still run it");
  }
  const isFinal = nextRoundInMs === undefined && workers.length > 0;
  assert(!isFinal || given.length === tasks.length, "a task is left without a worker and without another round");
}

/** Finds the unclaimed tasks whose holder has left the group less than `holdMs` ago. `waitMs` is the time until the first is free. */
function holdBack(unclaimed: ReadonlySet<TaskId>, view: GroupView) {
  const present = new Set(view.workers.map(({ id }) => id));
  const missingSinceMs = new Map<string, number>();
  const held: TaskId[] = [];
  let waitMs: number | undefined;
  for (const task of unclaimed) {
    const holder = view.holderOf(task);
    if (holder === undefined || present.has(holder)) continue;
    const sinceMs = view.missingSinceMs.get(holder) ?? view.nowMs;
    missingSinceMs.set(holder, sinceMs);
    const remainingMs = sinceMs + view.holdMs - view.nowMs;
    if (remainingMs <= 0) continue;
    held.push(task);
    waitMs = Math.min(waitMs ?? Infinity, remainingMs);
  }
  return { held, missingSinceMs, waitMs };
}
