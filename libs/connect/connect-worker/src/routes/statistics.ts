// The statistics of tasks, which each worker keeps in memory for its own tasks.
import type { TaskError, TaskStatistics } from "@moldau/connect-tasks";
import { type Call, connectorOf, type WorkerRoute } from "../http/call";
import { taskStatusView } from "../http/views";
import type { StoredConnector } from "../state/config-state";
import { type TaskId, taskIdOf } from "../state/task-id";

type TaskView = Awaited<ReturnType<typeof taskView>>;

const LOCAL_PATH = "/worker/statistics";

export const statisticsRoutes: readonly WorkerRoute[] = [
  {
    method: "GET",
    path: "/connectors/:connector/statistics",
    needs: "describe",
    handle: async (call) => (await statisticsOf(call, [connectorOf(call)]))[0],
  },
  { method: "GET", path: LOCAL_PATH, handle: async (call) => Object.fromEntries(await localStatistics(call)) },
];

/**
 * Collects the statistics of the connectors from all workers that run their tasks. A task whose worker does not respond has
 * only its status.
 */
export async function statisticsOf(call: Call, connectors: readonly StoredConnector[]) {
  const { herder } = call;
  const ids = connectors.flatMap(({ name, tasks }) => tasks.map((_, task) => taskIdOf(name, task)));
  const holders = new Set(ids.map((id) => herder.store.statuses.tasks.get(id)?.holder));
  holders.delete(herder.settings.instanceId);
  const peers = herder.group.assignment?.workers.filter(({ id }) => holders.has(id)) ?? [];
  const remote = peers.map(({ url }) =>
    call.getFrom(url, LOCAL_PATH).then(
      (tasks) => Object.entries(tasks as Record<TaskId, TaskView>),
      ({ message }: Error) => {
        herder.log("debug", `cannot get statistics from ${url}: ${message}`);
        return [];
      },
    ),
  );
  const known = new Map((await Promise.all([...remote, localStatistics(call)])).flat());

  return connectors.map(({ name, tasks }) => {
    const views = tasks.flatMap((_, task) => known.get(taskIdOf(name, task)) ?? []);
    const sum = (field: "records" | "records_per_second" | "dead_letters" | "restarts"): number =>
      views.reduce((total, view) => total + view[field], 0);
    const lags = views.flatMap(({ lag_seconds }) => lag_seconds ?? []);
    const errors = views.flatMap(({ last_error }) => last_error ?? []).sort((a, b) => b.timestamp - a.timestamp);
    return {
      name,
      records: sum("records"),
      records_per_second: sum("records_per_second"),
      dead_letters: sum("dead_letters"),
      restarts: sum("restarts"),
      lag_seconds: lags.length > 0 ? Math.max(...lags) : null,
      last_error: errors[0] ?? null,
      tasks: tasks.map((_, task) => {
        const { id, state, worker_id } = taskStatusView(herder, name, task);
        return { id, state, worker_id, ...known.get(taskIdOf(name, task)) };
      }),
    };
  });
}

async function localStatistics(call: Call): Promise<[TaskId, TaskView][]> {
  const tasks = call.herder.tasks.all();
  const visible = new Set(
    await call.permissions.filter(
      "describe",
      tasks.map(({ connector }) => connector),
    ),
  );
  const entries: [TaskId, TaskView][] = [];
  for (const task of tasks) {
    const statistics = visible.has(task.connector) ? task.statistics() : undefined;
    if (statistics !== undefined) entries.push([task.id, await taskView(call, statistics)]);
  }
  return entries;
}

async function taskView({ permissions }: Call, statistics: TaskStatistics) {
  const { lastError } = statistics;
  const mayRead = lastError?.record === undefined || (await permissions.mayRead(lastError.record.topic));
  return {
    records: statistics.records,
    bytes: statistics.bytes,
    records_per_second: statistics.recordsPerSecond,
    filtered: statistics.filtered,
    skipped: statistics.skipped,
    dead_letters: statistics.deadLetters,
    retries: statistics.retries,
    restarts: statistics.restarts,
    lag_seconds: statistics.lagSeconds ?? null,
    lag_records: statistics.lagRecords ?? null,
    last_record_timestamp: statistics.lastRecordAtMs ?? null,
    last_error: lastError === undefined ? null : errorView(lastError, mayRead),
  };
}

/**
 * Returns a task's error for a response. The message about a record may quote it, so both are shown only to a caller who may
 * read the record's topic.
 */
export function errorView({ message, atMs, record }: TaskError, mayRead: boolean) {
  return {
    message: mayRead ? message : "A record failed. Its details need the read permission on its topic.",
    timestamp: atMs,
    record: record && {
      topic: record.topic,
      partition: record.partition,
      offset: record.offset,
      source_offset: record.sourceOffset,
      excerpt: mayRead ? record.excerpt : undefined,
    },
  };
}
