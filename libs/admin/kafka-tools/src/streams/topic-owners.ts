// The internal topics of the application "orders-v2" also begin with "orders-" (KAFKA-7930), so a name alone does not tell the owner.
import { KafkaError } from "@moldau/base";
import type { Admin } from "@moldau/client";

/** Returns the topics that belong to another application, with its id. Call it before the offsets are reset. */
export async function otherOwners(
  admin: Admin,
  application: string,
  topics: readonly string[],
): Promise<Map<string, string>> {
  const candidates = (await admin.listGroups())
    .map(({ groupId }) => groupId)
    .filter((id) => id !== application && topics.some((topic) => topic.startsWith(`${id}-`)));
  const owners = new Map<string, string>();
  if (candidates.length === 0) return owners;
  const own = await topicsNamedBy(admin, application);
  for (const id of candidates) {
    const named = await topicsNamedBy(admin, id);
    for (const topic of topics) {
      if (own.has(topic) || !topic.startsWith(`${id}-`)) continue;
      // An internal topic has a name between the application id and its suffix.
      const isLongerPrefix = id.length > application.length && topic.slice(id.length + 1).includes("-");
      if (named.has(topic) || isLongerPrefix) owners.set(topic, id);
    }
  }
  return owners;
}

/** The topics that a group reads, and the changelogs that `moldau/streams` lists in the metadata of its offsets. */
async function topicsNamedBy(admin: Admin, groupId: string): Promise<Set<string>> {
  const offsets = await admin.committedOffsets(groupId).catch((error: { code?: unknown }) => {
    if (error.code === KafkaError.GROUP_AUTHORIZATION_FAILED || error.code === KafkaError.GROUP_ID_NOT_FOUND) return [];
    throw error as Error;
  });
  return new Set(
    offsets.flatMap(({ topic, metadata }) => {
      const stores = Buffer.from(metadata, "base64")
        .toString("latin1")
        .matchAll(/moldau\.store (\S+) /g);
      return [topic, ...[...stores].map(([, store]) => `${groupId}-${store}-changelog`)];
    }),
  );
}
