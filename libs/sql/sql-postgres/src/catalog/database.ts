// What one user sees: a database with the views, tables and streams that the user may describe. A schema exists while it has one.
import { createHash } from "node:crypto";
import type { Field } from "@moldau/rows";
import { findRelation, originOf, prefixesOf, qualifiedName, type RelationName, type Source } from "@moldau/sql";
import { publicName, storedViewName, swapCase, upperCaseViewName } from "../dialect/names";
import type { Settings } from "../session/settings";

export const NAMESPACE_OIDS = { pg_catalog: 11, public: 2200, information_schema: 13_000 } as const;
/** ACLs protect the relations, so one nominal role owns them all. */
export const OWNER = { oid: 10, name: "moldau" } as const;
/** PostgreSQL's own objects have lower numbers. */
const FIRST_OID = 16_384;

export interface Relation {
  readonly oid: number;
  readonly schema: string;
  readonly name: string;
  readonly source: Source;
  /** The columns that `*` selects. */
  readonly columns: readonly Field[];
  readonly isReadable: boolean;
}

export interface Database {
  readonly name: string;
  readonly user: string;
  readonly processId: number;
  readonly relations: readonly Relation[];
  readonly settings: Pick<Settings, "get" | "set" | "all" | "searchPath">;
}

type Sources = ReadonlyMap<string, Source>;

/** A client looks up a number in one query and uses it in the next, also on another server. */
function oidOf(name: string): number {
  return FIRST_OID + (createHash("sha256").update(name).digest().readUInt32BE() % (2 ** 31 - FIRST_OID));
}

export function namespaceOidOf(schema: string): number {
  return Object.entries(NAMESPACE_OIDS).find(([name]) => name === schema)?.[1] ?? oidOf(`schema ${schema}`);
}

export function namespacesOf({ relations }: Database): { name: string; oid: number }[] {
  const names = new Set([...Object.keys(NAMESPACE_OIDS), ...relations.map(({ schema }) => schema)]);
  return [...names].map((name) => ({ name, oid: namespaceOidOf(name) }));
}

/** `sources` are all sources of the catalog. */
export function relationOf(source: Source, sources: Sources): Omit<Relation, "isReadable"> {
  const columns = publicColumns(source).filter(({ isHidden }) => !isHidden);
  return { oid: oidOf(source.name), ...placeOf(source, sources), source, columns };
}

/** A captured table has its schema and its spelling from its database, unless its declaration has renamed it. */
function placeOf(source: Source, sources: Sources): Pick<Relation, "schema" | "name"> {
  const { schema = "", table = "" } = originOf(source) ?? {};
  const usualNames = [table, `${schema}_${table}`, `${schema}.${table}`].map((each) => each.toUpperCase());
  if (table !== "" && usualNames.includes(source.name.toUpperCase())) return { schema, name: table };
  const [, own, name] = (source.view && /^([^.]+)\.(.+)$/.exec(source.name)) || [];
  const upper = source.view && upperCaseViewName(name ?? source.name);
  if (own !== undefined)
    return {
      schema: upperCaseViewName(own) ?? publicName(own, () => false),
      name: upper ?? publicName(name!, () => false),
    };
  return { schema: "public", name: upper ?? publicName(source.name, (each) => sources.has(each)) };
}

/** The columns with the names that clients see. */
export function publicColumns(source: Source): Source["columns"] {
  const columns = foldedColumns(source);
  const names = new Set(columns.map(({ name }) => name));
  return columns.map((each) => (each.spelling && !names.has(each.spelling) ? { ...each, name: each.spelling } : each));
}

/** A query finds a column by this name, and also by its spelling. */
function foldedColumns({ columns }: Source): Source["columns"] {
  const names = new Set(columns.map(({ name }) => name));
  return columns.map((column) => ({ ...column, name: publicName(column.name, (name) => names.has(name)) }));
}

/** The name that a view has in the catalog. It is the same object, unless the client has written it or its schema in upper case and in quotes. */
export function asViewName(written: RelationName): RelationName {
  const { text, path, at } = written;
  const parts = path ?? [text];
  const stored = parts.map((part, index) => (index < parts.length - 2 ? part : storedViewName(part)));
  if (stored.every((part, index) => part === parts[index])) return written;
  return path ? qualifiedName(stored, at) : { text: stored[0]!, at };
}

/**
 * Applies the session to a name of a translated query: the name of its database is dropped unless a capture has it, and a name
 * without a schema gets the first schema of the search path that has it. @throws SqlError
 */
export function inSession(written: RelationName, sources: Sources, database: Database): RelationName {
  const ofView = asViewName(written);
  const upper = ofView === written ? undefined : inSearchPath(ofView, sources, database);
  return upper && findRelation(upper, sources) ? upper : inSearchPath(written, sources, database);
}

function inSearchPath(written: RelationName, sources: Sources, { name, settings }: Database): RelationName {
  const { text, path, at } = written;
  if (path === undefined) {
    const names = settings.searchPath.map((schema) => {
      const ofView = qualifiedName([storedViewName(swapCase(schema)), text], at);
      return sources.has(ofView.text) ? ofView : qualifiedName([swapCase(schema), text], at);
    });
    const index = names.findIndex((each, position) => {
      const found = findRelation(each, sources);
      return found && placeOf(found, sources).schema === settings.searchPath[position];
    });
    return index < 0 || settings.searchPath[index] === "public" ? written : names[index]!;
  }
  const isOwn = path.length === 3 && swapCase(path[0]!) === name && prefixesOf(path[0]!, sources).size === 0;
  return isOwn ? qualifiedName(path.slice(1), at) : written;
}

/** The source that a name of a translated query stands for. @throws SqlError */
export function findSource(written: RelationName, sources: Sources, database: Database): Source | undefined {
  const name = inSession(written, sources, database);
  // Clients know a source that was declared in lower case by that name, also if another one has it in upper case.
  const lower = name.text.includes(".") ? undefined : sources.get(swapCase(name.text));
  const source = lower ?? findRelation(name, sources);
  return source && !hasOtherCase(source, written, sources) ? source : undefined;
}

/** Whether the client has written `"REP"` or `"S".rep`, and the source is the view `rep` or `s.rep`. */
export function hasOtherCase(source: Source, written: RelationName, sources: Sources): boolean {
  if (!source.view || asViewName(written) === written) return false;
  const { schema, name } = placeOf(source, sources);
  const [table, writtenSchema = schema] = (written.path ?? [written.text]).map(swapCase).reverse();
  return name !== table || schema !== writtenSchema;
}

/** The source with the column names that a translated query uses. */
export function respelled(source: Source): Source {
  return {
    ...source,
    columns: foldedColumns(source).map((column) => ({ ...column, name: swapCase(column.name) })),
  };
}
