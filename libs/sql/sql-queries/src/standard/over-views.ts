// A pull query that ksqlDB's dialect cannot run, such as a join or a window function, runs in the standard dialect if it reads only views.
import { parseStandardQuery, pullContext, sourceNamesOf, SqlError, USE_DUCKDB, type ViewQuery } from "@moldau/sql";
import { contextOf } from "@moldau/sql-engine";
import type { PreparedQuery, QueryRequest, Services } from "../prepared-query";
import { StandardQuery } from "./standard-query";

export function needsStandardDialect(error: unknown): error is SqlError {
  return error instanceof SqlError && error.message.includes(USE_DUCKDB);
}

/** Undefined if the text is no query of the standard dialect. */
export function asStandardQuery(sql: string): ViewQuery | undefined {
  try {
    const query = parseStandardQuery(sql);
    return sourceNamesOf(query).length > 0 ? query : undefined;
  } catch (error) {
    if (error instanceof SqlError) return undefined;
    throw error;
  }
}

/** @throws SqlError */
export function prepareOverViews(
  written: ViewQuery,
  given: QueryRequest,
  services: Services,
): PreparedQuery & { readonly limit: number } {
  const properties = { ...given.session.properties, "moldau.sql.dialect": "standard" };
  const request = { ...given, session: { ...given.session, properties } };
  const inputs = request.sources.map((source) => ({ source, stored: source }));
  const query = new StandardQuery(written, inputs, pullContext(contextOf(request.session, "standard")));
  const { columns, limit } = query;
  return {
    kind: "pull",
    idPrefix: "QUERY",
    columns,
    limit,
    hasFinalMessage: false,
    execute: (run) => query.execute(request, services, run),
  };
}
