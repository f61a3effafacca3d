// The lines of a view's plan in EXPLAIN.
import { idOf } from "../../analysis/inputs";
import type { PlanLine } from "../../planner/logical/format";
import { quoteName } from "../../syntax";
import { type Computed, inputsOf, type ViewNode } from "./nodes";

const clause = (word: string, parts: readonly string[], separator = ", ") =>
  parts.length > 0 ? `${word} ${parts.join(separator)}` : "";
const definitionOf = ({ id, expression }: Computed) => (idOf(expression) === id ? id : `${idOf(expression)} AS ${id}`);

function textOf(node: ViewNode): string {
  switch (node.kind) {
    case "read":
      return `Read ${quoteName(node.source.name)} [topic ${node.source.topic}${clause(
        "; columns",
        node.columns.map(({ id }) => id),
      )}]`;
    case "unit":
      return "One row";
    case "window":
      return `Window ${node.calls.map(definitionOf).join(", ")}`;
    case "expand":
      return `Expand ${node.calls.map(definitionOf).join(", ")}`;
    case "clock":
      return `As time passes, ${definitionOf(node.column)}`;
    case "filter":
      return `Filter ${idOf(node.condition)}`;
    case "project":
      return `Select ${node.columns.map(definitionOf).join(", ") || "no columns"}`;
    case "union":
      return "Union all";
    case "join": {
      if (node.threshold) return `Rows in order, while ${idOf(node.condition!)}`;
      const equalities = node.equalities.map((pair) => pair.map(idOf).join(" = "));
      const partialKind = node.isLeft ? "Left" : "Inner";
      const condition = node.condition ? ` [if ${idOf(node.condition)}]` : "";
      return `${node.isFull ? "Full" : partialKind} join${clause(" on", equalities, " AND ")}${condition}`;
    }
    case "aggregate":
      return `Aggregate${clause("", node.calls.map(definitionOf))}${clause(" by", node.keys.map(definitionOf))}`;
    case "top": {
      const order = node.orderBy.map(({ expression, descending }) => idOf(expression) + (descending ? " DESC" : ""));
      return `First ${node.limit}${clause(" by", order)}${clause(" for each", node.partitionBy.map(idOf))}`;
    }
  }
}

export function lineOf(node: ViewNode): PlanLine {
  return { text: textOf(node), inputs: inputsOf(node).map(lineOf) };
}
