// Converts the rows of one version of a table from text to values.
import { DataError, errorKindOf, formatJson, type Schema, type Value } from "@moldau/connect";
import { qualifiedName, type Row, type TableEvents, type TableId } from "@moldau/connectors-change-capture";
import type { CatalogColumn } from "../catalog/tables";
import type { CatalogTypes } from "../catalog/types";
import { type ColumnType, columnType, unknownType } from "../types/column-type";
import { defaultValue, emptyValue, toastPlaceholder } from "../types/substitutes";
import type { TaskScope } from "./task-scope";

/** The text of each column. Undefined stands for a TOAST value that an update did not change. */
export type Tuple = readonly (string | null | undefined)[];

export interface TableVersion extends TableId {
  readonly columns: readonly Omit<CatalogColumn, "cast">[];
  readonly key: readonly string[];
}

interface MappedColumn {
  readonly name: string;
  readonly typeName: string;
  readonly type: ColumnType;
  /** The position in a tuple. */
  readonly index: number;
  schema: Schema;
}

const SERIAL_NAMES = new Map(Object.entries({ int2: "smallserial", int4: "serial", int8: "bigserial" }));

export class CapturedTable {
  /** It is replaced when a column becomes optional, so read it after converting the rows of a change. */
  events: TableEvents;
  /** The positions in a tuple of the columns of record keys, and of all columns that records contain. */
  readonly keyIndexes: readonly number[];
  readonly usedIndexes: ReadonlySet<number>;
  private readonly columns: readonly MappedColumn[];

  constructor(
    private readonly scope: TaskScope,
    readonly table: TableVersion,
    types: CatalogTypes,
  ) {
    this.columns = table.columns.flatMap((column, index) => this.mapColumn(column, index, types) ?? []);
    this.events = this.createEvents();
    const { keyFields, valueFields } = this.events.layout;
    this.keyIndexes = keyFields.map(({ index }) => this.columns[index]!.index);
    this.usedIndexes = new Set([...this.keyIndexes, ...valueFields.map(({ index }) => this.columns[index]!.index)]);
    // An excluded column is not converted, so its values cannot cause errors.
    this.columns = this.columns.filter(({ index }) => this.usedIndexes.has(index));
    this.events = this.createEvents();
  }

  /**
   * With `isKeyOnly`, null stands for a column outside the replica identity.
   * @throws DataError
   */
  row(tuple: Tuple, isKeyOnly = false): Row {
    const { columns } = this;
    const row = new Array<Value>(columns.length);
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

  /** Sends the text of a row that `row` could not convert to the dead-letter topic, without its masked columns. */
  reject(tuple: Tuple, error: unknown): void {
    if (errorKindOf(error) !== "data") throw error;
    const { topic, valueFields } = this.events.layout;
    const shown = valueFields.filter(({ map }) => map === undefined).map(({ index }) => this.columns[index]!);
    const value = formatJson(new Map(shown.map(({ name, index }) => [name, tuple[index] ?? null])));
    this.scope.context.reject({ topic, value }, error as Error);
  }

  private substitute(column: MappedColumn, text: null | undefined, isKeyOnly: boolean): Value {
    if (text === undefined) {
      const placeholder = toastPlaceholder(column.schema, this.scope.config["unavailable.value.placeholder"]);
      if (placeholder !== null) return placeholder;
      this.scope.warnOnce(
        `An update did not change a large value in the column ${column.name} of ${qualifiedName(this.table)}, whose type ` +
          "has no placeholder, so the event contains null. Set the table's REPLICA IDENTITY to FULL.",
      );
    }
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
    let type = columnType({ config, types, moneyScale }, typeOid, column.typeModifier);
    // Without one of its columns, a key would not be unique.
    if (config["include.unknown.datatypes"] || this.table.key.includes(name)) type ??= unknownType(config);
    if (type === undefined) {
      if (capture.capturesColumn(this.table, name)) {
        this.scope.warnOnce(
          `The column ${name} of ${qualifiedName(this.table)} is left out, because its type ${typeName} has no mapping. ` +
            "Set include.unknown.datatypes to true to receive its text.",
        );
      }
      return undefined;
    }
    if (defaultExpression?.startsWith("nextval(")) typeName = SERIAL_NAMES.get(typeName) ?? typeName;
    const fallback = defaultValue(type, defaultExpression);
    const schema = {
      ...type.schema,
      optional: !column.isRequired,
      ...(fallback !== undefined && { defaultValue: fallback }),
    };
    return { name, typeName, type, index, schema };
  }

  private createEvents(): TableEvents {
    const { namespace, name, key } = this.table;
    const columns = this.columns.map(({ name, schema, typeName, type: { length, scale } }) => {
      return { name, schema, typeName, length, scale };
    });
    return this.scope.capture.table({ namespace, name, columns, primaryKey: key });
  }
}
