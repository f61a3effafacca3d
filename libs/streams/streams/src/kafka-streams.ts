import { openStateDirectory } from "@moldau/state-store";
import type { Topology } from "@moldau/topology";
import type { KafkaStreamsOptions } from "./api/options";
import { asError, StreamsRuntimeError } from "./errors";
import { RunningTopology } from "./running-topology";
import { Engine } from "./runtime/engine";
import { HostedTopology, planOf } from "./runtime/hosted-topology";
import { readStreamsOptions, type RuntimeSettings } from "./settings";
import { withWorkloadRecord } from "./workload-record";

/** One instance of a stream processing application. Instances with the same `applicationId` share its tasks. */
export class KafkaStreams extends RunningTopology {
  readonly #topology: HostedTopology;
  readonly #settings: RuntimeSettings;
  readonly #recorded: () => Promise<void> | undefined;
  #engine: Promise<Engine | undefined> | undefined;

  /** Validates the options. Nothing connects before `start`. */
  constructor(topology: Topology, options: KafkaStreamsOptions) {
    const read = readStreamsOptions(options);
    const plan = planOf(topology, read.runtime.groupId);
    const { runtime, topology: topologyOptions, recorded } = withWorkloadRecord(plan, read);
    const hosted = new HostedTopology(plan, topologyOptions, runtime.onWarning);
    super(hosted, runtime.applicationServer);
    this.#topology = hosted;
    this.#settings = runtime;
    this.#recorded = recorded;
  }

  /** Checks the topics and the state, creates the internal topics, and resolves when this instance's tasks are restored and running. */
  async start(): Promise<void> {
    const topology = this.#topology;
    if (this.state !== "CREATED") {
      throw new StreamsRuntimeError(
        "ILLEGAL_STATE",
        `The application is ${this.state}. Create a new KafkaStreams to start again.`,
      );
    }
    this.#engine = Engine.open(this.#settings, topology.options.storage).then(
      (engine) => {
        if (topology.isLive) engine.add(topology);
        return engine;
      },
      (error: unknown) => {
        topology.beginToStop(asError(error));
        topology.finish();
        return undefined;
      },
    );
    topology.setState("REBALANCING");
    await topology.started;
  }

  /** Commits, leaves the group and releases the state directory. It also resolves if the application has failed. */
  async close(): Promise<void> {
    this.#topology.beginToStop(undefined);
    const engine = await this.#engine;
    engine?.stop();
    await engine?.ended;
    this.#topology.finish();
    await this.#recorded();
  }

  /** Closes the application, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** Deletes this instance's local state, which the next start restores from the changelogs. Call it before `start` or after `close`. */
  async cleanUp(): Promise<void> {
    if (this.state !== "CREATED" && this.state !== "NOT_RUNNING" && this.state !== "ERROR") {
      throw new StreamsRuntimeError("ILLEGAL_STATE", `The application is ${this.state}. Close it before cleanUp().`);
    }
    await deleteLocalState(this.#settings.stateDir, this.#settings.groupId);
  }
}

async function deleteLocalState(path: string, applicationId: string): Promise<void> {
  const directory = await openStateDirectory({ path, applicationId });
  try {
    for (const taskId of (await directory.tasks()).keys()) await directory.removeTask(taskId);
    await directory.writeInputs(undefined);
  } finally {
    await directory.close();
  }
}
