// Aggregates the rows of a stream before the repartition topic too, if that cannot change a result. Stored queries depend on this choice,
// so a longer list of functions needs a new plan version.
import type { DataType } from "@moldau/rows";
import type { Call, Expression } from "../../syntax";
import { firstSourceOf, mapInputs, type PlanNode } from "./nodes";

type TypeOf = (expression: Expression) => DataType | undefined;

/** Whether the result depends on neither the order nor the grouping of rows. A sum of DOUBLE rounds, and one of DECIMAL can overflow. */
function isCombinable({ name, args, distinct }: Call, typeOf: TypeOf): boolean {
  if (distinct) return false;
  if (name.text !== "SUM") return ["COUNT", "MIN", "MAX"].includes(name.text);
  const kind = args[0] && typeOf(args[0])?.kind;
  return kind === "INTEGER" || kind === "BIGINT";
}

/**
 * Marks an aggregate to send partial states instead of rows where that is safe. Otherwise, one that depends on the order of
 * rows has them merged by timestamp.
 */
export function combineAggregates(node: PlanNode, typeOf: TypeOf): PlanNode {
  if (node.kind !== "aggregate") return mapInputs(node, (input) => combineAggregates(input, typeOf));
  const canCombine =
    node.sends === "rows" &&
    firstSourceOf(node).kind === "STREAM" &&
    node.calls.every((call) => isCombinable(call, typeOf));
  if (canCombine) return { ...node, sends: "states" };
  // Offsets do not order the rows of a group that come from several partitions.
  return { ...node, isMerged: node.calls.some(({ name }) => /^(?:EARLIEST|LATEST)_BY_OFFSET$/.test(name.text)) };
}
