import { expectationOf, holdsResults, type Result } from "./batch";
import type { Pipeline, Plan } from "./plan";

export type Written = readonly [key: string, ids: readonly number[] | null];

function without(all: readonly string[], removed: readonly string[]): string[] {
  const counts = new Map<string, number>();
  for (const each of removed) counts.set(each, (counts.get(each) ?? 0) + 1);
  return all.filter((each) => counts.set(each, (counts.get(each) ?? 0) - 1).get(each)! < 0);
}

/**
 * Returns a function that describes how the output of a pipeline differs from the model. If records may be repeated, an aggregate may
 * have an id twice and a stream may have further records, but nothing may be missing.
 */
export function comparisonOf(
  pipeline: Pipeline,
  plan: Plan,
  mayRepeat: boolean,
): (output: readonly Written[]) => string | undefined {
  const { form, results } = expectationOf(pipeline, plan);
  const openRows = plan.chunks.flat().filter(({ kind }) => kind === "closing" || kind === "future");
  const open = new Set(holdsResults(pipeline) ? openRows.map(({ id }) => id) : []);
  const linesOf = (written: readonly Written[]): string[] =>
    written
      .filter((result): result is Result => result[1] !== null && result[1].length > 0 && !open.has(result[1][0]!))
      .map(([key, ids]) => `${key}=${[...(mayRepeat ? new Set(ids) : ids)].sort((x, y) => x - y).join("+")}`);
  const expected = linesOf(results);
  return (output) => {
    const actual = linesOf(form === "table" ? [...new Map(output)] : output);
    const missing = without(expected, actual);
    const extra = without(actual, expected);
    if (missing.length === 0 && (extra.length === 0 || (mayRepeat && form === "stream"))) return undefined;
    const list = (lines: string[]): string => `${lines.length} (${lines.slice(0, 3).join(", ").slice(0, 160)})`;
    return `${pipeline.name} should have ${expected.length} results, but lacks ${list(missing)} and has ${list(extra)} others`;
  };
}
