// AGE returns years, months and days, and no value here can hold months. Its uses are therefore replaced with functions of its
// arguments.
import { DAY_MS } from "@moldau/rows";
import type { FunctionRegistry } from "../../functions";
import { DAYS_OF_MONTH } from "../../functions/standard/age";
import {
  type Call,
  callOf,
  childrenOf,
  type Expression,
  mapChildren,
  parseType,
  SqlError,
  standardIntervalOf,
} from "../../syntax";
import { integer } from "./build";

/** An operator's own function named AGE takes precedence. */
export function isAge(
  node: Expression | undefined,
  functions: FunctionRegistry,
): node is Call & { name: { text: "AGE" } } {
  return node?.kind === "call" && node.name.text === "AGE" && !functions.find("AGE");
}

/** The children of `node` are already replaced. It changes if it is an age, takes a part of one, or compares one. @throws SqlError */
export function withAgeParts(node: Expression, functions: FunctionRegistry): Expression {
  const { at } = node;
  const cast = (operand: Expression, type: string): Expression => ({
    kind: "cast",
    operand,
    type: parseType(type),
    at,
  });
  if (isAge(node, functions)) return mapChildren(node, (time) => cast(time, "TIMESTAMP(6)"));
  if (node.kind === "call" && /^(?:EXTRACT|DATE_PART)$/.test(node.name.text) && node.args.length === 2) {
    const [unit, age] = node.args;
    if (!isAge(age, functions)) return node;
    const part = callOf("AGE_PART", [unit!, ...age.args], at);
    return node.name.text === "EXTRACT" ? part : cast(part, "DOUBLE");
  }
  if (node.kind !== "comparison" && node.kind !== "between") return node;
  const operands = childrenOf(node);
  if (!operands.some((each) => isAge(each, functions))) return node;
  return mapChildren(node, (each) => {
    if (isAge(each, functions)) return callOf("AGE_MILLISECONDS", each.args, at);
    const length = lengthOf(each);
    if (length.kind === "interval") return integer(length.months * DAYS_OF_MONTH * DAY_MS + length.ms, at);
    throw new SqlError("AGE can only be compared with another AGE, or with the literal of an interval.", length.at);
  });
}

function lengthOf(node: Expression): Expression {
  return node.kind === "literal" && typeof node.value === "string" ? standardIntervalOf(node.value, node.at) : node;
}
