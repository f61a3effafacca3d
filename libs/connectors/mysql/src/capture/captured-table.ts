import { DataError, errorKindOf, formatJson, type Struct, type Value } from "@moldau/connect";
import { type ChangeCapture, qualifiedName, type Row, type TableEvents } from "@moldau/connectors-change-capture";
import { type RawRow, type RawValue, type TableDefinition, typeNameOf } from "../columns/definition";
import { type Modes, type Origin, representationOf } from "../columns/representations";
import type { ReadContext } from "../config";

/** One definition of a table, with the schemas of its events. */
export class CapturedTable {
  readonly events: TableEvents;
  /** The indexes of the columns that events or offsets need. */
  readonly needed: readonly number[];
  private readonly converted: readonly number[];
  private readonly converters: readonly ((raw: RawValue) => Value)[];

  constructor(
    readonly definition: TableDefinition,
    { capture, modes, origin }: { capture: ChangeCapture; modes: Modes; origin: Origin },
  ) {
    capture.hiddenColumns.review({ ...definition, capturedColumns: definition.columns.map(({ name }) => name) });
    // A key must be the same in a snapshot and in the binlog.
    const key = capture.keyOf(definition);
    const representations = definition.columns.map((column) =>
      representationOf(column, modes, key.includes(column.name) ? "binlog" : origin),
    );
    const columns = definition.columns.map((column, index) => {
      const { name, length, scale } = column;
      return { name, length, scale, schema: representations[index]!.schema, typeName: typeNameOf(column) };
    });
    this.events = capture.table({ ...definition, columns });
    this.converters = representations.map(({ convert }) => convert);
    const { keyFields, valueFields } = this.events.layout;
    this.converted = [...new Set([...keyFields, ...valueFields].map(({ index }) => index))];
    const keyIndexes = definition.primaryKey.map((name) => columns.findIndex((column) => column.name === name));
    this.needed = [...new Set([...this.converted, ...keyIndexes])].sort((a, b) => a - b);
  }

  /** @throws DataError that names the column */
  convert(raw: RawRow): Row {
    const row = new Array<Value>(this.converters.length);
    let index = 0;
    try {
      for (index of this.converted) {
        const value = raw[index] ?? null;
        row[index] = value === null ? null : this.converters[index]!(value);
      }
      return row;
    } catch (cause) {
      if (errorKindOf(cause) !== "data") throw cause;
      const column = `${qualifiedName(this.definition)}.${this.definition.columns[index]!.name}`;
      throw new DataError(`A value of ${column} cannot be captured. ${(cause as Error).message}`, { cause });
    }
  }

  /**
   * Reports a row that cannot become an event. The dead letter locates the row by its source and its key: the other columns
   * may be masked. @throws `error`, unless it is a DataError that the connector tolerates
   */
  reject(
    context: Partial<Pick<ReadContext, "reject">>,
    error: unknown,
    at: { source: Struct; row?: RawRow | null },
  ): void {
    if (errorKindOf(error) !== "data" || !context.reject) throw error;
    const { topic, keyFields } = this.events.layout;
    const key = at.row ? keyFields.map(({ index }) => at.row![index] as Value) : null;
    context.reject({ topic, value: formatJson({ source: at.source, key }) }, error as Error);
  }
}
