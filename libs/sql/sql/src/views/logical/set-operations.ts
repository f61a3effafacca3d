// UNION, EXCEPT and INTERSECT. All but UNION ALL group the rows of all terms, and count where they come from.
import { type DataType, formatType, Types } from "@moldau/rows";
import { callOf, quoteName, type SetOperator, type Span, SqlError } from "../../syntax";
import { typeOfAlternatives } from "../../values/database-types";
import { commonMeaning, meaningOf, withMeaning } from "../../values/meanings";
import { comparison, integer, logical } from "./build";
import type { Columns } from "./columns";
import { aggregateCall, grouped } from "./grouping";
import { converted, widerType } from "./joins";
import type { Bound, Named } from "./names";
import { unchanged, type ViewColumn, type ViewNode } from "./nodes";
import { firstRows, partitionOf } from "./windows";

/** The limit for EXCEPT and INTERSECT, each term of which adds an aggregation after the previous one. */
const COMPARED_TERMS_MAX = 32;

export function setOperation(operator: SetOperator, terms: readonly Bound[], at: Span, columns: Columns): Bound {
  if (terms.length === 1) return terms[0]!;
  if (!operator.startsWith("UNION") && terms.length > COMPARED_TERMS_MAX)
    throw new SqlError(`${operator} can combine at most ${COMPARED_TERMS_MAX} queries.`, at);
  const scope = commonScope(operator, terms, at, columns);
  const outputs = scope.map(({ column }) => column);
  const inputs = terms.map((term): ViewNode => ({
    kind: "project",
    from: term.node,
    columns: outputs.map((column, index) => {
      const own = term.scope[index]!.column;
      return { ...column, expression: converted(own.reference, own.type, column.type) };
    }),
  }));
  const union: ViewNode = { kind: "union", inputs };
  if (operator === "UNION ALL") return { node: union, scope };
  if (operator === "UNION") return { node: grouped(union, unchanged(outputs), [], columns), scope };
  return { node: inputs.reduce((left, right) => compared(operator, [left, right], outputs, at, columns)), scope };
}

function commonScope(operator: SetOperator, terms: readonly Bound[], at: Span, columns: Columns): Named[] {
  const first = terms[0]!;
  if (terms.some(({ scope }) => scope.length !== first.scope.length))
    throw new SqlError(`Each query of ${operator} must have the same number of columns.`, at);
  return first.scope.map(({ name, spelling }, index): Named => {
    const typed = terms.map((term) => term.scope[index]!.column).filter((column) => !columns.untyped.has(column));
    const hasCitext = typed.some(({ type }) => meaningOf(type) === "citext");
    const types = typed.filter((column) => !hasCitext || !columns.literals.has(column)).map(({ type }) => type);
    const type = types.reduce<DataType | undefined>((a, b) => a && widerType(a, b), types[0] ?? Types.STRING);
    if (!type)
      throw new SqlError(
        `Column ${quoteName(name)} of ${operator} cannot be ${types.map((each) => formatType(each)).join(" and ")}. Use CAST.`,
        at,
      );
    const common = withMeaning(typeOfAlternatives(type, types), commonMeaning(types, at));
    return { name, spelling, column: columns.declare(undefined, name, common, at) };
  });
}

/**
 * Plans EXCEPT or INTERSECT of two sides: it unites them, counts the rows of each side for each distinct row, and filters by
 * those counts. With ALL, the copies of a row are first numbered, which makes them distinct rows.
 */
function compared(
  operator: SetOperator,
  sides: readonly ViewNode[],
  outputs: readonly ViewColumn[],
  at: Span,
  columns: Columns,
): ViewNode {
  const copy = operator.endsWith("ALL") ? columns.declare(undefined, "COPY", Types.BIGINT, at) : undefined;
  const keys = unchanged(copy ? [...outputs, copy] : outputs);
  const side = columns.declare(undefined, "SIDE", Types.BIGINT, at);
  const partitionBy = partitionOf(
    outputs.map(({ reference }) => reference),
    columns,
  );
  const inputs = sides.map((from, index): ViewNode => ({
    kind: "project",
    from: copy ? { ...firstRows(from, partitionBy, [], at), limit: Infinity, rank: copy } : from,
    columns: [...keys, { ...side, expression: integer(index, at) }],
  }));
  const counts = sides.map((_, index) =>
    aggregateCall({ ...callOf("COUNT", [], at), filter: comparison(side.reference, "=", integer(index, at)) }, columns),
  );
  const condition = logical(
    "AND",
    comparison(counts[0]!.reference, ">", integer(0, at)),
    comparison(counts[1]!.reference, operator.startsWith("EXCEPT") ? "=" : ">", integer(0, at)),
  );
  const from: ViewNode = { kind: "filter", from: grouped({ kind: "union", inputs }, keys, counts, columns), condition };
  return { kind: "project", from, columns: unchanged(outputs) };
}
