// Streams the rows of one table through the text protocol.
import type { CapturedTable } from "../capture/captured-table";
import { kindOf, type RawRow, type RawValue, type TableDefinition } from "../columns/definition";
import { textReader } from "../columns/text-values";
import { ByteReader } from "../server/byte-reader";
import type { Connection } from "../server/connection";
import { COM_QUERY, commandPacket, isEnd } from "../server/packets";
import { quoteName, quoteTable } from "../server/sql";
import { type KeyOrder, memberNumberOf, type SelectedRow } from "./key-order";

const NULL_VALUE = 0xfb;
/** The alias of a column's member number is its index and this suffix. No column's name can end with a space. */
const NUMBER_SUFFIX = " number ";

export function selectStatement(
  { definition, needed }: CapturedTable,
  order?: KeyOrder,
  after?: readonly string[],
  filter?: string,
): string {
  const columns = needed.map((index) => {
    const column = definition.columns[index]!;
    const name = quoteName(column.name);
    // The server prints only six digits of a FLOAT, but all digits of a DOUBLE.
    return kindOf(column) === "float" ? `${name} * 1e0 AS ${name}` : name;
  });
  for (const column of order?.columns.filter(({ members }) => members) ?? []) {
    const index = definition.columns.findIndex(({ name }) => name === column.name);
    columns.push(`${memberNumberOf(column)} AS '${index}${NUMBER_SUFFIX}'`);
  }
  const conditions = [after && order?.after(after), filter].flatMap((each) => (each ? `(${each})` : []));
  const where = conditions.length > 0 ? ` WHERE ${conditions.join(" AND ")}` : "";
  // The name alone would mean the expression for a float, for which the server would sort the table.
  const keys = order?.columns.map(({ name }) => `${quoteTable(definition)}.${quoteName(name)}`);
  const orderBy = keys ? ` ORDER BY ${keys.join(", ")}` : "";
  return `SELECT ${columns.join(", ") || "NULL"} FROM ${quoteTable(definition)}${where}${orderBy}`;
}

/** The result's columns are matched by name, so the statement can be one of `snapshot.select.statement.overrides`. */
export async function* tableRows(
  connection: Connection,
  table: TableDefinition,
  sql: string,
): AsyncGenerator<RawRow[]> {
  // A result has a packet with the number of columns, one for each column, an end packet, the rows, and another end packet.
  const names: string[] = [];
  let columnCount: number | undefined;
  let readRow: ((packet: Buffer) => RawRow) | undefined;
  for await (const packets of connection.stream(commandPacket(COM_QUERY, Buffer.from(sql)))) {
    const rows: RawRow[] = [];
    for (const packet of packets) {
      const isLast = isEnd(packet);
      if (columnCount === undefined) {
        columnCount = new ByteReader(packet).packed();
        if (columnCount === 0) throw new Error(`The statement returned no result: ${sql}`);
      } else if (names.length < columnCount) {
        names.push(columnNameOf(packet));
      } else if (!isLast) {
        rows.push(readRow!(packet));
      } else if (readRow === undefined) {
        // This packet ends the column definitions.
        readRow = rowReader(table, names);
      } else {
        yield rows;
        return;
      }
    }
    yield rows;
  }
}

export function bytesOf(row: RawRow): number {
  let bytes = 0;
  for (const value of row) bytes += typeof value === "string" || Buffer.isBuffer(value) ? value.length : 8;
  return bytes;
}

/** The catalog, the database and two names of the table come first. */
function columnNameOf(definition: Buffer): string {
  const reader = new ByteReader(definition);
  for (let i = 0; i < 4; i++) reader.skip(reader.packed());
  return reader.text(reader.packed());
}

function rowReader({ columns }: TableDefinition, names: readonly string[]): (packet: Buffer) => SelectedRow {
  const memberNumberIndexes = names.map((name) => (name.endsWith(NUMBER_SUFFIX) ? parseInt(name) : -1));
  const indexes = names.map((name) => columns.findIndex((column) => column.name.toLowerCase() === name.toLowerCase()));
  const readers = indexes.map((index) => (index < 0 ? undefined : textReader(columns[index]!)));
  return (packet) => {
    const reader = new ByteReader(packet);
    const row: RawValue[] & { memberNumbers?: string[] } = new Array<RawValue>(columns.length);
    for (let at = 0; at < readers.length; at++) {
      const isNull = packet[reader.offset] === NULL_VALUE;
      const start = reader.skip(isNull ? 1 : reader.packed());
      const read = readers[at];
      if (read) row[indexes[at]!] = isNull ? null : read(packet, start, reader.offset);
      else if (memberNumberIndexes[at]! >= 0)
        (row.memberNumbers ??= [])[memberNumberIndexes[at]!] = packet.toString("latin1", start, reader.offset);
    }
    return row;
  };
}
