// From the query of a view to its logical plan, with all names resolved and all types checked.
import { type DataType, formatType, Types } from "@moldau/rows";
import { callsIn } from "../../analysis/analyze";
import { columnsIn, idOf } from "../../analysis/inputs";
import { checkKeyType, isSystemColumn, rowFieldsOf, type Source, unknownName } from "../../catalog";
import { bindAggregate } from "../../expressions";
import type { QueryContext } from "../../planner/context";
import { Compiler } from "../../planner/layout";
import {
  type Expression,
  type Name,
  type NamedQuery,
  notInViews,
  quoteName,
  rewrite,
  type SortKey,
  type Span,
  SqlError,
  type TableExpression,
  VIEW_RELATIONS_MAX,
  type ViewQuery,
  type ViewSelect,
} from "../../syntax";
import { typeOfAlternatives } from "../../values/database-types";
import { conjunctsOf, converted, filtered, innerJoins, leftJoin, widerType } from "./joins";
import { aliased, defaultNameOf, matchesOf, type Named, resolved } from "./names";
import {
  type Computed,
  coversKey,
  type NodeOf,
  nodesOf,
  outputOf,
  uniqueKeysOf,
  type ViewColumn,
  type ViewNode,
} from "./nodes";

export interface Bound {
  readonly node: ViewNode;
  readonly scope: readonly Named[];
}

/** Inner joins whose order is still open. */
interface Product {
  readonly inputs: readonly ViewNode[];
  readonly conditions: readonly Expression[];
  readonly scope: readonly Named[];
}

/** The queries of WITH. Each sees only those before it. */
type Common = readonly NamedQuery[];

interface Item {
  readonly name: string;
  readonly expression: Expression;
}

/** `*` and WITH repeat columns, so the length of a statement does not bound them. */
const COLUMNS_MAX = 20_000;

const isNull = (expression: Expression) => expression.kind === "literal" && expression.type === null;

export class Binder {
  private readonly columns = new Map<string, ViewColumn>();
  /** The columns that select a bare NULL, whose type a UNION ALL chooses. */
  private readonly untyped = new Set<ViewColumn>();
  private relationCount = 0;

  constructor(
    private readonly sources: readonly Source[],
    private readonly context: QueryContext,
  ) {}

  /** @throws SqlError */
  query({ common: own, terms, orderBy, limit, at }: ViewQuery, outer: Common = []): Bound {
    const common = [...outer, ...own];
    if (orderBy[0] && limit === undefined)
      throw notInViews("ORDER BY without LIMIT", orderBy[0].at, "Sort in the query that reads the view.");
    if (!orderBy[0] && limit !== undefined) throw notInViews("LIMIT without ORDER BY", at, "Add ORDER BY.");
    const first = terms[0]!;
    const limited = (node: ViewNode, keys: readonly SortKey[]): ViewNode =>
      limit === undefined
        ? node
        : { kind: "top", from: node, partitionBy: [], orderBy: keys, limit, rank: undefined, at };
    if (terms.length === 1 && first.kind === "select") {
      const { node, scope, sortKeys } = this.select(first, orderBy, common);
      return { node: limited(node, sortKeys), scope };
    }
    const { node, scope } = this.union(
      terms.map((term) => (term.kind === "select" ? this.select(term, [], common) : this.query(term, common))),
      at,
    );
    const items = scope.map(({ name, column }) => ({ name, expression: column.reference }));
    return {
      node: limited(
        node,
        orderBy.map((key) => ({
          ...key,
          expression: selectedBy(key.expression, items) ?? resolved(key.expression, scope),
        })),
      ),
      scope,
    };
  }

  private readonly typeOf = (expression: Expression): DataType => this.compilerOf(expression).value(expression).type;

  private compilerOf(expression: Expression): Compiler {
    return new Compiler(
      columnsIn([expression]).map((column) => this.columns.get(idOf(column))!),
      this.context,
    );
  }

  /** A name that is taken gets a number, which only EXPLAIN shows. */
  private declare(source: string | undefined, name: string, type: DataType, at: Span): ViewColumn {
    const { size } = this.columns;
    if (size >= COLUMNS_MAX)
      throw new SqlError(`The view and its subqueries have more than ${COLUMNS_MAX} columns.`, at);
    let reference = { kind: "column", source, name, at } as const;
    while (this.columns.has(idOf(reference)))
      reference = { ...reference, source: `${reference.source ?? "Q"}_${size}` };
    const column = { id: idOf(reference), type, reference };
    this.columns.set(column.id, column);
    return column;
  }

  private computed<E extends Expression>(name: string, expression: E, type = this.typeOf(expression)): Computed<E> {
    return { ...this.declare(undefined, name, type, expression.at), expression };
  }

  private conditions(written: Expression | undefined, scope: readonly Named[]): Expression[] {
    const condition = written && resolved(written, scope);
    if (condition) this.compilerOf(condition).predicate(condition);
    return conjunctsOf(condition);
  }

  private union(terms: readonly Bound[], at: Span): Bound {
    const first = terms[0]!;
    if (terms.length === 1) return first;
    if (terms.some(({ scope }) => scope.length !== first.scope.length))
      throw new SqlError("Each query of a UNION ALL must have the same number of columns.", at);
    const scope = first.scope.map(({ name }, index): Named => {
      const types = terms
        .map((term) => term.scope[index]!.column)
        .filter((column) => !this.untyped.has(column))
        .map(({ type }) => type);
      const type = types.reduce<DataType | undefined>((a, b) => a && widerType(a, b), types[0] ?? Types.STRING);
      if (type) return { name, column: this.declare(undefined, name, typeOfAlternatives(type, types), at) };
      throw new SqlError(
        `Column ${quoteName(name)} of a UNION ALL cannot be ${types.map((each) => formatType(each)).join(" and ")}. Use CAST.`,
        at,
      );
    });
    const inputs = terms.map((term): ViewNode => ({
      kind: "project",
      from: term.node,
      columns: scope.map(({ column }, index) => {
        const own = term.scope[index]!.column;
        return { ...column, expression: converted(own.reference, own.type, column.type) };
      }),
    }));
    return { node: { kind: "union", inputs }, scope };
  }

  private relation(name: Name, alias: Name, common: Common): Bound {
    const index = common.findLastIndex((each) => each.name.text === name.text);
    if (index >= 0) return this.subquery({ ...common[index]!, name: alias }, common.slice(0, index));
    const source = this.sources.find((each) => each.name === name.text)!;
    if (source.kind === "TABLE" && source.window)
      throw notInViews("a windowed table, whose rows expire", name.at, "Read the stream that it aggregates.");
    const scope = rowFieldsOf(source).map(({ name: text, type }, position) => ({
      relation: alias.text,
      name: text,
      column: this.declare(alias.text, text, type, name.at),
      isHidden: isSystemColumn(text) || source.columns[position]?.isHidden,
    }));
    return { node: { kind: "read", source, columns: scope.map(({ column }) => column) }, scope };
  }

  private subquery({ name, columns, query }: NamedQuery, common: Common): Bound {
    const { node, scope } = this.query(query, common);
    return { node, scope: aliased(scope, name, columns) };
  }

  private table(table: TableExpression, common: Common): Product {
    const single = ({ node, scope }: Bound): Product => ({ inputs: [node], conditions: [], scope });
    if (table.kind === "name" || table.kind === "subquery") {
      if (++this.relationCount > VIEW_RELATIONS_MAX)
        throw new SqlError(
          `A view can read at most ${VIEW_RELATIONS_MAX} tables and subqueries. Split it into several views.`,
          table.name.at,
        );
      return single(
        table.kind === "name"
          ? this.relation(table.name, table.alias ?? table.name, common)
          : this.subquery(table, common),
      );
    }
    const sides = [this.table(table.left, common), this.table(table.right, common)];
    const product = productOf(sides);
    const conditions = this.conditions(table.on, product.scope);
    if (table.kind === "INNER" || table.kind === "CROSS")
      return { ...product, conditions: [...product.conditions, ...conditions] };
    const [left, right] = (table.kind === "LEFT" ? sides : sides.toReversed()).map((side) =>
      innerJoins(side.inputs, side.conditions, this.typeOf),
    );
    return single({ node: leftJoin({ left: left!, right: right! }, conditions, this.typeOf), scope: product.scope });
  }

  private select(select: ViewSelect, orderBy: readonly SortKey[], common: Common): Bound & { sortKeys: SortKey[] } {
    const { inputs, conditions, scope } = productOf(select.from.map((table) => this.table(table, common)));
    const joined = innerJoins(inputs, [...conditions, ...this.conditions(select.where, scope)], this.typeOf);
    const { items, numbering } = this.itemsOf(select, scope);
    const sorted = orderBy.map(({ expression }) => selectedBy(expression, items) ?? resolved(expression, scope));
    const unselected = sorted.filter((key) => !items.some(({ expression }) => idOf(expression) === idOf(key)));
    if (select.distinct && unselected[0])
      throw new SqlError("With SELECT DISTINCT, ORDER BY can only use selected columns.", unselected[0].at);
    const all = [...items, ...unselected.map((expression) => ({ name: "SORT_KEY", expression }))];
    const having = select.having && resolved(select.having, scope);
    const later = [
      ...[...all, ...(numbering?.orderBy ?? [])].map(({ expression }) => expression),
      ...(numbering?.partitionBy ?? []),
      ...(having ? [having] : []),
    ];
    const [tableFunction] = callsIn(later, "TABLE", this.context.functions);
    if (tableFunction)
      throw notInViews(
        `the table function ${tableFunction.name.text}`,
        tableFunction.at,
        "Use it in a stream that the view reads.",
      );

    // A column of a table takes precedence over an alias.
    const groupBy = select.groupBy.map(
      (key) =>
        (key.kind === "column" && matchesOf(key, scope).length > 0 ? undefined : selectedBy(key, items)) ??
        resolved(key, scope),
    );
    const isGrouped = groupBy.length > 0 || having || callsIn(later, "AGGREGATE", this.context.functions).length > 0;
    const grouped = isGrouped
      ? this.aggregate(joined, groupBy, later)
      : { node: joined, lift: (expression: Expression) => expression };
    const { lift } = grouped;
    let node = filtered(grouped.node, having ? [lift(having)] : []);
    if (numbering) {
      const keys = numbering.orderBy.map((key) => ({ ...key, expression: lift(key.expression) }));
      node = { ...numbering, from: node, partitionBy: numbering.partitionBy.map(lift), orderBy: keys };
    }
    const columns = all.map(({ name, expression }) =>
      this.computed(name, isNull(expression) ? converted(expression, undefined, Types.STRING) : lift(expression)),
    );
    for (const [index, column] of columns.entries()) {
      if (isNull(all[index]!.expression)) this.untyped.add(column);
      if (select.distinct) checkKeyType(column, column.expression.at);
    }
    return {
      node: select.distinct
        ? { kind: "aggregate", from: node, keys: columns, calls: [] }
        : { kind: "project", from: node, columns },
      scope: items.map(({ name }, index) => ({ name, column: columns[index]! })),
      sortKeys: orderBy.map((key, index) => ({
        ...key,
        expression: columns[all.findIndex(({ expression }) => idOf(expression) === idOf(sorted[index]!))]!.reference,
      })),
    };
  }

  private itemsOf(
    select: ViewSelect,
    scope: readonly Named[],
  ): { items: Item[]; numbering: Omit<NodeOf<"top">, "from"> | undefined } {
    let numbering: Omit<NodeOf<"top">, "from"> | undefined;
    const items = select.items.flatMap((item, index): Item[] => {
      const { at } = item;
      if (item.kind === "expression")
        return [
          {
            name: item.alias?.text ?? defaultNameOf(item.expression, index),
            expression: resolved(item.expression, scope),
          },
        ];
      if (item.kind === "allFields") throw notInViews("->*", at, "Name the fields.");
      if (item.kind === "all") {
        const { source } = item;
        const chosen = scope.filter(({ relation, isHidden }) => !isHidden && (!source || relation === source.text));
        if (source && chosen.length === 0)
          throw unknownName(
            "Table or alias",
            source,
            scope.map(({ relation }) => relation!),
          );
        return chosen.map(({ name, column }) => ({ name, expression: { ...column.reference, at } }));
      }
      if (numbering) throw notInViews("two ROW_NUMBER columns in one SELECT", at);
      const rank = this.declare(undefined, "ROW_NUMBER", Types.BIGINT, at);
      const orderBy = item.orderBy.map((key) => ({ ...key, expression: resolved(key.expression, scope) }));
      numbering = {
        kind: "top",
        partitionBy: item.partitionBy.map((key) => resolved(key, scope)),
        orderBy,
        limit: Infinity,
        rank,
        at,
      };
      return [{ name: item.alias?.text ?? "ROW_NUMBER", expression: rank.reference }];
    });
    return { items, numbering };
  }

  /** `lift` turns one of the `later` expressions into one over the groups. */
  private aggregate(from: ViewNode, groupBy: readonly Expression[], later: readonly Expression[]) {
    const calls = callsIn(later, "AGGREGATE", this.context.functions).map((call) =>
      this.computed(call.name.text, call, bindAggregate(call, this.compilerOf(call).scope(call)).type),
    );
    const results = new Map<string, Computed>(calls.map((call) => [idOf(call.expression), call]));
    const keys: Computed[] = [];
    const keyOf = (expression: Expression): Computed => {
      const key = this.computed(defaultNameOf(expression, keys.length), expression);
      checkKeyType(key, expression.at);
      results.set(idOf(expression), key);
      keys.push(key);
      return key;
    };
    for (const key of groupBy) if (!keys.some(({ expression }) => idOf(expression) === idOf(key))) keyOf(key);
    const idsOf = (nodes: readonly ViewNode[]) => new Set(nodes.flatMap(outputOf).map(({ id }) => id));
    const ungrouped = idsOf([from]);
    // As in PostgreSQL, a table's primary key in GROUP BY stands for all of its columns.
    const dependent = idsOf(
      nodesOf(from).filter((node) => node.kind === "read" && coversKey(groupBy, uniqueKeysOf(node))),
    );
    const lift = (expression: Expression) =>
      rewrite(expression, (node) => {
        const id = idOf(node);
        const result =
          node.kind === "literal" ? undefined : (results.get(id) ?? (dependent.has(id) ? keyOf(node) : undefined));
        if (!result && node.kind === "column" && ungrouped.has(id))
          throw new SqlError(`Column ${node.name} must be in GROUP BY or in an aggregate function.`, node.at);
        return result && { ...result.reference, at: node.at };
      });
    later.forEach(lift);
    return { node: { kind: "aggregate", from, keys, calls } satisfies ViewNode, lift };
  }
}

function productOf(parts: readonly Product[]): Product {
  return {
    inputs: parts.flatMap(({ inputs }) => inputs),
    conditions: parts.flatMap(({ conditions }) => conditions),
    scope: parts.flatMap(({ scope }) => scope),
  };
}

/** The selected expression that a position or a name in GROUP BY or ORDER BY stands for. */
function selectedBy(key: Expression, items: readonly Item[]): Expression | undefined {
  if (key.kind === "column")
    return key.source === undefined ? items.find(({ name }) => name === key.name)?.expression : undefined;
  if (key.kind !== "literal" || key.type?.kind !== "INTEGER") return undefined;
  const item = items[(key.value as number) - 1];
  if (!item) throw new SqlError(`A position is from 1 to ${items.length}.`, key.at);
  return item.expression;
}
