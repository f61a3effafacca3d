// The operators for the nodes of a plan.
import type { Row } from "@moldau/rows";
import type { QueryContext } from "../../planner/context";
import { Compiler } from "../../planner/layout";
import { checkElements } from "../../values/limits";
import { compileExpansion } from "../functions/sets";
import { type NodeOf, outputOf, type ViewNode } from "../logical/nodes";
import { aggregate } from "./aggregate";
import { clock } from "./clock";
import { join } from "./join";
import { type Emit, type Operator, projection } from "./operator";
import { threshold } from "./threshold";
import { top } from "./top";
import { window } from "./window";

/** @throws SqlError */
export function operatorOf(
  node: NodeOf<"join" | "aggregate" | "window" | "clock" | "top">,
  context: QueryContext,
): Operator {
  switch (node.kind) {
    case "join":
      return (node.threshold ? threshold : join)(node, context);
    case "aggregate":
      return aggregate(node, context);
    case "window":
      return window(node, context);
    case "clock":
      return clock(node, context);
    case "top":
      return top(node, context);
  }
}

/** An operator without state. A row is taken back by computing its results again. @throws SqlError */
export function rowOperatorOf(
  node: NodeOf<"filter" | "project" | "expand">,
  context: QueryContext,
): (emit: Emit) => Emit {
  const compiler = new Compiler(outputOf(node.from), context);
  switch (node.kind) {
    case "filter": {
      const matches = compiler.predicate(node.condition);
      return (emit) => (row, weight) => {
        if (matches(row)) emit(row, weight);
      };
    }
    case "project": {
      const project = projectionOf(node, compiler);
      return (emit) => (row, weight) => emit(project(row), weight);
    }
    case "expand": {
      const expansion = compileExpansion(node, compiler);
      const boundedRows = (row: Row): Row[] => {
        const rows: Row[] = [];
        for (const each of expansion(row)) {
          rows.push(each);
          checkElements(rows.length);
        }
        return rows;
      };
      const rowsOf = compiler.guarded(node.calls[0]!.expression, boundedRows, []);
      return (emit) => (row, weight) => {
        for (const each of rowsOf(row)) emit(each, weight);
      };
    }
  }
}

function projectionOf({ columns }: NodeOf<"project">, compiler: Compiler): (row: Row) => Row {
  return projection(
    compiler,
    columns.map(({ expression }) => expression),
  );
}

/** The rows of a node such as VALUES, which need no operator for each row. Undefined for other nodes. */
export function constantRowsOf(node: ViewNode, context: QueryContext): Row[] | undefined {
  if (node.kind === "unit") return [[]];
  if (node.kind === "union") {
    const inputs = node.inputs.map((input) => constantRowsOf(input, context));
    return inputs.every((rows) => rows !== undefined) ? inputs.flat(1) : undefined;
  }
  if (node.kind !== "project") return undefined;
  const rows = constantRowsOf(node.from, context);
  return rows?.map(projectionOf(node, new Compiler(outputOf(node.from), context)));
}
