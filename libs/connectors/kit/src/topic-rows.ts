/**
 * Computes the rows that a reader of a table's change events ends up with, so that they can be compared with the table. The
 * table's columns may have changed between the events. The caller passes each event to `follow`, and afterwards each remaining
 * cell to `settle`. A *cell* is a column's value as comparable text, or one of the two markers below for an event that lacks
 * the column.
 */
import { cachedBySchema, type ConnectRecord, type Field, isStruct, type Schema, type Struct } from "@moldau/connect";
import { comparableText } from "./comparable-text";

type Cell = string | null;

/** The event is older than the column. */
const OLDER = "\0older";
/** The column was dropped in between, so a reader may still have one of its earlier values. */
const UNKNOWN = "\0unknown";

export function changeEventOf({ value }: ConnectRecord): Struct | undefined {
  return isStruct(value) && typeof value.op === "string" && isStruct(value.source) ? value : undefined;
}

/** Returns undefined for a deletion, also as ExtractNewRecordState rewrites it. */
function rowOf(record: ConnectRecord): Struct | undefined {
  const event = changeEventOf(record);
  const row = event ? event.after : record.value;
  return isStruct(row) && row.__deleted !== "true" ? row : undefined;
}

const NO_FIELDS: ReadonlyMap<string, Schema> = new Map();
const schemasIn = cachedBySchema((schema: Schema) =>
  schema.type === "struct" ? new Map(schema.fields.map((field: Field) => [field.name, field.schema])) : NO_FIELDS,
);

/** The schemas of the fields of a record's row. */
export function columnSchemasOf(record: ConnectRecord): ReadonlyMap<string, Schema> {
  const { valueSchema } = record;
  const row = valueSchema && changeEventOf(record) ? schemasIn(valueSchema).get("after") : valueSchema;
  return row ? schemasIn(row) : NO_FIELDS;
}

export class TopicRows {
  readonly columns: readonly string[];
  /** For each column, its default in the first event that has it, by partition. Readers give that default to the older rows. */
  private readonly firstDefaults: Map<number | undefined, Cell>[];
  private readonly schemas: ReadonlyMap<string, Schema>;

  /** `original` is a row of the table as the connector produces it, and `received` is that row as a reader receives it. */
  constructor(private readonly sample: Record<"original" | "received", ConnectRecord>) {
    this.schemas = columnSchemasOf(sample.original);
    this.columns = [...this.schemas.keys()].filter((name) => Object.hasOwn(rowOf(sample.received) ?? {}, name));
    this.firstDefaults = this.columns.map(() => new Map<number | undefined, Cell>());
  }

  /** Returns the cells of a current row of the table. */
  cellsOf(record: ConnectRecord): Cell[] {
    return this.columns.map((name) => this.cellOf(record, name));
  }

  /** Returns the cells of an event, or undefined for a deletion. Call it for the events of each partition in their order. */
  follow(record: ConnectRecord): Cell[] | undefined {
    const row = rowOf(record);
    return (
      row &&
      this.columns.map((name, index) => {
        const defaults = this.firstDefaults[index]!;
        if (!Object.hasOwn(row, name)) return defaults.has(record.partition) ? UNKNOWN : OLDER;
        if (!defaults.has(record.partition)) defaults.set(record.partition, defaultOf(record, name));
        return this.cellOf(record, name);
      })
    );
  }

  /** The final value of a cell from `follow`, once all events have been followed. */
  settle(cell: Cell, index: number): Cell {
    if (cell !== OLDER) return cell;
    const [first = defaultOf(this.sample.received, this.columns[index]!), ...others] = new Set(
      this.firstDefaults[index]!.values(),
    );
    return others.length === 0 ? first : UNKNOWN;
  }

  /** Works like `settle`, but also for the readers that take a missing field as null, whatever the column's default is. */
  settleForAllReaders(cell: Cell, index: number): Cell {
    return cell === OLDER && this.settle(cell, index) !== null ? UNKNOWN : this.settle(cell, index);
  }

  /**
   * If the record has no schema, the table's schema shows which texts are JSON or times. MySQL formats those differently in a
   * snapshot.
   */
  private cellOf(record: ConnectRecord, name: string): Cell {
    const value = rowOf(record)![name] ?? null;
    const [own, current] = [columnSchemasOf(record).get(name), this.schemas.get(name)!];
    try {
      return comparableText(value, !own?.name && current.type === "string" ? current : own);
    } catch {
      return comparableText(value, undefined);
    }
  }
}

function defaultOf(record: ConnectRecord, name: string): Cell {
  const schema = columnSchemasOf(record).get(name);
  return comparableText(schema?.defaultValue ?? null, schema);
}
