// Places the conditions of ON and WHERE, and orders inner joins so that each has an equality.
import { type DataType, formatType, isReal, Types, typesEqual, withMicros } from "@moldau/rows";
import { columnsIn, idOf } from "../../analysis/inputs";
import { checkKeyType } from "../../catalog";
import { type Expression, parseType, quoteName, SqlError } from "../../syntax";
import { comparableType, typeName } from "../../values/common-type";
import { paddingOf } from "../../values/database-types";
import { hasLooseEquality, meaningOf, rejectAsText } from "../../values/meanings";
import { holdsTimes } from "../../values/time-text";
import type { Columns } from "./columns";
import { coversKey, type NodeOf, outputOf, uniqueKeysOf, type ViewNode } from "./nodes";

function operandsOf(node: Expression, operator: "AND" | "OR"): Expression[] {
  return node.kind === "logical" && node.operator === operator
    ? node.operands.flatMap((each) => operandsOf(each, operator))
    : [node];
}

/**
 * Splits a condition at AND. It adds the parts that all alternatives of an OR share, because one can be the equality of a
 * join.
 */
export function conjunctsOf(condition: Expression | undefined): Expression[] {
  return (condition ? operandsOf(condition, "AND") : []).flatMap((part) => {
    const [first, ...others] = operandsOf(part, "OR").map((each) => operandsOf(each, "AND"));
    const ids = others.map((parts) => new Set(parts.map(idOf)));
    return [...(others.length > 0 ? first!.filter((each) => ids.every((set) => set.has(idOf(each)))) : []), part];
  });
}

export function allOf(operands: readonly Expression[]): Expression | undefined {
  return operands.length > 1 ? { kind: "logical", operator: "AND", operands, at: operands[0]!.at } : operands[0];
}

/** Whether an expression needs only the columns of these nodes. */
export function within(...nodes: readonly ViewNode[]): (expression: Expression) => boolean {
  const ids = new Set(nodes.flatMap(outputOf).map(({ id }) => id));
  return (expression) => columnsIn([expression]).every((column) => ids.has(idOf(column)));
}

/** Applies each condition before the stores of joins, if that changes no result. */
export function filtered(node: ViewNode, conditions: readonly Expression[]): ViewNode {
  if (conditions.length === 0) return node;
  if (node.kind === "expand") {
    const before = conditions.filter(within(node.from));
    const from = { ...node, from: filtered(node.from, before) };
    const condition = allOf(conditions.filter((each) => !before.includes(each)));
    return condition ? { kind: "filter", from, condition } : from;
  }
  if (node.kind !== "join" || node.isFull)
    return { kind: "filter", from: conditions.reduce(withLimit, node), condition: allOf(conditions)! };
  const ofLeft = conditions.filter(within(node.left));
  const ofRight = node.isLeft ? [] : conditions.filter(within(node.right));
  const from = { ...node, left: filtered(node.left, ofLeft), right: filtered(node.right, ofRight) };
  const condition = allOf(conditions.filter((each) => !ofLeft.includes(each) && !ofRight.includes(each)));
  return condition ? { kind: "filter", from, condition } : from;
}

/** A condition such as `place <= 3` tells ROW_NUMBER how many rows it has to number. */
function withLimit(root: ViewNode, condition: Expression): ViewNode {
  const bound = upperBoundOf(condition);
  if (!bound) return root;
  const visit = (node: ViewNode, id: string): ViewNode => {
    if (node.kind === "top") return node.rank?.id === id ? { ...node, limit: Math.min(node.limit, bound.limit) } : node;
    if (node.kind === "filter") return { ...node, from: visit(node.from, id) };
    if (node.kind !== "project") return node;
    const column = node.columns.find((each) => each.id === id);
    return column ? { ...node, from: visit(node.from, idOf(column.expression)) } : node;
  };
  return visit(root, bound.id);
}

function upperBoundOf(node: Expression): { id: string; limit: number } | undefined {
  const bound = (column: Expression, value: Expression, isExcluded: boolean) =>
    value.kind === "literal" && value.type?.kind === "INTEGER"
      ? { id: idOf(column), limit: (value.value as number) - Number(isExcluded) }
      : undefined;
  if (node.kind === "between") return node.negated ? undefined : bound(node.operand, node.high, false);
  if (node.kind !== "comparison") return undefined;
  const { left, operator, right } = node;
  if (operator === "=") return bound(left, right, false) ?? bound(right, left, false);
  if (operator === "<" || operator === "<=") return bound(left, right, operator === "<");
  return operator === ">" || operator === ">=" ? bound(right, left, operator === ">") : undefined;
}

/** The type to which `converted` brings two columns. A cast of text to a time keeps microseconds. */
export function widerType(a: DataType, b: DataType): DataType | undefined {
  const type = comparableType(a, b);
  return type && (a.kind === "STRING" || b.kind === "STRING") ? withMicros(type) : type;
}

/**
 * Casts the operand unless it already has the type. INTEGER is not cast to BIGINT: the values are the same, and a cast would
 * hide a key.
 */
export function converted(operand: Expression, from: DataType | undefined, to: DataType): Expression {
  const removesPadding = from && paddingOf(from) && !paddingOf(to);
  const isSame = from && typesEqual(from, to) && !removesPadding;
  if (isSame || (from?.kind === "INTEGER" && to.kind === "BIGINT")) return operand;
  return { kind: "cast", operand, type: parseType(isReal(to) ? "REAL" : formatType(to, quoteName)), at: operand.at };
}

/** Brings the sides of an equality to one representation. Unless it is exact, the equality must be checked too. */
export function equalityOf(left: Expression, right: Expression, { typeOf, comparable }: Columns) {
  const [a, b] = [typeOf(left), typeOf(right)];
  if (meaningOf(a) && meaningOf(a) === meaningOf(b))
    return { pair: [comparable(left), comparable(right)] as const, isExact: true };
  for (const type of [a, b]) rejectAsText(type, left.at);
  // Times in text meet by their microseconds, and the condition then compares all digits.
  const areTimes = holdsTimes(a) && holdsTimes(b);
  const wider = widerType(a, b);
  if (!wider) throw new SqlError(`Cannot compare ${typeName(a)} to ${typeName(b)}. Use CAST.`, left.at);
  const unpaddedType = paddingOf(wider) === "mixed" ? Types.STRING : wider;
  const type = areTimes ? Types.MICRO_TIMESTAMP : unpaddedType;
  checkKeyType({ type }, left.at);
  // A cast also removes the meaning of a text that is compared with plain text.
  const side = (operand: Expression, from: DataType) =>
    converted(operand, hasLooseEquality(from) ? undefined : from, type);
  return { pair: [side(left, a), side(right, b)] as const, isExact: !areTimes };
}

function joinOf(
  sides: Pick<NodeOf<"join">, "left" | "right" | "isLeft" | "isFull">,
  conditions: readonly Expression[],
  columns: Columns,
): NodeOf<"join"> {
  const [isLeft, isRight] = [within(sides.left), within(sides.right)];
  const equalities: NodeOf<"join">["equalities"][number][] = [];
  const others = conditions.filter((node) => {
    if (node.kind !== "comparison" || node.operator !== "=" || isLeft(node) || isRight(node)) return true;
    const [left, right] = isLeft(node.left) ? [node.left, node.right] : [node.right, node.left];
    if (!isLeft(left) || !isRight(right)) return true;
    const { pair, isExact } = equalityOf(left, right, columns);
    equalities.push(pair);
    return !isExact;
  });
  return { kind: "join", ...sides, equalities, condition: allOf(others) };
}

/** Without an equality, every row has to meet every other, which is cheap only for a side with one row. */
function isCheap({ left, right, equalities }: NodeOf<"join">): boolean {
  return equalities.length > 0 || [left, right].some((side) => coversKey([], uniqueKeysOf(side)));
}

function withWarning(join: NodeOf<"join">, { context: { environment } }: Columns): NodeOf<"join"> {
  if (isCheap(join)) return join;
  if (environment.startMs === undefined)
    environment.warn?.(
      "A join has no equality between its sides, so one task compares each changed row with all rows of the other side. Keep both sides small.",
    );
  return join;
}

export function outerJoin(
  { left, right, isFull }: Pick<NodeOf<"join">, "left" | "right" | "isFull">,
  conditions: readonly Expression[],
  columns: Columns,
): ViewNode {
  const isOfRight = isFull ? () => false : within(right);
  const join = joinOf(
    { left, right: filtered(right, conditions.filter(isOfRight)), isLeft: true, isFull },
    conditions.filter((each) => !isOfRight(each)),
    columns,
  );
  return withWarning(join, columns);
}

/** Keeps the written order where it can, but prefers an input whose key is compared, because that multiplies no rows. */
export function innerJoins(inputs: readonly ViewNode[], conditions: readonly Expression[], columns: Columns): ViewNode {
  let unplaced = conditions;
  const take = (...nodes: ViewNode[]): Expression[] => {
    const applies = within(...nodes);
    const taken = unplaced.filter(applies);
    unplaced = unplaced.filter((each) => !applies(each));
    return taken;
  };
  const remaining = inputs.map((input) => filtered(input, take(input)));
  let left = remaining.shift()!;
  while (remaining.length > 0) {
    const joins = remaining.map((right) =>
      joinOf({ left, right, isLeft: false }, unplaced.filter(within(left, right)), columns),
    );
    const keyed = joins.filter(({ equalities }) => equalities.length > 0);
    const isOnUniqueKey = ({ equalities, right }: NodeOf<"join">) =>
      coversKey(
        equalities.map(([, ofRight]) => ofRight),
        uniqueKeysOf(right),
      );
    const join = keyed.find(isOnUniqueKey) ?? keyed[0] ?? joins.find(isCheap) ?? withWarning(joins[0]!, columns);
    remaining.splice(joins.indexOf(join), 1);
    take(join);
    left = join;
  }
  return left;
}
