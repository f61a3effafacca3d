// Resolves the expressions of one SELECT. A subquery or a use of the time is replaced with columns that no node has yet; `provide`
// adds the nodes that compute them, before or after the aggregation, wherever a clause needs them.
import { columnsIn, idOf } from "../../analysis/inputs";
import { unknownColumn } from "../../expressions";
import { standardFunction } from "../../functions/standard";
import {
  callOf,
  type ColumnReference,
  type Expression,
  type ExpressionOf,
  mapChildren,
  notInViews,
  SqlError,
} from "../../syntax";
import { isAge, withAgeParts } from "./age";
import { isNull } from "./build";
import { clockOf, type Derived, type Lift, withoutClock } from "./clock";
import type { Columns } from "./columns";
import { withComparedEnums, withEnumType } from "./enum-casts";
import { matchOf, type Named, ofRelation } from "./names";
import { nodesOf, outputOf, type ViewColumn, type ViewNode } from "./nodes";

/** The query around a subquery. */
export interface Outer {
  readonly resolver: Resolver;
  readonly scope: readonly Named[];
  /** Set if the names of the outer query are visible, but using them here is not supported. */
  readonly isOutOfReach?: boolean;
}

/** `isCondition` tells that NULL and FALSE have the same effect. */
export type PlanSubquery = (
  subquery: ExpressionOf<"subquery">,
  outer: Outer,
  isCondition: boolean,
) => { expression: Expression; derived: Derived };

/** Functions that a view cannot use. A view retracts a row by computing it again, which must give the same values. */
const VOLATILE = /^(?:RANDOM|UUID|UNIX_DATE|UNIX_TIMESTAMP)$/;
/** Aggregates of PostgreSQL that are not supported. If they were taken for scalar functions, the error would blame GROUP BY. */
const MISSING_AGGREGATE = /^(?:XMLAGG|RANGE_AGG|BIT_(?:AND|OR|XOR)|EVERY|COVAR_(?:POP|SAMP)|REGR_\w+)$/;
/** A subquery can repeat the plan of its outer query. */
const NODES_MAX = 2000;

const TAKES_ROW = /^(?:JSONB?_AGG|(?:ROW_)?TO_JSONB?)$/;

/**
 * Turns a table's name that is used as a value, as in `TO_JSON(o)`, into a struct of its columns. Undefined for any other
 * node.
 * @throws SqlError
 */
function wholeRowOf(node: Expression | undefined, scope: readonly Named[]): Expression | undefined {
  if (node?.kind !== "column" || node.source !== undefined || matchOf(node, scope)) return undefined;
  const { at } = node;
  const all = ofRelation(node.name, scope);
  if (all.length === 0) return undefined;
  const fields = all.flatMap(({ name, column, isHidden }) =>
    isHidden ? [] : { name: { text: name, at }, value: column.reference },
  );
  const row: Expression = { kind: "struct", fields, isRow: true, at };
  if (!all.some(({ isOptional }) => isOptional)) return row;
  const time = all.find(({ name, isHidden }) => isHidden && name === "ROWTIME");
  if (!time) throw notInViews("the whole row of a subquery in an outer join", at, "Use JSON_BUILD_OBJECT.");
  return { kind: "case", branches: [{ when: isNull(time.column.reference, true), result: row }], at };
}

function isOnlyType(name: string, { context: { types, functions } }: Columns): boolean {
  return types?.has(name) === true && !functions.find(name) && !standardFunction(name);
}

export const asWritten: Lift = (expression) => expression;

export class Resolver {
  /** The columns of outer queries that this SELECT and its subqueries use, by id. */
  readonly free = new Map<string, ViewColumn>();
  private readonly derived = new Map<string, Derived>();
  /** The planned subqueries and uses of the time, by their text, so that GROUP BY finds a selected expression again. */
  private readonly known = new Map<string, Expression>();

  constructor(
    private readonly columns: Columns,
    private readonly outer: Outer | undefined,
    private readonly planSubquery: PlanSubquery,
  ) {}

  /**
   * Replaces names with the columns of the plan, and subqueries and uses of the time with derived columns. It rejects what a
   * view cannot maintain. `isCondition` tells that NULL has the same effect as FALSE, which makes a subquery cheaper.
   */
  resolve(written: Expression, scope: readonly Named[], isCondition = false): Expression {
    const { columns } = this;
    const isOnce = columns.context.environment.startMs !== undefined;
    const visit = (node: Expression, isTest: boolean): Expression => {
      if (node.kind === "column") {
        const found = this.find(node, scope);
        const bare = node.source === undefined ? clockOf(callOf(node.name, [], node.at), isOnce, true) : undefined;
        if (found) return { ...found.reference, at: node.at };
        if (bare) return bare;
        throw unknownColumn(
          node,
          scope.map(({ name }) => name),
        );
      }
      // With one argument, AGE counts until the start of today.
      if (isAge(node, columns.context.functions) && node.args.length === 1)
        return visit({ ...node, args: [callOf("CURRENT_DATE", [], node.at), ...node.args] }, false);
      if (node.kind === "call" && node.args.length === 0) {
        if (!isOnce && VOLATILE.test(node.name.text))
          throw notInViews(
            `${node.name.text}, whose value changes without a change of a row`,
            node.at,
            "Use it in the query that reads the view.",
          );
        const time = clockOf(node, isOnce, false);
        if (time) return time;
      }
      if (
        node.kind === "call" &&
        MISSING_AGGREGATE.test(node.name.text) &&
        !columns.context.functions.find(node.name.text)
      )
        throw notInViews(
          `the aggregate function ${node.name.text}`,
          node.at,
          node.name.text.endsWith("AGG") ? "Use ARRAY_AGG or STRING_AGG." : "Compute it from SUM, COUNT or BOOL_AND.",
        );
      const row = node.kind === "call" && TAKES_ROW.test(node.name.text) ? wholeRowOf(node.args[0], scope) : undefined;
      if (row) return mapChildren(node, (child) => (child.at === row.at ? row : visit(child, false)));
      if (node.kind === "window" && node.base)
        throw new SqlError(`Window ${node.base.text} is not defined.`, node.base.at);
      // PostgreSQL also casts with `type(value)`.
      if (node.kind === "call" && node.args.length === 1 && isOnlyType(node.name.text, columns))
        return visit(
          {
            kind: "cast",
            operand: node.args[0]!,
            type: { kind: "CUSTOM", name: node.name.text, at: node.at },
            at: node.at,
          },
          false,
        );
      if (node.kind === "cast") {
        const typed = withEnumType(node, () => scope.map(({ column }) => column.type), columns);
        if (typed !== node) return typed;
      }
      if (node.kind !== "subquery") {
        const resolved = mapChildren(node, (child) => visit(child, isTest && node.kind === "logical"));
        return withAgeParts(withComparedEnums(resolved, columns), columns.context.functions);
      }
      const subquery = { ...node, operand: node.operand && this.resolve(node.operand, scope) };
      // The same text can name other tables in each ON.
      const key = `${isTest} ${scope.length} ${scope[0]?.column.id} ${idOf(subquery)}`;
      return this.remembered(key, () => this.planSubquery(subquery, { resolver: this, scope }, isTest));
    };
    return withoutClock(visit(written, isCondition), columns, (key, plan) => this.remembered(key, plan));
  }

  /** Makes `provide` add these columns where they are used. */
  derive(derived: Derived): void {
    for (const { id } of derived.columns) this.derived.set(id, derived);
  }

  private remembered(key: string, plan: () => ReturnType<PlanSubquery>): Expression {
    if (!this.known.has(key)) {
      const { expression, derived } = plan();
      this.derive(derived);
      this.known.set(key, expression);
    }
    return this.known.get(key)!;
  }

  private find(reference: ColumnReference, scope: readonly Named[]): ViewColumn | undefined {
    const { outer } = this;
    const own = matchOf(reference, scope)?.column;
    if (own || !outer) return own;
    // A table of this query hides an outer table with the same name, even if it lacks the column.
    if (reference.source !== undefined && ofRelation(reference.source, scope).length > 0) return undefined;
    const column = outer.resolver.find(reference, outer.scope);
    if (column && outer.isOutOfReach)
      throw notInViews(
        "columns of an outer query in a set operation, in WITH or in a subquery in FROM",
        reference.at,
        "Move the condition outward.",
      );
    if (column) this.free.set(column.id, column);
    return column;
  }

  readonly isDerived = (id: string): boolean => this.derived.has(id);

  usesDerived(expression: Expression): boolean {
    return columnsIn([expression]).map(idOf).some(this.isDerived);
  }

  /** The expressions, and those that their derived columns are computed from. */
  expanded(expressions: readonly Expression[]): Expression[] {
    const derived = new Set(columnsIn(expressions).flatMap((column) => this.derived.get(idOf(column)) ?? []));
    return [...expressions, ...[...derived].flatMap(({ needs }) => this.expanded(needs))];
  }

  usesOuter(expressions: readonly Expression[]): boolean {
    return columnsIn(this.expanded(expressions)).some((column) => this.free.has(idOf(column)));
  }

  usesOnlyOuter(expression: Expression): boolean {
    const ids = columnsIn([expression]).map(idOf);
    return ids.length > 0 && ids.every((id) => this.free.has(id));
  }

  /** Adds the derived columns that the expressions use and the node lacks. `lift` has been applied to the expressions. */
  provide(from: ViewNode, expressions: readonly Expression[], lift = asWritten): ViewNode {
    let node = from;
    for (const column of columnsIn(expressions)) {
      const derived = this.derived.get(idOf(column));
      if (!derived || outputOf(node).some(({ id }) => id === idOf(column))) continue;
      node = derived.attach(this.provide(node, derived.needs.map(lift), lift), lift);
      if (nodesOf(node).length > NODES_MAX)
        throw new SqlError(`The plan has more than ${NODES_MAX} steps. Split the query into several views.`, column.at);
    }
    return node;
  }
}
