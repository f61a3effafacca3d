// The repartition topics before joins and tables.
import type { Row } from "@moldau/rows";
import { addOrigins, mergeByTime, type Serde } from "@moldau/topology";
import { idOf } from "../analysis/inputs";
import { checkKeyType } from "../catalog";
import type { Expression } from "../syntax";
import { type Flow, type Keying, keyingOf, keySerdeOf, type Planning, type StreamFlow, streamOf } from "./flow";
import { labeledSerde } from "./internal-serde";
import { partitionOf } from "./key-check";
import { type Layout, narrowing } from "./layout";
import type { RepartitionNode } from "./logical/nodes";
import { type Key, keyRowOf } from "./record-rows";

/**
 * Sends the records through an internal topic, with the new key `by` if there is one. With `like`, the key is serialized as
 * that source's keys are, so that both land in the same partitions. `isLabeled` rows name their columns, so that a replaced
 * query can still read them. `hasOrigins` adds each record's source partition, and `isMerged` makes the reader order the
 * records by time.
 */
export function repartition(planning: Planning, flow: Flow, node: RepartitionNode): StreamFlow {
  const { name, by, like, carries, columns, isLabeled, isMerged, hasOrigins } = node;
  const { context } = planning;
  const selector = by && keySelector(planning, flow, by, carries === "table");
  const types = selector ? [selector.type] : flow.keying.types;
  const keying: Keying = {
    ...(like ? keyingOf(like, context) : planning.internalKeying(types)),
    types,
    window: flow.keying.window,
  };
  const { layout, narrow } = columns ? narrowing(flow.layout, columns) : { layout: flow.layout, narrow: undefined };
  let stream = streamOf(flow);
  if (hasOrigins) stream = addOrigins(stream);
  if (selector) stream = stream.selectKey(selector.keyOf);
  if (narrow) stream = stream.mapValues((row) => row && narrow(row));

  // ALTER appends columns to the rows of a table.
  const state = { layout: isLabeled ? [] : layout, keying };
  planning.addState(
    `${name}-repartition`,
    state,
    { "its key": by ? idOf(by) : "" },
    { isExtensible: carries === "table" },
  );
  stream = stream.repartition({
    name,
    key: keySerdeOf(keying),
    value: isLabeled ? labeledRows(planning, layout) : planning.serde(layout),
    // A source has all windows of a key in one partition.
    ...(like &&
      keying.window && {
        partitioner: (key, _row, { topic, partitionCount }) =>
          key === null ? undefined : partitionOf(keying, keyRowOf(key)!, topic, partitionCount),
      }),
  });
  if (isMerged) stream = mergeByTime(stream);
  return { stream, layout, keying };
}

function labeledRows({ context }: Planning, layout: Layout): Serde<Row | null> {
  return labeledSerde(layout, context.environment, (missing) => {
    const message = `The query read this row before it was replaced, so the row has NULL for ${missing.join(", ")}.`;
    context.log?.({ stage: "processing", message, isKept: true });
  });
}

/** A table gets a new key only after a FULL JOIN, from a column that is its key or null, so its tombstones keep their key. */
export function keySelector(planning: Planning, flow: Flow, expression: Expression, isTable: boolean) {
  const { type, evaluate } = planning.compiler(flow).value(expression);
  checkKeyType({ type }, expression.at);
  const keyOf = (key: Key, row: Row | null): Key => {
    if (row === null) return isTable ? key : null;
    const value = evaluate(row);
    return value === null ? null : [value];
  };
  return { type, keyOf };
}
