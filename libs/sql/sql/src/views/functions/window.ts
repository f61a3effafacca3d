// Window functions over the rows of one partition.
import { type DataType, type Row, Types, type Value } from "@moldau/rows";
import { compileAggregate } from "../../expressions";
import type { Compiler } from "../../planner/layout";
import { type Call, type Expression, type ExpressionOf, type Frame, notInViews, SqlError } from "../../syntax";
import { isContainer } from "../../values/compare";
import type { NodeOf } from "../logical/nodes";
import { type Frames, framesOf, type Partition, type Range } from "./frames";
import { compileOverRows, needsAllRows } from "./over-rows";
import { comparatorOf } from "./sorting";

interface WindowFunction {
  readonly type: DataType;
  valuesOf(this: void, partition: Partition): Value[];
}

const COLLECTED_MAX = 1_000_000;
const DEFAULT_FRAME: Frame = { unit: "RANGE", start: -Infinity, end: 0 };

/** `groups[index]` numbers the row's group of equal rank, and `starts[group]` is the index of that group's first row. */
type Ranking = (index: number, partition: Partition) => number;

const RANKINGS: Readonly<Record<string, readonly [DataType, Ranking]>> = {
  ROW_NUMBER: [Types.BIGINT, (index) => index + 1],
  RANK: [Types.BIGINT, (index, { groups, starts }) => starts[groups[index]!]! + 1],
  DENSE_RANK: [Types.BIGINT, (index, { groups }) => groups[index]! + 1],
  PERCENT_RANK: [
    Types.DOUBLE,
    (index, { rows, groups, starts }) => starts[groups[index]!]! / Math.max(1, rows.length - 1),
  ],
  CUME_DIST: [Types.DOUBLE, (index, { rows, groups, starts }) => starts[groups[index]! + 1]! / rows.length],
};

/** The least and the greatest number of arguments of the functions that are not aggregates. */
const ARITIES: Readonly<Record<string, readonly [number, number]>> = {
  ...Object.fromEntries(Object.keys(RANKINGS).map((name) => [name, [0, 0] as const])),
  NTILE: [1, 1],
  LAG: [1, 3],
  LEAD: [1, 3],
  FIRST_VALUE: [1, 1],
  LAST_VALUE: [1, 1],
  NTH_VALUE: [2, 2],
};

/** Returns the rows with the values of the calls appended. Rows of equal rank keep their order. @throws SqlError */
export function compileWindow(
  { orderBy, calls }: NodeOf<"window">,
  compiler: Compiler,
): (rows: readonly Row[]) => Row[] {
  const compute = compileWindowValues({ orderBy, calls }, compiler);
  return (rows) => compute(rows).map((values, index) => [...rows[index]!, ...values]);
}

/** Returns the values of the calls for each row, in the order of the given rows. @throws SqlError */
export function compileWindowValues(
  { orderBy, calls }: Pick<NodeOf<"window">, "orderBy" | "calls">,
  compiler: Compiler,
): (rows: readonly Row[]) => Row[] {
  const keys = orderBy.map(({ expression }) => compiler.value(expression));
  const compare = comparatorOf(
    orderBy,
    keys.map(({ type }) => type),
    compiler.context.environment,
  );
  const functions = calls.map(({ expression }) => compileWindowCall(expression, compiler));
  return (given) => {
    const sorted = given
      .map((row, place) => ({ row, place, key: keys.map(({ evaluate }) => evaluate(row)) }))
      .sort((a, b) => compare(a.key, b.key));
    const starts: number[] = [];
    const groups = sorted.map(({ key }, index) => {
      if (index === 0 || compare(sorted[index - 1]!.key, key) !== 0) starts.push(index);
      return starts.length - 1;
    });
    starts.push(sorted.length);
    const partition = { rows: sorted.map(({ row }) => row), groups, starts };
    const columns = functions.map(({ valuesOf }) => valuesOf(partition));
    const results = new Array<Row>(given.length);
    for (const [index, { place }] of sorted.entries()) results[place] = columns.map((values) => values[index]!);
    return results;
  };
}

/**
 * Compiles one call: a ranking, NTILE, LAG or LEAD, a function that picks one row of the frame, or an aggregate over the
 * frame.
 * @throws SqlError
 */
export function compileWindowCall(
  { call, frame = DEFAULT_FRAME, orderBy }: ExpressionOf<"window">,
  compiler: Compiler,
): WindowFunction {
  const rangesOf = framesOf(frame, orderBy, compiler, call.at);
  const { name, args, at } = call;
  if (call.distinct || call.orderBy)
    throw new SqlError("A window function has no DISTINCT and no ORDER BY among its arguments.", at);
  if (!Object.hasOwn(ARITIES, name.text)) return overFrames(call, frame, rangesOf, compiler);
  const [least, most] = ARITIES[name.text]!;
  if (args.length < least || args.length > most || call.filter)
    throw new SqlError(
      `${name.text} takes ${least === most ? least : `${least} to ${most}`} arguments, and no FILTER.`,
      at,
    );
  const eachRow = (type: DataType, compute: (index: number, partition: Partition) => Value): WindowFunction => ({
    type,
    valuesOf: (partition) => partition.rows.map((_, index) => compute(index, partition)),
  });
  if (most === 0) return eachRow(...RANKINGS[name.text]!);
  if (name.text === "NTILE") {
    const count = integerOf(args[0]!, 1);
    return eachRow(Types.INTEGER, (index, { rows: { length } }) => {
      // The first buckets have one more row.
      const [size, larger] = [Math.floor(length / count), length % count];
      return 1 + Math.floor(index < larger * (size + 1) ? index / (size + 1) : (index - larger) / size);
    });
  }
  if (name.text === "LAG" || name.text === "LEAD") {
    const distance = (name.text === "LAG" ? -1 : 1) * (args[1] ? integerOf(args[1], -Infinity) : 1);
    // CASE gives the value and the default one type.
    const choice = (value: boolean): Expression => {
      const when = { kind: "literal", type: Types.BOOLEAN, value, text: String(value), at } as const;
      return { kind: "case", branches: [{ when, result: args[0]! }], otherwise: args[2], at };
    };
    const [value, fallback] = [compiler.value(choice(true)), compiler.value(choice(false))];
    return eachRow(value.type, (index, { rows }) => {
      const other = rows[index + distance];
      return other ? value.evaluate(other) : fallback.evaluate(rows[index]!);
    });
  }
  const { type, evaluate } = compiler.value(args[0]!);
  const place = args[1] ? integerOf(args[1], 1) - 1 : 0;
  return {
    type,
    valuesOf: (partition) =>
      rangesOf(partition).map(([from, to]) => {
        if (from + place >= to) return null;
        return evaluate(partition.rows[name.text === "LAST_VALUE" ? to - 1 : from + place]!);
      }),
  };
}

function integerOf(node: Expression, least: number): number {
  if (node.kind === "literal" && node.type?.kind === "INTEGER" && (node.value as number) >= least)
    return node.value as number;
  throw new SqlError(`This argument must be a ${least > 0 ? "positive " : ""}whole number.`, node.at);
}

function overFrames(call: Call, frame: Frame, rangesOf: Frames, compiler: Compiler): WindowFunction {
  if (needsAllRows(call, compiler.context.functions)) {
    const { type, result } = compileOverRows(call, compiler);
    const guarded = compiler.guarded(call, result as (rows: Row) => Value, null);
    const valuesOf = (partition: Partition) => {
      // Each frame has a result of its own, whose size grows with the frame.
      let total = 0;
      return oncePerRange(rangesOf(partition), ([from, to]) => {
        if ((total += to - from) > COLLECTED_MAX)
          throw new SqlError(
            `The frames of ${call.name.text} in one partition have more than ${COLLECTED_MAX} rows together. Use smaller frames.`,
          );
        return guarded(partition.rows.slice(from, to));
      });
    };
    return { type, valuesOf };
  }
  const { type, initial, add, undo, result } = compileAggregate(call, compiler.scope(call), { isReversible: true });
  if (isContainer(type)) throw notInViews(`${call.name.text} as a window function`, call.at, "Use ARRAY_AGG.");
  // Both ends only move forward, so each row enters the state once, and leaves it with `undo`. An aggregate without `undo`, such as
  // MIN, is computed again whenever the start of the frame moves.
  const slide = (rows: readonly Row[], ranges: readonly Range[]): Value[] => {
    let [state, low, high] = [initial, 0, 0];
    return oncePerRange(ranges, ([from, to]) => {
      if (from > low && (!undo || from >= high)) [state, low, high] = [initial, from, from];
      while (low < from) state = undo!(state, rows[low++]!);
      while (high < to) state = add(state, rows[high++]!);
      return result(state);
    });
  };
  const isBackward = frame.end === Infinity && /^(?:MIN|MAX)$/.test(call.name.text);
  return {
    type,
    valuesOf(partition) {
      const [{ rows }, ranges] = [partition, rangesOf(partition)];
      if (!isBackward) return slide(rows, ranges);
      // These functions cannot take a row back, but from the end, such a frame only grows.
      const mirrored = ranges.map(([from, to]): Range => [rows.length - to, rows.length - from]);
      return slide(rows.toReversed(), mirrored.reverse()).reverse();
    },
  };
}

/** Computes a value for each range, and reuses it while consecutive ranges are equal. */
function oncePerRange(ranges: readonly Range[], compute: (range: Range) => Value): Value[] {
  let last: Value = null;
  return ranges.map((range, index) => {
    const before = ranges[index - 1];
    return (last = before?.[0] === range[0] && before[1] === range[1] ? last : compute(range));
  });
}
