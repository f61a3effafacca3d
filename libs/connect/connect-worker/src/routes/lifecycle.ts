// States, restarts (KIP-745) and active topics (KIP-558). Source: ConnectorsResource.
import { HttpError, Reply } from "@moldau/services-kit";
import { Elsewhere } from "../herder/leadership";
import { type Call, connectorOf, flagOf, type WorkerRoute } from "../http/call";
import { type StatusView, statusView, visibleTaskStatus } from "../http/views";
import { restartRecord, type TargetState, targetStateRecord, taskRecords } from "../state/config-records";
import { StatusKey } from "../state/status-state";
import { taskIdOf } from "../state/task-id";

const PATH = "/connectors/:connector";

export const lifecycleRoutes: readonly WorkerRoute[] = [
  { method: "GET", path: `${PATH}/status`, needs: "describe", handle: status },
  { method: "GET", path: `${PATH}/tasks/:task/status`, needs: "describe", handle: taskStatus },
  { method: "PUT", path: `${PATH}/pause`, needs: "alter", handle: (call) => setTargetState(call, "PAUSED") },
  { method: "PUT", path: `${PATH}/resume`, needs: "alter", handle: (call) => setTargetState(call, "STARTED") },
  { method: "PUT", path: `${PATH}/stop`, needs: "alter", handle: (call) => setTargetState(call, "STOPPED") },
  { method: "POST", path: `${PATH}/restart`, needs: "alter", handle: restart },
  { method: "POST", path: `${PATH}/tasks/:task/restart`, needs: "alter", handle: restartTask },
  { method: "GET", path: `${PATH}/topics`, needs: "describe", handle: topics },
  { method: "PUT", path: `${PATH}/topics/reset`, needs: "alter", handle: resetTopics },
];

function status(call: Call): unknown {
  return statusView(call, connectorOf(call, `No status found for connector ${call.params.connector}`));
}

function taskStatus(call: Call): unknown {
  const task = taskOf(call, "No status found for task");
  return visibleTaskStatus(call, call.params.connector!, task);
}

function taskOf({ herder, params }: Call, message: string): number {
  if (!/^\d{1,9}$/.test(params.task!)) throw new HttpError(404, "HTTP 404 Not Found");
  const task = Number(params.task);
  const id = taskIdOf(params.connector!, task);
  if (!herder.store.config.hasTask(id)) throw new HttpError(404, `${message} ${id}`);
  return task;
}

async function setTargetState(call: Call, state: TargetState): Promise<Reply> {
  const unknown = `Unknown connector ${call.params.connector}`;
  await call.herder.leadership.change(connectorOf(call, unknown).name, async (write) => {
    const { name, targetState, tasks } = connectorOf(call, unknown);
    if (targetState === state) return;
    const noTasks = state === "STOPPED" ? taskRecords(name, [], tasks.length) : [];
    await write([targetStateRecord(name, state), ...noTasks]);
  });
  return new Reply(state === "STOPPED" ? 204 : 202);
}

async function restart(call: Call): Promise<Reply> {
  const { herder } = call;
  const connector = connectorOf(call, `Unknown connector: ${call.params.connector}`);
  const request = {
    connector: connector.name,
    includeTasks: flagOf(call, "includeTasks"),
    onlyFailed: flagOf(call, "onlyFailed"),
  };
  return herder.leadership.change(connector.name, async (write) => {
    if (!request.includeTasks && !request.onlyFailed) {
      herder.restartConnector(connector.name);
      return new Reply(204);
    }
    const before = await statusView(call, connector);
    await write([restartRecord(request)]);
    const planned = (view: StatusView): StatusView =>
      request.onlyFailed && view.state !== "FAILED" ? view : { ...view, state: "RESTARTING" };
    const tasks = request.includeTasks ? before.tasks.map(planned) : before.tasks;
    return Reply.json(202, { ...before, connector: planned(before.connector), tasks });
  });
}

async function restartTask(call: Call): Promise<void> {
  const { tasks, store, group, settings } = call.herder;
  const { name } = connectorOf(call, `Unknown connector: ${call.params.connector}`);
  const id = taskIdOf(name, taskOf(call, "Unknown task:"));
  const local = tasks.get(id);
  if (local !== undefined) return local.restart();
  const holder = store.statuses.tasks.get(id)?.holder;
  const owner = group.assignment?.workers.find((worker) => worker.id === holder && holder !== settings.instanceId);
  if (owner !== undefined) throw new Elsewhere(owner.url);
  throw new HttpError(409, `Cannot restart the task ${id}, because it is being assigned to a worker`);
}

function topics({ herder, params }: Call): unknown {
  if (!herder.settings.tracksTopics) throw new HttpError(403, "Topic tracking is disabled.");
  return { [params.connector!]: { topics: [...(herder.store.statuses.topics.get(params.connector!) ?? [])].sort() } };
}

async function resetTopics({ herder, params }: Call): Promise<Reply> {
  const { settings, store } = herder;
  if (!settings.tracksTopics) throw new HttpError(403, "Topic tracking is disabled.");
  if (!settings.allowsTopicReset) throw new HttpError(403, "Topic tracking reset is disabled.");
  const keys = [...(store.statuses.topics.get(params.connector!) ?? [])].map((topic) =>
    StatusKey.topic(params.connector!, topic),
  );
  if (keys.length > 0) await store.writeStatuses(keys.map((key) => ({ key, value: null })));
  return new Reply(202);
}
