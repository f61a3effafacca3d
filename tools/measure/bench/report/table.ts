// Results as text: one row per system and point, with the ratio to Apache Kafka.
import { ratioAt, medianAt } from "../figures/select";
import type { Measurement, Results } from "../measurement";

/** A column: its heading, digits, and whether smaller is better. */
export const shownFigures: readonly { figure: string; heading: string; digits: number }[] = [
  { figure: "mbPerSecond", heading: "MB/s", digits: 0 },
  { figure: "recordsPerSecond", heading: "records/s", digits: 0 },
  { figure: "requestsPerSecond", heading: "requests/s", digits: 0 },
  { figure: "cpuSecondsPerGb", heading: "CPU-s/GB", digits: 2 },
  { figure: "cpuUsPerRecord", heading: "CPU µs/record", digits: 2 },
  { figure: "cpuUsPerRequest", heading: "CPU µs/request", digits: 0 },
  { figure: "p50Ms", heading: "p50 ms", digits: 2 },
  { figure: "p99Ms", heading: "p99 ms", digits: 2 },
  { figure: "p999Ms", heading: "p99.9 ms", digits: 2 },
  { figure: "ackP99Ms", heading: "ack p99 ms", digits: 2 },
  { figure: "toFirstAckMs", heading: "to first ack ms", digits: 0 },
  { figure: "kbPerPartition", heading: "KB/partition", digits: 1 },
  { figure: "kbPerConnection", heading: "KB/connection", digits: 1 },
  { figure: "idleCorePercent", heading: "idle % of a core", digits: 2 },
  { figure: "memoryMb", heading: "memory MB", digits: 0 },
];

/** Aligns columns: the first ones to the left, numbers to the right. */
export function aligned(rows: readonly (readonly string[])[], leftColumns: number): string[] {
  const widths: number[] = [];
  for (const row of rows) row.forEach((cell, i) => (widths[i] = Math.max(widths[i] ?? 0, cell.length)));
  return rows.map((row) =>
    row
      .map((cell, i) => (i < leftColumns ? cell.padEnd(widths[i]!) : cell.padStart(widths[i]!)))
      .join("  ")
      .trimEnd(),
  );
}

/** The same as a GitHub markdown table. */
export function markdown(rows: readonly (readonly string[])[], leftColumns: number): string[] {
  const [head, ...rest] = rows;
  if (head === undefined) return [];
  const rule = head.map((_, i) => (i < leftColumns ? "---" : "--:"));
  return [head, rule, ...rest].map((row) => `| ${row.map((cell) => cell.replaceAll("|", "\\|")).join(" | ")} |`);
}

/** The system that others with the same number of brokers are compared with. */
export const referenceOf = (system: string): string => `kafka${/-(3|tls)$/.exec(system)?.[0] ?? ""}`;

const key = ({ workload, point }: Measurement) => `${workload}\n${point}`;

/** One table per workload, with the header first and only columns that have values. */
export function workloadTables({ measurements }: Pick<Results, "measurements">): { title: string; rows: string[][] }[] {
  const workloads = [...new Set(measurements.map(({ workload }) => workload))];
  return workloads.map((workload) => {
    const own = measurements.filter((measurement) => measurement.workload === workload);
    const columns = shownFigures.filter(({ figure }) => own.some(({ figures }) => figures[figure] !== undefined));
    const rows = [["point", "system", ...columns.flatMap(({ heading }) => [heading, "×"])]];
    for (const at of [...new Set(own.map(key))]) {
      const [, point] = at.split("\n") as [string, string];
      const systems = [...new Set(own.filter((measurement) => key(measurement) === at).map(({ system }) => system))];
      for (const [i, system] of systems.entries()) {
        const cells = columns.flatMap(({ figure, digits }) => {
          const place = { workload, point, system, figure };
          const value = medianAt(own, place);
          const ratio =
            system === referenceOf(system) ? undefined : ratioAt(own, place, { system: referenceOf(system) });
          return [value?.toFixed(digits) ?? "", ratio?.median.toFixed(2) ?? ""];
        });
        rows.push([i === 0 ? point : "", system, ...cells]);
      }
    }
    return { title: workload, rows: withoutEmptyColumns(rows) };
  });
}

/** Removes ratio columns without values. */
function withoutEmptyColumns(rows: string[][]): string[][] {
  const isKept = rows[0]!.map((heading, i) => heading !== "×" || rows.slice(1).some((row) => row[i] !== ""));
  return rows.map((row) => row.filter((_, i) => isKept[i]));
}
