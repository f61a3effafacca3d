// Limits what a view decodes, sends and stores to the columns that later steps use. A change of another column then ends at its source.
import { columnsIn, idOf } from "../../analysis/inputs";
import { callOf, type Expression } from "../../syntax";
import { type NodeOf, outputOf, TOP_ROWS_MAX, unchanged, type ViewNode } from "./nodes";

type Ids = ReadonlySet<string>;

const idsIn = (expressions: readonly (Expression | undefined)[], others: Iterable<string> = []): Ids =>
  new Set([...others, ...columnsIn(expressions).map(idOf)]);
const expressionsOf = (list: readonly { readonly expression: Expression }[]) =>
  list.map(({ expression }) => expression);

/** Rewrites the plan from the result toward the sources. `needed` has the ids of the columns that later steps use. */
export function pruned(node: ViewNode, needed: Ids): ViewNode {
  switch (node.kind) {
    case "read":
      return { ...node, columns: node.columns.filter(({ id }) => needed.has(id)) };
    case "unit":
      return node;
    case "filter":
      return { ...node, from: pruned(node.from, idsIn([node.condition], needed)) };
    case "project": {
      const columns = node.columns.filter(({ id }) => node.isPinned === true || needed.has(id));
      return { ...node, columns, from: pruned(node.from, idsIn(expressionsOf(columns))) };
    }
    case "union":
      return { ...node, inputs: node.inputs.map((input) => pruned(input, needed)) };
    case "window": {
      const calls = node.calls.filter(({ id }) => needed.has(id));
      if (calls.length === 0) return pruned(node.from, needed);
      const used = idsIn([...node.partitionBy, ...expressionsOf([...node.orderBy, ...calls])], needed);
      return { ...node, calls, from: narrowed(node.from, used) };
    }
    case "expand":
      return { ...node, from: pruned(node.from, idsIn(expressionsOf(node.calls), needed)) };
    case "clock":
      if (!needed.has(node.column.id)) return pruned(node.from, needed);
      return { ...node, from: narrowed(node.from, idsIn([node.column.expression], needed)) };
    case "join": {
      if (node.isLookup && !outputOf(node.right).some(({ id }) => needed.has(id))) return pruned(node.left, needed);
      const used = idsIn([...node.equalities.flat(), node.condition], needed);
      return { ...node, left: narrowed(node.left, used), right: narrowed(node.right, used) };
    }
    case "aggregate": {
      const calls = node.calls.filter(({ id }) => needed.has(id));
      return { ...node, calls, from: narrowed(node.from, idsIn(expressionsOf([...node.keys, ...calls]))) };
    }
    case "top":
      if (node.rank && node.limit > TOP_ROWS_MAX) return pruned(numbering(node), needed);
      return {
        ...node,
        from: narrowed(node.from, idsIn([...node.partitionBy, ...expressionsOf(node.orderBy)], needed)),
      };
  }
}

/**
 * Replaces a `top` node whose limit is too large with a window that numbers all rows. A filter above it still applies the
 * limit.
 */
function numbering({ from, partitionBy, orderBy, rank, at }: NodeOf<"top">): ViewNode {
  const expression = { kind: "window", call: callOf("ROW_NUMBER", [], at), partitionBy, orderBy, at } as const;
  return { kind: "window", from, partitionBy, orderBy, calls: [{ ...rank!, expression }] };
}

/** Prunes the input of a store, and projects away the columns that only an earlier condition has used. */
function narrowed(node: ViewNode, needed: Ids): ViewNode {
  const from = pruned(node, needed);
  const columns = outputOf(from).filter(({ id }) => needed.has(id));
  if (columns.length === outputOf(from).length) return from;
  return { kind: "project", from, columns: unchanged(columns) };
}
