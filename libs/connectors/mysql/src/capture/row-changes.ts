// Turns one rows event into records.
import { DataError, type SourceItem, type Struct } from "@moldau/connect";
import { qualifiedName } from "@moldau/connectors-change-capture";
import { type BinlogEvent, completeImages, type RowsEventType } from "../binlog/events";
import type { RawRow } from "../columns/definition";
import type { CapturedTable } from "./captured-table";
import type { MappedTable } from "./mapped-tables";

/** An insert has no `before`, and a delete has no `after`. A change with neither produces no record. */
export interface RowChange {
  readonly before: RawRow | null;
  readonly after: RawRow | null;
}

/** @throws DataError */
export function decodeChanges(event: BinlogEvent, type: RowsEventType, { table, readRow }: MappedTable): RowChange[] {
  const reader = completeImages(event, type);
  if (reader === undefined) {
    throw new DataError(
      `A change of ${qualifiedName(table.definition)} at ${event.file}:${event.pos} was logged without all its values. ` +
        "Every session needs binlog_row_image=FULL and an empty binlog_row_value_options. " +
        "Delete the connector's offsets to take a new snapshot.",
    );
  }
  const changes: RowChange[] = [];
  while (reader.remaining > 0) {
    const before = type.operation === "create" ? null : readRow(reader);
    changes.push({ before, after: type.operation === "delete" ? null : readRow(reader) });
  }
  return changes;
}

/** @throws DataError, before it has appended anything */
export function appendChange(
  out: SourceItem[],
  table: CapturedTable,
  { before, after }: RowChange,
  source: Struct,
): void {
  if (before && after) table.events.update(out, table.convert(before), table.convert(after), source);
  else if (after) table.events.create(out, table.convert(after), source);
  else if (before) table.events.delete(out, table.convert(before), source);
}
