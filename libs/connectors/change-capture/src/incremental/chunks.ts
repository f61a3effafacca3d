// Reading a table in parts, in the order of its key. Each part is one short statement, so no transaction stays open.
import { nearestName } from "@moldau/base";
import {
  ConfigError,
  Decimal,
  LogicalNames,
  type KeyRange,
  type Schema,
  type SourceRecord,
  type Struct,
  type TableChecksums,
  type TableRows,
  type Value,
} from "@moldau/connect";
import { checksumOf, keyAfter, rangeCondition, type SummedColumn, type SummedTable } from "@moldau/connectors-kit";
import type { Repair } from "../states/repairs";
import { qualifiedName, type TableId } from "../table";
import type { TableEvents } from "../table-events";

/** A chunk ends after the row that exceeds this size. */
export const CHUNK_BYTES_MAX = 8 << 20;

export interface ChunkKey {
  /** Describes the order of the rows. If that has changed, reading starts at the first row again. */
  readonly order: string;
  readonly values: readonly string[];
}

export interface ChunkRequest extends Repair {
  readonly after?: ChunkKey | undefined;
  /** An SQL condition. */
  readonly filter?: string | undefined;
  /** Only the rows with these keys are needed. A source may read others too. */
  readonly keys?: readonly Struct[] | undefined;
  readonly rowsMax: number;
}

export interface Chunk {
  readonly events: TableEvents;
  /** The `source` field of its events. */
  readonly source: Struct;
  readonly records: readonly SourceRecord[];
  /** Undefined at the end of the table. */
  readonly next: ChunkKey | undefined;
  /** The table for statements that compute its checksums. */
  summed?(): SummedSource;
}

/** A table whose checksums the database computes, so that a comparison can skip equal ranges of keys without reading them. */
export interface SummedSource extends Omit<SummedTable, "keys"> {
  /** The names of the columns by which the rows are read. */
  readonly order: readonly string[];
  readonly columns: ReadonlyMap<string, SummedColumn>;
}

/** `P` is a position in the database's log. */
export interface ChunkSource<P> {
  /** Whether `read` locks no rows, so that a larger chunk delays no application. */
  readonly locksNoRows?: boolean;
  /** The captured tables. */
  tables(): Promise<TableId[]>;
  /**
   * Reads a chunk, which must include every change that the stream has delivered. Returns undefined if that is not possible
   * yet.
   * @throws ConfigError or DataError if the table cannot be read
   */
  read(request: ChunkRequest): Promise<Chunk | undefined>;
  endOfLog(): Promise<P>;
  /** Whether a reader of the table would have to wait for a migration. */
  isLocked?(table: TableId): Promise<boolean>;
}

/**
 * Returns the row limit for the next chunk. It is lower after a chunk of large rows, so that the server does not produce rows
 * that would be discarded.
 */
export function rowsAfter({ records }: Chunk, rowsMax: number): number {
  return Math.min(rowsMax, 2 * records.length + 1);
}

/** Reads a table's records, for a source that has no stream to wait for. @throws ConfigError */
export async function tableRecords(
  source: ChunkSource<unknown>,
  name: string,
  rowsMax: number,
  listed: readonly TableId[] = [],
): Promise<TableRows & { sibling(name: string): Promise<TableRows> }> {
  const tables = listed.some((each) => qualifiedName(each) === name) ? listed : await source.tables();
  const table = tables.find((each) => qualifiedName(each) === name);
  if (table === undefined) {
    const unqualified = tables.find((each) => each.name === name);
    const nearest = unqualified ? qualifiedName(unqualified) : nearestName(name, tables.map(qualifiedName));
    throw new ConfigError(
      `The connector captures no table ${name}. ${nearest ? `Did you mean ${nearest}?` : "Check its table.include.list."}`,
    );
  }
  // An empty chunk describes the table.
  const first = (await source.read({ table, rowsMax: 0 }))!;
  const summed = first.summed?.();
  const keyed = summed && { ...summed, keys: summed.order.map((each) => summed.columns.get(each)!) };
  const records = async function* (range?: KeyRange): AsyncGenerator<readonly SourceRecord[]> {
    const filter = range && rangeCondition(keyed!, range);
    for (let request: ChunkRequest = { table, filter, rowsMax }; ;) {
      const chunk = (await source.read(request))!;
      yield chunk.records;
      if (chunk.next === undefined) return;
      request = { table, filter, after: chunk.next, rowsMax: rowsAfter(chunk, rowsMax) };
    }
  };
  return {
    records,
    example: exampleOf(first),
    checksums: keyed && checksumsOf(keyed, first),
    sibling: (other) => tableRecords(source, other, rowsMax, tables),
  };
}

function checksumsOf(table: SummedSource & SummedTable, { events }: Chunk): TableChecksums {
  const columnOf = (field: string): SummedColumn => {
    const column = table.columns.get(field);
    if (column && events.layout.valueFields.some(({ name, map }) => name === field && map === undefined)) return column;
    throw new Error(`The field ${field} is renamed or masked.`);
  };
  return {
    keys: table.order,
    keyAfter: (request) => keyAfter(table, request),
    of: async (range, fields) => checksumOf(table, { range, others: fields.map(columnOf) }),
  };
}

/** Returns a record with dummy values, which shows the table's schemas even if the table is empty. */
function exampleOf({ events, source }: Chunk): SourceRecord {
  const row: Value[] = [];
  for (const { index, schema } of [...events.layout.keyFields, ...events.layout.valueFields])
    row[index] = anyValue(schema);
  const records: SourceRecord[] = [];
  events.read(records, row, source);
  return records[0]!;
}

function anyValue(schema: Schema): Value {
  if (schema.optional) return null;
  if (schema.name === LogicalNames.decimal) return new Decimal(0n, Number(schema.parameters?.scale ?? 0));
  if (schema.type === "struct")
    return Object.fromEntries(schema.fields.map((field) => [field.name, anyValue(field.schema)]));
  const values: Record<string, Value> = {
    boolean: false,
    string: "",
    bytes: Uint8Array.of(0),
    array: [],
    map: new Map(),
  };
  return values[schema.type] ?? 0;
}

export function notReadableInChunks(table: TableId): ConfigError {
  return new ConfigError(
    `${qualifiedName(table)} has no primary key by which it can be read in parts. Add one, or restart the connector once with snapshot.mode=always.`,
  );
}
