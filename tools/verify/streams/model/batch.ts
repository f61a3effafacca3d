// The model: each pipeline as a computation over arrays. It knows nothing of partitions, tasks or stream time.
import type { ComposedStep, Input, Pipeline, Plan, Route, Row } from "./plan";

export type Result = readonly [key: string, ids: readonly number[]];

export interface Expectation {
  /** In a table, the last record of each key counts. In a stream, every record does. */
  readonly form: "table" | "stream";
  readonly results: readonly Result[];
}

/** A record between the steps of a composed pipeline. */
interface Item {
  readonly key: string;
  readonly ids: readonly number[];
  readonly timeMs: number;
}

function grouped(pairs: readonly (readonly [string, number])[]): Result[] {
  const groups = new Map<string, number[]>();
  for (const [key, id] of pairs) groups.set(key, [...(groups.get(key) ?? []), id]);
  return [...groups];
}

function tableOf(rows: readonly Row[]): Map<string, Row> {
  const latest = new Map(rows.map((row) => [row.key, row]));
  return new Map([...latest].filter(([, { kind }]) => kind !== "tombstone"));
}

const byTime = (rows: readonly Row[]): Row[] => rows.toSorted((x, y) => x.timeMs - y.timeMs);
const floorTo = (timeMs: number, stepMs: number): number => timeMs - (timeMs % stepMs);

/** The start and end of each window of a record. `times` are those of its key, in order. */
function windowsOf(
  shape: Extract<Pipeline, { kind: "window" }>["shape"],
  timeMs: number,
  times: readonly number[],
  sizeMs: number,
): number[][] {
  const from = (starts: number[]) => [...new Set(starts)].map((startMs) => [startMs, startMs + sizeMs]);
  switch (shape) {
    case "tumbling":
      return from([floorTo(timeMs, sizeMs)]);
    case "hopping":
      return from([floorTo(timeMs, sizeMs / 2), floorTo(timeMs, sizeMs / 2) - sizeMs / 2]);
    case "sliding":
      return from(
        times
          .flatMap((each) => [each - sizeMs, each + 1])
          .filter((startMs) => startMs <= timeMs && timeMs <= startMs + sizeMs),
      );
    case "session": {
      const startMs = times.findLast((each, i) => each <= timeMs && each - (times[i - 1] ?? -Infinity) > sizeMs)!;
      return [[startMs, times.find((each, i) => each >= timeMs && (times[i + 1] ?? Infinity) - each > sizeMs)!]];
    }
  }
}

function finalResults(items: readonly Item[], shape: "tumbling" | "session", sizeMs: number): Item[] {
  const sorted = items.toSorted((x, y) => x.timeMs - y.timeMs);
  const results = new Map<string, Item>();
  for (const { key, ids, timeMs } of sorted) {
    const times = sorted.filter((item) => item.key === key).map((item) => item.timeMs);
    const name = `${key}@${windowsOf(shape, timeMs, times, sizeMs).join()}`;
    results.set(name, { key, timeMs, ids: [...(results.get(name)?.ids ?? []), ...ids] });
  }
  return [...results.values()];
}

export function expectationOf(pipeline: Pipeline, { chunks, windowMs, keys }: Plan): Expectation {
  const rowsOf = (topic: Input) => chunks.flat().filter((row) => row.topic === topic);
  const routed = (topic: Input, route: Route) =>
    rowsOf(topic)
      .filter(({ id }) => !pipeline.filters || id % 3 !== 0)
      .map((row) => (route === "direct" ? row : { ...row, key: row.group }));
  const rows = routed("a", pipeline.route);
  const table = (results: Result[]): Expectation => ({ form: "table", results });
  const stream = (results: Result[]): Expectation => ({ form: "stream", results });
  const pair = (row: Row, other: Row | undefined): Result => [row.key, other ? [row.id, other.id] : [row.id]];
  const partners = (row: Row | Item, side: Row[]) =>
    side.filter(({ key, timeMs }) => key === row.key && Math.abs(timeMs - row.timeMs) <= windowMs);
  // The topology keeps rows from the future out of a table without versions.
  const hasVersions = pipeline.kind !== "lookup" || pipeline.isVersioned;
  const versions = byTime(rowsOf("t").filter(({ kind }) => hasVersions || kind !== "future"));
  const versionOf = (key: string, atMs: number) => tableOf(versions.filter(({ timeMs }) => timeMs < atMs)).get(key);
  const left = [...tableOf(rowsOf("t")).values()];
  const right = tableOf(rowsOf("u"));
  const apply = (items: Item[], step: ComposedStep, index: number): Item[] => {
    switch (step) {
      case "async":
      case "process":
      case "branches":
        return items;
      case "filter":
        return items.filter(({ ids }) => Math.min(...ids) % 20 < 7);
      case "rekey":
        return items.map((item) => ({ ...item, key: keys[(Math.min(...item.ids) + index) % keys.length]! }));
      case "versions":
        return items.map((item) => ({ ...item, ids: item.ids.concat(versionOf(item.key, item.timeMs)?.id ?? []) }));
      case "finalWindow":
      case "suppressedWindow":
        return finalResults(items, "tumbling", windowMs);
      case "finalSession":
        return finalResults(items, "session", windowMs);
      case "unmatched":
        return items.flatMap((item) => {
          const pairs = partners(item, rowsOf("b")).map(({ key, id, timeMs }) => ({
            key,
            ids: [...item.ids, id],
            timeMs: Math.max(timeMs, item.timeMs),
          }));
          return pairs.length > 0 ? pairs : item;
        });
    }
  };
  switch (pipeline.kind) {
    case "composed": {
      const items = rows.map(({ key, id, timeMs }): Item => ({ key, ids: [id], timeMs }));
      return stream(pipeline.steps.reduce(apply, items).map(({ key, ids }) => [key, ids]));
    }
    case "copy":
      return stream(rows.filter(({ kind }) => kind !== "large").map(({ key, id }) => [key, [id]]));
    case "aggregate":
    case "processor":
      return table(grouped(rows.map(({ key, id }) => [key, id])));
    case "rollup":
      return table(
        grouped(
          rows.map(({ id, timeMs }) => {
            const startMs = floorTo(timeMs, 2 * windowMs);
            return [`all@${startMs}-${startMs + 2 * windowMs}`, id];
          }),
        ),
      );
    case "window": {
      const sorted = byTime(rows);
      const pairs = rows.flatMap(({ key, id, timeMs }) => {
        const times = sorted.filter((row) => row.key === key).map((row) => row.timeMs);
        return windowsOf(pipeline.shape, timeMs, times, windowMs).map(
          (window) => [`${key}@${window.join("-")}`, id] as const,
        );
      });
      return (pipeline.emit === "updates" ? table : stream)(grouped(pairs));
    }
    case "streamJoin": {
      const others = routed("b", pipeline.otherRoute);
      const alone = (own: Row[], side: Row[]) =>
        own.filter((row) => partners(row, side).length === 0).map((row) => pair(row, undefined));
      return stream([
        ...rows.flatMap((row) => partners(row, others).map((other) => pair(row, other))),
        ...(pipeline.type === "join" ? [] : alone(rows, others)),
        ...(pipeline.type === "outerJoin" ? alone(others, rows) : []),
      ]);
    }
    case "selfJoin":
      return stream(
        routed("a", "regrouped").flatMap((row) =>
          partners(row, routed("a", "direct")).map((other) => pair(row, other)),
        ),
      );
    case "lookup":
      return stream(rows.map((row) => pair(row, versionOf(row.key, row.timeMs))));
    case "twoLookups":
      return stream(
        routed("a", "direct").map(({ key, group, id, timeMs }) => [
          group,
          [id, ...[key, group].flatMap((each) => versionOf(each, timeMs)?.id ?? [])],
        ]),
      );
    case "globalJoin":
      return stream(rows.map(({ key, id, group }) => [key, [id, -1 - keys.indexOf(group)]]));
    case "tableGroups":
      return table(grouped(left.map(({ group, id }) => [group, id])));
    case "tableJoin":
      return table(left.map((row) => pair(row, right.get(row.key))));
    case "foreignKeyJoin":
      return table(
        left.filter(({ group }) => !pipeline.filters || right.has(group)).map((row) => pair(row, right.get(row.group))),
      );
  }
}
