import { Condition } from "@moldau/services-kit";
import type { RestartRequest } from "../state/config-records";
import type { TaskId } from "../state/task-id";
import { LocalTask } from "./local-task";
import type { Services } from "./services";

/** The tasks of this worker, including those that are still stopping. */
export class LocalTasks {
  private readonly tasks = new Map<TaskId, LocalTask>();
  private readonly released = new Condition();
  private assigned: ReadonlySet<TaskId> = new Set();
  private topicResets = 0;

  constructor(private readonly services: Services) {}

  all(): LocalTask[] {
    return [...this.tasks.values()];
  }

  get(id: TaskId): LocalTask | undefined {
    return this.tasks.get(id);
  }

  /**
   * The tasks that may be running here, which no other worker may get. An assigned task counts before it starts, because it
   * starts as soon as its configuration arrives.
   */
  claimed(): TaskId[] {
    return [...new Set([...this.assigned, ...this.tasks.keys()])];
  }

  assign(ids: readonly TaskId[]): void {
    this.assigned = new Set(ids);
    this.onConfigs();
  }

  onConfigs(): void {
    for (const id of this.claimed()) {
      const isWanted = this.assigned.has(id) && this.services.store.config.hasTask(id);
      if (isWanted && !this.tasks.has(id)) this.tasks.set(id, new LocalTask(id, this.services, () => this.remove(id)));
      this.tasks.get(id)?.update(isWanted);
    }
  }

  /** After a reset of a connector's active topics (KIP-558), makes the tasks report their topics again. */
  onStatuses(): void {
    const { topicResets } = this.services.store.statuses;
    if (topicResets !== this.topicResets) for (const task of this.tasks.values()) task.forgetTopics();
    this.topicResets = topicResets;
  }

  restart({ connector, includeTasks, onlyFailed }: RestartRequest): void {
    if (!includeTasks) return;
    for (const task of this.tasks.values()) {
      if (task.connector !== connector || (onlyFailed && task.state !== "FAILED")) continue;
      task.restart().catch(({ message }: Error) => this.services.log("warn", `cannot restart ${task.id}: ${message}`));
    }
  }

  whenReleased(timeoutMs: number): Promise<void> {
    return this.released.until(() => !this.all().some((task) => task.isReleasing), timeoutMs);
  }

  private remove(id: TaskId): void {
    this.tasks.delete(id);
    this.released.notify();
  }
}
