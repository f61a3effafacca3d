import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Results } from "../measurement";
import { points, realClients, workloads } from "../points";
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

test("a row has both sides and the range of the ratio, and a baseline if one was measured", () => {
  const row = "| Produce, MB/s | 1,200 | 1,000 | 1.20 (1.10 to 1.50) | 3 |";
  expect(manualTable(results).at(-1)).toBe(row);
  const measurements = [...results.measurements, ...of("bare", [2_000, 2_000, 2_000])];
  expect(manualTable({ ...results, measurements }).at(-1)).toBe(`${row} 2.00 (2.00 to 2.00) |`);
});

test("the headings, columns and rows are those of the performance page", () => {
  // The page has no figure of memory.
  const names = "mbPerSecond cpuSecondsPerGb requestsPerSecond p99Ms ackP50Ms toFirstAckMs".split(" ");
  const figures = Object.fromEntries(names.map((name) => [name, 1]));
  const measurements = Object.values(workloads).flatMap((workload) =>
    [...Object.values(points), ...realClients].flatMap((point) =>
      // The page has other commands for three brokers, and for producing the base load through a gateway.
      "one kafka bare ports proxy floor"
        .split(" ")
        .filter((system) => !(system === "ports" && workload === at.workload && point === at.point))
        .map((system) => ({ workload, point, system, round: 1, figures })),
    ),
  );
  const layoutOf = (lines: string[]) =>
    lines.filter((line) => /^[#|]/.test(line)).map((line) => line.replace(/ \| \d.*/, ""));
  const printed = layoutOf(manualTable({ ...results, measurements }));
  const page = readFileSync(join(__dirname, "../../../../docs/reference/performance.md"), "utf8");
  // The page has further sections between these.
  let rest = layoutOf(page.split(/\r?\n/));
  for (const line of printed) {
    expect(rest).toContain(line);
    rest = rest.slice(rest.indexOf(line) + 1);
  }
  expect(printed.length).toBeGreaterThan(30);
});

test("the baseline for three brokers is the ratio of three bare brokers to Kafka's three", () => {
  const measurements = [...of("self-3", [130]), ...of("kafka-3", [100]), ...of("bare-3", [300]), ...of("bare", [900])];
  expect(manualTable({ ...results, measurements }).at(-1)).toBe(
    "| Produce, MB/s | 130 | 100 | 1.30 (1.30 to 1.30) | 1 | 3.00 (3.00 to 3.00) |",
  );
});

test("the method names a system that was not warm", () => {
  expect(manualTable(results).join()).toContain("The JVM is cold");
  const warmUps = [{ ...at, system: "kafka", costs: [9, 6, 4], isSteady: false }];
  expect(manualTable({ ...results, warmUps })).toContain(
    "INVALID, NOT WARM: kafka was still improving at produce, base.",
  );
});
