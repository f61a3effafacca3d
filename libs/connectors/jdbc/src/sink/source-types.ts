// Gives the columns of a PostgreSQL target the types of a PostgreSQL source. With `datatype.propagate.source.type`, a field's
// schema has the name of its type. That name is only looked up in the target's catalog, so a record cannot supply SQL.
import { errorKindOf, type Log, type Schema } from "@moldau/connect";
import { type Database, displayName, quoteTable, type TableName } from "../database/database";
import type { FieldValue } from "./changes";

const PARAMETER = "__debezium.source.column.";
/** The JDBC driver reports a greater length for a type without a limit. */
const LENGTH_MAX = 10_485_760;
/** The modifiers of types with a variable length include the length of their header. */
const HEADER_BYTES = 4;
const EXTENSIONS = new Map([
  ...["citext", "hstore", "ltree", "cube", "vector"].map((name) => [name, name] as const),
  ...Object.entries({ halfvec: "vector", geometry: "postgis", geography: "postgis" }),
]);

/** Returns the source's type in lower case. The name of an array begins with an underscore. */
export function sourceTypeOf(schema: Schema | undefined): string | undefined {
  return schema?.parameters?.[`${PARAMETER}type`]?.toLowerCase();
}

/** With `include.unknown.datatypes`, a value without a mapping is the bytes of its text. Only `bytea` has a length. */
export function isUnknownType(schema: Schema | undefined): boolean {
  return schema?.type === "bytes" && sourceTypeOf(schema) !== undefined && !schema.parameters![`${PARAMETER}length`];
}

/** Returns the length and the scale as the JDBC driver would report them. Each is NaN if the type has none. */
export function sourceSizeOf({ parameters = {} }: Schema): Record<"length" | "scale", number> {
  const read = (part: string): number => Number.parseInt(parameters[PARAMETER + part] ?? "");
  return { length: read("length"), scale: read("scale") };
}

/** Returns the type's modifier, as PostgreSQL stores it in `atttypmod`. -1 means that it has none. */
function modifierOf(name: string, schema: Schema): number {
  const { length, scale } = sourceSizeOf(schema);
  const isBounded = length > 0 && length <= LENGTH_MAX;
  if (/^(varchar|bpchar)$/.test(name) && isBounded) return length + HEADER_BYTES;
  if (/^(var)?bit$/.test(name) && isBounded) return length;
  if (name === "numeric" && length > 0 && length <= 1000) return ((length << 16) | (scale & 0x7ff)) + HEADER_BYTES;
  if (/^time(stamp)?(tz)?$/.test(name) && scale >= 0 && scale < 6) return scale;
  return -1;
}

/** The labels in the schema of an enum, or of an array of enums. */
function labelsOf(schema: Schema | undefined): string[] | undefined {
  const item = schema?.type === "array" ? schema.items : schema;
  return item?.name === "io.debezium.data.Enum" ? [...new Set(item.parameters?.allowed?.split(","))] : undefined;
}

/** The source's types of one table. Call the methods outside a transaction. */
export class SourceTypes {
  constructor(
    private readonly database: Database,
    private readonly table: TableName,
    private readonly log: Log,
  ) {}

  /** SQL for the type of a field. It creates enums and extensions. Undefined if the field's schema has to decide. */
  async resolve({ name: column, schema }: FieldValue): Promise<string | undefined> {
    const name = sourceTypeOf(schema);
    if (name === undefined || name.endsWith("serial")) return undefined;
    const found =
      (await this.find(name, schema!)) ??
      ((await this.create(name, schema!)) ? await this.find(name, schema!) : undefined);
    if (found === undefined)
      this.log.warn(
        `The column ${column} of ${displayName(this.table)} gets a type for its values, because the target has no type ${name.replace(/^_(.*)/, "$1[]")}. To keep it, create the type and alter the column.`,
      );
    return found;
  }

  /** Works like `resolve`, but creates and reports nothing. */
  async lookUp({ schema }: FieldValue): Promise<string | undefined> {
    const name = sourceTypeOf(schema);
    return name === undefined || name.endsWith("serial") ? undefined : this.find(name, schema!);
  }

  /** SQL for the type of an existing column. */
  async ofColumn(column: string): Promise<string | undefined> {
    const [row] = await this.database.rows(
      `SELECT format_type(atttypid, atttypmod) FROM pg_attribute ${this.where(column)}`,
    );
    return row?.[0] as string | undefined;
  }

  /** Adds the labels that a column's enum lacks, in the source's order. Returns whether there were any. */
  async extendEnum(column: string, fields: readonly FieldValue[]): Promise<boolean> {
    const declared = labelsOf(fields.at(-1)?.schema);
    if (declared === undefined) return false;
    const rows = await this.database.rows(`SELECT enumtypid::regtype, enumlabel FROM pg_attribute
      JOIN pg_type t ON t.oid = atttypid JOIN pg_enum ON enumtypid IN (atttypid, typelem) ${this.where(column)}`);
    const existing = new Set(rows.map(([, label]) => label));
    // The schema may be older than a label, and it cannot tell a comma within a label from one between two.
    const used = fields.flatMap(({ value }) => value).filter((value) => typeof value === "string");
    const missing = rows.length === 0 ? [] : [...new Set([...declared, ...used])].filter((each) => !existing.has(each));
    for (const label of missing) {
      const next =
        declared.includes(label) && declared.slice(declared.indexOf(label)).find((each) => existing.has(each));
      const place = typeof next === "string" ? ` BEFORE ${this.text(next)}` : "";
      await this.run(`ALTER TYPE ${rows[0]![0] as string} ADD VALUE IF NOT EXISTS ${this.text(label)}${place}`);
    }
    return missing.length > 0;
  }

  /** The event does not name the type's schema, so the table's own is preferred. */
  private async find(name: string, schema: Schema): Promise<string | undefined> {
    const modifier = modifierOf(name.replace(/^_/, ""), schema);
    // The values of pg_type.typtype are enum, domain, base, composite, range and multirange.
    const kinds = labelsOf(schema) ? "'e', 'd'" : "'b', 'c', 'd', 'r', 'm'";
    const [row] = await this.database.rows(`
      SELECT format_type(t.oid, CASE WHEN nspname = 'pg_catalog' THEN ${modifier} ELSE -1 END)
      FROM pg_type t JOIN pg_namespace n ON n.oid = t.typnamespace LEFT JOIN pg_type e ON e.typarray = t.oid
      WHERE lower(t.typname) = ${this.text(name)} AND coalesce(e.typtype, t.typtype) IN (${kinds})
        AND NOT EXISTS (SELECT FROM pg_class WHERE oid = coalesce(e.typrelid, t.typrelid) AND relkind <> 'c')
        AND (nspname = ${this.namespace()} OR pg_type_is_visible(t.oid) OR ${labelsOf(schema) === undefined})
        AND has_schema_privilege(n.oid, 'USAGE')
      ORDER BY nspname = 'pg_catalog' DESC, nspname = ${this.namespace()} DESC, pg_type_is_visible(t.oid) DESC LIMIT 1`);
    return row?.[0] as string | undefined;
  }

  /** Returns whether the type may exist now. */
  private async create(name: string, schema: Schema): Promise<boolean> {
    const base = schema.type === "array" || isUnknownType(schema) ? name.replace(/^_/, "") : name;
    const [labels, extension] = [labelsOf(schema), EXTENSIONS.get(base)];
    const type = () => quoteTable(this.database, { namespace: this.table.namespace, name: base });
    const sql = labels
      ? `CREATE TYPE ${type()} AS ENUM (${labels.map((label) => this.text(label)).join(", ")})`
      : extension && `CREATE EXTENSION IF NOT EXISTS ${extension}`;
    if (!sql) return false;
    // The account may lack the permission, the server may lack the extension, or another task may have been first.
    await this.run(sql).catch((error: unknown) => {
      // 58P01 (undefined_file) means that the extension is not installed, which no retry fixes.
      if (errorKindOf(error) === "retriable" && !(error as Error).message.includes("(58P01)")) throw error;
      this.log.info(`${sql} has failed. ${(error as Error).message}`);
    });
    return true;
  }

  private async run(statement: string): Promise<void> {
    await this.database.execute(statement);
    this.log.info(statement);
  }

  private where(column: string): string {
    const table = this.text(quoteTable(this.database, this.table));
    return `WHERE attrelid = to_regclass(${table}) AND attname = ${this.text(column)}`;
  }

  private namespace(): string {
    return this.table.namespace === undefined ? "current_schema()" : this.text(this.table.namespace);
  }

  private text(value: string): string {
    return this.database.literal(value, { kind: "string" });
  }
}
