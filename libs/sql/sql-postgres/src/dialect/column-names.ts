// The names that PostgreSQL gives to the columns of a result that have no alias.
import type { Field } from "@moldau/rows";
import type { Column, Expression, ViewQuery } from "@moldau/sql";
import { postgresTypeOf } from "../types/postgres-types";
import { swapCase } from "./names";

/** Stands for the name of the column's type, which is known only after planning. */
const OF_TYPE = "?TYPE?";

/**
 * Gives each computed column the alias that PostgreSQL would choose, such as "count" or "?column?". In a UNION, the first term
 * names them.
 */
export function withColumnNames(query: ViewQuery): ViewQuery {
  const first = query.terms[0]!;
  if (first.kind === "viewQuery") return { ...query, terms: query.terms.with(0, withColumnNames(first)) };
  const items = first.items.map((item) => {
    if (item.kind !== "expression" || item.alias || item.expression.kind === "column") return item;
    return { ...item, alias: { text: ownName(item.expression) ?? kindName(item.expression), at: item.at } };
  });
  return { ...query, terms: query.terms.with(0, { ...first, items }) };
}

export function resultFieldOf({ name, spelling, type }: Field & Pick<Column, "spelling">): Field {
  const postgres = postgresTypeOf(type);
  return { name: name === OF_TYPE ? (postgres.element ?? postgres).name : (spelling ?? swapCase(name)), type };
}

/**
 * The name that an expression has by itself; undefined if it has none. Names are in upper case until `resultFieldOf` swaps
 * their case.
 */
function ownName(node: Expression): string | undefined {
  switch (node.kind) {
    case "column":
      return node.name;
    case "field":
      return node.name.text;
    case "call": {
      // The parser turns operators into calls, and renames some functions.
      const { source, start, end } = node.name.at;
      const written = /^(?:pg_catalog\.)?(\w+)$/i.exec(source.text.slice(start, end))?.[1]!.toUpperCase();
      if (written === "TRIM") return /^[LR]TRIM$/.exec(node.name.text)?.[0] ?? "BTRIM";
      return /^(?:ANY|SOME|ALL)$/.test(written ?? "") ? undefined : written;
    }
    case "window":
      return ownName(node.call);
    case "cast":
      return ownName(node.operand);
    case "subscript":
      return ownName(node.base);
    case "case":
      return node.otherwise && ownName(node.otherwise);
    case "atTimeZone":
      return "TIMEZONE";
    case "array":
      return "ARRAY";
    case "subquery":
      if (node.use === "VALUE") return firstName(node.query);
      return node.use === "IN" ? undefined : node.use;
    default:
      return undefined;
  }
}

function firstName({ terms: [first] }: ViewQuery): string | undefined {
  if (first!.kind === "viewQuery") return firstName(first!);
  const item = first!.items[0]!;
  return item.kind === "expression" ? (item.alias?.text ?? ownName(item.expression)) : undefined;
}

/** The name of an expression that has none of its own. */
function kindName({ kind, at }: Expression): string {
  // The value of a parameter can be a cast.
  if (/^\$\d+$/.test(at.source.text.slice(at.start, at.end))) return "?COLUMN?";
  if (kind === "case") return "CASE";
  return kind === "cast" || kind === "interval" ? OF_TYPE : "?COLUMN?";
}
