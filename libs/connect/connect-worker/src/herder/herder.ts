import { KafkaError } from "@moldau/base";
import { KafkaClientError } from "@moldau/client";
import { ConfigError, type Properties } from "@moldau/connect";
import { createTaskRuntime, type ResolvedConfig, type TaskRuntime } from "@moldau/connect-tasks";
import { type Assignment, WorkerGroup } from "../group/worker-group";
import { levelOf, type Logger, Loggers } from "../loggers";
import { resolveConfig } from "../security/resolve-config";
import type { WorkerSettings } from "../settings/worker-settings";
import type { ConfigEvent } from "../state/config-state";
import { convertConnector } from "../state/convert-connector";
import { StatusKey } from "../state/status-state";
import { WorkerStore } from "../state/worker-store";
import { ConnectorSupervisor } from "./connector-supervisor";
import { CopyRepairs } from "./copy-repairs";
import { Leadership } from "./leadership";
import { LocalTasks } from "./local-tasks";
import type { Services } from "./services";
import { StandbyGate } from "./standby-gate";
import { StatusWriter } from "./status-writer";

const REFRESH_MS = 2_000;
const LAST_STATUSES_MS = 2_000;

/**
 * The center of one Connect worker, named after Kafka's Herder. It passes changes of the internal topics (`store`) and of the
 * group's assignment (`group`) on to this worker's tasks. On the leader, it also runs a supervisor for each connector, and the
 * repairs of copies.
 */
export class Herder implements Services {
  readonly loggers: Loggers;
  readonly log: Logger;
  readonly runtime: TaskRuntime;
  readonly store: WorkerStore;
  readonly group: WorkerGroup;
  readonly statusWriter: StatusWriter;
  readonly standbyGate: StandbyGate;
  readonly tasks = new LocalTasks(this);
  readonly leadership = new Leadership(this);
  private readonly failure = Promise.withResolvers<never>();
  /** Rejects when the worker cannot continue. */
  readonly failed: Promise<never> = this.failure.promise;
  readonly supervisors: Map<string, ConnectorSupervisor> = new Map();
  readonly repairs = new CopyRepairs(this);
  private started: Promise<void> | undefined;
  private stopped: Promise<void> | undefined;
  private hadConnectors: boolean | undefined;

  constructor(readonly settings: WorkerSettings) {
    this.failed.catch(() => undefined);
    this.loggers = new Loggers(settings.log, settings.logLevel);
    this.log = this.loggers.create("moldau.connect.worker");
    const { log } = this;
    const configTopic = settings.topics.config.name;
    this.runtime = createTaskRuntime({
      client: settings.client,
      groupId: settings.groupId,
      configTopic,
      offsetsTopic: settings.topics.offsets.name,
      properties: settings.runtimeProperties,
      isExactlyOnceByDefault: () => this.store.config.isExactlyOnceByDefault,
      tracing: settings.tracing,
      log: this.loggers.create("moldau.connect.tasks"),
    });
    const storeListener = {
      onConfigs: () => this.onConfigs(),
      onStatuses: () => this.onStatuses(),
      onEvent: (event: ConfigEvent) => this.onEvent(event),
      onFailure: this.failure.reject,
    };
    const groupListener = {
      claimedTasks: () => this.tasks.claimed(),
      onAssignment: (assignment: Assignment | undefined) => this.onAssignment(assignment),
      whenReleased: (timeoutMs: number) => this.tasks.whenReleased(timeoutMs),
    };
    this.store = new WorkerStore(settings, storeListener, log);
    this.group = new WorkerGroup(settings, this.store, groupListener, log);
    this.statusWriter = new StatusWriter(this.store, () => this.group.isStable, log);
    const onChange = () => this.tasks.onConfigs();
    this.standbyGate = new StandbyGate({ admin: this.store.admin, configTopic, log, onChange });
  }

  /** Whether the worker has neither created its topics nor joined the group, because it has had no connector yet. */
  get isDormant(): boolean {
    return this.started === undefined;
  }

  resolve(properties: Properties): ResolvedConfig {
    const { config, problems } = resolveConfig(convertConnector(this, properties).config, this.settings);
    const [problem] = problems;
    if (problem !== undefined) throw new ConfigError(problem.message, { key: problem.key });
    return config;
  }

  /** Reads the topics, and begins to join the group. */
  start(): Promise<void> {
    this.started ??= this.store.open().then(() => {
      if (this.stopped !== undefined) return;
      const { url, requiresAuthentication } = this.settings;
      if (requiresAuthentication) this.statusWriter.keep(StatusKey.worker(url), {});
      this.reportWork();
      this.group.run().catch((error: Error) => this.failure.reject(explained(error, this.settings)));
    });
    this.started.catch(this.failure.reject);
    return this.started;
  }

  /** Brings the state up to date before a request. */
  async refresh(): Promise<void> {
    if (this.isDormant && !(await this.store.exists())) return;
    await this.start();
    await this.store.refresh(REFRESH_MS);
  }

  /** Computes a connector's tasks again. It has an effect on the leader only. */
  restartConnector(name: string): void {
    this.supervisors.get(name)?.restart();
  }

  stop(): Promise<void> {
    return (this.stopped ??= this.shutDown());
  }

  private async shutDown(): Promise<void> {
    this.standbyGate.stop();
    this.repairs.stop();
    await this.group.leave(async () => {
      for (const supervisor of this.supervisors.values()) supervisor.close({ isFinal: true });
      this.supervisors.clear();
      this.tasks.assign([]);
      await this.tasks.whenReleased(2 * this.settings.shutdownTimeoutMs);
      if (this.group.assignment === undefined) return;
      if (this.settings.requiresAuthentication) this.statusWriter.write(StatusKey.worker(this.settings.url), null);
      await this.statusWriter.whenWritten(LAST_STATUSES_MS);
    });
    this.statusWriter.close();
    await Promise.all([this.runtime.close(), this.store.close()]);
  }

  private onAssignment(assignment: Assignment | undefined): void {
    if (!this.group.isLeader) this.leadership.resign();
    if (assignment === undefined) this.standbyGate.close();
    this.tasks.assign(assignment?.tasks ?? []);
    this.supervise();
  }

  private onConfigs(): void {
    this.tasks.onConfigs();
    this.supervise();
    this.group.review();
    this.reportWork();
  }

  private onStatuses(): void {
    this.tasks.onStatuses();
    this.group.review();
  }

  private onEvent(event: ConfigEvent): void {
    if (event.type === "logger") {
      const level = levelOf(event.level);
      if (level !== undefined) this.loggers.set(event.namespace, level);
      return;
    }
    const { connector, onlyFailed } = event.request;
    if (!onlyFailed || this.supervisors.get(connector)?.state === "FAILED") this.restartConnector(connector);
    this.tasks.restart(event.request);
  }

  /** Keeps one supervisor for each connector while this worker is the leader, and none otherwise. */
  private supervise(): void {
    if (this.stopped !== undefined) return;
    const { connectors } = this.store.config;
    this.repairs.update();
    for (const [name, supervisor] of this.supervisors) {
      if (this.group.isLeader && connectors.has(name)) continue;
      supervisor.close({ isFinal: false });
      this.supervisors.delete(name);
    }
    if (this.group.assignment !== undefined) this.deleteInheritedStatuses();
    if (!this.group.isLeader) return;
    for (const [name, connector] of connectors) {
      if (!this.supervisors.has(name)) this.supervisors.set(name, new ConnectorSupervisor(name, this, this.leadership));
      this.supervisors.get(name)!.update(connector);
    }
    this.deleteOrphanedStatuses();
  }

  /**
   * Deletes the statuses of removed tasks that still name this worker as their holder after a crash or a restore. They would
   * block changes of offsets.
   */
  private deleteInheritedStatuses(): void {
    const { config, statuses } = this.store;
    for (const [id, { holder }] of statuses.tasks) {
      const isInherited = holder === this.settings.instanceId && this.tasks.get(id) === undefined;
      if (isInherited && !config.hasTask(id)) this.statusWriter.write(StatusKey.task(id), null);
    }
  }

  /**
   * Deletes the statuses of deleted connectors and tasks. A task whose holder is in the group is skipped, because that worker
   * deletes the status when the task has stopped.
   */
  private deleteOrphanedStatuses(): void {
    const { config, statuses } = this.store;
    const workers = new Set<string | undefined>(this.group.assignment!.workers.map(({ id }) => id));
    const isDeleted = (name: string): boolean => !config.connectors.has(name);
    const keys = [
      ...[...statuses.connectors.keys()].filter(isDeleted).map(StatusKey.connector),
      ...[...statuses.tables.keys()].filter(isDeleted).map(StatusKey.tables),
      ...[...statuses.tasks].flatMap(([id, { holder }]) =>
        config.hasTask(id) || workers.has(holder) ? [] : StatusKey.task(id),
      ),
      ...[...statuses.topics].flatMap(([name, topics]) =>
        isDeleted(name) ? [...topics].map((topic) => StatusKey.topic(name, topic)) : [],
      ),
    ];
    for (const key of keys) this.statusWriter.write(key, null);
  }

  /** Tells the hosting process when the first connector appears, or the last one disappears. */
  private reportWork(): void {
    const hasConnectors = this.store.config.connectors.size > 0;
    if (hasConnectors === this.hadConnectors) return;
    this.hadConnectors = hasConnectors;
    this.settings.onWork?.(hasConnectors);
  }
}

function explained(error: Error, { groupId, instanceId }: WorkerSettings): Error {
  const remedies: Readonly<Record<number, string>> = {
    [KafkaError.FENCED_INSTANCE_ID]: `another worker also advertises ${instanceId}; give each worker its own rest.advertised.host.name`,
    [KafkaError.INCONSISTENT_GROUP_PROTOCOL]: `the group ${groupId} has members of another kind; stop Kafka's workers first, or choose another group.id`,
  };
  const remedy = error instanceof KafkaClientError ? remedies[error.code] : undefined;
  return remedy === undefined ? error : new Error(remedy, { cause: error });
}
