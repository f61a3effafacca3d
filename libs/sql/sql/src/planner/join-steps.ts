// Adds the four kinds of join to a topology: stream-stream, stream-table, table-table and foreign-key. Except for a
// foreign-key join, the logical plan has already given both sides the same keys and partitions. The DSL has no right join,
// so that is a left join with swapped sides. `planning.addState` records what each store depends on, for CREATE OR REPLACE,
// and `fanOut` limits the rows that one record can produce.
//
// TypeScript cannot call a union of the DSL's join methods, whose signatures differ. Each `method as "…"` therefore selects the
// signature whose joiner accepts the most nulls. The method that runs is still the one that `method` names.

import { type DataType, formatType, type Row, typesEqual } from "@moldau/rows";
import { JoinWindows, type KTable, type Materialized } from "@moldau/topology";
import { idOf } from "../analysis/inputs";
import type { JoinStep } from "../analysis/joins";
import { SqlError } from "../syntax";
import {
  type Flow,
  keySerdeOf,
  mapRows,
  type Planning,
  storedTable,
  type Stream,
  type StreamFlow,
  type Table,
  type TableFlow,
} from "./flow";
import { type Layout, narrowing } from "./layout";
import type { Columns, JoinNode } from "./logical/nodes";
import type { Key } from "./record-rows";
import { keySelector } from "./repartition-steps";

/** ksqlDB keeps windows without a GRACE PERIOD open until a day after their start. */
export const DEFAULT_LIFETIME_MS = 24 * 60 * 60 * 1000;

type Joiner = (left: Row | null, right: Row | null) => Row;

export function join(planning: Planning, left: Flow, right: Flow, node: JoinNode): Flow {
  const { step } = node;
  if (step.method === "foreignKey") return joinByForeignKey(planning, left as TableFlow, right as TableFlow, node);
  checkKeyTypes(step, left.keying.types[0]!, right.keying.types[0]!);
  if (left.table) return joinTables(planning, left, right as TableFlow, node);
  return right.table ? joinStreamWithTable(left, right, node) : joinStreams(planning, left, right, node);
}

function checkKeyTypes(step: JoinStep, left: DataType, right: DataType): void {
  if (typesEqual(left, right)) return;
  const types = `${formatType(left)} and ${formatType(right)}`;
  throw new SqlError(
    `The sides of a join condition must have the same type, but are ${types}. Use CAST.`,
    step.left.at,
  );
}

/** Joined rows hold these columns of both sides. */
function joinerOf(left: Layout, right: Layout, columns: Columns | undefined): { layout: Layout; joiner: Joiner } {
  const [first, second] = [left, right].map((layout) =>
    [...layout.keys()].filter((index) => columns?.has(layout[index]!.id) ?? true),
  ) as [number[], number[]];
  return {
    layout: [...first.map((index) => left[index]!), ...second.map((index) => right[index]!)],
    joiner(a, b) {
      const row = new Array<Row[number]>(first.length + second.length);
      for (let i = 0; i < first.length; i++) row[i] = a && a[first[i]!]!;
      for (let i = 0; i < second.length; i++) row[first.length + i] = b && b[second[i]!]!;
      return row;
    },
  };
}

/** Returns the properties of a join that its stored state depends on, by their names in messages. CREATE OR REPLACE compares them. */
function aspectsOf({ kind, left, right }: JoinStep): Record<string, string> {
  return { "the join condition": `${idOf(left)} = ${idOf(right)}`, "the type of the join": kind };
}

function narrowed(flow: StreamFlow, columns: Columns | undefined): StreamFlow {
  const { layout, narrow } = columns ? narrowing(flow.layout, columns) : { layout: flow.layout, narrow: undefined };
  return narrow ? mapRows(flow, layout, narrow) : flow;
}

function joinStreams(planning: Planning, leftInput: StreamFlow, rightInput: StreamFlow, node: JoinNode): StreamFlow {
  const { step, name, columns, earlyConditions } = node;
  const [left, right] = [narrowed(leftInput, columns), narrowed(rightInput, columns)];
  const { keying } = left;
  const { fanOut } = planning;
  const { before, after, grace } = step.within!;
  const graceMs = grace?.ms ?? Math.max(0, DEFAULT_LIFETIME_MS - before.ms - after.ms);
  const aspects = {
    ...aspectsOf(step),
    "the WITHIN clause": `${before.ms} ${after.ms} ${grace?.ms}`,
    "the conditions of WHERE that concern one stream": earlyConditions.map(idOf).join(" AND "),
  };
  planning.addState(`${name}-left`, { layout: left.layout, keying }, aspects);
  planning.addState(`${name}-right`, { layout: right.layout, keying }, aspects);
  const { layout, joiner: combine } = joinerOf(left.layout, right.layout, columns);
  const joiner: Joiner = (a, b) => {
    if (a && b) fanOut.add(1);
    return combine(a, b);
  };
  const isSwapped = step.kind === "RIGHT";
  const [first, second] = isSwapped ? [right, left] : [left, right];
  const [beforeMs, afterMs] = isSwapped ? [after.ms, before.ms] : [before.ms, after.ms];
  const method = ({ INNER: "join", LEFT: "leftJoin", RIGHT: "leftJoin", FULL: "outerJoin" } as const)[step.kind];
  // `counted` restarts the count of produced rows at each input record. `isCounted` tells later steps to continue that count.
  const stream = fanOut
    .counted(first)
    .stream[method as "outerJoin"](fanOut.counted(second).stream, isSwapped ? (b, a) => joiner(a, b) : joiner, {
      name,
      window: JoinWindows.of({ beforeMs, afterMs, graceMs }),
      emitsUnmatchedAtOnce: grace === undefined,
      key: keySerdeOf(keying),
      value: planning.serde(first.layout),
      otherValue: planning.serde(second.layout),
    }) as Stream;
  return { stream, layout, keying, isCounted: true };
}

function joinStreamWithTable(left: StreamFlow, right: TableFlow, { step, name, columns }: JoinNode): StreamFlow {
  const { layout, joiner } = joinerOf(left.layout, right.layout, columns);
  const method = step.kind === "LEFT" ? "leftJoin" : "join";
  const table = right.table() as KTable<NonNullable<Key>, Row>;
  return { ...left, layout, stream: left.stream[method as "leftJoin"](table, joiner, { name }) as Stream };
}

/** The result of a join of tables has a store, which holds every column so that a replaced query can use other ones. */
function tableResult(
  planning: Planning,
  [left, right]: readonly [TableFlow, TableFlow],
  { step, name, columns }: JoinNode,
  build: (joiner: Joiner, options: { name: string; store: Materialized<Key, Row | null> }) => unknown,
): TableFlow {
  const { keying } = left;
  const { layout, joiner } = joinerOf(left.layout, right.layout, columns);
  // A cache would drop the tombstone that ksqlDB writes when a left row without a partner is deleted.
  const caching = step.method !== "foreignKey";
  const store = { name: `${name}-result`, key: keySerdeOf(keying), value: planning.serde(layout), caching };
  planning.addState(store.name, { layout, keying }, aspectsOf(step));
  return { layout, keying, ...storedTable(build(joiner, { name, store }) as Table, store.name) };
}

function joinTables(planning: Planning, left: TableFlow, right: TableFlow, node: JoinNode): TableFlow {
  const { kind } = node.step;
  return tableResult(planning, [left, right], node, (joiner, options) => {
    if (kind === "RIGHT") return right.table().leftJoin(left.table(), (b, a) => joiner(a, b), options);
    const method = ({ INNER: "join", LEFT: "leftJoin", FULL: "outerJoin" } as const)[kind];
    return left.table()[method as "outerJoin"](right.table(), joiner, options);
  });
}

function joinByForeignKey(planning: Planning, left: TableFlow, right: TableFlow, node: JoinNode): TableFlow {
  const { step } = node;
  // The selector computes the foreign key. It does not give the table a new key, so a tombstone need not keep its own.
  const rekeysTable = false;
  const { type, keyOf } = keySelector(planning, left, step.left, rekeysTable);
  checkKeyTypes(step, type, right.keying.types[0]!);
  const method = step.kind === "LEFT" ? "leftJoin" : "join";
  return tableResult(planning, [left, right], node, (joiner, options) =>
    left.table()[method as "leftJoin"](right.table(), (row) => keyOf(null, row), joiner, options),
  );
}
