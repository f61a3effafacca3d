import { batchAt } from "../testing/batches";
import { CacheMemory, type Retention } from "./cache-memory";
import { UNUSED_MS } from "./limits";
import { PartitionRanges } from "./partition-ranges";

const LIMIT_BYTES = 1024 * 1024;
const BATCH_BYTES = 10_000;

function cache() {
  const clock = { nowMs: 0 };
  const memory = new CacheMemory(LIMIT_BYTES, clock);
  function filled(retention: Retention, count: number, isDelivered = false) {
    const ranges = new PartitionRanges(memory);
    for (let fetchOffset = 0; fetchOffset < count; fetchOffset++) {
      const arrival = { fetchOffset, isStable: true, retention, isDelivered, nowMs: 0 };
      ranges.add({ records: [batchAt(fetchOffset, BATCH_BYTES)], aborted: [] }, arrival);
    }
    return ranges;
  }
  return { clock, memory, filled };
}

function slicesOf(ranges: PartitionRanges) {
  const limits = { fetchOffset: 0, endOffset: Infinity, maxBytes: Infinity, atLeastOne: true };
  return ranges.select({ ...limits, isCommitted: false }).slices;
}

it("lets a replay use the free memory, but not evict new records", () => {
  const { filled } = cache();
  const tail = filled("tail", 40);
  const replay = filled("replay", 500);
  expect([slicesOf(tail).length, replay.has(0), replay.has(460)]).toEqual([40, false, true]);
});

it("evicts nothing for batches that no other consumer is known to need", () => {
  const { filled } = cache();
  const shared = filled("replay", 60);
  const unshared = filled("replay", 500, true);
  expect([slicesOf(shared).length, unshared.has(0), unshared.has(499)]).toEqual([60, true, false]);
});

it("keeps the bytes of a stalled response unchanged, and leaves most of the memory to others", () => {
  const { memory, filled } = cache();
  const lent = memory.lend();
  const stalled = filled("replay", 80);
  const held = slicesOf(stalled).map(({ range, start, end }) => lent.bytesOf(range.block, start, end));
  filled("replay", 500).clear();
  expect(
    Buffer.concat(held).equals(Buffer.concat(Array.from({ length: 80 }, (_, at) => batchAt(at, BATCH_BYTES)))),
  ).toBe(true);
  expect([stalled.isEmpty, memory.heldBytes]).toEqual([true, LIMIT_BYTES / 4]);
  expect(memory.usedBytes).toBeLessThan(LIMIT_BYTES / 3);
  lent.giveBack();
  expect([memory.usedBytes, memory.heldBytes]).toEqual([0, 0]);
});

it("frees what has not been used for a while", () => {
  const { clock, memory, filled } = cache();
  const [brief, tail] = [filled("brief", 1), filled("tail", 1)];
  clock.nowMs = UNUSED_MS;
  memory.sweep();
  expect([brief.isEmpty, tail.isEmpty]).toEqual([true, false]);
  clock.nowMs++;
  memory.sweep();
  expect([tail.isEmpty, memory.usedBytes]).toEqual([true, 0]);
});
