import type { Results } from "../measurement";
import { manualTable } from "./manual-table";

const at = { workload: "produce", point: "base" };
const of = (system: string, rates: number[]) =>
  rates.map((mbPerSecond, i) => ({ ...at, system, round: i + 1, figures: { mbPerSecond } }));
const results: Results = {
  startedAt: "",
  scale: "table",
  rounds: 3,
  tookSeconds: 0,
  machine: {},
  systems: [],
  measurements: [...of("one", [1_100, 1_200, 1_500]), ...of("kafka", [1_000, 1_000, 1_000])],
  failures: [],
  skipped: [],
};

test("a row has both sides, the range of the ratio, and a goal that is missed", () => {
  expect(manualTable(results).at(-1)).toBe(
    "| produce, MB/s | 1,200 | 1,000 | 1.20 (1.10 to 1.50) | 3 | ≥ 1.3, not met |  |",
  );
});

test("a row shows what the bare broker achieves in Moldau's place, and says if that misses the goal too", () => {
  const rowWith = (rates: number[]) =>
    manualTable({ ...results, measurements: [...results.measurements, ...of("bare", rates)] }).at(-1);
  expect(rowWith([1_250, 1_250, 1_250])).toMatch("| ≥ 1.3, not met, nor by the bound | 1.25 (1.25 to 1.25) |");
  expect(rowWith([2_000, 2_000, 2_000])).toMatch("| 1.20 (1.10 to 1.50) | 3 | ≥ 1.3, not met | 2.00 (2.00 to 2.00) |");
});

test("the bound for three brokers is the ratio of three bare brokers to Kafka's three", () => {
  const measurements = [...of("self-3", [130]), ...of("kafka-3", [100]), ...of("bare-3", [300]), ...of("bare", [900])];
  expect(manualTable({ ...results, measurements }).at(-1)).toBe(
    "| produce, MB/s | 130 | 100 | 1.30 (1.30 to 1.30) | 1 | ≥ 2, not met | 3.00 (3.00 to 3.00) |",
  );
});

test("the method names a system that was not warm", () => {
  expect(manualTable(results).join()).toContain("The JVM is cold");
  const warmUps = [{ ...at, system: "kafka", costs: [9, 6, 4], isSteady: false }];
  expect(manualTable({ ...results, warmUps })).toContain("NOT WARM: kafka was still improving at produce, base.");
});
