import { buildBatch } from "@moldau/record-batch";
import { BatchMemory } from "./batch-memory";

it("hands out memory again only after it was given back", () => {
  const memory = new BatchMemory();
  const first = memory.take(100_000);
  expect(memory.take(100_000).buffer === first.buffer).toBe(false);
  memory.giveBack(first);
  const again = memory.take(70_000);
  expect([again.buffer === first.buffer, again.length]).toEqual([true, 70_000]);
  expect(memory.take(70_000).buffer === first.buffer).toBe(false);
});

it("keeps only a few megabytes", () => {
  const memory = new BatchMemory();
  const taken = Array.from({ length: 10 }, () => memory.take(1_000_000));
  for (const bytes of taken) memory.giveBack(bytes);
  const before = new Set(taken.map(({ buffer }) => buffer));
  expect(taken.filter(() => before.has(memory.take(1_000_000).buffer)).length).toBe(4);
});

it("nothing of an earlier batch shows in a later one", () => {
  const records = [
    { value: Buffer.alloc(10_000, "a"), headers: [{ key: "h", value: null }] },
    { key: Buffer.from("k") },
  ];
  const inUsed = buildBatch({ records, allocate: (bytes) => new Uint8Array(bytes).fill(0xa5) });
  expect(Buffer.compare(inUsed, buildBatch({ records }))).toBe(0);
});
