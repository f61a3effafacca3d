// Everything that happens before a topology's tasks can be assigned. It is repeated when one of its topics changes.
import { isOutage } from "@moldau/extensions";
import type { Admin, PartitionReaders } from "@moldau/client";
import type { TopologyPlan } from "@moldau/topology";
import { OffsetLookup } from "../reading/offset-lookup";
import { withRecords } from "../reading/with-records";
import type { RuntimeSettings } from "../settings";
import { InputStarts } from "../tasks/input-starts";
import type { TaskContext } from "../tasks/task-context";
import { TopologyTasks } from "../tasks/topology-tasks";
import type { Links } from "../time/links";
import type { SharedSamples } from "../time/shared-samples";
import { UntimelyRecords } from "../time/untimely-records";
import { ProgressWatch } from "../time/progress-watch";
import { type HistoryNotes, InputHistory } from "../topics/input-history";
import { KeyCheck } from "../topics/key-check";
import { KeyPlacement } from "../topics/key-placement";
import { OutputChecks } from "../topics/output-checks";
import { partitionCountsOf, prepareTopics } from "../topics/prepare-topics";
import { readConfigs, tombstoneMsOf, type TopicConfigs } from "../topics/topic-configs";
import type { HostedTopology } from "./hosted-topology";

export interface PrepareServices extends Pick<
  TaskContext,
  "output" | "sources" | "changelogs" | "wake" | "fencePredecessors"
> {
  readonly settings: RuntimeSettings;
  readonly admin: Admin;
  readonly signal: AbortSignal;
  readonly createReaders: () => PartitionReaders;
  readonly links: Links;
  readonly samples: SharedSamples;
  /** The preparations that were begun earlier for the topologies that write its inputs. */
  readonly upstreamPrepared: Promise<unknown>;
}

/**
 * Checks and creates the topics, verifies that no committed offsets were lost, prepares the serdes, and moves local stores
 * whose task ids have changed. It then registers the topology in `links`, which finds the upstream tasks that it must wait
 * for, and returns its set of tasks, which is empty until the first assignment.
 */
export async function prepareTasks(topology: HostedTopology, services: PrepareServices): Promise<TopologyTasks> {
  const { plan, options, counters, outages, warn, directory } = topology;
  const { settings, admin, signal, createReaders, links, samples, upstreamPrepared, ...shared } = services;
  const resolveOutput = (topic: string): Promise<number> => shared.output.partitionCount(topic);
  const clusterId = encodeURIComponent((await admin.describeCluster()).clusterId);
  const topics = await prepareTopics(plan, options, { admin, warn, resolveOutput, clusterId });
  const offsets = new OffsetLookup(admin, plan.applicationId);
  const context = { plan, options, topics, directory, offsets, warn, clusterId };

  const notes = topology.history?.notes ?? ((await directory?.readInputs()) as HistoryNotes | undefined);
  topology.history = new InputHistory(plan, topics, clusterId, notes);
  const inputs = new InputStarts(topology.history, {
    ...context,
    admin,
    signal,
    withRecords: (partitions) => withRecords(partitions, { offsets, createReaders, signal }),
  });
  await inputs.check();

  const checksOutput =
    options.checksOutput ?? (options.deadLetterTopic ?? options.lateRecordTopic ?? options.onFailure) !== undefined;
  const configs = await configsOf(admin, topology, checksOutput ? [...topics.keys()] : []);
  const outputChecks = checksOutput ? new OutputChecks(configs, settings.compression) : undefined;
  const tombstoneMs = new Map([...configs].map(([topic, each]) => [topic, tombstoneMsOf(each)]));
  const prepareSerdes = () => Promise.all(plan.prepareSerdes());
  await prepareSerdes().catch((error: unknown) => {
    if (!isOutage(error)) throw error;
    return outages.outlast(error, prepareSerdes, () => topology.isLive);
  });
  await directory?.relocate(plan.subtopologies);
  await upstreamPrepared;
  links.add({ plan, options, partitionCounts: partitionCountsOf(topics) });
  const progress = new ProgressWatch(links.orderOf(plan.applicationId), { ...context, samples, signal });
  const time = {
    progress,
    untimely: new UntimelyRecords(options, warn, (topic) => progress.order.beyondLimit.has(topic)),
    mergedBytesMax: settings.bufferBytesMax / 2,
  };
  const keyCheck = new KeyCheck(new KeyPlacement(plan, partitionCountsOf(topics)), {
    offsets,
    createReaders,
    signal,
    wake: shared.wake,
  });
  const tasks = new TopologyTasks({
    ...context,
    ...shared,
    ...time,
    counters,
    outages,
    inputs,
    outputChecks,
    tombstoneMs,
    keyCheck,
    isPaused: () => topology.isPaused,
  });
  await tasks.refreshOffsetSums();
  return tasks;
}

/**
 * Returns the configurations of the stores' topics and `others`. A changelog whose configuration is unreadable is taken
 * to be as it was created.
 */
async function configsOf(
  admin: Admin,
  { plan, options }: HostedTopology,
  others: readonly string[],
): Promise<Map<string, TopicConfigs>> {
  const changelogs = changelogsOf(plan);
  const read = async (topic: string): Promise<[string, TopicConfigs]> => {
    const found = await readConfigs(admin, topic);
    if (found.size > 0 || !changelogs.has(topic)) return [topic, found];
    const created = Object.entries({ ...options.internalTopicConfigs, ...changelogs.get(topic) });
    // An operator may have raised a limit since.
    return [topic, new Map(created.filter(([key]) => key === "cleanup.policy" || key === "delete.retention.ms"))];
  };
  const names = new Set([...changelogs.keys(), ...plan.globalStores.map(({ topic }) => topic), ...others]);
  return new Map(await Promise.all([...names].map(read)));
}

function changelogsOf({ subtopologies }: TopologyPlan) {
  const changelogs = subtopologies.flatMap(({ stores }) => stores.flatMap(({ changelog }) => changelog ?? []));
  return new Map(changelogs.map(({ name, configs }) => [name, configs]));
}
