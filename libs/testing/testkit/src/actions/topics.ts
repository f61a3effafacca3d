import { entriesOf } from "@moldau/base";
import { type Admin, createProducer, type IncomingRecord } from "@moldau/client";
import type { TopicToCreate, WaitOptions } from "../api";
import { checkTopics, invalidArgument } from "../check-arguments";
import { type ClusterFacts, ownClientOptions } from "../control";
import { waitUntil } from "./wait-until";

const READ_BYTES_MAX = 4 * 1024 * 1024;

export async function createTopics(
  admin: Admin,
  facts: ClusterFacts,
  topics: Readonly<Record<string, TopicToCreate>>,
): Promise<void> {
  checkTopics(topics);
  const entries = entriesOf(topics);
  for (const [name, { partitions, replicationFactor, configs }] of entries) {
    await admin.createTopic({ name, partitions, replicationFactor, configs });
  }
  // Some clients log an error if a new partition has no leader yet, and a response proves that the leader is serving.
  const described = await admin.describeTopics(entries.map(([name]) => name));
  await admin.listOffsets(
    described.flatMap(({ name, partitions }) => partitions.map(({ partition }) => ({ topic: name, partition }))),
    "latest",
  );
  const records = entries.flatMap(([topic, { records = [] }]) =>
    records.map((record) => ({ ...(typeof record === "string" ? { value: record } : record), topic })),
  );
  if (records.length === 0) return;
  await using producer = createProducer(ownClientOptions(facts));
  await Promise.all(records.map((record) => producer.send(record)));
}

export async function waitForRecords(
  admin: Admin,
  { topic, count }: { topic: string; count: number },
  options?: WaitOptions,
): Promise<IncomingRecord[]> {
  if (!(count >= 0)) throw invalidArgument(`waitForRecords needs the number of records to wait for, but got ${count}`);
  const read = new Map<number, { nextOffset: number; records: IncomingRecord[] }>();
  await waitUntil(async () => {
    for (const { partition, startOffset, endOffset } of await committedRanges(admin, topic)) {
      const progress = read.get(partition) ?? { nextOffset: 0, records: [] };
      read.set(partition, progress);
      const position = { topic, partition, offset: Math.max(startOffset, progress.nextOffset) };
      for await (const { records, nextOffset } of readCommitted(admin, position, endOffset)) {
        for (const record of records) progress.records.push(record);
        progress.nextOffset = nextOffset;
      }
    }
    const found = [...read.values()].reduce((sum, { records }) => sum + records.length, 0);
    return found >= count ? undefined : `topic ${topic} has ${found} of ${count} records`;
  }, options);
  return [...read].sort(([a], [b]) => a - b).flatMap(([, { records }]) => records);
}

/** The offsets of each partition that a `read_committed` consumer can read. */
export async function committedRanges(admin: Admin, topic: string) {
  const [described] = await admin.describeTopics([topic]);
  const partitions = described!.partitions.map(({ partition }) => ({ topic, partition }));
  const [starts, ends] = await Promise.all([
    admin.listOffsets(partitions, "earliest"),
    admin.listOffsets(partitions, "latest", { isolation: "read_committed" }),
  ]);
  return partitions.map(({ partition }) => {
    const name = `${topic}-${partition}`;
    return { partition, startOffset: starts.get(name)!, endOffset: ends.get(name)! };
  });
}

export async function* readCommitted(
  admin: Admin,
  start: { topic: string; partition: number; offset: number },
  endOffset: number,
): AsyncGenerator<{ records: IncomingRecord[]; nextOffset: number }> {
  for (let { offset } = start; offset < endOffset;) {
    const options = { bytesMax: READ_BYTES_MAX, isolation: "read_committed" } as const;
    const { records, nextOffset } = await admin.readRecords({ ...start, offset }, options);
    if (nextOffset <= offset) return;
    yield { records: [...records], nextOffset };
    offset = nextOffset;
  }
}
