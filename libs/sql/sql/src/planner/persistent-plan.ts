// A query that writes a stream or a table. Planning has two phases, because a new sink gets its columns from the plan.
import { type Row, typesEqual } from "@moldau/rows";
import { reviseResults, type Topology, type Window } from "@moldau/topology";
import { analyze, selectedKeysOf } from "../analysis/analyze";
import { isOptionalKey } from "../analysis/joins";
import {
  type Column,
  columnsOf,
  type DataFormat,
  describeColumns,
  holdsNullColumns,
  type KeyWindow,
  type PlanChoices,
  rowFieldsOf,
  type Source,
} from "../catalog";
import { type CompiledExpression, compileAssignment } from "../expressions";
import { DEPARTURES } from "../functions/departures";
import { type Expression, type Query, quoteName, type SourceKind, SqlError } from "../syntax";
import { isNumeric } from "../values/common-type";
import { asKeyType } from "../values/time-text";
import { windowsPerRecord } from "./aggregate-steps";
import { languageOf, type PlanContext } from "./context";
import { FanOut } from "./fan-out";
import { type Flow, mapRows, Planning, type StateDescription, type Stream, streamOf, withWindow } from "./flow";
import type { Compiler } from "./layout";
import type { PlanLine } from "./logical/format";
import type { LogicalPlan } from "./logical/nodes";
import { planQuery } from "./logical/plan-query";
import { querySteps } from "./query-steps";
import { fieldReader, keyRowOf, recordReader, timestampReader } from "./record-rows";

/** The partition and offset of a result that has no position in a topic. */
const UNKNOWN = -1;

/** How pull queries read a table from a store of its query. The store's keys are rows of the key columns. */
export interface Materialization {
  readonly store: string;
  readonly kind: "keyValue" | "window" | "session";
  /** Whether the bytes of a store's key give its partition. If not, a lookup has to try all partitions. */
  readonly isKeyRouted: boolean;
  /** Whether the keys are stored in the KAFKA format, in which strings keep their order. */
  readonly hasPlainKeys: boolean;
  /** Whether the topic gets a window only when it closes, although the store has it earlier. */
  readonly isFinal?: boolean;
  /** How long a window stays in the store. */
  readonly retentionMs?: number | undefined;
  /** The source row of the table for an entry of the store, or null if WHERE or HAVING excludes it. */
  rowOf(key: Row, stored: unknown, timestampMs: number, window?: Window): Row | null;
}

export interface QueryTopology {
  readonly topology: Topology;
  readonly materialization?: Materialization | undefined;
  readonly logical: LogicalPlan | PlanLine;
}

export interface PersistentPlan {
  readonly kind: SourceKind;
  readonly columns: readonly Column[];
  readonly window: KeyWindow | undefined;
  /** The key format that a new sink inherits, if any. */
  readonly keyFormat: DataFormat | undefined;
  readonly state: readonly StateDescription[];
  /** The unused columns and fields of stored rows, whose invalid values are stored as NULL without a report. */
  readonly uncheckedColumns: ReadonlySet<string>;
  /** A key column from the optional side of an outer join. In a row without a partner, it has the other side's value instead of NULL. */
  readonly optionalKey: Expression | undefined;
  /** Completes the topology; call it once. @throws SqlError if the sink does not fit */
  into(sink: Source): QueryTopology;
}

export interface PersistentOptions {
  readonly choices: PlanChoices;
  /** How often the query was replaced. */
  readonly revision?: number | undefined;
  /** The query of a source table, which only maintains its store. */
  readonly isReadOnly?: boolean;
}

/**
 * Plans the query up to its select list. The caller defines or looks up the sink with the returned columns, and then calls
 * `into`.
 * @throws SqlError
 */
export function planPersistent(
  query: Query,
  sources: readonly Source[],
  context: PlanContext,
  { choices, revision = 0, isReadOnly = false }: PersistentOptions,
): PersistentPlan {
  const analysis = analyze(query, sources, languageOf(context), true);
  const keys = isReadOnly ? analysis.selected.slice(0, analysis.keys.length) : selectedKeysOf(analysis);
  const values = analysis.selected.filter((column) => !keys.includes(column));
  const { groupBy, partitionBy, joins } = analysis;
  const joinKeys = groupBy || partitionBy ? [] : keys.map(({ expression }) => expression);
  const optionalKey = joinKeys.find((expression) => isOptionalKey(expression, joins));
  if (optionalKey) context.environment.warn?.(DEPARTURES.optionalKey);
  const logical = planQuery(analysis, context, { results: values.map(({ expression }) => expression), choices });
  // A copy of a table keeps every version, so that a later join with it meets the same rows as one with the original.
  const cachesTables = isReadOnly || groupBy !== undefined || joins.steps.length > 0;
  const planning = new Planning(context, analysis, new FanOut(windowsPerRecord(query.window)), cachesTables);
  const flow = querySteps(planning, logical.root);
  const compiler = planning.compiler(flow);
  const compiled = values.map(({ expression }) => compiler.value(expression));
  const { window, types } = flow.keying;
  const columns: Column[] = [
    ...keys.map(({ name }, index) => ({ name: name.text, type: asKeyType(types[index]!), role: "key" as const })),
    ...values.map(({ name }, index) => ({ name: name.text, type: compiled[index]!.type, role: "value" as const })),
  ];

  // As in ksqlDB, a join takes the key format of its first side that keeps its key.
  const keySource = analysis.joins.steps.reduce<Source | undefined>(
    (kept, { method, isLeftKeyed, isRightKeyed, input }) =>
      (isLeftKeyed || method === "foreignKey" ? kept : undefined) ?? (isRightKeyed ? input.source : undefined),
    sources[0],
  );
  return {
    kind: analysis.resultKind,
    columns,
    window,
    keyFormat: [keySource, ...sources].find((source) => source && source.keyFormat.name !== "NONE")?.keyFormat,
    state: planning.state,
    uncheckedColumns: planning.uncheckedColumns,
    optionalKey,
    into(sink) {
      const writes = !isReadOnly;
      const targets = columnsOf(sink, "value");
      const fitted = compiled.map((value, index) =>
        writes ? widenToSink(compiler, values[index]!.expression, value, targets[index]) : value,
      );
      const actual = columns.map((column, index) => ({
        ...column,
        type: fitted[index - keys.length]?.type ?? column.type,
      }));
      if (writes) checkFits({ columns: actual, window }, sink, query);
      const result = mapRows(flow, [], compiler.row(fitted));
      if (writes) {
        const results = query.emit === "FINAL" ? streamOf(result) : resultsOf(result, revision);
        const losesNullGroups = groupBy && analysis.groupsNulls && !holdsNullColumns(sink.keyFormat);
        write(context, losesNullGroups ? withoutNullGroups(context, results, sink) : results, sink);
      }
      const materialization = materializationOf(
        result,
        { ...sink, columns: sink.columns.map(asStored) },
        actual.slice(keys.length),
        logical,
      );
      const retentionMs = planning.state.find(({ durationsMs }) => durationsMs)?.durationsMs?.RETENTION;
      return {
        topology: planning.builder.build(),
        materialization: materialization && { ...materialization, retentionMs, isFinal: query.emit === "FINAL" },
        logical,
      };
    },
  };
}

/** The header columns of a source table are values of its result. */
function asStored(column: Column): Column {
  return column.role === "header" ? { ...column, role: "value" } : column;
}

/** A number is widened to the type of an existing sink's DECIMAL column. */
function widenToSink(
  compiler: Compiler,
  expression: Expression,
  value: CompiledExpression,
  target: Column | undefined,
): CompiledExpression {
  if (target?.type.kind !== "DECIMAL" || !isNumeric(value.type) || typesEqual(value.type, target.type)) return value;
  const evaluate = compileAssignment(expression, target.type, compiler.scope(expression));
  return { type: target.type, evaluate: compiler.guarded(expression, evaluate, null) };
}

function checkFits(result: Pick<Source, "columns" | "window">, sink: Source, query: Query): void {
  const [actual, expected] = [result, sink].map((each) =>
    describeColumns([...columnsOf(each, "key"), ...columnsOf(each, "value")]),
  );
  if (actual !== expected) {
    throw new SqlError(
      `The query has the columns (${actual}), but ${quoteName(sink.name)} has (${expected}).`,
      query.select[0]!.at,
    );
  }
  if (JSON.stringify(result.window) !== JSON.stringify(sink.window)) {
    throw new SqlError(`The keys of the query and of ${quoteName(sink.name)} have different windows.`, query.at);
  }
}

/** After CREATE OR REPLACE, a table writes the row of each stored key again, or deletes it. */
function resultsOf(flow: Flow, revision: number): Stream {
  if (!flow.table || !flow.stored || revision === 0) return streamOf(flow);
  return reviseResults(flow.stored.table, { revision, resultOf: flow.stored.rowOf });
}

/** The store keeps these groups for pull queries, but the topic's key format has no place for them. */
function withoutNullGroups({ log }: PlanContext, results: Stream, { topic, keyFormat }: Source): Stream {
  const message = `Topic ${topic} lacks a group whose key is NULL, because a key in the ${keyFormat.name} format cannot hold it.`;
  return results.filter((key, row) => {
    if (!keyRowOf(key)!.includes(null)) return true;
    if (row) log?.({ stage: "processing", kind: "null_group", message });
    return false;
  });
}

function write(context: PlanContext, results: Stream, sink: Source): void {
  const values = columnsOf(sink, "value");
  const timestampOf = sink.timestamp && timestampReader(sink, values, sink.timestamp);
  const stamped = !timestampOf
    ? results
    : results.processValues<Row | null>((step) => ({
        process({ key, value, timestampMs, headers }) {
          step.forward({
            value,
            timestampMs: timestampOf(key, value, { timestampMs, headers, partition: UNKNOWN, offset: UNKNOWN }),
          });
        },
      }));
  stamped.to(sink.topic, {
    name: "write",
    key: withWindow(context.serdeOf(sink, "key", columnsOf(sink, "key")), sink.window),
    value: context.serdeOf(sink, "value", values),
  });
}

function materializationOf(
  flow: Flow,
  table: Source,
  values: readonly Column[],
  { isKeyRouted }: LogicalPlan,
): Materialization | undefined {
  if (!flow.table || !flow.stored) return undefined;
  const { store, rowOf } = flow.stored;
  const { window, encoding } = flow.keying;
  // A stored row has no position in the table's topic.
  const sourceRowOf = recordReader(
    rowFieldsOf(table).map(({ name }) =>
      name === "ROWPARTITION" || name === "ROWOFFSET" ? () => null : fieldReader(table, values, name),
    ),
  );
  const windowedKind = window?.type === "SESSION" ? "session" : "window";
  return {
    store,
    kind: window ? windowedKind : "keyValue",
    isKeyRouted,
    hasPlainKeys: encoding.startsWith("KAFKA "),
    rowOf(keyRow, stored, timestampMs, bounds) {
      const key = bounds ? { key: keyRow, window: bounds } : keyRow;
      const value = rowOf(key, stored as Row);
      return value && sourceRowOf(key, value, { timestampMs, partition: UNKNOWN, offset: UNKNOWN, headers: [] });
    },
  };
}
