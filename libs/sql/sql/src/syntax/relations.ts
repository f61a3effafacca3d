// The names of the streams, tables and topics that a query of the standard dialect reads, also in its subqueries.
import type { Call, Expression, Name, Relation, RelationName, TableExpression, ViewQuery, ViewSelect } from "./ast";
import { formatRelationName } from "./format-expression";
import { mapChildren } from "./traverse";

/** The names that WITH defines at a place in the query. */
type Local = readonly string[];

/** The index of the query of WITH that a name stands for, or -1. A name with a schema never stands for one. */
export function indexOfCommon({ text, path }: RelationName, names: Local): number {
  if (path !== undefined) return -1;
  return names.lastIndexOf(names.includes(text) ? text : text.toUpperCase());
}

/** The name that a view has in the catalog: ORDERS in the schema `public`, and SALES.ORDERS in the schema `sales`. */
export function qualifiedName(path: readonly string[], at: Name["at"]): RelationName {
  const [schema, name] = path.slice(-2).map((part) => (/[A-Z]/.test(part) ? part : part.toUpperCase()));
  return { text: schema === "PUBLIC" ? name! : `${schema}.${name}`, path, at };
}

/** The name by which columns refer to a relation. */
export function aliasOf({ name, alias }: Relation): Name {
  return alias ?? { text: name.path?.at(-1) ?? name.text, at: name.at };
}

/** Replaces each name that is not one of WITH. The written name remains as the alias. */
export function mapRelations(
  root: ViewQuery,
  ofRelation: (name: RelationName, relation: Relation) => RelationName,
  ofCommon = (name: string) => name,
): ViewQuery {
  const expression = (node: Expression, local: Local): Expression => {
    const mapped = mapChildren(node, (child) => expression(child, local));
    return mapped.kind === "subquery" ? { ...mapped, query: query(mapped.query, local) } : mapped;
  };
  const table = (node: TableExpression, local: Local): TableExpression => {
    if (node.kind === "subquery") return { ...node, query: query(node.query, local) };
    if (node.kind === "function") return { ...node, call: expression(node.call, local) as Call };
    if (node.kind !== "name") {
      const [left, right] = [table(node.left, local), table(node.right, local)];
      return { ...node, left, right, on: node.on && expression(node.on, local) };
    }
    const common = local[indexOfCommon(node.name, local)];
    const name = common === undefined ? ofRelation(node.name, node) : { ...node.name, text: ofCommon(common) };
    const alias = aliasOf(node);
    return { ...node, name, alias: alias.text === aliasOf({ name, at: node.at }).text ? node.alias : alias };
  };
  const select = (node: ViewSelect, local: Local): ViewSelect => {
    const map = (each: Expression) => expression(each, local);
    return {
      ...node,
      from: node.from.map((each) => table(each, local)),
      distinctOn: node.distinctOn.map(map),
      items: node.items.map((item) =>
        item.kind === "expression" ? { ...item, expression: map(item.expression) } : item,
      ),
      where: node.where && map(node.where),
      groupBy: node.groupBy.map(map),
      having: node.having && map(node.having),
    };
  };
  const query = (node: ViewQuery, outer: Local): ViewQuery => {
    const local = [...outer];
    const common = node.common.map((each) => {
      const inner = query(each.query, local);
      local.push(each.name.text);
      return { ...each, name: { ...each.name, text: ofCommon(each.name.text) }, query: inner };
    });
    return {
      ...node,
      common,
      terms: node.terms.map((term) => (term.kind === "select" ? select(term, local) : query(term, local))),
      orderBy: node.orderBy.map((key) => ({ ...key, expression: expression(key.expression, local) })),
    };
  };
  return query(root, []);
}

/** The distinct names that a query reads, without those that its WITH defines. */
export function relationsOf(query: ViewQuery): RelationName[] {
  const found = new Map<string, RelationName>();
  mapRelations(query, (name) => {
    found.set(formatRelationName(name), name);
    return name;
  });
  return [...found.values()];
}

/** Marks the sources that a query names with FROM ONLY: `hasOnly` if it does so anywhere, and `isOnly` if it does everywhere. */
export function markOnly<T extends { readonly name: string }>(query: ViewQuery, sources: readonly T[]): T[] {
  const [only, withHeirs] = [new Set<string>(), new Set<string>()];
  mapRelations(query, (name, { isOnly }) => {
    (isOnly ? only : withHeirs).add(name.text);
    return name;
  });
  return sources.map((source) => ({
    ...source,
    ...(only.has(source.name) && { hasOnly: true }),
    ...(!withHeirs.has(source.name) && { isOnly: true }),
  }));
}

/**
 * Gives each relation another name, without a schema. Its written name remains as its alias, and a query of WITH that could
 * hide the new name is renamed too.
 */
export function withRelations(query: ViewQuery, nameOf: (written: RelationName) => string): ViewQuery {
  const changed = relationsOf(query).filter((name) => name.path !== undefined || nameOf(name) !== name.text);
  const needed = new Set(changed.map((name) => nameOf(name).toUpperCase()));
  return mapRelations(
    query,
    (name) => ({ text: nameOf(name), at: name.at }),
    (common) => (needed.has(common.toUpperCase()) ? `${common}@WITH` : common),
  );
}
