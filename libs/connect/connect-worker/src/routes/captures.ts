/**
 * The routes that list and remove captures, which Kafka does not have. A capture is a source connector with `capture=true`,
 * which keeps a topic equal to each table of a database. The routes of connectors create and change it. A *copy* is such a
 * source together with a sink that writes the tables to another database.
 */
import { isCapture, isSinkOfCopy, sinkNameOfCopy } from "@moldau/extensions";
import { HttpError } from "@moldau/services-kit";
import { type Call, connectorOf, flagOf, type WorkerRoute } from "../http/call";
import { statusView } from "../http/views";
import { deletionRecords, targetStateRecord, taskRecords } from "../state/config-records";
import { StatusKey } from "../state/status-state";
import { whenTasksHaveStopped } from "./offsets";
import { usableConfig } from "./tables";

export const captureRoutes: readonly WorkerRoute[] = [
  { method: "GET", path: "/captures", handle: list },
  { method: "DELETE", path: "/captures/:connector", needs: "alter", handle: remove },
];

async function list(call: Call): Promise<unknown> {
  const captures = [...call.herder.store.config.connectors.values()].filter(({ config }) => isCapture(config));
  const visible = new Set(
    await call.permissions.filter(
      "describe",
      captures.map(({ name }) => name),
    ),
  );
  const views = captures
    .filter(({ name }) => visible.has(name))
    .sort((a, b) => a.name.localeCompare(b.name))
    .map(async (capture) => ({ ...(await statusView(call, capture)), topic_prefix: capture.config["topic.prefix"] }));
  return Promise.all(views);
}

/**
 * Removes a capture. The connector is deleted last, so a request that fails leaves a stopped capture, and can be repeated.
 * The source of a copy is removed in the same way if its settings have kept it from being a capture.
 */
function remove(call: Call): Promise<unknown> {
  const { herder } = call;
  const { store } = herder;
  return herder.leadership.change(connectorOf(call).name, async (write) => {
    const { name, config, targetState, tasks } = connectorOf(call);
    const sinkName = sinkNameOfCopy(name, config);
    const sink = sinkName === undefined ? undefined : store.config.connectors.get(sinkName)?.config;
    if (!isCapture(config) && !isSinkOfCopy(sink, config))
      throw new HttpError(400, `The connector ${name} is not a capture. Delete it, or run moldau capture adopt first.`);
    const resolved = await usableConfig(call, name);
    const usedTopics = [...(store.statuses.topics.get(name) ?? [])];
    if (targetState !== "STOPPED" || tasks.length > 0)
      await write([targetStateRecord(name, "STOPPED"), ...taskRecords(name, [], tasks.length)]);
    await whenTasksHaveStopped(herder, name);
    const request = { keepsTopics: flagOf(call, "keepTopics"), isForced: flagOf(call, "force"), usedTopics };
    const removal = await herder.runtime.removeCapture(resolved, request);
    // The incidents are resolved, because no repair can follow, and a new capture with this name compares its tables. The sink
    // of a copy is removed together with its source.
    const resolvesSinkToo = sinkName !== undefined && (sink === undefined || !isCapture(config));
    for (const each of resolvesSinkToo ? [name, sinkName] : [name]) {
      const workload = { kind: "connector", name: each, service: herder.settings.groupId } as const;
      await store.admin.changeWorkload({ action: "resolve", workload }).catch(() => false);
    }
    if (usedTopics.length > 0)
      await store.writeStatuses(usedTopics.map((topic) => ({ key: StatusKey.topic(name, topic), value: null })));
    await write(deletionRecords(name, 0));
    herder.log("info", `removed the capture ${name}`);
    return removal;
  });
}
