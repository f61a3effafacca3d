import type { Measurement } from "../measurement";
import { aligned, markdown, workloadTables } from "./table";

const row = (system: string, round: number, mbPerSecond: number): Measurement => ({
  workload: "produce",
  point: "base",
  system,
  round,
  figures: { mbPerSecond },
});

test("shows medians, and ratios to Apache Kafka with the same number of brokers", () => {
  const measurements = [
    row("one", 1, 100),
    row("kafka", 1, 50),
    row("one", 2, 10),
    row("kafka", 2, 10),
    row("one", 3, 400),
    row("kafka", 3, 100),
  ];
  const [table] = workloadTables({ measurements });
  expect(table!.title).toBe("produce");
  expect(table!.rows).toEqual([
    ["point", "system", "MB/s", "×"],
    ["base", "one", "100", "2.00"],
    ["", "kafka", "50", ""],
  ]);
});

test("has no ratios without Apache Kafka", () => {
  expect(workloadTables({ measurements: [row("one", 1, 100)] })[0]!.rows[0]).toEqual(["point", "system", "MB/s"]);
});

test("aligns text, and formats markdown", () => {
  expect(
    aligned(
      [
        ["a", "b"],
        ["ccc", "10"],
      ],
      1,
    ),
  ).toEqual(["a     b", "ccc  10"]);
  expect(
    markdown(
      [
        ["x", "n"],
        ["a|b", "1"],
      ],
      1,
    ),
  ).toEqual(["| x | n |", "| --- | --: |", "| a\\|b | 1 |"]);
});
