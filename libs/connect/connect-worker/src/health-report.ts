import type { WorkloadReport } from "@moldau/extensions";
import type { TaskStatistics } from "@moldau/connect-tasks";
import { reportToCluster } from "@moldau/services-kit";
import type { Herder } from "./herder/herder";
import { connectorStatusView, taskStatusView } from "./http/views";
import type { StoredConnector } from "./state/config-state";
import { keptDefaultsOf } from "./state/convert-connector";
import { taskIdOf } from "./state/task-id";

/** A task is reported as retrying only after an outage of this length, because a few retries are normal. */
const OUTAGE_MS_MIN = 15_000;

/** Reports this worker and its connectors to the cluster. Returns the function that ends the reports. */
export function reportHealth(herder: Herder): () => Promise<void> {
  const { settings, group, store } = herder;
  const { config, offsets, status } = settings.topics;
  return reportToCluster({
    kind: "connect",
    client: settings.client,
    log: herder.log,
    groupId: settings.groupId,
    instance: settings.url,
    internalTopics: [config.name, offsets.name, status.name],
    contents: ["configs", "offsets", "statuses"],
    replicationFactor: Math.min(config.replicationFactor, offsets.replicationFactor, status.replicationFactor),
    standalone: settings.standalone,
    failed: herder.failed,
    state: () => ({
      isLeader: group.isLeader,
      problem: herder.isDormant || group.assignment !== undefined ? undefined : "is not in its group",
      workloads: [...store.config.connectors.values()].map((connector) => workloadOf(herder, connector)),
    }),
  });
}

function workloadOf(herder: Herder, connector: StoredConnector): WorkloadReport {
  const { name, config } = connector;
  const localStatistics = herder.tasks
    .all()
    .flatMap((task) => (task.connector === name ? (task.statistics() ?? []) : []));
  const sum = (figure: "recordsPerSecond" | "skipped" | "retries" | "restarts") =>
    localStatistics.reduce((total, each) => total + each[figure], 0);
  const lags = localStatistics.flatMap(({ lagSeconds }) => lagSeconds ?? []);
  const listed = (key: string): string[] => config[key]?.match(/[^,\s]+/g) ?? [];
  const usedTopics = [...(herder.store.statuses.topics.get(name) ?? [])];
  const isSink = Boolean(config["topics"] || config["topics.regex"]);
  const groupId = config["consumer.override.group.id"] || `connect-${name}`;
  const groups = isSink ? [groupId, `${groupId}-replay`] : [];
  return {
    name,
    detail: [config["connector.class"]?.split(".").at(-1) ?? "", ...unsyncedTables(herder, name)].join(", "),
    groupId: groups[0],
    groups,
    stateTopics: listed("offsets.storage.topic"),
    offsetsTarget: herder.supervisors.get(name)?.offsetsTarget,
    clientId: config["producer.override.client.id"] ?? `connector-producer-${name}`,
    reads: config["topics.regex"] ? usedTopics : listed("topics"),
    writes: [...(isSink ? [] : usedTopics), ...listed("errors.deadletterqueue.topic.name")],
    rate: sum("recordsPerSecond"),
    lagSeconds: lags.length === 0 ? undefined : Math.max(...lags),
    errors: sum("skipped") + sum("retries") + sum("restarts"),
    formerDefaults: keptDefaultsOf(herder, connector),
    ...stateOf(herder, connector, localStatistics),
  };
}

/** Describes the tables that are not in sync, such as "2 of 9 tables snapshotting". */
function unsyncedTables({ store }: Herder, connector: string): string[] {
  const { tables = [], table_count } = store.statuses.tables.get(connector) ?? {};
  const states = tables.flatMap(({ state }) => (state === "IN_SYNC" ? [] : state.toLowerCase()));
  return [...new Set(states)].map(
    (state) => `${states.filter((each) => each === state).length} of ${table_count} tables ${state}`,
  );
}

function stateOf(
  herder: Herder,
  connector: StoredConnector,
  localStatistics: readonly TaskStatistics[],
): Pick<WorkloadReport, "state" | "error"> {
  const { name, tasks, targetState } = connector;
  if (targetState !== "STARTED") return { state: "paused" };
  const statuses = [connectorStatusView(herder, connector), ...tasks.map((_, i) => taskStatusView(herder, name, i))];
  const failed = statuses.find(({ state }) => state === "FAILED");
  if (failed) return { state: "failed", error: failed.trace };
  const retrying = localStatistics.find(({ outageMs = 0 }) => outageMs >= OUTAGE_MS_MIN);
  if (retrying) return { state: "retrying", error: retrying.lastError?.message };
  const { obstacle } = herder.standbyGate;
  if (obstacle !== undefined) return { state: "retrying", error: obstacle };
  const held = herder.group.assignment?.held ?? [];
  return { state: tasks.some((_, i) => held.includes(taskIdOf(name, i))) ? "unassigned" : "running" };
}
