// Checks the topics of shared views. These views have no changelogs, and are computed again from their sources after a restart,
// so each topic must be compacted, have one partition, and keep its id. An `OutdatedView` error makes the leader give the view
// a new query, with changelogs.
import { readCleanupPolicy } from "@moldau/base";
import type { Admin } from "@moldau/client";
import { type Catalog, quoteName } from "@moldau/sql";
import type { StoredQuery } from "../commands/service-state";
import { OutdatedView } from "../persistent/outdated-views";
import { describeExisting } from "../persistent/start-offsets";

export interface InputTopic {
  readonly topicId: string;
  readonly start: number;
  /** The last stable offset. */
  readonly end: number;
}

export interface TopicShape {
  readonly topicId: string;
  readonly partitions: number;
}

export const topicsOf = ({ sources, sink }: StoredQuery): string[] => [...sources, sink].map(({ topic }) => topic);

/** A topic that does not exist is absent. */
export async function shapesOf(admin: Admin, topics: readonly string[]): Promise<Map<string, TopicShape>> {
  const names = [...new Set(topics)];
  const found = await admin.describeTopics(names).then(
    (all) => all.map(({ name, topicId, partitions }) => ({ topic: name, topicId, partitions: partitions.length })),
    // One topic that is missing or forbidden fails the request.
    () => describeExisting(admin, names),
  );
  return new Map(found.map((each) => [each.topic, each]));
}

/** Why the view must stop. `knownIds` are the ids of the topics that it has used. */
export function objectionTo(
  query: StoredQuery,
  shapes: ReadonlyMap<string, TopicShape>,
  knownIds: ReadonlyMap<string, string | undefined> = new Map(),
): Error | undefined {
  for (const topic of topicsOf(query)) {
    const shape = shapes.get(topic);
    if (shape === undefined) return new Error(`Topic ${topic} does not exist. Create it, or drop the view.`);
    if (shape.partitions > 1) return new OutdatedView(`topic ${topic} has gained partitions`);
    if (shape.topicId !== (knownIds.get(topic) ?? shape.topicId))
      return new Error(`Topic ${topic} was deleted and created again, so the view is computed again.`);
  }
  return undefined;
}

/** A view needs changelogs from the moment at which retention can delete its input. @throws OutdatedView */
export async function requireCompaction(admin: Admin, query: StoredQuery): Promise<void> {
  const policies = await admin.topicConfigValues(topicsOf(query), "cleanup.policy");
  for (const [topic, policy] of policies)
    if (!readCleanupPolicy(policy).onlyCompacts) throw new OutdatedView(`topic ${topic} is no longer only compacted`);
}

/** The graph does not know the commits of a view with changelogs. @throws OutdatedView */
export function requireSharedSources({ sources }: StoredQuery, catalog: Catalog): void {
  for (const { name } of sources) {
    const view = catalog.sources.get(name)?.view;
    if (view && !view.isShared) throw new OutdatedView(`${quoteName(name)} has left the shared graph`);
  }
}

export async function offsetsOf(admin: Admin, topics: readonly string[], end: "earliest" | "latest") {
  const partitions = [...new Set(topics)].map((topic) => ({ topic, partition: 0 }));
  const offsets =
    topics.length === 0 ? undefined : await admin.listOffsets(partitions, end, { isolation: "read_committed" });
  return new Map(topics.map((topic) => [topic, offsets!.get(`${topic}-0`)!]));
}

/** Describes `topics`, which are sources of the query. @throws if the view must not start */
export async function inputsOf(
  admin: Admin,
  query: StoredQuery,
  topics: readonly string[],
): Promise<Map<string, InputTopic>> {
  const shapes = await shapesOf(admin, topicsOf(query));
  const objection = objectionTo(query, shapes);
  if (objection) throw objection;
  const [starts, ends] = await Promise.all([
    offsetsOf(admin, topics, "earliest"),
    offsetsOf(admin, topics, "latest"),
    requireCompaction(admin, query),
  ]);
  return new Map(
    topics.map((topic) => [
      topic,
      { topicId: shapes.get(topic)!.topicId, start: starts.get(topic)!, end: ends.get(topic)! },
    ]),
  );
}
