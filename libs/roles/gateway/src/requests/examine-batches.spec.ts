import { compress } from "@moldau/compression";
import type { AppendPartition } from "@moldau/contracts";
import { ApiKey, writeProduceRequest } from "@moldau/protocol";
import { buildBatch, Codec } from "@moldau/record-batch";
import { appended, startGateway, topicId } from "../testing/one-gateway";
import { ContextSearch } from "../traces/context-search";
import { examineBatches, type ProducedBatch } from "./examine-batches";

const MB = 1024 * 1024;

function batchOf(codec: number, valueBytes: number, pack = compress): Uint8Array {
  const records = [9, 4].map((timestamp) => ({ key: null, value: new Uint8Array(valueBytes / 2), timestamp }));
  return buildBatch({ records, codec, compress: pack });
}

function produced(records: Uint8Array, isDenied = false): ProducedBatch {
  const append = { topicId, partition: 0, leaderEpoch: -1, ownerEpoch: -1, claimOffset: -1, records };
  return { append, recordCount: 2, topic: "t", isDenied, contexts: undefined, isTooLarge: false };
}

const still = { monotonicMs: () => 0 };

it.each([Codec.gzip, Codec.snappy, Codec.lz4, Codec.zstd])("sums up a small batch of codec %i at once", (codec) => {
  const batch = produced(batchOf(codec, 20));
  expect(examineBatches([batch], undefined, still)).toBeUndefined();
  expect(batch.append.summary).toEqual({
    sizeBytes: 34,
    leastTimestampDelta: -5,
    mostTimestampDelta: 0,
    hasAllKeys: false,
  });
});

it.each([
  ["an uncompressed batch", produced(batchOf(Codec.none, 20)), false],
  ["a batch that the client may not write", produced(batchOf(Codec.gzip, 20), true), false],
  ["a batch in another codec", produced(batchOf(Codec.gzip, 20, (_, plain) => compress(Codec.zstd, plain))), false],
  ["malformed records", produced(batchOf(Codec.gzip, 20, (id, plain) => compress(id, plain.subarray(1)))), false],
  ["a bomb", produced(batchOf(Codec.zstd, 5 * MB)), true],
])("leaves %s to the leader", async (_what, batch, isTooLarge) => {
  await examineBatches([batch], new ContextSearch(), still);
  expect([batch.append.summary, batch.isTooLarge]).toEqual([undefined, isTooLarge]);
});

it("keeps a limited number of sampled records for a whole request", async () => {
  const headers = [{ key: "traceparent", value: Buffer.from(`00-${"a".repeat(32)}-${"b".repeat(16)}-01`) }];
  const records = buildBatch({ records: Array.from({ length: 600 }, () => ({ value: null, headers })) });
  const batches = [0, 1, 2].map(() => produced(records));
  await examineBatches(batches, new ContextSearch(), still);
  expect(batches.map(({ contexts }) => [contexts!.sampled.length, contexts!.isComplete])).toEqual([
    [600, true],
    [400, false],
    [0, false],
  ]);
});

it("lets other work run between batches once its time is used", async () => {
  let nowMs = 0;
  const batches = [0, 1, 2].map(() => produced(batchOf(Codec.lz4, 20)));
  const examining = examineBatches(batches, undefined, { monotonicMs: () => (nowMs += 1_000) });
  expect(batches.map(({ append }) => append.summary !== undefined)).toEqual([true, false, false]);
  await examining;
  expect(batches.every(({ append }) => append.summary !== undefined)).toBe(true);
});

it("keeps the order of a connection's batches while the worker reads a large one", async () => {
  const appends: AppendPartition[] = [];
  const send = startGateway({
    append(_id, request) {
      appends.push(...request.partitions);
      return Promise.resolve(appended(request, 7));
    },
  });
  const produce = (records: Uint8Array) => {
    const topicData = [{ name: "t", topicId, partitionData: [{ index: 0, records }] }];
    return send(ApiKey.Produce, 9, (writer) => writeProduceRequest(writer, { acks: -1, timeoutMs: 1, topicData }, 9));
  };
  await Promise.all([2 * MB, 20, 3 * MB, 20].map((bytes) => produce(batchOf(Codec.zstd, bytes))));
  expect(appends.map(({ summary }) => Math.floor(summary!.sizeBytes / MB))).toEqual([2, 0, 3, 0]);
});
