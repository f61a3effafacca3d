// Limits what streams decode, send and store to the columns that later steps use. A table keeps all its columns, because CREATE OR REPLACE
// computes its results again from the store.
import { columnsIn, idOf } from "../../analysis/inputs";
import { childrenOf, type Expression } from "../../syntax";
import { type AggregateNode, type Columns, keyIdsOf, type PlanNode } from "./nodes";

function withColumnsOf(needed: Columns, expressions: readonly (Expression | undefined)[]): Columns {
  return new Set([...needed, ...columnsIn(expressions).map(idOf)]);
}

/** The columns, and the results of table functions, that the aggregate functions read. */
function argumentsOf({ calls, from }: AggregateNode): Columns {
  const computed = new Set(from.kind === "expand" ? from.calls.map(idOf) : []);
  const within = (node: Expression): Expression[] =>
    node.kind === "call" && computed.has(idOf(node)) ? [node] : childrenOf(node).flatMap(within);
  return withColumnsOf(new Set(calls.flatMap(within).map(idOf)), calls);
}

/**
 * Walks from the result toward the sources. `needed` and `needsKey` are what later steps use, and each node adds what it
 * reads itself.
 */
function prune(node: PlanNode, needed: Columns, needsKey: boolean): PlanNode {
  switch (node.kind) {
    case "read":
      return { ...node, columns: needed, needsKey };
    case "filter":
      return { ...node, from: prune(node.from, withColumnsOf(needed, [node.condition]), needsKey) };
    case "repartition": {
      const isTable = node.carries === "table";
      const from = prune(node.from, withColumnsOf(needed, [node.by]), isTable || !node.by);
      return isTable ? { ...node, from } : { ...node, from, columns: needed };
    }
    case "table":
      return { ...node, from: prune(node.from, needed, true) };
    case "join": {
      const { method, left, right } = node.step;
      if (method === "tables" || method === "foreignKey") {
        const inputs = withColumnsOf(needed, [left, right]);
        return { ...node, left: prune(node.left, inputs, true), right: prune(node.right, inputs, true) };
      }
      return {
        ...node,
        columns: needed,
        left: pruneLeft(node.left, needed, left),
        right: prune(node.right, needed, true),
      };
    }
    case "keyColumn":
      return { ...node, from: prune(node.from, needed, true) };
    case "rekey": {
      const keyIds = keyIdsOf(node.from).flat();
      const usesKey = columnsIn(node.by).some((column) => keyIds.includes(idOf(column)));
      return { ...node, from: prune(node.from, withColumnsOf(needed, node.by), usesKey) };
    }
    case "expand":
      return { ...node, from: prune(node.from, withColumnsOf(needed, node.calls), needsKey) };
    case "aggregate": {
      const from = prune(node.from, withColumnsOf(needed, [...node.groupBy, ...node.calls]), node.sends === "nothing");
      return { ...node, from, columns: argumentsOf(node) };
    }
  }
}

/**
 * Prunes the left input of a join. If that is an earlier join, its stores keep the columns of this condition, even if they
 * are its key.
 */
function pruneLeft(node: PlanNode, needed: Columns, condition: Expression): PlanNode {
  if (node.kind === "join") return prune(node, withColumnsOf(needed, [condition]), true);
  if (node.kind !== "repartition" || node.from.kind !== "join") return prune(node, needed, true);
  return { ...node, columns: needed, from: pruneLeft(node.from, needed, condition) };
}

/** `results` are the expressions that will be evaluated on the rows of `root`. */
export function pruneColumns(root: PlanNode, results: readonly Expression[]): PlanNode {
  return prune(root, withColumnsOf(new Set(), results), true);
}
