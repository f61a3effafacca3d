import * as fc from "fast-check";
import { assignTasks, type Claim, type GroupView } from "./assign-tasks";

const plan = (view: Partial<GroupView>) =>
  assignTasks({
    workers: [],
    tasks: [],
    holderOf: () => undefined,
    missingSinceMs: new Map(),
    holdMs: 7_000,
    nowMs: 0,
    ...view,
  });

it("spreads the tasks of each connector over the workers", () => {
  const workers = ["a", "b"].map((id) => ({ id, tasks: [] }));
  const { assigned, nextRoundInMs } = plan({ workers, tasks: ["x-0", "x-1", "y-0", "y-1"] });
  expect(Object.fromEntries(assigned)).toEqual({ a: ["x-0", "y-0"], b: ["x-1", "y-1"] });
  expect(nextRoundInMs).toBeUndefined();
});

it("holds back the tasks of a lost worker until it must have stopped them", () => {
  const view = {
    workers: [{ id: "a", tasks: ["x-0"] }],
    tasks: ["x-0", "x-1", "y-0"],
    holderOf: (task: string) => (task === "x-1" ? "lost" : undefined),
  };
  const first = plan({ ...view, nowMs: 1_000 });
  expect([first.assigned.get("a"), first.held, first.nextRoundInMs]).toEqual([["x-0", "y-0"], ["x-1"], 7_000]);
  const { missingSinceMs } = first;
  expect(plan({ ...view, missingSinceMs, nowMs: 7_999 }).held).toEqual(["x-1"]);
  expect(plan({ ...view, missingSinceMs, nowMs: 8_000 }).assigned.get("a")).toContain("x-1");
});

it("is even after two rounds, moves no more than necessary, and never assigns a task that another worker claims", async () => {
  const owners = fc.array(fc.integer({ min: -1, max: 5 }), { maxLength: 30 });
  const property = fc.property(fc.integer({ min: 1, max: 6 }), owners, (workerCount, ownerOf) => {
    const tasks = ownerOf.map((_, i) => `c${i % 3}-${i}`);
    const initial = Array.from({ length: workerCount }, (_, n) => ({
      id: `w${n}`,
      tasks: tasks.filter((_, i) => ownerOf[i] === n),
    }));
    const round = (workers: readonly Claim[]): Claim[] => {
      const { assigned } = plan({ workers, tasks });
      for (const { id, tasks: claimed } of workers) {
        const ofOthers = [...assigned].flatMap(([other, given]) => (other === id ? [] : given));
        expect(claimed.filter((task) => ofOthers.includes(task))).toEqual([]);
      }
      return workers.map(({ id }) => ({ id, tasks: assigned.get(id)! }));
    };
    const last = round(round(initial));
    expect(last.flatMap((worker) => worker.tasks).sort()).toEqual(tasks.toSorted());
    const sizes = last.map((worker) => worker.tasks.length);
    expect(Math.max(...sizes) - Math.min(...sizes)).toBeLessThanOrEqual(1);
    initial.forEach(({ tasks: before }, n) => {
      expect(before.filter((task) => last[n]!.tasks.includes(task))).toHaveLength(Math.min(before.length, sizes[n]!));
    });
    expect(plan({ workers: last, tasks }).nextRoundInMs).toBeUndefined();
  });
  await fc.assert(property, { seed: 415, numRuns: 200 });
});
