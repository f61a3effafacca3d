import type { QueryContext } from "../planner/context";
import { type Expression, isConcatenationOperator, mapChildren, type Query } from "../syntax";

/** The context of a query that ends. Its expressions follow standard SQL, and NOW() is the time of this call. */
export function pullContext<Context extends QueryContext>(context: Context): Context {
  const { environment } = context;
  return { ...context, environment: { ...environment, isStandard: true, startMs: environment.now() } };
}

/** Gives `||` its standard meaning. The result can be formatted for another server. */
export function withStandardOperators(query: Query, { environment }: QueryContext): Query {
  if (environment.keepsKsqlNulls) return query;
  const standard = (written: Expression): Expression => {
    const node = mapChildren(written, standard);
    return isConcatenationOperator(node) ? { ...node, name: { ...node.name, text: "TEXTCAT" } } : node;
  };
  const { select, where, groupBy, having, orderBy } = query;
  return {
    ...query,
    select: select.map((item) =>
      item.kind === "expression" ? { ...item, expression: standard(item.expression) } : item,
    ),
    where: where && standard(where),
    groupBy: groupBy.map(standard),
    having: having && standard(having),
    orderBy: orderBy.map((key) => ({ ...key, expression: standard(key.expression) })),
  };
}
