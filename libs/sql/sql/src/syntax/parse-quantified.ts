// ANY and ALL, which apply a test to each element of an array or each row of a subquery.
import type { ComparisonOperator, Expression, TypeNode } from "./ast";
import type { Cursor } from "./cursor";
import { notInViews } from "./other-dialects";
import { negatedIf, parseSubquery, seesSubquery } from "./parse-expression-parts";
import { callOf } from "./standard-operators";
import { descendantsOf } from "./traverse";

type Parse = (cursor: Cursor) => Expression;

/** The tested operand is repeated for each element, so nested tests would multiply. */
const REPEATED_NODES_MAX = 5_000;

export function seesQuantifier(cursor: Cursor): boolean {
  return cursor.standard !== undefined && ["ANY", "SOME", "ALL"].some((word) => cursor.sees(word, "("));
}

/** A comparison with ANY or ALL. */
export function parseQuantified(
  cursor: Cursor,
  parse: Parse,
  operand: Expression,
  operator: ComparisonOperator,
): Expression {
  const [isAll, at] = [cursor.sees("ALL"), cursor.spanOf(cursor.token)];
  if (operator !== (isAll ? "<>" : "="))
    return parseEach(cursor, parse, (right) => ({ kind: "comparison", operator, left: operand, right, at }));
  cursor.advance();
  if (seesSubquery(cursor)) return negatedIf(isAll, parseSubquery(cursor, "IN", operand));
  const array = cursor.parenthesized(() => parse(cursor));
  if (array.kind === "array" && array.elements.length > 0)
    return { kind: "in", negated: isAll, operand, list: array.elements, at };
  return negatedIf(isAll, callOf("EQUALS_ANY", [operand, array], at));
}

/** Any other test with ANY or ALL. It is applied to each element of `ARRAY[…]`, and LIKE also to those of any other array. */
export function parseEach(cursor: Cursor, parse: Parse, test: (element: Expression) => Expression): Expression {
  const word = cursor.advance();
  const [isAll, at] = [word.value === "ALL", cursor.spanOf(word)];
  const rejection = () =>
    notInViews(`this test with ${word.value}`, at, "Write ARRAY[…], use EXISTS, or compare with MIN or MAX.");
  if (seesSubquery(cursor)) throw rejection();
  const array = cursor.parenthesized(() => parse(cursor));
  const operands = elementsOf(array).map(test);
  const [first, second] = operands;
  if (first && descendantsOf(first).length * operands.length <= REPEATED_NODES_MAX)
    return second ? { kind: "logical", operator: isAll ? "AND" : "OR", operands, at } : first;
  const like = test(array);
  if (like.kind !== "like") throw rejection();
  // ALL holds unless the opposite holds for any element.
  const name = `${like.negated === isAll ? "" : "NOT_"}${like.ignoresCase ? "ILIKE" : "LIKE"}_ANY`;
  return negatedIf(isAll, callOf(name, [like.operand, array], at));
}

/** The elements that are written out. PostgreSQL prints an array of `varchar` with a cast to `text[]`. */
function elementsOf(array: Expression): readonly Expression[] {
  if (array.kind === "array") return array.elements;
  if (array.kind !== "cast" || array.type.kind !== "ARRAY") return [];
  const type: TypeNode = array.type.element;
  return elementsOf(array.operand).map((operand) => ({ kind: "cast", operand, type, at: operand.at }));
}
