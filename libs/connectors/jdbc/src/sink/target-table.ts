// A table of the sink: its columns, and the statements that create and extend it.
import { ConfigError, DataError, type Log } from "@moldau/connect";
import { zoneOf } from "@moldau/rows";
import {
  type Column,
  type ColumnType,
  type Database,
  displayName,
  findColumn,
  quoteTable,
  type TableName,
} from "../database/database";
import { cellOf, columnTypeOf } from "./cells";
import type { Change, FieldValue } from "./changes";
import type { SinkSettings } from "./config";

/** A schema has such a default where the source computes one, as with `now()`. No row has that value. */
const COMPUTED_DEFAULT = /^(1970-01-01( 00:00:00\.0+)?|0{8}(-0{4}){3}-0{12})$/;

export interface TargetColumn extends Column {
  readonly quoted: string;
}

export class TargetTable {
  readonly quoted: string;
  private readonly name: TableName;
  private columns: Column[] = [];
  private readonly columnsByField = new Map<string, TargetColumn>();

  constructor(
    private readonly database: Database,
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
    this.quoted = quoteTable(database, this.name);
  }

  get exists(): boolean {
    return this.columns.length > 0;
  }

  columnOf(field: string): TargetColumn | undefined {
    if (!this.columnsByField.has(field)) {
      const column = findColumn(this.columns, this.fold(field));
      if (column) this.columnsByField.set(field, { ...column, quoted: this.database.quote(column.name) });
    }
    return this.columnsByField.get(field);
  }

  /** Whether the change can be written without `adapt`. */
  fits({ keys, others }: Change): boolean {
    const fits = (field: FieldValue): boolean => !this.isMissing(field);
    return this.exists && keys.every(fits) && others.every(fits);
  }

  /** Creates or extends the table. It runs outside a transaction, because MySQL commits on DDL. */
  async adapt(change: Change): Promise<void> {
    await this.describe();
    // A table that does not exist has no rows to delete.
    if (this.fits(change) || (!this.exists && change.kind !== "write")) return;
    const statement = this.exists ? this.alterStatement(change) : this.createStatement(change);
    try {
      await this.database.execute(statement);
      this.log.info(statement);
    } catch (error) {
      // Another task may have made the change first.
      const columnCount = this.columns.length;
      await this.describe();
      if (this.columns.length === columnCount) throw error;
    }
    await this.adapt(change);
  }

  async describe(): Promise<void> {
    this.columns = await this.database.describe(this.name);
    this.columnsByField.clear();
  }

  /** A null without a schema has no type, and needs no column. */
  private isMissing({ name, schema, value }: FieldValue): boolean {
    return !this.columnOf(name) && (schema !== undefined || value !== null);
  }

  private createStatement({ keys, others }: Change): string {
    if (!this.settings["auto.create"] && this.settings["schema.evolution"] === "none") {
      throw new ConfigError(`The table ${displayName(this.name)} does not exist. Create it, or set auto.create.`);
    }
    const key = keys.map(({ value, schema }) => columnTypeOf(value, schema, true));
    const parts = [
      ...keys.map((field) => `${this.definitionOf(field, key)} NOT NULL`),
      ...others.filter((field) => this.isMissing(field)).map((field) => this.definitionOf(field)),
    ];
    if (parts.length === 0) throw new DataError("The record has no field with a value, so it cannot define a table.");
    if (keys.length > 0)
      parts.push(`PRIMARY KEY (${keys.map(({ name }) => this.database.quote(this.fold(name))).join(", ")})`);
    return `CREATE TABLE ${this.quoted} (${parts.join(", ")})`;
  }

  private alterStatement({ keys, others }: Change): string {
    const table = displayName(this.name);
    const key = keys.find((field) => this.isMissing(field));
    if (key) throw new DataError(`The table ${table} has no column for the key field ${key.name}. Check pk.fields.`);
    const missing = others.filter((field) => this.isMissing(field));
    if (!this.settings["auto.evolve"] && this.settings["schema.evolution"] === "none") {
      throw new DataError(`The table ${table} has no column ${missing[0]!.name}. Add it, or set auto.evolve.`);
    }
    const additions = missing.map((field) => `ADD ${this.definitionOf(field)}${this.defaultOf(field)}`);
    return `ALTER TABLE ${this.quoted} ${additions.join(", ")}`;
  }

  private definitionOf({ name, schema, value }: FieldValue, key?: readonly ColumnType[]): string {
    const type = columnTypeOf(value, schema, key !== undefined);
    return `${this.database.quote(this.fold(name))} ${this.database.typeName(type, key)}`;
  }

  /** The source's existing rows have received the default without an event, so the table's rows need it too. */
  private defaultOf({ schema }: FieldValue): string {
    if (schema?.defaultValue === undefined || schema.parameters?.masked) return "";
    const { database } = this;
    const type = columnTypeOf(null, schema, false);
    const cell = cellOf(schema.defaultValue, schema, {
      type,
      dialect: database.dialect,
      zone: zoneOf(this.settings["db.timezone"]),
    });
    if (type.kind !== "string" && typeof cell === "string" && COMPUTED_DEFAULT.test(cell)) return "";
    const literal = type.kind === "boolean" ? String(cell === "true") : database.literal(cell, type);
    // For its long types, MySQL accepts only an expression.
    return /^(LONG|JSON)/.test(database.typeName(type)) ? ` DEFAULT (${literal})` : ` DEFAULT ${literal}`;
  }

  private fold(name: string): string {
    return this.settings["quote.sql.identifiers"] === "never" && this.database.dialect === "postgresql"
      ? name.toLowerCase()
      : name;
  }
}
