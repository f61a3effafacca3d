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

test("values may be deleted while they are visited", () => {
  const set = new InFlightSet<number>();
  for (let i = 0; i < 100; i++) set.add(i);
  expect(set.values().filter((value) => set.delete(value))).toHaveLength(100);
  expect(set.size).toBe(0);
});
