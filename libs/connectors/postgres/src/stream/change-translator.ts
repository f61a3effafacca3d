/**
 * Turns the messages of the replication stream into records and offsets.
 *
 * Resuming: an offset can point into a transaction, but the server only sends whole transactions. After a restart, it repeats
 * the *interrupted* transaction from its BEGIN. The part that an earlier task has already written is translated again, so that
 * the transaction metadata counts it, and its records are discarded. The COMMIT of that transaction ends this state.
 */
import { DataError, type Position, type SourceItem, type SourceRecord } from "@moldau/connect";
import { eventTime, qualifiedName } from "@moldau/connectors-change-capture";
import { unavailableHeaders } from "@moldau/connectors-kit";
import { type Provenance, sourceOf } from "../events/capture";
import type { CapturedTable, Tuple } from "../events/captured-table";
import { messageEvents } from "../events/message-events";
import type { TaskScope } from "../events/task-scope";
import type { Lsn } from "../lsn";
import { changeOffset, type ChangePosition, commitOffset, type Offset, type OffsetScope } from "../offsets";
import type { LogicalMessage, Relation, RowChange, Truncation, WalMessage } from "./pgoutput";

type Change = RowChange | Truncation | LogicalMessage;
type Transaction = Provenance & { readonly txId: number };

const NO_TABLE = { namespace: "", name: "" };

/** The ends of the warnings about incomplete events: what an event lacks, and why. */
const GAPS = {
  large:
    "a large value that an update did not change. If every event must be complete, set the table's REPLICA IDENTITY to FULL.",
  generated: "a generated column that is read from the table, because their rows were gone by then.",
  migrated:
    "a column that was dropped or changed its type before their rows were read again, which an update of a deferrable key requires.",
};

export class ChangeTranslator {
  /** All transactions that committed before this position have been translated. */
  lsn: Lsn;
  /** Set between BEGIN and COMMIT. */
  transaction: Transaction | undefined;
  /** The commit time of the latest transaction. */
  commitTimeMs = 0;
  private commitMicros = 0;
  private previousCommitLsn: Lsn | undefined;
  private offsetScope: OffsetScope;
  /** The last change that an earlier task wrote of the interrupted transaction. Undefined if there is none, or after its COMMIT. */
  private interruptedAt: ChangePosition | undefined;
  private readonly messageEvent: ReturnType<typeof messageEvents>;

  /** `tableOf` returns null for a table that is not captured. */
  constructor(
    private readonly scope: TaskScope,
    from: Offset & { readonly previousCommitLsn?: Lsn | undefined },
    private readonly tableOf: (relation: Relation) => CapturedTable | null,
  ) {
    this.lsn = from.lsn;
    this.offsetScope = { ...from, lastCommit: from.lastCommit ?? { lsn: from.lsn } };
    this.interruptedAt = from.change;
    this.previousCommitLsn = from.previousCommitLsn;
    this.messageEvent = messageEvents(scope);
  }

  /** The offset of the current position. Undefined within a transaction. */
  get idleOffset(): Position | undefined {
    if (this.transaction) return undefined;
    // Keepalives can precede the repeated transaction, and the position within it must survive them.
    const { interruptedAt, lsn, offsetScope } = this;
    return interruptedAt
      ? changeOffset(lsn, interruptedAt, interruptedAt.ordinal === 0 ? "MESSAGE" : "UPDATE", offsetScope)
      : commitOffset(lsn, offsetScope);
  }

  translate(out: SourceItem[], message: WalMessage): void {
    const { capture } = this.scope;
    switch (message.kind) {
      case "BEGIN": {
        const { txId, lsn, timeMicros } = message;
        this.transaction = { time: eventTime(timeMicros), txId, previousCommitLsn: this.previousCommitLsn };
        this.commitMicros = timeMicros;
        this.commitTimeMs = this.transaction.time.ts_ms;
        return capture.begin(this.isInterrupted(txId) ? discarded() : out, `${txId}:${lsn}`, this.commitTimeMs);
      }
      case "ORIGIN":
        this.transaction = { ...this.transaction!, origin: message };
        return;
      case "COMMIT":
        this.identifyTransaction(message.lsn);
        capture.end(out, this.commitTimeMs);
        if (this.isInterrupted(this.transaction!.txId)) this.interruptedAt = undefined;
        this.offsetScope = { ...this.offsetScope, lastCommit: { lsn: message.lsn, timeMicros: this.commitMicros } };
        this.transaction = undefined;
        this.previousCommitLsn = message.lsn;
        return this.endTransaction(out, message.lsn);
      case "KEEPALIVE":
        if (!this.transaction) this.lsn = Math.max(this.lsn, message.lsn);
        return;
      case "INSERT":
      case "UPDATE":
      case "DELETE":
      case "TRUNCATE":
      case "MESSAGE":
        return this.translateChange(out, message);
    }
  }

  private isInterrupted(txId: number): boolean {
    return txId === this.interruptedAt?.txId;
  }

  /** Whether the change is in the part of the interrupted transaction that an earlier task has written. */
  private wasWrittenBefore(txId: number, { lsn, ordinal }: Change): boolean {
    if (!this.isInterrupted(txId)) return false;
    const last = this.interruptedAt!;
    // Several changes can have one LSN, and the ordinal orders them.
    return lsn === last.lsn ? ordinal <= last.ordinal : lsn < last.lsn;
  }

  private translateChange(out: SourceItem[], change: Change): void {
    const { transaction } = this;
    if (transaction === undefined) return this.translateLoneMessage(out, change as LogicalMessage);
    this.identifyTransaction(change.lsn);
    const { txId } = transaction;
    const { lsn, ordinal, kind } = change;
    const offset = changeOffset(this.lsn, { txId, lsn, ordinal }, kind, this.offsetScope);
    const isRepeated = this.wasWrittenBefore(txId, change);
    const target = isRepeated ? discarded() : out;

    if (change.kind === "MESSAGE") this.appendMessage(target, change, transaction, offset);
    else if (change.kind === "TRUNCATE") this.appendTruncation(target, change, offset);
    else {
      const table = this.tableOf(change.relation);
      try {
        if (table) this.appendRow(target, table, change, offset);
      } catch (error) {
        if (!isRepeated) table!.reject(change.after ?? change.before!, error);
      }
    }
  }

  private appendRow(out: SourceItem[], table: CapturedTable, change: RowChange, offset: Position): void {
    const source = sourceOf(this.scope.config, this.transaction!, change.relation, change.lsn);
    const after = change.after && table.row(change.after);
    const before = change.before && table.row(withRecordKey(table, change), change.isKeyOnly);
    // With a deferrable key, another row (the successor) may now hold the key that this change gave up. That row is written
    // last, so only its event carries the offset.
    const successor = change.successor && table.row(change.successor);
    const ownOffset = successor ? undefined : offset;
    const start = out.length;
    if (after === undefined) {
      const lacking = !this.scope.config["skipped.operations"].includes("d") && lackingKeyOf(table, change);
      if (lacking) this.noteUnknownDelete(table, lacking);
      else table.events.delete(out, before!, source, ownOffset);
    } else if (change.kind === "INSERT") table.events.create(out, after, source, ownOffset);
    else table.events.update(out, before ?? null, after, source, ownOffset);
    const hasEvent = out.length > start;
    if (!hasEvent) return;
    if (change.after?.includes(undefined)) this.markUnavailable(out, table, change, causeOfGap(table, change.after));
    if (successor === undefined) return;
    table.events.create(out, successor, source, offset);
    this.markUnavailable(out, table, { after: change.successor }, GAPS.migrated);
  }

  /**
   * After a primary key changes, deletes lack the new key columns until REPLICA IDENTITY includes them. This marks the
   * table for a comparison with its topic, which finds the deleted row.
   * @throws DataError if the user has chosen the key, which need not identify the row
   */
  private noteUnknownDelete({ table }: CapturedTable, column: string): void {
    const { states } = this.scope.capture;
    const cause = `A delete in ${qualifiedName(table)} lacks the key column ${column}, which is not in the table's replica identity`;
    if (!this.scope.config["message.key.columns"])
      return states.suspect(table, { cause, reach: "removed", isFrequent: true });
    throw new DataError(
      `${cause}. Name the identity's columns in message.key.columns, or set REPLICA IDENTITY FULL for later deletes.`,
    );
  }

  /** Adds headers to the last record, which name the fields whose values it lacks. */
  private markUnavailable(
    out: SourceItem[],
    table: CapturedTable,
    { after, isSuperseded = false }: Pick<RowChange, "after" | "isSuperseded">,
    cause: string,
  ): void {
    const fields = table.unavailableFields(after!);
    if (fields.length === 0) return;
    const record = out.pop() as SourceRecord;
    out.push({ ...record, headers: [...(record.headers ?? []), ...unavailableHeaders(fields, isSuperseded)] });
    this.scope.warnOnce(`Some events of ${qualifiedName(table.table)} have a placeholder or null for ${cause}`);
  }

  private appendTruncation(out: SourceItem[], { relations, lsn }: Truncation, offset: Position): void {
    const tables = relations.flatMap((relation) => this.tableOf(relation) ?? []);
    for (const table of tables) {
      this.scope.capture.noteTruncated(table.table);
      const source = sourceOf(this.scope.config, this.transaction!, table.table, lsn);
      table.events.truncate(out, source, table === tables.at(-1) ? offset : undefined);
    }
  }

  private appendMessage(out: SourceItem[], message: LogicalMessage, provenance: Provenance, offset: Position): void {
    if (!this.scope.capturesMessage(message.prefix)) return;
    out.push(this.messageEvent(message, sourceOf(this.scope.config, provenance, NO_TABLE, message.lsn), offset));
  }

  /** A message that is not transactional has no commit, and so no time. */
  private translateLoneMessage(out: SourceItem[], message: LogicalMessage): void {
    const provenance = { time: eventTime(Date.now() * 1000), txId: null, previousCommitLsn: this.previousCommitLsn };
    this.appendMessage(out, message, provenance, commitOffset(message.lsn, this.offsetScope));
    this.endTransaction(out, message.lsn);
  }

  private endTransaction(out: SourceItem[], lsn: Lsn): void {
    this.lsn = lsn;
    const { sourcePartition } = this.scope.capture;
    out.push({ sourcePartition, sourceOffset: commitOffset(lsn, this.offsetScope), endsTransaction: true });
  }

  /** Updates the id in the transaction metadata. As in Debezium, the id contains the LSN of the current message. */
  private identifyTransaction(lsn: Lsn): void {
    const metadata = this.scope.capture.transaction;
    if (metadata) metadata.id = `${this.transaction!.txId}:${lsn}`;
  }
}

/** Returns an output whose records are never sent. */
function discarded(): SourceItem[] {
  return [];
}

function causeOfGap({ table: { columns, current } }: CapturedTable, after: Tuple): string {
  const isLarge = (index: number) => !current.unsent.some(({ name }) => name === columns[index]!.name);
  return after.some((text, index) => text === undefined && isLarge(index)) ? GAPS.large : GAPS.generated;
}

/**
 * A column of the record key that the replica identity lacks is taken from the new row, so that it does not seem
 * changed.
 */
function withRecordKey({ keyIndexes }: CapturedTable, { before, after, isKeyOnly }: RowChange): Tuple {
  if (!isKeyOnly || after === undefined) return before!;
  return before!.map((text, index) => text ?? (keyIndexes.includes(index) ? after[index] : null));
}

/**
 * Returns the name of a required key column that the replica identity lacks. That column would get an invented value, which can
 * be the key of another row.
 */
function lackingKeyOf({ table, keyIndexes }: CapturedTable, { before, isKeyOnly }: RowChange): string | undefined {
  const missing = keyIndexes.find((index) => isKeyOnly && before![index] === null && table.columns[index]!.isRequired);
  return missing === undefined ? undefined : table.columns[missing]!.name;
}
