// The logical plan of a query on one source, compiled for a caller that reads the rows itself: a pull query, which ends, or a push
// query without state. Its nodes are those from which a persistent query builds its topology.
import { type Row, ValueError } from "@moldau/rows";
import { idOf } from "../analysis/inputs";
import { type UsedColumns, usedColumnsIn } from "../analysis/used-fields";
import type { Source } from "../catalog";
import { failIfRequired } from "../expressions";
import { windowsPerRecord } from "../planner/aggregate-steps";
import type { QueryContext } from "../planner/context";
import { FAN_OUT_MAX } from "../planner/fan-out";
import { Compiler } from "../planner/layout";
import { inputsOfNode, type PlanNode } from "../planner/logical/nodes";
import { planSelection } from "../planner/logical/plan-query";
import { expansion, projection, type SelectShape } from "../planner/projection";
import type { Query } from "../syntax";
import { type Grouping, planGrouping } from "./grouping";
import type { Memory } from "./memory";

/** The methods of a plan take source rows (`rowFieldsOf`). A row that cannot be processed fails the query, or is logged and skipped. */
export interface ScanPlan extends SelectShape {
  readonly used: UsedColumns;
  /** WHERE, which the other methods do not apply. */
  matches(this: void, sourceRow: Row): boolean;
  /** The results of one row, unless the query aggregates. */
  project(this: void, sourceRow: Row): Row[];
  /** The result for a tombstone, with only its key columns and the bounds of its window. */
  keyOnly(this: void, sourceRow: Row): Row;
  /** Set if the query aggregates. */
  readonly startGroups: ((memory: Memory) => Groups) | undefined;
}

interface Groups {
  add(sourceRow: Row): void;
  /** One item for each group: its result, or undefined if HAVING rejects it. */
  results(): Iterable<Row | undefined>;
}

const chainOf = (node: PlanNode): PlanNode[] => [...inputsOfNode(node).flatMap(chainOf), node];

/**
 * Compiles the plan's nodes in order, from the source to the select list. Each node that changes the layout of the rows
 * starts a new compiler.
 * @throws SqlError
 */
export function planScan(query: Query, source: Source, context: QueryContext): ScanPlan {
  const { analysis, logical } = planSelection(query, [source], context);
  const input = analysis.inputs[0]!;
  const sourceCompiler = new Compiler(
    input.fields.map(({ name, type }) => ({ id: idOf(input.reference(name)), type })),
    context,
  );
  const report = (error: unknown): null => {
    if (!(error instanceof ValueError)) throw error;
    failIfRequired(error, "the result", context.environment);
    context.log?.({ stage: "processing", message: error.message, topic: source.topic });
    return null;
  };

  let compiler = sourceCompiler;
  let matches: ScanPlan["matches"] = () => true;
  let passesHaving = matches;
  let expand: ((row: Row) => Row[]) | undefined;
  let grouping: Grouping | undefined;
  // The other nodes place and store records, which is the work of the caller.
  for (const node of chainOf(logical.root)) {
    if (node.kind === "filter" && grouping) passesHaving = compiler.predicate(node.condition);
    else if (node.kind === "filter") matches = compiler.predicate(node.condition);
    else if (node.kind === "expand") {
      const expanded = expansion(compiler, node.calls, Math.floor(FAN_OUT_MAX / windowsPerRecord(query.window)));
      [expand, compiler] = [expanded.expand, new Compiler(expanded.layout, context)];
    } else if (node.kind === "aggregate") {
      if (node.window?.grace ?? node.window?.retention)
        context.environment.warn?.(
          "GRACE PERIOD and RETENTION have no effect in a pull query, which counts every record.",
        );
      grouping = planGrouping(
        node,
        compiler,
        input.fields.findIndex(({ name }) => name === "ROWTIME"),
        report,
      );
      compiler = new Compiler(grouping.layout, context);
    }
  }
  const { columns, sortKeys, project, tombstoneOf } = projection(compiler, analysis);
  const keyOf = sourceCompiler.row(grouping ? [] : analysis.keys.map(([key]) => sourceCompiler.value(key!)));
  const eachRow = <T>(visit: (row: Row) => T) =>
    sourceCompiler.budget.perCall((row: Row): T[] => {
      try {
        return expand ? expand(row).map((each) => visit(each)) : [visit(row)];
      } catch (error) {
        return report(error) ?? [];
      }
    });
  const startGroups = (memory: Memory): Groups => {
    const groups = grouping!.start(memory);
    return {
      add: eachRow(groups.add),
      *results() {
        for (const row of groups.rows()) yield passesHaving(row) ? project(row) : undefined;
      },
    };
  };
  return {
    columns: grouping ? columns.map((column) => ({ ...column, isKey: false })) : columns,
    sortKeys,
    used: usedColumnsIn(analysis, input),
    matches,
    project: eachRow(project),
    // A row of a windowed source ends with WINDOWSTART and WINDOWEND.
    keyOnly: (row) =>
      tombstoneOf(keyOf(row), source.window && { startMs: row.at(-2) as number, endMs: row.at(-1) as number }),
    startGroups: grouping && startGroups,
  };
}
