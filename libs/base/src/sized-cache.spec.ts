import { SizedCache } from "./sized-cache";

const keysIn = (cache: SizedCache<string, number>) => ["a", "b", "c"].filter((key) => cache.get(key) !== undefined);

it("drops the least recently used entry", () => {
  const cache = new SizedCache<string, number>(100);
  cache.set("a", 1, 40);
  cache.set("b", 2, 40);
  cache.get("a");
  cache.set("c", 3, 40);
  expect(keysIn(cache)).toEqual(["a", "c"]);
});

it("keeps the newest entry even if it exceeds the limit", () => {
  const cache = new SizedCache<string, number>(100);
  cache.set("a", 1, 40);
  cache.set("b", 2, 400);
  expect(keysIn(cache)).toEqual(["b"]);
});

it("frees the size of an entry that is replaced or deleted", () => {
  const cache = new SizedCache<string, number>(100);
  cache.set("a", 1, 90);
  cache.set("a", 1, 10);
  cache.set("b", 2, 90);
  cache.delete("b");
  cache.set("c", 3, 90);
  expect(keysIn(cache)).toEqual(["a", "c"]);
});
