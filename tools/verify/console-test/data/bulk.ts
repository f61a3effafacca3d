import assert from "node:assert/strict";
import type { ClientOptions } from "@moldau/client";
import { buildBatch, type RecordDraft } from "@moldau/record-batch";
import { calls } from "../../../../libs/sdk/client/src/calls";
import { Cluster as Connections } from "../../../../libs/sdk/client/src/cluster";
import type { Cluster } from "../programs";

export interface Size {
  topics: number;
  records: number;
}

export const LARGE_TOPIC = "clickstream";
/** In three records: near the start, in the middle and near the end. */
export const NEEDLE = "golden-teapot";
const PARTITIONS = 6;
const RECORDS_A_STEP = 10_000;
const TOPICS_A_STEP = 1_000;

/** The large topic, whose keys count from 0, and the many small ones. */
export async function createBulk(cluster: Cluster, { topics, records }: Size): Promise<void> {
  const { admin, client } = cluster;
  await admin.createTopic({ name: LARGE_TOPIC, partitions: PARTITIONS, replicationFactor: 1 });
  await admin.listOffsets(
    Array.from({ length: PARTITIONS }, (_, partition) => ({ topic: LARGE_TOPIC, partition })),
    "latest",
  );
  await writeClicks(client, records);
  await createSmallTopics(cluster, topics);
}

/** Resolves with their names. */
export async function createSmallTopics({ admin, client }: Cluster, count: number): Promise<string[]> {
  const names = Array.from({ length: count }, (_, i) => `store-${String(i).padStart(5, "0")}.sales`);
  await createTopics(client, names);
  // Answered once the brokers have opened them.
  await admin.listOffsets(
    names.map((topic) => ({ topic, partition: 0 })),
    "latest",
  );
  return names;
}

async function createTopics(client: ClientOptions, names: readonly string[]): Promise<void> {
  const connections = new Connections(client);
  for (let from = 0; from < names.length; from += TOPICS_A_STEP) {
    console.log(`creating topics: ${from} of ${names.length}`);
    const topics = names
      .slice(from, from + TOPICS_A_STEP)
      .map((name) => ({ name, numPartitions: 1, replicationFactor: 1 }));
    const answer = await connections.callAny(calls.createTopics, { topics, timeoutMs: connections.timeoutMs });
    for (const { errorCode } of answer.topics) assert.equal(errorCode, 0);
  }
  await connections.close();
}

function click(page: string, n: number): Buffer {
  return Buffer.from(
    JSON.stringify({ page: `/products/${page}`, visitor: 10_000 + ((n * 7_919) % 89_989), ms: 20 + (n % 380) }),
  );
}

/** In whole batches: a promise for each of ten million records would take most of the test's time. */
async function writeClicks(client: ClientOptions, count: number): Promise<void> {
  const connections = new Connections(client);
  const values = Array.from({ length: 997 }, (_, n) =>
    click(["sencha", "assam", "oolong", "kettle", "rooibos"][n % 5]!, n),
  );
  const needles = [7, count >> 1, count - 700];
  const startMs = Date.now() - count;
  await connections.metadata([LARGE_TOPIC]);
  const { topicId, partitions } = connections.topic(LARGE_TOPIC)!;
  for (let from = 0; from < count; from += RECORDS_A_STEP) {
    if (from % 2_000_000 === 0) console.log(`writing records: ${from} of ${count}`);
    const drafts = partitions.map((): RecordDraft[] => []);
    for (let n = from; n < Math.min(count, from + RECORDS_A_STEP); n++) {
      const value = needles.includes(n) ? click(NEEDLE, n) : values[n % values.length];
      drafts[n % PARTITIONS]!.push({ key: Buffer.from(String(n)), value, timestamp: startMs + n });
    }
    const written = drafts.map(async (records, index) => {
      if (records.length === 0) return;
      const topicData = [{ name: LARGE_TOPIC, topicId, partitionData: [{ index, records: buildBatch({ records }) }] }];
      const { responses } = await connections.call(partitions[index]!.leader, calls.produce, {
        acks: 1,
        timeoutMs: connections.timeoutMs,
        topicData,
      });
      assert.equal(responses[0]?.partitionResponses[0]?.errorCode, 0);
    });
    await Promise.all(written);
  }
  await connections.close();
}
