// During a failback, a former primary cluster moves the records that its standby never received to topics named
// `NAME.unmirrored-N`: it sets them aside. This text tells the user what to do with those topics. Original records may be
// produced again, but results that a query or application derives from them would then be duplicated.
import { isSetAsideTopic, SET_ASIDE_SUFFIX, ZERO_UUID } from "@moldau/base";
import { hasStateTopicName, type MirroredTopicStatus, type WorkloadRecord } from "@moldau/extensions";
import { namesText, paragraphs } from "./words";

type Topic = Pick<MirroredTopicStatus, "name" | "sourceTopicId">;
type Workload = Pick<WorkloadRecord, "kind" | "outputs" | "stateTopics">;

/** Whether the mirror has created the topic for this cluster's records, and has not copied it from its source. */
export function isSetAsideHere({ name, sourceTopicId }: Topic): boolean {
  return isSetAsideTopic(name) && sourceTopicId === ZERO_UUID;
}

/** `topics` are those of the reverse mirror. Returns "" if none of them has records that were set aside. */
export function setAsideText(topics: readonly Topic[], workloads: readonly Workload[]): string {
  const written = new Set(
    workloads.flatMap(({ kind, outputs, stateTopics }) =>
      kind === "query" || kind === "streams" ? [...outputs, ...stateTopics] : stateTopics,
    ),
  );
  const [originals, derived, earlier]: [string[], string[], string[]] = [[], [], []];
  for (const topic of topics.filter(({ name }) => isSetAsideTopic(name))) {
    const origin = topic.name.replace(SET_ASIDE_SUFFIX, "");
    if (!isSetAsideHere(topic)) earlier.push(topic.name);
    else if (written.has(origin) || hasStateTopicName(origin)) derived.push(topic.name);
    else originals.push(topic.name);
  }
  return paragraphs(
    originals.length > 0 &&
      `Records that were set aside are in ${namesText(originals)}. Produce those that you need again.`,
    derived.length > 0 &&
      `State and results that were set aside are in ${namesText(derived)}. Do not produce those: repeat the statement or request, or produce the input from which they were computed. If another producer also wrote to one of these topics, produce only its records again.`,
    earlier.length > 0 &&
      `The standby still had ${namesText(earlier)} from before this failback. Their records may have been produced again already.`,
    originals.length + derived.length + earlier.length > 0 &&
      "When you no longer need these topics, delete them here and then at the standby.",
  );
}
