import type { Catalog, PersistentQuery, Source } from "@moldau/sql-catalog";
import { abbreviate, type Name, nearest, quoteName, SqlError } from "../syntax";

/** An error for a name that is not among `known`. */
export function unknownName(what: string, { text, at }: Name, known: Iterable<string>): SqlError {
  const suggestion = nearest(text, known);
  return new SqlError(
    `${what} ${abbreviate(quoteName(text))} does not exist.`,
    at,
    suggestion && quoteName(suggestion),
  );
}

/** @throws SqlError */
export function sourceOf({ sources }: Catalog, name: Name): Source {
  const source = sources.get(name.text);
  if (!source) throw unknownName("Stream or table", name, sources.keys());
  return source;
}

/** @throws SqlError */
export function queryOf({ queries }: Catalog, id: Name): PersistentQuery {
  const query = queries.get(id.text) ?? queries.get(id.text.toUpperCase());
  if (!query) throw unknownName("Query", id, queries.keys());
  return query;
}
