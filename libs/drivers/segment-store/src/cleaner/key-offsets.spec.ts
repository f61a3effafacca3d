import * as fc from "fast-check";
import { keyCapacity, KeyOffsets } from "./key-offsets";

it("returns the same offsets as a Map", async () => {
  await fc.assert(
    fc.property(
      fc.array(fc.tuple(fc.string({ maxLength: 3 }), fc.nat())),
      fc.array(fc.string({ maxLength: 3 })),
      (puts, others) => {
        const offsets = new KeyOffsets({ memoryBytes: 100_000, loadFactor: 0.9, keys: puts.length });
        const model = new Map<string, number>();
        for (const [key, offset] of puts) {
          const bytes = Buffer.from(key);
          offsets.put(bytes, 0, bytes.length, offset);
          model.set(key, offset);
          expect(offsets.latestOffset).toBe(offset);
        }
        expect(offsets.size).toBe(model.size);
        for (const key of [...model.keys(), ...others]) {
          const bytes = Buffer.from(`..${key}.`);
          expect(offsets.get(bytes, 2, bytes.length - 3)).toBe(model.get(key) ?? -1);
        }
      },
    ),
  );
});

it("reports each replaced offset once, also among keys that are inserted together", () => {
  const replaced: number[] = [];
  const offsets = new KeyOffsets({ memoryBytes: 100_000, loadFactor: 0.9 }, (offset) => replaced.push(offset));
  for (let offset = 0; offset < 150; offset++) offsets.put(Uint8Array.of(offset % 7), 0, 1, offset);
  offsets.flush();
  expect(replaced).toEqual(Array.from({ length: 143 }, (_, offset) => offset));
});

it("has room for as many keys as its memory and the load factor allow", () => {
  const offsets = new KeyOffsets({ memoryBytes: 24 * 100, loadFactor: 0.9 });
  expect(offsets.capacity).toBe(90);
  expect(keyCapacity(24 * 100, 0.9)).toBe(90);
  for (let i = 0; i < 90; i++) {
    expect(offsets.isFull).toBe(false);
    offsets.put(Buffer.from(`key ${i}`), 0, 5, i);
    offsets.put(Buffer.from(String(i).padStart(5)), 0, 5, i);
    if (offsets.isFull) break;
  }
  expect(offsets.size).toBe(90);
  expect(offsets.utilization).toBe(0.9);
  expect(() => offsets.put(Buffer.from("more"), 0, 4, 1)).toThrow("full");
});

it("uses no more memory than the possible number of keys needs", () => {
  for (let keys = 1; keys < 2_000; keys += 7) {
    const offsets = new KeyOffsets({ memoryBytes: 128 * 1024 * 1024, loadFactor: 0.9, keys });
    expect(offsets.capacity).toBeGreaterThanOrEqual(keys);
    expect(offsets.capacity).toBeLessThan(keys + 3);
  }
});
