// Detects that a query's offsets were deleted or reset by another program. Offsets are committed when the query is created, and
// always with metadata, so missing offsets or empty metadata reveal such a change. This also matters for a query without state,
// whose repeated output would inflate the totals of the queries that read it.
import { hasCode } from "@moldau/base";
import { type Admin, KafkaError } from "@moldau/client";
import type { PersistentQuery } from "@moldau/sql";
import type { StartedInput } from "../commands/records";
import type { StoredQuery } from "../commands/service-state";

/** Tasks commit metadata too, but reset tools do not. */
const METADATA = "moldau-sql";

interface ExistingTopic extends StartedInput {
  /** Includes the ids that the topic had before a failback replaced it. */
  readonly allIds: readonly string[];
}

/** The query cannot continue until an operator has set its offsets. */
export class MissingOffsets extends Error {}

/**
 * Commits where the query starts to read its streams. "latest" then means the time of the statement, not the time at
 * which a server first gets a task, so no record is lost in between. Tables are always read from the start.
 */
export async function commitStartOffsets(
  admin: Admin,
  { sources, applicationId }: PersistentQuery & Pick<StoredQuery, "applicationId">,
  start: "earliest" | "latest",
): Promise<StartedInput[]> {
  const isTable = (topic: string): boolean => sources.some((each) => each.topic === topic && each.kind === "TABLE");
  const names = [...new Set(sources.map(({ topic }) => topic))].filter((topic) => !isTable(topic));
  if (names.length === 0) return [];
  const inputs = await describe(admin, names);
  const partitions = inputs.flatMap(partitionsOf);
  const offsets = await admin.listOffsets(partitions, start, { isolation: "read_committed" });
  await admin.commitOffsets(
    applicationId,
    partitions.map((at) => ({ ...at, offset: offsets.get(`${at.topic}-${at.partition}`)!, metadata: METADATA })),
  );
  return inputs.map(({ allIds: _allIds, ...input }) => input);
}

/** Returns a warning if another program has changed the offsets of the query. @throws MissingOffsets */
export async function checkOffsets(admin: Admin, query: StoredQuery): Promise<string | undefined> {
  const { applicationId, startedInputs, sources, sink } = query;
  const offsets = (await admin.committedOffsets(applicationId)).filter(({ offset }) => offset >= 0);
  const warning = `The offsets of the group ${applicationId} were changed by another program, so the query may have skipped or repeated records.`;
  if (startedInputs === undefined) {
    // Early releases stored no `startedInputs`. For their queries, output without offsets of their own suggests that the
    // offsets were changed.
    if (offsets.some(({ topic, metadata }) => metadata !== "" && sources.some((each) => each.topic === topic)))
      return undefined;
    const output = (await describeExisting(admin, [sink.topic])).flatMap(partitionsOf);
    const ends = await admin.listOffsets(output, "latest");
    return [...ends.values()].some((end) => end > 0) ? warning : undefined;
  }
  const incomplete = startedInputs.filter(
    ({ topic, partitions }) =>
      offsets.filter((at) => at.topic === topic && at.partition < partitions).length < partitions,
  );
  // Offsets are also deleted with their topic, whose successor has only new records.
  const current = await describeExisting(
    admin,
    incomplete.map(({ topic }) => topic),
  );
  const lost = current.flatMap(({ topic, allIds }) =>
    incomplete.some(({ topicId }) => allIds.includes(topicId)) ? topic : [],
  );
  if (lost.length === 0) return offsets.some(({ metadata }) => metadata === "") ? warning : undefined;
  const topicFlags = lost.map((topic) => `--topic ${topic}`).join(" ");
  const reset = `moldau kafka-consumer-groups --bootstrap-server HOST:PORT --group ${applicationId} --reset-offsets ${topicFlags} --execute`;
  throw new MissingOffsets(
    `The query's offsets of ${lost.join(", ")} have expired or were deleted, so it could skip or repeat records. ` +
      `Drop the query and create it again, or run "${reset}" with --to-datetime and the time at which it stopped.`,
  );
}

export async function describeExisting(admin: Admin, names: readonly string[]): Promise<ExistingTopic[]> {
  const none = (error: unknown) => {
    if (hasCode(error, KafkaError.UNKNOWN_TOPIC_OR_PARTITION)) return [];
    throw error;
  };
  return (await Promise.all(names.map((name) => describe(admin, [name]).catch(none)))).flat();
}

async function describe(admin: Admin, names: readonly string[]): Promise<ExistingTopic[]> {
  const topics = await admin.describeTopics(names);
  return topics.map(({ name, topicId, formerTopicIds = [], partitions }) => ({
    topic: name,
    topicId,
    allIds: [...formerTopicIds, topicId],
    partitions: partitions.length,
  }));
}

function partitionsOf({ topic, partitions }: StartedInput) {
  return Array.from({ length: partitions }, (_, partition) => ({ topic, partition }));
}
