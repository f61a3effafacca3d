import { InspectionBudget, TopicWriter } from "./inspection-budget";

const SECONDS = 100;

/** Each producer sends a batch in every millisecond. Returns the µs per second that are spent on each. */
function spentOn(...producers: { cost: number; tracesFromMs: number }[]): number[] {
  const budget = new InspectionBudget();
  const all = producers.map((producer) => ({ writer: new TopicWriter(), spent: 0, ...producer }));
  for (let nowMs = 0; nowMs < 1_000 * SECONDS; nowMs++) {
    for (const each of all) {
      if (!budget.admits(each.writer, 10_000, nowMs)) continue;
      if (nowMs >= each.tracesFromMs) each.writer.noteContext(nowMs);
      budget.spend(each.writer, each.cost);
      each.spent += each.cost;
    }
  }
  return all.map(({ spent }) => spent / SECONDS);
}

it("spends less than a thousandth of a core on a busy producer that does not trace", () => {
  expect(spentOn({ cost: 100, tracesFromMs: Infinity })[0]).toBeLessThan(1_000);
});

it("notices within a second that a producer has begun to trace", () => {
  expect(spentOn({ cost: 50, tracesFromMs: 50_000 })[0]).toBeGreaterThan(0.49 * 50_000);
});

it("inspects all batches of a light producer while a heavy one exhausts the budget", () => {
  const [heavy, light] = spentOn({ cost: 900, tracesFromMs: 0 }, { cost: 9, tracesFromMs: 0 });
  expect(light).toBe(9_000);
  expect(heavy! + light!).toBeCloseTo(100_000, -3);
});

it("does so too if the heavy service has many connections", () => {
  const connections = Array.from({ length: 30 }, () => ({ cost: 9, tracesFromMs: 0 }));
  expect(spentOn(...connections, { cost: 1, tracesFromMs: 0 }).at(-1)).toBe(1_000);
});
