// A table keeps the rows of a source topic that was deleted, and does not write its rows to a new output topic again.
import type { Admin } from "@moldau/client";
import type { PersistentQuery } from "@moldau/sql";
import type { TopicIds } from "../commands/records";
import type { StoredQuery } from "../commands/service-state";
import type { Cause } from "./incidents";
import { describeExisting } from "./start-offsets";

/** The current ids of the topics on which the rows of a query's tables depend; undefined if it has no table. */
export async function topicIdsOf(admin: Admin, { sources, sink }: PersistentQuery): Promise<TopicIds | undefined> {
  const relevant = sink.kind === "TABLE" ? [...sources, sink] : sources.filter(({ kind }) => kind === "TABLE");
  if (relevant.length === 0) return undefined;
  const names = [...new Set(relevant.map(({ topic }) => topic))];
  const [{ clusterId }, topics] = await Promise.all([admin.describeCluster(), describeExisting(admin, names)]);
  return { clusterId, ids: topics.map(({ topic, topicId }) => [topic, topicId]) };
}

/** A warning for each of those topics that is no longer the one that the query was created with. */
export async function checkTopicIds(admin: Admin, query: StoredQuery): Promise<{ message: string; cause: Cause }[]> {
  const { topicIds, sources } = query;
  // In another cluster, the topics are copies.
  if (topicIds === undefined || (await admin.describeCluster()).clusterId !== topicIds.clusterId) return [];
  const original = new Map(topicIds.ids);
  return (await describeExisting(admin, [...original.keys()])).flatMap(({ topic, topicId, allIds }) => {
    if (allIds.includes(original.get(topic)!)) return [];
    const effect = sources.some((source) => source.topic === topic)
      ? "the query's state still has the rows of the deleted topic"
      : "it lacks the rows that have not changed since";
    const message = `Topic ${topic} was deleted and created again, and ${effect}. To start afresh, drop the query's result and create it again.`;
    return { message, cause: { place: topic, identity: topicId } };
  });
}
