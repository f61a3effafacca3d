import { analyze } from "../analysis/analyze";
import { type UsedColumns, usedColumnsIn } from "../analysis/used-fields";
import type { Source } from "../catalog";
import { languageOf, type QueryContext } from "../planner/context";
import type { Query } from "../syntax";

/** The columns that a query on one source reads. @throws SqlError */
export function usedColumnsOf(query: Query, source: Source, context: QueryContext): UsedColumns {
  const analysis = analyze(query, [source], languageOf(context), false);
  return usedColumnsIn(analysis, analysis.inputs[0]!);
}
