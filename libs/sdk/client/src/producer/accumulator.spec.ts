import { Accumulator } from "./accumulator";

const record = () => ({
  draft: { value: null, timestamp: 0 },
  bytes: 10,
  deadlineMs: 1_000,
  resolve: () => undefined,
  reject: () => undefined,
});

function start(lingersAlone: boolean) {
  const accumulator = new Accumulator({ lingerMs: 5, lingersAlone, batchBytesMax: 100 });
  const ready = (nowMs: number) => accumulator.ready(nowMs).queues.map(({ partition }) => partition);
  return { accumulator, ready };
}

it("a record waits for others only while some are on their way", () => {
  const { accumulator, ready } = start(false);
  accumulator.append("t", 0, record(), 0);
  accumulator.append("t", 1, record(), 0);
  expect(ready(0)).toEqual([0]);
  expect(ready(5)).toEqual([0, 1]);
  for (const queue of accumulator.ready(5).queues) accumulator.remove(queue);
  accumulator.append("t", 1, record(), 6);
  expect(ready(6)).toEqual([1]);
});

it.each([
  { records: 1, partitions: [0] },
  { records: 2, partitions: [] },
])("only a single record stops waiting when the earlier ones have arrived: $records", ({ records, partitions }) => {
  const { accumulator, ready } = start(false);
  accumulator.append("t", 1, record(), 0);
  for (let i = 0; i < records; i++) accumulator.append("t", 0, record(), 0);
  accumulator.remove(accumulator.ready(0).queues[0]!);
  expect(ready(1)).toEqual(partitions);
});

it("with a time of its own it always waits", () => {
  const { accumulator, ready } = start(true);
  accumulator.append("t", 0, record(), 0);
  expect(ready(0)).toEqual([]);
  expect(accumulator.ready(0).nextMs).toBe(5);
});

it.each([
  [1_000, 20],
  [5_000, 8],
])("records of %d bytes fill batches of %d", (bytes, count) => {
  const limits = { batchBytesMax: 20_000, largeBatchBytesMax: 40_000 };
  const accumulator = new Accumulator({ lingerMs: 0, lingersAlone: true, ...limits });
  const pending = { draft: {}, bytes, deadlineMs: 1, resolve: jest.fn(), reject: jest.fn() };
  for (let i = 0; i < 30; i++) accumulator.append("t", 0, pending, 0);
  expect([...accumulator.waiting()][0]!.batches[0]!.records.length).toBe(count);
});
