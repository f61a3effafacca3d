// The topologies of queries, and what happens to their failed records.
import { isOutage } from "@moldau/extensions";
import { SchemaRegistryError } from "@moldau/serdes";
import {
  FailedExpression,
  type LogEntry,
  parseStatement,
  type PersistentPlan,
  type PlanContext,
  planPersistent,
  planTransient,
  planView,
  type Query,
  type QueryDefinition,
  type QueryTopology,
  semanticsOf,
  type Source,
  type StatementOf,
  TimestampError,
  type TransientPlan,
  ViewOverBudget,
  type ViewPlan,
} from "@moldau/sql";
import type { RecordFailure, SkippedRecord } from "@moldau/topology";
import type { FailurePolicy } from "./failure-policy";
import { FIRST_PLAN } from "./plan-choices";
import type { RegistryPort } from "./ports";
import { hasReplacedKey, OtherKey } from "./replaced-keys";
import { contextOf, planContext, type Session } from "./session";

export interface TopologyOptions
  extends Pick<Session, "functions" | "log">, Pick<PlanContext, "onColumn" | "budgetScale" | "rowsInSlice"> {
  readonly registry?: RegistryPort | undefined;
}

function contextOfQuery(query: QueryDefinition, options: TopologyOptions): PlanContext {
  const { properties, types, kind, dialect } = query;
  return planContext({ ...options, properties }, new Map(types), options.registry, {
    isSourceTable: kind === "SOURCE",
    dialect,
    semantics: semanticsOf(query),
  });
}

/** Plans a stored query other than a view again, with the choices that were made when it was created. */
export function planOf(query: QueryDefinition, options: TopologyOptions): PersistentPlan {
  const context = contextOfQuery(query, options);
  const { select, sources, plan: choices = FIRST_PLAN, revision, kind } = query;
  return planPersistent(parseStatement(select) as Query, sources, context, {
    choices,
    revision,
    isReadOnly: kind === "SOURCE",
  });
}

/** @throws SqlError if a function or the registry that the view needs is missing */
export function viewPlanOf(query: QueryDefinition, options: TopologyOptions): ViewPlan {
  const { onColumn, budgetScale, rowsInSlice } = options;
  const context = { ...contextOfQuery(query, options), onColumn, budgetScale, rowsInSlice };
  const statement = parseStatement(query.select) as StatementOf<"createView">;
  return planView(statement, query.sources, context);
}

/** @throws SqlError if a function or the registry that the query needs is missing */
export function topologyOf(query: QueryDefinition, options: TopologyOptions): QueryTopology {
  return (query.sink.view ? viewPlanOf : planOf)(query, options).into(query.sink);
}

/** A SELECT whose results go to a callback. `sources` come from `resolveSources`. @throws SqlError */
export function planSelect(query: Query, sources: readonly Source[], session: Session): TransientPlan {
  return planTransient(query, sources, contextOf(session));
}

/**
 * Logs a record that failed, and skips it. The query fails instead during an outage or if the registry is at fault, because every record
 * would be lost, after an overflow, or if the policy requires that.
 */
export function failureHandler(
  log: (entry: LogEntry) => void,
  policy: FailurePolicy,
): (failure: RecordFailure) => "fail" | "continue" {
  return ({ stage, record, error }) => {
    if (error instanceof SchemaRegistryError || (stage !== "processing" && isOutage(error))) return "fail";
    if (error instanceof FailedExpression || error instanceof ViewOverBudget) return "fail";
    if (record && hasReplacedKey(error, record)) return "continue";
    const message = error instanceof Error ? error.message : String(error);
    const { topic, partition, offset, value } = record ?? {};
    const stopsQuery = policy.failsAt({ stage, error });
    log({
      stage,
      message,
      topic,
      partition,
      offset,
      recordValue: value,
      hasNewKey: error instanceof OtherKey || undefined,
      isLost: stage === "processing" && !(error instanceof TimestampError),
      stopsQuery: stopsQuery || undefined,
    });
    // A view that skipped a part of a change would later remove rows that it has never added.
    if (policy.isView && stage !== "deserialization" && !(error instanceof TimestampError)) return "fail";
    return stopsQuery ? "fail" : "continue";
  };
}

const SKIPPED = {
  key: "The row is skipped, because its key is NULL, and a table, a join or GROUP BY needs one.",
  value: "The record is skipped, because it has no value, and a join or an aggregate needs one.",
};

export function entryOfSkipped({ record, missing }: Pick<SkippedRecord, "record" | "missing">): LogEntry {
  const { topic, partition, offset } = record ?? {};
  return { stage: "processing", kind: `null_${missing}`, message: SKIPPED[missing], topic, partition, offset };
}
