// A task that is assigned to this worker.
//
//   waiting → running    its status names this worker, and the configurations that were read after that still have its generation
//   running → waiting    it has stopped, because its generation has changed or it was revoked
//   waiting → released   it is no longer assigned, or no longer exists; this is final
//
// Two instances of a task must not run at once. Here, the steps run one at a time, and each awaits the stop of the
// former instance. Among workers, the task is announced before it starts, and is released only after it has stopped. An
// exactly-once source also waits until the producers of its former generation are fenced (KIP-618).
//
// The generation is the offset of the record that committed the connector's task configurations. To announce a task is to write
// a status that names this worker as its holder.
import { assert } from "@moldau/base";
import type { RunningTask, TaskStatistics } from "@moldau/connect-tasks";
import type { StoredConnector } from "../state/config-state";
import { convertConnector } from "../state/convert-connector";
import { type State, StatusKey, tablesStatusOf } from "../state/status-state";
import { parseTaskId, type TaskId } from "../state/task-id";
import { Reconciler } from "./reconciler";
import { pluginOf, type Services, statusOf } from "./services";

const ANNOUNCE_MS = 2_000;

export class LocalTask {
  readonly connector: string;
  readonly task: number;
  state: State = "UNASSIGNED";
  private isAssigned = true;
  private version: string | undefined;
  private configOffset: number | undefined;
  private running: { readonly task: RunningTask; readonly generation: number; isPaused: boolean } | undefined;
  private readonly reconciler: Reconciler;

  constructor(
    readonly id: TaskId,
    private readonly services: Services,
    private readonly onReleased: () => void,
  ) {
    ({ connector: this.connector, task: this.task } = parseTaskId(id));
    const onError = ({ message }: Error) => services.log("warn", `cannot start the task ${id}: ${message}`);
    this.reconciler = new Reconciler(() => this.reconcile(), onError, ANNOUNCE_MS);
  }

  /** Whether the task must stop, and has not yet been released. */
  get isReleasing(): boolean {
    return !this.isAssigned;
  }

  /** Call it after each change of the assignment or of the configurations. */
  update(isAssigned: boolean): void {
    this.isAssigned = isAssigned;
    this.reconciler.wake();
  }

  async restart(): Promise<void> {
    await this.running?.task.restart();
  }

  forgetTopics(): void {
    this.running?.task.forgetTopics();
  }

  statistics(): TaskStatistics | undefined {
    return this.running?.task.statistics();
  }

  private async reconcile(): Promise<undefined> {
    if (this.running !== undefined && this.running.generation !== this.connectorIfAssigned()?.taskGeneration) {
      await this.running.task.stop();
      this.running = undefined;
      this.state = "UNASSIGNED";
    }
    const connector = this.connectorIfAssigned();
    if (connector === undefined) return void this.release();
    if (this.running === undefined) return void (await this.start(connector));
    const isPaused = connector.targetState !== "STARTED";
    if (isPaused !== this.running.isPaused) {
      this.running.isPaused = isPaused;
      this.running.task.setPaused(isPaused);
    }
    return undefined;
  }

  /** The task's connector, as long as the task exists and belongs to this worker. */
  private connectorIfAssigned(): StoredConnector | undefined {
    const connector = this.services.store.config.connectors.get(this.connector);
    return this.isAssigned && this.task < (connector?.tasks.length ?? 0) ? connector : undefined;
  }

  private async start({ tasks, taskGeneration: generation }: StoredConnector): Promise<void> {
    const { services } = this;
    const { runtime, store, statusWriter } = services;
    // The conversion precedes `readConfigs`, so that a status from after the leader's conversion comes with its newer tasks.
    const { config } = convertConnector(services, tasks[this.task]!);
    const plugin = await pluginOf(services, config);
    this.version = plugin?.version;
    this.configOffset = generation;
    // The status names this worker as the holder, which keeps the task from others if this worker is cut off.
    this.report("UNASSIGNED", services.standbyGate.obstacle);
    if (!services.standbyGate.tryPass()) return;
    const keys = [StatusKey.task(this.id)];
    const [isAnnounced] = await Promise.all([statusWriter.whenWritten(ANNOUNCE_MS, keys), store.readConfigs()]);
    if (!isAnnounced) throw new Error("its status has not been stored yet");

    // The task must wait if it has been reconfigured, if one of Kafka's workers wrote its configuration (`task.class`), or if
    // its predecessors are not fenced yet. In each case, a change of the configurations causes another attempt.
    const connector = this.connectorIfAssigned();
    if (connector?.taskGeneration !== generation || "task.class" in config) return;
    if (connector.needsFencing && runtime.isExactlyOnce(connector.config) && plugin?.kind === "source") return;

    const isPaused = connector.targetState !== "STARTED";
    assert(this.running === undefined, "a task starts while its former instance runs");
    const task = runtime.startTask({
      connectorName: this.connector,
      taskId: this.task,
      taskCount: tasks.length,
      isPaused,
      config: async () => services.resolve(config),
      confirmOwnership: () => this.confirm(generation),
      onStatus: (status) => this.report(status.state, "trace" in status ? status.trace : undefined),
      onTables: (tables) =>
        statusWriter.write(StatusKey.tables(this.connector), {
          ...tablesStatusOf(tables),
          config_offset: this.configOffset,
        }),
      onTopic: (topic) => this.track(topic),
    });
    this.running = { task, generation, isPaused };
  }

  /**
   * Rejects if the task was reconfigured or moved. A fencing round that ended before the task created its producer has not
   * fenced it (KIP-618).
   */
  private async confirm(generation: number): Promise<void> {
    await this.services.store.readConfigs();
    if (this.connectorIfAssigned()?.taskGeneration !== generation)
      throw new Error("The task was reconfigured or moved.");
  }

  private report(state: State, trace?: string): void {
    const { services } = this;
    this.state = state;
    const status = statusOf(services, { state, trace, version: this.version, configOffset: this.configOffset });
    services.statusWriter.keep(StatusKey.task(this.id), { ...status, holder: services.settings.instanceId });
  }

  private track(name: string): void {
    const { settings, store, statusWriter } = this.services;
    const { connector, task } = this;
    if (!settings.tracksTopics || store.statuses.topics.get(connector)?.has(name)) return;
    const topic = { name, connector, task, discoverTimestamp: Date.now() };
    statusWriter.write(StatusKey.topic(connector, name), { topic });
  }

  private release(): void {
    assert(this.running === undefined, "a task is released while it runs");
    const { services } = this;
    const { store, statusWriter, settings } = services;
    const key = StatusKey.task(this.id);
    const { holder = settings.instanceId } = store.statuses.tasks.get(this.id) ?? {};
    const status = statusOf(services, { state: "UNASSIGNED", version: this.version });
    if (holder !== settings.instanceId) statusWriter.forget(key);
    else statusWriter.write(key, store.config.hasTask(this.id) ? status : null);
    this.reconciler.close();
    this.onReleased();
  }
}
