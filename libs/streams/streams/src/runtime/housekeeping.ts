// Periodic work that runs beside the processing loop.
import { setTimeout as delay } from "node:timers/promises";
import { timerMs } from "@moldau/base";
import type { Admin } from "@moldau/client";
import { asError, isTransient } from "../errors";
import { nameOf } from "../reading/offset-lookup";
import type { ActiveTask } from "../tasks/active-task";
import { presenceIn } from "../topics/input-history";
import { describeExisting } from "../topics/prepare-topics";
import type { HostedTopology } from "./hosted-topology";

/** Repeats `work` until the signal is aborted. A transient error only skips a round. */
export async function repeat(
  everyMs: number,
  signal: AbortSignal,
  work: () => Promise<void> | void,
  onError: (error: Error) => void,
): Promise<void> {
  while (!signal.aborted) {
    try {
      await delay(timerMs(everyMs), undefined, { signal });
      await work();
    } catch (error) {
      if (!signal.aborted && !isTransient(error)) onError(asError(error));
    }
  }
}

/** The topologies of which a topic was deleted or recreated, or has more partitions. */
export async function findChangedTopics(
  admin: Admin,
  topologies: readonly HostedTopology[],
): Promise<{ topology: HostedTopology; topic: string }[]> {
  const known = topologies.flatMap((topology) => (topology.tasks ? [{ topology, tasks: topology.tasks }] : []));
  const current = await describeExisting(
    admin,
    known.flatMap(({ tasks }) => [...tasks.context.topics.keys()]),
  );
  return known.flatMap(({ topology, tasks }) => {
    const changed = [...tasks.context.topics].find(([name, { topicId, partitions }]) => {
      const found = current.get(name);
      return found?.topicId !== topicId || found.partitions > partitions;
    });
    return changed === undefined || topology.tasks !== tasks ? [] : [{ topology, topic: changed[0] }];
  });
}

/** Repartition topics have no retention limit: their readers delete what they have committed. */
export async function purgeRepartitionTopics(admin: Admin, { plan, tasks, warn }: HostedTopology): Promise<void> {
  const starts = (tasks?.active() ?? []).flatMap(({ committed, partition }) =>
    committed
      .filter(({ topic, offset }) => offset > 0 && plan.repartitionTopics.some(({ name }) => name === topic))
      .map(({ topic, offset }) => ({ topic, partition, beforeOffset: offset })),
  );
  if (starts.length === 0) return;
  const failed = (await admin.deleteRecords(starts)).find(({ error }) => error !== null && !error.retriable);
  if (failed) warn("TOPICS", `The topic ${failed.topic} grows, because it cannot be purged: ${failed.error!.message}`);
}

/** Deletes the changelog records of expired windows. Event time decides, but never runs ahead of the clock. */
export async function purgeChangelogs(admin: Admin, { tasks, warn }: HostedTopology): Promise<void> {
  for (const { stores, storeTimes } of tasks?.active() ?? []) {
    for (const { store, topic, partition } of stores.changelogs) {
      const keptFromMs = Math.min(storeTimes.get(store.name) ?? -1, Date.now()) - (store.changelogKeptMs ?? Infinity);
      if (keptFromMs <= 0) continue;
      const [beforeOffset = -1] = (
        await admin.listOffsets([{ topic, partition }], keptFromMs, { isolation: "read_committed" })
      ).values();
      if (beforeOffset <= 0) continue;
      const { error } = (await admin.deleteRecords([{ topic, partition, beforeOffset }]))[0]!;
      if (error !== null && !error.retriable)
        warn("TOPICS", `The topic ${topic} grows, because it cannot be purged: ${error.message}`);
    }
  }
}

/** Reports partition ends to the tasks. Fetch responses have them too, but a slow, paused or restoring task fetches nothing. */
export async function observeEnds(admin: Admin, topologies: readonly HostedTopology[]): Promise<void> {
  const observers = () => topologies.flatMap(({ tasks }) => tasks?.all().flatMap((task) => task.endObservers()) ?? []);
  const partitions = new Map(
    observers().map(({ topic, partition }) => [nameOf({ topic, partition }), { topic, partition }]),
  );
  if (partitions.size === 0) return;
  const timeMs = Date.now();
  const ends = await admin.listOffsets([...partitions.values()], "latest", { isolation: "read_committed" });
  for (const observer of observers()) {
    const end = ends.get(nameOf(observer));
    if (end !== undefined) observer.observeEnd(end, timeMs);
  }
}

/**
 * Returns the tasks that must commit again: their last commit has been deleted, or does not name an input that another
 * instance has begun to read. In a runtime, a topology's offsets are in a group without members, which can be deleted at any time.
 */
export async function findTasksToRecommit(admin: Admin, topology: HostedTopology): Promise<ActiveTask[]> {
  const tasks = topology.tasks?.active() ?? [];
  if (tasks.length === 0) return [];
  const { history } = topology.tasks!.context.inputs;
  const offsets = (await admin.committedOffsets(topology.plan.applicationId)).filter(({ offset }) => offset >= 0);
  if (!history.isComplete) history.learn(offsets);
  // An offset without metadata comes from a reset tool, and does not match the state of a running task.
  const isCommitted = presenceIn(offsets.filter(({ metadata }) => metadata !== ""));
  const lost = tasks.filter(
    ({ committed, partition, hasNewSources }) =>
      hasNewSources || committed.some(({ topic, metadata }) => metadata !== "" && !isCommitted({ topic, partition })),
  );
  // Offsets also disappear with their topic.
  return lost.length > 0 && (await findChangedTopics(admin, [topology])).length === 0 ? lost : [];
}
