// The notation of streams groups in transcripts. Tasks are written as `0_1` (active) and `s0_1` (standby).
import type { StreamsGroupHeartbeatRequest } from "@moldau/protocol";
import type { StreamsRecord } from "../streams/streams-record";
import type { StreamsSettings } from "../streams/streams-settings";
import { parseTaskId, type TaskIds, taskIdsOf, taskListsOf, type Tasks, tasksBy } from "../streams/tasks";
import type { InternalTopic, Subtopology, Topology } from "../streams/topology";

type Words = ReadonlyMap<string, string>;

const listOf = (text: string | undefined): string[] => (text ?? "").split(",").filter(Boolean);
const internal = (name: string, partitions = 0): InternalTopic => ({
  name,
  partitions,
  replicationFactor: 0,
  topicConfigs: [],
});

/**
 * Subtopologies are separated by `;`. Each is a list of `topic` (a source), `<topic` or `<topic:4` (a repartition source),
 * `>topic` (a repartition sink), `#topic` (a changelog), and `join` (all inputs are co-partitioned).
 */
export function topologyOf(text: string, epoch = 0): Topology {
  const subtopologies = text.split(";").map((part, index): Subtopology => {
    const items = listOf(part);
    const marked = (mark: string) => items.filter((item) => item.startsWith(mark)).map((item) => item.slice(1));
    const sourceTopics = items.filter((item) => /^\w/.test(item) && item !== "join");
    const repartitions = marked("<").map((item) => internal(item.split(":")[0]!, Number(item.split(":")[1] ?? 0)));
    const all = {
      sourceTopics: [...sourceTopics.keys()],
      sourceTopicRegex: [],
      repartitionSourceTopics: [...repartitions.keys()],
    };
    return {
      subtopologyId: String(index),
      sourceTopics,
      sourceTopicRegex: [],
      stateChangelogTopics: marked("#").map((name) => internal(name)),
      repartitionSinkTopics: marked(">"),
      repartitionSourceTopics: repartitions,
      copartitionGroups: items.includes("join") ? [all] : [],
    };
  });
  return { epoch, subtopologies };
}

/** In `owned` and `offsets`, `-` stands for the `_` of a task id. */
export function streamsHeartbeatOf(words: Words): StreamsGroupHeartbeatRequest {
  const memberId = words.get("member") ?? "";
  const memberEpoch = Number(words.get("epoch") ?? 0);
  const joins = memberEpoch === 0;
  const owned = listOf(words.get("owned")?.replaceAll("-", "_"));
  const tasks = tasksBy((role) =>
    owned.filter((task) => role === (task.startsWith("s") ? "standby" : "active")).map((task) => task.replace("s", "")),
  );
  const pairs = (key: string) => (words.has(key) ? listOf(words.get(key)).map((item) => item.split(":")) : null);
  const topology = words.get("topology");
  const [host, port] = pairs("endpoint")?.[0] ?? [];
  return {
    groupId: words.get("group") ?? "g",
    memberId,
    memberEpoch,
    endpointInformationEpoch: Number(words.get("endpoints") ?? 0),
    instanceId: words.get("instance") ?? null,
    rackId: null,
    rebalanceTimeoutMs: joins ? 30_000 : -1,
    topology: topology === undefined ? null : topologyOf(topology, Number(words.get("topologyEpoch") ?? 0)),
    ...(joins || words.has("owned")
      ? taskListsOf(tasks)
      : { activeTasks: null, standbyTasks: null, warmupTasks: null }),
    processId: words.get("process") ?? (joins ? `p${memberId}` : null),
    userEndpoint: host === undefined ? null : { host, port: Number(port) },
    clientTags: pairs("tags")?.map(([key, value]) => ({ key: key!, value: value! })) ?? null,
    taskOffsets:
      pairs("offsets")?.map(([task, offset]) => ({
        ...parseTaskId(task!.replace("-", "_")),
        offset: Number(offset),
      })) ?? null,
    taskEndOffsets: null,
    shutdownApplication: words.has("shutdown"),
  };
}

export function streamsOverridesOf(words: Words): Partial<StreamsSettings> {
  return {
    initialRebalanceDelayMs: Number(words.get("delay") ?? 0),
    numStandbyReplicas: Number(words.get("standbys") ?? 0),
    rackAwareAssignmentTags: listOf(words.get("tags")),
  };
}

export function showTaskIds(list: readonly TaskIds[], prefix = ""): string {
  return list
    .flatMap(({ subtopologyId, partitions }) => partitions.map((each) => `${prefix}${subtopologyId}_${each}`))
    .join(",");
}

function showTasks({ active, standby }: Tasks): string {
  return [showTaskIds(taskIdsOf(active)), showTaskIds(taskIdsOf(standby), "s")].filter(Boolean).join(",") || "nothing";
}

export function showStreamsRecord(record: StreamsRecord): string {
  const what = `${record.groupId} ${record.kind.slice("streams ".length)}${"memberId" in record ? ` ${record.memberId}` : ""}`;
  if (record.value === null) return `${what} tombstone`;
  switch (record.kind) {
    case "streams group":
      return `${what} epoch=${record.value.epoch}${record.value.validatedTopologyEpoch < 0 ? " not ready" : ""}`;
    case "streams topology":
      return `${what} of ${record.value.subtopologies.length}`;
    case "streams target epoch":
      return `${what}=${record.value.epoch}`;
    case "streams member":
      return `${what} process=${record.value.processId}`;
    case "streams target":
      return `${what} ${showTasks(record.value)}`;
    case "streams current": {
      const { state, previousMemberEpoch, memberEpoch, assigned, pendingRevocation } = record.value;
      const revokes = state === "UnrevokedTasks" ? ` revokes ${showTasks(pendingRevocation)}` : "";
      return `${what} ${state} ${previousMemberEpoch}→${memberEpoch} has ${showTasks(assigned)}${revokes}`;
    }
  }
}
