import { within } from "@moldau/timers";
import type { Admin, TopicDescription } from "../api";

/** Only the controller knows the reassignments, and it may be down. */
const CONTROLLER_WAIT_MS = 3_000;

/**
 * Removes the replicas that reassignments are adding, so that the number of replicas is the replication factor. The topics stay
 * as they are if the cluster does not list its reassignments, which requires `Describe` on the cluster.
 */
export async function withoutAddingReplicas(
  admin: Pick<Admin, "listReassignments" | "describeTopics">,
  topics: readonly TopicDescription[],
): Promise<TopicDescription[]> {
  // A reassignment ends as soon as its replicas are in sync.
  const names = topics
    .filter(({ partitions }) => partitions.some(({ isr, replicas }) => isr.length < replicas.length))
    .map(({ name }) => name);
  if (names.length === 0) return [...topics];
  const moves = await within(CONTROLLER_WAIT_MS, admin.listReassignments(), undefined).catch(() => undefined);
  if (moves === undefined) return [...topics];
  const adding = new Map(moves.map(({ topic, partition, adding }) => [`${topic}-${partition}`, adding]));
  // A reassignment that has just ended is no longer listed.
  const later = new Map((await admin.describeTopics(names).catch(() => [])).map((topic) => [topic.name, topic]));
  return topics.map((topic) => ({
    ...topic,
    partitions: topic.partitions.map((first, index) => {
      const second = later.get(topic.name)?.partitions[index];
      if (second !== undefined && second.replicas.length < first.replicas.length) return second;
      const stays = (id: number) => !adding.get(`${topic.name}-${first.partition}`)?.includes(id);
      return { ...first, replicas: first.replicas.filter(stays), isr: first.isr.filter(stays) };
    }),
  }));
}
