// Moves the parts of WHERE that concern one stream before the joins, and so before their repartition topics and stores.
// A table stores all its rows, because CREATE OR REPLACE may change the condition. A side of an outer join of streams is not filtered
// either: its records close the windows in which others wait for a partner.
import type { Analysis } from "../../analysis/analyze";
import { type Input, onlyInputOf } from "../../analysis/inputs";
import type { Expression } from "../../syntax";
import { filtered } from "./build";
import { mapInputs, type PlanNode } from "./nodes";

export function pushFilters(root: PlanNode, { where, inputs, joins: { steps } }: Analysis): PlanNode {
  if (!where || steps.length === 0) return root;
  const canMove = (input: Input) =>
    input.source.kind === "STREAM" &&
    steps.every(({ kind, method }) => kind === "INNER" || (method === "streamTable" && input === inputs[0]));
  const parts = (where.kind === "logical" && where.operator === "AND" ? where.operands : [where]).map((part) => {
    const input = onlyInputOf(part, inputs);
    return { part, place: input && canMove(input) ? input : undefined };
  });
  const conditionAt = (input: Input | undefined): Expression | undefined => {
    const operands = parts.filter(({ place }) => place === input).map(({ part }) => part);
    return operands.length <= 1 ? operands[0] : { kind: "logical", operator: "AND", operands, at: where.at };
  };
  const earlyConditions = inputs.flatMap((input) => conditionAt(input) ?? []);

  const visit = (node: PlanNode): PlanNode => {
    if (node.kind === "read") return filtered(node, conditionAt(node.input));
    if (node.kind === "filter" && node.condition === where) return filtered(visit(node.from), conditionAt(undefined));
    return mapInputs(node.kind === "join" ? { ...node, earlyConditions } : node, visit);
  };
  return visit(root);
}
