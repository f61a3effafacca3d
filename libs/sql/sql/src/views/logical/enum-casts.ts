// PostgreSQL prints a label of an enum with its type, as in `'G'::rating`. Change events have the labels of an enum but not its
// name, so such a literal takes the type of a column that has the label.
import type { DataType } from "@moldau/rows";
import { childrenOf, type Expression, isUnknownType, mapChildren } from "../../syntax";
import { literal } from "./build";
import type { Columns } from "./columns";

/**
 * Returns the literal that a cast to an enum stands for, or any other node as it is. `candidates` supplies the types that it can
 * have. If these include several enums with the label, their orders may differ, so the cast remains and is rejected later.
 */
export function withEnumType(
  node: Expression,
  candidates: () => readonly DataType[],
  { context }: Columns,
): Expression {
  if (node.kind !== "cast" || node.operand.kind !== "literal" || !isUnknownType(node.type, context.types)) return node;
  const { value, text } = node.operand;
  const hasLabel = (type: DataType) => "labels" in type && type.labels?.includes(value as string);
  const enums = new Map(
    candidates().flatMap((type) => (hasLabel(type) ? [[JSON.stringify(type), type] as const] : [])),
  );
  const [type, other] = enums.values();
  return type && !other ? literal(type, value, node.at, text) : node;
}

/** Gives the casts in a resolved comparison the enum of the column that they are compared with. */
export function withComparedEnums(node: Expression, columns: Columns): Expression {
  if (node.kind !== "comparison" && node.kind !== "in" && node.kind !== "case") return node;
  const operands = node.kind === "case" ? [node.operand, ...node.branches.map(({ when }) => when)] : childrenOf(node);
  const types = () => operands.flatMap((each) => (each?.kind === "column" ? columns.typeOf(each) : []));
  return mapChildren(node, (child) => (operands.includes(child) ? withEnumType(child, types, columns) : child));
}
