// Turns a query of the standard dialect into its logical plan, with all names resolved and all types checked. This file
// handles WITH, set operations and FROM. A `scope` lists the columns that names can refer to. A `Product` is a set of
// inner-joined tables with their conditions, whose join order is chosen later. `environment.startMs` is set only for a query
// that runs once, and not for a stored view.

import { columnsIn, idOf } from "../../analysis/inputs";
import { isSystemColumn, rowFieldsOf, type Source } from "../../catalog";
import type { QueryContext } from "../../planner/context";
import {
  aliasOf,
  callOf,
  type Expression,
  type JoinedTables,
  type Name,
  type NamedQuery,
  indexOfCommon,
  notInViews,
  quoteName,
  type RelationName,
  type Span,
  SqlError,
  type TableExpression,
  VIEW_RELATIONS_MAX,
  type ViewQuery,
  type ViewSelect,
} from "../../syntax";
import { comparison } from "./build";
import { CLOCK } from "./clock";
import { Columns } from "./columns";
import { correlationOf } from "./correlation";
import { orderOfView } from "./inherited-order";
import { outerJoin, within } from "./joins";
import { asOptional, type Attachment, productOf, withFunction, withLateral } from "./lateral";
import { aliased, matchOf, type Named, withName } from "./names";
import { outputOf, unchanged, type ViewNode } from "./nodes";
import { type Outer, Resolver } from "./resolver";
import { conditionsOf, joinedOf, planSelect, type Product, type Selected, selectedBy } from "./select";
import { setOperation } from "./set-operations";
import { planSubquery } from "./subqueries";
import { firstRows, limited } from "./windows";

/** What a query sees apart from its own tables. */
interface Surroundings {
  /** The queries of WITH. Each sees only those before it. */
  readonly common: readonly (NamedQuery & { readonly outer: Outer | undefined })[];
  readonly outer?: Outer | undefined;
  readonly isScalar?: boolean;
}

type Ordered = Pick<Selected, "node" | "scope" | "sortKeys">;

/** A table that may use the columns before it. If it does not, it has a `product` of its own. */
interface Lateral {
  readonly product?: Product;
  attach(attachment: Attachment): Product;
}

const independent = (product: Product): Lateral => ({ product, attach: ({ left }) => productOf([left, product]) });

/** The names of the outer query stay visible, but using one is an error. */
const outOfReach = (outer: Outer | undefined): Outer | undefined => outer && { ...outer, isOutOfReach: true };

export class Binder {
  readonly columns: Columns;
  private relationCount = 0;

  constructor(
    private readonly sources: readonly Source[],
    context: QueryContext,
  ) {
    this.columns = new Columns(context, [CLOCK]);
  }

  /** @throws SqlError */
  query(query: ViewQuery, around: Surroundings = { common: [] }): Selected {
    const selected = this.unlimited(query, around);
    const keys = selected.correlation.keys.map(({ inner }) => inner);
    return {
      ...selected,
      node: limited(firstRows(selected.node, keys, selected.sortKeys, query.at), query, this.columns),
    };
  }

  /** Binds a query without its LIMIT and OFFSET. @throws SqlError */
  unlimited(
    { common: own, operator, terms, orderBy, limit, offset, at }: ViewQuery,
    around: Surroundings = { common: [] },
  ): Selected {
    const { columns } = this;
    const common = [...around.common, ...own.map((each) => ({ ...each, outer: outOfReach(around.outer) }))];
    const first = terms[0]!;
    const isScalar = around.isScalar && limit === undefined && offset === undefined;
    if (terms.length === 1 && first.kind === "select")
      return this.select(first, orderBy, { common, outer: around.outer, isScalar });
    const inner = { common, outer: outOfReach(around.outer) };
    const bound = terms.map((term) =>
      term.kind === "select" ? this.select(term, [], inner) : this.query(term, inner),
    );
    // PostgreSQL appends the terms of UNION ALL, each in its order.
    const keepsOrders =
      columns.context.environment.startMs !== undefined &&
      operator === "UNION ALL" &&
      terms.length > 1 &&
      orderBy.length === 0;
    const sorted = (term: Selected): Selected =>
      term.sortKeys.length > 0
        ? { ...term, node: { ...firstRows(term.node, [], term.sortKeys, at), limit: Infinity } }
        : term;
    const { node, scope } = setOperation(operator, keepsOrders ? bound.map(sorted) : bound, at, columns);
    const items = scope.map(({ name, column }) => ({ name, expression: column.reference }));
    const resolver = this.resolverIn(inner);
    const sortKeys = orderBy.map((key) => ({
      ...key,
      expression: selectedBy(key.expression, items, columns) ?? resolver.resolve(key.expression, scope),
    }));
    return {
      node: resolver.provide(
        node,
        sortKeys.map(({ expression }) => expression),
      ),
      scope,
      sortKeys: bound.length === 1 && orderBy.length === 0 ? bound[0]!.sortKeys : sortKeys,
      correlation: correlationOf([]),
    };
  }

  private resolverIn({ common, outer }: Surroundings): Resolver {
    return new Resolver(this.columns, outer, (subquery, around, isCondition) => {
      this.countRelation(subquery);
      const query = this.query(subquery.query, { common, outer: around, isScalar: subquery.use === "VALUE" });
      return planSubquery(subquery, query, isCondition, this.columns);
    });
  }

  private countRelation({ at }: Pick<Name, "at">): void {
    this.relationCount++;
    if (this.relationCount <= VIEW_RELATIONS_MAX) return;
    throw new SqlError(
      `A view can read at most ${VIEW_RELATIONS_MAX} tables and subqueries. Split it into several views.`,
      at,
    );
  }

  private select(select: ViewSelect, orderBy: ViewQuery["orderBy"], around: Surroundings): Selected {
    const resolver = this.resolverIn(around);
    const product = select.from.reduce(
      (left, table) => this.after({ left, resolver, columns: this.columns }, table, around),
      productOf([]),
    );
    return planSelect(select, product, {
      resolver,
      columns: this.columns,
      orderBy,
      isScalar: around.isScalar ?? false,
    });
  }

  private relation(name: RelationName, alias: Name, { common }: Surroundings): Ordered {
    const index = indexOfCommon(
      name,
      common.map((each) => each.name.text),
    );
    const named = common[index];
    const source = withName(name.text, this.sources, (each) => each.name)[0]!;
    if (named) return this.subquery({ ...named, name: alias }, { common: common.slice(0, index), outer: named.outer });
    if (source.kind === "TABLE" && source.window)
      throw notInViews("a windowed table, whose rows expire", name.at, "Read the stream that it aggregates.");
    const scope = rowFieldsOf(source).map(({ name: text, type }, position) => ({
      relation: alias.text,
      name: text,
      spelling: source.columns[position]?.spelling,
      column: this.columns.declare(alias.text, text, type, name.at),
      isHidden: isSystemColumn(text) || source.columns[position]?.isHidden,
    }));
    const sortKeys = this.columns.context.environment.startMs === undefined ? [] : orderOfView(source, scope);
    return { node: { kind: "read", source, columns: scope.map(({ column }) => column) }, scope, sortKeys };
  }

  private subquery({ name, columns, query }: NamedQuery, around: Surroundings): Selected {
    const selected = this.query(query, around);
    return { ...selected, scope: aliased(selected.scope, name, columns) };
  }

  /** The product of the tables so far and one more. */
  private after(attachment: Attachment, table: TableExpression, around: Surroundings): Product {
    const { left, resolver } = attachment;
    const bound = this.lateral(table, left.scope, around, resolver);
    if (bound) return bound.attach(attachment);
    return productOf([left, this.table(table, around, resolver)]);
  }

  /** Undefined unless the table can use the columns of `scope`. */
  private lateral(
    table: TableExpression,
    scope: readonly Named[],
    around: Surroundings,
    resolver: Resolver,
  ): Lateral | undefined {
    if (table.kind === "function") {
      this.countRelation(table.name);
      const call = resolver.resolve(table.call, scope);
      const attach = (attachment: Attachment) => withFunction(table, call, attachment);
      return columnsIn([call]).length > 0
        ? { attach }
        : independent(attach({ left: productOf([]), resolver, columns: this.columns }));
    }
    if (table.kind !== "subquery" || !table.isLateral) return undefined;
    this.countRelation(table.name);
    const selected = this.subquery(table, { common: around.common, outer: { resolver, scope } });
    if (selected.correlation.keys.length === 0) return independent(productOfOne(selected));
    return { attach: (attachment) => withLateral(selected, table.name.at, attachment) };
  }

  private table(table: TableExpression, around: Surroundings, resolver: Resolver): Product {
    if (table.kind === "function" || (table.kind === "subquery" && table.isLateral))
      return this.after({ left: productOf([]), resolver, columns: this.columns }, table, around);
    if (table.kind !== "name" && table.kind !== "subquery") return this.join(table, around, resolver);
    this.countRelation(table.name);
    return productOfOne(
      table.kind === "name"
        ? this.relation(table.name, aliasOf(table), around)
        : this.subquery(table, { common: around.common, outer: outOfReach(around.outer) }),
    );
  }

  /**
   * Binds an explicit join. An inner join only adds to the product. An outer join becomes a node at once, because it cannot
   * be reordered.
   */
  private join(
    { kind, left, right, on, using: named, isNatural, at }: JoinedTables,
    around: Surroundings,
    resolver: Resolver,
  ): Product {
    const { columns } = this;
    const first = this.table(left, around, resolver);
    const lateral = this.lateral(right, first.scope, around, resolver);
    if (lateral && !lateral.product) {
      if (named || isNatural || kind === "RIGHT" || kind === "FULL")
        throw notInViews(
          "this join with a table that uses the columns of the other side",
          at,
          "Use JOIN or LEFT JOIN with ON.",
        );
      const joined = lateral.attach({ left: first, outer: kind === "LEFT" ? { on } : undefined, resolver, columns });
      const conditions = kind === "LEFT" ? [] : conditionsOf(on, joined.scope, resolver, columns);
      return { ...joined, conditions: [...joined.conditions, ...conditions] };
    }
    const sides = [first, lateral?.product ?? this.table(right, around, resolver)].map((side, index) =>
      kind === "FULL" || kind === (index === 0 ? "RIGHT" : "LEFT") ? { ...side, scope: asOptional(side.scope) } : side,
    );
    const product = productOf(sides);
    const using = isNatural ? commonNames(sides[0]!.scope, sides[1]!.scope, at) : (named ?? []);
    const pairs = using.map((name) => sides.map(({ scope }) => usedColumn(name, scope)) as [Named, Named]);
    const equalities = pairs.map(([a, b]) => comparison({ ...a.column.reference, at }, "=", b.column.reference));
    equalities.forEach(columns.typeOf);
    const conditions = [...conditionsOf(on, product.scope, resolver, columns), ...equalities];
    const scopeWith = (merged: readonly Named["column"][]): Named[] => [
      ...pairs.map(([{ name, spelling }], index) => ({ name, spelling, column: merged[index]! })),
      ...product.scope.map((each) => (pairs.flat().includes(each) ? { ...each, isMerged: true } : each)),
    ];
    const scope = scopeWith(pairs.map((pair) => pair[Number(kind === "RIGHT")]!.column));
    if (kind === "INNER" || kind === "CROSS")
      return { ...product, scope, conditions: [...product.conditions, ...conditions] };

    if (resolver.usesOuter([...product.conditions, ...conditions]))
      throw notInViews(
        "columns of an outer query in the conditions of an outer join",
        at,
        "Move the condition to WHERE.",
      );
    const nodes = (kind === "RIGHT" ? sides.toReversed() : sides).map((side) => joinedOf(side, resolver, columns));
    // A subquery in ON is computed on the side that has all the columns that it needs.
    for (const column of columnsIn(conditions).filter((each) => resolver.isDerived(idOf(each)))) {
      const isOwn = (each: Expression) => !resolver.isDerived(idOf(each)) && idOf(each) !== CLOCK.id;
      const needs = columnsIn(resolver.expanded([column])).filter(isOwn);
      const side = nodes.findLastIndex((node) => needs.every(within(node)));
      if (side < 0)
        throw notInViews(
          "a subquery in ON that uses both sides of an outer join",
          at,
          "Move it to a subquery in FROM.",
        );
      nodes[side] = resolver.provide(nodes[side]!, [column]);
    }
    const joined = outerJoin({ left: nodes[0]!, right: nodes[1]!, isFull: kind === "FULL" }, conditions, columns);
    // The derived columns are NULL in a row without a partner, so later clauses must compute their own.
    const kept = outputOf(joined).filter(({ id }) => !resolver.isDerived(id));
    const merged = (kind === "FULL" ? pairs : []).map((pair) =>
      columns.computed(
        pair[0].name,
        callOf(
          "COALESCE",
          pair.map(({ column }) => column.reference),
          at,
        ),
      ),
    );
    const isWhole = merged.length === 0 && kept.length === outputOf(joined).length;
    const node: ViewNode = isWhole
      ? joined
      : { kind: "project", from: joined, columns: [...unchanged(kept), ...merged] };
    return { inputs: [node], conditions: [], scope: kind === "FULL" ? scopeWith(merged) : scope, order: [] };
  }
}

function usedColumn({ text, at }: Name, scope: readonly Named[]): Named {
  const match = matchOf({ kind: "column", name: text, at }, scope);
  if (!match) throw new SqlError(`Column ${quoteName(text)} of USING must exist on both sides of the join.`, at);
  return match;
}

function commonNames(left: readonly Named[], right: readonly Named[], at: Span): Name[] {
  const visible = (scope: readonly Named[]) => scope.filter(({ isHidden, isMerged }) => !isHidden && !isMerged);
  return visible(left)
    .filter(({ name }) => withName(name, visible(right), (each) => each.name).length > 0)
    .map(({ name }) => ({ text: name, at }));
}

function productOfOne({ node, scope, sortKeys }: Ordered): Product {
  return { inputs: [node], conditions: [], scope, order: sortKeys };
}
