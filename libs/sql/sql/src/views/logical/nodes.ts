// The logical plan of a view: relational operators over multisets of rows. Each column has a reference that is unique in the plan.
import { idOf } from "../../analysis/inputs";
import type { Source } from "../../catalog";
import type { Slot } from "../../planner/layout";
import type { Call, ColumnReference, Expression, ExpressionOf, SortKey, Span } from "../../syntax";

export interface ViewColumn extends Slot {
  readonly reference: ColumnReference;
}

export interface Computed<E extends Expression = Expression> extends ViewColumn {
  readonly expression: E;
}

export type ViewNode =
  | { readonly kind: "read"; readonly source: Source; readonly columns: readonly ViewColumn[] }
  /** One row without columns. */
  | { readonly kind: "unit" }
  | { readonly kind: "filter"; readonly from: ViewNode; readonly condition: Expression }
  | {
      readonly kind: "project";
      readonly from: ViewNode;
      readonly columns: readonly Computed[];
      /** Pruning keeps all columns, so that each copy of `from` chooses the same among rows of equal rank. */
      readonly isPinned?: boolean;
    }
  /** All inputs have the same columns. */
  | { readonly kind: "union"; readonly inputs: readonly ViewNode[] }
  | {
      readonly kind: "join";
      readonly left: ViewNode;
      readonly right: ViewNode;
      readonly isLeft: boolean;
      /** A left join that also keeps the right rows without a partner. */
      readonly isFull?: boolean;
      /** A left join in which no row has several partners. */
      readonly isLookup?: boolean;
      /** The sides of an equality have values of one representation. */
      readonly equalities: readonly (readonly [left: Expression, right: Expression])[];
      readonly condition: Expression | undefined;
      /**
       * The right side has at most one row, and the condition compares `by` of a left row with its `bound`. Both have one
       * representation. No later node uses the columns of the right side.
       */
      readonly threshold?: { readonly by: Expression; readonly bound: Expression };
    }
  | {
      readonly kind: "aggregate";
      readonly from: ViewNode;
      readonly keys: readonly Computed[];
      readonly calls: readonly Computed<Call>[];
    }
  /** The first rows of each partition. `limit` is infinite until a condition on `rank` has set it. */
  | {
      readonly kind: "top";
      readonly from: ViewNode;
      readonly partitionBy: readonly Expression[];
      readonly orderBy: readonly SortKey[];
      readonly limit: number;
      readonly rank: ViewColumn | undefined;
      readonly at: Span;
    }
  /** Appends values that depend on the other rows of a partition. The calls can differ only in their frames. */
  | {
      readonly kind: "window";
      readonly from: ViewNode;
      readonly partitionBy: readonly Expression[];
      readonly orderBy: readonly SortKey[];
      readonly calls: readonly Computed<ExpressionOf<"window">>[];
    }
  /** Repeats a row for each value of functions that return sets, and appends the values and their position. */
  | {
      readonly kind: "expand";
      readonly from: ViewNode;
      readonly calls: readonly Computed[];
      readonly ordinal: ViewColumn;
      /** A row without values is kept, with NULL. */
      readonly isOuter: boolean;
    }
  /** Appends a value that depends on the time. With `range`, it changes for a row only when `bound` passes the row's `by`. */
  | {
      readonly kind: "clock";
      readonly from: ViewNode;
      readonly column: Computed;
      readonly range: { readonly by: Expression; readonly bound: Expression } | undefined;
    };

/** The limit of a `top` node. One change can renumber all of its rows. */
export const TOP_ROWS_MAX = 10_000;

export type NodeOf<Kind extends ViewNode["kind"]> = Extract<ViewNode, { kind: Kind }>;

export function inputsOf(node: ViewNode): readonly ViewNode[] {
  if (node.kind === "join") return [node.left, node.right];
  if (node.kind === "union") return node.inputs;
  return "from" in node ? [node.from] : [];
}

export function replaced(root: ViewNode, old: ViewNode, replacement: ViewNode): ViewNode {
  const visit = (node: ViewNode): ViewNode => {
    if (node === old) return replacement;
    if (node.kind === "join") return { ...node, left: visit(node.left), right: visit(node.right) };
    if (node.kind === "union") return { ...node, inputs: node.inputs.map(visit) };
    return "from" in node ? { ...node, from: visit(node.from) } : node;
  };
  return visit(root);
}

/** Columns for a projection that passes these on. */
export function unchanged(columns: readonly ViewColumn[]): Computed[] {
  return columns.map((column) => ({ ...column, expression: column.reference }));
}

export function nodesOf(root: ViewNode): ViewNode[] {
  return [root, ...inputsOf(root).flatMap(nodesOf)];
}

export function outputOf(node: ViewNode): readonly ViewColumn[] {
  switch (node.kind) {
    case "read":
    case "project":
      return node.columns;
    case "unit":
      return [];
    case "window":
      return [...outputOf(node.from), ...node.calls];
    case "expand":
      return [...outputOf(node.from), ...node.calls, node.ordinal];
    case "clock":
      return [...outputOf(node.from), node.column];
    case "filter":
    case "union":
      return outputOf(inputsOf(node)[0]!);
    case "join":
      return [...outputOf(node.left), ...outputOf(node.right)];
    case "aggregate":
      return [...node.keys, ...node.calls];
    case "top":
      return [...outputOf(node.from), ...(node.rank ? [node.rank] : [])];
  }
}

/** The ids under which a projection passes on these expressions; undefined if it lacks one. */
export function renamed(ids: readonly string[], columns: readonly Computed[]): string[] | undefined {
  const found = ids.map((id) => columns.find(({ expression }) => idOf(expression) === id)?.id);
  return found.every((id) => id !== undefined) ? found : undefined;
}

type UniqueKeys = readonly (readonly string[])[];

export function coversKey(expressions: readonly Expression[], keys: UniqueKeys): boolean {
  const ids = expressions.map(idOf);
  return keys.some((key) => key.every((id) => ids.includes(id)));
}

/** Sets of columns in which no two rows agree. An empty set means that there is at most one row. */
export function uniqueKeysOf(node: ViewNode): UniqueKeys {
  switch (node.kind) {
    case "read": {
      const { kind, columns } = node.source;
      return kind === "TABLE"
        ? [columns.flatMap(({ role }, index) => (role === "key" ? node.columns[index]!.id : []))]
        : [];
    }
    case "unit":
      return [[]];
    case "filter":
    case "window":
    case "clock":
      return uniqueKeysOf(node.from);
    case "project":
      return uniqueKeysOf(node.from)
        .map((key) => renamed(key, node.columns))
        .filter((key) => key !== undefined);
    case "expand":
      return uniqueKeysOf(node.from).map((key) => [...key, node.ordinal.id]);
    case "union":
      return [];
    case "aggregate":
      return [node.keys.map(({ id }) => id)];
    case "top": {
      const partition = node.partitionBy.map(idOf);
      const ranked = node.rank ? [[...partition, node.rank.id]] : [];
      const own = node.limit <= 1 ? [partition] : ranked;
      return [...own, ...uniqueKeysOf(node.from)];
    }
    case "join": {
      if (node.isLookup) return uniqueKeysOf(node.left);
      // A key can be NULL, so a row without a partner on each side can agree in all key columns.
      if (node.isFull) return [];
      const [left, right] = [uniqueKeysOf(node.left), uniqueKeysOf(node.right)];
      const sideOf = (side: 0 | 1) => node.equalities.map((pair) => pair[side]);
      return [
        ...(coversKey(sideOf(1), right) ? left : []),
        ...(coversKey(sideOf(0), left) && !node.isLeft ? right : []),
        ...(left[0] && right[0] ? [[...left[0], ...right[0]]] : []),
      ];
    }
  }
}
