// Adds the steps of GROUP BY to a topology: it computes each row's group key, repartitions by that key if necessary, and
// aggregates. The store `aggregate` has one entry for each group and window, with the state of each aggregate function.
// `node.sends` selects what passes through the repartition topic: rows, partially aggregated states, or nothing if the
// records are already in place.

import type { Row, Value } from "@moldau/rows";
import { aggregateSlices, combineByKey, mergeByTime, SessionWindows, SLICES_MAX, TimeWindows } from "@moldau/topology";
import { idOf } from "../analysis/inputs";
import { checkKeyType, type KeyWindow, WINDOW_COLUMNS } from "../catalog";
import { compileAggregate, type CompiledAggregate } from "../expressions";
import { type Call, SqlError, type Window } from "../syntax";
import type { RowBudget } from "../values/row-budget";
import { DISTINCT_STORE, DistinctValues } from "./distinct-values";
import {
  type Flow,
  type Keying,
  keySerdeOf,
  mapRows,
  type Planning,
  storedTable,
  type Stream,
  type StreamFlow,
  type Table,
  type TableFlow,
} from "./flow";
import { DEFAULT_LIFETIME_MS } from "./join-steps";
import { type Layout, narrowing, type Slot } from "./layout";
import { type AggregateNode, AGGREGATE_STORE as STORE } from "./logical/nodes";
import { type Key, keyRowOf, windowOf } from "./record-rows";
import { SessionValues, VALUE_SETS } from "./session-values";

/** The key of the only group of a query without GROUP BY. */
const ALL_ROWS: Row = [];

export function windowsPerRecord(window: Window | undefined): number {
  return window?.kind === "HOPPING" ? Math.ceil(window.size.ms / window.advance.ms) : 1;
}

/**
 * Whether a row is stored once, in a slice of time, instead of in each hopping window that contains it. The slices are
 * merged when a window closes. With EMIT CHANGES, each record needs the results of all its windows, so slices would save
 * nothing.
 */
function hasSlices({ usesOptimizedState, isFinal, sends, window }: AggregateNode): boolean {
  const count = windowsPerRecord(window);
  return usesOptimizedState && isFinal && sends === "states" && count > 1 && count <= SLICES_MAX;
}

type Step = (key: unknown, row: Row | null, state: Row | null) => Row;

/** A compiled GROUP BY. */
interface Grouping {
  readonly node: AggregateNode;
  readonly keying: Keying;
  /** Null if the row belongs to no group. */
  keyOf(row: Row): Row | null;
  /** The rows that `add` takes, and how those of the input become them. */
  readonly layout: Layout;
  readonly narrow: ((row: Row) => Row) | undefined;
  readonly functions: readonly CompiledAggregate[];
  readonly states: Layout;
  readonly initial: Row;
  readonly add: Step;
  readonly merge: Step;
  readonly budget: RowBudget;
  readonly distinct: DistinctValues | SessionValues;
  readonly windowing: ReturnType<typeof windowsOf> | undefined;
}

/**
 * Builds the aggregation, and registers the clauses on which its stored state depends, so that CREATE OR REPLACE can check
 * them.
 */
export function aggregate(planning: Planning, input: Flow, node: AggregateNode): TableFlow {
  const { from, groupBy, window, isFinal } = node;
  const { keys, keyOf } = groupKeysOf(planning, input, node);
  const grouping = groupingOf(planning, input, node, { keys, keyOf });
  const { keying, functions, states, windowing, distinct } = grouping;
  const table = input.table ? aggregateTable(planning, input, grouping) : aggregateStream(planning, input, grouping);

  if (distinct.isUsed) {
    distinct.connect(table, windowing?.windows as TimeWindows | undefined);
    planning.addState(DISTINCT_STORE, { layout: [], keying }, {});
  }
  const keyWindow = window && keyWindowOf(window);
  planning.addState(
    STORE,
    { layout: states, keying },
    {
      "the GROUP BY clause": groupBy.map(idOf).join(", "),
      "the WINDOW clause": JSON.stringify([
        keyWindow,
        window?.kind === "HOPPING" && window.advance.ms,
        window?.kind === "SESSION" && window.gap.ms,
      ]),
      "the EMIT clause": String(isFinal),
      "the slices of its windows": String(hasSlices(node)),
      // Rows that a table has added must be subtracted under the same condition.
      "the WHERE clause of a table's aggregation": input.table && from.kind === "filter" ? idOf(from.condition) : "",
    },
    { durationsMs: windowing && { "GRACE PERIOD": windowing.windows.graceMs, RETENTION: windowing.retentionMs } },
  );
  const stored = { layout: states, keying: { ...keying, window: keyWindow }, ...storedTable(table, STORE) };
  return mapRows(stored, layoutOfGroups(node, [...keys, ...functions]), (state, key) =>
    resultOf(functions, state, key),
  );
}

/** `parts` have the types of the node's keys, and then those of its calls. */
export function layoutOfGroups(
  { groupBy, calls, window }: AggregateNode,
  parts: readonly Pick<Slot, "type">[],
): Layout {
  return [
    ...[...groupBy, ...calls].map((each, index) => ({ id: idOf(each), type: parts[index]!.type, isComputed: true })),
    ...(window ? WINDOW_COLUMNS.map(({ name, type }) => ({ id: name, type })) : []),
  ];
}

function groupingOf(
  planning: Planning,
  input: Flow,
  node: AggregateNode,
  { keys, keyOf }: ReturnType<typeof groupKeysOf>,
): Grouping {
  const { calls, window, isFinal, sends, columns } = node;
  const { layout, narrow } =
    sends === "rows" && columns ? narrowing(input.layout, columns) : { layout: input.layout, narrow: undefined };
  const compiler = planning.compiler({ layout });
  const { budget } = compiler;
  const isTable = input.table !== undefined;
  const windowing = window && windowsOf(window, isFinal);
  const distinct =
    window?.kind === "SESSION"
      ? new SessionValues(windowing!.retentionMs + window.gap.ms, planning.context.environment)
      : new DistinctValues(isTable);
  const functions = calls.map((call, index) =>
    compileAggregate(call, compiler.scope(call), {
      isReversible: node.usesOptimizedState && isTable,
      openCounter: node.usesOptimizedState ? (each) => distinct.counterOf(index, each) : undefined,
    }),
  );
  const grouping: Grouping = {
    node,
    keying: sends === "nothing" ? input.keying : planning.internalKeying(keys.map(({ type }) => type)),
    keyOf,
    layout,
    narrow,
    functions,
    states: calls.map((call, index) => ({ id: idOf(call), type: functions[index]!.stateType })),
    initial: functions.map(({ initial }) => initial),
    add: stepOf(
      functions.map(({ add }) => add),
      budget,
    ),
    merge: (_key, a, b) => functions.map((each, index) => each.merge(a![index]!, b![index]!)),
    budget,
    distinct,
    windowing,
  };
  if (!(distinct instanceof SessionValues && distinct.isUsed)) return grouping;
  const { states, initial, add, merge } = grouping;
  return {
    ...grouping,
    states: [...states, VALUE_SETS],
    initial: [...initial, []],
    add: distinct.adding(add),
    merge: distinct.merging(merge),
  };
}

/** Describes the repartition topic, and returns its options. */
function topicOf(planning: Planning, { node, keying }: Grouping, layout: Layout) {
  planning.addState(`${STORE}-repartition`, { layout, keying }, { "its key": node.groupBy.map(idOf).join(", ") });
  return { name: STORE, key: keySerdeOf(keying), value: planning.serde(layout) };
}

function storeOf(planning: Planning, { keying, states }: Grouping) {
  return { name: STORE, key: keySerdeOf(keying), value: planning.serde(states) };
}

function aggregateTable(planning: Planning, input: TableFlow, grouping: Grouping): Table {
  const { node, keyOf, layout, narrow = (row) => row, functions, initial, add, budget } = grouping;
  const undo = stepOf(
    functions.map((each, index) => undoOf(each, node.calls[index]!)),
    budget,
  );
  return input
    .table()
    .groupBy<Key, Row | null>((_key, row) => [keyOf(row), narrow(row)], topicOf(planning, grouping, layout))
    .aggregate<Row | null>(() => initial, add, undo, storeOf(planning, grouping)) as Table;
}

function aggregateStream(planning: Planning, input: StreamFlow, grouping: Grouping): Table {
  const { node, merge, distinct, windowing } = grouping;
  const initial = () => grouping.initial;
  const add: Step = node.sends === "states" ? (key, partial, state) => merge(key, state, partial) : grouping.add;
  const records = groupedRecords(planning, input, grouping);
  const grouped = records.groupByKey();
  const store = storeOf(planning, grouping);
  if (!windowing) return grouped.aggregate<Row | null>(initial, add, store) as Table;
  if (distinct instanceof DistinctValues && distinct.isUsed) Object.assign(add, { onWindow: distinct.onWindow });
  const { windows, retentionMs } = windowing;
  if (hasSlices(node)) {
    const slicing = { windows: windows as TimeWindows, merge: (a: Row, b: Row) => merge(null, a, b) };
    return aggregateSlices(records, slicing, { ...store, retentionMs }) as Table;
  }
  const options = { emit: node.isFinal ? "onWindowClose" : "onWindowUpdate" } as const;
  const table: object =
    windows.kind === "session"
      ? grouped.windowedBy(windows, options).aggregate<Row | null>(initial, add, merge, { ...store, retentionMs })
      : grouped.windowedBy(windows, options).aggregate<Row | null>(initial, add, { ...store, retentionMs });
  return table as Table;
}

/** The records for the store, each in the partition of its group. */
function groupedRecords(planning: Planning, { stream }: StreamFlow, grouping: Grouping): Stream {
  const { node, keying, keyOf, layout, narrow = (row) => row, functions, states, initial, add, windowing } = grouping;
  if (node.sends === "nothing") {
    return stream.filter((key, row) => row !== null && (!hasNull(keyRowOf(key)) || keyOf(row) !== null));
  }
  const valueOf = node.sends === "rows" ? narrow : (row: Row) => add(null, row, initial);
  // `keyOf` has logged a row without a group, which the repartition would report again.
  const keyed = stream
    .map<Key, Row | null>((_key, row) => {
      const key = row && keyOf(row);
      return [key, key && valueOf(row!)];
    })
    .filter((key) => key !== null);
  if (node.sends === "rows") {
    const rows = keyed.repartition(topicOf(planning, grouping, layout));
    return node.isMerged ? (mergeByTime(rows) as Stream) : rows;
  }
  const combined = combineByKey(keyed, {
    name: `${STORE}-partial`,
    identify: identifierOf(keying),
    // The first state can be modified in place, because `add` has created it for this merge alone.
    merge(first, second) {
      const state = first as Value[];
      for (let index = 0; index < state.length; index++)
        state[index] = functions[index]!.merge(state[index]!, second[index]!);
      return state;
    },
    windows: windowing?.windows,
  });
  return combined.repartition(topicOf(planning, grouping, states));
}

/** A Map compares integers and strings by value, but takes -0 for 0. */
function identifierOf({ types, serde }: Keying): (key: Key) => unknown {
  const isPlain = types.length === 1 && ["INTEGER", "BIGINT", "STRING", "BOOLEAN"].includes(types[0]!.kind);
  return isPlain ? (key) => (key as Row)[0] : (key) => serde.serialize(key as Row, { topic: STORE, isKey: true });
}

function hasNull(key: Row | null): boolean {
  return key === null || key.includes(null);
}

function groupKeysOf(planning: Planning, input: Flow, { groupBy, groupsNulls }: AggregateNode) {
  const compiler = planning.compiler(input);
  const compiled = groupBy.map((expression) => compiler.groupKey(expression));
  for (const [index, key] of compiled.entries()) checkKeyType(key, groupBy[index]!.at);
  const build = compiler.row(compiled);
  const keyOf = (row: Row): Row | null => {
    const key = build(row);
    if (groupsNulls || !hasNull(key)) return key;
    planning.context.log?.({
      stage: "processing",
      kind: "null_key",
      message: "A row was skipped, because a GROUP BY expression is NULL.",
    });
    return null;
  };
  const keys: Layout = groupBy.map((each, index) => ({
    id: idOf(each),
    type: compiled[index]!.type,
    isComputed: true,
  }));
  return { keys, keyOf: groupBy.length === 0 ? () => ALL_ROWS : keyOf };
}

function undoOf({ name, undo }: CompiledAggregate, call: Call): CompiledAggregate["add"] {
  if (undo) return undo;
  throw new SqlError(`${name} cannot aggregate a table, because it cannot take back a row that has changed.`, call.at);
}

function stepOf(steps: readonly CompiledAggregate["add"][], budget: RowBudget): Step {
  const step = budget.perCall((row: Row | null, state: Row | null) => {
    const next = new Array<Value>(steps.length);
    for (let index = 0; index < steps.length; index++) next[index] = steps[index]!(state![index]!, row!);
    return next;
  });
  return (_key, row, state) => step(row, state);
}

function resultOf(functions: readonly CompiledAggregate[], state: Row, key: Key): Row {
  const row = keyRowOf(key)!.slice();
  for (let index = 0; index < functions.length; index++) row.push(functions[index]!.result(state[index]!));
  const window = windowOf(key);
  if (window) row.push(window.startMs, window.endMs);
  return row;
}

function keyWindowOf(window: Window): KeyWindow {
  return window.kind === "SESSION" ? { type: "SESSION" } : { type: window.kind, sizeMs: window.size.ms };
}

function windowsOf(window: Window, isFinal: boolean): { windows: TimeWindows | SessionWindows; retentionMs: number } {
  const length = window.kind === "SESSION" ? window.gap : window.size;
  const advance = window.kind === "HOPPING" ? window.advance : length;
  const { grace, retention } = window;
  const lifetimeMs = Math.min(DEFAULT_LIFETIME_MS, retention?.ms ?? Infinity);
  const graceMs = grace?.ms ?? (isFinal ? 0 : Math.max(0, lifetimeMs - length.ms));
  if (retention && retention.ms < length.ms + graceMs) {
    throw new SqlError("RETENTION must be at least the window's duration plus its GRACE PERIOD.", retention.at);
  }
  return {
    windows:
      window.kind === "SESSION"
        ? SessionWindows.of({ inactivityGapMs: length.ms, graceMs })
        : TimeWindows.of({ sizeMs: length.ms, advanceMs: advance.ms, graceMs }),
    retentionMs: retention?.ms ?? length.ms + graceMs,
  };
}
