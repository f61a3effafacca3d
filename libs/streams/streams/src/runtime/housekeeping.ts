// Periodic work that runs beside the processing loop.
import { setTimeout as delay } from "node:timers/promises";
import { timerMs } from "@moldau/base";
import type { Admin } from "@moldau/client";
import { asError, isTransient } from "../errors";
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
