// A SELECT whose results go to a callback.
import type { Row } from "@moldau/rows";
import type { Topology, Window } from "@moldau/topology";
import type { Source } from "../catalog";
import type { Query, SourceKind } from "../syntax";
import { pullContext, withStandardOperators } from "../transient/pull-context";
import { windowsPerRecord } from "./aggregate-steps";
import type { PlanContext } from "./context";
import { FanOut } from "./fan-out";
import { Planning, streamOf } from "./flow";
import { withGracePeriods } from "./grace-periods";
import type { LogicalPlan } from "./logical/nodes";
import { planSelection } from "./logical/plan-query";
import { projection, type SelectShape } from "./projection";
import { querySteps } from "./query-steps";
import { keyRowOf, windowOf } from "./record-rows";

export interface SelectResult {
  /** The row of a tombstone has values only in its key columns. */
  readonly row: Row;
  readonly isTombstone: boolean;
  readonly key: Row | null;
  readonly window?: Window | undefined;
  readonly timestampMs: number;
}

export interface TransientPlan extends SelectShape {
  readonly resultKind: SourceKind;
  readonly isWindowed: boolean;
  readonly logical: LogicalPlan;
  topology(onRow: (result: SelectResult) => void): Topology;
}

/** The caller applies ORDER BY and LIMIT. @throws SqlError */
export function planTransient(written: Query, sources: readonly Source[], given: PlanContext): TransientPlan {
  // A pull query needs no topology, and is planned here only for EXPLAIN.
  const context = written.emit ? given : pullContext(given, sources);
  const standard = withStandardOperators(written, context);
  const query = written.emit && context.environment.isStrict ? withGracePeriods(standard) : standard;
  const { analysis, logical } = planSelection(query, sources, context);
  const { resultKind } = analysis;
  const build = () => {
    const planning = new Planning(context, analysis, new FanOut(windowsPerRecord(query.window)));
    const flow = querySteps(planning, logical.root);
    return { planning, flow, ...projection(planning.compiler(flow), analysis) };
  };
  const checked = build();
  return {
    columns: checked.columns,
    sortKeys: checked.sortKeys,
    resultKind,
    isWindowed: checked.flow.keying.window !== undefined,
    logical,
    topology(onRow) {
      const { planning, flow, project, tombstoneOf } = build();
      streamOf(flow).processValues(() => ({
        process({ key, value, timestampMs }) {
          if (value === null && resultKind === "STREAM") return;
          const row = value ? project(value) : tombstoneOf(keyRowOf(key), windowOf(key));
          onRow({ row, isTombstone: value === null, key: keyRowOf(key), window: windowOf(key), timestampMs });
        },
      }));
      return planning.builder.build();
    },
  };
}
