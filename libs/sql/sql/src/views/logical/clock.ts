// The current time in a view. A row changes when its time has come, so each use of the time becomes a column of a `clock` node:
//
//   - a comparison of a row with the time, which changes for a few rows each second
//   - a value that changes at most once a minute, such as CURRENT_DATE, and then for all rows
import { Types } from "@moldau/rows";
import { columnsIn, idOf } from "../../analysis/inputs";
import { isTimeColumn } from "../../expressions/times";
import {
  type Call,
  callOf,
  type ComparisonOperator,
  descendantsOf,
  type Expression,
  NO_SPAN,
  notInViews,
  parseType,
  rewrite,
} from "../../syntax";
import { comparison, logical } from "./build";
import type { Columns } from "./columns";
import { equalityOf } from "./joins";
import { aggregatesIn } from "./grouping";
import type { ViewColumn, ViewNode } from "./nodes";

/** Turns an expression over the rows of FROM into one over a later node, such as the groups. */
export type Lift = (expression: Expression) => Expression;

/** Columns that further nodes append to the rows of a SELECT. */
export interface Derived {
  readonly columns: readonly ViewColumn[];
  /** What they are computed from. */
  readonly needs: readonly Expression[];
  attach(from: ViewNode, lift: Lift): ViewNode;
}

const reference = { kind: "column", source: "", name: "NOW", at: NO_SPAN } as const;
export const CLOCK: ViewColumn = { id: idOf(reference), type: { kind: "TIMESTAMP", isLocal: false }, reference };

const CASTS: ReadonlyMap<string, string | undefined> = new Map([
  ["NOW", undefined],
  ["CURRENT_TIMESTAMP", undefined],
  ["CURRENT_DATE", "DATE"],
  ["LOCALTIMESTAMP", "TIMESTAMP"],
]);

const cast = (operand: Expression, type: string): Expression => ({
  kind: "cast",
  operand,
  type: parseType(type),
  at: operand.at,
});

/**
 * The expression for NOW(), CURRENT_DATE and the like, or undefined for another call. `isBare` tells that it had no
 * parentheses. A query that runs once (`isOnce`) has a fixed time, and needs no clock.
 */
export function clockOf({ name: { text }, at }: Call, isOnce: boolean, isBare: boolean): Expression | undefined {
  if (!CASTS.has(text) || text === (isBare ? "NOW" : "LOCALTIMESTAMP")) return undefined;
  const now = isOnce ? callOf("NOW", [], at) : { ...reference, at };
  return CASTS.get(text) ? cast(now, CASTS.get(text)!) : now;
}

const usesClock = (node: Expression) => columnsIn([node]).some((column) => idOf(column) === CLOCK.id);

const MIRRORED: Partial<Record<ComparisonOperator, ComparisonOperator>> = {
  "<": ">",
  "<=": ">=",
  ">": "<",
  ">=": "<=",
};

type Remember = (key: string, plan: () => { expression: Expression; derived: Derived }) => Expression;

/**
 * Replaces each use of the current time with a column of a `clock` node. `remember` plans an expression once, and returns
 * its column.
 * @throws SqlError for a value that would change all the time
 */
export function withoutClock(root: Expression, columns: Columns, remember: Remember): Expression {
  if (!usesClock(root)) return root;
  const isTime = (node: Expression) =>
    usesClock(node) &&
    descendantsOf(node).every(
      (each) => each.kind !== "window" && (each.kind !== "column" || idOf(each) === CLOCK.id),
    ) &&
    aggregatesIn([node], columns.context.functions).length === 0;

  const visit = (node: Expression): Expression | undefined => {
    if (!usesClock(node)) return node;
    if (isTime(node) && isCoarse(node, columns)) return remember(idOf(node), () => planned(node, undefined, columns));
    if (node.kind === "between") {
      const { operand, low, high, negated, at } = node;
      const within = rewrite(logical("AND", comparison(operand, ">=", low), comparison(operand, "<=", high)), visit);
      return negated ? { kind: "not", operand: within, at } : within;
    }
    if (node.kind === "comparison") {
      const mirrored = {
        ...node,
        left: node.right,
        operator: MIRRORED[node.operator] ?? node.operator,
        right: node.left,
      };
      for (const { left, operator, right } of [node, mirrored]) {
        if (isTime(right) && !usesClock(left))
          return remember(idOf(node), () => planned(node, { by: left, bound: right }, columns));
        // `now() - placed < interval` is `placed > now() - interval`.
        if (left.kind === "arithmetic" && left.operator === "-" && right.kind === "interval" && right.months === 0) {
          if (isTime(left.left) && !usesClock(left.right))
            return visit(comparison(left.right, MIRRORED[operator] ?? operator, { ...left, right }));
          if (isTime(left.right) && !usesClock(left.left))
            return visit(comparison(left.left, operator, { ...left, operator: "+", left: left.right, right }));
        }
      }
    }
    if (node.kind !== "column") return undefined;
    throw notInViews(
      "NOW in a value, which would change all the time",
      node.at,
      "Compare a column with it, use CURRENT_DATE or DATE_TRUNC, or compute the value in the query that reads the view.",
    );
  };
  return rewrite(root, visit);
}

/** Whether an expression of the time changes at most once a minute. */
function isCoarse(node: Expression, { typeOf }: Columns): boolean {
  if (["DATE", "BOOLEAN"].includes(typeOf(node).kind)) return true;
  if (node.kind !== "call") return false;
  const text = node.args.find((each) => each.kind === "literal")?.value;
  if (typeof text !== "string") return false;
  if (node.name.text === "TO_CHAR") return !/SS|[MU]S/i.test(text);
  return /^(?:DATE_TRUNC|DATE_PART|EXTRACT)$/.test(node.name.text) && !/second|epoch/i.test(text);
}

function planned(node: Expression, compared: Record<"by" | "bound", Expression> | undefined, columns: Columns) {
  const column = columns.computed("AT_THIS_TIME", node, compared ? Types.BOOLEAN : undefined);
  const attach: Derived["attach"] = (from, lift) => {
    const expression = lift(node);
    columns.typeOf(expression);
    const by = compared && lift(compared.by);
    const isMs = by && isTimeColumn(by) && columns.typeOf(compared.bound).kind !== "BIGINT";
    const pair = by && equalityOf(isMs ? cast(by, "TIMESTAMP") : by, compared.bound, columns).pair;
    return { kind: "clock", from, column: { ...column, expression }, range: pair && { by: pair[0], bound: pair[1] } };
  };
  return { expression: column.reference, derived: { columns: [column], needs: compared ? [compared.by] : [], attach } };
}
