// Table functions and select lists, for topologies and for queries that evaluate rows themselves.
import { type Field, type Row, type Value, ValueError } from "@moldau/rows";
import type { Window } from "@moldau/topology";
import type { Analysis } from "../analysis/analyze";
import { idOf } from "../analysis/inputs";
import { isOptionalKey } from "../analysis/joins";
import { compileTableFunction } from "../expressions";
import { type Call, checkRowSize, type SortKey, SqlError } from "../syntax";
import { isContainer } from "../values/compare";
import { rejectAsText } from "../values/meanings";
import { orderOf } from "../values/order";
import { Compiler, type Layout } from "./layout";

/** The result of a SELECT that has no sink. */
export interface SelectShape {
  /** `isBound` marks the start and the end of a window, under any name. */
  readonly columns: readonly (Field & { readonly isKey: boolean; readonly isBound: boolean })[];
  /** A row holds the values of ORDER BY expressions that are not selected after those of its columns. */
  readonly sortKeys: readonly (Pick<SortKey, "descending" | "nulls"> & {
    readonly index: number;
    readonly compare?: (a: Value, b: Value) => number;
  })[];
}

/** Appends the results of table functions to a row. They run in step, and those that end early yield NULL. */
export function expansion(
  compiler: Compiler,
  calls: readonly Call[],
  rowsMax: number,
): { layout: Layout; expand(row: Row): Row[] } {
  const functions = calls.map((call) => compileTableFunction(call, compiler.scope(call)));
  const evaluators = functions.map(({ evaluate }, index) =>
    compiler.guarded<readonly Value[]>(calls[index]!, evaluate, []),
  );
  return {
    layout: [
      ...compiler.layout,
      ...calls.map((call, index) => ({ id: idOf(call), type: functions[index]!.type, isComputed: true })),
    ],
    expand(row) {
      const lists = evaluators.map((evaluate) => evaluate(row));
      const length = lists.reduce((longest, list) => Math.max(longest, list.length), 0);
      if (length > rowsMax) throw new ValueError(`A table function returned more than ${rowsMax} rows for one record.`);
      compiler.budget.allocate(length * (row.length + lists.length));
      return Array.from({ length }, (_, index) => [...row, ...lists.map((list) => list[index] ?? null)]);
    },
  };
}

const BOUNDS = new Map<string, keyof Window>([
  ["WINDOWSTART", "startMs"],
  ["WINDOWEND", "endMs"],
]);

export interface Projection extends SelectShape {
  project(row: Row): Row;
  /** The row that reports the deletion of a key. */
  tombstoneOf(key: Row | null, window: Window | undefined): Row;
}

/**
 * Compiles the select list. ORDER BY expressions that are not selected are appended to each row, so that the caller can sort
 * by them.
 */
export function projection(compiler: Compiler, { selected, orderBy, keys, joins, groupBy }: Analysis): Projection {
  const expressions = selected.map(({ expression }) => expression);
  const ids = expressions.map(idOf);
  const sortKeys = orderBy.map(({ expression, descending, nulls }) => {
    if (!ids.includes(idOf(expression))) {
      expressions.push(expression);
      ids.push(idOf(expression));
    }
    return { index: ids.indexOf(idOf(expression)), descending, nulls };
  });
  const compiled = expressions.map((expression) => compiler.value(expression));
  checkRowSize(compiled, expressions[0]!.at);
  const unordered = orderBy.find((_, index) => isContainer(compiled[sortKeys[index]!.index]!.type));
  if (unordered) throw new SqlError("An ARRAY, MAP or STRUCT has no order.", unordered.at);
  if (compiler.context.environment.isStrict)
    for (const [index, { at }] of orderBy.entries()) rejectAsText(compiled[sortKeys[index]!.index]!.type, at);
  const keyIds = keys.map((key) => key.map(idOf));
  const bounds = expressions.map((each) => (each.kind === "column" ? BOUNDS.get(each.name) : undefined));
  const keyIndexes = ids.map((id) => keyIds.findIndex((each) => each.includes(id)));
  return {
    columns: selected.map(({ name, expression }, index) => ({
      name: name.text,
      type: compiled[index]!.type,
      isKey: keyIndexes[index]! >= 0 && (groupBy !== undefined || !isOptionalKey(expression, joins)),
      isBound: bounds[index] !== undefined,
    })),
    sortKeys: sortKeys.map((key) => ({
      ...key,
      compare: orderOf(compiled[key.index]!.type, compiler.context.environment),
    })),
    project: compiler.row(compiled),
    tombstoneOf: (key, window) =>
      keyIndexes.map((keyIndex, index) => {
        const bound = bounds[index];
        return (bound ? window?.[bound] : key?.[keyIndex]) ?? null;
      }),
  };
}
