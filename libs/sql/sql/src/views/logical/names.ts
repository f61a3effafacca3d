// The names in a view's expressions, which follow PostgreSQL's rules.
import { spellingOf } from "../../expressions";
import { type ColumnReference, type Expression, type Name, quoteName, SqlError } from "../../syntax";
import type { ViewColumn, ViewNode } from "./nodes";

export interface Named {
  readonly relation?: string | undefined;
  readonly name: string;
  /** As in a source's `Column`. It follows the column through `*`. */
  readonly spelling?: string | undefined;
  readonly column: ViewColumn;
  /** Whether `*` omits the column. */
  readonly isHidden?: boolean | undefined;
  /** Whether USING has merged the column with one of the other side, so that only its qualified name finds it. */
  readonly isMerged?: boolean | undefined;
  /** Whether the column's relation is on a side of an outer join that can lack a row. */
  readonly isOptional?: boolean | undefined;
}

export interface Bound {
  readonly node: ViewNode;
  readonly scope: readonly Named[];
}

/** PostgreSQL folds names to lower case and this parser to upper case, so `"total"` and `total` are one name. */
export function withName<T>(name: string, items: readonly T[], nameOf: (item: T) => string | undefined): T[] {
  const exists = (text: string) => items.some((each) => nameOf(each) === text);
  const spelled = spellingOf(name, exists);
  const found = exists(spelled) || name !== name.toUpperCase() ? spelled : name.toLowerCase();
  return items.filter((each) => nameOf(each) === found);
}

export function ofRelation(source: string, scope: readonly Named[]): Named[] {
  return withName(source, scope, ({ relation }) => relation);
}

/** @throws SqlError if there are several */
export function matchOf({ source, name, at }: ColumnReference, scope: readonly Named[]): Named | undefined {
  const candidates = source === undefined ? scope.filter(({ isMerged }) => !isMerged) : ofRelation(source, scope);
  const [match, other] = withName(name, candidates, (each) => each.name);
  if (other) throw new SqlError(`Column ${quoteName(name)} is ambiguous. Write the alias of its table before it.`, at);
  return match;
}

export function defaultNameOf(expression: Expression, index: number): string {
  if (expression.kind === "cast") return defaultNameOf(expression.operand, index);
  if (expression.kind === "column") return expression.name;
  if (expression.kind === "window") return expression.call.name.text;
  if (expression.kind === "subquery" && expression.use === "VALUE") {
    const [first] = expression.query.terms;
    const item = first?.kind === "select" ? first.items[0] : undefined;
    if (item?.kind === "expression") return item.alias?.text ?? defaultNameOf(item.expression, index);
  }
  if (expression.kind === "subquery" && (expression.use === "EXISTS" || expression.use === "ARRAY"))
    return expression.use;
  return expression.kind === "call" || expression.kind === "field" ? expression.name.text : `COLUMN_${index + 1}`;
}

/** Applies a list of column names, and the name of the relation. */
export function aliased(scope: readonly Named[], relation: Name, columns: readonly Name[]): Named[] {
  const excess = columns[scope.length];
  if (excess) throw new SqlError(`${quoteName(relation.text)} has only ${scope.length} columns.`, excess.at);
  return scope.map((each, index) => ({
    ...each,
    relation: relation.text,
    ...(columns[index] && { name: columns[index].text, spelling: undefined }),
  }));
}
