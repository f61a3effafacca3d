// Streams applications, and the check that they share with SQL queries.
import { STOPPED_BY_RESTORE } from "@moldau/base";
import { type Findings, listed, shellWord } from "./findings";
import { overlapOf, type RestoredCluster, type RestoredGroup, type RestoredTopic } from "./restored-cluster";

/** It includes the topics of foreign-key joins. */
export function isRepartitionTopic(name: string): boolean {
  return /-(repartition|subscription-(registration|response)(-\d+)?-topic)$/i.test(name);
}

export function isStreamsTopic(name: string): boolean {
  return name.endsWith("-changelog") || isRepartitionTopic(name);
}

/** Whether the metadata of an offset is a version byte and a time, in Base64. Source: TopicPartitionMetadata. */
export function isStreamsMetadata(metadata: string): boolean {
  return /^A(QAA|gAA|f\/\/|v\/\/)[\w+/]{8,}=*$/.test(metadata);
}

/** Why the group's offsets and the topics that it writes may be of different moments; undefined if they are not. */
export function disagreementOf(
  group: RestoredGroup | undefined,
  written: readonly RestoredTopic[],
): string | undefined {
  if (!group)
    return written.every(({ isEmpty }) => isEmpty) ? undefined : "its results were restored without its offsets";
  const lost = group.offsets.filter(({ topic, isAhead }) => isAhead && !isRepartitionTopic(topic));
  if (lost.length > 0)
    return `it has processed records of ${listed(lost.map(({ topic }) => topic))} that are not restored`;
  const { fromMs, toMs } = overlapOf([group, ...written].map(({ exact }) => exact));
  if (fromMs <= toMs) return undefined;
  const missing = written.filter(({ name, isCopied }) => !isCopied && !isRepartitionTopic(name));
  return missing.length > 0
    ? `its results in ${listed(missing.map(({ name }) => name))} are not restored`
    : "its offsets, state and output may be of different moments";
}

/** `reviewed`: the application ids of SQL queries. `dataTopics`: the topics that any application may write. */
export function reviewApplications(
  cluster: RestoredCluster,
  { reviewed, dataTopics }: { reviewed: ReadonlySet<string>; dataTopics: readonly RestoredTopic[] },
  findings: Findings,
): void {
  const internalTopics = new Map<string | undefined, RestoredTopic[]>();
  for (const topic of cluster.topics.values()) {
    if (!isStreamsTopic(topic.name)) continue;
    const owner = ownerOf(topic.name, (id) => reviewed.has(id) || cluster.groups.has(id));
    internalTopics.set(owner, [...(internalTopics.get(owner) ?? []), topic]);
  }
  for (const [name, group] of cluster.groups) {
    const own = internalTopics.get(name) ?? [];
    const marker = name + STOPPED_BY_RESTORE;
    const isApplication = own.length > 0 || group.offsets.some(({ metadata }) => isStreamsMetadata(metadata));
    // An application id is part of topic names.
    if (reviewed.has(name) || !isApplication || !/^[\w.-]{1,249}$/.test(marker)) continue;
    const inputs = [...new Set(group.offsets.map(({ topic }) => topic))].filter((topic) => !isStreamsTopic(topic));
    const outputs = dataTopics.filter((topic) => topic.isCopied && !inputs.includes(topic.name));
    // An application without state only repeats its work, as any consumer does.
    const problem =
      (own.length > 0 ? disagreementOf(group, own) : undefined) ??
      missingOutputOf(group, outputs) ??
      (cluster.topics.has(marker) ? "an earlier restore has stopped it" : undefined);
    if (problem === undefined) {
      findings.workloads.push({ kind: "application", name, isStopped: false });
      continue;
    }
    if (!cluster.topics.has(marker)) findings.markers.push(marker);
    const repair = `run \`moldau kafka-streams-application-reset --bootstrap-server "$MOLDAU_BOOTSTRAP" --application-id ${name} --input-topics ${shellWord(inputs.join())}\``;
    findings.workloads.push({
      kind: "application",
      name,
      isStopped: true,
      problem,
      repair,
      resume: `moldau topic delete ${marker}`,
    });
  }
  const orphans = (internalTopics.get(undefined) ?? []).filter(({ isEmpty, isCopied }) => isCopied && !isEmpty);
  if (orphans.length === 0) return;
  findings.notes.push(
    `No restored group has the offsets for ${orphans.map(({ name }) => name).join(", ")}. ` +
      "Before their applications start, run moldau kafka-streams-application-reset.",
  );
}

/** The cluster does not know which topics an application writes. */
function missingOutputOf({ committedMs }: RestoredGroup, outputs: readonly RestoredTopic[]): string | undefined {
  const behind = outputs.filter(({ completeMs }) => completeMs < committedMs).map(({ name }) => name);
  return behind.length > 0 ? `it would skip results if it writes to ${listed(behind)}` : undefined;
}

/** The topics of the application `orders-v2` also begin with `orders-`, so the longest id counts. */
function ownerOf(topic: string, isKnown: (id: string) => boolean): string | undefined {
  for (let end = topic.lastIndexOf("-"); end > 0; end = topic.lastIndexOf("-", end - 1)) {
    if (isKnown(topic.slice(0, end))) return topic.slice(0, end);
  }
  return undefined;
}
