// Compares the two sides: the batches as Fetch returns them, and the records as the clients read them.
import assert from "node:assert/strict";
import { KafkaError, kafkaErrorName } from "@moldau/base";
import { ApiKey, readFetchResponse, writeFetchRequest } from "@moldau/protocol";
import { type BatchHeader, batchesOf, lastOffset } from "@moldau/record-batch";
import { callOf } from "../../../libs/services/mirror-agent/src/calls";
import { eventually } from "../../support/cluster";
import { type Isolation, linesOf } from "./application";
import type { Clients, Side, Site } from "./site";

/** Later versions name topics by their ids, which differ between the sides. */
const FETCH = callOf(ApiKey.Fetch, writeFetchRequest, readFetchResponse, { min: 12, max: 12 });
export const ISOLATIONS: readonly Isolation[] = ["read_uncommitted", "read_committed"];

export interface Log {
  readonly startOffset: number;
  readonly stableOffset: number;
  readonly endOffset: number;
  readonly batches: readonly { header: BatchHeader; bytes: Buffer }[];
}

/** The partitions of a topic. */
export async function logsOf({ client }: Side, topic: string): Promise<Log[]> {
  const [description] = await client.admin.describeTopics([topic]);
  await client.refreshNodes();
  const read = async ({ partition, leader }: { partition: number; leader: number }): Promise<Log> => {
    const [start] = await client.admin.offsetsFor([{ topic, partition, timestamp: "earliest" }]);
    const batches: Log["batches"][number][] = [];
    for (let fetchOffset = start!.offset; ; fetchOffset = lastOffset(batches.at(-1)!.header) + 1) {
      const topics = [{ topic, partitions: [{ partition, fetchOffset, partitionMaxBytes: 2 ** 20 }] }];
      const target = { nodeId: leader, connection: 0, timeoutMs: 30_000 };
      const response = await client.request(target, FETCH, { maxWaitMs: 0, minBytes: 0, topics });
      const { errorCode, records, highWatermark, lastStableOffset } = response.responses[0]!.partitions[0]!;
      assert.equal(errorCode, KafkaError.NONE, `${topic}-${partition}: ${kafkaErrorName(errorCode)}`);
      const found = [...batchesOf(records ?? new Uint8Array())];
      if (found.length === 0) {
        return { startOffset: start!.offset, stableOffset: lastStableOffset, endOffset: highWatermark, batches };
      }
      for (const { header, position } of found) {
        batches.push({ header, bytes: Buffer.from(records!.subarray(position, position + header.sizeBytes)) });
      }
    }
  };
  return Promise.all(description!.partitions.toSorted((a, b) => a.partition - b.partition).map(read));
}

/** Waits until both sides have the same offsets, and compares their bytes. Returns the partitions. */
export async function assertSameBatches(site: Site, topic: string): Promise<Log[]> {
  const offsetsOf = (logs: Log[]) => logs.map(({ batches: _, ...offsets }) => ({ topic, ...offsets }));
  const [source, copy] = await eventually(
    async () => {
      const both = await Promise.all([logsOf(site.sides.kafka, topic), logsOf(site.sides.moldau, topic)]);
      assert.deepEqual(offsetsOf(both[1]), offsetsOf(both[0]));
      return both;
    },
    { timeoutMs: 90_000, intervalMs: 250 },
  );
  for (const [partition, log] of source.entries()) assertBeginsWith(copy[partition]!, log);
  return source;
}

export function assertBeginsWith(copy: Log, source: Log): void {
  const batches = copy.batches.filter(({ header }) => header.baseOffset < source.endOffset);
  for (const [index, batch] of source.batches.entries()) assert.deepEqual(batches[index], batch);
  assert.equal(batches.length, source.batches.length);
}

/** Each client reads these lines from Moldau. */
export async function assertAllRead(
  clients: Clients,
  { topic, isolation }: { topic: string; isolation: Isolation },
  expected: readonly string[],
): Promise<void> {
  assert(expected.length > 0, `${topic} has no records`);
  const read = Object.values(clients).map(async (client) => {
    const lines = linesOf(await client.readAll("moldau", topic, isolation, expected.length));
    const reader = `${client.name}, ${topic}, ${isolation}`;
    assert.deepEqual({ reader, lines }, { reader, lines: expected });
  });
  await Promise.all(read);
}
