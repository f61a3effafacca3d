import type { Properties } from "@moldau/connect";
import type { PluginInfo, ResolvedConfig, TaskRuntime } from "@moldau/connect-tasks";
import type { WorkerGroup } from "../group/worker-group";
import type { Logger } from "../loggers";
import type { WorkerSettings } from "../settings/worker-settings";
import type { State, Status } from "../state/status-state";
import type { WorkerStore } from "../state/worker-store";
import type { StandbyGate } from "./standby-gate";
import type { StatusWriter } from "./status-writer";

/** What the parts of a worker share. */
export interface Services {
  readonly settings: WorkerSettings;
  readonly store: WorkerStore;
  readonly group: WorkerGroup;
  readonly statusWriter: StatusWriter;
  readonly standbyGate: StandbyGate;
  readonly runtime: TaskRuntime;
  readonly log: Logger;
  /** Converts a stored configuration, and replaces its references to config providers. @throws ConfigError */
  resolve(properties: Properties): ResolvedConfig;
}

/** Returns undefined if this worker does not have the connector's class. */
export function pluginOf({ runtime }: Services, config: Properties): Promise<PluginInfo | undefined> {
  return runtime.plugin(config["connector.class"]?.trim() ?? "").catch(() => undefined);
}

const TRACE_LENGTH_MAX = 16_384;

interface StatusReport {
  readonly state: State;
  readonly trace?: string | undefined;
  readonly version?: string | undefined;
  readonly configOffset?: number | undefined;
}

export function statusOf({ settings, group }: Services, { state, trace, version, configOffset }: StatusReport): Status {
  return {
    state,
    trace: trace?.slice(0, TRACE_LENGTH_MAX) ?? null,
    worker_id: settings.workerId,
    generation: group.generation,
    version: version ?? null,
    config_offset: configOffset,
  };
}
