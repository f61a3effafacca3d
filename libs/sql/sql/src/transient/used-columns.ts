import { analyze } from "../analysis/analyze";
import { columnsIn } from "../analysis/inputs";
import type { Source } from "../catalog";
import { languageOf, type QueryContext } from "../planner/context";
import type { Query } from "../syntax";

/** The names of the columns that a query on one source reads. @throws SqlError */
export function usedColumnsOf(query: Query, source: Source, context: QueryContext): ReadonlySet<string> {
  const {
    selected,
    orderBy,
    where,
    groupBy = [],
    partitionBy = [],
    having,
  } = analyze(query, [source], languageOf(context), false);
  const results = [...selected, ...orderBy].map(({ expression }) => expression);
  return new Set(columnsIn([...results, where, ...groupBy, ...partitionBy, having]).map(({ name }) => name));
}
