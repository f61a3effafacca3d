// Derives from WHERE which keys, windows, partitions and offsets a query must read. The result may select too much,
// because WHERE is applied to every row in any case.
import { type Field, type Row, Types, type Value, ValueError } from "@moldau/rows";
import { inputsOf, qualify } from "../analysis/inputs";
import { columnsOf, type Source } from "../catalog";
import { compileExpression, resolverOf } from "../expressions";
import { TIME_COLUMNS } from "../expressions/times";
import type { QueryContext } from "../planner";
import { type ComparisonOperator, descendantsOf, type Expression, type Query, SqlError } from "../syntax";
import { isNumeric, isTemporal } from "../values/common-type";
import { compareValues, distinct } from "../values/compare";
import { converterOf } from "../values/convert";
import { paddingOf } from "../values/database-types";
import { hasLooseEquality, meaningOf, uuidText } from "../values/meanings";
import { budgetOf } from "../values/row-budget";
import { holdsTimes } from "../values/time-text";

/** Both ends are included, and an absent end is open. */
export interface Range<T = number> {
  readonly from?: T | undefined;
  readonly to?: T | undefined;
}

export interface Access {
  /** The values of the key columns, if WHERE names all keys that can match. */
  readonly keys: readonly Row[] | undefined;
  /** Set if the only key column is a STRING, and WHERE limits it. */
  readonly keyRange: Range<string> | undefined;
  /** The range of the first key column. Its ends are absent unless they have the same order in every dialect. */
  readonly leadingRange: Range<Value>;
  readonly windowStart: Range;
  /** The range of the records' own timestamps. It is open if the source takes its time from a column. */
  readonly time: Range;
  readonly partition: Range;
  readonly offset: Range;
}

/** With more combinations of key values, a scan is used. */
const KEYS_MAX = 10_000;

const MIRRORED: Partial<Record<ComparisonOperator, ComparisonOperator>> = {
  "=": "=",
  "<": ">",
  "<=": ">=",
  ">": "<",
  ">=": "<=",
};

/** What a condition allows for one column. `values` is absent unless it is a finite set. */
interface Allowed extends Range<Value> {
  readonly values?: readonly Value[] | undefined;
}

/** WHERE must have passed the type check. @throws SqlError if a key is compared with NULL */
export function planAccess(query: Query, source: Source, context: QueryContext): Access {
  const where = query.where && qualify(query.where, inputsOf(query, [source]));
  const budget = budgetOf(context.environment);
  const allowed = (column: Field): Allowed => (where ? budget.once(() => allowedBy(where, column, context)) : {});
  const numbers = (name: string): Range => {
    const { from, to } = allowed({ name, type: Types.BIGINT });
    return { from: typeof from === "number" ? from : undefined, to: typeof to === "number" ? to : undefined };
  };
  const keyColumns = columnsOf(source, "key");
  const keys = keyColumns.map(allowed);
  const isText = keyColumns.length === 1 && keyColumns[0]!.type.kind === "STRING" && !paddingOf(keyColumns[0]!.type);
  const [{ from, to } = {}] = isText ? keys : [];
  return {
    keys: combinationsOf(keys),
    keyRange: (from ?? to) === undefined ? undefined : ({ from, to } as Range<string>),
    leadingRange: keyColumns[0] ? portableRange(keys[0]!, keyColumns[0]) : {},
    windowStart: numbers("WINDOWSTART"),
    time: source.timestamp ? {} : numbers("ROWTIME"),
    partition: numbers("ROWPARTITION"),
    offset: numbers("ROWOFFSET"),
  };
}

/** Text is ordered by code units or by code points, which agree for bounds without characters from U+D800 on. */
function portableRange({ from, to }: Allowed, { type }: Field): Range<Value> {
  const isPlainText =
    type.kind === "STRING" && !meaningOf(type) && !type.labels && !paddingOf(type) && !holdsTimes(type);
  if (!isPlainText && meaningOf(type) !== "uuid" && !isNumeric(type) && !isTemporal(type)) return {};
  const portable = (end: Value | undefined) =>
    typeof end === "string" && /[\ud800-\uffff]/.test(end) ? undefined : end;
  return { from: portable(from), to: portable(to) };
}

/**
 * All keys that the allowed values form. Undefined if there are too many, or a column has no finite set, which makes the
 * count NaN.
 */
function combinationsOf(columns: readonly Allowed[]): Row[] | undefined {
  const count = columns.reduce((product, { values }) => product * (values?.length ?? NaN), 1);
  if (columns.length === 0 || !(count <= KEYS_MAX)) return undefined;
  return columns.reduce<Row[]>((rows, { values }) => rows.flatMap((row) => values!.map((v) => [...row, v])), [[]]);
}

/** The values of `column` for which the condition can be true. An empty object means that it does not restrict the column. */
function allowedBy(node: Expression, column: Field, context: QueryContext): Allowed {
  const isColumn = (each: Expression) => each.kind === "column" && each.name === column.name;
  const valueOf = (each: Expression) => constantOf(each, column, context);
  const exactly = (value: Value | undefined): Allowed => {
    if (value === undefined) return {};
    return isOrdered(column) ? { values: [value], from: value, to: value } : { values: [value] };
  };
  switch (node.kind) {
    case "logical": {
      const parts = node.operands.map((operand) => allowedBy(operand, column, context));
      return node.operator === "AND" ? intersectionOf(parts) : unionOf(parts);
    }
    case "in":
      return node.negated || !isColumn(node.operand) ? {} : unionOf(node.list.map((item) => exactly(valueOf(item))));
    case "between":
      return node.negated || !isColumn(node.operand) ? {} : { from: valueOf(node.low), to: valueOf(node.high) };
    case "comparison": {
      if (!isColumn(node.left) && !isColumn(node.right)) return {};
      const operator = isColumn(node.left) ? node.operator : MIRRORED[node.operator];
      const other = isColumn(node.left) ? node.right : node.left;
      if (operator === "=") return exactly(valueOf(other));
      if (operator === "<" || operator === "<=") return { to: valueOf(other) };
      return operator === ">" || operator === ">=" ? { from: valueOf(other) } : {};
    }
    default:
      return {};
  }
}

function isOrdered({ type }: Field): boolean {
  return type.kind !== "ARRAY" && type.kind !== "MAP" && type.kind !== "STRUCT";
}

function intersectionOf(parts: readonly Allowed[]): Allowed {
  return {
    values: parts.flatMap(({ values }) => (values ? [values] : [])).sort((a, b) => a.length - b.length)[0],
    from: sortedEnds(parts, "from").at(-1),
    to: sortedEnds(parts, "to").at(0),
  };
}

function unionOf(parts: readonly Allowed[]): Allowed {
  const [starts, ends] = [sortedEnds(parts, "from"), sortedEnds(parts, "to")];
  return {
    values: parts.every(({ values }) => values) ? distinct(parts.flatMap(({ values }) => values!)) : undefined,
    from: starts.length === parts.length ? starts.at(0) : undefined,
    to: ends.length === parts.length ? ends.at(-1) : undefined,
  };
}

function sortedEnds(parts: readonly Allowed[], end: keyof Range): Value[] {
  return parts.flatMap((part) => (part[end] === undefined ? [] : [part[end]])).sort(compareValues);
}

/** The expression as a value of the column's type; undefined if it depends on the row, or has no such value. */
function constantOf(node: Expression, column: Field, context: QueryContext): Value | undefined {
  if (budgetOf(context.environment).isExhausted) return undefined;
  if (descendantsOf(node).some(({ kind }) => kind === "column")) return undefined;
  if (node.kind === "literal" && node.value === null) {
    throw new SqlError(`Comparison of ${column.name} with NULL is not supported. Use IS NULL.`, node.at);
  }
  const { functions, environment, types: customTypes } = context;
  try {
    const { type, evaluate } = compileExpression(node, { functions, environment, customTypes, column: resolverOf([]) });
    const value = evaluate([]);
    // Keys are stored in one spelling, and an equal value can have another.
    if (hasLooseEquality(column.type)) return undefined;
    if (typeof value === "string" && meaningOf(column.type) && meaningOf(column.type) !== "unordered")
      return meaningOf(column.type) === "uuid" && uuidText(value) === value ? value : undefined;
    if (TIME_COLUMNS.has(column.name) && !isNumeric(type))
      return converterOf(type, Types.TIMESTAMP)?.(value) ?? undefined;
    const converted = converterOf(type, column.type, true)?.(value) ?? undefined;
    if (converted === undefined || typeof value === "string" || !isOrdered(column)) return converted;
    // A conversion that rounds or wraps would move a bound, and many BIGINT values equal one large DOUBLE.
    const back = converterOf(column.type, type, true)?.(converted) ?? undefined;
    const isAmbiguous = type.kind === "DOUBLE" && typeof converted !== "number";
    return back === undefined || compareValues(back, value) !== 0 || isAmbiguous ? undefined : converted;
  } catch (error) {
    // Out of its context, an expression such as ARRAY[] has no type.
    if (error instanceof ValueError || error instanceof SqlError) return undefined;
    throw error;
  }
}
