// The decisions that a new persistent query records, because a later release must plan it in the same way.
import { hasPlacedKeys, type PlanChoices, type Source } from "@moldau/sql";
import type { Session } from "./session";

/** The plan choices of a query whose command records none. */
export const FIRST_PLAN: PlanChoices = { version: 1 };

/** With the value `murmur2`, the user declares that the keys of all sources are where Kafka's Java producer would put ours. */
export const KEY_PLACEMENT = "moldau.key.placement";

export async function choosePlan(
  sources: readonly Source[],
  { ports, properties = {} }: Session,
): Promise<PlanChoices> {
  const isPlaced = async (source: Source) => {
    if (properties[KEY_PLACEMENT] === "murmur2") return true;
    const shape = source.keyPartitions === undefined ? undefined : await ports.topics.describe(source.topic);
    // A dry run has not created the topic.
    return hasPlacedKeys(source, shape?.partitions ?? source.partitions);
  };
  const placed = await Promise.all(sources.map(isPlaced));
  return { version: 4, placedTopics: sources.filter((_, index) => placed[index]).map(({ topic }) => topic) };
}
