import type { Source } from "../catalog";
import type { Environment } from "../functions";
import type { QueryContext } from "../planner/context";
import { type Expression, type Query, standardForm } from "../syntax";

/**
 * The context of a query that ends. NULL and overflow follow standard SQL in every dialect, and NOW() is the time of this call.
 * A query on a view or a captured table has the standard dialect, so that it agrees with the database.
 */
export function pullContext<Context extends QueryContext>(context: Context, sources: readonly Source[] = []): Context {
  const { environment } = context;
  const dialect = sources.some(({ view, changeFormat }) => view ?? changeFormat) && { isStrict: true };
  return { ...context, environment: { ...environment, ...dialect, isStandard: true, startMs: environment.now() } };
}

/** Gives operators their standard meaning, if the context has that. The result can be formatted for another server. */
export function withStandardOperators(
  query: Query,
  { environment }: { readonly environment: Pick<Environment, "isStandard" | "isStrict"> },
): Query {
  if (!environment.isStandard) return query;
  const standard = (written: Expression) => standardForm(written, environment.isStrict === true);
  const { select, where, groupBy, having, orderBy } = query;
  return {
    ...query,
    select: select.map((item) =>
      item.kind === "expression" ? { ...item, expression: standard(item.expression) } : item,
    ),
    where: where && standard(where),
    groupBy: groupBy.map(standard),
    joins: query.joins.map((join) => ({ ...join, on: standard(join.on) })),
    partitionBy: query.partitionBy.map(standard),
    having: having && standard(having),
    orderBy: orderBy.map((key) => ({ ...key, expression: standard(key.expression) })),
  };
}
