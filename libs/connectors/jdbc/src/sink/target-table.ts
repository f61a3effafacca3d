/**
 * One table that the sink writes to. It caches the table's columns and constraints, converts values for them, and runs the DDL
 * that makes changes fit: `adapt` creates the table and adds columns, and `widen`, `followSourceType` and `allowNull` alter a
 * column that has rejected a value.
 */
import { randomUUID } from "node:crypto";
import { isDeepStrictEqual } from "node:util";
import { ConfigError, DataError, errorKindOf, type Log, type Schema, type Value } from "@moldau/connect";
import { type Zone, zoneOf } from "@moldau/rows";
import {
  type Cell,
  type Column,
  type ColumnType,
  type Database,
  displayName,
  findColumn,
  quoteTable,
  type TableName,
  type Ties,
} from "../database/database";
import { keyLengthMax } from "../database/mysql-types";
import { cellOf, columnTypeOf, withoutAvroTypes } from "./cells";
import { type Change, fieldsWithParameters, type FieldValue, generatedFields, isFromMysql } from "./changes";
import { acceptanceOf, Misfit } from "./column-fit";
import type { SinkSettings } from "./config";
import { mysqlSourceType } from "./schema/mysql-source-types";
import type { SchemaRecord } from "./schema/schema-records";
import { isUnknownType, sourceTypeOf, SourceTypes } from "./source-types";
import { checkUntyped } from "./untyped-events";

/** A schema has such a default where the source computes one, as with `now()`. No row has that value. */
const COMPUTED_DEFAULT = /^(1970-01-01( 00:00:00\.0+)?|0{8}(-0{4}){3}-0{12})$/;

const NO_TIES: Ties = { uniqueIndexes: [], hasForeignKeys: false, hasTriggers: false };
/** The name of the unique index that replaces a primary key. */
const KEY_PREFIX = "moldau_key_";

export interface TargetColumn extends Column {
  readonly quoted: string;
}

export function evolves(settings: SinkSettings): boolean {
  return settings["auto.evolve"] || settings["schema.evolution"] !== "none";
}

export class TargetTable {
  readonly name: TableName;
  readonly zone: Zone;
  readonly evolves: boolean;
  /** The unique indexes of the table, and whether it has foreign keys and triggers. */
  ties: Ties = NO_TIES;
  /** Whether the table's key and NOT NULL constraints also follow the source. */
  private readonly followsSource: boolean;
  private readonly sourceTypes: SourceTypes | undefined;
  /** The SQL for the source's types of the columns that `adapt` is adding, by field. */
  private readonly newTypes = new Map<string, string | undefined>();
  /** The generated fields for which the table cannot get a column. */
  private readonly omitted = new Set<string>();
  private quotedName: string | undefined;
  private columns: Column[] = [];
  private readonly columnsByField = new Map<string, TargetColumn>();

  constructor(
    readonly database: Database,
    formattedName: string,
    private readonly settings: SinkSettings,
    private readonly log: Log,
  ) {
    const parts = this.fold(formattedName).split(".");
    if (parts.length === 3 && parts[0] === database.name) parts.shift();
    if (parts.length > 2) {
      const remedy = "Set table.name.format, or rename the topic with the RegexRouter transform.";
      throw new ConfigError(`${formattedName} is not of the form TABLE or SCHEMA.TABLE. ${remedy}`);
    }
    this.name = { name: parts.at(-1)!, namespace: parts.at(-2) };
    this.zone = zoneOf(settings["db.timezone"]);
    this.evolves = evolves(settings);
    this.followsSource = this.evolves && settings["constraint.handling.mode"] === "source";
    if (settings["source.types.enabled"] && database.dialect === "postgresql")
      this.sourceTypes = new SourceTypes(database, this.name, log);
  }

  /** @throws DataError if the database allows no such name */
  get quoted(): string {
    return (this.quotedName ??= quoteTable(this.database, this.name));
  }

  /** A table whose name is invalid never exists, and its rows are rejected like any that the target cannot hold. */
  get hasValidName(): boolean {
    try {
      return this.quoted !== "";
    } catch {
      return false;
    }
  }

  get exists(): boolean {
    return this.columns.length > 0;
  }

  get allColumns(): TargetColumn[] {
    return this.columns.map((column) => ({ ...column, quoted: this.database.quote(column.name) }));
  }

  /** Whether a new column gets exactly the type that it has in the change's source. */
  hasSourceTypes(change: Change): boolean {
    if (this.sourceTypes) return true;
    const { settings, database } = this;
    const isExact = settings["exact.schema.enabled"] && Boolean(settings["source.connector"]);
    const namesTypes = [...change.keys, ...change.others].some(({ schema }) => sourceTypeOf(schema) !== undefined);
    return isExact && database.dialect === "mysql" && isFromMysql(change) && namesTypes;
  }

  /** The columns that came from the source, which no longer has them. Columns that the user has added are never included. */
  droppedColumns({ keys, others }: Change, known: SchemaRecord | undefined): TargetColumn[] {
    if (!this.settings["exact.schema.enabled"] || known === undefined) return [];
    const present = new Set([...keys, ...others].map(({ name }) => this.columnOf(name)?.quoted));
    return known.columns.flatMap(({ name }) => this.columnOf(name) ?? []).filter(({ quoted }) => !present.has(quoted));
  }

  columnOf(field: string): TargetColumn | undefined {
    if (!this.columnsByField.has(field)) {
      const column = findColumn(this.columns, this.fold(field));
      if (column) this.columnsByField.set(field, { ...column, quoted: this.database.quote(column.name) });
    }
    return this.columnsByField.get(field);
  }

  /** Whether the change can be written without `adapt`. */
  fits({ kind, keys, others }: Change): boolean {
    const fits = (field: FieldValue): boolean => !this.isMissing(field);
    if (!this.exists || !keys.every(fits) || !others.every(fits)) return false;
    // A capture deletes the rows of an earlier key when the table already has the new one.
    return kind === "delete" || !this.hasOtherKey(keys);
  }

  /** Whether the table can have a row with this key. Around a migration, a key may not fit its numeric or UUID column. */
  mayHave({ keys }: Change): boolean {
    return keys.every((field) => {
      const column = this.columnOf(field.name);
      const isNumber = column?.scale !== undefined || column?.kind === "decimal";
      if (!column || !field.schema || !(isNumber ? field.schema.type === "string" : column.kind === "uuid"))
        return true;
      try {
        this.cellOf(field.value, field.schema, column);
        return true;
      } catch (error) {
        return !(error instanceof Misfit);
      }
    });
  }

  /** SQL for the type that a new table would have for a field of the change. */
  async newTypeOf(field: FieldValue, change: Change, { createsTypes }: { createsTypes: boolean }): Promise<string> {
    const { keys } = change;
    const own = await (createsTypes ? this.sourceTypes?.resolve(field) : this.sourceTypes?.lookUp(field));
    const key = keys.some(({ name }) => name === field.name) ? keys.map((each) => this.typeOf(each, true)) : undefined;
    const isKey = key !== undefined;
    const generic = this.database.typeName(this.typeOf(field, isKey), key);
    if (this.database.dialect === "postgresql" || !this.hasSourceTypes(change)) return own ?? generic;
    return mysqlSourceType(this.database, field.schema, { generic, isKey });
  }

  async extendEnum(field: FieldValue): Promise<void> {
    await this.sourceTypes?.extendEnum(this.columnOf(field.name)!.name, [{ ...field, value: null }]);
  }

  /** Creates or extends the table. It runs outside a transaction, because MySQL commits on DDL. */
  async adapt(change: Change): Promise<void> {
    await this.describe();
    if (!this.evolves) this.omitGenerated(change, "the sink is not configured to add columns.");
    // A table that does not exist has no rows to delete.
    if (this.fits(change) || (!this.exists && change.kind !== "write")) return;
    if (!this.exists) await this.prepareCreation();
    if (this.evolves || !this.exists)
      for (const field of fieldsWithParameters(change).filter((each) => this.isMissing(each)))
        this.newTypes.set(field.name, await this.sourceTypeOf(field, change));
    const changeStatement = () =>
      this.hasOtherKey(change.keys) ? this.keyStatement(change) : this.alterStatement(change);
    const statement = this.exists ? changeStatement() : this.createStatement(change);
    if (change.event && !change.valueSchema)
      checkUntyped(
        [...change.keys, ...change.others].filter((field) => this.isMissing(field)),
        displayName(this.name),
        { log: this.log, acceptsBase64: this.settings["raw.encodings.enabled"] },
      );
    try {
      await this.database.execute(statement);
      this.log.info(statement);
    } catch (error) {
      // Another task may have made the change first.
      const columnCount = this.columns.length;
      await this.describe();
      if (this.columns.length === columnCount) {
        const isDenied = errorKindOf(error) === "config";
        const canContinue =
          isDenied && this.omitGenerated(change, `the sink cannot add it. ${(error as Error).message}`);
        if (!canContinue) throw error;
      }
    }
    await this.adapt(change);
  }

  async describe(): Promise<void> {
    this.columns = this.hasValidName ? await this.database.describe(this.name) : [];
    this.ties = this.exists ? await this.database.ties(this.name) : NO_TIES;
    this.columnsByField.clear();
  }

  /**
   * Returns a unique index other than the key through which an upsert could match a row. MySQL's upsert uses every unique
   * index.
   */
  otherUpsertIndex({ keys, others }: Change): string | undefined {
    if (this.database.dialect !== "mysql") return undefined;
    const isIn = (columns: readonly string[]) => (field: FieldValue) =>
      columns.includes(this.columnOf(field.name)?.name ?? "");
    return this.ties.uniqueIndexes.find(
      ({ columns }) => !keys.every(isIn(columns)) && [...keys, ...others].some(isIn(columns)),
    )?.name;
  }

  /** @throws DataError or ValueError; a Misfit if the column would change the value, and nothing accepts that */
  cellOf(value: Value, schema: Schema | undefined, column: ColumnType & Pick<Column, "name">): Cell {
    const { database, zone, settings } = this;
    return cellOf(value, schema, {
      type: column,
      dialect: database.dialect,
      scaleMax: database.scaleMax,
      zone,
      hasRawEncodings: settings["raw.encodings.enabled"],
      hasSourceTypes: this.sourceTypes !== undefined,
      accepts: (misfit) => this.accepts(column.name, misfit),
    });
  }

  /** Returns whether the column has changed. Someone else may have widened it further, so it is described again first. */
  async widen(column: Column, misfit: Misfit): Promise<boolean> {
    const { message } = misfit;
    await this.describe();
    const wider = misfit.wider && this.withinIndexes(column, misfit.wider);
    if (!isDeepStrictEqual(this.columnOf(column.name), column)) return true;
    // MySQL's decimals cannot hold every float, or more than 30 digits after the point.
    const { scale = Infinity, precision } = column;
    const isAtDecimalLimit = scale > 30 || (scale === 30 && precision === 65);
    const hasNoWiderDecimal = this.database.dialect === "mysql" && isAtDecimalLimit;
    if (!wider || !this.evolves || this.settings["coercion.enabled"]) return false;
    if (wider.kind === "decimal" && hasNoWiderDecimal) return false;
    await this.alter(await this.database.alteration(this.name, column, wider)).catch((cause: Error) => {
      if (errorKindOf(cause) === "retriable") throw cause;
      throw new DataError(
        `The field ${column.name} cannot be written. ${message} Widen the column, which the sink could not do. ${cause.message}${acceptanceOf(misfit)}`,
        { cause },
      );
    });
    this.log.warn(
      `The sink has widened the ${column.nativeName ?? column.kind} column ${column.name} of ${displayName(this.name)} to ${wider.length ? `${wider.length} characters` : this.database.typeName(wider)}, which can change the results of queries. ${message}${acceptanceOf(misfit)}`,
    );
    return true;
  }

  /** Call this for a column that rejects a value, after the source has changed its type. Returns whether anything has changed. */
  async followSourceType(name: string, changes: readonly Change[]): Promise<boolean> {
    const { sourceTypes, database } = this;
    const fields = changes.flatMap(fieldsWithParameters).filter((field) => this.columnOf(field.name)?.name === name);
    const field = fields.at(-1);
    if (!sourceTypes || !this.evolves || !field?.schema) return false;
    try {
      if (await sourceTypes.extendEnum(name, fields)) return true;
      const wanted = (await sourceTypes.resolve(field)) ?? database.typeName(this.typeOf(field, false));
      if (wanted === (await sourceTypes.ofColumn(name))) return false;
      const column = database.quote(name);
      await this.alter(`ALTER ${column} TYPE ${wanted} USING ${column}::text::${wanted}`);
      return true;
    } catch (error) {
      if (errorKindOf(error) === "retriable") throw error;
      this.log.warn(
        `The column ${name} of ${displayName(this.name)} cannot follow the source's type. ${(error as Error).message}`,
      );
      return false;
    }
  }

  /** Allows NULL in a column that the source has dropped, or no longer requires. Returns whether the table has changed. */
  async allowNull(name: string, changes: readonly Change[]): Promise<boolean> {
    const column = this.columnOf(name);
    const lacksValue = ({ kind, partial, keys, others }: Change): boolean =>
      kind === "write" &&
      !partial &&
      ![...keys, ...others].some((field) => this.columnOf(field.name)?.name === name && field.value !== null);
    if (!this.followsSource || !column || column.isNullable || !changes.some(lacksValue)) return false;
    await this.alter(await this.database.alteration(this.name, column, "nullable"));
    return true;
  }

  /** Whether a setting lets the value be written although the column changes it. */
  private accepts(column: string, { effect, message }: Misfit): boolean {
    const { settings } = this;
    const warn = (reason: string): true => {
      this.log.warn(
        `The database ${effect === "converts" ? "converts or rejects" : "rounds"} values of ${displayName(this.name)}.${column}, because ${reason}. ${message}`,
      );
      return true;
    };
    if (effect === "cuts") return false;
    if (effect !== "converts" && settings["rounding.enabled"]) return warn("rounding.enabled is set");
    return settings["coercion.enabled"] && warn("coercion.enabled is set");
  }

  private async sourceTypeOf(field: FieldValue, change: Change): Promise<string | undefined> {
    if (this.sourceTypes) return this.sourceTypes.resolve(field);
    if (!this.hasSourceTypes(change)) return undefined;
    const type = await this.newTypeOf(field, change, { createsTypes: true });
    // Without explicit_defaults_for_timestamp, the column would turn null into the present time.
    return type.startsWith("timestamp") && change.others.includes(field) ? `${type} NULL` : type;
  }

  /** MySQL indexes no text without a length. Undefined if the column is as long as its indexes allow. */
  private withinIndexes(column: Column, wider: ColumnType): ColumnType | undefined {
    const indexes = this.ties.uniqueIndexes.filter(({ columns }) => columns.includes(column.name));
    if (this.database.dialect !== "mysql" || column.length === undefined || indexes.length === 0) return wider;
    const othersOf = (names: readonly string[]) =>
      this.columns.filter(({ name }) => name !== column.name && names.includes(name));
    const length = Math.min(...indexes.map(({ columns }) => keyLengthMax(othersOf(columns))));
    return length > column.length ? { ...wider, length } : undefined;
  }

  /** The type of a new column. */
  private typeOf({ value, schema }: FieldValue, isKey: boolean): ColumnType {
    if (this.sourceTypes && isUnknownType(schema)) return { kind: "string" };
    return columnTypeOf(
      value,
      schema && this.settings["raw.encodings.enabled"] ? withoutAvroTypes(schema) : schema,
      isKey,
    );
  }

  private async alter(clause: string): Promise<void> {
    const statement = `ALTER TABLE ${this.quoted} ${clause}`;
    await this.database.execute(statement);
    this.log.info(statement);
    await this.describe();
  }

  /** A table that was prepared for the source's own data need not have its generated columns. Returns whether any are missing. */
  private omitGenerated(change: Change, reason: string): boolean {
    const generated = this.exists ? generatedFields(change) : [];
    const missing = change.others.filter((field) => generated.includes(field.name) && this.isMissing(field));
    for (const { name } of missing) {
      this.omitted.add(name);
      this.log.warn(`The generated column ${name} is left out of ${displayName(this.name)}, because ${reason}`);
    }
    return missing.length > 0;
  }

  /** Whether the source's key has changed, so that no unique index of the table matches it. */
  private hasOtherKey(keys: readonly FieldValue[]): boolean {
    if (!this.followsSource || keys.length === 0) return false;
    return !this.ties.uniqueIndexes.some(
      ({ columns }) =>
        columns.length === keys.length && keys.every(({ name }) => columns.includes(this.columnOf(name)?.name ?? "")),
    );
  }

  /** The older rows may lack the new key until a snapshot replaces them, so it becomes a unique index. */
  private keyStatement({ keys }: Change): string {
    const { database } = this;
    const types = keys.map((field) => this.typeOf(field, true));
    const old = this.ties.uniqueIndexes.filter(({ name, isPrimary }) => isPrimary || name.startsWith(KEY_PREFIX));
    const clauses = [
      ...old.map(({ name }) => `DROP ${database.dialect === "mysql" ? "INDEX" : "CONSTRAINT"} ${database.quote(name)}`),
      ...keys.filter((field) => this.isMissing(field)).map((field) => `ADD ${this.definitionOf(field, types)}`),
      `ADD CONSTRAINT ${KEY_PREFIX}${randomUUID().slice(0, 8)} UNIQUE (${keys.map(({ name }) => this.columnOf(name)?.quoted ?? database.quote(this.fold(name))).join(", ")})`,
    ];
    return `ALTER TABLE ${this.quoted} ${clauses.join(", ")}`;
  }

  /** A null without a schema has no type, and needs no column. */
  private isMissing({ name, schema, value }: FieldValue): boolean {
    const hasType = schema !== undefined || value !== null;
    return !this.columnOf(name) && !this.omitted.has(name) && hasType;
  }

  private createStatement({ keys, others }: Change): string {
    const key = keys.map((field) => this.typeOf(field, true));
    const parts = [
      ...keys.map((field) => `${this.definitionOf(field, key)} NOT NULL`),
      ...others.filter((field) => this.isMissing(field)).map((field) => this.definitionOf(field)),
    ];
    if (parts.length === 0) throw new DataError("The record has no field with a value, so it cannot define a table.");
    if (keys.length > 0)
      parts.push(`PRIMARY KEY (${keys.map(({ name }) => this.database.quote(this.fold(name))).join(", ")})`);
    return `CREATE TABLE ${this.quoted} (${parts.join(", ")})`;
  }

  /** CREATE SCHEMA IF NOT EXISTS would need a permission even if the schema exists. */
  private async prepareCreation(): Promise<void> {
    const [{ database, settings }, { namespace }] = [this, this.name];
    if (!settings["auto.create"] && settings["schema.evolution"] === "none")
      throw new ConfigError(`The table ${displayName(this.name)} does not exist. Create it, or set auto.create.`);
    if (!this.followsSource || database.dialect !== "postgresql" || namespace === undefined) return;
    const exists = async () =>
      (await database.execute(
        `SELECT FROM pg_namespace WHERE nspname = ${database.literal(namespace, { kind: "string" })}`,
      )) > 0;
    if (await exists()) return;
    // Another task may create it first.
    await database.execute(`CREATE SCHEMA ${database.quote(namespace)}`).catch(async (error: unknown) => {
      if (!(await exists())) throw error;
    });
  }

  private alterStatement({ keys, others }: Change): string {
    const table = displayName(this.name);
    const key = keys.find((field) => this.isMissing(field));
    if (key) throw new DataError(`The table ${table} has no column for the key field ${key.name}. Check pk.fields.`);
    const missing = others.filter((field) => this.isMissing(field));
    if (!this.evolves) {
      throw new DataError(`The table ${table} has no column ${missing[0]!.name}. Add it, or set auto.evolve.`);
    }
    const additions = missing.map((field) => `ADD ${this.definitionOf(field)}${this.defaultOf(field)}`);
    return `ALTER TABLE ${this.quoted} ${additions.join(", ")}`;
  }

  private definitionOf(field: FieldValue, key?: readonly ColumnType[]): string {
    const type = this.typeOf(field, key !== undefined);
    return `${this.database.quote(this.fold(field.name))} ${this.newTypes.get(field.name) ?? this.database.typeName(type, key)}`;
  }

  /** The source's existing rows have received the default without an event, so the table's rows need it too. */
  private defaultOf(field: FieldValue): string {
    const { name, schema } = field;
    if (schema?.defaultValue === undefined || schema.parameters?.masked) return "";
    const { database } = this;
    const nativeName = this.newTypes.get(name) && sourceTypeOf(schema);
    const type: ColumnType = {
      ...this.typeOf(field, false),
      nativeName,
      ...(nativeName === "bit" && { kind: "bits" }),
    };
    const cell = this.cellOf(schema.defaultValue, schema, { ...type, name });
    if (type.kind !== "string" && typeof cell === "string" && COMPUTED_DEFAULT.test(cell)) return "";
    const literal = type.kind === "boolean" ? String(cell === "true") : database.literal(cell, type);
    // For its long types, MySQL accepts only an expression.
    const isLong =
      database.dialect === "mysql" &&
      /^(\w*(text|blob)|json)\b/i.test(this.newTypes.get(name) ?? database.typeName(type));
    return isLong ? ` DEFAULT (${literal})` : ` DEFAULT ${literal}`;
  }

  /** Returns the name as the database stores it. PostgreSQL lowercases unquoted identifiers. */
  private fold(name: string): string {
    return this.settings["quote.sql.identifiers"] === "never" && this.database.dialect === "postgresql"
      ? name.toLowerCase()
      : name;
  }
}
