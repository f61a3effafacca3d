// The catalog of a SQL service: its streams, tables, custom types and persistent queries, as plain data. Every server builds
// it by applying the commands in the command topic. Query definitions are stored in those commands, so optional fields
// record the semantics with which a query was created, and later releases keep them.

import type { DataType } from "@moldau/rows";
import type { Source } from "./source";

/**
 * The decisions on which a query's stores and internal topics depend. They stay the same for as long as the query keeps its state.
 * Version 1 assumes that the keys of all sources are in place. Version 2 repartitions the others, and has partial aggregates.
 * Version 3 also stores from which partitions the keys of a repartitioned table come.
 * Version 4 has a store for distinct values, exact totals of the doubles of a table, and slices for final hopping windows.
 */
export type PlanChoices =
  | { readonly version: 1 }
  | { readonly version: 2 | 3 | 4; readonly placedTopics: readonly string[] };

/** The property that selects the dialect of new queries: `standard`, which is the default, or `ksql`. */
export const DIALECT = "moldau.sql.dialect";

/** What a query means. Only `catalog/semantics.ts` in `@moldau/sql` interprets these fields. */
export interface StoredSemantics {
  /** Absent in a view that release 0.5 stored, or that 0.6 or 0.7 derived from one, and in every query that is not a view. */
  readonly viewVersion?: 2 | undefined;
  /** Absent in a view that release 0.5 or 0.6 stored, and in one of 0.7 that needed nothing new. */
  readonly hasExtendedForms?: true | undefined;
  /** Absent in a view, in ksqlDB's dialect, and in a query that a release up to 0.7 stored. */
  readonly stopsAtFailures?: true | undefined;
  /** Absent in a view or query that a release up to 0.7 stored. */
  readonly hasStrictTypes?: true | undefined;
}

/** Everything that a query's topology depends on. Later changes of the catalog do not affect it. */
export interface QueryDefinition extends StoredSemantics {
  /** SOURCE maintains the store of a CREATE SOURCE TABLE, and writes no topic. */
  readonly kind: "CREATE" | "INSERT" | "SOURCE";
  readonly statement: string;
  /** For a view, the whole statement in canonical form. */
  readonly select: string;
  readonly sink: Source;
  /** The sources of FROM and of each JOIN. */
  readonly sources: readonly Source[];
  /** The custom types that the query may use in casts. */
  readonly types: readonly (readonly [name: string, type: DataType])[];
  readonly properties: Readonly<Record<string, string>>;
  /** Absent for ksqlDB's dialect. */
  readonly dialect?: "standard" | undefined;
  /** Absent: version 1. */
  readonly plan?: PlanChoices | undefined;
  /** How often CREATE OR REPLACE has changed the query's SELECT. */
  readonly revision?: number | undefined;
}

export interface PersistentQuery extends QueryDefinition {
  readonly id: string;
  readonly isPaused: boolean;
}

/** The result of all commands so far. It is never modified. */
export interface Catalog {
  readonly sources: ReadonlyMap<string, Source>;
  readonly types: ReadonlyMap<string, DataType>;
  readonly queries: ReadonlyMap<string, PersistentQuery>;
  /** The number of queries that were ever created, which makes their ids unique. */
  readonly queryCount: number;
}

export const EMPTY_CATALOG: Catalog = { sources: new Map(), types: new Map(), queries: new Map(), queryCount: 0 };

/** The queries that read a declared stream or table. */
export function readersOf({ queries }: Catalog, sourceName: string): PersistentQuery[] {
  return [...queries.values()].filter(
    ({ kind, sources }) =>
      kind !== "SOURCE" && sources.some(({ name, isInferred }) => name === sourceName && !isInferred),
  );
}

export function writersOf({ queries }: Catalog, sourceName: string): PersistentQuery[] {
  return [...queries.values()].filter(({ kind, sink }) => kind !== "SOURCE" && sink.name === sourceName);
}

/** The queries that end if a source is dropped with CASCADE, other than its own. Each precedes those whose results it reads. */
export function dependentsOf(catalog: Catalog, sourceName: string): PersistentQuery[] {
  const [visited, found] = [new Set<PersistentQuery>(), [] as PersistentQuery[]];
  const visit = (name: string): void => {
    for (const query of [...readersOf(catalog, name), ...writersOf(catalog, name).filter(isInsert)]) {
      if (visited.has(query)) continue;
      visited.add(query);
      if (!isInsert(query)) visit(query.sink.name);
      found.push(query);
    }
  };
  visit(sourceName);
  return found;
}

const isInsert = ({ kind }: PersistentQuery) => kind === "INSERT";

/** The query that was created with a stream or table. For a table, its store serves pull queries. */
export function materializerOf({ queries }: Catalog, sourceName: string): PersistentQuery | undefined {
  return [...queries.values()].find(({ kind, sink }) => kind !== "INSERT" && sink.name === sourceName);
}
