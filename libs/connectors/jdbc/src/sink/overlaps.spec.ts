import { Overlaps } from "./overlaps";
import type { Target } from "./target";

/** Each name is also its table's OID. As in the sink, a table keeps its description until it is described again. */
function copyWith(parents: Record<string, string>) {
  const lineageOf = (name: string): string[] => [name, ...(parents[name] ? lineageOf(parents[name]) : [])];
  const described = new Map<string, string[]>();
  const table = (name: string) => ({
    get ties() {
      return { lineage: described.get(name) };
    },
    describe: async () => void described.set(name, lineageOf(name)),
  });
  const overlaps = new Overlaps();
  return async (...names: string[]): Promise<string[]> => {
    const found = [];
    for (const name of names) {
      if (!described.has(name)) await table(name).describe();
      found.push(...(await overlaps.note({ table } as unknown as Target, name)));
    }
    return found.map(({ table, partition }) => `${partition} in ${table}`);
  };
}

test.each([
  [["a", "b", "other"], []],
  [["t", "other"], []],
  [["t", "a"], ["a in t"]],
  [["a", "t"], ["a in t"]],
  [["t", "a1"], ["a1 in t"]],
  [
    ["a", "b", "t"],
    ["a in t", "b in t"],
  ],
])("events for %j overlap as %j", async (names, expected) => {
  expect(await copyWith({ a: "t", b: "t", a1: "a" })(...names)).toEqual(expected);
});

test("a partition that the copy has detached meanwhile is not reported", async () => {
  const parents: Record<string, string> = { a: "t" };
  const write = copyWith(parents);
  await write("a");
  delete parents.a;
  expect(await write("t", "a")).toEqual([]);
});
