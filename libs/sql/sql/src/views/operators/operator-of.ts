// The operators for the nodes of a plan.
import type { Row } from "@moldau/rows";
import { Compiler } from "../../planner/layout";
import { checkElements } from "../../values/limits";
import { compileExpansion } from "../functions/sets";
import { type NodeOf, outputOf, type ViewNode } from "../logical/nodes";
import { accountOf, type OperatorContext, weighed } from "./account";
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
  context: OperatorContext,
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
  context: OperatorContext,
): (emit: Emit) => Emit {
  const compiler = new Compiler(outputOf(node.from), context);
  const account = accountOf(context);
  switch (node.kind) {
    case "filter": {
      const matches = weighed(account, compiler.predicate(node.condition));
      return (emit) => (row, weight) => {
        if (matches(row, weight)) emit(row, weight);
      };
    }
    case "project": {
      const project = weighed(account, projectionOf(node, compiler));
      return (emit) => (row, weight) => emit(project(row, weight), weight);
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
      const rowsOf = weighed(account, compiler.guarded(node.calls[0]!.expression, boundedRows, []));
      return (emit) => (row, weight) => {
        const rows = rowsOf(row, weight);
        account.spend(rows.length);
        for (const each of rows) emit(each, weight);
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
export function constantRowsOf(node: ViewNode, context: OperatorContext): Row[] | undefined {
  if (node.kind === "unit") return [[]];
  if (node.kind === "union") {
    const inputs = node.inputs.map((input) => constantRowsOf(input, context));
    return inputs.every((rows) => rows !== undefined) ? inputs.flat(1) : undefined;
  }
  if (node.kind !== "project") return undefined;
  const rows = constantRowsOf(node.from, context);
  const project = rows && weighed(accountOf(context), projectionOf(node, new Compiler(outputOf(node.from), context)));
  return rows?.map((row) => project!(row, 1));
}
