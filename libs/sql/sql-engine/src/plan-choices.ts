// The decisions that a new persistent query records, because a later release must plan it in the same way.
import { hasPlacedKeys, type PlanChoices, planPersistent, type Query, type Source } from "@moldau/sql";
import { contextOf, dialectOf, type Session } from "./session";

/** The plan choices of a query whose command records none. */
export const FIRST_PLAN: PlanChoices = { version: 1 };

/** With the value `murmur2`, the user declares that the keys of all sources are where Kafka's Java producer would put ours. */
export const KEY_PLACEMENT = "moldau.key.placement";

export async function choosePlan(
  sources: readonly Source[],
  { ports, properties = {} }: Session,
): Promise<Exclude<PlanChoices, { version: 1 }>> {
  const isPlaced = async (source: Source) => {
    if (properties[KEY_PLACEMENT] === "murmur2") return true;
    const shape = source.keyPartitions === undefined ? undefined : await ports.topics.describe(source.topic);
    // A dry run has not created the topic.
    return hasPlacedKeys(source, shape?.partitions ?? source.partitions);
  };
  const placed = await Promise.all(sources.map(isPlaced));
  return { version: 3, placedTopics: sources.filter((_, index) => placed[index]).map(({ topic }) => topic) };
}

/** Release 0.4 cannot run version 4, so a query gets that version only if its state differs, and no such server is running. */
export async function choosePlanOfQuery(
  query: Query,
  sources: readonly Source[],
  session: Session,
): Promise<PlanChoices> {
  const compatible = await choosePlan(sources, session);
  const latest = { ...compatible, version: 4 } as const;
  if (dialectOf(session)) return latest;
  const stateOf = (choices: PlanChoices) =>
    JSON.stringify(planPersistent(query, sources, contextOf(session), { choices }).state);
  if (stateOf(compatible) === stateOf(latest)) return compatible;
  if (!(await session.hasOlderServers?.(3))) return latest;
  session.warn?.(
    "A server of an earlier release is running, so this query gets that release's plan, which is slower or less exact. Drop and create it after the upgrade.",
  );
  return compatible;
}
