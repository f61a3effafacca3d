import { compress } from "@moldau/compression";
import { buildBatch, buildControlBatch } from "@moldau/record-batch";
import { FetchedRecords } from "./fetched-records";

function batch(baseOffset: number, values: string[], producerId?: number): Uint8Array {
  return buildBatch({
    records: values.map((value) => ({ value: Buffer.from(value), timestamp: 1 })),
    baseOffset,
    ...(producerId === undefined ? {} : { producerId, producerEpoch: 0, baseSequence: 0, transactional: true }),
  });
}

function marker(kind: "abort" | "commit", producerId: number, baseOffset: number): Uint8Array {
  const end = { kind, producerId, producerEpoch: 0, coordinatorEpoch: 0 };
  return buildControlBatch({ marker: end, timestamp: 1, baseOffset });
}

function readAll(fetched: FetchedRecords): string[] {
  const values: string[] = [];
  for (let record = fetched.read(); record !== undefined; record = fetched.read()) {
    values.push(`${record.offset}=${Buffer.from(record.value!).toString()}`);
  }
  return values;
}

const at = { topic: "t", partition: 0 };

it("skips records before the requested offset, and an incomplete last batch", () => {
  const cut = batch(3, ["x"]).subarray(0, -1);
  const bytes = Buffer.concat([batch(0, ["a", "b", "c"]), cut]);
  const fetched = new FetchedRecords({ ...at, bytes, fromOffset: 1 });
  expect(readAll(fetched)).toEqual(["1=b", "2=c"]);
  expect([fetched.position, fetched.endOffset]).toEqual([3, 3]);
});

it("returns whole batches, beginning with that of the next record, and none that is aborted or damaged", () => {
  const [first, second] = [batch(0, ["a", "b"]), batch(4, ["c"])];
  const damaged = batch(5, ["d"]).with(-2, 0);
  const bytes = Buffer.concat([first, batch(2, ["aborted"], 7), marker("abort", 7, 3), second, damaged]);
  const fetched = new FetchedRecords({ ...at, bytes, fromOffset: 0, aborted: [{ producerId: 7, firstOffset: 2 }] });
  fetched.read();
  expect([fetched.readEncoded(), fetched.position]).toEqual([Buffer.from(first), 2]);
  expect([fetched.readEncoded(), fetched.position]).toEqual([Buffer.from(second), 5]);
  expect(() => fetched.readEncoded()).toThrow("checksum");
});

it("skips markers and aborted records, and ends behind them", () => {
  const bytes = Buffer.concat([
    batch(0, ["mine"], 7),
    batch(1, ["theirs"], 8),
    marker("abort", 7, 2),
    batch(3, ["mine again"], 7),
    marker("commit", 7, 4),
    marker("commit", 8, 5),
  ]);
  const committed = new FetchedRecords({ ...at, bytes, fromOffset: 0, aborted: [{ producerId: 7, firstOffset: 0 }] });
  expect(readAll(committed)).toEqual(["1=theirs", "3=mine again"]);
  expect(committed.position).toBe(6);
  expect(readAll(new FetchedRecords({ ...at, bytes, fromOffset: 0 }))).toEqual(["0=mine", "1=theirs", "3=mine again"]);
});

it("rejects a batch with a wrong checksum on every read", () => {
  const bytes = batch(0, ["a"]);
  bytes[bytes.length - 2]! ^= 1;
  const fetched = new FetchedRecords({ ...at, bytes, fromOffset: 0 });
  expect(() => fetched.read()).toThrow("the batch at offset 0 does not match its checksum");
  expect(() => fetched.read()).toThrow("checksum");
});

it("rejects a batch that decompresses to more than the consumer allows", () => {
  const bytes = buildBatch({ records: [{ value: new Uint8Array(100_000) }], codec: 4, compress });
  const limited = new FetchedRecords({ ...at, bytes, fromOffset: 0, decompressedBytesMax: 90_000 });
  expect(() => limited.read()).toThrow("more than 90000 bytes");
  expect(new FetchedRecords({ ...at, bytes, fromOffset: 0 }).read()!.value).toHaveLength(100_000);
});
