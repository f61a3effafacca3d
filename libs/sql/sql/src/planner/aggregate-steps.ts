// GROUP BY. The store `aggregate` holds the states of the aggregate functions; the grouped values are in its keys.
import { type Row, Types, type Value } from "@moldau/rows";
import { SessionWindows, TimeWindows } from "@moldau/topology";
import type { Analysis } from "../analysis/analyze";
import { columnsIn, idOf } from "../analysis/inputs";
import { checkKeyType, type KeyWindow, WINDOW_COLUMNS } from "../catalog";
import { compileAggregate, type CompiledAggregate, withWideSum } from "../expressions";
import { type Call, childrenOf, type Expression, SqlError, type Window } from "../syntax";
import type { RowBudget } from "../values/row-budget";
import {
  type Flow,
  mapRows,
  type Planning,
  repartition,
  storedIn,
  type Stream,
  type Table,
  type TableFlow,
} from "./flow";
import { DEFAULT_LIFETIME_MS } from "./join-steps";
import { compareIds, type Layout, narrowing } from "./layout";
import { type Key, keyRowOf, windowOf } from "./record-rows";

const STORE = "aggregate";
const WINDOWS_PER_RECORD_MAX = 10_000;
/** The key of the only group of a query without GROUP BY. */
const ALL_ROWS: Row = [];

export function windowsPerRecord(window: Window | undefined): number {
  return window?.kind === "HOPPING" ? Math.ceil(window.size.ms / window.advance.ms) : 1;
}

export function aggregate(planning: Planning, input: Flow, analysis: Analysis): TableFlow {
  const { window, emit } = analysis.query;
  const groupBy = analysis.groupBy!;
  const { keys, keyOf } = groupKeysOf(planning, input, groupBy);
  const keyedBy = keys.map(({ id }) => id).join(", ");
  const isKeyed =
    !input.table &&
    !input.keying.window &&
    keys.length > 0 &&
    keys.length === input.keying.ids.length &&
    keys.every(({ id }, index) => input.keying.ids[index]!.includes(id));
  const keying = isKeyed ? input.keying : planning.internalKeying(keys);

  // Sorted, so that the stored states do not depend on the order of the select list.
  const calls = analysis.aggregates.map((call) => ({ id: idOf(call), call })).sort(compareIds);
  const { layout, narrow } = isKeyed
    ? { layout: input.layout, narrow: undefined }
    : narrowing(input.layout, inputsOf(analysis));
  const compiler = planning.compiler({ layout });
  const isPull = !planning.isPersistent && emit === undefined;
  const functions = calls.map(({ call }) => {
    const scope = compiler.scope(call);
    return compileAggregate(isPull ? withWideSum(call, scope) : call, scope);
  });
  const states = calls.map(({ id }, index) => ({ id, type: functions[index]!.stateType }));
  const store = { name: STORE, key: keying.serde, value: planning.serde(states) };
  const initial: Row = functions.map((each) => each.initial);
  const add = stepOf(
    functions.map((each) => each.add),
    compiler.budget,
  );

  const windowing = window && windowsOf(window, emit === "FINAL");
  let table: unknown;
  if (input.table) {
    const undo = stepOf(
      functions.map((each, index) => undoOf(each, calls[index]!.call)),
      compiler.budget,
    );
    planning.addState(`${STORE}-repartition`, { layout, keying }, { "its key": keyedBy });
    table = input.table
      .groupBy((_key, row) => [keyOf(row!), narrow!(row!)], {
        name: STORE,
        key: keying.serde,
        value: planning.serde(layout),
      })
      .aggregate<Row | null>(() => initial, add, undo, store);
  } else {
    let stream = input.stream.filter((key, row) => row !== null && !(isKeyed && hasNull(key as Row | null)));
    if (narrow) {
      const keyed: Stream = stream.map<Key, Row | null>((_key, row) => [keyOf(row!), narrow(row!)]);
      ({ stream } = repartition(planning, { stream: keyed, layout, keying }, STORE, keyedBy));
    }
    const grouped = stream.groupByKey();
    const options = { emit: emit === "FINAL" ? "onWindowClose" : "onWindowUpdate" } as const;
    const untyped = store as never;
    if (!windowing) table = grouped.aggregate<Row | null>(() => initial, add, untyped);
    else {
      const { windows, retentionMs } = windowing;
      const retained = { ...store, retentionMs } as never;
      const merge = (_key: unknown, a: Row | null, b: Row | null) =>
        functions.map((each, i) => each.merge(a![i]!, b![i]!));
      table =
        windows.kind === "session"
          ? grouped.windowedBy(windows, options).aggregate<Row | null>(() => initial, add, merge, retained)
          : grouped.windowedBy(windows, options).aggregate<Row | null>(() => initial, add, retained);
    }
  }

  const keyWindow = window && keyWindowOf(window);
  planning.steps.push(`Aggregate ${calls.map(({ id }) => id).join(", ")} by ${keyedBy || "nothing"} in store ${STORE}`);
  planning.addState(
    STORE,
    { layout: states, keying },
    {
      "the GROUP BY clause": keyedBy,
      "the WINDOW clause": JSON.stringify([
        keyWindow,
        window?.kind === "HOPPING" && window.advance.ms,
        window?.kind === "SESSION" && window.gap.ms,
      ]),
      "the EMIT clause": String(emit === "FINAL"),
      // Rows that a table has added must be subtracted under the same condition.
      "the WHERE clause of a table's aggregation": input.table && analysis.where ? idOf(analysis.where) : "",
    },
    { durationsMs: windowing && { "GRACE PERIOD": windowing.windows.graceMs, RETENTION: windowing.retentionMs } },
  );
  const results: Layout = [
    ...keys,
    ...calls.map(({ id }, index) => ({ id, type: functions[index]!.type, isComputed: true })),
    ...(window ? WINDOW_COLUMNS.map(({ name }) => ({ id: name, type: Types.BIGINT })) : []),
  ];
  const stored = {
    table: table as Table,
    layout: states,
    keying: { ...keying, window: keyWindow },
    stored: storedIn(STORE),
  };
  return mapRows(stored, results, (state, key) => resultOf(functions, state, key));
}

/** The ids of the columns and table functions that the aggregate functions read. */
function inputsOf({ aggregates, tableFunctions }: Analysis): Set<string> {
  const computed = new Set(tableFunctions.map(idOf));
  const within = (node: Expression): Expression[] =>
    node.kind === "call" && computed.has(idOf(node)) ? [node] : childrenOf(node).flatMap(within);
  return new Set([...columnsIn(aggregates), ...aggregates.flatMap(within)].map(idOf));
}

function hasNull(key: Row | null): boolean {
  return key === null || key.includes(null);
}

/** As in ksqlDB, a row with a NULL among its grouped values belongs to no group. */
function groupKeysOf(planning: Planning, input: Flow, groupBy: readonly Expression[]) {
  const compiler = planning.compiler(input);
  const compiled = groupBy.map((expression) => compiler.value(expression));
  for (const [index, key] of compiled.entries()) checkKeyType(key, groupBy[index]!.at);
  const build = compiler.row(compiled);
  const keyOf = (row: Row): Row | null => {
    const key = build(row);
    if (!hasNull(key)) return key;
    planning.context.log?.({
      stage: "processing",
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

function stepOf(
  steps: readonly CompiledAggregate["add"][],
  budget: RowBudget,
): (key: unknown, row: Row | null, state: Row | null) => Row {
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
  if (length.ms <= 0) throw new SqlError("The duration of a window must be positive.", length.at);
  if (advance.ms <= 0 || advance.ms > length.ms)
    throw new SqlError("ADVANCE BY must be positive and at most SIZE.", advance.at);
  if (windowsPerRecord(window) > WINDOWS_PER_RECORD_MAX) {
    throw new SqlError(
      `A record would be in more than ${WINDOWS_PER_RECORD_MAX} windows. Increase ADVANCE BY.`,
      advance.at,
    );
  }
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
