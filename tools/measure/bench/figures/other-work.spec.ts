import { otherTicks } from "./other-work";

const processes = (...rows: [number, number, number][]) =>
  new Map(rows.map(([pid, parent, ticks]) => [pid, { parent, ticks }]));

it("counts new and running processes of others, but no descendant of the benchmark", () => {
  const own = new Set([10]);
  const before = processes([10, 1, 0], [20, 1, 100]);
  const now = processes([10, 1, 50], [5, 11, 900], [11, 10, 70], [20, 1, 103], [21, 20, 4]);
  expect(otherTicks({ before, now }, own)).toBe(7);
  expect(otherTicks({ before: now, now: processes([5, 1, 1000]) }, own)).toBe(0);
});
