// What depends on a topic, for the dialogs that empty or delete it.
import type { Dependents, Owner, PipelineStage } from "@moldau/console-api";
import { validateInput } from "@moldau/services-kit";
import { topicInput } from "../input";
import { pipelineOf } from "../pipeline/stages";
import { topicsByGroup } from "./group-index";
import type { Readers } from "./page";

export const dependentReads: Readers<"dependents"> = {
  async dependents(input, ctx) {
    const { topic } = validateInput(topicInput, input);
    const [{ stages }, index] = await Promise.all([pipelineOf(ctx), topicsByGroup(ctx)]);
    const groupIds = [...index].flatMap(([id, topics]) => (topics.includes(topic) ? id : []));
    return dependentsOf(topic, stages, groupIds);
  },
};

/** `groupIds` are the groups that read the topic, of which the pipeline may not know the newest yet. */
export function dependentsOf(topic: string, stages: readonly PipelineStage[], groupIds: readonly string[]): Dependents {
  const stagesWith = (role: "reads" | "writes" | "internalTopics") =>
    stages.filter((each) => each[role].includes(topic));
  const stageOfGroup = (id: string): Owner =>
    stages.find(({ internalGroups }) => internalGroups.includes(id)) ??
    stages.find(({ kind, name }) => name === id && (kind === "queue" || kind === "streams")) ?? {
      kind: "group",
      name: id,
    };
  return {
    readers: listOf([...stagesWith("reads"), ...groupIds.map(stageOfGroup)]),
    writers: listOf(stagesWith("writes")),
    owners: listOf(stagesWith("internalTopics")),
  };
}

/** Lists each stage once. Plain clients come last, because the dialog shows only the first names, and a topic may have many. */
function listOf(stages: readonly Owner[]): Owner[] {
  const isClient = ({ kind }: Owner) => Number(kind === "producer" || kind === "consumer");
  const distinct = new Map(stages.map(({ kind, name }) => [`${kind} ${name}`, { kind, name }]));
  return [...distinct.values()].sort((a, b) => isClient(a) - isClient(b) || a.name.localeCompare(b.name));
}
