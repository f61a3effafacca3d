// Kafka runs a Connector object on any worker, which sends its task configurations to the leader. A connector here has
// no state and only computes those configurations, so the leader does that itself, and needs no internal endpoints.
import { isDeepStrictEqual } from "node:util";
import type { Properties } from "@moldau/connect";
import { offsetsTargetOf } from "../offsets-target";
import { connectorRecord, taskCountRecord, taskRecords } from "../state/config-records";
import { propertiesOf, type StoredConnector } from "../state/config-state";
import { convertConnector } from "../state/convert-connector";
import { type State, StatusKey } from "../state/status-state";
import { Elsewhere, type Leadership } from "./leadership";
import { Reconciler } from "./reconciler";
import { pluginOf, type Services, statusOf } from "./services";

const shownStates = { STARTED: "RUNNING", PAUSED: "PAUSED", STOPPED: "STOPPED" } as const;

/** On the leader, keeps one connector's tasks, fencing and status in line with its configuration. */
export class ConnectorSupervisor {
  state: State = "UNASSIGNED";
  /** The target that stores the connector's offsets, for the workload record. Undefined until the plug-in is known. */
  offsetsTarget: string | undefined;
  private connector: StoredConnector | undefined;
  /** The task configurations that the plug-in last returned. They are requested again at `dueMs`, or never if it is Infinity. */
  private generated: { revision: number; tasks: readonly Properties[]; dueMs: number } | undefined;
  private version: string | undefined;
  private configOffset: number | undefined;
  private lastProblem: string | undefined;
  private isClosed = false;
  private readonly reconciler: Reconciler;

  constructor(
    private readonly name: string,
    private readonly services: Services,
    private readonly leadership: Leadership,
  ) {
    // `convertConnector` reads the version in the status, so each status keeps it until the conversion is stored.
    this.version = services.store.statuses.connectors.get(name)?.version ?? undefined;
    this.reconciler = new Reconciler(
      () => this.reconcile(),
      (error) => this.fail(error),
    );
  }

  update(connector: StoredConnector): void {
    if (connector !== this.connector) this.reconciler.wake();
    this.connector = connector;
  }

  restart(): void {
    this.generated = undefined;
    this.reconciler.wake();
  }

  /** Stops supervising. `isFinal` means that this worker is shutting down, and no other worker has taken over yet. */
  close({ isFinal }: { isFinal: boolean }): void {
    const { services, version } = this;
    const key = StatusKey.connector(this.name);
    this.isClosed = true;
    this.reconciler.close();
    if (!services.store.config.connectors.has(this.name)) services.statusWriter.write(key, null);
    else if (isFinal) services.statusWriter.write(key, statusOf(services, { state: "UNASSIGNED", version }));
    else services.statusWriter.forget(key);
  }

  private async reconcile(): Promise<number | undefined> {
    const connector = this.connector!;
    const converted = convertConnector(this.services, connector.config);
    if (converted.release !== connector.release || !isDeepStrictEqual(converted.config, connector.config))
      return void (await this.storeConversion(connector, converted));
    this.configOffset = connector.revision;
    const plugin = await pluginOf(this.services, connector.config);
    this.version = plugin?.version;
    this.offsetsTarget = plugin?.kind === "sink" ? offsetsTargetOf(plugin, connector.config) : undefined;
    // As in Kafka, a paused connector gets its first tasks when it is resumed.
    const isIdle = connector.targetState !== "STARTED" && connector.tasks.length === 0;
    if (isIdle || connector.targetState === "STOPPED") this.generated = undefined;
    else await this.generate(connector);
    const tasks = this.generated?.tasks ?? [];
    const secretKeys = await Promise.all(tasks.map((task) => this.services.runtime.secretKeys(task)));

    await this.leadership.change(this.name, async (write) => {
      // Another run follows each change of the connector.
      if (this.isClosed || this.connector !== connector) return;
      if (!isDeepStrictEqual(tasks, connector.tasks)) {
        this.services.log("info", `the connector ${this.name} has new task configurations: tasks=${tasks.length}`);
        return write(taskRecords(this.name, tasks, connector.tasks.length, secretKeys));
      }
      if (
        connector.needsFencing &&
        this.services.runtime.isExactlyOnce(connector.config) &&
        plugin?.kind === "source"
      ) {
        await this.fence(connector);
        await write([taskCountRecord(this.name, tasks.length)]);
      }
    });
    this.lastProblem = undefined;
    this.report(shownStates[connector.targetState]);
    const dueMs = this.generated?.dueMs ?? Infinity;
    return dueMs < Infinity && connector.targetState === "STARTED" ? dueMs - performance.now() : undefined;
  }

  /** Reading the record back triggers another `reconcile`. */
  private async storeConversion(
    connector: StoredConnector,
    { config, release }: Pick<StoredConnector, "config" | "release">,
  ): Promise<void> {
    const secretKeys = await this.services.runtime.secretKeys(config);
    return this.leadership.change(this.name, async (write) => {
      if (this.isClosed || this.connector !== connector) return;
      await write([connectorRecord(this.name, config, release, secretKeys)]);
      const changes = [
        ...Object.keys(config).flatMap((key) => (key in connector.config ? [] : `added ${key}=${config[key]}`)),
        ...Object.keys(connector.config).flatMap((key) => (key in config ? [] : `removed ${key}`)),
      ];
      if (changes.length > 0) this.services.log("info", `converted the connector ${this.name}: ${changes.join(", ")}`);
    });
  }

  /** Asks the plug-in for the task configurations, unless the last ones are still current. */
  private async generate({ config, revision, targetState }: StoredConnector): Promise<void> {
    const { generated, services } = this;
    if (generated?.revision === revision && (targetState !== "STARTED" || performance.now() < generated.dueMs)) return;
    const additions = await services.runtime.taskConfigs(services.resolve(config));
    // `task.class` marks the tasks that Kafka's workers wrote, which must not start here.
    const { "task.class": _, ...shared } = config;
    const mayDependOnSource = additions.length === 0 || additions.some((each) => Object.keys(each).length > 0);
    const dueMs = mayDependOnSource ? performance.now() + services.settings.reconfigurationIntervalMs : Infinity;
    // The tasks must equal those that are read back, or they would be written again and again.
    const tasks = Array.from(additions, (each) => propertiesOf({ properties: { ...shared, ...each } }));
    this.generated = { revision, tasks, dueMs };
  }

  /** Fences the transactional producers of the earlier tasks of an exactly-once source (KIP-618). */
  private async fence({ config, tasks }: StoredConnector): Promise<void> {
    const { services } = this;
    const count = services.store.config.unfencedTaskCount(this.name);
    // A single task fences its single predecessor, because it has the same transactional id.
    if (count === 0 || (count === 1 && tasks.length === 1)) return;
    await services.runtime.fence(services.resolve(config), count);
  }

  private fail(error: Error): void {
    // A rebalance is no failure of the connector.
    if (error instanceof Elsewhere || !this.services.group.isStable) return;
    if (error.message !== this.lastProblem) {
      this.services.log("warn", `the connector ${this.name} failed, and will be retried: ${error.message}`);
    }
    this.lastProblem = error.message;
    this.report("FAILED", error.message);
  }

  private report(state: State, trace?: string): void {
    if (this.isClosed) return;
    const { services, version, configOffset } = this;
    this.state = state;
    services.statusWriter.keep(
      StatusKey.connector(this.name),
      statusOf(services, { state, trace, version, configOffset }),
    );
  }
}
