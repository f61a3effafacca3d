// A repartition topic gathers the rows of a table's key, but cannot order those that arrive late from another partition.
import type { PlanChoices } from "../../catalog";
import { mapInputs, type PlanNode } from "./nodes";

/** An earlier plan has no store for origins, so it reports any key that is in two partitions. */
export function watchOrigins(node: PlanNode, choices: PlanChoices): PlanNode {
  if (node.kind !== "repartition" || node.carries !== "table" || node.by || node.from.kind !== "read")
    return mapInputs(node, (input) => watchOrigins(input, choices));
  return choices.version >= 3
    ? { ...node, hasOrigins: true }
    : { ...node, from: { ...node.from, check: "onePartition" } };
}
