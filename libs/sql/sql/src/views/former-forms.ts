// Decides whether a server of release 0.5 can run a view. All servers read one command topic, and a server stops at a
// command version that it does not know. So a view gets the newer version only if it needs it. "Former" means that release
// 0.5 supports a construct, and "later" that it does not. Both checks list the former constructs, so a new one counts as
// later by default. The compiler reports other later forms through `onLaterForm`.

import { containsType, type DataType } from "@moldau/rows";
import type { FunctionRegistry } from "../functions";
import { standardFunction } from "../functions/standard";
import { descendantsOf, type Expression, type TableExpression, type ViewQuery, type ViewSelect } from "../syntax";
import { meaningOf } from "../values/meanings";
import { needsAllRows } from "./functions/over-rows";
import { nodesOf, TOP_ROWS_MAX, type ViewNode } from "./logical/nodes";

const FORMER_JOINS = new Set<TableExpression["kind"]>(["INNER", "LEFT", "RIGHT", "CROSS"]);
const FORMER_EXPRESSIONS = new Set<Expression["kind"]>([
  ...(["literal", "column", "parameter", "lambda", "timeUnit", "interval", "call", "field", "subscript"] as const),
  ...(["sign", "arithmetic", "comparison", "between", "in", "like", "isNull", "not", "logical", "case"] as const),
  ...(["cast", "atTimeZone", "array", "map", "struct"] as const),
]);
/** The compiler implements these itself. */
const LATER_CALLS = /^(?:DATE|COMPARABLE_TEXT)$/;

/** Whether release 0.5 parses the canonical text of the query, and knows its functions. */
export function hasFormerSyntax(root: ViewQuery, functions: FunctionRegistry): boolean {
  const isFormerNode = (node: Expression): boolean => {
    if (node.kind !== "call") return FORMER_EXPRESSIONS.has(node.kind);
    if (node.orderBy || needsAllRows(node, functions)) return false;
    const { text: name } = node.name;
    return functions.find(name) !== undefined || !(standardFunction(name) || LATER_CALLS.test(name));
  };
  const areFormer = (expressions: readonly (Expression | undefined)[]): boolean =>
    expressions.every((each) => each === undefined || descendantsOf(each).every(isFormerNode));

  const isFormerItem = (item: Expression): boolean => {
    if (item.kind !== "window") return areFormer([item]);
    const { call, frame, partitionBy, orderBy } = item;
    const isNumbering = call.name.text === "ROW_NUMBER" && !call.filter && !frame && orderBy.length > 0;
    return isNumbering && areFormer([...partitionBy, ...orderBy.map(({ expression }) => expression)]);
  };

  const isFormerTable = (table: TableExpression): boolean => {
    if (table.kind === "function") return false;
    if (table.kind !== "name" && table.kind !== "subquery") {
      const { kind, using, on, left, right } = table;
      return FORMER_JOINS.has(kind) && !using && areFormer([on]) && [left, right].every(isFormerTable);
    }
    return table.kind === "name" || isFormerQuery(table.query);
  };

  const isFormerSelect = ({ distinctOn, items, from, where, groupBy, having }: ViewSelect): boolean => {
    const selected = items.flatMap((item) => (item.kind === "expression" ? item.expression : []));
    if (distinctOn.length > 0 || from.length === 0) return false;
    if (selected.filter(({ kind }) => kind === "window").length > 1) return false;
    return selected.every(isFormerItem) && areFormer([where, ...groupBy, having]) && from.every(isFormerTable);
  };

  const isFormerQuery = ({ common, operator, terms, orderBy, limit, offset }: ViewQuery): boolean =>
    operator === "UNION ALL" &&
    offset === undefined &&
    // Release 0.5 has ORDER BY and LIMIT only together.
    orderBy.length > 0 === (limit !== undefined) &&
    areFormer(orderBy.map(({ expression }) => expression)) &&
    common.every(({ query }) => isFormerQuery(query)) &&
    terms.every((term) => (term.kind === "select" ? isFormerSelect(term) : isFormerQuery(term)));

  return isFormerQuery(root);
}

const isCitext = (type: DataType) => meaningOf(type) === "citext";

/** Whether release 0.5 has all steps of the plan. It orders a `citext` as text, also within an array. */
export function hasFormerSteps(root: ViewNode, typeOf: (expression: Expression) => DataType): boolean {
  return nodesOf(root).every((node) => {
    switch (node.kind) {
      case "read": {
        // A capture can replace the keys of its table, and writes intervals as text.
        const isOfCapture = node.source.changeFormat?.keySinceMs !== undefined;
        return !isOfCapture && !node.columns.some(({ type }) => !isCitext(type) && containsType(type, isCitext));
      }
      case "top":
        return node.limit <= TOP_ROWS_MAX && !node.orderBy.some(({ expression }) => isCitext(typeOf(expression)));
      default:
        return ["filter", "project", "union", "join", "aggregate"].includes(node.kind);
    }
  });
}
