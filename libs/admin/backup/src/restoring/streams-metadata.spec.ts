import { hasReadAhead, withoutPositions } from "./streams-metadata";

function metadataOf(...keys: string[]): string {
  const entries = keys.flatMap((key) => [Buffer.of(0, 0, 0, key.length), Buffer.from(key), Buffer.alloc(8, 7)]);
  const count = keys.length > 0 ? [Buffer.of(0, 0, 0, keys.length)] : [];
  return Buffer.concat([Buffer.of(2, 0, 0, 1, 2, 3, 4, 5, 6), ...count, ...entries]).toString("base64");
}

it("removes topic ids and offsets, and keeps the time and other entries", () => {
  expect(withoutPositions(metadataOf("moldau.input c t 3", "window", "moldau.store s t kv"))).toBe(
    metadataOf("window"),
  );
  expect(withoutPositions(metadataOf("moldau.writer"))).toBe(metadataOf());
  for (const other of ["", "any text", "AgAAAAAAAAAAAAAAAf////8="]) expect(withoutPositions(other)).toBe(other);
});

it("recognizes a task that has read beyond its offset", () => {
  expect([metadataOf("window"), metadataOf("moldau.read 0,5")].map(hasReadAhead)).toEqual([false, true]);
});
