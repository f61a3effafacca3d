// Connectors and their statuses as the REST API shows them.
import { isDeepStrictEqual } from "node:util";
import type { Properties } from "@moldau/connect";
import type { Herder } from "../herder/herder";
import { pluginOf } from "../herder/services";
import { maskConfig } from "../security/secrets";
import type { StoredConnector } from "../state/config-state";
import type { State, Status } from "../state/status-state";
import { taskIdOf } from "../state/task-id";
import type { Call } from "./call";

export interface StatusView {
  readonly state: State;
  readonly worker_id: string | null;
  readonly trace?: string | undefined;
  readonly version: string | null;
}

export async function configView(herder: Herder, config: Properties): Promise<Properties> {
  return maskConfig(config, await herder.runtime.secretKeys(config));
}

export async function infoView(herder: Herder, { name, config, tasks }: StoredConnector) {
  return {
    name,
    config: await configView(herder, config),
    tasks: tasks.map((_, task) => ({ connector: name, task })),
    type: await typeOf(herder, config),
  };
}

export async function statusView(call: Call, connector: StoredConnector) {
  const { name, config, revision, tasks } = connector;
  const { herder } = call;
  return {
    name,
    connector: connectorStatusView(herder, { name, revision }),
    tasks: await Promise.all(tasks.map((_, task) => visibleTaskStatus(call, name, task))),
    type: await typeOf(herder, config),
    ...tablesView(herder, connector),
  };
}

/**
 * Returns the states of a connector's tables. They are marked as outdated if they were reported before the last change of the
 * configuration.
 */
function tablesView({ store }: Herder, { name, config, tasks: [task = config], taskGeneration }: StoredConnector) {
  const stored = store.statuses.tables.get(name);
  if (stored === undefined) return {};
  // The leader may not have generated tasks for the latest configuration yet, so the first task is compared with it too.
  const { config_offset = taskGeneration, ...status } = stored;
  const isOutdated = config_offset < taskGeneration || !isDeepStrictEqual(task, config);
  const tables = status.tables.map(({ revision: _, ...table }) => table);
  return { ...status, tables, ...(isOutdated && { tables_outdated: true }) };
}

export function connectorStatusView({ store }: Herder, { name, revision }: Pick<StoredConnector, "name" | "revision">) {
  return viewOf(asOf(revision, store.statuses.connectors.get(name)));
}

/** Returns a task's status. Its trace can quote a record, so only a caller who may read the records sees it. */
export async function visibleTaskStatus({ herder, permissions }: Call, connector: string, task: number) {
  const view = taskStatusView(herder, connector, task);
  if (
    view.trace === undefined ||
    (await permissions.maySeeRecords(connector, herder.store.statuses.topics.get(connector)))
  )
    return view;
  return {
    ...view,
    trace: "The task failed. The cause needs the alter permission on the connector, and read on its topics.",
  };
}

export function taskStatusView({ store, group }: Herder, connector: string, task: number): StatusView & { id: number } {
  const id = taskIdOf(connector, task);
  const status = asOf(store.config.connectors.get(connector)?.taskGeneration ?? -1, store.statuses.tasks.get(id));
  // A dead worker cannot report that its tasks no longer run.
  const isHeld = status !== undefined && group.assignment?.held.includes(id);
  return { id: task, ...viewOf(isHeld ? { ...status, state: "UNASSIGNED", trace: null } : status) };
}

/**
 * Shows a status of an earlier configuration as RESTARTING, because neither its success nor its failure applies to the current
 * one.
 */
function asOf(configOffset: number, status: Status | undefined): Status | undefined {
  const isOutdated = status?.config_offset !== undefined && status.config_offset < configOffset;
  return isOutdated ? { ...status, state: "RESTARTING", trace: null } : status;
}

function viewOf(status: Status | undefined): StatusView {
  const { state = "UNASSIGNED", worker_id = null, trace, version = null } = status ?? {};
  return { state, worker_id, trace: trace ?? undefined, version };
}

async function typeOf(herder: Herder, config: Properties): Promise<string> {
  return (await pluginOf(herder, config))?.kind ?? "unknown";
}
