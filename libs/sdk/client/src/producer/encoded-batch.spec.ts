import { compress } from "@moldau/compression";
import { type BatchDraft, buildBatch, Codec } from "@moldau/record-batch";
import { BatchMemory } from "./batch-memory";
import { EncodedBatch } from "./encoded-batch";

const records = [{ value: Buffer.from("a"), timestamp: 7 }, { timestamp: 5 }];
const batchOf = (draft: Partial<BatchDraft>) => buildBatch({ records, codec: Codec.lz4, compress, ...draft });

it("is copied as the producer would have built it", () => {
  const given = batchOf({ baseOffset: 9 });
  const producer = { producerId: 2 ** 40, producerEpoch: 3, baseSequence: 11 };
  expect(new Uint8Array(new EncodedBatch(given).copyFor(producer, new BatchMemory()))).toEqual(batchOf(producer));
  expect(given).toEqual(batchOf({ baseOffset: 9 }));
});

it.each([
  ["checksum", batchOf({}).with(-1, 1)],
  ["length", Buffer.concat([batchOf({}), batchOf({})])],
  ["gaps", batchOf({ records: [{}, { offsetDelta: 2 }] })],
  ["attributes", batchOf({ transactional: true })],
  ["timestamp", batchOf({ records: [{ timestamp: 2 ** 60 }] })],
])("is rejected for its %s", (reason, bytes) => {
  expect(() => new EncodedBatch(bytes)).toThrow(reason);
});
