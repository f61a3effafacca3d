import { removeStateDirectory } from "@moldau/state-store";
import type { Topology, TopologyPlan } from "@moldau/topology";
import type { StreamsRuntimeOptions, TopologyOptions } from "./api/options";
import { StreamsRuntimeError } from "./errors";
import { RunningTopology } from "./running-topology";
import { Engine } from "./runtime/engine";
import { HostedTopology, planOf } from "./runtime/hosted-topology";
import { readName, readRuntimeOptions, readTopologyOptions, type RuntimeSettings } from "./settings";
import { type RecordedApplication, withWorkloadRecord } from "./workload-record";

/**
 * Runs many topologies that share one group, one producer and their reads of common topics. Each has its own committed offsets, internal
 * topics and state, and fails alone. Its tasks are spread over the instances that have added it.
 */
export class StreamsRuntime {
  readonly #settings: RuntimeSettings;
  readonly #declaresWorkloads: boolean;
  /**
   * The topologies that keep a workload record, the cluster's entry for their topics and incidents. One stays here until its
   * record shows that it has ended.
   */
  readonly #records = new Map<HostedTopology, RecordedApplication>();
  #opening: Promise<Engine> | undefined;
  #engine: Engine | undefined;

  constructor(options: StreamsRuntimeOptions) {
    const settings = readRuntimeOptions(options);
    const beforeCommit = async (): Promise<void> => {
      const all = [settings, ...Array.from(this.#records.values(), ({ runtime }) => runtime)];
      await Promise.all(all.flatMap((each) => each.beforeCommit?.() ?? []));
    };
    this.#declaresWorkloads = options.declaresWorkloads ?? true;
    this.#settings = this.#declaresWorkloads ? { ...settings, beforeCommit } : settings;
  }

  /** Locks the state directory. The runtime connects when the first topology is added. */
  async start(): Promise<void> {
    this.#engine = await (this.#opening ??= Engine.open(this.#settings));
  }

  /** Resolves after `close`, or with an error that has stopped all topologies, such as a missing ACL for the group. */
  get stopped(): Promise<Error | undefined> {
    return this.#started().ended;
  }

  /**
   * Starts a topology; await `started` of the result. The application id names its internal topics and the group that holds its offsets,
   * and must not be in use elsewhere. A topology that fails is removed. Without `onError`, its error becomes a process warning.
   */
  add(applicationId: string, topology: Topology, options: TopologyOptions = {}): RunningTopology {
    const engine = this.#started();
    const { groupId, applicationServer } = this.#settings;
    if (engine.isStopping) throw new StreamsRuntimeError("ILLEGAL_STATE", "The runtime has stopped.");
    this.#checkUnused(readName("applicationId", applicationId));
    const onError = (error: Error): void =>
      process.emitWarning(`${applicationId} of ${groupId} has stopped: ${error.message}`);
    const hosted = this.#host(planOf(topology, applicationId), { onError, ...readTopologyOptions(options) });
    engine.add(hosted);
    return new RunningTopology(hosted, applicationServer);
  }

  /** Commits the topology's work and stops it on this instance. Its offsets, topics and local state remain. */
  async remove(applicationId: string): Promise<void> {
    const engine = this.#started();
    const topology = engine.topologies.get(applicationId);
    if (topology === undefined) return engine.forget(applicationId);
    await engine.remove(topology);
    await this.#records.get(topology)?.recorded();
  }

  /** Deletes the local state of a topology that is not running here. With `chainsTime`, the readers of its output no longer wait for it. */
  async cleanUp(applicationId: string): Promise<void> {
    this.#checkUnused(readName("applicationId", applicationId));
    this.#engine?.forget(applicationId);
    await removeStateDirectory({ path: this.#settings.stateDir, applicationId });
  }

  /** Commits and stops all topologies, and leaves the group. */
  async close(): Promise<void> {
    const engine = await this.#opening?.catch(() => undefined);
    engine?.stop();
    await engine?.ended;
    await Promise.all([...this.#records.values()].flatMap(({ recorded }) => recorded() ?? []));
  }

  /** Closes the runtime, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #host(plan: TopologyPlan, options: TopologyOptions): HostedTopology {
    if (!this.#declaresWorkloads) return new HostedTopology(plan, options, this.#settings.onWarning);
    const record = withWorkloadRecord(plan, { runtime: this.#settings, topology: options });
    const hosted = new HostedTopology(plan, record.topology, record.runtime.onWarning);
    this.#records.set(hosted, record);
    void hosted.finished.then(record.recorded).then(() => this.#records.delete(hosted));
    return hosted;
  }

  #started(): Engine {
    if (this.#engine === undefined)
      throw new StreamsRuntimeError("ILLEGAL_STATE", "Await the runtime's start() first.");
    return this.#engine;
  }

  #checkUnused(applicationId: string): void {
    if (applicationId !== this.#settings.groupId && this.#engine?.topologies.has(applicationId) !== true) return;
    const message = `The application id ${applicationId} is the runtime's groupId, or belongs to a topology that has not been removed.`;
    throw new StreamsRuntimeError("ILLEGAL_STATE", message);
  }
}
