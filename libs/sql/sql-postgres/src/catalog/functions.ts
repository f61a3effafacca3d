// PostgreSQL's functions for the session and the system catalogs.
import { type DataType, Types, type Value } from "@moldau/rows";
import { type FunctionDefinition, FunctionRegistry, type Name } from "@moldau/sql";
import { parseIdentifier, quoteIdentifier } from "../dialect/names";
import { SERVER_VERSION } from "../session/settings";
import { formatPostgresType, typeOfName } from "../types/postgres-types";
import { type Database, OWNER } from "./database";
import { definitionOf } from "./tables";

type Definition = readonly [parameters: string, returns: string, implementation: (...args: never[]) => Value];

/** The types of the catalogs' columns, for casts. */
export const CATALOG_TYPES: ReadonlyMap<string, DataType> = new Map<string, DataType>([
  ["OID", Types.INTEGER],
  ["NAME", Types.STRING],
]);

function definitionsOf(database: Database): Readonly<Record<string, Definition>> {
  const constant = (value: string): Definition => ["", "STRING", () => value];
  const unknown = (parameters: string, returns = "STRING"): Definition => [parameters, returns, () => null];
  const byOid = (oid: number) => database.relations.find((relation) => relation.oid === oid);
  return {
    version: constant(`PostgreSQL ${SERVER_VERSION} (Moldau)`),
    "current_user session_user current_role": constant(database.user),
    "current_database current_catalog": constant(database.name),
    current_schema: constant("public"),
    current_schemas: [
      "implicit BOOLEAN",
      "ARRAY<STRING>",
      (all: boolean) => (all ? ["pg_catalog", "public"] : ["public"]),
    ],
    current_setting: ["name STRING", "STRING", (name: string) => database.settings.get(name)],
    pg_backend_pid: ["", "INT", () => database.processId],
    pg_is_in_recovery: ["", "BOOLEAN", () => false],
    pg_encoding_to_char: ["encoding INT", "STRING", () => "UTF8"],
    pg_get_userbyid: ["role INT", "STRING", () => OWNER.name],
    "pg_table_is_visible pg_type_is_visible": ["oid INT", "BOOLEAN", () => true],
    pg_get_viewdef: [
      "oid INT, [pretty BOOLEAN]",
      "STRING",
      (oid: number) => {
        const relation = byOid(oid);
        return relation?.source.view ? definitionOf(relation) : null;
      },
    ],
    pg_get_expr: unknown("tree STRING, oid INT, [pretty BOOLEAN]"),
    obj_description: unknown("oid INT, [catalog STRING]"),
    col_description: unknown("oid INT, number INT"),
    "pg_table_size pg_relation_size pg_total_relation_size": unknown("oid INT", "BIGINT"),
    pg_size_pretty: ["bytes BIGINT", "STRING", (bytes: number) => `${bytes} bytes`],
    format_type: ["oid INT, modifier INT", "STRING", formatPostgresType],
    to_regtype: ["name STRING", "INT", (name: string) => typeOfName(parseIdentifier(name).join(" "))?.oid ?? null],
    to_regclass: [
      "name STRING",
      "INT",
      (text: string) => database.relations.find(({ name }) => name === parseIdentifier(text).at(-1))?.oid ?? null,
    ],
    quote_ident: ["name STRING", "STRING", quoteIdentifier],
    parse_ident: ["name STRING", "ARRAY<STRING>", parseIdentifier],
    array_length: [
      "items ARRAY<T>, dimension INT",
      "INT",
      (items: Value[], dimension: number) => (dimension === 1 && items.length > 0 ? items.length : null),
    ],
  };
}

/** The server's functions and those of the session. The server's variant of a name takes precedence. */
export class SessionFunctions extends FunctionRegistry {
  private readonly own = new Map<string, FunctionDefinition>();

  constructor(
    private readonly server: FunctionRegistry,
    database: Database,
  ) {
    super();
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
