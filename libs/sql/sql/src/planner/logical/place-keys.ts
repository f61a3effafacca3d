// Adds the repartition topics that bring all records of a key to the task with its state. A producer may choose any partition for a key,
// and may write one key as different bytes. So a source stays where it is only if the query's definition says that its keys are in place,
// and its records are then checked.
import type { JoinStep } from "../../analysis/joins";
import { columnsOf, keyEncodingOf, type Source } from "../../catalog";
import {
  firstSourceOf,
  isKeyedBy,
  type JoinNode,
  type KeyCheck,
  mapInputs,
  type PlanNode,
  type ReadNode,
  type RepartitionNode,
} from "./nodes";

/**
 * What a query assumes about the partitions of a source's keys:
 * - "unknown": nothing, so the source is repartitioned before a stateful step.
 * - "unchecked": the partitions do not matter, because one task reads all of them.
 * - "assumed": each key is in one partition, which is the partition of its hash if a join needs that.
 * - "hashed": each key is known or declared to be in the partition of its hash.
 */
export type Placement = "unknown" | "unchecked" | "assumed" | "hashed";

/** A rewritten part of the plan, with what is known about the partitions of its output. */
interface Placed {
  readonly node: PlanNode;
  /** The source whose key format the records have; undefined for the internal one. */
  readonly like: Source | undefined;
  /** "repartitioned" if we have placed the records in this query. */
  readonly placement: Placement | "repartitioned";
}

const INTERNAL = "internal";

function encodingOf({ like }: Pick<Placed, "like">): string | undefined {
  return like ? keyEncodingOf(like) : INTERNAL;
}

/** Whether other records can be sent to the partitions of these by the bytes of their keys. */
function isRoutable(placed: Placed): boolean {
  return placed.placement !== "unknown" && encodingOf(placed) !== undefined;
}

/** Marks the sources whose records reach a step without a repartition topic. */
function withKeyCheck(placed: Placed, needed: KeyCheck): Placed {
  const { placement } = placed;
  if (placement !== "assumed" && placement !== "hashed") return placed;
  const check = (node: ReadNode): KeyCheck => {
    if (keyEncodingOf(node.input.source) === undefined) return "onePartition";
    return placement === "hashed" ? "hash" : needed;
  };
  const visit = (node: PlanNode): PlanNode => {
    if (node.kind === "read") return { ...node, check: check(node) };
    return node.kind === "repartition" || node.kind === "join" ? node : mapInputs(node, visit);
  };
  return { ...placed, node: visit(placed.node) };
}

type Move = Pick<RepartitionNode, "name" | "by" | "like" | "isMerged" | "isLabeled">;

function withRepartition({ node }: Placed, move: Move, isTable: boolean): Placed {
  const repartition = (from: PlanNode): PlanNode => ({
    kind: "repartition",
    from,
    carries: isTable ? "table" : "events",
    ...move,
  });
  // A source gets its store after the topic. The result of an earlier join needs a second one.
  const table = (): PlanNode =>
    node.kind === "table"
      ? { ...node, from: repartition(node.from) }
      : { kind: "table", from: repartition(node), store: move.name };
  return { node: isTable ? table() : repartition(node), like: move.like, placement: "repartitioned" };
}

/**
 * Repartitions a table by its own key. If a key occurs in several partitions, as after partitions were added, only the timestamps show
 * which row is the latest.
 */
function repartitionByOwnKey(table: Placed, name: string): Placed {
  const isUnknown = table.placement === "unknown";
  let like: typeof table.like | undefined;
  if (encodingOf(table) !== undefined) like = table.like;
  else if (isUnknown) like = withPlainKey(table.like!);
  return withRepartition(table, { name, by: undefined, like, isMerged: isUnknown }, true);
}

/** The KAFKA format keeps the order of keys, so that a pull query can scan a range of the store. */
function withPlainKey(source: Source): Source | undefined {
  const [key, other] = columnsOf(source, "key");
  const isPlain = other === undefined && ["INTEGER", "BIGINT", "STRING"].includes(key!.type.kind);
  return isPlain ? { ...source, keyFormat: { name: "KAFKA", unwrapped: true } } : undefined;
}

/** Co-partitions the sides of a join. One side stays in place if it can, and the other is repartitioned to match it. */
function placeJoin(node: JoinNode, left: Placed, right: Placed): Placed {
  const { step, name } = node;
  if (step.method === "foreignKey") {
    const [first, second] = [left, right].map((side, index) =>
      isRoutable(side)
        ? withKeyCheck(side, "hash")
        : repartitionByOwnKey(side, `${name}-${index === 0 ? "left" : "right"}`),
    ) as [Placed, Placed];
    return { ...first, node: { ...node, left: first.node, right: second.node } };
  }
  const kept = keptSideOf(step, left, right);
  const like = kept?.like;
  const align = (placed: Placed, side: "left" | "right"): Placed => {
    const isKeyed = side === "left" ? step.isLeftKeyed : step.isRightKeyed;
    if (placed === kept) return withKeyCheck(placed, "hash");
    if (kept && isKeyed && isCopartitioned(placed, kept)) return withKeyCheck(placed, "hash");
    const isTable = step.method === "tables" || (step.method === "streamTable" && side === "right");
    const isUnknown = isKeyed && placed.placement === "unknown";
    const move = {
      name: `${name}-${side}`,
      by: isKeyed ? undefined : step[side],
      like,
      isMerged: isUnknown && step.method === "tables",
      isLabeled: isUnknown && !isTable && step.method === "streamTable",
    };
    return withRepartition(placed, move, isTable);
  };
  const [first, second] = [align(left, "left"), align(right, "right")];
  return {
    node: { ...node, left: first.node, right: second.node },
    like,
    placement: kept?.placement ?? "repartitioned",
  };
}

/** The side that can stay where it is, preferably a table. */
function keptSideOf({ method, isLeftKeyed, isRightKeyed }: JoinStep, left: Placed, right: Placed): Placed | undefined {
  const sides = [isLeftKeyed ? [left] : [], isRightKeyed ? [right] : []].flat();
  return (method === "streamTable" ? sides.toReversed() : sides).find(isRoutable);
}

function isCopartitioned(side: Placed, kept: Placed): boolean {
  if (!isRoutable(side) || encodingOf(side) !== encodingOf(kept)) return false;
  return side.placement === "unchecked" || side.like?.partitions === kept.like?.partitions;
}

/**
 * Rewrites the plan from its sources upward. `isKeyRouted` tells whether the hash of a key in the last store gives its
 * partition.
 */
export function placeKeys(
  root: PlanNode,
  placementOf: (source: Source) => Placement,
): { root: PlanNode; isKeyRouted: boolean } {
  const place = (node: PlanNode, isJoined = false): Placed => {
    if (node.kind === "read") {
      const { source } = node.input;
      const placement = placementOf(source);
      const checksOrder = placement === "unchecked" && source.kind === "TABLE";
      return { node: checksOrder ? { ...node, checksOrder } : node, like: source, placement };
    }
    if (node.kind === "join") return placeJoin(node, place(node.left, true), place(node.right, true));
    const input = place(node.from, isJoined);
    const own = { ...input, node: { ...node, from: input.node } };
    if (node.kind === "table" && node.store !== undefined && !isJoined) {
      return input.placement === "unknown" ? repartitionByOwnKey(own, node.store) : withKeyCheck(own, "onePartition");
    }
    if (node.kind !== "aggregate") return own;
    // An aggregate needs no repartition topic only if it reads a stream without windows that is already partitioned by its
    // group key.
    const { kind, window } = firstSourceOf(node);
    if (
      kind === "TABLE" ||
      window ||
      node.groupsNulls ||
      input.placement === "unknown" ||
      !isKeyedBy(node.from, node.groupBy)
    ) {
      return { node: own.node, like: undefined, placement: "repartitioned" };
    }
    return { ...input, node: { ...node, from: withKeyCheck(input, "onePartition").node, sends: "nothing" } };
  };
  const result = place(root);
  return { root: result.node, isKeyRouted: isRoutable(result) && result.placement !== "assumed" };
}
