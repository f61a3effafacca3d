// Subqueries in expressions. Each becomes left joins with groups of its rows, so that an outer row has at most one partner.
import { type DataType, Types } from "@moldau/rows";
import { callOf, type Expression, type ExpressionOf, parseType, SqlError } from "../../syntax";
import { isContainer } from "../../values/compare";
import { boolean, comparison, integer, isNull, literal, logical } from "./build";
import type { Derived, Lift } from "./clock";
import type { Columns } from "./columns";
import { type Correlation, lookup, repeatable, withInnerKeys, withOuterRows } from "./correlation";
import { aggregateCall } from "./grouping";
import { equalityOf } from "./joins";
import {
  type Computed,
  coversKey,
  type NodeOf,
  unchanged,
  uniqueKeysOf,
  type ViewColumn,
  type ViewNode,
} from "./nodes";
import type { PlanSubquery } from "./resolver";
import type { Selected } from "./select";

type Planned = ReturnType<PlanSubquery>;

/** Rows with at most one for each value of the correlation's keys. */
interface Keyed {
  readonly node: ViewNode;
  readonly correlation: Correlation;
}

/**
 * Returns the expression that replaces the subquery, and the `derived` columns that it reads, with a function that attaches
 * their joins to the outer plan. `correlation` has the keys by which the subquery's rows belong to an outer row.
 */
export function planSubquery(
  { use, operand, at }: ExpressionOf<"subquery">,
  query: Selected,
  isCondition: boolean,
  columns: Columns,
): Planned {
  const [first, other] = query.scope;
  if (use !== "EXISTS" && other) throw new SqlError("This subquery must select exactly one column.", at);
  const value = first!.column;
  const { correlation } = query;
  const derived = (outputs: readonly ViewColumn[], attach: Derived["attach"]): Derived => ({
    columns: outputs,
    needs: [...correlation.free.map(({ reference }) => ({ ...reference, at })), ...(operand ? [operand] : [])],
    attach,
  });
  const joined = (from: ViewNode, right: Keyed, lift: Lift): ViewNode => {
    const { outer, inner } = withOuterRows(from, right.node, right.correlation, lift);
    return lookup(outer, inner, right.correlation, columns, lift);
  };
  const lookedUp = (right: Keyed, column: ViewColumn, fallback?: Expression): Planned => ({
    expression: fallback ? callOf("COALESCE", [column.reference, fallback], at) : { ...column.reference, at },
    derived: derived([column], (from, lift) => joined(from, right, lift)),
  });
  const count = (...args: Expression[]) => aggregateCall(callOf("COUNT", args, at), columns);

  switch (use) {
    case "VALUE": {
      const keys = correlation.keys.map(({ inner }) => inner);
      if (coversKey(keys, uniqueKeysOf(query.node))) return lookedUp(query, value, query.fallback);
      // Several rows are an error only for an outer row that meets them.
      const any = aggregateCall(callOf(isContainer(value.type) ? "ANY_VALUE" : "MIN", [value.reference], at), columns);
      const rows = count();
      const isMany = columns.computed("IS_MANY", comparison(rows.reference, ">", integer(1, at)));
      const right = summarized(groups(query, [any, rows], columns), [...unchanged([any]), isMany]);
      const branches = [{ when: callOf("CHECK_SINGLE_ROW", [isMany.reference], at), result: literal(null, null, at) }];
      return {
        expression: { kind: "case", branches, otherwise: lookedUp(right, any, query.fallback).expression, at },
        derived: derived([any, isMany], (from, lift) => joined(from, right, lift)),
      };
    }
    case "ARRAY": {
      const all = aggregateCall({ ...callOf("ARRAY_AGG", [value.reference], at), orderBy: query.sortKeys }, columns);
      return lookedUp(groups(query, [all], columns), all, literal(all.type, [], at, "ARRAY[]"));
    }
    case "EXISTS": {
      const rows = count();
      const exists = columns.computed("EXISTS", comparison(rows.reference, ">", integer(0, at)));
      return lookedUp(summarized(groups(query, [rows], columns), [exists]), exists, boolean(false, at));
    }
    case "IN": {
      const source = isCondition ? query : { ...query, node: repeatable(query.node) };
      const found = columns.computed("FOUND", boolean(true, at));
      const withMatch = (from: ViewNode, lift: Lift): ViewNode => {
        const own = asTypeOf(lift(operand!), value.type);
        columns.typeOf(comparison(own, "=", value.reference));
        const { pair } = equalityOf(own, value.reference, columns);
        const key = columns.computed("VALUE", pair[1]);
        const right = summarized(groups(source, [], columns, [key]), [...unchanged([key]), found]);
        const join = joined(from, right, lift) as NodeOf<"join">;
        return { ...join, equalities: [...join.equalities, [pair[0], key.reference]] };
      };
      if (isCondition) return { expression: isNull(found.reference, true), derived: derived([found], withMatch) };

      // Without a match, the result is unknown if the subquery has rows, and the operand or one of the values is NULL.
      const [rows, values] = [count(), count(value.reference)];
      const hasRows = columns.computed("HAS_ROWS", comparison(rows.reference, ">", integer(0, at)));
      const hasNull = columns.computed("HAS_NULL", comparison(rows.reference, ">", values.reference));
      const summary = summarized(groups(source, [rows, values], columns), [hasRows, hasNull]);
      const isUnknown = logical("AND", hasRows.reference, logical("OR", isNull(operand!), hasNull.reference));
      const branches = [
        { when: found.reference, result: boolean(true, at) },
        { when: isUnknown, result: literal(Types.BOOLEAN, null, at) },
      ];
      return {
        expression: { kind: "case", branches, otherwise: boolean(false, at), at },
        derived: derived([found, hasRows, hasNull], (from, lift) => joined(withMatch(from, lift), summary, lift)),
      };
    }
  }
}

/** A literal takes the type of the values that it is compared with. */
function asTypeOf(operand: Expression, type: DataType): Expression {
  const meaning = type.kind === "STRING" ? type.meaning : undefined;
  if (!meaning || meaning === "unordered" || meaning === "opaque" || operand.kind !== "literal") return operand;
  return { kind: "cast", operand, type: parseType(meaning), at: operand.at };
}

/**
 * Groups the subquery's rows by the correlation's keys and by `more`, without normalizing them, because the join compares
 * them exactly.
 */
function groups(
  { node, correlation }: Keyed,
  calls: NodeOf<"aggregate">["calls"],
  columns: Columns,
  more: readonly Computed[] = [],
) {
  const keys = correlation.keys.map(({ inner }) => columns.computed("KEY", inner));
  return {
    node: { kind: "aggregate", from: node, keys: [...keys, ...more], calls } satisfies ViewNode,
    correlation: withInnerKeys(correlation, (_, index) => keys[index]!.reference),
    keys,
  };
}

/** Keeps only the keys and `results`. A count changes with every row, and would otherwise update the outer rows each time. */
function summarized({ node, correlation, keys }: ReturnType<typeof groups>, results: readonly Computed[]): Keyed {
  return { node: { kind: "project", from: node, columns: [...unchanged(keys), ...results] }, correlation };
}
