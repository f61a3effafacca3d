import { getHeapStatistics, setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { InFlightMap, InFlightSet } from "./in-flight";
import { SeededRandom } from "./seeded-random";

test.each([2, 10, 200])("with %i keys it is like a Map, also in its order", (keys) => {
  const random = new SeededRandom(keys);
  const [map, model] = [new InFlightMap<number, number>(), new Map<number, number>()];
  for (let step = 0; step < 3_000; step++) {
    const key = Math.floor(random.next() * keys);
    if (random.next() < 0.5) expect(map.delete(key)).toBe(model.delete(key));
    else [map, model].forEach((each) => each.set(key, step));
    expect([map.size, map.has(key), map.get(key)]).toEqual([model.size, model.has(key), model.get(key)]);
    expect(map.values().join()).toBe([...model.values()].join());
  }
});

test("deleted entries do not survive collections of the young generation", () => {
  setFlagsFromString("--expose-gc");
  const collect = runInNewContext("gc") as (options?: { type: "minor" }) => void;
  const map = new InFlightMap<number, number[]>();
  map.set(0, []);
  collect();
  collect();
  const before = getHeapStatistics().used_heap_size;
  for (let id = 1; id <= 10_000; id++) {
    map.set(id, Array<number>(1_000).fill(id));
    map.delete(id - 3);
  }
  collect({ type: "minor" });
  // The entries had 80 MB.
  expect(getHeapStatistics().used_heap_size - before).toBeLessThan(8e6);
});

test("values may be deleted while they are visited", () => {
  const set = new InFlightSet<number>();
  for (let i = 0; i < 100; i++) set.add(i);
  expect(set.values().filter((value) => set.delete(value))).toHaveLength(100);
  expect(set.size).toBe(0);
});
