// Checks whether a view can continue with its state. It cannot if it runs as a single task and a topic has gained partitions, or if
// it has stood still for so long that compaction may have removed tombstones that it has not read. The leader then replaces its
// query with a new one, which reads the sources from the beginning.
import { readCleanupPolicy } from "@moldau/base";
import type { Admin } from "@moldau/client";
import type { StoredQuery } from "../commands/service-state";
import { describeExisting } from "./start-offsets";

/** The checks are minutes apart, so a view is outdated a little before its first unread tombstone can be removed. */
const SAFE_SHARE = 0.9;

/** A view must be computed again. The message is a clause that follows "because". */
export class OutdatedView extends Error {}

/** Resolves with a warning if the view may have missed deletes, but cannot get a new query. @throws OutdatedView */
export async function checkView(query: StoredQuery, admin: Admin): Promise<string | undefined> {
  const { followsCommits = false } = query.sink.view!;
  const topics = await describeExisting(
    admin,
    [...query.sources, query.sink].map(({ topic }) => topic),
  );
  const grown = followsCommits ? topics.find(({ partitions }) => partitions > 1) : undefined;
  if (grown) throw new OutdatedView(`topic ${grown.topic} has gained partitions`);
  const inputs = topics.filter(({ topic }) => topic !== query.sink.topic);
  // Only these topics have the time of the write as their timestamps.
  const checked = query.sources.filter(
    ({ topic, changeFormat, view }) =>
      (changeFormat?.name === "DEBEZIUM" || view) && inputs.some((each) => each.topic === topic),
  );
  if (checked.length === 0) return undefined;
  const policies = await admin.topicConfigValues(
    checked.map(({ topic }) => topic),
    "cleanup.policy",
  );
  for (const { topic } of checked) {
    if (!readCleanupPolicy(policies.get(topic)).compacts || !(await mayHaveMissedDeletes(admin, query, topic)))
      continue;
    const reason = `compaction may have removed deletes from ${topic} that it had not read`;
    if (!(await hasAllInput(admin, query)))
      return `The view may have surplus rows, because ${reason}. It is not computed again, because retention has deleted other records of its sources.`;
    throw new OutdatedView(reason);
  }
  return undefined;
}

/** Whether retention has deleted no record of the sources, so that a view can be computed again. */
export async function hasAllInput(admin: Admin, { sources }: StoredQuery): Promise<boolean> {
  const names = sources.map(({ topic }) => topic);
  const inputs = await describeExisting(admin, names);
  const policies = await admin.topicConfigValues(
    inputs.map(({ topic }) => topic),
    "cleanup.policy",
  );
  const expiring = inputs
    .filter(({ topic }) => !readCleanupPolicy(policies.get(topic)).onlyCompacts)
    .flatMap(({ topic, partitions }) => Array.from({ length: partitions }, (_, partition) => ({ topic, partition })));
  const starts = expiring.length === 0 ? [] : [...(await admin.listOffsets(expiring, "earliest")).values()];
  return starts.every((start) => start === 0);
}

/** Compaction keeps a tombstone for `delete.retention.ms`, so only an unread offset that is older can have been one. */
async function mayHaveMissedDeletes(
  admin: Admin,
  { applicationId, createdMs = 0 }: StoredQuery,
  topic: string,
): Promise<boolean> {
  const keptMs = Number((await admin.topicConfigValues([topic], "delete.retention.ms")).get(topic));
  const sinceMs = Math.floor(Date.now() - SAFE_SHARE * keptMs);
  if (!(createdMs < sinceMs)) return false;
  const read = (await admin.committedOffsets(applicationId)).filter((at) => at.topic === topic && at.offset > 0);
  if (read.length === 0) return false;
  const ends = await admin.listOffsets(read, "latest");
  const recent = await admin.listOffsets(read, sinceMs);
  // More than one unread offset must precede the recent records. A single one may be a transaction marker, whereas a delete
  // takes two: its event or its marker, and the tombstone.
  return read.some(({ partition, offset }) => {
    const name = `${topic}-${partition}`;
    return (recent.get(name)! < 0 ? ends : recent).get(name)! - offset > 1;
  });
}
