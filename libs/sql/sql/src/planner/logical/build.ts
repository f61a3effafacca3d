// The first stage of planning. It turns an analyzed query into a tree of plan nodes, in the order of SQL's clauses: FROM,
// JOIN, WHERE, PARTITION BY, table functions, GROUP BY and HAVING. This stage ignores partitions. `planQuery` then rewrites
// the tree: it moves filters, adds the repartition topics that joins and aggregates need, and removes unused columns.

import type { Analysis } from "../../analysis/analyze";
import { idOf, type Input } from "../../analysis/inputs";
import type { PlanChoices } from "../../catalog";
import type { Expression } from "../../syntax";
import { compareIds } from "../layout";
import { isKeyedBy, type PlanNode } from "./nodes";

/**
 * Builds the initial plan, and returns its last step. `choices` are the planning decisions that are stored with a persistent
 * query. Pull and push queries have none.
 */
export function buildPlan(analysis: Analysis, choices: PlanChoices | undefined): PlanNode {
  const isPersistent = choices !== undefined;
  const { inputs, joins, where, partitionBy, tableFunctions, groupBy, aggregates, having, query } = analysis;
  // Joins, filters and aggregates of a table need the previous row of a key. A persistent query also serves pull queries
  // from its stores.
  const needsStore = isPersistent || inputs.length > 1 || where !== undefined || groupBy !== undefined;
  const read = (input: Input): PlanNode => {
    const from: PlanNode = { kind: "read", input, needsKey: true };
    const store = needsStore ? `source-${inputs.indexOf(input) + 1}` : undefined;
    return input.source.kind === "TABLE" ? { kind: "table", from, store } : from;
  };

  let node = read(inputs[0]!);
  for (const [index, step] of joins.steps.entries()) {
    node = { kind: "join", left: node, right: read(step.input), step, name: `join-${index + 1}`, earlyConditions: [] };
  }
  if (joins.syntheticKey) node = { kind: "keyColumn", from: node, column: joins.syntheticKey };
  node = filtered(node, where);
  if (partitionBy && !isKeyedBy(node, partitionBy)) node = { kind: "rekey", from: node, by: partitionBy };
  if (tableFunctions.length > 0) node = { kind: "expand", from: node, calls: tableFunctions };
  if (!groupBy) return node;
  // The calls are sorted, so that the stored states do not depend on the order of the select list.
  const calls = aggregates.toSorted((a, b) => compareIds({ id: idOf(a) }, { id: idOf(b) }));
  const { window, emit } = query;
  // A persistent query from before plan version 4 must keep the layout of its stores, so it gets no separate store for
  // distinct values, no exact sums of doubles, and no slices for hopping windows.
  const usesOptimizedState = !choices || choices.version >= 4;
  const aggregate: PlanNode = {
    kind: "aggregate",
    from: node,
    groupBy,
    calls,
    window,
    isFinal: emit === "FINAL",
    sends: "rows", // Later rewrites may send partial aggregates through the repartition topic instead, or need no topic.
    usesOptimizedState,
    groupsNulls: analysis.groupsNulls,
  };
  return filtered(aggregate, having);
}

export function filtered(from: PlanNode, condition: Expression | undefined): PlanNode {
  return condition ? { kind: "filter", from, condition } : from;
}
