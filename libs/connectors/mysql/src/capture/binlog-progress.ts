// Tracks where the reader is in the binlog, and which events an earlier task has already written. A *group* is a transaction, or a
// statement outside of one. A dump can start only at a group, so an offset within a transaction has the group's position and the
// number of its events that were handled. After a restart, those events are read again, and `isWritten` identifies them.
//
//   between groups --GTID--> announced --BEGIN--> open --XID, COMMIT, ROLLBACK, XA PREPARE--> between groups
//   announced --any other statement--> between groups
//   between groups --MariaDB's GTID of a transaction, or BEGIN at the offset--> open
import { type EventTime, eventTime } from "@moldau/connectors-change-capture";
import { type BinlogEvent, type BinlogPosition, EventType, fileIdOf } from "../binlog/events";
import { type Gtid, type GtidEvent, type GtidSet, parseGtidSet } from "../binlog/gtids";
import type { ServerSettings } from "../server/server-settings";
import type { Offset, TransactionProgress } from "./offset";

/** A transaction, or a statement outside of transactions. */
export interface Group {
  readonly gtid: Gtid | undefined;
  readonly commitTime: EventTime | undefined;
  /** The transaction's id. It is undefined before BEGIN, and for a statement outside a transaction. */
  id: string | undefined;
  thread: number | null;
  query: string | null;
  /** The events that have been handled, from BEGIN on. */
  events: number;
}

export class BinlogProgress {
  group: Group | undefined;
  /** The start of the current group, or of the next one. */
  private position: BinlogPosition;
  private fileId: string | undefined;
  private seconds: number | undefined;
  /** The GTIDs, without the current group. */
  private gtids: GtidSet | undefined;
  /** What an earlier task has written of the first transaction, until the reader is past it. */
  private written: TransactionProgress | undefined;
  private annotations = 0;

  constructor(start: Offset, { flavor, usesGtids }: Pick<ServerSettings, "flavor" | "usesGtids">) {
    this.position = start;
    this.fileId = start.fileId;
    this.gtids = usesGtids && start.gtids !== undefined ? parseGtidSet(start.gtids, flavor) : undefined;
    this.written = start.transaction;
  }

  /** Undefined while the stored offset is still ahead of the reader. */
  offset(): Offset | undefined {
    if (this.written) return undefined;
    const { position, group } = this;
    const transaction = group?.id === undefined ? undefined : { events: group.events, rows: 0, id: group.id };
    return {
      file: position.file,
      fileId: this.fileId,
      pos: position.pos,
      seconds: this.seconds,
      gtids: this.gtids?.toString(),
      transaction,
    };
  }

  /** Returns how many rows of the current event an earlier task has written. Infinity means the whole event. */
  rowsWritten(event: BinlogEvent): number {
    const { written, group } = this;
    if (written === undefined || group?.id === undefined) return 0;
    const index = this.indexFor(written, group);
    if (index !== written.events) return index < written.events ? Infinity : 0;
    // Debezium's offset for the END record of a transaction points at its commit.
    return event.type === EventType.xid && written.id === undefined ? Infinity : written.rows;
  }

  /** Whether an earlier task has written the whole event. */
  isWritten(event: BinlogEvent): boolean {
    return this.rowsWritten(event) === Infinity;
  }

  /** Follows a format description, which begins each file of a dump. */
  enterFile(event: BinlogEvent): void {
    this.fileId = fileIdOf(event);
    this.position = event;
  }

  /** Follows a heartbeat, which states where the binlog continues. */
  moveTo(event: BinlogEvent): void {
    if (this.group === undefined && event.file === this.position.file) this.position = event;
  }

  announce(event: BinlogEvent, { gtid, commitMicros }: Partial<GtidEvent>): Group {
    const commitTime = commitMicros === undefined ? undefined : eventTime(commitMicros);
    this.position = event;
    // An anonymous transaction has no GTID, so from here on the set would not describe the position.
    if (event.type === EventType.anonymousGtid) this.gtids = undefined;
    this.group = { gtid, commitTime, id: undefined, thread: null, query: null, events: 0 };
    return this.group;
  }

  /** Returns the id of the transaction. */
  begin(event: BinlogEvent, thread: number | null): string {
    const group = this.group ?? this.announce(event, {});
    group.id = group.gtid?.text ?? `file=${event.file},pos=${event.pos}`;
    group.thread = thread;
    // After a failover, another transaction can come first. Repeating a part is better than skipping one.
    if (this.written?.id !== undefined && this.written.id !== group.id) this.written = undefined;
    return group.id;
  }

  /** Counts an event after it has been handled. */
  count(event: BinlogEvent): void {
    const { written, group } = this;
    if (group?.id === undefined || event.type === EventType.heartbeat) return;
    if (event.type === EventType.annotateRows) this.annotations++;
    else group.events++;
    if (written === undefined) return;
    const eventsWritten = written.id === undefined ? written.events + 1 : written.events;
    if (this.indexFor(written, group) >= eventsWritten) this.written = undefined;
  }

  end(event: BinlogEvent): void {
    if (this.group?.gtid) this.gtids?.add(this.group.gtid);
    this.position = { file: event.file, pos: event.nextPos };
    this.seconds = event.seconds;
    this.group = this.written = undefined;
  }

  /**
   * The index of the current event, counted as in the stored offset. An offset without an id is Debezium's, which also counts
   * MariaDB's ANNOTATE_ROWS events.
   */
  private indexFor(written: TransactionProgress, group: Group): number {
    return written.id === undefined ? group.events + this.annotations : group.events;
  }
}
