// PostgreSQL's functions for the session and the system catalogs.
import { type DataType, Types, type Value } from "@moldau/rows";
import { abbreviate, type FunctionDefinition, FunctionRegistry, type Name, quoteLiteral } from "@moldau/sql";
import { parseIdentifier, quoteIdentifier } from "../dialect/names";
import { PostgresError } from "../errors";
import { SERVER_VERSION } from "../session/settings";
import { formatPostgresType, postgresTypeOf, typeOfName } from "../types/postgres-types";
import { type Database, namespacesOf, OWNER } from "./database";
import { definitionOf } from "./tables";

type Definition = readonly [parameters: string, returns: string, implementation: (...args: never[]) => Value];

/** The types of the catalogs' columns, for casts. */
export const CATALOG_TYPES: ReadonlyMap<string, DataType> = new Map<string, DataType>([
  ["OID", Types.INTEGER],
  ["NAME", Types.STRING],
]);

/** A key can have several names, separated by spaces. Parameters are written as in SQL, with optional ones in brackets. */
function definitionsOf(database: Database): Readonly<Record<string, Definition>> {
  const constant = (value: string): Definition => ["", "STRING", () => value];
  // These functions describe objects that do not exist here, and always return NULL.
  const unknown = (parameters: string, returns = "STRING"): Definition => [parameters, returns, () => null];
  const byOid = (oid: number) => database.relations.find((relation) => relation.oid === oid);
  const byName = (text: string) => {
    const [name, given] = parseIdentifier(text).reverse();
    const named = database.relations.filter((relation) => relation.name === name);
    const schemas = given === undefined ? database.settings.searchPath : [given];
    const [found] = schemas.flatMap((each) => named.filter(({ schema }) => schema === each));
    return found ?? (given === undefined && named.length === 1 ? named[0] : undefined);
  };
  const includes = (privileges: string, wanted: string) =>
    privileges.split(",").some((each) => each.trim().toLowerCase() === wanted);
  return {
    version: constant(`PostgreSQL ${SERVER_VERSION} (Moldau)`),
    "current_user session_user current_role": constant(database.user),
    "current_database current_catalog": constant(database.name),
    current_schema: ["", "STRING", () => database.settings.searchPath[0] ?? null],
    current_schemas: [
      "implicit BOOLEAN",
      "ARRAY<STRING>",
      (all: boolean) => [...(all ? ["pg_catalog"] : []), ...database.settings.searchPath],
    ],
    current_setting: ["name STRING", "STRING", (name: string) => database.settings.get(name)],
    set_config: [
      "name STRING, value STRING, is_local BOOLEAN",
      "STRING",
      (name: string, value: string, isLocal: boolean) => {
        database.settings.set(name, value, isLocal);
        return database.settings.get(name);
      },
    ],
    pg_backend_pid: ["", "INT", () => database.processId],
    pg_is_in_recovery: ["", "BOOLEAN", () => false],
    // No session can hold a lock here. PostgreSQL prints the result of a void function as an empty text.
    pg_advisory_unlock_all: constant(""),
    has_table_privilege: [
      "relation ANY, privileges STRING",
      "BOOLEAN",
      (relation: Value, privileges: string) => {
        const found = typeof relation === "string" ? byName(relation) : byOid(Number(relation));
        if (found) return found.isReadable && includes(privileges, "select");
        if (typeof relation !== "string") return null;
        throw new PostgresError("undefined_table", `The relation "${abbreviate(relation)}" does not exist.`);
      },
    ],
    has_schema_privilege: [
      "schema ANY, privileges STRING",
      "BOOLEAN",
      (schema: Value, privileges: string) => {
        if (namespacesOf(database).some(({ name, oid }) => name === schema || oid === schema))
          return includes(privileges, "usage");
        if (typeof schema !== "string") return null;
        throw new PostgresError("invalid_schema_name", `The schema "${abbreviate(schema)}" does not exist.`);
      },
    ],
    pg_encoding_to_char: ["encoding INT", "STRING", () => "UTF8"],
    pg_get_userbyid: ["role INT", "STRING", () => OWNER.name],
    pg_is_other_temp_schema: ["oid INT", "BOOLEAN", () => false],
    pg_table_is_visible: [
      "oid INT",
      "BOOLEAN",
      (oid: number) => {
        const relation = byOid(oid);
        return relation !== undefined && byName(quoteIdentifier(relation.name)) === relation;
      },
    ],
    "pg_type_is_visible pg_collation_is_visible": ["oid INT", "BOOLEAN", () => true],
    pg_get_viewdef: [
      "oid INT, [pretty BOOLEAN]",
      "STRING",
      (oid: number) => {
        const relation = byOid(oid);
        return relation?.source.view ? definitionOf(relation) : null;
      },
    ],
    pg_get_expr: unknown("tree STRING, oid INT, [pretty BOOLEAN]"),
    pg_get_constraintdef: unknown("oid INT, [pretty BOOLEAN]"),
    obj_description: unknown("oid INT, [catalog STRING]"),
    col_description: unknown("oid INT, number INT"),
    "pg_table_size pg_relation_size pg_total_relation_size": unknown("oid INT", "BIGINT"),
    pg_size_pretty: ["bytes BIGINT", "STRING", (bytes: number) => `${bytes} bytes`],
    format_type: ["oid INT, modifier INT", "STRING", formatPostgresType],
    to_regtype: ["name STRING", "INT", (name: string) => typeOfName(parseIdentifier(name).join(" "))?.oid ?? null],
    to_regclass: ["name STRING", "INT", (text: string) => byName(text)?.oid ?? null],
    quote_ident: ["name STRING", "STRING", quoteIdentifier],
    quote_literal: ["text STRING", "STRING", quoteLiteral],
    parse_ident: ["name STRING", "ARRAY<STRING>", parseIdentifier],
    array_length: [
      "items ARRAY<T>, dimension INT",
      "INT",
      (items: Value[], dimension: number) => (dimension === 1 && items.length > 0 ? items.length : null),
    ],
  };
}

const TYPE_OF: FunctionDefinition = {
  kind: "SCALAR",
  name: "PG_TYPEOF",
  category: "SYSTEM",
  description: "",
  readsMeanings: true,
  variants: [
    {
      parameters: "value ANY",
      returns: "STRING",
      acceptsNull: true,
      bind:
        ({ types }) =>
        () =>
          postgresTypeOf(types[0]!).sqlName,
    },
  ],
};

/** The server's functions and those of the session. The server's variant of a name takes precedence. */
export class SessionFunctions extends FunctionRegistry {
  private readonly own = new Map<string, FunctionDefinition>();

  constructor(
    private readonly server: FunctionRegistry,
    database: Database,
  ) {
    super();
    if (!server.find(TYPE_OF.name)) this.own.set(TYPE_OF.name, TYPE_OF);
    for (const [names, [parameters, returns, implementation]] of Object.entries(definitionsOf(database))) {
      const variant = { parameters, returns, bind: () => implementation };
      for (const name of names.toUpperCase().split(" ")) {
        const other = server.find(name) ?? { kind: "SCALAR", name, category: "SYSTEM", description: "", variants: [] };
        if (other.kind !== "SCALAR") continue;
        const variants = other.standardVariants ?? other.variants;
        const count = (text: string) => text.split(",").filter(Boolean).length;
        if (variants.some((each) => count(each.parameters) === count(parameters))) continue;
        this.own.set(name, { ...other, standardVariants: [...variants, variant] });
      }
    }
  }

  override find(name: string): FunctionDefinition | undefined {
    return this.own.get(name.toUpperCase()) ?? this.server.find(name);
  }

  override get(name: Name): FunctionDefinition {
    return this.find(name.text) ?? this.server.get(name);
  }
}
