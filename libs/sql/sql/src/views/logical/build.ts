// The expressions that the planner writes itself.
import { type DataType, Types, type Value } from "@moldau/rows";
import type { ComparisonOperator, Expression, Span } from "../../syntax";

export function literal(
  type: DataType | null,
  value: Value,
  at: Span,
  text = JSON.stringify(value).toUpperCase(),
): Expression {
  return { kind: "literal", type, value, text, at };
}

export const integer = (value: number, at: Span) => literal(Types.BIGINT, value, at);
export const boolean = (value: boolean, at: Span) => literal(Types.BOOLEAN, value, at);

export function comparison(left: Expression, operator: ComparisonOperator, right: Expression): Expression {
  return { kind: "comparison", operator, left, right, at: left.at };
}

export function logical(operator: "AND" | "OR", ...operands: Expression[]): Expression {
  return operands.length > 1 ? { kind: "logical", operator, operands, at: operands[0]!.at } : operands[0]!;
}

export function isNull(operand: Expression, negated = false): Expression {
  return { kind: "isNull", negated, operand, at: operand.at };
}
