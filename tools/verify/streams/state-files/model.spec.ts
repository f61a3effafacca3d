import { Model } from "./model";
import { runWorkload } from "./run-workload";
import { keyOf, valueOf } from "./workload";

type Entry = [key: string, value: Buffer];

it("finds the stores equal to the model through deletes, reopening and kills", async () => {
  const lines: string[] = [];
  await runWorkload({ seed: 1, keys: 200_000 }, 4, (line) => lines.push(line));
  expect(lines.map((line) => line.split(" ")[0])).toEqual(["Killed", "Killed", "Closed", "Closed"]);
}, 180_000);

describe("the comparison", () => {
  const entry = (id: number, commit = 1): Entry => [keyOf(id), Buffer.from(valueOf(id, commit))];
  const model = new Model(12);
  model.apply(
    1,
    [3, 6, 9].map((id) => ({ id, isDeletion: false })),
  );
  model.apply(2, [{ id: 9, isDeletion: true }]);
  const compare = (entries: Entry[]): number =>
    model.compare("ordered", { range: () => entries, get: (key) => new Map(entries).get(key) });

  it("accepts the entries of the model", () => expect(compare([entry(3), entry(6)])).toBe(2));

  it.each([
    ["a missing entry", [entry(3)], "1 entries instead of 2"],
    ["a deleted entry", [entry(3), entry(9)], "instead of undefined"],
    ["an entry of another store", [entry(3), entry(4)], "unknown key"],
    ["an altered entry", [entry(3), entry(6, 2)], "has the value 6@2"],
    ["a repeated entry", [entry(3), entry(3)], "after"],
  ])("rejects %s", (_name, entries, message) => expect(() => compare(entries)).toThrow(message));
});
