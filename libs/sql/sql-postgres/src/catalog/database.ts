// What one user sees: a database with the schema `public`, which has the views, tables and streams that the user may describe.
import { createHash } from "node:crypto";
import type { Field } from "@moldau/rows";
import type { Source } from "@moldau/sql";
import { publicName, swapCase } from "../dialect/names";
import type { Settings } from "../session/settings";

export const NAMESPACE_OIDS = { pg_catalog: 11, public: 2200, information_schema: 13_000 } as const;
/** ACLs protect the relations, so one nominal role owns them all. */
export const OWNER = { oid: 10, name: "moldau" } as const;
/** PostgreSQL's own objects have lower numbers. */
const FIRST_OID = 16_384;

export interface Relation {
  readonly oid: number;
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
  readonly settings: Pick<Settings, "get" | "set" | "all">;
}

/** `sources` are all sources of the catalog. */
export function relationOf(source: Source, sources: ReadonlyMap<string, Source>): Omit<Relation, "isReadable"> {
  // A client looks up a number in one query and uses it in the next, also on another server.
  const hash = createHash("sha256").update(source.name).digest().readUInt32BE();
  return {
    oid: FIRST_OID + (hash % (2 ** 31 - FIRST_OID)),
    name: publicName(source.name, (name) => sources.has(name)),
    source,
    columns: publicColumns(source).filter(({ isHidden }) => !isHidden),
  };
}

export function publicColumns({ columns }: Source): Source["columns"] {
  const names = new Set(columns.map(({ name }) => name));
  return columns.map((column) => ({ ...column, name: publicName(column.name, (name) => names.has(name)) }));
}

/** The source that a name of a translated query stands for. */
export function findSource(name: string, sources: ReadonlyMap<string, Source>): Source | undefined {
  return sources.get(swapCase(name)) ?? sources.get(name);
}

/** The source with the names that a translated query uses. */
export function respelled(source: Source, name: string): Source {
  return {
    ...source,
    name,
    columns: publicColumns(source).map((column) => ({ ...column, name: swapCase(column.name) })),
  };
}
