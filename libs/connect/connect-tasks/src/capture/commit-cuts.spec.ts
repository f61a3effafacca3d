import { CommitCuts } from "./commit-cuts";

test("a commit is complete when its records, and those of all earlier commits, are acknowledged", () => {
  const cuts = new CommitCuts();
  cuts.ends.set("idle", [7]);
  const write = () => (cuts.current.pending++, cuts.current);
  const [first, second] = [new Map([["public.a", "It is read."]]), new Map<string, string>()];
  const [a0, b0] = [write(), write()];
  cuts.cut(first);
  const a1 = write();
  cuts.cut(second);
  const uncommitted = write();

  a0.acknowledged("a", { partition: 0, offset: 0 });
  a1.acknowledged("a", { partition: 0, offset: 1 });
  uncommitted.acknowledged("a", { partition: 0, offset: 2 });
  expect(cuts.advance()).toBeUndefined();
  expect([...cuts.ends]).toEqual([["idle", [7]]]);

  b0.acknowledged("b", { partition: 0, offset: 40 });
  expect(cuts.advance()).toBe(second);
  expect(Object.fromEntries(cuts.ends)).toEqual({ idle: [7], a: [2], b: [41] });
  expect(cuts.advance()).toBeUndefined();
});

test("a partition without new records keeps its end", () => {
  const cuts = new CommitCuts();
  cuts.ends.set("a", [3, 4]);
  cuts.current.pending++;
  cuts.current.acknowledged("a", { partition: 1, offset: 4 });
  cuts.cut(new Map());
  cuts.advance();
  expect(cuts.ends.get("a")).toEqual([3, 5]);
});
