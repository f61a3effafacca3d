// Judges the samples of a run, and draws them.
import { table } from "../../verify/chaos/verdicts/verdict";
import type { Sample } from "./server";

const MB = 1024 * 1024;
const BARS = "▁▂▃▄▅▆▇█";
const COLUMNS = 30;

/** `growthMax`: by how much the last quarter of a run may lie above the second one. The first quarter fills caches and compiles code. */
const FIGURES = [
  { key: "descriptors", title: "descriptors", unit: 1, growthMax: 40 },
  { key: "series", title: "metric series", unit: 1, growthMax: 100 },
  // Compiled code and the controller's last 10,000 entries are bounded, and still fill in the second half.
  { key: "collectedHeap", title: "collected heap, MB", unit: MB, growthMax: 5 },
  { key: "heap", title: "whole heap, MB", unit: MB, growthMax: 12 },
  { key: "external", title: "external, MB", unit: MB, growthMax: 8 },
  { key: "anonymous", title: "anonymous, MB", unit: MB, growthMax: 15 },
] as const;

/** The medians of `count` equal parts. */
function medians(values: readonly number[], count: number): number[] {
  return Array.from({ length: count }, (_, at) => {
    const part = values.slice(Math.floor((at * values.length) / count), Math.ceil(((at + 1) * values.length) / count));
    return part.sort((a, b) => a - b)[part.length >> 1]!;
  });
}

/** Bars from zero to the highest of them. */
function picture(values: readonly number[]): string {
  const columns = medians(values, Math.min(COLUMNS, values.length));
  const top = Math.max(...columns) || 1;
  return columns.map((value) => BARS[Math.round((value / top) * (BARS.length - 1))]).join("");
}

export function describeSample(sample: Sample): string {
  return FIGURES.map(({ key, title, unit }) => `${title} ${Math.round(sample[key] / unit)}`)
    .join(", ")
    .replace(/, MB (\d+)/g, " $1 MB");
}

export function judge(samples: readonly Sample[]): { report: string; growing: string[] } {
  const growing: string[] = [];
  const rows = FIGURES.map(({ key, title, unit, growthMax }) => {
    const values = samples.map((sample) => sample[key] / unit);
    const [, early, , late] = medians(values, 4) as [number, number, number, number];
    if (late - early > growthMax) growing.push(key);
    return [title, picture(values), ...[early, late, growthMax, Math.max(...values)].map(Math.round)];
  });
  return { report: table(["", "over time", "2nd quarter", "4th quarter", "may grow by", "highest"], rows), growing };
}
