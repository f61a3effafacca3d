// All topologies share one transaction, so a topic that accepts no records would hold up all of them until the producer gives up.
import { setTimeout as delay } from "node:timers/promises";
import type { Admin } from "@moldau/client";
import { StreamsRuntimeError } from "../errors";
import { TaskError } from "./commit";
import type { HostedTopology } from "./hosted-topology";
import { findChangedTopics } from "./housekeeping";

const CHECK_MS = 500;

/** Waits for a flush. @throws TaskError for a topology with `stallMsMax` whose records hold up the flush */
export async function flushUnlessStalled(
  flushed: Promise<void>,
  admin: Admin,
  topologies: readonly HostedTopology[],
): Promise<void> {
  const watched = topologies.filter(({ options }) => options.stallMsMax !== undefined);
  if (watched.length === 0) return flushed;
  const ended = new AbortController();
  try {
    await Promise.race([flushed, watch(admin, watched, ended.signal)]);
  } finally {
    ended.abort();
  }
}

async function watch(admin: Admin, topologies: readonly HostedTopology[], signal: AbortSignal): Promise<never> {
  const waitingTaskOf = ({ tasks }: HostedTopology) =>
    tasks?.active().find(({ writer }) => writer !== undefined && writer.unacknowledged > 0);
  const stop = (topology: HostedTopology, reason: string): void => {
    const task = waitingTaskOf(topology);
    const message = `${topology.plan.applicationId} cannot write its records, because ${reason}.`;
    if (task !== undefined) throw new TaskError(task, new StreamsRuntimeError("NOT_WRITTEN", message));
  };
  // Only checks that the cluster has responded to count, since no topology is at fault for an outage.
  for (let stalledMs = 0; ;) {
    await delay(CHECK_MS, undefined, { signal });
    const waiting = topologies.filter(waitingTaskOf);
    const changed = await findChangedTopics(admin, waiting).catch(() => undefined);
    if (changed === undefined) continue;
    stalledMs += CHECK_MS;
    for (const { topology, topic } of changed) stop(topology, `the topic ${topic} was deleted, recreated or extended`);
    for (const topology of waiting) {
      if (stalledMs >= topology.options.stallMsMax!) stop(topology, `no broker has accepted them for ${stalledMs} ms`);
    }
  }
}
