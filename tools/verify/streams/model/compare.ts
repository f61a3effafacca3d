import { expectationOf, type Result } from "./batch";
import { dueAfter } from "./due";
import type { Pipeline, Plan, Row } from "./plan";

export type Written = readonly [key: string, ids: readonly number[] | null];

export interface Circumstances {
  /** Whether a fault has made at-least-once process records again. */
  readonly mayRepeat: boolean;
  /** While traffic continues, the rows whose deadline has passed. All rows by default. */
  readonly written?: readonly Row[];
}

const withoutWindow = (key: string): string => key.split("@")[0]!;

const isPartOf = ([key, ids]: Result, [otherKey, all]: Result): boolean =>
  withoutWindow(key) === withoutWindow(otherKey) && ids.every((id) => all.includes(id));

/** Describes how the output of a pipeline differs from the model. A result that is not due yet may be missing, but not wrong. */
export function differenceOf(
  output: readonly Written[],
  pipeline: Pipeline,
  plan: Plan,
  { mayRepeat, written }: Circumstances,
): string | undefined {
  const { form, results } = expectationOf(pipeline, plan);
  const byId = new Map(plan.chunks.flat().map((row) => [row.id, row]));
  const rowsOf = (ids: readonly number[]): Row[] => ids.flatMap((id) => byId.get(id) ?? []);
  const isDue = dueAfter(written ?? plan.chunks.flat(), pipeline, plan);
  const looksUp = pipeline.kind === "lookup" || pipeline.kind === "twoLookups";
  const withoutVersions = (ids: readonly number[]) => {
    const { key, group } = byId.get(ids[0]!) ?? {};
    return ids.filter((id) => byId.get(id)?.topic !== "t" || ![key, group].includes(byId.get(id)!.key));
  };
  const lineOf = ([key, all]: Result): string => {
    // A row from a wrong clock has no defined place among the updates of a table.
    const ids = looksUp && byId.get(all[0]!)?.kind === "future" ? withoutVersions(all) : all;
    return `${key}=${[...(mayRepeat ? new Set(ids) : ids)].sort((x, y) => x - y).join("+")}`;
  };
  const without = (all: readonly Result[], removed: readonly Result[]): Result[] => {
    const counts = new Map<string, number>();
    const add = (line: string, count: number) => counts.set(line, (counts.get(line) ?? 0) + count).get(line)!;
    for (const each of removed) add(lineOf(each), 1);
    return all.filter((each) => add(lineOf(each), -1) < 0);
  };
  /** A repeated record may find a later version of a table, or come after its partners have expired. */
  const isReplayed = ([key, ids]: Result): boolean => {
    const mayBePartial = looksUp || (pipeline.kind === "streamJoin" && pipeline.type !== "join");
    return results.some((result) =>
      mayBePartial ? isPartOf([key, withoutVersions(ids)], result) : lineOf([key, ids]) === lineOf(result),
    );
  };
  const pending = results.filter(([, ids]) => !isDue(rowsOf(ids)));
  const isExcused = (result: Result): boolean =>
    form === "stream"
      ? mayRepeat && isReplayed(result)
      : pending.some((each) => each[0] === result[0] && isPartOf(result, each));

  const actual =
    form === "table"
      ? [...new Map(output)].filter((result): result is [string, readonly number[]] => Boolean(result[1]?.length))
      : output.map(([key, ids]): Result => [key, ids ?? []]);
  // Rows that are still to come change a table. That of a window only grows, so its finished rows can be judged already.
  const isChanging = form === "table" && written !== undefined;
  if (isChanging && ["tableGroups", "tableJoin", "foreignKeyJoin"].includes(pipeline.kind)) return undefined;
  const missing = without(without(results, pending), actual);
  const extra = isChanging ? [] : without(actual, results).filter((result) => !isExcused(result));
  if (missing.length + extra.length === 0) return undefined;
  const list = (some: Result[]): string => `${some.length} (${some.slice(0, 3).map(lineOf).join(", ").slice(0, 160)})`;
  return `${pipeline.name} should have ${results.length - pending.length} results, but lacks ${list(missing)} and has ${list(extra)} others`;
}
