import { GroupRuns } from "./scheduling";

it("runs once for all callers that arrive during a run, and never twice at a time", async () => {
  const ends: (() => void)[] = [];
  const runs = new GroupRuns(() => new Promise((resolve) => ends.push(resolve)));
  const first = runs.fresh("g");
  const joined = runs.join("g");
  const later = [runs.fresh("g"), runs.fresh("g")];
  expect(ends).toHaveLength(1);
  ends[0]!();
  await Promise.all([first, joined]);
  expect(ends).toHaveLength(2);
  expect(await Promise.race([...later, Promise.resolve("waiting")])).toBe("waiting");
  ends[1]!();
  await Promise.all(later);
  expect(ends).toHaveLength(2);
});
