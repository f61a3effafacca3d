// After a restore or a failover, the offsets, state and output of a streams application may come from different moments. It
// would then skip records or count them twice. This file finds such applications, and stops each by requesting a marker topic,
// whose deletion lets it run again. SQL queries share the check `disagreementOf`.

import { shellWord } from "@moldau/base";
import {
  hasStateTopicName,
  isRepartitionTopic,
  isStreamsMetadata,
  stateTopicsByApplication,
  STOPPED_BY_RESTORE,
} from "@moldau/extensions";
import { type Findings, listed } from "./findings";
import { overlapOf, type RestoredContents, type RestoredGroup, type RestoredTopic } from "./restored-cluster";

/** Why the group's offsets and the topics that it writes may have been saved at different times; undefined if they agree. */
export function disagreementOf(
  group: RestoredGroup | undefined,
  written: readonly RestoredTopic[],
): string | undefined {
  const hasResults = written.some(({ isEmpty }) => !isEmpty);
  if (!group) return hasResults ? "its results were restored without its offsets" : undefined;
  const omitted = omittedInputsOf(group);
  if (hasResults && omitted.length > 0) return `its results were restored without its offsets in ${listed(omitted)}`;
  const lost = group.offsets.filter(({ topic, isAhead }) => isAhead && !isRepartitionTopic(topic));
  if (lost.length > 0)
    return `it has processed records of ${listed(lost.map(({ topic }) => topic))} that are not restored`;
  // `exact` is the period in which the original had exactly the restored contents. A moment that is in all periods proves
  // agreement.
  const { fromMs, toMs } = overlapOf([group, ...written].map(({ exact }) => exact));
  if (fromMs <= toMs) return undefined;
  const missing = written.filter(({ name, isCopied }) => !isCopied && !isRepartitionTopic(name));
  return missing.length > 0
    ? `its results in ${listed(missing.map(({ name }) => name))} are not restored`
    : "its offsets, state and output may be of different moments";
}

function omittedInputsOf({ omittedTopics = [] }: RestoredGroup): string[] {
  return omittedTopics.filter((topic) => !isRepartitionTopic(topic));
}

/**
 * Reviews the streams applications. `reviewed` has the application ids of SQL queries, and `dataTopics` has the topics that an
 * application without a workload record may write.
 */
export function reviewApplications(
  cluster: RestoredContents,
  { reviewed, dataTopics }: { reviewed: ReadonlySet<string>; dataTopics: readonly RestoredTopic[] },
  findings: Findings,
): void {
  const { topics, groups, records } = cluster;
  const state = stateTopicsByApplication(topics.keys(), {
    records,
    isGroup: (id) => reviewed.has(id) || groups.has(id),
  });
  const restored = (names: readonly string[] = []) => names.flatMap((name) => topics.get(name) ?? []);
  const declared = new Map(records.filter(({ kind }) => kind === "streams").map((each) => [each.name, each]));
  for (const [name, group] of groups) {
    const stateTopics = restored(state.get(name));
    const record = declared.get(name);
    const marker = name + STOPPED_BY_RESTORE;
    const isApplication =
      record !== undefined ||
      stateTopics.length > 0 ||
      group.offsets.some(({ metadata }) => isStreamsMetadata(metadata));
    // An application id is part of topic names.
    if (reviewed.has(name) || !isApplication || !/^[\w.-]{1,249}$/.test(marker)) continue;
    const inputs = [...new Set([...group.offsets.map(({ topic }) => topic), ...omittedInputsOf(group)])].filter(
      (topic) => record?.inputs.includes(topic) || !hasStateTopicName(topic),
    );
    const outputs =
      record && !record.isPartial
        ? restored(record.outputs)
        : dataTopics.filter((topic) => !inputs.includes(topic.name));
    // An application without state only repeats its work, as any consumer does.
    const problem =
      (stateTopics.length > 0 ? disagreementOf(group, stateTopics) : undefined) ??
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
  const orphans = [...state]
    .flatMap(([id = "", names]) => (reviewed.has(id) || groups.has(id) ? [] : restored(names)))
    .filter(({ isEmpty, isCopied }) => isCopied && !isEmpty);
  if (orphans.length === 0) return;
  findings.notes.push(
    `No restored group has the offsets for ${orphans.map(({ name }) => name).join(", ")}. ` +
      "Before their applications start, run moldau kafka-streams-application-reset.",
  );
}

/** Describes the outputs whose copies end before the group's last commit, and so may lack results that it will not write again. */
function missingOutputOf({ committedMs }: RestoredGroup, outputs: readonly RestoredTopic[]): string | undefined {
  const behind = outputs
    .filter(({ isCopied, completeMs }) => isCopied && completeMs < committedMs)
    .map(({ name }) => name);
  return behind.length > 0 ? `it would skip results if it writes to ${listed(behind)}` : undefined;
}
