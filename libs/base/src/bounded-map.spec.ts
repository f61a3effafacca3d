import { BoundedMap } from "./bounded-map";

it("forgets the entry that was set longest ago", () => {
  const map = new BoundedMap<string, number>(2).set("a", 1).set("b", 2).set("a", 3);
  expect([...map.keys()]).toEqual(["b", "a"]);
  expect(Object.fromEntries(map.set("c", 4))).toEqual({ a: 3, c: 4 });
});
