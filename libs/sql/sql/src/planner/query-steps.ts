// Adds the steps of a logical plan to a topology, and compiles its expressions.
import type { Row } from "@moldau/rows";
import { columnsIn, idOf } from "../analysis/inputs";
import { checkKeyType } from "../catalog";
import type { Expression } from "../syntax";
import { aggregate } from "./aggregate-steps";
import { filterRows, type Flow, mapRows, type Planning, type StreamFlow } from "./flow";
import { join } from "./join-steps";
import { type ExpandNode, keyIdsOf, type PlanNode, type RekeyNode } from "./logical/nodes";
import { expansion } from "./projection";
import { readSource, toTable } from "./read-source";
import { type Key, keyRowOf } from "./record-rows";
import { repartition } from "./repartition-steps";

/** @throws SqlError if an expression is invalid */
export function querySteps(planning: Planning, node: PlanNode): Flow {
  if (node.kind === "read") return readSource(planning, node);
  if (node.kind !== "join") return stepOf(planning, querySteps(planning, node.from), node);
  const [left, right] = [joinSide(planning, node.left), joinSide(planning, node.right)];
  return join(planning, left(), right(), node);
}

/**
 * Adds the steps of a join's input, except for its final repartition and table steps, which the returned function adds. Task
 * ids follow the order of steps, and stored queries expect both sources to be read before either is repartitioned.
 */
function joinSide(planning: Planning, node: PlanNode): () => Flow {
  if (node.kind === "repartition" || node.kind === "table") {
    const input = joinSide(planning, node.from);
    return () => stepOf(planning, input(), node);
  }
  const flow = querySteps(planning, node);
  return () => flow;
}

function stepOf(planning: Planning, flow: Flow, node: Extract<PlanNode, { from: PlanNode }>): Flow {
  switch (node.kind) {
    case "filter":
      return filterRows(flow, planning.compiler(flow).predicate(node.condition));
    case "repartition":
      return repartition(planning, flow, node);
    case "table":
      return toTable(planning, flow as StreamFlow, node);
    case "keyColumn": {
      const layout = [...flow.layout, { id: idOf(node.column), type: flow.keying.types[0]! }];
      return mapRows(flow, layout, (row, key) => [...row, keyRowOf(key)?.[0] ?? null]);
    }
    case "rekey":
      return rekey(planning, flow as StreamFlow, node);
    case "expand":
      return expanded(planning, flow as StreamFlow, node);
    case "aggregate":
      return aggregate(planning, flow, node);
  }
}

function expanded(planning: Planning, flow: StreamFlow, { calls }: ExpandNode): StreamFlow {
  const { fanOut } = planning;
  const compiler = planning.compiler(flow);
  const { layout, expand } = expansion(compiler, calls, fanOut.rowsMax);
  // The later steps run within `forward`, so all rows of a record share one budget.
  const stream = flow.stream.processValues<Row | null>((step) => ({
    process: compiler.budget.perCall(({ value: row }: { readonly value: Row | null }) => {
      const rows = row ? expand(row) : [];
      if (flow.isCounted) fanOut.add(rows.length);
      // A step reports its own failure, and `forward` returns.
      for (const value of rows) if (!compiler.budget.isExhausted) step.forward({ value });
    }),
  }));
  return { ...flow, layout, stream };
}

/** PARTITION BY. It only replaces the key, because writing to the sink's topic moves the record to its partition. */
function rekey(planning: Planning, flow: StreamFlow, { by, from }: RekeyNode): StreamFlow {
  const compiler = planning.compiler(flow);
  const keys = by.map((expression) => compiler.value(expression));
  for (const [index, key] of keys.entries()) checkKeyType(key, by[index]!.at);
  const keyOf = compiler.row(keys);
  // A record without a value still has the parts of the new key that follow from its old key.
  const keyIds = keyIdsOf(from);
  const keyIndexOf = (id: string) => keyIds.findIndex((ids) => ids.includes(id));
  const keyIndexes = flow.layout.map(({ id }) => keyIndexOf(id));
  const usesOnlyKey = (expression: Expression) =>
    columnsIn([expression]).every((column) => keyIndexOf(idOf(column)) >= 0);
  const keyOfKey = compiler.row(keys.map((key, index) => (usesOnlyKey(by[index]!) ? key : { evaluate: () => null })));
  const select = (key: Key, row: Row | null): Key =>
    row ? keyOf(row) : keyOfKey(keyIndexes.map((index) => keyRowOf(key)?.[index] ?? null));
  return {
    ...flow,
    stream: flow.stream.selectKey(keys.length === 0 ? () => null : select),
    keying: planning.internalKeying(keys.map(({ type }) => type)),
  };
}
