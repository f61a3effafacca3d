/**
 * Converts the rows of one version of a table from PostgreSQL's text to Connect's values, and holds the builder of their
 * events. A *tuple* has the text of all columns that the server sends. A *row* has only the values of `columns`: those that
 * have a mapped type and appear in the key or the value of records.
 */
import { isDeepStrictEqual } from "node:util";
import { DataError, errorKindOf, formatJson, type Schema, type Value } from "@moldau/connect";
import { qualifiedName, type Row, type TableEvents, type TableId } from "@moldau/connectors-change-capture";
import { Placeholder } from "@moldau/connectors-kit";
import type { CatalogColumn, TableDefinition } from "../catalog/tables";
import type { CatalogTypes } from "../catalog/types";
import { type ColumnType, columnType, disguisedTypeOf, unknownType } from "../types/column-type";
import { parseArray } from "../types/literals";
import { defaultValue, emptyValue } from "../types/substitutes";
import type { TableScope } from "./task-scope";

/** The text of each column. Undefined stands for a TOAST value that an update did not change. */
export type Tuple = readonly (string | null | undefined)[];

export interface TableVersion extends TableId {
  readonly oid: number;
  readonly columns: readonly Pick<
    CatalogColumn,
    "name" | "typeOid" | "typeModifier" | "isRequired" | "defaultExpression"
  >[];
  readonly key: readonly string[];
  /** The catalog when this version was first needed, which can be later than its time. */
  readonly current: TableDefinition;
}

export interface MappedColumn {
  readonly name: string;
  readonly typeName: string;
  readonly type: ColumnType;
  /** The position in a tuple. */
  readonly index: number;
  readonly placeholder: Value;
  schema: Schema;
}

const SERIAL_NAMES = new Map(Object.entries({ int2: "smallserial", int4: "serial", int8: "bigserial" }));

export class CapturedTable {
  /** This field is replaced when a column becomes optional, so read it after converting the rows of a change. */
  events: TableEvents;
  /** The positions in a tuple of the columns of record keys, and of all columns that records contain. */
  readonly keyIndexes: readonly number[];
  readonly usedIndexes: ReadonlySet<number>;
  readonly columns: readonly MappedColumn[];

  constructor(
    private readonly scope: TableScope,
    readonly table: TableVersion,
    types: CatalogTypes,
  ) {
    const names = [...table.columns, ...table.current.unpublished].map(({ name }) => name);
    if (scope.capture.captures(table))
      scope.capture.hiddenColumns.review({ ...table, capturedColumns: [...new Set(names)] });
    this.columns = table.columns.flatMap((column, index) => this.mapColumn(column, index, types) ?? []);
    // The events are created twice, because only their first layout shows which columns are used.
    this.events = this.createEvents();
    const { keyFields, valueFields } = this.events.layout;
    this.keyIndexes = keyFields.map(({ index }) => this.columns[index]!.index);
    this.usedIndexes = new Set([...this.keyIndexes, ...valueFields.map(({ index }) => this.columns[index]!.index)]);
    // An excluded column is not converted, so its values cannot cause errors.
    this.columns = this.columns.filter(({ index }) => this.usedIndexes.has(index));
    this.events = this.createEvents();
    this.warnOfLosses();
  }

  /**
   * Converts a tuple. With `isKeyOnly`, null stands for a column outside the replica identity.
   * @throws DataError
   */
  row(tuple: Tuple, isKeyOnly = false): Row {
    const { columns } = this;
    const row = new Array<Row[number]>(columns.length);
    let at = 0;
    try {
      for (; at < columns.length; at++) {
        const column = columns[at]!;
        const text = tuple[column.index];
        row[at] = typeof text === "string" ? column.type.convert(text) : this.substitute(column, text, isKeyOnly);
      }
    } catch (cause) {
      const place = `the column ${columns[at]!.name} of ${qualifiedName(this.table)}`;
      throw new DataError(`A value in ${place} cannot be converted. ${(cause as Error).message}`, { cause });
    }
    return row;
  }

  /** The names of the fields for which a tuple has no value. */
  unavailableFields(tuple: Tuple): string[] {
    return this.events.layout.valueFields
      .filter(({ index }) => tuple[this.columns[index]!.index] === undefined)
      .map(({ name }) => name);
  }

  /** Sends the text of a row that `row` could not convert to the dead-letter topic, without its masked columns. */
  reject(tuple: Tuple, error: unknown): void {
    if (errorKindOf(error) !== "data" || !this.scope.context.reject) throw error;
    const { topic, valueFields } = this.events.layout;
    const shown = valueFields.filter(({ map }) => map === undefined).map(({ index }) => this.columns[index]!);
    const value = formatJson(new Map(shown.map(({ name, index }) => [name, tuple[index] ?? null])));
    this.scope.context.reject({ topic, value }, error as Error);
  }

  /** Whether the column was added with one value for all rows, and the table has not been rewritten since. */
  hasInitialValue(name: string): boolean {
    return this.table.current.columns.some((column) => column.name === name && column.initialValues !== null);
  }

  /** Whether the existing rows received the default of the column's schema, which is what readers assume. */
  startedWithDefault({ name, type, schema }: MappedColumn): boolean {
    const column = this.table.current.columns.find((each) => each.name === name);
    if (column === undefined || column.isGenerated) return false;
    if (column.initialValues === null) return column.defaultExpression === null && !column.isRequired;
    try {
      return isDeepStrictEqual(type.convert(parseArray(column.initialValues)[0]!), schema.defaultValue);
    } catch {
      // A value that the schema cannot hold is not its default.
      return false;
    }
  }

  private warnOfLosses(): void {
    const { scope, table } = this;
    const name = qualifiedName(table);
    if (table.current.isKeyUnpublished && this.keyIndexes.length === 0) {
      scope.warnOnce(
        `The records of ${name} have no key, because the server does not send a column of it: ` +
          "a generated column, or one that the publication leaves out. " +
          "Name other unique columns in message.key.columns, and set REPLICA IDENTITY FULL.",
      );
    }
    for (const column of table.current.unpublished) {
      if (column.isGenerated && scope.capture.capturesColumn(table, column.name))
        scope.warnOnce(
          `The generated column ${column.name} of ${name} is left out, because the server does not send it.`,
        );
    }
    for (const column of this.columns.filter(({ type }) => type.kind === "varbit" && type.schema.type !== "string")) {
      scope.warnOnce(
        `The values of the column ${column.name} of ${name} lose their leading zeros, because Debezium's type Bits has no length for each value. To keep them, set varbit.handling.mode to string.`,
      );
    }
  }

  /**
   * Returns the value of a column without text. Undefined makes the event use the placeholder for a large value that was not
   * sent.
   */
  private substitute(column: MappedColumn, text: null | undefined, isKeyOnly: boolean): Row[number] {
    if (text === undefined && column.placeholder !== null) return undefined;
    if (column.schema.optional) return null;
    if (isKeyOnly) return column.schema.defaultValue ?? emptyValue(column.type);
    // The catalog describes the present. The column may have become NOT NULL after this change was made.
    const { defaultValue: _, ...schema } = column.schema;
    column.schema = { ...schema, optional: true };
    this.events = this.createEvents();
    return null;
  }

  private mapColumn(
    column: TableVersion["columns"][number],
    index: number,
    types: CatalogTypes,
  ): MappedColumn | undefined {
    const { config, capture, moneyScale } = this.scope;
    const { name, typeOid, defaultExpression } = column;
    let typeName = types.get(typeOid)?.name ?? "unknown";
    const lostOffsets = `The values of the column ${name} of ${qualifiedName(this.table)} are converted to UTC, and lose their offsets. To keep them, set timetz.handling.mode to offset.`;
    const onOffsetLost = () => this.scope.warnOnce(lostOffsets);
    let type = columnType({ config, types, moneyScale, onOffsetLost }, typeOid, column.typeModifier);
    // Without one of its columns, a key would not be unique.
    if (config["include.unknown.datatypes"] !== false || this.table.key.includes(name)) type ??= unknownType(config);
    if (type === undefined) {
      if (capture.capturesColumn(this.table, name))
        this.scope.warnOnce(
          `The column ${name} of ${qualifiedName(this.table)} is left out, because its type ${typeName} has no mapping. Set include.unknown.datatypes to true to receive its text.`,
        );
      return undefined;
    }
    if (defaultExpression?.startsWith("nextval(")) typeName = SERIAL_NAMES.get(typeName) ?? typeName;
    const fallback = defaultValue(type, defaultExpression);
    const schema = {
      ...type.schema,
      optional: !column.isRequired,
      ...(fallback !== undefined && { defaultValue: fallback }),
    };
    const placeholder = new Placeholder(config["unavailable.value.placeholder"]).in(schema);
    return { name, typeName, type, index, schema, placeholder };
  }

  private createEvents(): TableEvents {
    const { namespace, name, ancestors, key, current } = this.table;
    const { config, moneyScale } = this.scope;
    const columns = this.columns.map(({ name, schema, typeName, placeholder, type }) => {
      const { length, scale, asKey } = type;
      const baseType = config["exact.types"] ? disguisedTypeOf(type, moneyScale) : undefined;
      const key = asKey && { ...asKey, schema: { ...asKey.schema, optional: schema.optional } };
      const isComputed = current.unsent.some((each) => each.name === name);
      return { name, schema, typeName, placeholder, length, scale, isComputed, baseType, asKey: key };
    });
    return this.scope.capture.table({ namespace, name, ancestors, columns, primaryKey: key });
  }
}
