// ksqlDB's comparisons with NULL are false instead of NULL. A condition rejects the row in both cases, so the difference shows only
// where a comparison is negated, or is used as a value.
import type { Environment } from "../functions/definition";
import { DEPARTURES } from "../functions/departures";
import { childrenOf, type Expression, isConcatenationOperator } from "../syntax";
import { isTimeColumn } from "./times";

type Use = "condition" | "negated" | "value";

const OPPOSITES = { condition: "negated", negated: "condition", value: "value" } as const;

/** Warns of each comparison in the tree whose result would differ in standard SQL. `use` is how the result of `node` is used. */
export function warnOfNullComparisons(node: Expression, use: Use, environment: Environment): void {
  const { isStandard, warn } = environment;
  if (isStandard || warn === undefined) return;
  const visit = (child: Expression, childUse: Use) => warnOfNullComparisons(child, childUse, environment);
  const children = childrenOf(node);
  if (isTwoValued(node) && children.some(canBeNull)) {
    const effective = "negated" in node && node.negated ? OPPOSITES[use] : use;
    if (effective !== "condition") warn(effective === "value" ? DEPARTURES.comparedNull : DEPARTURES.negatedNull);
  }
  if (isConcatenationOperator(node) && children.some(canBeNull)) warn(DEPARTURES.concatenation);
  const conditions = new Set(conditionsOf(node));
  let inherited: typeof use = "value";
  if (node.kind === "logical") inherited = use;
  else if (node.kind === "not") inherited = OPPOSITES[use];
  for (const child of children) visit(child, conditions.has(child) ? "condition" : inherited);
}

/** Whether ksqlDB returns false for the node where standard SQL returns NULL. */
function isTwoValued(node: Expression): boolean {
  if (node.kind === "comparison") return !node.operator.startsWith("IS");
  return node.kind === "in" || node.kind === "between";
}

function canBeNull(node: Expression): boolean {
  if (node.kind === "literal") return node.value === null;
  return !isTimeColumn(node) && !(node.kind === "call" && node.name.text === "COUNT");
}

/** The children of which only TRUE matters. */
function conditionsOf(node: Expression): Expression[] {
  if (node.kind === "case") return node.operand ? [] : node.branches.map(({ when }) => when);
  if (node.kind === "call") return node.filter ? [node.filter] : [];
  const isTrueTest = node.kind === "comparison" && !isTwoValued(node) && node.right.kind === "literal";
  return isTrueTest && node.right.value === true ? [node.left] : [];
}
