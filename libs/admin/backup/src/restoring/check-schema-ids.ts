// A record names its schema by an id of the schema registry. If records are restored without the registry's topic, consumers
// decode them with the target cluster's schemas, in which the same id may mean something else. This check rejects such a
// restore.
import type { Admin } from "@moldau/client";
import { schemaOf, type TextRecord, textRecordOf } from "@moldau/workloads";
import { BackupError, some } from "../backup-error";
import { readRecordFile } from "../format/record-files";
import { filesOf } from "../format/snapshot";
import { offsetOf, type PartitionReader } from "../partition-reader";
import { forEachAbortable } from "../work";
import type { RestoreOptions } from "./plan";
import { type PlannedRestore, textRecordsOf } from "./review-snapshot";

const SCHEMAS = { topic: "_schemas", partition: 0 };

interface Clients {
  readonly admin: Admin;
  readonly reader: PartitionReader;
}

/** @throws BackupError if a record has an id that the target's registry uses, or could later use, for another schema */
export async function checkSchemaIds(
  clients: Clients,
  planned: PlannedRestore,
  options: RestoreOptions,
): Promise<void> {
  const { snapshot, plan, liveTopics } = planned;
  const savedTopic = snapshot.topics.find(({ name }) => name === SCHEMAS.topic);
  if (
    !savedTopic ||
    plan.topics.length === 0 ||
    plan.topics.some(({ name }) => name === SCHEMAS.topic) ||
    options.ignoreSchemaIds
  )
    return;
  if (!liveTopics.includes(SCHEMAS.topic)) {
    return options.onWarning?.(
      "the schemas are not restored; before a registry starts in this cluster, restore them with --topic _schemas",
    );
  }
  // One registry never assigns an id twice.
  const [liveTopic] = await clients.admin.describeTopics([SCHEMAS.topic]);
  if (
    liveTopic!.topicId === savedTopic.topicId &&
    (await clients.admin.describeCluster()).clusterId === snapshot.clusterId
  )
    return;
  const saved = await schemasIn(textRecordsOf(planned, savedTopic, options));
  const live = await schemasIn(liveRecords(clients, options));
  const differing = new Set(
    [...saved].filter(([key, { text }]) => live.get(key)?.text !== text).map(([, { id }]) => id),
  );
  const uses = differing.size === 0 ? [] : await usesOf(differing, planned, options);
  if (uses.length === 0) return;
  throw new BackupError(
    `the cluster's registry lacks the schemas of ${some(uses)}, or has others with these ids, so consumers would misread the records; ` +
      "import the schemas with their ids, restore into another cluster, or pass --ignore-schema-ids",
  );
}

async function* liveRecords(
  { admin, reader }: Clients,
  { signal = new AbortController().signal }: RestoreOptions,
): AsyncGenerator<TextRecord> {
  const range = { from: await offsetOf(admin, SCHEMAS, "earliest"), to: await offsetOf(admin, SCHEMAS, "latest") };
  for await (const records of reader.read(SCHEMAS, range, signal)) yield* records.map(textRecordOf);
}

/** Returns the schemas, by context and id. */
async function schemasIn(records: AsyncIterable<TextRecord>): Promise<Map<string, { id: number; text: string }>> {
  const schemas = new Map<string, { id: number; text: string }>();
  for await (const record of records) {
    const schema = schemaOf(record);
    if (schema) schemas.set(`${schema.context} ${schema.id}`, schema);
  }
  return schemas;
}

/** Names the first of these ids in each topic. */
async function usesOf(
  ids: ReadonlySet<number>,
  { plan, stored }: PlannedRestore,
  options: RestoreOptions,
): Promise<string[]> {
  const uses: string[] = [];
  await forEachAbortable(plan.topics, options, async (topic, signal) => {
    for (const file of filesOf([topic])) {
      for await (const records of readRecordFile(stored, file, { signal })) {
        const used = records.flatMap(({ key, value }) => [idOf(key), idOf(value)]).find((id) => ids.has(id));
        if (used !== undefined) return void uses.push(`${topic.name} (id ${used})`);
      }
    }
  });
  return uses.sort();
}

/** Returns the schema id, or -1 if there is none. Confluent's wire format begins with a zero byte and the id. */
function idOf(bytes: Uint8Array | null): number {
  return bytes && bytes.length >= 5 && bytes[0] === 0 ? new DataView(bytes.buffer, bytes.byteOffset).getInt32(1) : -1;
}
