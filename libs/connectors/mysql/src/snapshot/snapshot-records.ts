import type { SourceItem, Struct } from "@moldau/connect";
import { eventTime, type SnapshotMarker } from "@moldau/connectors-change-capture";
import type { DumpStart } from "../binlog/dump";
import type { CapturedTable } from "../capture/captured-table";
import { formatOffset, type Offset, type SnapshotProgress } from "../capture/offset";
import type { Selection } from "../capture/selection";
import type { Provenance } from "../capture/source-info";
import type { RawRow } from "../columns/definition";
import type { ReadContext } from "../config";
import type { KeyOrder } from "./key-order";

export interface SnapshotTable {
  readonly table: CapturedTable;
  /** Without an order, the table has no checkpoint before its end. */
  readonly order: KeyOrder | undefined;
  /** Whether an earlier task has read its first rows. */
  readonly isContinued: boolean;
}

export function snapshotProvenance({ file, pos }: DumpStart, snapshot: SnapshotMarker): Provenance {
  return {
    time: eventTime(Date.now() * 1000),
    snapshot,
    serverId: 0,
    gtid: null,
    file,
    pos,
    thread: null,
    query: null,
  };
}

/**
 * Collects the records of a snapshot, and the checkpoints that carry its offsets. As in Debezium, `source.snapshot` marks the
 * first and the last row of each table and of the snapshot, and is "true" for the others. Each row is therefore held back
 * until the next one shows whether it was the last.
 */
export class SnapshotRecords {
  private out: SourceItem[] = [];
  private heldRow: RawRow | undefined;
  private heldMarker: SnapshotMarker = "true";
  private current: SnapshotTable | undefined;
  /** The last row of the current table that has a record and no checkpoint. */
  private lastRow: RawRow | undefined;
  /** The `source` field, which the rows of one batch share. */
  private source: Struct | undefined;
  private progress: SnapshotProgress | undefined;

  constructor(
    private readonly options: {
      readonly context: Pick<ReadContext, "reject">;
      readonly selection: Selection;
      readonly position: Offset;
      /** Whether no earlier task has written a row of this snapshot. */
      readonly isFirst: boolean;
    },
  ) {}

  get length(): number {
    return this.out.length;
  }

  add(from: SnapshotTable, row: RawRow): void {
    if (from === this.current) {
      this.writeHeldRow(this.heldMarker);
      this.heldMarker = "true";
    } else {
      const isFirst = this.options.isFirst && this.current === undefined;
      if (this.current) {
        this.writeHeldRow("last_in_data_collection");
        this.checkpoint({ table: this.current.table.definition });
      }
      this.current = from;
      this.source = undefined;
      if (from.isContinued) this.heldMarker = "true";
      else this.heldMarker = isFirst ? "first" : "first_in_data_collection";
    }
    this.heldRow = row;
  }

  take(): SourceItem[] {
    const { current, lastRow } = this;
    if (current?.order && lastRow) {
      const key = { order: current.order.description, values: current.order.keyOf(lastRow) };
      this.checkpoint({ table: current.table.definition, key });
    }
    this.source = undefined;
    return this.out.splice(0);
  }

  /** The last batch. Its checkpoint is the position from which the binlog continues. */
  finish(): SourceItem[] {
    if (this.current) this.writeHeldRow("last");
    this.checkpoint(undefined);
    return this.out.splice(0);
  }

  /** The last batch in this read view, and the offset from which the next view continues. That view reads the held row again. */
  interrupt(): { readonly items: SourceItem[]; readonly offset: Offset } {
    // A table without an order has been read completely, and would have to start again.
    if (this.current && !this.current.order) {
      this.writeHeldRow("last_in_data_collection");
      this.checkpoint({ table: this.current.table.definition });
    }
    return { items: this.take(), offset: { ...this.options.position, snapshot: this.progress } };
  }

  checkpoint(snapshot: SnapshotProgress | undefined, { isBarrier = false } = {}): void {
    const { selection, position } = this.options;
    const sourceOffset = formatOffset({ ...position, snapshot });
    this.out.push({
      sourcePartition: selection.capture.sourcePartition,
      sourceOffset,
      endsTransaction: true,
      isBarrier,
    });
    this.lastRow = undefined;
    this.progress = snapshot;
  }

  private writeHeldRow(marker: SnapshotMarker): void {
    const { context, selection, position } = this.options;
    const { table } = this.current!;
    const row = this.heldRow!;
    this.lastRow = row;
    if (this.source?.snapshot !== marker) {
      this.source = selection.source.of(table.definition, snapshotProvenance(position, marker));
    }
    try {
      table.events.read(this.out, table.convert(row), this.source);
    } catch (error) {
      table.reject(context, error, { source: this.source, row });
    }
  }
}
