// A task runtime without threads. It records which tasks run, for the tests of the worker group.
import type { PluginInfo, RunningTask, RuntimeOptions, TaskOptions, TaskRuntime } from "@moldau/connect-tasks";
import { simulateDelay } from "@moldau/e2e-support";

/** What the workers of this process did: `start c-0`, `stop c-0`, `restart c-0`, `fence c 2`. */
export const events: string[] = [];
export const running = new Set<string>();
/** The tasks that were started while they were running elsewhere. */
export const doubled: string[] = [];
/** The configuration with which each task was last started. */
export const taskConfigs = new Map<string, TaskOptions["config"]>();

const STOP_MS = 30;
const plugin: PluginInfo = { name: "Recorded", aliases: [], kind: "source", version: "1", documentation: "", keys: [] };

export function createRecordingRuntime({ properties, isExactlyOnceByDefault }: RuntimeOptions): Partial<TaskRuntime> {
  const support = properties["exactly.once.source.support"];
  return {
    isExactlyOnce: () => (support === undefined ? isExactlyOnceByDefault!() : support === "enabled"),
    warnings: [],
    plugin: async () => plugin,
    secretKeys: async () => new Set(),
    validate: async () => ({ plugin, keys: [], errors: [], warnings: [] }),
    taskConfigs: async ({ properties }) => Array.from({ length: Number(properties["tasks.max"]) }, () => ({})),
    fence: async ({ properties }, count) => void events.push(`fence ${properties.name} ${count}`),
    startTask,
    close: async () => undefined,
  };
}

function startTask({ connectorName, taskId, isPaused, config, onStatus }: TaskOptions): RunningTask {
  const id = `${connectorName}-${taskId}`;
  if (running.has(id)) doubled.push(id);
  running.add(id);
  taskConfigs.set(id, config);
  events.push(`start ${id}`);
  const setPaused = (paused: boolean): void => onStatus({ state: paused ? "PAUSED" : "RUNNING" });
  setPaused(isPaused);
  const zeros = { bytes: 0, recordsPerSecond: 0, filtered: 0, skipped: 0, deadLetters: 0, retries: 0, restarts: 0 };
  return {
    setPaused,
    restart: async () => void events.push(`restart ${id}`),
    forgetTopics: () => undefined,
    statistics: () => ({ ...zeros, records: 10, lagSeconds: taskId }),
    async stop() {
      await simulateDelay(STOP_MS);
      running.delete(id);
      events.push(`stop ${id}`);
    },
  };
}
