import type { Admin } from "@moldau/client";
import type { PersistentQuery } from "@moldau/sql";

/**
 * Commits the current end of the query's streams as its offsets. "latest" then means the time of the statement, not the
 * time at which a server first gets a task, so no record is lost in between. Tables are always read from the start.
 */
export async function commitLatestOffsets(admin: Admin, groupId: string, { sources }: PersistentQuery): Promise<void> {
  const isTable = (topic: string): boolean => sources.some((each) => each.topic === topic && each.kind === "TABLE");
  const names = [...new Set(sources.map(({ topic }) => topic))].filter((topic) => !isTable(topic));
  if (names.length === 0) return;
  const partitions = (await admin.describeTopics(names)).flatMap(({ name, partitions }) =>
    partitions.map(({ partition }) => ({ topic: name, partition })),
  );
  const ends = await admin.listOffsets(partitions, "latest", { isolation: "read_committed" });
  await admin.commitOffsets(
    groupId,
    partitions.map((at) => ({ ...at, offset: ends.get(`${at.topic}-${at.partition}`)! })),
  );
}
