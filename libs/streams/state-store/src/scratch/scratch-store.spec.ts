import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { SeededRandom } from "@moldau/base";
import { ScratchStore } from "./scratch-store";

const PARTS = ["a", "b", " ", "\0", "é", "\uffff", "😀", "x".repeat(600)];
const compare = (a: string, b: string): number => Buffer.compare(Buffer.from(a), Buffer.from(b));

it.each([Infinity, 20_000, 0])("behaves as a sorted map with %d bytes on the heap, and leaves no file", (bytesMax) => {
  const folder = mkdtempSync(join(tmpdir(), "moldau-scratch-"));
  const store = new ScratchStore({ path: join(folder, "store.sqlite"), bytesMax });
  const [random, model] = [new SeededRandom(1), new Map<string, string>()];
  const drawText = () => Array.from({ length: random.below(4) }, () => random.pick(PARTS)).join("");
  try {
    for (let step = 0; step < 1000; step++) {
      const [key, value] = [drawText(), random.chance(0.3) ? null : drawText()];
      store.put(key, value);
      if (value === null) model.delete(key);
      else model.set(key, value);
      const [from, to, limit] = [drawText(), drawText(), random.pick([1, 5, 1000])];
      expect(store.get(from)).toBe(model.get(from) ?? null);
      if (step % 5 > 0) continue;
      const keys = [...model.keys()].filter((each) => compare(each, from) >= 0 && compare(each, to) < 0).sort(compare);
      expect(store.range(from, to, limit)).toEqual(
        keys.slice(0, limit).map((each) => ({ key: each, value: model.get(each) })),
      );
    }
    expect(readdirSync(folder)).toEqual(bytesMax < Infinity ? ["store.sqlite"] : []);
    store.close();
    expect(readdirSync(folder)).toEqual([]);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
});
