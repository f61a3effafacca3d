// The logical plan of a query: a tree whose leaves are its sources. It is plain data, and names everything that the query stores.
import type { Analysis } from "../../analysis/analyze";
import { idOf, type Input } from "../../analysis/inputs";
import type { JoinStep } from "../../analysis/joins";
import type { Source } from "../../catalog";
import type { Call, ColumnReference, Expression, Window } from "../../syntax";

/** The ids of columns. */
export type Columns = ReadonlySet<string>;

/** What a query verifies for each record of a source that it does not repartition. */
export type KeyCheck =
  /** Each record is in the partition that we would choose for its key. */
  | "hash"
  /** No key occurs in two partitions. */
  | "onePartition";

export interface ReadNode {
  readonly kind: "read";
  readonly input: Input;
  /** What later steps use; undefined for all. */
  readonly columns?: Columns;
  /** Whether later steps use the key of a record. */
  readonly needsKey: boolean;
  /** What a later step with state assumes about the place of keys. */
  readonly check?: KeyCheck;
  /** Set for a table whose partitions are all read by one task. */
  readonly checksOrder?: boolean;
}

export interface FilterNode {
  readonly kind: "filter";
  readonly from: PlanNode;
  readonly condition: Expression;
}

/** Sends each record through an internal topic, to the partition of its key. */
export interface RepartitionNode {
  readonly kind: "repartition";
  readonly from: PlanNode;
  readonly name: string;
  /** The new key; undefined if the records keep theirs. */
  readonly by: Expression | undefined;
  /** The source whose key format the topic has, so that its partitions match; undefined for the internal format. */
  readonly like: Source | undefined;
  /** The rows of a table keep their tombstones and all their columns. */
  readonly carries: "events" | "table";
  /** Whether the readers merge the input partitions by timestamp, although no window or stream follows. */
  readonly isMerged?: boolean;
  /** Whether the table after the topic stores the source partition of each key, to detect rows that arrive out of order. */
  readonly hasOrigins?: boolean;
  /** Whether each row names its columns, so that CREATE OR REPLACE can change them. */
  readonly isLabeled?: boolean;
  readonly columns?: Columns;
}

/** The latest row of each key. Without a store, it can be neither looked up nor aggregated. */
export interface TableNode {
  readonly kind: "table";
  readonly from: PlanNode;
  readonly store: string | undefined;
}

export interface JoinNode {
  readonly kind: "join";
  readonly left: PlanNode;
  readonly right: PlanNode;
  readonly step: JoinStep;
  /** The first part of the names of its stores and topics. */
  readonly name: string;
  /** The parts of WHERE that streams have passed before they reach a store. */
  readonly earlyConditions: readonly Expression[];
  /** The columns of the result, and of the stores of a join of streams; undefined for all. */
  readonly columns?: Columns;
}

/** Copies a key that equals no column, as after a FULL JOIN, into the row. */
export interface KeyColumnNode {
  readonly kind: "keyColumn";
  readonly from: PlanNode;
  readonly column: ColumnReference;
}

/** PARTITION BY. It only changes keys, because the sink's topic does the partitioning. */
export interface RekeyNode {
  readonly kind: "rekey";
  readonly from: PlanNode;
  readonly by: readonly Expression[];
}

/** Applies table functions, such as EXPLODE, which turn one row into several. */
export interface ExpandNode {
  readonly kind: "expand";
  readonly from: PlanNode;
  readonly calls: readonly Call[];
}

export interface AggregateNode {
  readonly kind: "aggregate";
  readonly from: PlanNode;
  readonly groupBy: readonly Expression[];
  /** Sorted, so that the stored states do not depend on the order of the select list. */
  readonly calls: readonly Call[];
  readonly window: Window | undefined;
  readonly isFinal: boolean;
  /** What goes through the repartition topic: nothing if the groups are in place, rows, or the states of partial aggregates. */
  readonly sends: "nothing" | "rows" | "states";
  /** Whether the rows of all partitions apply in the order of their timestamps, although there is no window. */
  readonly isMerged?: boolean;
  /**
   * Whether the aggregate may use a separate store for distinct values, exact sums of doubles, and slices for final hopping
   * windows. These change the stored state, so it is false for a persistent query whose plan version is below 4.
   */
  readonly usesOptimizedState: boolean;
  /** Whether NULL forms a group. In ksqlDB, such a row is skipped. */
  readonly groupsNulls: boolean;
  /** The columns of the rows that the node sends; undefined for all. */
  readonly columns?: Columns;
}

export type PlanNode =
  | ReadNode
  | FilterNode
  | RepartitionNode
  | TableNode
  | JoinNode
  | KeyColumnNode
  | RekeyNode
  | ExpandNode
  | AggregateNode;

export interface LogicalPlan extends Pick<Analysis, "selected"> {
  /** The rows on which the select list is evaluated. */
  readonly root: PlanNode;
  /** Whether the query is persistent. The stores and repartitions of any other query are in memory. */
  readonly isPersistent: boolean;
  /** Whether the hash of a key in the query's last store gives its partition. */
  readonly isKeyRouted: boolean;
}

export const AGGREGATE_STORE = "aggregate";

export function inputsOfNode(node: PlanNode): PlanNode[] {
  if (node.kind === "read") return [];
  return node.kind === "join" ? [node.left, node.right] : [node.from];
}

export function mapInputs(node: PlanNode, map: (input: PlanNode) => PlanNode): PlanNode {
  if (node.kind === "read") return node;
  return node.kind === "join"
    ? { ...node, left: map(node.left), right: map(node.right) }
    : { ...node, from: map(node.from) };
}

/** For each key column of a node's records, the ids of the expressions that always equal it. */
export function keyIdsOf(node: PlanNode): readonly (readonly string[])[] {
  switch (node.kind) {
    case "read":
      return node.input.keys.map((key) => [idOf(key)]);
    case "filter":
    case "table":
    case "expand":
      return keyIdsOf(node.from);
    case "repartition":
      return node.by ? [[idOf(node.by)]] : keyIdsOf(node.from);
    case "join": {
      const { method, kind, left, right, isLeftKeyed } = node.step;
      if (method === "foreignKey") return keyIdsOf(node.left);
      const leftIds = isLeftKeyed ? keyIdsOf(node.left)[0]! : [idOf(left)];
      return [{ INNER: [...leftIds, idOf(right)], LEFT: leftIds, RIGHT: [idOf(right)], FULL: [] }[kind]];
    }
    case "keyColumn":
      return [[idOf(node.column), ...keyIdsOf(node.from)[0]!]];
    case "rekey":
      return node.by.map((key) => [idOf(key)]);
    case "aggregate":
      return node.groupBy.map((key) => [idOf(key)]);
  }
}

export function isKeyedBy(node: PlanNode, keys: readonly Expression[]): boolean {
  const ids = keyIdsOf(node);
  return keys.length > 0 && keys.length === ids.length && keys.every((key, index) => ids[index]!.includes(idOf(key)));
}

/** The source of the FROM clause. */
export function firstSourceOf(node: PlanNode): Source {
  return node.kind === "read" ? node.input.source : firstSourceOf(inputsOfNode(node)[0]!);
}
