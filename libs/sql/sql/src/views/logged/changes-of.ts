// Translates the nodes of a view's logical plan into the steps of a Streams topology.
import { customStep } from "@moldau/topology";
import { rowFieldsOf, type Source } from "../../catalog";
import type { Layout } from "../../planner/layout";
import { inputsOf, nodesOf, outputOf, renamed, type ViewNode } from "../logical/nodes";
import { type Emit, picker } from "../operators/operator";
import { constantRowsOf, operatorOf, rowOperatorOf } from "../operators/operator-of";
import type { Change } from "../state/state";
import { type Branch, type Changes, type ChangeStream, mapChanges, type ViewSteps } from "./changes";
import { read } from "./read";

/** Each step needs a topic before it, so the rows that come from no table are attached to `anySource`. */
export function changesOf(steps: ViewSteps, root: ViewNode, anySource: Source): Changes {
  const { context } = steps;
  const reads = nodesOf(root).filter((node) => node.kind === "read");
  /** A topology reads each topic once. */
  const readers = new Map<Source, Branch>();
  let unit: Changes | undefined;
  const visit = (node: ViewNode): Changes => {
    switch (node.kind) {
      case "unit": {
        // An aggregation without keys has one row, even without input.
        const from: ViewNode = { kind: "read", source: reads[0]?.source ?? anySource, columns: [] };
        const total = operatorOf({ kind: "aggregate", from, keys: [], calls: [] }, context);
        return (unit ??= steps.run(total, [mapChanges(visit(from), [], () => [])], []));
      }
      case "read": {
        const { source, columns } = node;
        const used = new Set(
          reads.flatMap((each) => (each.source === source ? each.columns.map(({ reference }) => reference.name) : [])),
        );
        const fields = rowFieldsOf(source).filter(({ name }) => used.has(name));
        if (!readers.has(source)) readers.set(source, read(steps, source, fields));
        const all = { layout: columns, branches: [readers.get(source)!] };
        if (fields.length === columns.length) return all;
        const pick = picker(columns.map(({ reference }) => fields.findIndex(({ name }) => name === reference.name)));
        return mapChanges(all, columns, (changes) => changes.map(({ row, weight }) => ({ row: pick(row), weight })));
      }
      case "filter":
        return mapChanges(visit(node.from), outputOf(node), overLists(rowOperatorOf(node, context)));
      case "project": {
        const { layout, branches } = visit(node.from);
        const placed = branches.map((branch) => ({
          ...branch,
          placedBy: branch.placedBy && renamed(branch.placedBy, node.columns),
        }));
        return mapChanges({ layout, branches: placed }, node.columns, overLists(rowOperatorOf(node, context)));
      }
      case "union": {
        const rows = constantRowsOf(node, context);
        if (rows)
          return mapChanges(visit({ kind: "unit" }), outputOf(node), (changes) =>
            changes.flatMap(({ weight }) => rows.map((row) => ({ row, weight }))),
          );
        const inputs = node.inputs.map(visit);
        return { layout: inputs[0]!.layout, branches: inputs.flatMap(({ branches }) => branches) };
      }
      case "expand":
        return expanded(steps, visit(node.from), outputOf(node), overLists(rowOperatorOf(node, context)));
      default: {
        const inputs = inputsOf(node).map(visit);
        return steps.run(operatorOf(node, context), inputs, outputOf(node));
      }
    }
  };
  return visit(root);
}

type MapChanges = (changes: readonly Change[]) => readonly Change[];

function overLists(operator: (emit: Emit) => Emit): MapChanges {
  let results: Change[] = [];
  const process = operator((row, weight) => void results.push({ row, weight }));
  return (changes) => {
    results = [];
    for (const { row, weight } of changes) process(row, weight);
    return results;
  };
}

/** Each row is passed on by itself, which bounds the size of a list of changes. */
function expanded(steps: ViewSteps, { branches }: Changes, layout: Layout, expand: MapChanges): Changes {
  const stepOf = (stream: ChangeStream): ChangeStream =>
    customStep(stream, { name: steps.nameOf("expand") }, ({ forward }) => (key, changes, timestampMs, headers) => {
      for (const change of changes as readonly Change[]) forward(key, expand([change]), timestampMs, headers);
    });
  return { layout, branches: branches.map((branch) => ({ ...branch, stream: stepOf(branch.stream) })) };
}
