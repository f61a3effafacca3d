// From the analysis of a query to its logical plan, through each rewrite in turn.
import type { DataType } from "@moldau/rows";
import { type Analysis, analyze } from "../../analysis/analyze";
import { idOf } from "../../analysis/inputs";
import type { PlanChoices, Source } from "../../catalog";
import { type Expression, type Query, SqlError } from "../../syntax";
import { languageOf, type QueryContext } from "../context";
import { Compiler } from "../layout";
import { buildPlan } from "./build";
import { combineAggregates } from "./combine-aggregates";
import type { LogicalPlan } from "./nodes";
import { placeKeys, type Placement } from "./place-keys";
import { pruneColumns } from "./prune-columns";
import { pushFilters } from "./push-filters";
import { watchOrigins } from "./watch-origins";

export interface PlanOptions {
  /** The expressions that the caller will evaluate on the rows. */
  readonly results: readonly Expression[];
  /** The plan choices of a persistent query. Undefined for any other query, which runs in one task. */
  readonly choices: PlanChoices | undefined;
}

/**
 * Builds the plan, moves filters before joins, adds repartition topics and partial aggregates, and removes unused columns. A
 * persistent query gets only the rewrites of its stored plan version, because its state depends on them.
 */
export function planQuery(analysis: Analysis, context: QueryContext, { results, choices }: PlanOptions): LogicalPlan {
  const isPersistent = choices !== undefined;
  const filtered = pushFilters(buildPlan(analysis, choices), analysis);
  const { root, isKeyRouted } = placeKeys(filtered, (source) => placementOf(source, choices));
  const combined = choices && choices.version >= 2 ? combineAggregates(root, typerOf(analysis, context)) : root;
  // A repartitioned table is checked for rows that arrive out of order from different source partitions.
  const watched = choices ? watchOrigins(combined, choices) : combined;
  // Stored queries keep the columns of PARTITION BY even if the records already have that key.
  const used = [...results, ...(analysis.partitionBy ?? [])];
  return { root: pruneColumns(watched, used), isPersistent, isKeyRouted, selected: analysis.selected };
}

/** Plans a pull or push query. @throws SqlError */
export function planSelection(
  query: Query,
  sources: readonly Source[],
  context: QueryContext,
): { analysis: Analysis; logical: LogicalPlan } {
  const analysis = analyze(query, sources, languageOf(context), false);
  const results = [...analysis.selected, ...analysis.orderBy].map(({ expression }) => expression);
  return { analysis, logical: planQuery(analysis, context, { results, choices: undefined }) };
}

function placementOf({ topic }: Source, choices: PlanChoices | undefined): Placement {
  if (!choices) return "unchecked";
  if (choices.version === 1) return "assumed";
  return choices.placedTopics.includes(topic) ? "hashed" : "unknown";
}

/** The type is undefined if an expression is invalid, or needs more than the columns of the sources. */
function typerOf({ inputs }: Analysis, context: QueryContext): (expression: Expression) => DataType | undefined {
  const layout = inputs.flatMap((input) =>
    input.fields.map(({ name, type }) => ({ id: idOf(input.reference(name)), type })),
  );
  const compiler = new Compiler(layout, context);
  return (expression) => {
    try {
      return compiler.value(expression).type;
    } catch (error) {
      if (error instanceof SqlError) return undefined;
      throw error;
    }
  };
}
