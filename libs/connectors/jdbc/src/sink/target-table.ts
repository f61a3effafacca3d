// A table of the sink: its columns, and the statements that create and extend it.
import { ConfigError, DataError, type Log } from "@moldau/connect";
import { type Column, type Database, displayName, findColumn, quoteTable, type TableName } from "../database/database";
import { columnTypeOf } from "./cells";
import type { Change, FieldValue } from "./changes";
import type { SinkSettings } from "./config";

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

  private async describe(): Promise<void> {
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
    const parts = [
      ...keys.map((field) => `${this.definitionOf(field, true)} NOT NULL`),
      ...others.filter((field) => this.isMissing(field)).map((field) => this.definitionOf(field, false)),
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
    return `ALTER TABLE ${this.quoted} ${missing.map((field) => `ADD ${this.definitionOf(field, false)}`).join(", ")}`;
  }

  private definitionOf({ name, schema, value }: FieldValue, isKey: boolean): string {
    return `${this.database.quote(this.fold(name))} ${this.database.typeName(columnTypeOf(value, schema, isKey), isKey)}`;
  }

  private fold(name: string): string {
    return this.settings["quote.sql.identifiers"] === "never" && this.database.dialect === "postgresql"
      ? name.toLowerCase()
      : name;
  }
}
