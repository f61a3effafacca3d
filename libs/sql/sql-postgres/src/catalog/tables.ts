// The system catalogs and the information schema, with the columns that clients read.
import { type DataType, type Field, type Row, Types, type Value } from "@moldau/rows";
import type { Source } from "@moldau/sql";
import { modifierOf, postgresTypeOf, TYPES } from "../types/postgres-types";
import { type Database, NAMESPACE_OIDS, namespaceOidOf, namespacesOf, OWNER, type Relation } from "./database";

export interface SystemTable {
  readonly fields: readonly Field[];
  rowsOf(database: Database): Row[];
}

type Cell<Item> = Value | ((item: Item, database: Database) => Value);
type Columns<Item> = Readonly<Record<string, Cell<Item>>>;

const { STRING: text, INTEGER: int, BOOLEAN: bool, DOUBLE: float } = Types;
const TYPE_OF_GROUP = { text, int, bool, float, texts: Types.array(text) };

/**
 * Defines a system table with one row for each item. Its columns are grouped by their type, and each has a constant or a
 * function of the item. A key can have several column names, separated by spaces: `{ int: { "relam relpages": 0 } }`.
 */
function table<Item>(
  itemsOf: (database: Database) => readonly Item[],
  groups: Partial<Record<keyof typeof TYPE_OF_GROUP, Columns<Item>>>,
): SystemTable {
  const columns = Object.entries(groups).flatMap(([group, cells]) =>
    Object.entries(cells).flatMap(([names, cell]) =>
      names.split(" ").map((name) => ({ name, cell, type: TYPE_OF_GROUP[group as keyof typeof groups] as DataType })),
    ),
  );
  return {
    fields: columns,
    rowsOf: (database) =>
      itemsOf(database).map((item) =>
        columns.map(({ cell }) => (typeof cell === "function" ? cell(item, database) : cell)),
      ),
  };
}

/** A table without rows, from the names of its integer and text columns. */
const empty = (ints: string, texts?: string) =>
  table(() => [], { int: { [ints]: null }, text: texts ? { [texts]: null } : {} });

const CONSTRAINT = "constraint_schema constraint_name table_schema table_name";

/** The catalogs of objects that cannot exist here. */
const EMPTY: Readonly<Record<string, SystemTable>> = {
  pg_am: empty("oid", "amname amtype"),
  pg_attrdef: empty("oid adrelid adnum", "adbin"),
  pg_collation: empty("oid collnamespace", "collname"),
  pg_constraint: empty("oid conrelid confrelid conindid connamespace contypid", "conname contype"),
  pg_description: empty("objoid classoid objsubid", "description"),
  pg_enum: empty("oid enumtypid enumsortorder", "enumlabel"),
  pg_extension: empty("oid extnamespace", "extname extversion"),
  pg_index: empty("indexrelid indrelid"),
  pg_inherits: empty("inhrelid inhparent inhseqno"),
  pg_matviews: table(() => [], { text: { "schemaname matviewname definition": null } }),
  pg_proc: empty("oid pronamespace", "proname"),
  pg_range: empty("rngtypid rngsubtype rngmultitypid"),
  "information_schema.table_constraints": empty("oid", `${CONSTRAINT} constraint_type`),
  "information_schema.key_column_usage": empty("ordinal_position", `${CONSTRAINT} column_name`),
  pg_tablespace: empty("oid", "spcname"),
  ...Object.fromEntries(
    `pg_auth_members pg_depend pg_foreign_table pg_partitioned_table pg_policy pg_publication pg_publication_rel pg_opclass
    pg_rewrite pg_sequence pg_statistic_ext pg_trigger information_schema.referential_constraints information_schema.routines`
      .split(/\s+/)
      .map((name) => [name, empty("oid")]),
  ),
};

const relations = (database: Database) => database.relations;
const views = (database: Database) => database.relations.filter(({ source }) => source.view);
const attributes = (database: Database) =>
  database.relations.flatMap((relation) =>
    relation.columns.map(({ name, type }, index) => ({
      relation,
      name,
      number: index + 1,
      type: postgresTypeOf(type),
      modifier: modifierOf(type),
      decimal: type.kind === "DECIMAL" && !type.hasVariableScale ? type : undefined,
      length: type.kind === "STRING" && typeof type.paddedTo === "number" ? type.paddedTo : null,
    })),
  );
const schemaOf = ({ schema }: Relation) => schema;
const nameOf = ({ name }: { name: string }) => name;
const oidOf = ({ oid }: { oid: number }) => oid;
const databaseName = (_: unknown, { name }: Database) => name;

const BITS: Readonly<Record<string, number>> = { int2: 16, int4: 32, int8: 64, float4: 24, float8: 53 };

/** The SELECT of a view, or the statement that has created a table. */
export function definitionOf({ source }: Relation): string {
  return source.statement.replace(/^[^]*?\bAS\s+(?=SELECT\b|WITH\b|\()/i, "");
}

const TABLES: Readonly<Record<string, SystemTable>> = {
  ...EMPTY,
  pg_namespace: table(namespacesOf, {
    int: { oid: oidOf, nspowner: OWNER.oid },
    text: { nspname: nameOf },
    texts: { nspacl: null },
  }),
  pg_class: table(relations, {
    int: {
      oid: oidOf,
      relnamespace: ({ schema }) => namespaceOidOf(schema),
      relowner: OWNER.oid,
      relnatts: ({ columns }) => columns.length,
      "reltype reloftype relam reltablespace reltoastrelid relchecks relpages": 0,
    },
    text: {
      relname: nameOf,
      relkind: ({ source }) => (source.view ? "v" : "r"),
      relpersistence: "p",
      relreplident: "d",
      relpartbound: null,
    },
    bool: {
      "relhasindex relhasrules relhastriggers relhassubclass relrowsecurity relforcerowsecurity relispartition": false,
    },
    float: { reltuples: -1 },
    texts: { "relacl reloptions": null },
  }),
  pg_attribute: table(attributes, {
    int: {
      attrelid: ({ relation }) => relation.oid,
      attnum: ({ number }) => number,
      atttypid: ({ type }) => type.oid,
      atttypmod: ({ modifier }) => modifier,
      attlen: ({ type }) => type.length,
      attndims: ({ type }) => Number(type.element !== undefined),
      attcollation: 0,
      attstattarget: -1,
    },
    text: {
      attname: nameOf,
      attstorage: ({ type }) => {
        if (type.length > 0) return "p";
        return type.name === "numeric" ? "m" : "x";
      },
      "attidentity attgenerated attcompression": "",
    },
    bool: { "attnotnull atthasdef attisdropped": false, attislocal: true },
    texts: { attacl: null },
  }),
  pg_type: table(() => TYPES, {
    int: {
      oid: oidOf,
      typnamespace: NAMESPACE_OIDS.pg_catalog,
      typowner: OWNER.oid,
      typlen: ({ length }) => length,
      typelem: ({ element }) => element?.oid ?? 0,
      typarray: ({ arrayOid }) => arrayOid,
      typtypmod: -1,
      "typrelid typbasetype typndims typcollation": 0,
    },
    text: {
      typname: nameOf,
      typtype: "b",
      typcategory: ({ category }) => category,
      typdelim: ",",
      typinput: ({ name, element }) => (element ? "array_in" : `${name}in`),
      typdefault: null,
    },
    bool: { typnotnull: false, typisdefined: true },
  }),
  pg_database: table((database) => [database], {
    int: { oid: 1, datdba: OWNER.oid, encoding: 6, datconnlimit: -1 },
    text: { datname: nameOf, "datcollate datctype": "C", datlocprovider: "c", daticulocale: null },
    bool: { datistemplate: false, datallowconn: true },
    texts: { datacl: null },
  }),
  pg_roles: table(() => [OWNER], { int: { oid: oidOf }, text: { rolname: nameOf } }),
  pg_settings: table(({ settings }) => settings.all(), {
    text: { name: ([name]) => name, setting: ([, value]) => value },
  }),
  pg_tables: table((database) => database.relations.filter(({ source }) => !source.view), {
    text: { schemaname: schemaOf, tablename: nameOf, tableowner: OWNER.name },
  }),
  pg_views: table(views, {
    text: { schemaname: schemaOf, viewname: nameOf, viewowner: OWNER.name, definition: definitionOf },
  }),
  "information_schema.schemata": table(namespacesOf, {
    text: { catalog_name: databaseName, schema_name: nameOf, schema_owner: OWNER.name },
  }),
  "information_schema.tables": table(relations, {
    text: {
      table_catalog: databaseName,
      table_schema: schemaOf,
      table_name: nameOf,
      table_type: ({ source }) => (source.view ? "VIEW" : "BASE TABLE"),
      is_insertable_into: "NO",
    },
  }),
  "information_schema.views": table(views, {
    text: { table_catalog: databaseName, table_schema: schemaOf, table_name: nameOf, view_definition: definitionOf },
  }),
  "information_schema.columns": table(attributes, {
    text: {
      table_catalog: databaseName,
      table_schema: ({ relation }) => relation.schema,
      table_name: ({ relation }) => relation.name,
      column_name: nameOf,
      column_default: null,
      is_nullable: "YES",
      data_type: ({ type }) => (type.element ? "ARRAY" : type.sqlName),
      udt_schema: "pg_catalog",
      udt_name: ({ type }) => type.name,
    },
    int: {
      ordinal_position: ({ number }) => number,
      character_maximum_length: ({ length }) => length,
      numeric_precision: ({ type, decimal }) => decimal?.precision ?? BITS[type.name] ?? null,
      numeric_scale: ({ type, decimal }) => decimal?.scale ?? (/^int\d$/.test(type.name) ? 0 : null),
    },
  }),
};

const unqualified = (name: string) => name.replace(/^pg_catalog\./, "");

/** `name` is in lower case, with or without its schema. */
export function systemTableOf(name: string): SystemTable | undefined {
  return Object.hasOwn(TABLES, unqualified(name)) ? TABLES[unqualified(name)] : undefined;
}

export function isAlwaysEmpty(name: string): boolean {
  return Object.hasOwn(EMPTY, unqualified(name));
}

/** For the planner, a system table is a stream without a key. */
export function sourceOfTable(name: string, { fields }: SystemTable): Source {
  const format = { name: "JSON" } as const;
  return {
    name,
    kind: "STREAM",
    topic: name,
    partitions: 1,
    replicas: 1,
    columns: fields.map((field) => ({ name: field.name.toUpperCase(), type: field.type, role: "value" })),
    keyFormat: format,
    valueFormat: format,
    readOnly: true,
    statement: "",
  };
}
