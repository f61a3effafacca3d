// The tasks that this instance runs for one version of a topology.
import { createHash } from "node:crypto";
import { type MemberState, type SubtopologyPlan, taskKey, type TopologyOutline } from "@moldau/topology";
import { taskCount } from "../topics/partition-counts";
import { partitionCountsOf } from "../topics/prepare-topics";
import { ActiveTask } from "./active-task";
import { inputsOf, type LocalTask, ReplicaTask } from "./local-task";
import type { TaskContext } from "./task-context";
import { GLOBAL, offsetSumOf, TaskStores } from "./task-stores";

/** The files of a task that has moved away are kept this long in case it returns, as with `state.cleanup.delay.ms`. */
const KEEP_UNUSED_MS = 10 * 60_000;

export class TopologyTasks {
  /** What the group leader needs to assign the tasks. Instances whose tasks are not interchangeable have different versions. */
  readonly outline: TopologyOutline;
  readonly context: TaskContext;
  readonly global: ReplicaTask | undefined;
  private readonly assigned = new Map<string, LocalTask>();
  private offsetSums: Record<string, number> = {};
  private readonly unusedSinceMs = new Map<string, number>();

  constructor(context: Omit<TaskContext, "globalStore" | "hasGlobalState" | "extendInitialInput">) {
    this.context = {
      ...context,
      globalStore: (name) => this.global!.stores.store(name),
      hasGlobalState: () => this.hasGlobalState,
      extendInitialInput: (topics) => this.active().forEach((task) => task.extendInitialInput(topics)),
    };
    const { plan, topics } = context;
    const counts = partitionCountsOf(topics);
    const subtopologies = plan.subtopologies.map((each) => {
      const hasChangelog = each.stores.some(({ changelog }) => changelog !== undefined);
      return { id: each.id, tasks: taskCount(each, counts), hasChangelog };
    });
    const inputs = plan.subtopologies.map(({ sourceTopics }) => sourceTopics.toSorted());
    // An instance that does not merge a topic by time can neither write it for one that does, nor continue that one's tasks.
    const ordered = plan.repartitionTopics
      .map(({ name }) => name)
      .filter((name) => context.progress.order.writers.has(name))
      .sort();
    const version = createHash("sha256")
      .update(JSON.stringify([subtopologies, inputs, ...ordered]))
      .digest("base64url");
    this.outline = {
      name: plan.applicationId,
      version: version.slice(0, 12),
      subtopologies,
    };
    if (plan.globalStores.length === 0) return;
    const changelogs = plan.globalStores.flatMap((store) =>
      Array.from({ length: counts.get(store.topic)! }, (_, partition) => ({ store, topic: store.topic, partition })),
    );
    this.global = new ReplicaTask(
      GLOBAL,
      new TaskStores(GLOBAL, plan.globalStores, changelogs, this.context),
      this.context,
    );
  }

  all(): LocalTask[] {
    return this.global === undefined ? [...this.assigned.values()] : [this.global, ...this.assigned.values()];
  }

  active(): ActiveTask[] {
    return [...this.assigned.values()].filter((task) => task instanceof ActiveTask);
  }

  get(taskId: string): LocalTask | undefined {
    return this.assigned.get(taskId);
  }

  /** Active tasks wait for this, because any record may be joined with a global table. */
  get hasGlobalState(): boolean {
    return this.global === undefined || this.global.phase === "running";
  }

  /**
   * Starts, stops and converts tasks to match an assignment. Active tasks that are not listed must have been committed or
   * rolled back.
   */
  async assign(active: readonly string[], standby: readonly string[]): Promise<void> {
    const roles = new Map([
      ...standby.map((id) => [id, "standby"] as const),
      ...active.map((id) => [id, "active"] as const),
    ]);
    const closing: Promise<void>[] = [];
    for (const [id, task] of this.assigned) {
      if (roles.get(id) === task.role) continue;
      task.stop();
      if (roles.has(id)) continue;
      this.assigned.delete(id);
      closing.push(task.stores.close());
    }
    for (const [id, role] of roles) {
      const before = this.assigned.get(id);
      if (before?.role === role) continue;
      const [subtopologyId, partition] = id.split("_").map(Number) as [number, number];
      const subtopology = this.context.plan.subtopologies.find((each) => each.id === subtopologyId)!;
      const stores = before?.stores ?? this.storesOf(id, subtopology, partition);
      const task =
        role === "active"
          ? new ActiveTask(subtopology, partition, stores, this.context)
          : new ReplicaTask(role, stores, this.context, inputsOf(subtopology, partition, this.context));
      this.assigned.set(id, task);
      task.start();
    }
    await Promise.all(closing);
  }

  /**
   * Turns the assigned tasks that have changelogs into standby tasks. Other instances may own the active tasks. Their state
   * is kept, because they are likely to return.
   */
  demote(): Promise<void> {
    const logged = [...this.assigned.values()].filter(({ stores }) => stores.changelogs.length > 0);
    return this.assign(
      [],
      logged.map(({ id }) => id),
    );
  }

  /** Reads the offsets that `claims` reports. */
  async refreshOffsetSums(): Promise<void> {
    const stored = [...((await this.context.directory?.tasks()) ?? [])].filter(([id]) => id !== GLOBAL);
    this.offsetSums = Object.fromEntries(stored.map(([id, offsets]) => [this.keyOf(id), offsetSumOf(offsets)]));
  }

  /** Returns what this instance reports to the group leader: its tasks, and how current their local state is. */
  claims(acceptableLag: number): Required<Pick<MemberState, "active" | "standby" | "caughtUp" | "offsetSums">> {
    const keys = (matches: (task: LocalTask) => boolean): string[] =>
      [...this.assigned.values()].filter(matches).map(({ id }) => this.keyOf(id));
    return {
      active: keys(({ role }) => role === "active"),
      standby: keys(({ role }) => role === "standby"),
      caughtUp: keys(
        ({ role, phase, stores }) => role === "standby" && phase === "running" && stores.lag <= acceptableLag,
      ),
      offsetSums: this.offsetSums,
    };
  }

  async removeUnusedState(nowMs: number): Promise<void> {
    const { directory } = this.context;
    for (const id of (await directory?.tasks())?.keys() ?? []) {
      if (id === GLOBAL || this.assigned.has(id)) this.unusedSinceMs.delete(id);
      else if (!this.unusedSinceMs.has(id)) this.unusedSinceMs.set(id, nowMs);
      else if (nowMs - this.unusedSinceMs.get(id)! >= KEEP_UNUSED_MS) await directory!.removeTask(id);
    }
  }

  async close(): Promise<void> {
    const closing = this.assign([], []);
    this.global?.stop();
    await Promise.all([closing, this.global?.stores.close()]);
  }

  private storesOf(id: string, { stores }: SubtopologyPlan, partition: number): TaskStores {
    const changelogs = stores.flatMap((store) =>
      store.changelog ? [{ store, topic: store.changelog.name, partition }] : [],
    );
    return new TaskStores(id, stores, changelogs, this.context);
  }

  private keyOf(taskId: string): string {
    return taskKey(this.outline.name, taskId);
  }
}
